package fsm

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutAccount{"acme", "Acme", []string{"acme.example"}, "chris", []string{"key"}}, DeleteAccount{"acme"},
		PutAccountSettings{"firm", []string{"a.example"}, []string{"b.example"}})
	maps.Copy(laterSamples, map[string]Command{
		"entry with inbox.put, same company": PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{SameCompany: &store.SameCompany{By: "both", Except: []string{"a.example"}}}},
		"entry with criteria.put, any case":  PutCriteria{&store.Condition{Field: "contact.region", Op: store.OpIs, Value: "eu", AnyCase: true}},
	})
	maps.Copy(laterRows, map[string]any{
		"accounts":                       store.Account{Handle: 3, ID: "acme", Name: "Acme", Domains: []string{"acme.example"}, Owner: 4, Tags: []string{"key"}, Revision: 5, Removed: true},
		"account settings":               store.AccountSettings{Field: "firm", Free: []string{"a.example"}, Business: []string{"b.example"}, Revision: 5},
		"contacts, owned since":          store.Contact{Handle: 7, ID: "p1", Owner: 3, OwnedSeq: 9},
		"records, an owner":              store.Record{ID: store.RecordID{Index: 8, N: 0}, Owner: 3},
		"decisions, an account's owner":  store.Decision{Kind: store.DecidedAccountOwner, Account: 4, Colleague: 5},
		"inboxes, same company":          store.Inbox{Handle: 4, ID: "sms", SameCompany: &store.SameCompany{By: "domain"}},
		"conversations, awaits an owner": store.Conversation{Handle: 1, ID: "c1", AwaitsAccount: 4},
	})
}

// newAccountHarness has three available agents in team t, whose inbox i routes by account.
func newAccountHarness(t *testing.T, settings store.SameCompany) *harness {
	h := newHarness(t)
	h.setUpTeam(3, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1), setAvailable(2),
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", SetOwner: "first_assignee", SameCompany: &settings}})
	return h
}

// openFromAddress opens a conversation for a new contact. Both get the address as their id.
func (h *harness) openFromAddress(address string) {
	h.mustApply(OpenConversation{ID: store.ConversationID(address), Inbox: "i", From: &store.Sender{Address: address}, MintedContact: store.ContactID(address)})
}

// wantDecision checks the assignee of a conversation and its latest decision.
func (h *harness) wantDecision(id string, agent int, kind store.DecisionKind, notes ...store.DecisionNote) {
	h.t.Helper()
	c := h.conversation(store.ConversationID(id))
	rec, _ := h.state.Records.At(c.LastDecision)
	if d := rec.Decision; d.Assignee != h.agentHandle(agent) || d.Kind != kind || !slices.Equal(d.Notes, notes) {
		h.t.Errorf("%s went to %q by %s %v, want %s by %s %v", id, h.state.Agents.IDOf(d.Assignee), d.Kind, d.Notes, agentID(agent), kind, notes)
	}
}

func (h *harness) wantRoute(address string, agent int, kind store.DecisionKind, notes ...store.DecisionNote) {
	h.t.Helper()
	h.openFromAddress(address)
	h.wantDecision(address, agent, kind, notes...)
}

func TestContactsOfOneAccountShareOwner(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{Except: []string{"inbox.example"}})
	h.mustApply(PutAccountSettings{Free: []string{"free.example"}, Business: []string{"web.de"}})
	h.wantRoute("kim@acme.co.uk", 0, store.DecidedRotation)
	h.wantRoute("lou@eu.ACME.co.uk", 0, store.DecidedAccountOwner)
	h.wantRoute("max@other.co.uk", 1, store.DecidedRotation)
	next := 2
	for _, domain := range []string{"gmail.com", "mx.free.example", "inbox.example"} {
		for _, name := range []string{"a@", "b@"} {
			h.wantRoute(name+domain, next%3, store.DecidedRotation)
			next++
		}
	}
	h.wantRoute("a@web.de", 2, store.DecidedRotation)
	h.wantRoute("b@web.de", 2, store.DecidedAccountOwner)
}

func TestDeputyDoesNotBecomeAccountOwner(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{})
	h.mustApply(PutContact{ID: "older", Addresses: []string{"old@acme.example"}})
	h.wantRoute("kim@acme.example", 0, store.DecidedRotation)
	h.mustApply(h.limitedAgent(0, 1))
	h.wantRoute("old@acme.example", 1, store.DecidedRotation, store.AccountOwnerSkipped)
	h.mustApply(h.limitedAgent(0, 9), PutPresence{Agent: agentID(0), Status: "away", Deputy: agentID(2)})
	h.wantRoute("lou@acme.example", 2, store.DecidedDeputy)
	h.mustApply(setAvailable(0))
	h.wantRoute("max@acme.example", 0, store.DecidedAccountOwner)
}

