package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// putSecondTeam puts a second team "u" of one agent, with no inbox of its own.
func (l *harness) putSecondTeam(agent int, rotation store.RotationSettings) {
	l.t.Helper()
	l.mustApply(putAgent(agent), PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(agent)}}, Rotation: &rotation})
}

func (l *harness) agentHandle(i int) store.AgentHandle {
	l.t.Helper()
	a, ok := l.state.Agents.EverByID(agentID(i))
	if !ok {
		l.t.Fatalf("there never was an agent %s", agentID(i))
	}
	return a.Handle
}

func (l *harness) teamHandle(id store.TeamID) store.TeamHandle {
	l.t.Helper()
	team, ok := l.state.Teams.EverByID(id)
	if !ok {
		l.t.Fatalf("there never was a team %s", id)
	}
	return team.Handle
}

// TestFallbackChainOfDeletedTeam: what waits in another team by the fallback of one that
// was removed does not fall to an agent whom only that chain named, and who was
// removed as well. It goes on by the chain of the team where it waits.
func TestFallbackChainOfDeletedTeam(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(putAgent(7), putAgent(8))
	l.putSecondTeam(1, store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: agentID(8), AfterSeconds: uint32Ptr(900)}})
	l.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{
		Fallback: &store.FallbackSettings{To: "team", Team: "u",
			Then: &store.FallbackSettings{To: "agent", Agent: agentID(7), AfterSeconds: uint32Ptr(600)}}}})
	l.mustApply(openCommand("c"))
	if at := l.conversation("c").Assignment; at.State != store.StateWaiting || at.Team != l.teamHandle("u") || at.Chain != l.teamHandle("t") {
		t.Fatalf("it is %+v", at)
	}
	l.mustApply(PutInbox{ID: "i", Name: "I"})
	l.mustApply(DeleteTeam{"t"})
	l.mustApply(DeleteAgent{ID: agentID(7)})
	if n := l.state.Chores.Len(); n != 0 {
		t.Fatalf("%d chores are left", n)
	}
	l.nowMs += 600_000
	l.apply()
	if at := l.conversation("c").Assignment; at.State != store.StateWaiting || at.Team != l.teamHandle("u") {
		t.Fatalf("after the step of a team that is gone it is %+v", at)
	}
	l.nowMs += 300_000
	l.apply()
	if at := l.conversation("c").Assignment; at.Assignee != l.agentHandle(8) {
		t.Fatalf("after the step of the team where it waits it is %+v", at)
	}
}

// TestUntaggedInARemovedTeam: what was kept out of the rotation of a team that has
// been removed since goes where its inbox says, not to a queue that nobody serves.
func TestUntaggedInARemovedTeam(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{ExcludeTags: []string{"spam"}})
	l.putSecondTeam(1, store.RotationSettings{})
	l.mustApply(setAvailable(1), OpenConversation{ID: "c", Inbox: "i", Contact: "p", Tags: []string{"spam"}})
	l.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}})
	l.mustApply(DeleteTeam{"t"})
	l.mustApply(DeleteTag{Conversation: "c", Tag: "spam"})
	if at := l.conversation("c").Assignment; at.Assignee != l.agentHandle(1) {
		t.Fatalf("it is %+v, and team %d is gone", at, l.teamHandle("t"))
	}
}

// TestReplyInboxDeleted: what waits as a reply to an inbox that is removed may be taken
// by whom its own inbox lets, at once, each by its own.
func TestReplyInboxDeleted(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(putAgent(5), setAvailable(0),
		PutInbox{ID: "own", Name: "Own", Access: []RosterEntry{{Agent: agentID(5)}}},
		PutInbox{ID: "desk", Name: "Desk", Access: []RosterEntry{{Agent: agentID(5)}},
			Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	for _, c := range []OpenConversation{{ID: "c0", Inbox: "own"}, {ID: "c1", Inbox: "i"}} {
		c.From, c.MintedContact = &store.Sender{Address: "+1" + string(c.ID)}, store.ContactID("p"+c.ID)
		c.Direction, c.RepliesTo = "outbound", &ReplyDesk{Inbox: "desk"}
		l.mustApply(c, ReceiveMessage{Inbox: c.Inbox, ID: string(c.ID), From: *c.From, MintedID: "x" + c.ID, MintedContact: "x"})
		if at := l.conversation(c.ID).Assignment; at.State != store.StateWaiting {
			t.Fatalf("%s is %+v", c.ID, at)
		}
	}
	l.mustApply(DeleteInbox{"desk"})
	if at := l.conversation("c1").Assignment; at.Assignee != l.agentHandle(0) {
		t.Errorf("whom nothing keeps from it did not get it: %+v", at)
	}
	if at := l.conversation("c0").Assignment; at.State != store.StateWaiting {
		t.Errorf("somebody without access got it: %+v", at)
	}
}

// TestRefundOfAReply: a turn that was taken in the ring of the inbox that a reply
// went to is given back in that ring.
func TestRefundOfAReply(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{Per: "inbox"})
	l.mustApply(setAvailable(0), setAvailable(1),
		PutInbox{ID: "own", Name: "Own"},
		OpenConversation{ID: "c", Inbox: "own", From: &store.Sender{Address: "+1"}, MintedContact: "m", Direction: "outbound", RepliesTo: &ReplyDesk{Inbox: "i"}})
	decision := l.mustApply(ReceiveMessage{Inbox: "own", ID: "1", From: store.Sender{Address: "+1"}, MintedID: "x", MintedContact: "x"})[0].Decision
	if at := l.conversation("c").Assignment; at.Assignee != l.agentHandle(0) {
		t.Fatalf("it is %+v", at)
	}
	l.mustApply(RefundDecision{Decision: decision.String()})
	l.mustApply(openCommand("d"))
	if at := l.conversation("d").Assignment; at.Assignee != l.agentHandle(0) {
		t.Errorf("her turn was given back, and the next one went to %+v", at)
	}
}

// TestRefundedOnceOnly: the credit of a turn that was refunded in the very
// millisecond in which it was taken expires as the turn becomes too old.
func TestRefundedOnceOnly(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(setAvailable(0))
	decision := l.mustApply(openCommand("c"))[0].Decision.String()
	l.mustApply(RefundDecision{Decision: decision})
	l.nowMs += RefundLifeMs
	l.apply() // the credit expires
	_ = l.mustReject(RefundDecision{Decision: decision})
}

// TestLastAssigneeMustMeetRequirements: whoever had the contact last does not get what
// asks for a language that she does not speak.
func TestLastAssigneeMustMeetRequirements(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true}},
		PutAgent{ID: agentID(1), Name: string(agentID(1)), SortKey: "b", Languages: []string{"es"}},
		setAvailable(0), setAvailable(1), openCommand("c"))
	if at := l.conversation("c").Assignment; at.Assignee != l.agentHandle(0) {
		t.Fatalf("it is %+v", at)
	}
	l.mustApply(OpenConversation{ID: "d", Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "es"}})
	if at := l.conversation("d").Assignment; at.Assignee != l.agentHandle(1) {
		t.Errorf("it asks for Spanish and is %+v", at)
	}
}
