package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterRows["conversations, repeated escalation"] = store.Conversation{Escalation: &store.Escalation{
		Team: 1, LeftWaiting: true,
		Completed: []store.CompletedEscalation{{Team: 1, Number: 1, Outcome: store.EscalationExhausted, Repeats: true, LeavesWaiting: true}},
		Carried:   []store.CarriedTime{{When: store.WhenNoReply, Do: store.EscalateSupervisors, SinceMs: 5}},
	}}
}

func afterNoReply(minutes uint32, do string) EscalationSettings {
	return EscalationSettings{When: "no_reply", AfterSeconds: minutes * 60, Do: do}
}

// newSilentFloorHarness has the inbox "web" of a team whose first atWork members of six are available, and the admin "boss".
func newSilentFloorHarness(t *testing.T, level uint32, atWork int, sales PutTeam) *harness {
	h := newHarnessAt(t, level)
	h.setUpTeam(6, store.RotationSettings{})
	sales.ID, sales.Name = "sales", "Sales"
	for i := range 6 {
		sales.Members = append(sales.Members, TeamMember{Agent: agentID(i)})
	}
	h.mustApply(PutAgent{ID: "boss", Name: "Boss", Role: "admin", Limits: &LimitSettings{Open: new(uint32(1))}})
	h.mustApply(sales, formInbox("web", "sales"))
	for i := range atWork {
		h.mustApply(setAvailable(i))
	}
	return h
}

// wantEscalations compares what has happened to a conversation: after how many minutes who got it, or supervisors were told.
func (h *harness) wantEscalations(id store.ConversationID, want string) {
	h.t.Helper()
	c := h.conversation(id)
	var got []string
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Conversation != c.Handle {
			continue
		}
		minute := (rec.TimeMs - c.OpenedMs) / 60_000
		if d := rec.Decision; d != nil && d.Assignee != 0 {
			name := strings.NewReplacer(string(agentID(0)), "A", string(agentID(1)), "B", string(agentID(2)), "C", string(agentID(3)), "D")
			got = append(got, fmt.Sprint(minute, ":", name.Replace(string(h.state.Agents.IDOf(d.Assignee)))))
		}
		if slices.ContainsFunc(rec.Notices, func(n store.Notice) bool { return n.Kind == store.NoticeEscalated }) {
			got = append(got, fmt.Sprint(minute, ":told"))
		}
	}
	if text := strings.Join(got, " "); text != want {
		h.t.Errorf("%s had %q, want %q", id, text, want)
	}
}

func TestEscalationEndsWithAnAlert(t *testing.T) {
	next, tell := afterNoReply(5, "next"), afterNoReply(5, "supervisors")
	nextFirst, tellFirst, toBoss := next, tell, afterNoReply(12, "agent")
	nextFirst.OnlyFirst, tellFirst.OnlyFirst, toBoss.Agent = true, true, "boss"
	thenBoss := toBoss
	thenBoss.AfterSeconds = next.AfterSeconds
	unread := EscalationSettings{When: "no_acceptance", AfterSeconds: 300, Do: "next"}
	type steps = []EscalationSettings
	for _, c := range []struct {
		name     string
		atWork   int
		steps    steps
		want     string
		isListed bool
	}{
		{"three moves", 6, steps{next}, "0:A 5:B 10:C 15:D 20:told", true},
		{"unread", 6, steps{unread}, "0:A 5:B 10:C 15:D 20:told", true},
		{"two steps share the moves and the alert", 6, steps{unread, next}, "0:A 5:B 10:C 15:D 20:told", true},
		{"everyone at work was tried", 2, steps{next}, "0:A 5:B 10:told", true},
		{"a step that is listed twice does not return", 2, steps{next, next}, "0:A 5:B 10:told", true},
		{"no colleague", 1, steps{next}, "0:A", true},
		{"supervisors count from the first assignee", 6, steps{next, afterNoReply(12, "supervisors")}, "0:A 5:B 10:C 12:told 15:D 20:told", true},
		{"both at once", 6, steps{next, tell}, "0:A 5:told 5:B 10:C 15:D 20:told", true},
		{"first", 6, steps{nextFirst}, "0:A 5:B", false},
		{"both at once for the first", 6, steps{nextFirst, tellFirst}, "0:A 5:told 5:B", false},
		{"repetitions postpone no other step", 6, steps{next, toBoss}, "0:A 5:B 10:C 15:D 17:boss 22:told", true},
		{"a repetition loses a tie", 2, steps{next, thenBoss}, "0:A 5:B 10:boss 15:told", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newSilentFloorHarness(t, store.MaxFeatureLevel, c.atWork, PutTeam{Escalations: c.steps})
			kim := h.sendText("web", "kim", "", nil)
			h.runClock(2 * 3600_000)
			h.wantEscalations(kim, c.want)
			if isListed := new(store.FilterOfWaiting(store.WaitEscalation)).Matches(h.state, new(h.conversation(kim))); isListed != c.isListed {
				t.Errorf("listed: %v, want %v", isListed, c.isListed)
			}
			h.replyAs(0, kim)
			h.wantCustomersWaiting()
		})
	}
}

