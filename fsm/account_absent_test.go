package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func companyInboxWith(absent string) PutInbox {
	return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", SetOwner: "first_assignee", WhenOwnerAbsent: absent, SameCompany: &store.SameCompany{}}}
}

// newAbsentOwnerHarness is newAccountHarness in which agent 2 owns acme.example through the contact "kim", and is away.
func newAbsentOwnerHarness(t *testing.T, absent string) *harness {
	l := newAccountHarness(t, store.SameCompany{})
	l.mustApply(companyInboxWith(absent), PutContact{ID: "kim", Addresses: []string{"kim@acme.example"}, Owner: agentID(2)}, PutPresence{Agent: agentID(2), Status: "away"})
	return l
}

func (l *harness) wantUnassigned(id store.ConversationID, cause store.Cause, reserved store.AgentID) {
	l.t.Helper()
	if at := l.conversation(id).Assignment; at.Assignee != 0 || at.Cause != cause || l.state.Agents.IDOf(at.For) != reserved {
		l.t.Errorf("%s is %+v, want it to wait as %s for %q", id, at, cause, reserved)
	}
}

func TestWhenAccountOwnerAbsent(t *testing.T) {
	const lou = "lou@acme.example"
	newAbsentOwnerHarness(t, "reassign").wantRoute(lou, 0, store.DecidedRotation, store.AccountOwnerSkipped)

	l := newAbsentOwnerHarness(t, "keep")
	l.mustApply(l.limitedAgent(2, 1))
	l.wantRoute(lou, 2, store.DecidedAccountOwner, store.AssigneeAbsent)
	l.openFromAddress("max@acme.example")
	l.wantUnassigned("max@acme.example", store.CauseAccountOwnerAbsent, agentID(2))

	l = newAbsentOwnerHarness(t, "wait")
	l.mustApply(OpenConversation{ID: "c", Inbox: "i", From: &store.Sender{Address: lou}, MintedContact: "lou", Requires: &store.Requirement{Not: []store.AgentID{agentID(2)}}})
	l.wantDecision("c", 0, store.DecidedRotation, store.AccountOwnerSkipped)
}

func TestWaitForAccountOwnerEnds(t *testing.T) {
	const lou = "lou@acme.example"
	for name, c := range map[string]struct {
		change Command
		agent  int
		kind   store.DecisionKind
	}{
		"the owner returns":     {setAvailable(2), 2, store.DecidedAccountOwner},
		"the owner is removed":  {DeleteAgent{ID: agentID(2)}, 0, store.DecidedRotation},
		"the owner's successor": {RedistributeAgent{Agent: agentID(2), ToAgent: agentID(1)}, 1, store.DecidedAccountOwner},
		"a saved account":       {PutAccount{ID: "acme", Domains: []string{"acme.example"}, Owner: agentID(1)}, 1, store.DecidedAccountOwner},
		"colleague reassigned":  {PutContactOwner{Contact: "kim", Agent: agentID(1)}, 1, store.DecidedAccountOwner},
		"colleague erased":      {EraseContact{"kim"}, 0, store.DecidedRotation},
		"an owner of their own": {PutContact{ID: lou, Addresses: []string{lou}, Owner: agentID(1), Conversations: "none"}, 1, store.DecidedOwner},
		"another employer":      {PutContact{ID: lou, Addresses: []string{"lou@other.example"}}, 0, store.DecidedRotation},
		"free mail":             {PutAccountSettings{Free: []string{"acme.example"}}, 0, store.DecidedRotation},
		"the setting is off":    {PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}}, 0, store.DecidedRotation},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAbsentOwnerHarness(t, "wait")
			l.openFromAddress(lou)
			l.wantUnassigned(lou, store.CauseAccountOwnerAbsent, agentID(2))
			l.mustApply(c.change)
			l.passSeconds(1)
			l.wantDecision(lou, c.agent, c.kind)
		})
	}
}

func TestColleagueWaitsForWrapUp(t *testing.T) {
	l := newAccountHarness(t, store.SameCompany{})
	l.mustApply(PutTeam{ID: "t", Name: "T", WrapUpSeconds: 60, Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}})
	l.openFromAddress("kim@acme.example")
	l.mustApply(CloseConversation{"kim@acme.example"})
	l.openFromAddress("lou@acme.example")
	l.wantUnassigned("lou@acme.example", store.CauseOwnerWrapUp, agentID(0))
	l.passSeconds(61)
	l.wantDecision("lou@acme.example", 0, store.DecidedAccountOwner)
}

func TestLeadWaitsForAnAbsentOwner(t *testing.T) {
	for name, c := range map[string]struct {
		owner    store.AgentID
		keepOpen bool
		cause    store.Cause
	}{
		"of the account": {"", true, store.CauseAccountOwnerAbsent}, "closing": {"", false, store.CauseAccountOwnerAbsent}, "of the contact": {agentID(2), true, store.CauseOwnerAbsent},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAbsentOwnerHarness(t, "wait")
			l.mustApply(PutContact{ID: "p", Addresses: []string{"p@example.com"}, Owner: c.owner}, PutAccount{ID: "e", Domains: []string{"example.com"}, Owner: agentID(2)})
			l.publishRule("r", store.OnFormSubmitted, store.Step{Assign: &store.AssignStep{Team: "t", KeepOpen: c.keepOpen}})
			l.submitForm()
			lead := l.submitForm()[0].ID
			l.wantUnassigned(lead, c.cause, agentID(2))
			l.mustApply(RedistributeAgent{Agent: agentID(2), ToAgent: agentID(1)})
			l.passSeconds(1)
			if got := l.conversation(lead).Assignment.Assignee; got != l.agentHandle(1) {
				t.Errorf("the lead went to %q", l.state.Agents.IDOf(got))
			}
			l.wantOwner("p", agentID(1))
		})
	}
}
