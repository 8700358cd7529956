package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterSamples["later entry of inbox.put, form owners"] = supportInbox("assign")
	maps.Copy(laterRows, map[string]any{
		"inboxes, form owners":       store.Inbox{Rules: store.InboxRouting{FormOwners: store.FormsIgnoreOwners}},
		"conversations, owner first": store.Conversation{Constraints: &store.RuleConstraints{Team: 4, OwnerFirst: true}},
	})
}

func supportInbox(forms string) PutInbox {
	inbox := formInbox("support", "t")
	inbox.Assignment.Forms, inbox.Assignment.FormOwners = forms, "ignore"
	return inbox
}

func putAway(agent int) PutPresence { return PutPresence{Agent: agentID(agent), Status: "away"} }

func putOwnedContact(id string, owner int) Command {
	return PutContact{ID: store.ContactID(id), Name: "Customer", Addresses: []string{id + "@example.com"}, Owner: agentID(owner)}
}

func (h *harness) publishAssignRule(on store.Trigger, step store.AssignStep, evenIfOwned bool) {
	id := store.RuleID(fmt.Sprint("r", h.state.Seq))
	body := store.RuleBody{On: on, Steps: []store.Step{{Assign: &step}}, EvenIfOwned: evenIfOwned}
	h.mustApply(PutRule{ID: id, Name: "R", RuleBody: body}, PublishRule{ID: id})
}

// A leadKind is a way in which a form becomes a lead.
type leadKind struct {
	name, forms string
	status      store.ConversationStatus // once assigned
}

var leadKinds = []leadKind{
	{"in the inbox", "assign", store.StatusOpen},
	{"kept open by a rule", "rules", store.StatusOpen},
	{"closed on assignment", "rules", store.StatusClosed},
}

// putFormInbox stores an inbox whose forms reach its team as leads of the given kind.
func (h *harness) putFormInbox(inbox PutInbox, kind leadKind) {
	inbox.Assignment.Forms = kind.forms
	h.mustApply(inbox)
	if kind.forms == "rules" {
		step := store.AssignStep{Team: inbox.Assignment.Team, KeepOpen: kind.status == store.StatusOpen}
		h.publishAssignRule(store.Trigger{On: store.OnFormSubmitted, Inbox: inbox.ID}, step, false)
	}
}

func TestSupportFormIgnoresOwners(t *testing.T) {
	for _, kind := range leadKinds {
		t.Run(kind.name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			h.putFormInbox(formInbox("web", "sales"), kind)
			h.putFormInbox(supportInbox(""), kind)
			ticket := h.sendForm("support", "kim", "")
			h.wantOwner("kim", "")
			h.wantAssignee(h.sendForm("web", "kim", ""), agentID(0), kind.status)
			h.wantOwner("kim", agentID(0))
			h.mustApply(PutContactOwner{Contact: "kim", Agent: agentID(1)}, putOwnedContact("lou", 0))
			h.wantAssignee(ticket, agentID(2), kind.status)
			h.wantAssignee(h.sendForm("support", "lou", ""), agentID(2), kind.status)
			h.wantOwner("lou", agentID(0))

			h.mustApply(putAway(2), putOwnedContact("max", 0))
			queued := h.sendForm("support", "max", "")
			h.mustApply(setAvailable(2))
			h.wantAssignee(queued, agentID(2), kind.status)
		})
	}
}

func TestIgnoringOwnersEndsTheWaitForOne(t *testing.T) {
	h := newInboxLeadHarness(t)
	inbox := formInbox("support", "t")
	inbox.Assignment.WhenOwnerAbsent = "wait"
	h.mustApply(inbox, putOwnedContact("kim", 0), putAway(0))
	lead := h.sendForm("support", "kim", "")
	h.wantUnassigned(lead, store.CauseOwnerAbsent, agentID(0))
	inbox.Assignment.FormOwners = "ignore"
	h.mustApply(inbox)
	h.wantAssignee(lead, agentID(2), store.StatusOpen)
}

// newNamedAccountHarness makes agent 0 the owner of every contact's account.
func newNamedAccountHarness(t *testing.T, sales PutTeam, kind leadKind) *harness {
	h := newSalesHarness(t, sales)
	inbox := formInbox("web", "sales")
	inbox.Assignment.SameCompany, inbox.Assignment.SetOwner = &store.SameCompany{By: "domain"}, "first_assignee"
	h.putFormInbox(inbox, kind)
	domains := []string{"example.com"}
	h.mustApply(PutAccountSettings{Business: domains}, PutAccount{ID: "acme", Domains: domains, Owner: agentID(0)})
	return h
}

