package simulate_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

const (
	second = int64(1000)
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

// monday is when every company begins.
var monday = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC).UnixMilli()

// A testCompany is a company whose people act at random. They share no code with the simulator's model of people.
type testCompany struct {
	timeline.Timeline

	t      *testing.T
	random *rand.Rand
	opened int
}

func newTestCompany(t *testing.T, seed uint64) *testCompany {
	return newCompanyAtLevel(t, seed, store.MaxFeatureLevel)
}

func newCompanyAtLevel(t *testing.T, seed uint64, level uint32) *testCompany {
	w := &testCompany{t: t, random: rand.New(rand.NewPCG(seed, 7))}
	w.State, w.NowMs = store.NewState(), monday
	w.MustApply("system:test", fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"})
	w.MustApply("system:test", fsm.RaiseSemantics{To: level, Founding: true})
	return w
}

// applyCommand applies a command that is written as in the API.
func (w *testCompany) applyCommand(name, format string, args ...any) {
	w.t.Helper()
	zero, _ := fsm.NewCommandByName(name)
	decoder := json.NewDecoder(strings.NewReader(fmt.Sprintf(format, args...)))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(zero); err != nil {
		w.t.Fatalf("%s: %v", name, err)
	}
	switch c := zero.(type) {
	case *fsm.PutAgent:
		c.SortKey, c.Collation = cbor.ByteString(collation.Key(c.Name)), collation.Version
	case *fsm.PutTeam:
		if zone, err := hours.LoadZone(c.TimeZone); c.TimeZone != "" && err == nil {
			c.Offsets = hours.ZoneOffsets(zone, w.NowMs)
		}
	case *fsm.PutSchedule:
		c.Ahead = horizon.Expand(time.UTC, c.Hours(w.State), w.NowMs)
	case *fsm.AddMessage:
		c.MintedID = store.ConversationID(c.ID)
	}
	if r := w.Apply("system:test", reflect.ValueOf(zero).Elem().Interface().(fsm.Command)).Rejection; r != nil {
		w.t.Fatalf("%s: %v %v", name, r, r.Fields)
	}
}

func (w *testCompany) runUntil(ms int64) {
	w.t.Helper()
	if err := w.RunUntil(context.Background(), ms); err != nil {
		w.t.Fatal(err)
	}
}

func (w *testCompany) scheduleSoon(meanMs int64, do func()) {
	w.ScheduleAt(w.NowMs+1+int64(w.random.ExpFloat64()*float64(meanMs)), 0, do)
}

const chatTeam = `{"id":"chat","name":"Chat","members":[{"agent":"ana"},{"agent":"ben"},{"agent":"cho"},{"agent":"dev"}],"capacity":{"open":%d},
	"rotation":{"offer_seconds":30,"fallback":{"to":"team","team":"mail","after_seconds":600}},"service_level":{"within_seconds":180},
	"escalations":[{"when":"no_reply","after_seconds":300,"do":"next"}]}`

// newFullCompany returns a company with rules, shifts, offers, escalations, three strategies, and changes on its third day.
func newFullCompany(t *testing.T, seed uint64) *testCompany {
	return addSupportFeatures(newTestCompany(t, seed))
}

func addSupportFeatures(w *testCompany) *testCompany {
	for _, id := range strings.Fields("ana ben cho dev eli fay gus hal") {
		w.applyCommand("agent.put", `{"id":%q,"name":%q,"languages":["en",%q]}`, id, strings.ToUpper(id), []string{"de", "fr"}[id[0]%2])
		w.scheduleSoon(4*hour, func() { w.takeBreak(store.AgentID(id)) })
	}
	w.applyCommand("group.put", `{"id":"seniors","name":"Seniors","members":[{"agent":"gus"},{"agent":"hal"},{"agent":"ana"}]}`)
	w.applyCommand("team.put", `{"id":"mail","name":"Mail","members":[{"agent":"eli","weight":3},{"agent":"fay","weight":2},{"agent":"gus"}],"rotation":{"strategy":"weighted"},"when_away":"next_message"}`)
	w.applyCommand("team.put", `{"id":"vip","name":"VIP","members":[{"group":"seniors"}],"rotation":{"order":"least_recently_assigned"},"rate":{"limit":2,"window_seconds":3600}}`)
	w.applyCommand("team.put", chatTeam, 2)
	w.applyCommand("inbox.put", `{"id":"chat","name":"Chat","assignment":{"mode":"rotation","team":"chat"}}`)
	w.applyCommand("inbox.put", `{"id":"mail","name":"Mail","assignment":{"mode":"rotation","team":"mail","last_assignee":true}}`)
	w.applyCommand("schedule.put", `{"id":"office","name":"Office","zone":"UTC","presence":true,"shifts":[%s,%s]}`,
		shiftJSON("early", "06:00", "15:00", "ana", "ben", "eli", "gus"), shiftJSON("late", "11:00", "20:00", "cho", "dev", "fay", "hal"))
	w.applyCommand("rule.put", `{"id":"vip","name":"VIP","on":{"on":"conversation_opened"},"when":{"field":"conversation.tags","op":"has","value":"vip"},"steps":[{"set_priority":{"priority":5}},{"assign":{"team":"vip"}}]}`)
	w.applyCommand("rule.publish", `{"id":"vip"}`)
	w.ScheduleAt(monday+2*day+10*hour, 0, func() {
		w.applyCommand("team.put", chatTeam, 3)
		w.applyCommand("agent.put", `{"id":"ivy","name":"IVY","languages":["en"]}`)
		w.applyCommand("agent.presence", `{"agent":"ivy","status":"available"}`)
		w.applyCommand("group.member_put", `{"group":"seniors","agent":"ivy"}`)
	})
	w.ScheduleAt(monday+2*day+14*hour, 0, func() { w.applyCommand("rule.pause", `{"id":"vip"}`) })
	w.ScheduleAt(monday+2*day+16*hour, 0, func() { w.applyCommand("rule.resume", `{"id":"vip"}`) })
	w.Observe = w.reactToRecord
	w.openConversation()
	return w
}

func shiftJSON(name, from, to string, agents ...string) string {
	return fmt.Sprintf(`{"name":%q,"days":["mon","tue","wed","thu","fri","sat","sun"],"from":%q,"to":%q,"agents":[{"agent":"%s"}]}`,
		name, from, to, strings.Join(agents, `"},{"agent":"`))
}

func (w *testCompany) takeBreak(id store.AgentID) {
	if agent, _ := w.State.Agents.ByID(id); agent.Presence.Status.String() == "available" {
		w.MustApply("agent:"+string(id), fsm.PutPresence{Agent: id, Status: "in_break", Until: time.UnixMilli(w.NowMs + 20*minute).UTC().Format(time.RFC3339)})
	}
	w.scheduleSoon(4*hour, func() { w.takeBreak(id) })
}

func (w *testCompany) openConversation() {
	w.scheduleSoon(5*minute, w.openConversation)
	if h := (w.NowMs - monday) % day / hour; (h < 6 || h > 18) && w.random.IntN(30) > 0 {
		return
	}
	w.opened++
	customer := fmt.Sprint("customer-", w.random.IntN(400))
	message := fsm.ReceiveMessage{Inbox: []store.InboxID{"chat", "chat", "mail"}[w.random.IntN(3)], ID: fmt.Sprint("m", w.opened), From: store.Sender{Address: customer, Normalized: customer},
		MintedContact: store.ContactID(customer), MintedID: store.ConversationID(fmt.Sprint("c", w.opened))}
	switch w.random.IntN(10) {
	case 0:
		message.Tags = []string{"vip"}
	case 1:
		message.Requires = &store.Requirement{Language: "de"}
	}
	w.MustApply("connector:web", message)
}

// reactToRecord makes agents answer offers and work on what they are assigned.
func (w *testCompany) reactToRecord(rec *store.Record) {
	offer, handle := rec.Offer, rec.Conversation
	if by := "agent:" + string(w.State.Agents.IDOf(rec.Agent)); rec.Event == store.OfferMade {
		w.scheduleSoon(12*second, func() {
			if w.random.IntN(8) == 0 {
				w.Apply(by, fsm.DeclineOffer{Offer: offer})
			} else {
				w.Apply(by, fsm.AcceptOffer{Offer: offer})
			}
		})
	} else if d := rec.Decision; d != nil && d.Assignee != 0 {
		w.scheduleSoon(2*minute, func() { w.handleConversation(handle, d.Assignee) })
	}
}

func (w *testCompany) handleConversation(handle store.ConversationHandle, agent store.AgentHandle) {
	c, _ := w.State.Conversations.Get(handle)
	if c.Assignment.Assignee != agent || c.Status != store.StatusOpen {
		return
	}
	by, id := "agent:"+string(w.State.Agents.IDOf(agent)), fmt.Sprint("r", w.State.Index)
	switch n := w.random.IntN(40); {
	case c.Lead && n > 1:
		w.workLead(c, by, n)
	case n == 0:
		w.Apply(by, fsm.RequeueConversation{Conversation: c.ID})
	case n == 1:
		w.Apply(by, fsm.TransferConversation{Conversation: c.ID, Team: "mail"})
	case n == 2:
		w.Apply(by, fsm.AssignConversation{Conversation: c.ID, Agent: "gus"})
	case n == 3:
		w.MustApply(by, fsm.SnoozeConversation{Conversation: c.ID, Until: time.UnixMilli(w.NowMs + hour).UTC().Format(time.RFC3339)})
	case n < 9:
		w.MustApply("connector:web", fsm.AddMessage{Conversation: c.ID, ID: id, MintedID: store.ConversationID(id)})
	case c.Messages.SinceMs != 0:
		w.MustApply(by, fsm.AddMessage{Conversation: c.ID, ID: id, Direction: "outbound", MintedID: store.ConversationID(id)})
	default:
		w.MustApply(by, fsm.CloseConversation{Conversation: c.ID})
	}
	w.scheduleSoon(5*minute, func() { w.handleConversation(handle, agent) })
}

// requestUntilDone sends a request until it is done. It returns the result, or the detail of the problem.
func requestUntilDone[R any](t *testing.T, history httpapi.Offline, path, body string) (*R, string) {
	t.Helper()
	history.State = history.State.Clone()
	handler, err := history.Handler()
	if err != nil {
		t.Fatal(err)
	}
	for {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "http://localhost"+path, strings.NewReader(body)))
		var got struct {
			Done   bool
			Result *R
		}
		if err := json.Unmarshal(response.Body.Bytes(), &got); err != nil || response.Code != http.StatusOK {
			return nil, response.Body.String()
		}
		if got.Done {
			return got.Result, ""
		}
	}
}

func runComparison(t *testing.T, history httpapi.Offline, format string, args ...any) *simulate.Comparison {
	t.Helper()
	c, problem := requestUntilDone[simulate.Comparison](t, history, "/v1/simulations", fmt.Sprintf(format, args...))
	if c == nil {
		t.Fatal(problem)
	}
	return c
}

func assumptionValue(c *simulate.Comparison, code string) int64 {
	for _, a := range c.Assumptions {
		if a.Code == code {
			return a.Value
		}
	}
	return 0
}