func TestNextRunsOnceWhereRepliesAreNotReported(t *testing.T) {
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 6, PutTeam{Escalations: []EscalationSettings{afterNoReply(5, "next")}})
	h.mustApply(inboxWorkedElsewhere("web", "sales"))
	kim := h.sendText("web", "kim", "", nil)
	h.runClock(3600_000)
	h.wantEscalations(kim, "0:A 5:B")
	h.wantCustomersWaiting()
}

func TestUpgradeRepeatsNoEscalationThatHasEnded(t *testing.T) {
	h := newSilentFloorHarness(t, 16, 6, PutTeam{Escalations: []EscalationSettings{afterNoReply(5, "next")}})
	kim := h.sendText("web", "kim", "", nil)
	h.runClock(3600_000)
	h.mustApply(RaiseSemantics{To: store.MaxFeatureLevel}, PutTag{Conversation: kim, Tag: "old"})
	h.runClock(3600_000)
	h.wantEscalations(kim, "0:A 5:B")
}

func TestReplyEndsTheRepetitions(t *testing.T) {
	steps := []EscalationSettings{afterNoReply(5, "next"), afterNoReply(12, "supervisors")}
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 2, PutTeam{Escalations: steps})
	kim := h.sendText("web", "kim", "", nil)
	h.runClock(6 * 60_000)
	h.replyAs(1, kim)
	h.runClock(54 * 60_000)
	h.sendText("web", "kim", "", nil)
	h.runClock(6 * 60_000)
	h.wantEscalations(kim, "0:A 5:B 65:A")
}

func TestUntriedColleagueWhoArrivesGetsTheCustomer(t *testing.T) {
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 2, PutTeam{Escalations: []EscalationSettings{afterNoReply(5, "next")}})
	kim := h.sendText("web", "kim", "", nil)
	h.runClock(20 * 60_000)
	h.mustApply(setAvailable(2))
	h.runClock(60_000)
	h.wantEscalations(kim, "0:A 5:B 10:told 20:C")
	h.wantCustomersWaiting()
}

func TestRestoredStepRetriesItsBlockedEscalations(t *testing.T) {
	sales := PutTeam{ID: "sales", Name: "Sales", Escalations: []EscalationSettings{afterNoReply(5, "next")}}
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 1, sales)
	kim := h.sendText("web", "kim", "", nil)
	h.runClock(10 * 60_000)
	sales.Members = []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
	without := sales
	without.Escalations = []EscalationSettings{afterNoReply(60, "supervisors")}
	h.mustApply(without)
	h.mustApply(setAvailable(1))
	h.mustApply(sales)
	h.runClock(60_000)
	h.wantEscalations(kim, "0:A 10:B")
}

func TestRetryLeavesTheCustomerWithTheDeputy(t *testing.T) {
	for name, c := range map[string]struct {
		deputy store.AgentID
		want   string
	}{
		"the assignee is the deputy": {agentID(0), "0:A 20:boss"},
		"another agent is":           {agentID(1), "0:A 10:boss"},
	} {
		t.Run(name, func(t *testing.T) {
			toBoss := afterNoReply(5, "agent")
			toBoss.Agent = "boss"
			sales := PutTeam{Escalations: []EscalationSettings{toBoss}, Capacity: &CapacitySettings{Open: new(uint32(1))}}
			h := newSilentFloorHarness(t, store.MaxFeatureLevel, 1, sales)
			kim := h.sendText("web", "kim", "", nil)
			lee := h.sendText("web", "lee", "", nil)
			h.mustApply(AssignConversation{Conversation: lee, Agent: "boss"})
			h.runClock(10 * 60_000)
			h.mustApply(PutPresence{Agent: "boss", Status: "away", Deputy: c.deputy})
			h.mustApply(CloseConversation{Conversation: lee})
			h.runClock(10 * 60_000)
			h.mustApply(PutPresence{Agent: "boss", Status: "available"})
			h.runClock(60_000)
			h.wantEscalations(kim, c.want)
		})
	}
}