func TestAccountStandInOwnsNothing(t *testing.T) {
	for _, kind := range leadKinds {
		for _, deputy := range []store.AgentID{"", agentID(1)} {
			t.Run(fmt.Sprint(kind.name, " deputy=", deputy), func(t *testing.T) {
				h := newNamedAccountHarness(t, PutTeam{}, kind)
				h.mustApply(PutPresence{Agent: agentID(0), Status: "away", Deputy: deputy})
				h.wantAssignee(h.sendForm("web", "kim", ""), agentID(1), kind.status)
				h.wantOwner("kim", "")
				h.wantAssignee(h.sendText("web", "lou", "", nil), agentID(1), store.StatusOpen)
				h.wantOwner("lou", "")
				h.mustApply(setAvailable(0))
				h.wantAssignee(h.sendForm("web", "lou", ""), agentID(0), kind.status)
			})
		}
	}
}

func TestAccountOwnerLosesAContactOnlyByHandover(t *testing.T) {
	h := newNamedAccountHarness(t, PutTeam{}, leadKinds[0])
	handed, released := h.sendForm("web", "kim", ""), h.sendForm("web", "lou", "")
	h.mustApplyByAgent(agentID(0), UnassignConversation{Conversation: handed}, RequeueConversation{Conversation: handed})
	h.wantOwner("kim", agentID(1))
	h.mustApply(ReleaseAgent{Agent: agentID(0), To: toRequeue})
	h.wantAssignee(released, agentID(1), store.StatusOpen)
	h.wantOwner("lou", agentID(0))
}

func TestQueuedLeadGoesToItsOwner(t *testing.T) {
	withDeputy := PutPresence{Agent: agentID(2), Status: "away", Deputy: agentID(3)}
	for _, kind := range leadKinds[:2] {
		for want, owner := range map[int]Command{0: putAway(2), 2: setAvailable(2), 3: withDeputy} {
			t.Run(fmt.Sprint(kind.name, " to ", want), func(t *testing.T) {
				h := newSalesHarness(t, PutTeam{})
				h.putFormInbox(formInbox("web", "sales"), kind)
				h.mustApply(PutAgent{ID: agentID(3), Name: "Deputy"}, setAvailable(3))
				h.mustApply(putAway(0), putAway(1), putAway(2), putOwnedContact("kim", 2))
				lead := h.sendForm("web", "kim", "")
				h.mustApply(owner, setAvailable(0))
				h.wantAssignee(lead, agentID(want), store.StatusOpen)
				h.wantOwner("kim", agentID(2))
			})
		}
	}
}

func TestOwnerKeepsQueueOrder(t *testing.T) {
	h := newSalesHarness(t, PutTeam{Capacity: &CapacitySettings{Open: new(uint32(1))}})
	h.mustApply(formInbox("web", "sales"), putAway(0), putAway(1), putOwnedContact("kim", 0))
	first, owned := h.sendForm("web", "lou", ""), h.sendForm("web", "kim", "")
	h.mustApply(setAvailable(0))
	h.wantAssignee(first, agentID(0), store.StatusOpen)
	h.mustApply(setAvailable(1))
	h.wantAssignee(owned, agentID(1), store.StatusOpen)
}

func TestQueuedFormsOfOneProspectUseOneTurn(t *testing.T) {
	h := newInboxLeadHarness(t)
	h.mustApply(formInbox("prices", "sales"), PutTeam{ID: "sales", Name: "Sales"})
	h.sendForm("web", "kim", "")
	second := h.sendForm("prices", "kim", "")
	h.mustApply(PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}})
	h.wantAssignee(second, agentID(0), store.StatusOpen)
	h.wantTurnsTaken(1)
}

func TestQueueDoesNotReturnWhatWasTakenFromTheOwner(t *testing.T) {
	for name, queue := range map[string]func(*harness) store.ConversationID{
		"requeued": func(h *harness) store.ConversationID {
			id := h.sendText("i", "kim", "", nil)
			h.mustApply(RequeueConversation{Conversation: id})
			return id
		},
		"transferred by a colleague": func(h *harness) store.ConversationID {
			id := h.sendText("web", "kim", "", nil)
			h.mustApply(AssignConversation{Conversation: id, Agent: agentID(1)}, TransferConversation{Conversation: id, Team: "t"})
			return id
		},
		"even if owned": func(h *harness) store.ConversationID {
			h.publishAssignRule(store.Trigger{On: store.OnOpened}, store.AssignStep{Team: "t"}, true)
			return h.sendText("web", "kim", "", nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newInboxLeadHarness(t)
			h.mustApply(putOwnedContact("kim", 0), putAway(2))
			id := queue(h)
			h.mustApply(setAvailable(2))
			h.wantAssignee(id, agentID(2), store.StatusOpen)
		})
	}
}

