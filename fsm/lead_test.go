package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of contact.assign, kept open": AssignContact{"p1", "sales", true, "c9"},
		"later entry of agent.delete, successors":  DeleteAgent{"chris", "", "mallory", "sales"},
		"later entry of rule.put, kept open":       PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{Steps: []store.Step{{Assign: &store.AssignStep{Team: "sales", KeepOpen: true}}}}},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, open lead": store.Conversation{Handle: 9, ID: "c1", Lead: true, KeepOpen: true, OfForm: true, ReplacesOwner: true, MadeOwner: true},
		"runs, of a form":          store.Run{Handle: 3, Rule: 4, Edition: 5, Conversation: 6, Contact: 7, At: 8, Pending: store.Pending{For: store.PendingTime}, BegunSeq: 9, Because: store.FormSubmitted, Depth: 1, By: "system:site", Form: "demo", Agent: 2, Waits: 1, OfForm: true, FormInbox: 0},
		"runs, form inbox":         store.Run{Handle: 3, OfForm: true, FormInbox: 10},
		"chores, redistribution":   store.Chore{Kind: store.ChoreRedistribute, Agent: 1, Succession: store.Succession{Agent: 2, Team: 3, Last: 4, Keep: true}},
	})
}

// newSalesHarness has the available agents 0 and 1 in the team "sales", and agent 2 in the team "t", which
// serves the inbox "i".
func newSalesHarness(t *testing.T, sales PutTeam) *harness {
	l := newHarness(t)
	l.setUpTeam(3, store.RotationSettings{})
	sales.ID, sales.Name, sales.Members = "sales", "Sales", []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
	l.mustApply(sales, PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(2)}}}, setAvailable(0), setAvailable(1), setAvailable(2),
		PutContact{ID: "p", Name: "P", Addresses: []string{"p@example.com"}})
	return l
}

func (l *harness) publishRule(id store.RuleID, on string, steps ...store.Step) {
	l.mustApply(PutRule{ID: id, Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: on}, Steps: steps}}, PublishRule{ID: id})
}

func assignToSalesStep(keepOpen bool) store.Step {
	return store.Step{Assign: &store.AssignStep{Team: "sales", KeepOpen: keepOpen}}
}

// submitForm sends a form for the contact "p" and returns the contact's leads.
func (l *harness) submitForm(tags ...string) (leads []store.Conversation) {
	l.mustApply(SubmitForm{Inbox: "i", ID: fmt.Sprint("f", l.state.Seq), Form: "demo", From: store.Sender{Address: "p@example.com"}, Tags: tags, MintedContact: "new"})
	contact, _ := l.state.Contacts.ByID("p")
	return slices.DeleteFunc(slices.Collect(l.state.Conversations.OfContact(contact.Handle)), func(c store.Conversation) bool { return !c.Lead })
}

func (l *harness) openLead(id store.ConversationID, contact store.ContactID) {
	l.mustApply(PutContact{ID: contact, Name: "P"}, AssignContact{contact, "sales", true, id})
}

func (l *harness) wantOwner(id store.ContactID, want store.AgentID) {
	l.t.Helper()
	if contact, _ := l.state.Contacts.ByID(id); l.state.Agents.IDOf(contact.Owner) != want {
		l.t.Errorf("the owner of %s is %q, want %q", id, l.state.Agents.IDOf(contact.Owner), want)
	}
}

func (l *harness) wantAssignee(id store.ConversationID, want store.AgentID, status store.ConversationStatus) {
	l.t.Helper()
	if c := l.conversation(id); l.state.Agents.IDOf(c.Holder()) != want || c.Status != status {
		l.t.Errorf("%s is %s with %q, want %s with %q", id, c.Status, l.state.Agents.IDOf(c.Holder()), status, want)
	}
}

