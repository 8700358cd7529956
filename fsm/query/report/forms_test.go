package report

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestFormsAreRoutedLikeMessages plays the same customers, work and setting changes on two states. In one the customers
// write, and in the other they submit forms. The inboxes make the first assignee the owner, as a lead always does.
func TestFormsAreRoutedLikeMessages(t *testing.T) {
	tier.Require(t, tier.All)
	reached := map[string]bool{}
	for seed := range uint64(20) {
		w := newTwins(t, tier.Seed()+seed)
		for range 250 {
			w.playStep()
			w.compare("conversations", describeConversations)
		}
		w.compare("reports", describeReports)
		for rec := range w.forms.Records.From(store.RecordID{}) {
			reached[rec.Event.String()] = true
			if d := rec.Decision; d != nil {
				reached[d.Kind.String()], reached[d.Cause.String()] = true, true
			}
		}
	}
	for _, want := range []fmt.Stringer{
		store.DecidedRotation, store.DecidedOwner, store.DecidedAccountOwner, store.DecidedLastAssignee, store.DecidedDefaultAssignee,
		store.DecidedBot, store.CauseOutsideHours, store.CauseOwnerAbsent, store.CauseMode, store.CauseRule, store.ServiceLevelBreached,
	} {
		if !reached[want.String()] {
			t.Errorf("no history reached %s", want)
		}
	}
}

type twins struct {
	*rand.Rand
	t               *testing.T
	seed            uint64
	nowMs           int64
	messages, forms *store.State
}

var twinAgents = []store.AgentID{"ana", "ben", "cho", "dan"}

func drawOne[T any](w *twins, values ...T) T { return values[w.IntN(len(values))] }

func drawRarely[T any](w *twins, value T) (none T) { return drawOne(w, value, none, none, none) }

func newTwins(t *testing.T, seed uint64) *twins {
	w := &twins{rand.New(rand.NewPCG(seed, 0)), t, seed, 1_800_000_000_000, store.NewState(), store.NewState()}
	w.messages.FeatureLevel, w.forms.FeatureLevel = store.MaxFeatureLevel, store.MaxFeatureLevel
	w.configure(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, fsm.PutAgent{ID: "bot", Name: "Bot", Kind: "bot", SortKey: "bot"})
	for _, id := range twinAgents {
		w.configure(fsm.PutAgent{ID: id, Name: "A", SortKey: cbor.ByteString(id)}, fsm.PutPresence{Agent: id, Status: "available"})
	}
	hours := []fsm.WeeklyHours{{Days: store.WeekdayNames, From: "09:00", To: "17:00"}}
	office := fsm.PutSchedule{ID: "office", Name: "Office", Zone: "UTC", Weekly: hours}
	office.Ahead = horizon.Expand(time.UTC, office.Hours(w.forms), w.nowMs)
	keyword := store.RuleBody{
		On:    store.Trigger{On: store.OnOpened, IncludeReopened: true},
		When:  &store.Condition{Field: "conversation.text", Op: "has", Value: "invoice"},
		Steps: []store.Step{{SetPriority: &store.PriorityStep{Priority: 3}}, {Assign: &store.AssignStep{Team: "care"}}},
	}
	w.configure(office, w.drawTeam("sales"), w.drawTeam("care"), w.drawInbox("web"), w.drawInbox("shop"))
	w.configure(fsm.PutRule{ID: "keyword", Name: "Keyword", RuleBody: keyword}, fsm.PublishRule{ID: "keyword"})
	return w
}

func (w *twins) drawRoster(n int) (list []fsm.RosterEntry) {
	for _, i := range w.Perm(len(twinAgents))[:n] {
		list = append(list, fsm.RosterEntry{Agent: twinAgents[i]})
	}
	return list
}

func (w *twins) drawTeam(id store.TeamID) fsm.Command {
	team := fsm.PutTeam{ID: id, Name: "T", Capacity: drawRarely(w, &fsm.CapacitySettings{Open: new(uint32(3))})}
	team.Rotation = &store.RotationSettings{Strategy: drawOne(w, "round_robin", "least_open")}
	team.WrapUpSeconds, team.UnassignOnClose = drawRarely[uint32](w, 60), drawRarely(w, true)
	team.HeldAlertSeconds = new(uint32(0)) // a repeated form alerts again sooner than a message, and the timer would shift Seq
	for _, entry := range w.drawRoster(3) {
		team.Members = append(team.Members, fsm.TeamMember{Agent: entry.Agent})
	}
	return team
}

