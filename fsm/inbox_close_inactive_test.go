package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestInboxClosingFreesTheSlotAndIsNoReply(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{Capacity: &CapacitySettings{Open: new(uint32(1))}, UnassignOnClose: true})
	h.mustApply(putAway(1))
	first, queued := h.sendForm("web", "kim", ""), h.sendForm("web", "lou", "")
	h.passDays(9)
	h.wantUnclosed(string(queued))
	h.wantAssignee(queued, agentID(0), store.StatusOpen)
	h.wantOwner("kim", agentID(0))
	closed := h.conversation(first)
	if rec, _ := h.state.Records.At(closed.Latest); rec.Actor != InactivityPrincipal {
		t.Errorf("the closing has the actor %q, want %q", rec.Actor, InactivityPrincipal)
	}
	if closed.Messages.HasReply() {
		t.Error("the closing counts as a reply")
	}
}

func TestInboxClosingBuriesNoCustomer(t *testing.T) {
	failed := func(suffix store.ItemID) Command {
		id := store.NewItemID(store.ItemNotification, string(agentID(0))) + suffix
		return NoteFailedItem{Connector: "mail", Item: id, Reason: "unreachable", Final: suffix != ""}
	}
	seen := formInbox("web", "sales")
	seen.Assignment.CloseInactiveDays = 7
	for name, prepare := range map[string]func(*harness, store.ConversationID){
		"unanswered where replies are seen": func(h *harness, _ store.ConversationID) { h.mustApply(seen) },
		"unassigned":                        func(h *harness, id store.ConversationID) { h.mustApply(UnassignConversation{Conversation: id}) },
		"handed to an absent agent": func(h *harness, id store.ConversationID) {
			h.mustApply(putAway(1), AssignConversation{Conversation: id, Agent: agentID(1)})
		},
		"snoozed": func(h *harness, id store.ConversationID) {
			h.mustApply(SnoozeConversation{Conversation: id, Until: h.timeAfter(30 * store.DayMs)})
		},
		"ticket": func(h *harness, id store.ConversationID) {
			h.mustApply(PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "web"})
			h.mustApply(LinkConversation{Connector: "desk", Remote: "1", Conversation: id})
		},
		"notification retried": func(h *harness, _ store.ConversationID) { h.mustApply(failed("")) },
		"notification dropped": func(h *harness, _ store.ConversationID) { h.mustApply(failed(":expired")) },
		"no email address":     func(h *harness, _ store.ConversationID) { h.mustApply(putAgent(0)) },
	} {
		t.Run(name, func(t *testing.T) {
			h := newElsewhereHarness(t, PutTeam{})
			lead := h.sendForm("web", "kim", "")
			prepare(h, lead)
			h.passDays(20)
			h.wantUnclosed(string(lead))
		})
	}
}

func TestInboxClosingRejectsTooLongAPeriod(t *testing.T) {
	inbox := inboxWorkedElsewhere("web", "sales")
	inbox.Assignment.CloseInactiveDays = MaxCloseInactiveDays + 1
	if inbox.Validate() == nil {
		t.Error("the period was accepted")
	}
}

func TestInboxClosingStaysWithinTheBudget(t *testing.T) { testClosingBacklog(t, 3*StepsPerEntry) }

func TestInboxClosingOfYearsOfLeads(t *testing.T) {
	tier.Require(t, tier.All)
	testClosingBacklog(t, 200_000)
}

func testClosingBacklog(t *testing.T, backlog int) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1))
	h.mustApplyAll(openCommands("old", backlog))
	h.passDays(90)
	h.mustApply(openCommand("new"))
	h.mustApply(putSignedOff(1), inboxWorkedElsewhere("i", "t"))
	inbox, _ := h.state.Inboxes.ByID("i")
	if got := CountClosingInactive(h.state, inbox.Handle); got != backlog {
		t.Errorf("%d are said to close, want %d", got, backlog)
	}
	h.state = roundTripSnapshot(t, h.state)
	countWork := func() (unmarked, unclosed int) {
		for _, w := range h.state.Conversations.Waits.OldestIn(store.TeamInbox{Team: inbox.Team, Inbox: inbox.Handle}) {
			unmarked += h.state.Conversations.Waits.Count(w.WaitClass)
		}
		return unmarked, h.state.Conversations.Live.Len()
	}
	for endMs := h.nowMs + store.DayMs; h.nowMs < endMs; {
		wereUnmarked, wereUnclosed := countWork()
		due, _ := h.state.NextDueTime()
		h.nowMs = max(h.nowMs, due)
		h.apply()
		unmarked, unclosed := countWork()
		if wereUnmarked-unmarked > 2*attendStepsPerEntry || wereUnclosed-unclosed > inboxClosingsPerEntry { // two agents
			t.Fatalf("one entry marked %d and closed %d", wereUnmarked-unmarked, wereUnclosed-unclosed)
		}
	}
	h.wantUnclosed("new")
	h.wantEventCount(store.QueueAlert, 0)
}