var onQualified = store.Trigger{On: store.OnContactQualified}

func TestQualifyingHandsOverTheLead(t *testing.T) {
	secondForm := formFrom("kim", "second")
	secondForm.Inbox, secondForm.Tags = "web", []string{"budget"}
	for _, kind := range leadKinds[:2] {
		for name, qualify := range map[string]Command{"by hand": QualifyContact{Contact: "kim"}, "by a form": secondForm} {
			t.Run(kind.name+" "+name, func(t *testing.T) {
				h := newSalesHarness(t, PutTeam{})
				h.putFormInbox(formInbox("web", "sales"), kind)
				h.mustApply(PutCriteria{Qualified: &store.Condition{Field: "contact.tags", Op: "has", Value: "budget"}})
				h.publishAssignRule(onQualified, store.AssignStep{Team: "t", KeepOpen: true}, false)
				lead, chat := h.sendForm("web", "kim", ""), h.sendText("i", "kim", "", nil)
				if kind.forms == "assign" {
					h.mustApplyByAgent(agentID(0), outboundIn(lead))
				}
				h.mustApply(qualify)
				h.wantAssignee(lead, agentID(2), store.StatusOpen)
				h.wantAssignee(chat, agentID(0), store.StatusOpen)
				h.wantOwner("kim", agentID(2))
				h.wantTurnsTaken(2)
			})
		}
	}
}

func TestQualifyingReplacesAnEarlierOwnerOnlyEvenIfOwned(t *testing.T) {
	for evenIfOwned, want := range map[bool]int{false: 0, true: 2} {
		h := newInboxLeadHarness(t)
		h.publishAssignRule(onQualified, store.AssignStep{Team: "t"}, evenIfOwned)
		h.mustApply(putOwnedContact("kim", 0))
		lead := h.sendForm("web", "kim", "")
		h.mustApply(QualifyContact{Contact: "kim"})
		h.wantAssignee(lead, agentID(2), store.StatusOpen)
		h.wantOwner("kim", agentID(want))
	}
}

func TestQualifyingLeavesALeadInTheRightTeam(t *testing.T) {
	h := newInboxLeadHarness(t)
	h.mustApply(supportInbox("assign"))
	h.publishAssignRule(onQualified, store.AssignStep{Team: "sales"}, true)
	lead, ticket := h.sendForm("web", "kim", ""), h.sendForm("support", "kim", "")
	h.mustApply(QualifyContact{Contact: "kim"})
	h.wantAssignee(lead, agentID(0), store.StatusOpen)
	h.wantAssignee(ticket, agentID(2), store.StatusOpen)
}

// The conversations arrive in the inbox i, whose team t has only agent 2. The rule assigns to sales, which has agents 0 and 1.
func TestQualifyingLeavesAnotherTeamsConversation(t *testing.T) {
	toSales := store.AssignStep{Team: "sales"}
	for name, c := range map[string]struct {
		before       []Command
		step         store.AssignStep
		conversation store.AgentID
		lead         store.AgentID
	}{
		"assigned": {nil, toSales, agentID(2), agentID(0)},
		"queued": {[]Command{putAway(2), PutInbox{ID: "i", Name: "I", Members: []RosterEntry{{Agent: agentID(2)}},
			Assignment: InboxAssignment{Mode: "rotation", Team: "t"}}}, toSales, "", agentID(0)},
		"queued for anyone": {[]Command{putAway(2)}, toSales, agentID(0), agentID(0)}, // it goes to its free owner, as a new one would
		"with an owner":     {[]Command{putOwnedContact("kim", 2)}, toSales, agentID(2), agentID(2)},
		"a named agent":     {nil, store.AssignStep{Agent: agentID(1)}, agentID(2), agentID(1)},
		"an agent of both teams": {
			[]Command{PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(1)}}}}, toSales, agentID(1), agentID(0),
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			h.publishAssignRule(onQualified, c.step, false)
			h.mustApply(append(c.before, setAvailable(0))...)
			invoice := h.sendText("i", "kim", "", nil)
			h.mustApply(QualifyContact{Contact: "kim"})
			h.wantAssignee(invoice, c.conversation, store.StatusOpen)
			leads := openStandaloneLeads(h.state, h.conversation(invoice).Contact)
			if len(leads) != 1 {
				t.Fatalf("got %d leads, want 1", len(leads))
			}
			h.wantAssignee(h.state.Conversations.Find(leads[0]).ID, c.lead, store.StatusOpen)
			h.wantOwner("kim", c.lead)
		})
	}
}