func (w *twins) drawInbox(id store.InboxID) fsm.Command {
	return fsm.PutInbox{
		ID: id, Name: "I", Previews: true,
		Access:       drawRarely(w, w.drawRoster(3)),
		Members:      drawRarely(w, w.drawRoster(2)),
		Excluded:     drawRarely(w, w.drawRoster(1)),
		Capacity:     drawRarely(w, &fsm.CapacitySettings{Open: new(uint32(2))}),
		ServiceLevel: drawRarely(w, &fsm.ServiceLevelSettings{WithinSeconds: 300}),
		Assignment: fsm.InboxAssignment{
			Forms: "assign", SetOwner: "first_assignee",
			Mode:                drawOne(w, "rotation", "rotation", "rotation", "manual", "default_assignee"),
			Team:                drawOne[store.TeamID](w, "sales", "care"),
			Agent:               drawOne(w, twinAgents...),
			Bot:                 drawRarely(w, drawRarely[store.AgentID](w, "bot")),
			AssignUnknown:       drawRarely(w, new(w.IntN(2) == 0)),
			LastAssignee:        drawRarely(w, true),
			SameCompany:         drawRarely(w, &store.SameCompany{By: "domain"}),
			WhenOwnerAbsent:     drawOne(w, store.OwnerAbsentPolicyNames...),
			Hours:               "office",
			OutsideHours:        drawRarely(w, drawOne(w, "wait", "team_inbox")),
			ReopenWithinSeconds: drawRarely(w, new(uint32(600))),
		},
	}
}

func (w *twins) apply(s *store.State, c fsm.Command) *store.Rejection {
	item := fsm.NewItem(c, "agent:x", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(s.Index)})
	item.NotAfterMs = w.nowMs + 60_000
	outcomes, err := fsm.Apply(s, s.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: w.nowMs, Items: []fsm.Item{item}})
	if err != nil {
		w.t.Fatalf("seed %d: %v", w.seed, err)
	}
	return outcomes[0].Rejection
}

func (w *twins) mustApply(s *store.State, c fsm.Command) {
	if r := w.apply(s, c); r != nil {
		w.t.Fatalf("seed %d: %+v: %+v", w.seed, c, *r)
	}
}

func (w *twins) configure(commands ...fsm.Command) {
	for _, c := range commands {
		w.mustApply(w.messages, c)
		w.mustApply(w.forms, c)
	}
}

func (w *twins) playStep() {
	w.nowMs += drawOne[int64](w, 0, 1, 20, 120, 1800) * 1000
	inbox := drawOne[store.InboxID](w, "web", "shop")
	switch n := w.IntN(20); {
	case n < 7 || w.forms.Conversations.Len() == 0:
		w.playCustomer(inbox)
	case n < 9:
		w.configure(w.drawInbox(inbox))
	case n == 9:
		w.configure(w.drawTeam(drawOne[store.TeamID](w, "sales", "care")))
	case n < 12:
		w.configure(fsm.PutPresence{Agent: drawOne(w, twinAgents...), Status: drawOne(w, "available", "available", "away")})
	default:
		w.playWork()
	}
}

func (w *twins) playCustomer(inbox store.InboxID) {
	n := w.IntN(20)
	id, contact := fmt.Sprint("m", w.forms.Index), store.ContactID(fmt.Sprint("customer", n))
	w.endDialoguesWithStandIns(contact)
	from := store.Sender{Address: fmt.Sprintf("%s@company%d.com", contact, n%7)}
	text := store.Excerpt{Text: []string{"An invoice", "A quote", "A demo"}[n%3]}
	w.mustApply(w.forms, fsm.SubmitForm{Inbox: inbox, ID: id, Form: "f", From: from, Excerpt: text, MintedContact: contact})
	leads := slices.Collect(w.forms.Conversations.All())
	newest := leads[len(leads)-1].ID
	w.mustApply(w.messages, fsm.ReceiveMessage{Inbox: inbox, ID: id, From: from, Excerpt: text, MintedContact: contact, MintedID: newest})
}

