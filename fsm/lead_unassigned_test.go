package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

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