func TestFormLeavesConversationsAlone(t *testing.T) {
	for name, rules := range map[string]func(*harness, store.Step){
		"directly":   func(l *harness, s store.Step) { l.publishRule("r", store.OnFormSubmitted, s) },
		"by its tag": func(l *harness, s store.Step) { l.publishRule("r", store.OnTagApplied, s) },
		"by two rules": func(l *harness, s store.Step) {
			l.publishRule("r", store.OnFormSubmitted, s)
			l.publishRule("s", store.OnTagApplied, s)
		},
		"by a triggered rule": func(l *harness, s store.Step) {
			l.publishRule("s", store.OnRule, s)
			l.publishRule("r", store.OnFormSubmitted, store.Step{TriggerRule: &store.RuleStep{Rule: "s"}})
		},
		"by a rule's field": func(l *harness, s store.Step) {
			l.publishRule("s", store.OnFieldChanged, s)
			l.publishRule("r", store.OnFormSubmitted, store.Step{SetField: &store.FieldStep{Field: "plan", Value: "pro"}})
		},
	} {
		for _, keepOpen := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", keepOpen), func(t *testing.T) {
				l := newSalesHarness(t, PutTeam{})
				rules(l, assignToSalesStep(keepOpen))
				l.mustApply(openCommand("ticket"))
				leads := l.submitForm("hot")
				if len(leads) != 1 || (leads[0].Status == store.StatusOpen) != keepOpen {
					t.Fatalf("leads: %+v", leads)
				}
				l.wantOwner("p", agentID(0))
				l.wantAssignee("ticket", agentID(2), store.StatusOpen)
			})
		}
	}
}

func TestFormBeforeLevel8TakesTheConversation(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.state.Semantics = leadsSince - 1
	l.publishRule("r", store.OnFormSubmitted, assignToSalesStep(false))
	l.mustApply(openCommand("ticket"))
	if leads := l.submitForm(); len(leads) != 0 {
		t.Errorf("leads: %+v", leads)
	}
	l.wantAssignee("ticket", agentID(0), store.StatusOpen)
}

func TestFormOfAnOwnedContact(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.publishRule("r", store.OnFormSubmitted, assignToSalesStep(true))
	l.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1)})
	l.submitForm()
	leads := l.submitForm()
	if len(leads) != 1 {
		t.Fatalf("a repeated form made %d leads", len(leads))
	}
	l.wantAssignee(leads[0].ID, agentID(1), store.StatusOpen)

	l.mustApply(WorkLead{leads[0].ID}, PutPresence{Agent: agentID(1), Status: "away"})
	l.wantAssignee(l.submitForm()[1].ID, agentID(0), store.StatusOpen)
	l.wantOwner("p", agentID(1))
}

func TestOpenLeadsTakeSlotsUntilWorked(t *testing.T) {
	l := newSalesHarness(t, PutTeam{Capacity: &CapacitySettings{Open: new(uint32(1))}, ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}})
	for _, id := range []string{"p", "q", "r", "s"} {
		l.openLead(store.ConversationID("l"+id), store.ContactID(id))
	}
	l.wantAssignee("lr", "", store.StatusOpen)
	if r := l.mustReject(WorkLead{"lr"}); r.Reason != store.NotWorkable {
		t.Errorf("an unassigned lead: %v", r)
	}
	if !l.conversation("lp").Response.Running() {
		t.Error("the assignment ended the wait for a response")
	}
	l.mustApply(WorkLead{"lp"})
	l.wantAssignee("lp", agentID(0), store.StatusClosed)
	l.wantAssignee("lr", agentID(0), store.StatusOpen)
	l.mustApply(AddMessage{Conversation: "lq", ID: "m", Direction: "outbound", MintedID: "x"})
	l.wantAssignee("ls", agentID(1), store.StatusOpen)

	l.mustApply(OpenConversation{ID: "mail", Inbox: "i", Contact: "r", Direction: "outbound"})
	l.applyAs(agentID(2), AddMessage{Conversation: "mail", ID: "m1", Direction: "outbound", MintedID: "x"})
	l.wantAssignee("lr", agentID(0), store.StatusOpen)
	l.applyAs(agentID(0), AddMessage{Conversation: "mail", ID: "m2", Direction: "outbound", MintedID: "x"})
	l.wantAssignee("lr", agentID(0), store.StatusClosed)

	l.mustApply(CloseConversation{"ls"})
	if met := slices.DeleteFunc(slices.Collect(l.state.Records.From(store.RecordID{})), func(r store.Record) bool { return r.Event != store.ServiceLevelMet }); len(met) != 3 {
		t.Errorf("%d leads met the target, want the 3 that were worked", len(met))
	}
}

