package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWarningsHaveRows checks that WarningTable has a row for each bit, in order, with a name and text.
func TestWarningsHaveRows(t *testing.T) {
	bit := store.Warnings(1)
	for _, row := range store.WarningTable {
		if row.Bit != bit || row.Name == "" || row.Sentence == "" {
			t.Errorf("the row of bit %b is %+v", bit, row)
		}
		bit <<= 1
	}
	if bit != store.WarningEnd {
		t.Errorf("there are rows below bit %b, and warnings below %b: give each a row", bit, store.WarningEnd)
	}
}

// putIneligibleTeam puts a team "u" that cannot take the conversations of inbox "i", for the given reason.
func putIneligibleTeam(h *harness, reason string) {
	h.t.Helper()
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(PutAgent{ID: "zoe", Name: "zoe", SortKey: "zoe", Languages: []string{"de"}}, setAvailable(0), PutPresence{Agent: "zoe", Status: "available"})
	team := PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: "zoe"}}}
	if reason == "no_members" {
		team.Members = nil
	}
	h.mustApply(team)
	if reason == "no_access" {
		h.mustApply(PutInboxAccess{Inbox: "i", Agent: agentID(0)}, PutInboxAccess{Inbox: "i", Agent: agentID(1)})
	}
	open := OpenConversation{ID: "c", Inbox: "i", Contact: "p"}
	if reason == "no_language" {
		h.mustApply(PutAgent{ID: agentID(0), Name: "a", SortKey: "a", Languages: []string{"es"}})
		open.Requires = &store.Requirement{Language: "es"}
	}
	h.mustApply(open)
}

// TestTransferToTeamWithoutEligibleMember checks that a transfer to a team in which no member could ever take
// the conversation returns a warning, and sets the same cause on the conversation.
func TestTransferToTeamWithoutEligibleMember(t *testing.T) {
	for reason, warning := range map[string]store.Warnings{
		"no_members": store.WarnTeamNoMembers, "no_access": store.WarnTeamNoAccess, "no_language": store.WarnTeamNoLanguage, "": 0,
	} {
		h := newHarness(t)
		putIneligibleTeam(h, reason)
		o := h.mustApply(TransferConversation{Conversation: "c", Team: "u"})[0]
		c := h.conversation("c")
		if o.Warnings != warning || c.Assignment.Cause.String() != reason {
			t.Errorf("%q: warnings %v, and it waits because of %q", reason, o.Warnings.Names(), c.Assignment.Cause)
		}
	}
}

// TestUnassignedCauseAtOlderFeatureLevel checks that feature level 2 gives no warning and keeps the old
// cause.
func TestUnassignedCauseAtOlderFeatureLevel(t *testing.T) {
	h := newHarness(t)
	h.state.FeatureLevel = 2
	putIneligibleTeam(h, "no_access")
	if o := h.mustApply(TransferConversation{Conversation: "c", Team: "u"})[0]; o.Warnings != 0 || h.conversation("c").Assignment.Cause != store.NoOneAvailable {
		t.Errorf("warnings %v, cause %s", o.Warnings.Names(), h.conversation("c").Assignment.Cause)
	}
}

// TestEscalationToIneligibleTarget checks that an escalation to a team or agent that could never take the
// conversation leaves it in place, records the reason and notifies supervisors.
func TestEscalationToIneligibleTarget(t *testing.T) {
	for _, reason := range []string{"no_members", "no_access", "no_language", ""} {
		h := newHarness(t)
		h.mustApply(PutAgent{ID: "boss", Name: "boss", SortKey: "boss", Role: "admin"})
		putIneligibleTeam(h, reason)
		o := h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
			Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "team", Team: "u"}}})[0]
		if warned := o.Warnings&store.WarnNoEligibleTarget != 0; warned != (reason == "no_members" || reason == "no_access") {
			t.Errorf("%q: set up with the warnings %v", reason, o.Warnings.Names())
		}
		h.mustApply(ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d", Requires: requirementOfRow(h.conversation("c"))})
		h.advanceBy(60_000)
		d := h.conversation("d")
		if reason == "" {
			if h.assigneeOf("d") != "zoe" {
				t.Errorf("it is not with the team that can take it: %+v", d.Assignment)
			}
			continue
		}
		if h.assigneeOf("d") != agentID(0) || len(d.Escalation.Completed) != 1 || d.Escalation.Completed[0].Outcome.String() != reason {
			t.Errorf("%q: %+v, done %+v", reason, d.Assignment, d.Escalation.Completed)
		}
		boss, _ := h.state.Agents.ByID("boss")
		if !slices.ContainsFunc(slices.Collect(h.state.Notifications.OfAgent(boss.Handle)), func(n store.Notification) bool { return n.Kind == store.NoticeEscalated }) {
			t.Errorf("%q: nobody was told", reason)
		}
	}
}

func requirementOfRow(c store.Conversation) *store.Requirement {
	if c.Requires.IsZero() {
		return nil
	}
	return &c.Requires
}

// TestAgentLosesInboxAccess checks that an agent who loses access keeps or requeues conversations, as asked.
func TestAgentLosesInboxAccess(t *testing.T) {
	for _, c := range []struct {
		conversations string
		want          store.AgentID
	}{{"", agentID(0)}, {"keep", agentID(0)}, {"requeue", agentID(1)}} {
		h := newHarness(t)
		h.setUpTeam(2, store.RotationSettings{})
		h.mustApply(PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
			PutInboxAccess{Inbox: "i", Agent: agentID(0)}, PutInboxAccess{Inbox: "i", Agent: agentID(1)}, setAvailable(0), openCommand("c"),
			OpenConversation{ID: "d", Inbox: "j", Contact: "p"}, setAvailable(1))
		h.mustApply(DeleteInboxAccess{Inbox: "i", Agent: agentID(0), Conversations: c.conversations})
		if got := h.assigneeOf("c"); got != c.want {
			t.Errorf("%q: %q has it, want %q", c.conversations, got, c.want)
		}
		if got := h.assigneeOf("d"); got != agentID(0) {
			t.Errorf("%q: what came by another inbox is with %q", c.conversations, got)
		}
	}
}