// endDialoguesWithStandIns avoids the one intended difference: a message continues a dialogue with a stand-in, and a form does not.
func (w *twins) endDialoguesWithStandIns(id store.ContactID) {
	contact, _ := w.forms.Contacts.ByID(id)
	for _, lead := range slices.Collect(w.forms.Conversations.All()) {
		if lead.Contact != contact.Handle || !lead.Assignment.ReturnsToOwner {
			continue
		}
		if lead.Status != store.StatusClosed {
			w.configure(fsm.CloseConversation{Conversation: lead.ID})
		}
		w.nowMs += time.Hour.Milliseconds()
	}
}

func (w *twins) playWork() {
	lead := drawOne(w, slices.Collect(w.forms.Conversations.All())...)
	id := lead.ID
	commands := []fsm.Command{
		fsm.CloseConversation{Conversation: id},
		fsm.CloseConversation{Conversation: id},
		fsm.AddMessage{Conversation: id, ID: fmt.Sprint("r", w.forms.Index), Direction: "outbound", MintedID: "unused"},
		fsm.SnoozeConversation{Conversation: id, Until: time.UnixMilli(w.nowMs).Add(time.Hour).UTC().Format(time.RFC3339)},
		fsm.ClaimConversation{Conversation: id, Agent: drawOne(w, twinAgents...)},
		fsm.HandOffConversation{Conversation: id},
	}
	if _, replaced := w.forms.Conversations.UnclosedInboxLead(lead.Contact, lead.Inbox); !replaced {
		commands = append(commands, fsm.ReopenConversation{Conversation: id})
	}
	if !lead.MadeOwner { // otherwise the contact would follow the lead
		commands = append(commands, fsm.RequeueConversation{Conversation: id}, fsm.TransferConversation{Conversation: id, Team: "care"})
	}
	command := drawOne(w, commands...)
	w.compare("rejections", func(s *store.State) []string { return []string{fmt.Sprintf("%#v: %v", command, w.apply(s, command))} })
}

func (w *twins) compare(what string, describe func(*store.State) []string) {
	messages, forms := describe(w.messages), describe(w.forms)
	if len(messages) != len(forms) {
		w.t.Fatalf("seed %d: %d %s with messages, but %d with forms", w.seed, len(messages), what, len(forms))
	}
	for i := range messages {
		if messages[i] != forms[i] {
			w.t.Fatalf("seed %d, entry %d: the %s differ:\nmessages: %s\nforms:    %s", w.seed, w.forms.Index, what, messages[i], forms[i])
		}
	}
}

func describeConversations(s *store.State) (lines []string) {
	for c := range s.Conversations.All() {
		c.Assignment.Company = nil // it would print as an address
		lines = append(lines, fmt.Sprint(c.ID, c.Inbox, c.Status, c.Priority, c.Assignment, c.Response, c.Messages, s.ContactOf(c).Owner))
	}
	return lines
}

// leadFigures matches the figures that only leads have.
var leadFigures = regexp.MustCompile(`Leads:\d+|ToLead:\{[^}]*\}`)

func describeReports(s *store.State) []string {
	var ledger EventLedger
	period := Period{Counts: func(store.InboxHandle, store.TeamHandle) bool { return true }}
	period.FromMs, period.ToMs = s.NowMs-30*store.DayMs, s.NowMs+1
	waits := ledger.WaitReport(s, WaitQuery{Period: period, Zone: time.UTC, NowMs: s.NowMs, WithinMs: 60_000, PerAgent: true})
	waiting := len(waits.Waiting)
	waits.Waiting = nil // whole rows, which describeConversations covers
	return []string{
		leadFigures.ReplaceAllString(fmt.Sprintf("%d %+v", waiting, waits), ""),
		fmt.Sprintf("%+v", ledger.TurnReport(s, period)),
	}
}

func TestLedgerIsRenumberedBeforeItsNumbersOverflow(t *testing.T) {
	w := newTwins(t, tier.Seed())
	var ledger EventLedger
	ledger.cases.casesDeleted = maxDeletedRows
	for range 100 {
		w.playStep()
	}
	ledger.catchUp(w.forms)
	ledger.cases.outcomesDeleted = maxDeletedRows + 1
	w.playCustomer("web")
	ledger.catchUp(w.forms)

	var fresh EventLedger
	fresh.catchUp(w.forms)
	if !reflect.DeepEqual(ledger.cases, fresh.cases) {
		t.Errorf("%d cases after %d forgotten ones, want %d after none", len(ledger.cases.list), ledger.cases.casesDeleted, len(fresh.cases.list))
	}
}