func TestBusyColleagueCausesNoAlertYet(t *testing.T) {
	sales := PutTeam{Escalations: []EscalationSettings{afterNoReply(5, "next")}, Capacity: &CapacitySettings{Open: new(uint32(1))}}
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 3, sales)
	kim, lou := h.sendText("web", "kim", "", nil), h.sendText("web", "lou", "", nil)
	h.replyAs(1, lou)
	h.runClock(20 * 60_000)
	h.wantCustomersWaiting(kim)
	h.mustApply(CloseConversation{lou})
	h.runClock(60_000)
	h.wantEscalations(kim, "0:A 5:C 20:B")
}

func TestCustomersWhomSilentAgentsSwapStayListed(t *testing.T) {
	sales := PutTeam{Escalations: []EscalationSettings{afterNoReply(5, "next")}, Capacity: &CapacitySettings{Open: new(uint32(2))}}
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 3, sales)
	var ids []store.ConversationID
	for i := range 6 {
		ids = append(ids, h.sendText("web", fmt.Sprint("customer", i), "", nil))
	}
	h.replyAs(2, ids[2])
	h.replyAs(2, ids[5])
	h.runClock(6 * 60_000)
	h.wantCustomersWaiting(ids[0], ids[1], ids[3], ids[4])
	h.mustApply(CloseConversation{ids[2]})
	h.runClock(1000)
	h.wantEscalations(ids[1], "0:B 6:A")
	h.wantCustomersWaiting(ids[1], ids[3], ids[4])

	for range 60 { // C answers and closes one conversation a minute
		index := slices.IndexFunc(ids, func(id store.ConversationID) bool {
			return h.conversation(id).Status == store.StatusOpen && h.isAssignedTo(2, id)
		})
		if index >= 0 {
			h.replyAs(2, ids[index])
			h.mustApply(CloseConversation{ids[index]})
		}
		h.runClock(60_000)
	}
	h.wantLoads(0, 0, 0)
}

func TestOfferAfterAMoveDoesNotPostponeSupervisors(t *testing.T) {
	steps := []EscalationSettings{afterNoReply(5, "next"), afterNoReply(7, "supervisors")}
	rotation := &store.RotationSettings{OfferSeconds: new(uint32(300))}
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 2, PutTeam{Escalations: steps, Rotation: rotation})
	kim := h.sendText("web", "kim", "", nil)
	h.mustApply(AcceptOffer{h.offerOf(0).Handle})
	h.runClock(8 * 60_000)
	h.wantEscalations(kim, "0:A 7:told")
}

func TestSnoozeRestartsACarriedTime(t *testing.T) {
	next := afterNoReply(5, "next")
	next.OnlyFirst = true
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 2, PutTeam{Escalations: []EscalationSettings{next, afterNoReply(12, "supervisors")}})
	kim := h.sendText("web", "kim", "", nil)
	h.runClock(6 * 60_000)
	h.mustApply(SnoozeConversation{Conversation: kim, Until: h.inAnHour()})
	h.runClock(2 * 3600_000)
	h.wantEscalations(kim, "0:A 5:B 66:B 78:told")
}

func TestMoveDoesNotEndTheEscalationToAFullAgent(t *testing.T) {
	toBoss := afterNoReply(3, "agent")
	toBoss.Agent = "boss"
	h := newSilentFloorHarness(t, store.MaxFeatureLevel, 2, PutTeam{Escalations: []EscalationSettings{afterNoReply(5, "next"), toBoss}})
	kim, lou := h.sendText("web", "kim", "", nil), h.sendText("web", "lou", "", nil)
	h.mustApply(AssignConversation{Conversation: lou, Agent: "boss"})
	h.replyAs(1, lou)
	h.runClock(9 * 60_000)
	h.mustApply(CloseConversation{lou})
	h.runClock(1000)
	h.wantEscalations(kim, "0:A 5:B 9:boss")
}