func TestOwnershipFollowsAnOpenLead(t *testing.T) {
	for _, when := range []string{"no_acceptance", "no_first_reply", "no_reply"} {
		l := newSalesHarness(t, PutTeam{Escalations: []EscalationSettings{{When: when, AfterSeconds: 60, Do: "next"}}})
		l.openLead("lead", "p")
		l.wantOwner("p", agentID(0))
		l.passSeconds(61)
		l.wantAssignee("lead", agentID(1), store.StatusOpen)
		l.wantOwner("p", agentID(1))
		l.mustApply(UnassignConversation{Conversation: "lead"})
		l.wantOwner("p", "")
		l.applyAs(agentID(0), ClaimConversation{Conversation: "lead", Agent: agentID(0)})
		l.wantOwner("p", agentID(0))
	}
}

func TestOwnershipFollowsAnEscalation(t *testing.T) {
	reply := func(id store.ConversationID) Command {
		return AddMessage{Conversation: id, ID: "out", Direction: "outbound", MintedID: "x"}
	}
	for name, c := range map[string]struct {
		level         uint32
		before, after []Command
		owner         int
	}{
		"never responded":     {leadsSince, nil, nil, 1},
		"at level 7":          {leadsSince - 1, nil, nil, 0},
		"responded":           {leadsSince, nil, []Command{reply("c")}, 0},
		"responded elsewhere": {leadsSince, nil, []Command{openCommand("other"), reply("other")}, 0},
		"owner beforehand":    {leadsSince, []Command{PutContactOwner{Contact: "p", Agent: agentID(0)}}, nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSalesHarness(t, PutTeam{Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "next"}}})
			l.state.Semantics = c.level
			l.mustApply(append(c.before, PutInbox{ID: "web", Name: "Web", Assignment: InboxAssignment{Mode: "rotation", Team: "sales", SetOwner: "first_assignee"}},
				OpenConversation{ID: "c", Inbox: "web", Contact: "p"})...)
			l.mustApply(append(c.after, AddMessage{Conversation: "c", ID: "in", MintedID: "x"})...)
			l.passSeconds(61)
			l.wantAssignee("c", agentID(1), store.StatusOpen)
			l.wantOwner("p", agentID(c.owner))
		})
	}
}

func TestRefundWithin30Days(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.setRetentionDays(7)
	junk := l.mustApply(AssignContact{Contact: "p", Team: "sales", MintedID: "junk"})[0].Decision.String()
	late := l.mustApply(PutContact{ID: "q", Name: "Q"}, AssignContact{Contact: "q", Team: "sales", MintedID: "late"})[1].Decision.String()
	l.openLead("third", "r")
	l.passSeconds(29 * 24 * 3600)
	if _, kept := l.state.Conversations.ByID("junk"); kept {
		t.Fatal("retention has not deleted the lead")
	}
	l.mustApply(RefundDecision{Decision: junk})
	if _, back := l.state.Conversations.Get(0); back || l.mustReject(RefundDecision{Decision: junk}).Reason != store.AlreadyRefunded {
		t.Error("the refund of a deleted lead stored a row, or can be repeated")
	}
	l.passSeconds(29 * 24 * 3600)
	l.mustRejectWith(store.RefundTooLate, RefundDecision{Decision: late})
	l.openLead("fourth", "s")
	l.wantAssignee("fourth", agentID(0), store.StatusOpen) // it is agent 1's turn
}

func TestRefundAtLevel7IsNotRepeated(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.state.Semantics = longRefundsSince - 1
	refund := RefundDecision{Decision: l.mustApply(openCommand("c"))[0].Decision.String()}
	l.mustApply(refund)
	l.passSeconds(2 * 24 * 3600)
	l.mustRejectWith(store.RefundTooLate, refund)
	l.state.Semantics = longRefundsSince
	l.mustRejectWith(store.AlreadyRefunded, refund)
}