func TestAccountOwnerAfterChanges(t *testing.T) {
	for name, c := range map[string]struct {
		change Command
		owner  int
	}{
		"erased":         {EraseContact{"first"}, 1},
		"owner removed":  {DeleteAgent{ID: agentID(2)}, 1},
		"reassigned":     {PutContactOwner{Contact: "first", Agent: agentID(0)}, 0},
		"merged away":    {MergeContacts{Contact: "private", From: "first"}, 2},
		"merged into":    {MergeContacts{Contact: "second", From: "first"}, 1},
		"saved account":  {PutAccount{ID: "acme", Domains: []string{"acme.example"}, Owner: agentID(0)}, 0},
		"saved, derived": {PutAccount{ID: "acme", Domains: []string{"acme.example"}}, 2},
		"subsidiary":     {PutAccount{ID: "eu", Domains: []string{"eu.acme.example"}}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			h := newAccountHarness(t, store.SameCompany{})
			h.mustApply(PutContact{ID: "private", Addresses: []string{"first@gmail.com"}},
				PutContact{ID: "first", Addresses: []string{"first@eu.acme.example"}, Owner: agentID(2)},
				PutContact{ID: "second", Addresses: []string{"second@acme.example"}, Owner: agentID(1)}, c.change)
			var snapshot bytes.Buffer
			if err := h.state.WriteSnapshot(&snapshot); err != nil {
				t.Fatal(err)
			}
			h.state = store.Must(store.ReadSnapshot(&snapshot))
			h.wantRoute("new@acme.example", c.owner, store.DecidedAccountOwner)
		})
	}
}

func TestLeadsGoToTheAccountOwner(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{By: store.ByField})
	h.mustApply(PutAccountSettings{Field: "firm"}, PutContact{ID: "kim", Fields: map[string]string{"firm": "Müller AG"}, Owner: agentID(2)},
		PutContact{ID: "lou", Fields: map[string]string{"firm": " MÜLLER ag"}}, AssignContact{Contact: "lou", Team: "t", MintedID: "lead"})
	h.wantDecision("lead", 2, store.DecidedAccountOwner)

	for i, evenIfOwned := range []bool{false, true} {
		id := store.ContactID(fmt.Sprint("form", i))
		h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted}, EvenIfOwned: evenIfOwned, Steps: []store.Step{{Assign: &store.AssignStep{Team: "t"}}}}}, PublishRule{"r"},
			SubmitForm{Inbox: "i", ID: string(id), Form: "demo", From: store.Sender{Address: string(id)}, Fields: map[string]string{"firm": "müller ag"}, MintedContact: id})
		if contact, _ := h.state.Contacts.ByID(id); contact.Owner != h.agentHandle(2-2*i) {
			t.Errorf("even_if_owned %t: the owner is %q", evenIfOwned, h.state.Agents.IDOf(contact.Owner))
		}
	}
}

func TestQueuedContactsOfOneAccountShareOwner(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{})
	team := PutTeam{ID: "t", Name: "T"}
	h.mustApply(team)
	for _, address := range []string{"kim@acme.example", "lou@acme.example", "max@other.example"} {
		h.openFromAddress(address)
	}
	team.Members = []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
	h.mustApply(team)
	h.wantDecision("kim@acme.example", 0, store.DecidedRotation)
	h.wantDecision("lou@acme.example", 0, store.DecidedAccountOwner)
	h.wantDecision("max@other.example", 1, store.DecidedRotation)
}

func TestRedistributionKeepsAccountsTogether(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{})
	h.mustApply(PutAccount{ID: "acme", Domains: []string{"acme.example"}, Owner: agentID(0)})
	addresses := []string{"a@acme.example", "b@acme.example", "a@other.example", "b@other.example"}
	for _, address := range addresses {
		h.mustApply(PutContact{ID: store.ContactID(address), Addresses: []string{address}, Owner: agentID(0)})
	}
	h.mustApply(DeleteAgent{ID: agentID(0)}, RedistributeAgent{Agent: agentID(0), ToTeam: "t"})
	for i, address := range addresses {
		if contact, _ := h.state.Contacts.ByID(store.ContactID(address)); contact.Owner != h.agentHandle(1+i/2) {
			t.Errorf("%s is owned by %q", address, h.state.Agents.IDOf(contact.Owner))
		}
	}
	if account, _ := h.state.Accounts.ByID("acme"); account.Owner != h.agentHandle(1) {
		t.Errorf("the account is owned by %q", h.state.Agents.IDOf(account.Owner))
	}
}

