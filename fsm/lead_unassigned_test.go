package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// onlyForPros publishes a rule for the form that runs only for contacts with the tag "pro".
func (l *lab) onlyForPros(form string, steps ...store.Step) {
	body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Form: form}, When: &store.Condition{Field: "contact.tags", Op: "has", Value: "pro"}, Steps: steps}
	l.accept(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"})
}

func TestFormThatNoRuleAssigns(t *testing.T) {
	for name, next := range map[string]func(*lab, store.ConversationID){
		"claimed": func(l *lab, id store.ConversationID) {
			l.accept(ClaimConversation{Conversation: id, Agent: agentID(0)})
		},
		"requeued":  func(l *lab, id store.ConversationID) { l.accept(RequeueConversation{Conversation: id}) },
		"qualifies": func(l *lab, _ store.ConversationID) { l.submit("pro") },
	} {
		t.Run(name, func(t *testing.T) {
			l := salesLab(t, PutTeam{})
			l.onlyForPros("demo", toSales(true))
			l.accept(openIt("ticket"))
			l.submit()
			leads := l.submit()
			if len(leads) != 1 || l.state.Teams.IDOf(leads[0].Assignment.Team) != "sales" {
				t.Fatalf("leads: %+v", leads)
			}
			l.wantUnassigned(leads[0].ID, store.CauseNoRule, "")
			l.wantOwner("p", "")
			next(l, leads[0].ID)
			l.wantHolder(leads[0].ID, agentID(0), store.StatusOpen)
			l.wantOwner("p", agentID(0))
			l.wantHolder("ticket", agentID(2), store.StatusOpen)
		})
	}
}

func TestEveryFormGetsALead(t *testing.T) {
	for name, rules := range map[string]func(*lab){
		"no rule":             func(*lab) {},
		"without keep_open":   func(l *lab) { l.onlyForPros("demo", toSales(false)) },
		"another form's rule": func(l *lab) { l.onlyForPros("another", toSales(true)) },
		"a rule that tags": func(l *lab) {
			l.publishRule("r", store.OnFormSubmitted, store.Step{SetField: &store.FieldStep{Field: "plan", Value: "pro"}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := salesLab(t, PutTeam{})
			rules(l)
			l.publishRule("opened", store.OnOpened, store.Step{SetField: &store.FieldStep{Field: "seen", Value: "yes"}})
			l.publishRule("closed", store.OnClosed, store.Step{SetField: &store.FieldStep{Field: "seen", Value: "yes"}})
			l.submit()
			leads := l.submit()
			if len(leads) != 2 || leads[1].Assignment.Cause != store.CauseNoRule {
				t.Fatalf("leads: %+v", leads)
			}
			l.wantHolder(leads[1].ID, "", store.StatusClosed)
			if contact, _ := l.state.Contacts.ByID("p"); contact.Owner != 0 || store.AttributeNamed(contact.Fields, "seen") != "" {
				t.Errorf("the lead set an owner or triggered a rule: %+v", contact)
			}
			l.accept(AssignContact{"p", "sales", false, "later"})
			l.wantOwner("p", agentID(0))
		})
	}
}

func TestOnlyLeadFormsGetALeadAtLevel8(t *testing.T) {
	l := salesLab(t, PutTeam{})
	l.state.Semantics = 8
	l.onlyForPros("demo", toSales(false))
	if leads := l.submit(); len(leads) != 0 {
		t.Errorf("leads: %+v", leads)
	}
}

func TestFormGetsALeadWhenItsRunIsCancelled(t *testing.T) {
	for keepOpen, status := range map[bool]store.ConversationStatus{true: store.StatusOpen, false: store.StatusClosed} {
		l := salesLab(t, PutTeam{})
		l.publishRule("r", store.OnFormSubmitted, store.Step{Wait: &store.WaitStep{Seconds: 60}}, toSales(keepOpen))
		l.submit()
		run, _ := store.First(l.state.Runs.All())
		l.accept(EndRun{run.Handle})
		if lead, has := LeadSince(l.state, run.Contact, 0); !has || lead.Status != status || lead.Holder() != 0 {
			t.Errorf("with keep_open %t, the lead is %+v", keepOpen, lead)
		}
	}
}

func TestLeadThatItsRuleClosedStaysClosed(t *testing.T) {
	l := salesLab(t, PutTeam{})
	l.publishRule("r", store.OnFormSubmitted, toSales(true), store.Step{Close: &store.PlainStep{}})
	if leads := l.submit(); len(leads) != 1 {
		t.Errorf("a lead that its rule closed was opened again: %+v", leads)
	}
}

func TestLeadWithoutARuleGoesToTheOwner(t *testing.T) {
	l := salesLab(t, PutTeam{})
	l.onlyForPros("", toSales(true))
	l.accept(PutContactOwner{Contact: "p", Agent: agentID(1)})
	l.wantHolder(l.submit()[0].ID, agentID(1), store.StatusOpen)
}

func TestLeadAfterARuleHasWaited(t *testing.T) {
	pro := &store.Condition{Field: "contact.tags", Op: "has", Value: "pro"}
	for _, tag := range []string{"pro", "free"} {
		l := salesLab(t, PutTeam{})
		l.publishRule("r", store.OnFormSubmitted, store.Step{Wait: &store.WaitStep{Seconds: 60}}, store.Step{Branch: &store.BranchStep{If: pro, Then: []store.Step{toSales(true)}}})
		if tag == "pro" { // the form's inbox still applies after the wait
			l.accept(companyInboxWith(""), PutAccount{ID: "e", Domains: []string{"example.com"}, Owner: agentID(1)})
		}
		if leads := l.submit(tag); len(leads) != 0 {
			t.Fatalf("a lead while the rule waits: %+v", leads)
		}
		l.passSeconds(61)
		contact, _ := l.state.Contacts.ByID("p")
		if lead, _ := openLeadOf(l.state, contact.Handle); tag == "pro" {
			l.wantHolder(lead.ID, agentID(1), store.StatusOpen)
		} else {
			l.wantUnassigned(lead.ID, store.CauseNoRule, "")
		}
	}
}

func TestRepeatedFormLeavesAnOfferAlone(t *testing.T) {
	l := salesLab(t, PutTeam{Rotation: &store.RotationSettings{OfferSeconds: new(uint32(60))}})
	l.publishRule("r", store.OnFormSubmitted, toSales(true))
	l.submit()
	if at := l.submit()[0].Assignment; at.Offered != l.agent(0) {
		t.Errorf("the lead is %+v", at)
	}
}

func TestFormThatRoutesAWaitingLeadLeavesConversationsAlone(t *testing.T) {
	l := salesLab(t, PutTeam{})
	l.publishRule("r", store.OnFormSubmitted, toSales(false))
	l.accept(openIt("ticket"), PutTeam{ID: "empty", Name: "Empty"}, AssignContact{"p", "empty", false, "waiting"})
	l.submit()
	l.wantOwner("p", agentID(0))
	l.wantHolder("ticket", agentID(2), store.StatusOpen)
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
