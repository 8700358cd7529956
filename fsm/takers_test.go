package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// experts puts a team "u" that cannot take what comes to the inbox "i", for a reason.
func experts(l *lab, reason string) {
	l.t.Helper()
	l.staff(2, store.RotationSettings{})
	l.accept(PutAgent{ID: "zoe", Name: "zoe", SortKey: "zoe", Languages: []string{"de"}}, available(0), PutPresence{Agent: "zoe", Status: "available"})
	team := PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: "zoe"}}}
	if reason == "no_members" {
		team.Members = nil
	}
	l.accept(team)
	if reason == "no_access" {
		l.accept(PutInboxAccess{Inbox: "i", Agent: agentID(0)}, PutInboxAccess{Inbox: "i", Agent: agentID(1)})
	}
	open := OpenConversation{ID: "c", Inbox: "i", Contact: "p"}
	if reason == "no_language" {
		l.accept(PutAgent{ID: agentID(0), Name: "a", SortKey: "a", Languages: []string{"es"}})
		open.Requires = &store.Requirement{Language: "es"}
	}
	l.accept(open)
}

// TestPassedOnToNobody: who passes a conversation on to a team where nobody could ever take
// it is told why, and the conversation says so, too.
func TestPassedOnToNobody(t *testing.T) {
	for reason, warning := range map[string]store.Warnings{
		"no_members": store.WarnTeamNoMembers, "no_access": store.WarnTeamNoAccess, "no_language": store.WarnTeamNoLanguage, "": 0,
	} {
		l := newLab(t)
		experts(l, reason)
		o := l.accept(TransferConversation{Conversation: "c", Team: "u"})[0]
		c := l.conversation("c")
		if o.Warnings != warning || c.Assignment.Cause.String() != reason {
			t.Errorf("%q: warnings %v, and it waits because of %q", reason, o.Warnings.Names(), c.Assignment.Cause)
		}
	}
}

// TestReasonBefore: with the semantics of the release before the reason is as it was.
func TestReasonBefore(t *testing.T) {
	l := newLab(t)
	l.state.Semantics = 2
	experts(l, "no_access")
	if o := l.accept(TransferConversation{Conversation: "c", Team: "u"})[0]; o.Warnings != 0 || l.conversation("c").Assignment.Cause != store.NoOneAvailable {
		t.Errorf("warnings %v, cause %s", o.Warnings.Names(), l.conversation("c").Assignment.Cause)
	}
}

// TestEscalatedToNobody: an escalation to a team, or an agent, that could never take it
// leaves it where it is, says why, and supervisors know.
func TestEscalatedToNobody(t *testing.T) {
	for _, reason := range []string{"no_members", "no_access", "no_language", ""} {
		l := newLab(t)
		l.accept(PutAgent{ID: "boss", Name: "boss", SortKey: "boss", Role: "admin"})
		experts(l, reason)
		o := l.accept(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
			Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "team", Team: "u"}}})[0]
		if warned := o.Warnings&store.WarnOnwardNobody != 0; warned != (reason == "no_members" || reason == "no_access") {
			t.Errorf("%q: set up with the warnings %v", reason, o.Warnings.Names())
		}
		l.accept(ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d", Requires: requirementOfRow(l.conversation("c"))})
		l.runTo(60_000)
		d := l.conversation("d")
		if reason == "" {
			if l.holderIn("d") != "zoe" {
				t.Errorf("it is not with the team that can take it: %+v", d.Assignment)
			}
			continue
		}
		if l.holderIn("d") != agentID(0) || len(d.Escalated.Done) != 1 || d.Escalated.Done[0].Outcome.String() != reason {
			t.Errorf("%q: %+v, done %+v", reason, d.Assignment, d.Escalated.Done)
		}
		boss, _ := l.state.Agents.ByID("boss")
		if !slices.ContainsFunc(slices.Collect(l.state.Notifications.Of(boss.Handle)), func(n store.Notification) bool { return n.Kind == store.NoticeEscalated }) {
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

// TestAccessLost: what an agent has of an inbox that is closed to her goes back, or stays.
func TestAccessLost(t *testing.T) {
	for _, c := range []struct {
		conversations string
		want          store.AgentID
	}{{"", agentID(0)}, {"keep", agentID(0)}, {"requeue", agentID(1)}} {
		l := newLab(t)
		l.staff(2, store.RotationSettings{})
		l.accept(PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
			PutInboxAccess{Inbox: "i", Agent: agentID(0)}, PutInboxAccess{Inbox: "i", Agent: agentID(1)}, available(0), openIt("c"),
			OpenConversation{ID: "d", Inbox: "j", Contact: "p"}, available(1))
		l.accept(DeleteInboxAccess{Inbox: "i", Agent: agentID(0), Conversations: c.conversations})
		if got := l.holderIn("c"); got != c.want {
			t.Errorf("%q: %q has it, want %q", c.conversations, got, c.want)
		}
		if got := l.holderIn("d"); got != agentID(0) {
			t.Errorf("%q: what came by another inbox is with %q", c.conversations, got)
		}
	}
}