func TestQueuedContactOfDeletedOwnerGoesToTheSuccessor(t *testing.T) {
	for _, tc := range []struct {
		successor store.AgentID
		want      int
		kind      store.DecisionKind
	}{
		{agentID(2), 2, store.DecidedOwner},
		{"", 1, store.DecidedAccountOwner},
	} {
		h := newAccountHarness(t, store.SameCompany{})
		h.mustApply(PutTeam{ID: "t", Name: "T"}, PutPresence{Agent: agentID(0), Status: "away"},
			PutAccount{ID: "acme", Domains: []string{"acme.example"}, Owner: agentID(1)},
			PutContact{ID: "kim", Addresses: []string{"kim@acme.example"}, Owner: agentID(0)},
			OpenConversation{ID: "c", Inbox: "i", Contact: "kim"})
		h.mustApply(DeleteAgent{ID: agentID(0), ToAgent: tc.successor})
		h.finishJobs()
		h.wantDecision("c", tc.want, tc.kind)
	}
}

func TestInvalidAccounts(t *testing.T) {
	for _, domain := range []string{"", "acme", "@acme.com", "Acme.com", "a..com", "10.0.0.1", "xn--mnchen-3ya.de", "a b.com"} {
		wantFieldError(t, PutAccount{ID: "a", Domains: []string{domain}}, "/domains/0")
	}
	wantFieldError(t, PutAccount{ID: "a", Domains: make([]string, store.MaxAccountDomains+1)}, "/domains")
	wantFieldError(t, PutAccountSettings{Free: make([]string, store.MaxListedDomains+1)}, "/free_domains")
	wantFieldError(t, PutAccountSettings{Free: []string{"a.com"}, Business: []string{"b.a.com"}}, "/business_domains/0")

	h := newAccountHarness(t, store.SameCompany{})
	h.mustApply(PutAccount{ID: "a", Domains: []string{"a.example"}})
	h.mustRejectWith(store.AddressTaken, PutAccount{ID: "b", Domains: []string{"a.example"}})
	h.mustRejectWith(store.Invalid, PutAccount{ID: "b", Domains: []string{"gmail.com"}})
	h.mustRejectWith(store.Invalid, PutAccount{ID: "b", Domains: []string{"co.uk"}})
	h.mustRejectWith(store.UnknownReference, PutAccount{ID: "b", Owner: "nobody"})
	if o := h.applyAs(agentID(0), PutAccount{ID: "b"}); o.Rejection == nil || o.Rejection.Reason != store.NotPermitted {
		t.Errorf("an agent saved an account: %+v", o)
	}
	h.mustApply(DeleteAccount{"a"}, PutAccount{ID: "b", Domains: []string{"a.example"}})
}

func TestTotalsCanIgnoreAccountOwners(t *testing.T) {
	for counted, next := range map[bool]int{true: 1, false: 0} {
		h := newAccountHarness(t, store.SameCompany{})
		h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
			Rotation: &store.RotationSettings{Strategy: "fewest_given", CountOwned: &counted}})
		h.wantRoute("kim@acme.example", 0, store.DecidedRotation, store.LowestTotal)
		h.wantRoute("lou@acme.example", 0, store.DecidedAccountOwner)
		h.wantRoute("max@b.example", 1, store.DecidedRotation, store.LowestTotal)
		h.wantRoute("ned@c.example", next, store.DecidedRotation, store.LowestTotal)
	}
}

func TestPlaceholdersFormNoAccount(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{})
	h.mustApply(PutAccount{ID: "nordic", Name: "NO"})
	for name, want := range map[string]int{"N/A": 0, " - ": 0, "n.a.": 0, "Self-employed": 0, "None Such Ltd": 1, "no": 1} {
		contact := store.Contact{Addresses: []string{"kim@tuta.com"}, ContactTraits: store.ContactTraits{Fields: []store.Attribute{{Name: "company", Value: name}}}}
		for level, want := range map[uint32]int{8: 2, 9: want} { // level 9 also lists tuta.com as free mail
			if h.state.FeatureLevel = level; len(h.state.AccountMemberships(&contact, nil)) != want {
				t.Errorf("at level %d, %q has the accounts %+v", level, name, h.state.AccountMemberships(&contact, nil))
			}
		}
	}
}