func TestQualifyingHandsOverWhatNoOtherTeamHas(t *testing.T) {
	for name, assignment := range map[string]InboxAssignment{
		"a bot's chat":      {Mode: "rotation", Team: "t", Bot: "bot"},
		"assigned to a bot": {Mode: "default_assignee", Team: "t", Agent: "bot"},
		"in a manual inbox": {Mode: "manual", Team: "t"},
		"in the same team":  {Mode: "default_assignee", Team: "sales", Agent: agentID(1)},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			h.mustApply(PutAgent{ID: "bot", Name: "Bot", Kind: "bot", SortKey: "bot"}, PutInbox{ID: "chat", Name: "Chat", Assignment: assignment})
			h.publishAssignRule(onQualified, store.AssignStep{Team: "sales", KeepOpen: true}, false)
			chat := h.sendText("chat", "kim", "", nil)
			h.mustApply(QualifyContact{Contact: "kim"})
			h.wantAssignee(chat, agentID(0), store.StatusOpen)
			h.wantTurnsTaken(1)
		})
	}
}

func TestQualifyingTakesALeadFromItsBot(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	inbox := formInbox("web", "t")
	inbox.Assignment.Bot = "bot"
	h.mustApply(PutAgent{ID: "bot", Name: "Bot", Kind: "bot", SortKey: "bot"}, inbox)
	h.publishAssignRule(onQualified, store.AssignStep{Team: "sales", KeepOpen: true}, false)
	lead := h.sendForm("web", "kim", "")
	h.wantAssignee(lead, "bot", store.StatusPending)
	h.mustApply(QualifyContact{Contact: "kim"})
	h.wantAssignee(lead, agentID(0), store.StatusOpen)
	h.wantOwner("kim", agentID(0))
}

func TestOwnershipFollowsAnAnsweredLead(t *testing.T) {
	start := newInboxLeadHarness(t)
	lead := start.sendForm("web", "kim", "")
	start.mustApplyByAgent(agentID(0), outboundIn(lead))
	unassign := UnassignConversation{Conversation: lead}
	for name, c := range map[string]struct {
		commands []Command
		owner    store.AgentID
	}{
		"requeue":                {[]Command{RequeueConversation{Conversation: lead}}, agentID(1)},
		"unassign":               {[]Command{unassign}, ""},
		"unassign and assign":    {[]Command{unassign, AssignConversation{Conversation: lead, Agent: agentID(1)}}, agentID(1)},
		"assign in another team": {[]Command{AssignConversation{Conversation: lead, Agent: agentID(2), Team: "t"}}, agentID(2)},
		"absence":                {[]Command{ReleaseAgent{Agent: agentID(0), To: toRequeue}}, agentID(0)},
	} {
		t.Run(name, func(t *testing.T) {
			h := start.fork(t)
			h.mustApplyByAgent(agentID(0), c.commands...)
			h.wantOwner("kim", c.owner)
		})
	}
}

func TestReopeningRoutesAnUnroutedLead(t *testing.T) {
	for name, c := range map[string]struct {
		step  store.Step
		agent int
	}{
		"by its inbox, despite a junk rule": {store.Step{Close: &store.PlainStep{}}, 2},
		"by a new rule":                     {assignToTeamStep("sales"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			lead, duplicate := h.sendForm("i", "kim", ""), h.sendForm("i", "kim", "")
			h.wantAssignee(lead, "", store.StatusClosed)
			h.publishRule("r", store.OnFormSubmitted, c.step)
			h.mustApplyByAgent(agentID(1), ReopenConversation{lead})
			h.wantAssignee(lead, agentID(c.agent), store.StatusOpen)
			h.wantOwner("kim", agentID(c.agent))
			h.wantTurnsTaken(1)
			h.mustRejectWith(store.NotForLeads, ReopenConversation{duplicate})
		})
	}
}
