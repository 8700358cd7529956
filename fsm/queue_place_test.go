package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterRows["agents, breaches and hand-over"] = store.Agent{
		Handle: 1, ID: "a", AwaitsHandOver: true, BreachNotices: []store.BreachNotice{{Team: 2, AtMs: 5}},
	}
}

// newFullFloorHarness gives agents 0 and 1 one slot each, which Kim and Lou have.
func newFullFloorHarness(t *testing.T, sales PutTeam) (h *harness, kim, lou store.ConversationID) {
	sales.Capacity = &CapacitySettings{Open: new(uint32(1))}
	h = newSalesHarness(t, sales)
	h.mustApply(formInbox("web", "sales"))
	return h, h.sendText("web", "kim", "", nil), h.sendText("web", "lou", "", nil)
}

func (h *harness) wantPosition(id store.ConversationID, want int) {
	h.t.Helper()
	if got := h.state.QueuePosition(new(h.conversation(id))); got != want {
		h.t.Errorf("%s has position %d, want %d", id, got, want)
	}
}

func TestReleasedCustomerQueuesByTheOldestUnansweredMessage(t *testing.T) {
	h, kim, _ := newFullFloorHarness(t, PutTeam{})
	h.replyAs(0, kim)
	h.sendText("web", "first", "", nil)
	h.sendText("web", "kim", "", nil)
	h.sendText("web", "second", "", nil)
	h.sendText("web", "kim", "", nil)
	h.mustApply(ReleaseAgent{Agent: agentID(0), To: toRequeue})
	h.wantPosition(kim, 2)
}

func TestUnansweredMessageFromBeforeACloseKeepsNoPlace(t *testing.T) {
	h, kim, _ := newFullFloorHarness(t, PutTeam{})
	h.mustApply(CloseConversation{kim})
	h.sendText("web", "next", "", nil)
	h.sendText("web", "queued", "", nil)
	h.sendText("web", "kim", "", nil)
	h.wantPosition(kim, 2)
	h.mustApply(AssignConversation{Conversation: kim, Agent: agentID(2)}, ReleaseAgent{Agent: agentID(2), To: toRequeue})
	h.wantPosition(kim, 2)
}

func TestEditOfAClosedConversationGivesNoPlace(t *testing.T) {
	for name, reopen := range map[string]func(h *harness, kim store.ConversationID){
		"reopened by a person": func(h *harness, kim store.ConversationID) {
			h.runClock(1000)
			h.mustApply(ReopenConversation{Conversation: kim})
		},
		"reopened by a message in the millisecond of the edit": func(h *harness, _ store.ConversationID) {
			h.sendText("web", "kim", "", nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			h, kim, _ := newFullFloorHarness(t, PutTeam{})
			h.mustApply(CloseConversation{kim})
			h.mustApply(PutTag{Conversation: kim, Tag: "first"})
			h.runClock(1000)
			h.mustApply(PutTag{Conversation: kim, Tag: "second"})
			h.sendText("web", "next", "", nil)
			h.sendText("web", "older", "", nil)
			reopen(h, kim)
			h.mustApply(AssignConversation{Conversation: kim, Agent: agentID(2)})
			h.sendText("web", "younger", "", nil)
			h.mustApply(ReleaseAgent{Agent: agentID(2), To: toRequeue})
			h.wantPosition(kim, 2)
		})
	}
}

func TestWakingAfterAReopeningKeepsThePlace(t *testing.T) {
	h, kim, _ := newFullFloorHarness(t, PutTeam{})
	h.mustApply(CloseConversation{kim})
	h.sendText("web", "next", "", nil)
	h.sendText("web", "older", "", nil)
	h.sendText("web", "kim", "", nil)
	h.mustApply(AssignConversation{Conversation: kim, Agent: agentID(2)}, SnoozeConversation{Conversation: kim, Until: h.inAnHour()})
	h.sendText("web", "younger", "", nil)
	h.mustApply(ReopenConversation{Conversation: kim}, ReleaseAgent{Agent: agentID(2), To: toRequeue})
	h.wantPosition(kim, 2)
}

func TestBlockedEscalationsShareFreeSlotsWithTheQueueByAge(t *testing.T) {
	escalation := EscalationSettings{When: "no_reply", AfterSeconds: 60, Do: "next", OnlyFirst: true}
	h, kim, lou := newFullFloorHarness(t, PutTeam{Escalations: []EscalationSettings{escalation}})
	h.replyAs(0, kim)
	h.replyAs(1, lou)
	older := h.sendText("web", "older", "", nil)
	h.sendText("web", "kim", "", nil)
	younger := h.sendText("web", "younger", "", nil)
	h.runClock(61_000)
	h.mustApplyByAgent(agentID(1), CloseConversation{lou})
	h.wantAssignee(older, agentID(1), store.StatusOpen)
	h.mustApplyByAgent(agentID(1), CloseConversation{older})
	h.wantAssignee(kim, agentID(1), store.StatusOpen)
	h.wantAssignee(younger, agentID(0), store.StatusOpen)
}