// publishRuleForProTag publishes a rule for the form that runs only for contacts with the tag "pro".
func (l *harness) publishRuleForProTag(form string, steps ...store.Step) {
	body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Form: form}, When: &store.Condition{Field: "contact.tags", Op: "has", Value: "pro"}, Steps: steps}
	l.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"})
}

func TestFormThatNoRuleAssigns(t *testing.T) {
	for name, next := range map[string]func(*harness, store.ConversationID){
		"claimed": func(l *harness, id store.ConversationID) {
			l.mustApply(ClaimConversation{Conversation: id, Agent: agentID(0)})
		},
		"requeued":  func(l *harness, id store.ConversationID) { l.mustApply(RequeueConversation{Conversation: id}) },
		"qualifies": func(l *harness, _ store.ConversationID) { l.submitForm("pro") },
	} {
		t.Run(name, func(t *testing.T) {
			l := newSalesHarness(t, PutTeam{})
			l.publishRuleForProTag("demo", assignToSalesStep(true))
			l.mustApply(openCommand("ticket"))
			l.submitForm()
			leads := l.submitForm()
			if len(leads) != 1 || l.state.Teams.IDOf(leads[0].Assignment.Team) != "sales" {
				t.Fatalf("leads: %+v", leads)
			}
			l.wantUnassigned(leads[0].ID, store.CauseNoRule, "")
			l.wantOwner("p", "")
			next(l, leads[0].ID)
			l.wantAssignee(leads[0].ID, agentID(0), store.StatusOpen)
			l.wantOwner("p", agentID(0))
			l.wantAssignee("ticket", agentID(2), store.StatusOpen)
		})
	}
}

func TestEveryFormGetsALead(t *testing.T) {
	for name, rules := range map[string]func(*harness){
		"no rule":             func(*harness) {},
		"without keep_open":   func(l *harness) { l.publishRuleForProTag("demo", assignToSalesStep(false)) },
		"another form's rule": func(l *harness) { l.publishRuleForProTag("another", assignToSalesStep(true)) },
		"a rule that tags": func(l *harness) {
			l.publishRule("r", store.OnFormSubmitted, store.Step{SetField: &store.FieldStep{Field: "plan", Value: "pro"}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSalesHarness(t, PutTeam{})
			rules(l)
			l.publishRule("opened", store.OnOpened, store.Step{SetField: &store.FieldStep{Field: "seen", Value: "yes"}})
			l.publishRule("closed", store.OnClosed, store.Step{SetField: &store.FieldStep{Field: "seen", Value: "yes"}})
			l.submitForm()
			leads := l.submitForm()
			if len(leads) != 2 || leads[1].Assignment.Cause != store.CauseNoRule {
				t.Fatalf("leads: %+v", leads)
			}
			l.wantAssignee(leads[1].ID, "", store.StatusClosed)
			if contact, _ := l.state.Contacts.ByID("p"); contact.Owner != 0 || store.AttributeNamed(contact.Fields, "seen") != "" {
				t.Errorf("the lead set an owner or triggered a rule: %+v", contact)
			}
			l.mustApply(AssignContact{"p", "sales", false, "later"})
			l.wantOwner("p", agentID(0))
		})
	}
}

func TestOnlyLeadFormsGetALeadAtLevel8(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.state.Semantics = 8
	l.publishRuleForProTag("demo", assignToSalesStep(false))
	if leads := l.submitForm(); len(leads) != 0 {
		t.Errorf("leads: %+v", leads)
	}
}

func TestFormGetsALeadWhenItsRunIsCancelled(t *testing.T) {
	for keepOpen, status := range map[bool]store.ConversationStatus{true: store.StatusOpen, false: store.StatusClosed} {
		l := newSalesHarness(t, PutTeam{})
		l.publishRule("r", store.OnFormSubmitted, store.Step{Wait: &store.WaitStep{Seconds: 60}}, assignToSalesStep(keepOpen))
		l.submitForm()
		run, _ := store.First(l.state.Runs.All())
		l.mustApply(EndRun{run.Handle})
		if lead, has := LeadSince(l.state, run.Contact, 0); !has || lead.Status != status || lead.Holder() != 0 {
			t.Errorf("with keep_open %t, the lead is %+v", keepOpen, lead)
		}
	}
}

func TestLeadThatItsRuleClosedStaysClosed(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.publishRule("r", store.OnFormSubmitted, assignToSalesStep(true), store.Step{Close: &store.PlainStep{}})
	if leads := l.submitForm(); len(leads) != 1 {
		t.Errorf("a lead that its rule closed was opened again: %+v", leads)
	}
}

func TestLeadWithoutARuleGoesToTheOwner(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.publishRuleForProTag("", assignToSalesStep(true))
	l.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1)})
	l.wantAssignee(l.submitForm()[0].ID, agentID(1), store.StatusOpen)
}