func putAccountRoutingInbox(absent string) PutInbox {
	return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", SetOwner: "first_assignee", WhenOwnerAbsent: absent, SameCompany: &store.SameCompany{}}}
}

// newAbsentOwnerHarness is newAccountHarness in which agent 2 owns acme.example through the contact
// "kim", and is away.
func newAbsentOwnerHarness(t *testing.T, absent string) *harness {
	h := newAccountHarness(t, store.SameCompany{})
	h.mustApply(putAccountRoutingInbox(absent), PutContact{ID: "kim", Addresses: []string{"kim@acme.example"}, Owner: agentID(2)}, PutPresence{Agent: agentID(2), Status: "away"})
	return h
}

func (h *harness) wantUnassigned(id store.ConversationID, cause store.AssignmentCause, reserved store.AgentID) {
	h.t.Helper()
	if at := h.conversation(id).Assignment; at.Assignee != 0 || at.Cause != cause || h.state.Agents.IDOf(at.ReservedFor) != reserved {
		h.t.Errorf("%s is %+v, want it to wait as %s for %q", id, at, cause, reserved)
	}
}

func TestWhenAccountOwnerAbsent(t *testing.T) {
	const lou = "lou@acme.example"
	newAbsentOwnerHarness(t, "reassign").wantRoute(lou, 0, store.DecidedRotation, store.AccountOwnerSkipped)

	h := newAbsentOwnerHarness(t, "keep")
	h.mustApply(h.limitedAgent(2, 1))
	h.wantRoute(lou, 2, store.DecidedAccountOwner, store.AssigneeAbsent)
	h.openFromAddress("max@acme.example")
	h.wantUnassigned("max@acme.example", store.CauseAccountOwnerAbsent, agentID(2))

	h = newAbsentOwnerHarness(t, "wait")
	h.mustApply(OpenConversation{ID: "c", Inbox: "i", From: &store.Sender{Address: lou}, MintedContact: "lou", Requires: &store.Requirement{Not: []store.AgentID{agentID(2)}}})
	h.wantDecision("c", 0, store.DecidedRotation, store.AccountOwnerSkipped)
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
			h := newAbsentOwnerHarness(t, "wait")
			h.openFromAddress(lou)
			h.wantUnassigned(lou, store.CauseAccountOwnerAbsent, agentID(2))
			h.mustApply(c.change)
			h.passSeconds(1)
			h.wantDecision(lou, c.agent, c.kind)
		})
	}
}

func TestColleagueWaitsForWrapUp(t *testing.T) {
	h := newAccountHarness(t, store.SameCompany{})
	h.mustApply(PutTeam{ID: "t", Name: "T", WrapUpSeconds: 60, Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}})
	h.openFromAddress("kim@acme.example")
	h.mustApply(CloseConversation{"kim@acme.example"})
	h.openFromAddress("lou@acme.example")
	h.wantUnassigned("lou@acme.example", store.CauseOwnerWrapUp, agentID(0))
	h.passSeconds(61)
	h.wantDecision("lou@acme.example", 0, store.DecidedAccountOwner)
}

func TestLeadWaitsForAnAbsentOwner(t *testing.T) {
	for name, c := range map[string]struct {
		owner    store.AgentID
		keepOpen bool
		cause    store.AssignmentCause
	}{
		"of the account": {"", true, store.CauseAccountOwnerAbsent}, "closing": {"", false, store.CauseAccountOwnerAbsent}, "of the contact": {agentID(2), true, store.CauseOwnerAbsent},
	} {
		t.Run(name, func(t *testing.T) {
			h := newAbsentOwnerHarness(t, "wait")
			h.mustApply(PutContact{ID: "p", Addresses: []string{"p@example.com"}, Owner: c.owner}, PutAccount{ID: "e", Domains: []string{"example.com"}, Owner: agentID(2)})
			h.publishRule("r", store.OnFormSubmitted, store.Step{Assign: &store.AssignStep{Team: "t", KeepOpen: c.keepOpen}})
			h.submitForm()
			lead := h.submitForm()[0].ID
			h.wantUnassigned(lead, c.cause, agentID(2))
			h.mustApply(RedistributeAgent{Agent: agentID(2), ToAgent: agentID(1)})
			h.passSeconds(1)
			if got := h.conversation(lead).Assignment.Assignee; got != h.agentHandle(1) {
				t.Errorf("the lead went to %q", h.state.Agents.IDOf(got))
			}
			h.wantOwner("p", agentID(1))
		})
	}
}