// newBlockedEscalationHarness has Ana, who is away and has three slots. In the inbox "web" of the team "sales", a customer's
// escalation has found no colleague, and "older" is queued behind it. The inbox "other" belongs to the team "t".
func newBlockedEscalationHarness(t *testing.T, drainBurst uint32, other InboxAssignment) (h *harness, older store.ConversationID) {
	h = newHarness(t)
	h.mustApply(
		PutAgent{ID: "ana", Name: "Ana", Limits: &LimitSettings{Open: new(uint32(3))}},
		PutAgent{ID: "ben", Name: "Ben", Limits: &LimitSettings{Open: new(uint32(1))}},
		PutPresence{Agent: "ben", Status: "available"},
		PutTeam{
			ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "ana"}, {Agent: "ben"}},
			Rotation:    &store.RotationSettings{DrainBurst: &drainBurst},
			Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "next"}},
		},
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ana"}}},
		formInbox("web", "sales"), PutInbox{ID: "other", Name: "Other", Assignment: other})
	h.sendText("web", "blocked", "", nil)
	h.runClock(61_000)
	h.mustApply(PutPresence{Agent: "ben", Status: "away"})
	return h, h.sendText("web", "older", "", nil)
}

// A younger conversation may pass "older" while a slot is left for it. The escalation must not take that slot afterwards.
func TestBlockedEscalationLeavesTheSlotThatTheDrainLimitKeeps(t *testing.T) {
	h, older := newBlockedEscalationHarness(t, 1, InboxAssignment{Mode: "rotation", Team: "t"})
	urgent := h.sendText("web", "urgent", "", nil)
	h.mustApply(PutPriority{Conversation: urgent, Priority: new(uint8(5))})
	h.sendText("other", "younger", "", nil)
	h.sendText("other", "youngest", "", nil)
	h.mustApply(PutPresence{Agent: "ana", Status: "available"})
	h.wantAssignee(older, "ana", store.StatusOpen)
}

// Cho joins the team and takes both of Ana's blocked conversations. Three customers then compete for Ana's two slots.
func TestSlotsThatEscalationsFreeAreFilledByAge(t *testing.T) {
	h := newHarness(t)
	sales := PutTeam{
		ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "ana"}, {Agent: "ben"}},
		Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "next"}},
	}
	h.mustApply(
		PutAgent{ID: "ana", Name: "Ana", Limits: &LimitSettings{Open: new(uint32(2))}},
		PutAgent{ID: "ben", Name: "Ben", Limits: &LimitSettings{Open: new(uint32(1))}},
		PutAgent{ID: "cho", Name: "Cho", Limits: &LimitSettings{Open: new(uint32(2))}},
		PutPresence{Agent: "ana", Status: "available"}, PutPresence{Agent: "cho", Status: "available"},
		sales, formInbox("web", "sales"),
		PutInbox{ID: "direct", Name: "Direct", Assignment: InboxAssignment{Mode: "default_assignee", Team: "sales", Agent: "ana"}})
	h.sendText("web", "first", "", nil)
	h.sendText("web", "second", "", nil)
	h.mustApply(PutPresence{Agent: "ben", Status: "available"})
	blocked := h.sendText("web", "blocked", "", nil)
	h.runClock(61_000)
	queued := h.sendText("web", "queued", "", nil)
	reserved := h.sendText("direct", "reserved", "", nil)
	h.mustApply(PutPresence{Agent: "ben", Status: "away"})

	sales.Members = append(sales.Members, TeamMember{Agent: "cho"})
	sales.WrapUpSeconds = 30 // a changed setting makes the same command serve the team's reservations
	h.mustApply(sales)
	h.wantAssignee(blocked, "ana", store.StatusOpen)
	h.wantAssignee(queued, "ana", store.StatusOpen)
	h.wantAssignee(reserved, "", store.StatusOpen)
}

func TestOwnerInWrapUpWithAnOfferIsWaitedFor(t *testing.T) {
	h := newSalesHarness(t, PutTeam{WrapUpSeconds: 60, Rotation: &store.RotationSettings{OfferSeconds: new(uint32(600))}})
	h.mustApply(formInbox("web", "sales"), putOwnedContact("kim", 0), putOwnedContact("lou", 0))
	lou := h.sendText("web", "lou", "", nil)
	h.sendText("web", "offered", "", nil)
	h.offerOf(0)
	h.mustApplyByAgent(agentID(0), CloseConversation{lou})
	kim := h.sendText("web", "kim", "", nil)
	h.wantUnassigned(kim, store.CauseOwnerWrapUp, agentID(0))
	h.runClock(61_000)
	h.wantAssignee(kim, agentID(0), store.StatusOpen)
	h.offerOf(0)
}

func TestSupervisorGetsOneNoticeOfBreachesInHalfAnHour(t *testing.T) {
	h, _, _ := newFullFloorHarness(t, PutTeam{ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}})
	h.mustApply(PutAgent{ID: "mia", Name: "Mia", Role: "supervisor"})
	const queued = 40
	for i := range queued {
		h.sendText("web", fmt.Sprint("c", i), "", nil)
		h.runClock(60_000)
	}
	h.runClock(1000)
	h.wantEventCount(store.ServiceLevelBreached, queued+2)
	var notified []store.AgentID
	for rec := range h.state.Records.From(store.RecordID{}) {
		for _, notice := range rec.Notices {
			if notice.Kind == store.NoticeBreached {
				notified = append(notified, h.state.Agents.IDOf(notice.Agent))
			}
		}
	}
	if want := []store.AgentID{agentID(0), agentID(1), "mia", "mia"}; !slices.Equal(notified, want) {
		t.Errorf("the notices went to %v, want %v", notified, want)
	}
}