func TestLeadAfterARuleHasWaited(t *testing.T) {
	pro := &store.Condition{Field: "contact.tags", Op: "has", Value: "pro"}
	for _, tag := range []string{"pro", "free"} {
		l := newSalesHarness(t, PutTeam{})
		l.publishRule("r", store.OnFormSubmitted, store.Step{Wait: &store.WaitStep{Seconds: 60}}, store.Step{Branch: &store.BranchStep{If: pro, Then: []store.Step{assignToSalesStep(true)}}})
		if tag == "pro" { // the form's inbox still applies after the wait
			l.mustApply(companyInboxWith(""), PutAccount{ID: "e", Domains: []string{"example.com"}, Owner: agentID(1)})
		}
		if leads := l.submitForm(tag); len(leads) != 0 {
			t.Fatalf("a lead while the rule waits: %+v", leads)
		}
		l.passSeconds(61)
		contact, _ := l.state.Contacts.ByID("p")
		if lead, _ := openLeadOf(l.state, contact.Handle); tag == "pro" {
			l.wantAssignee(lead.ID, agentID(1), store.StatusOpen)
		} else {
			l.wantUnassigned(lead.ID, store.CauseNoRule, "")
		}
	}
}

func TestRepeatedFormLeavesAnOfferAlone(t *testing.T) {
	l := newSalesHarness(t, PutTeam{Rotation: &store.RotationSettings{OfferSeconds: new(uint32(60))}})
	l.publishRule("r", store.OnFormSubmitted, assignToSalesStep(true))
	l.submitForm()
	if at := l.submitForm()[0].Assignment; at.Offered != l.agentHandle(0) {
		t.Errorf("the lead is %+v", at)
	}
}

func TestFormThatRoutesAWaitingLeadLeavesConversationsAlone(t *testing.T) {
	l := newSalesHarness(t, PutTeam{})
	l.publishRule("r", store.OnFormSubmitted, assignToSalesStep(false))
	l.mustApply(openCommand("ticket"), PutTeam{ID: "empty", Name: "Empty"}, AssignContact{"p", "empty", false, "waiting"})
	l.submitForm()
	l.wantOwner("p", agentID(0))
	l.wantAssignee("ticket", agentID(2), store.StatusOpen)
}

func TestRecordedFormsDoNotHideAResponse(t *testing.T) {
	s, contact := store.NewState(), store.Contact{Handle: 1, Owner: 7}
	for handle := store.ConversationHandle(2); handle < 100; handle++ {
		s.Conversations.Put(store.Conversation{Handle: handle, Contact: 1, Lead: true, Status: store.StatusClosed, Assignment: store.Assignment{Cause: store.CauseNoRule}})
	}
	s.Conversations.Put(store.Conversation{Handle: 100, Contact: 1, Inbox: 1, Status: store.StatusClosed, Assignment: store.Assignment{Assignee: 7}, Talk: store.Talk{OutboundMs: 1}})
	if !hasResponded(s, contact) {
		t.Error("the owner's response was not found")
	}
}
