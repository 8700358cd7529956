package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// putSecondTeam puts a second team "u" of one agent, with no inbox of its own.
func (h *harness) putSecondTeam(agent int, rotation store.RotationSettings) {
	h.t.Helper()
	h.mustApply(putAgent(agent), PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(agent)}}, Rotation: &rotation})
}

func (h *harness) agentHandle(i int) store.AgentHandle {
	h.t.Helper()
	a, ok := h.state.Agents.ByIDIncludingRemoved(agentID(i))
	if !ok {
		h.t.Fatalf("there never was an agent %s", agentID(i))
	}
	return a.Handle
}

func (h *harness) teamHandle(id store.TeamID) store.TeamHandle {
	h.t.Helper()
	team, ok := h.state.Teams.ByIDIncludingRemoved(id)
	if !ok {
		h.t.Fatalf("there never was a team %s", id)
	}
	return team.Handle
}

// TestFallbackChainOfDeletedTeam covers a conversation that a deleted team's fallback moved to another team.
// It must not go to a deleted agent whom only the old chain named. It follows the chain of the team in which
// it waits.
func TestFallbackChainOfDeletedTeam(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(putAgent(7), putAgent(8))
	h.putSecondTeam(1, store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: agentID(8), AfterSeconds: uint32Ptr(900)}})
	h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{
		Fallback: &store.FallbackSettings{To: "team", Team: "u",
			Then: &store.FallbackSettings{To: "agent", Agent: agentID(7), AfterSeconds: uint32Ptr(600)}}}})
	h.mustApply(openCommand("c"))
	if at := h.conversation("c").Assignment; at.State != store.StateWaiting || at.Team != h.teamHandle("u") || at.Chain != h.teamHandle("t") {
		t.Fatalf("it is %+v", at)
	}
	h.mustApply(PutInbox{ID: "i", Name: "I"})
	h.mustApply(DeleteTeam{"t"})
	h.mustApply(DeleteAgent{ID: agentID(7)})
	if n := h.state.Jobs.Len(); n != 0 {
		t.Fatalf("%d chores are left", n)
	}
	h.nowMs += 600_000
	h.apply()
	if at := h.conversation("c").Assignment; at.State != store.StateWaiting || at.Team != h.teamHandle("u") {
		t.Fatalf("after the step of a team that is gone it is %+v", at)
	}
	h.nowMs += 300_000
	h.apply()
	if at := h.conversation("c").Assignment; at.Assignee != h.agentHandle(8) {
		t.Fatalf("after the step of the team where it waits it is %+v", at)
	}
}

// TestUntaggedInARemovedTeam checks that a conversation that a since-deleted team excluded by tag is routed
// by its inbox when untagged, not to a queue that no agent serves.
func TestUntaggedInARemovedTeam(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{ExcludeTags: []string{"spam"}})
	h.putSecondTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(1), OpenConversation{ID: "c", Inbox: "i", Contact: "p", Tags: []string{"spam"}})
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}})
	h.mustApply(DeleteTeam{"t"})
	h.mustApply(DeleteTag{Conversation: "c", Tag: "spam"})
	if at := h.conversation("c").Assignment; at.Assignee != h.agentHandle(1) {
		t.Fatalf("it is %+v, and team %d is gone", at, h.teamHandle("t"))
	}
}

// TestReplyInboxDeleted checks that when the inbox for replies is deleted, each queued reply at once follows
// the access list of its own inbox.
func TestReplyInboxDeleted(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(putAgent(5), setAvailable(0),
		PutInbox{ID: "own", Name: "Own", Access: []RosterEntry{{Agent: agentID(5)}}},
		PutInbox{ID: "desk", Name: "Desk", Access: []RosterEntry{{Agent: agentID(5)}},
			Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	for _, c := range []OpenConversation{{ID: "c0", Inbox: "own"}, {ID: "c1", Inbox: "i"}} {
		c.From, c.MintedContact = &store.Sender{Address: "+1" + string(c.ID)}, store.ContactID("p"+c.ID)
		c.Direction, c.RepliesTo = "outbound", &ReplyDesk{Inbox: "desk"}
		h.mustApply(c, ReceiveMessage{Inbox: c.Inbox, ID: string(c.ID), From: *c.From, MintedID: "x" + c.ID, MintedContact: "x"})
		if at := h.conversation(c.ID).Assignment; at.State != store.StateWaiting {
			t.Fatalf("%s is %+v", c.ID, at)
		}
	}
	h.mustApply(DeleteInbox{"desk"})
	if at := h.conversation("c1").Assignment; at.Assignee != h.agentHandle(0) {
		t.Errorf("whom nothing keeps from it did not get it: %+v", at)
	}
	if at := h.conversation("c0").Assignment; at.State != store.StateWaiting {
		t.Errorf("somebody without access got it: %+v", at)
	}
}

// TestRefundOfAReply checks that a turn taken in the ring of the inbox for replies is refunded in that ring.
func TestRefundOfAReply(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{Per: "inbox"})
	h.mustApply(setAvailable(0), setAvailable(1),
		PutInbox{ID: "own", Name: "Own"},
		OpenConversation{ID: "c", Inbox: "own", From: &store.Sender{Address: "+1"}, MintedContact: "m", Direction: "outbound", RepliesTo: &ReplyDesk{Inbox: "i"}})
	decision := h.mustApply(ReceiveMessage{Inbox: "own", ID: "1", From: store.Sender{Address: "+1"}, MintedID: "x", MintedContact: "x"})[0].Decision
	if at := h.conversation("c").Assignment; at.Assignee != h.agentHandle(0) {
		t.Fatalf("it is %+v", at)
	}
	h.mustApply(RefundDecision{Decision: decision.String()})
	h.mustApply(openCommand("d"))
	if at := h.conversation("d").Assignment; at.Assignee != h.agentHandle(0) {
		t.Errorf("her turn was given back, and the next one went to %+v", at)
	}
}

// TestRefundedOnceOnly checks that a turn cannot be refunded again after its credit expires, even if it was
// refunded in the millisecond in which it was taken.
func TestRefundedOnceOnly(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0))
	decision := h.mustApply(openCommand("c"))[0].Decision.String()
	h.mustApply(RefundDecision{Decision: decision})
	h.nowMs += RefundLifeMs
	h.apply() // the credit expires
	_ = h.mustReject(RefundDecision{Decision: decision})
}

// TestLastAssigneeMustMeetRequirements checks that the last assignee does not get a conversation that
// requires a language they do not speak.
func TestLastAssigneeMustMeetRequirements(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true}},
		PutAgent{ID: agentID(1), Name: string(agentID(1)), SortKey: "b", Languages: []string{"es"}},
		setAvailable(0), setAvailable(1), openCommand("c"))
	if at := h.conversation("c").Assignment; at.Assignee != h.agentHandle(0) {
		t.Fatalf("it is %+v", at)
	}
	h.mustApply(OpenConversation{ID: "d", Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "es"}})
	if at := h.conversation("d").Assignment; at.Assignee != h.agentHandle(1) {
		t.Errorf("it asks for Spanish and is %+v", at)
	}
}
