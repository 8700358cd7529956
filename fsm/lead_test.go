package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of contact.assign, kept open": AssignContact{"p1", "sales", true, false, "c9"},
		"later entry of agent.delete, successors":  DeleteAgent{"chris", "", "mallory", "sales"},
		"later entry of rule.put, kept open":       PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{Steps: []store.Step{{Assign: &store.AssignStep{Team: "sales", KeepOpen: true}}}}},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, open lead": store.Conversation{Handle: 9, ID: "c1", Lead: true, KeepOpen: true, FromForm: true, ReplacesOwner: true, MadeOwner: true},
		"runs, of a form":          store.RuleRun{Handle: 3, Rule: 4, Version: 5, Conversation: 6, Contact: 7, ResumeStep: 8, Pending: store.RunWait{For: store.PendingTime}, StartedSeq: 9, Trigger: store.FormSubmitted, Depth: 1, By: "system:site", Form: "demo", Agent: 2, WaitCount: 1, FromForm: true, FormInbox: 0},
		"runs, form inbox":         store.RuleRun{Handle: 3, FromForm: true, FormInbox: 10},
		"chores, redistribution":   store.Job{Kind: store.JobRedistribute, Agent: 1, Redistribution: store.Redistribution{Agent: 2, Team: 3, Last: 4, Keep: true}},
	})
}

// newSalesHarness has the available agents 0 and 1 in the team "sales", and agent 2 in the team
// "t", which serves the inbox "i".
func newSalesHarness(t *testing.T, sales PutTeam) *harness {
	h := newHarness(t)
	h.setUpTeam(3, store.RotationSettings{})
	sales.ID, sales.Name, sales.Members = "sales", "Sales", []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
	h.mustApply(sales, PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(2)}}}, setAvailable(0), setAvailable(1), setAvailable(2),
		PutContact{ID: "p", Name: "P", Addresses: []string{"p@example.com"}})
	return h
}

func (h *harness) publishRule(id store.RuleID, on string, steps ...store.Step) {
	h.mustApply(PutRule{ID: id, Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: on}, Steps: steps}}, PublishRule{ID: id})
}

func assignToSalesStep(keepOpen bool) store.Step {
	return store.Step{Assign: &store.AssignStep{Team: "sales", KeepOpen: keepOpen}}
}

// submitForm sends a form for the contact "p" and returns the contact's leads.
func (h *harness) submitForm(tags ...string) (leads []store.Conversation) {
	h.mustApply(SubmitForm{Inbox: "i", ID: fmt.Sprint("f", h.state.Seq), Form: "demo", From: store.Sender{Address: "p@example.com"}, Tags: tags, MintedContact: "new"})
	contact, _ := h.state.Contacts.ByID("p")
	return slices.DeleteFunc(slices.Collect(h.state.Conversations.OfContact(contact.Handle)), func(c store.Conversation) bool { return !c.Lead })
}

func (h *harness) openLead(id store.ConversationID, contact store.ContactID) {
	h.mustApply(PutContact{ID: contact, Name: "P"}, AssignContact{contact, "sales", true, false, id})
}

func (h *harness) wantOwner(id store.ContactID, want store.AgentID) {
	h.t.Helper()
	if contact, _ := h.state.Contacts.ByID(id); h.state.Agents.IDOf(contact.Owner) != want {
		h.t.Errorf("the owner of %s is %q, want %q", id, h.state.Agents.IDOf(contact.Owner), want)
	}
}

func (h *harness) wantAssignee(id store.ConversationID, want store.AgentID, status store.ConversationStatus) {
	h.t.Helper()
	if c := h.conversation(id); h.state.Agents.IDOf(c.CurrentAssignee()) != want || c.Status != status {
		h.t.Errorf("%s is %s with %q, want %s with %q", id, c.Status, h.state.Agents.IDOf(c.CurrentAssignee()), status, want)
	}
}

func TestFormLeavesConversationsAlone(t *testing.T) {
	for name, rules := range map[string]func(*harness, store.Step){
		"directly":   func(h *harness, s store.Step) { h.publishRule("r", store.OnFormSubmitted, s) },
		"by its tag": func(h *harness, s store.Step) { h.publishRule("r", store.OnTagApplied, s) },
		"by two rules": func(h *harness, s store.Step) {
			h.publishRule("r", store.OnFormSubmitted, s)
			h.publishRule("s", store.OnTagApplied, s)
		},
		"by a triggered rule": func(h *harness, s store.Step) {
			h.publishRule("s", store.OnRule, s)
			h.publishRule("r", store.OnFormSubmitted, store.Step{TriggerRule: &store.RuleStep{Rule: "s"}})
		},
		"by a rule's field": func(h *harness, s store.Step) {
			h.publishRule("s", store.OnFieldChanged, s)
			h.publishRule("r", store.OnFormSubmitted, store.Step{SetField: &store.FieldStep{Field: "plan", Value: "pro"}})
		},
	} {
		for _, keepOpen := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", keepOpen), func(t *testing.T) {
				h := newSalesHarness(t, PutTeam{})
				rules(h, assignToSalesStep(keepOpen))
				h.mustApply(openCommand("ticket"))
				leads := h.submitForm("hot")
				if len(leads) != 1 || (leads[0].Status == store.StatusOpen) != keepOpen {
					t.Fatalf("leads: %+v", leads)
				}
				h.wantOwner("p", agentID(0))
				h.wantAssignee("ticket", agentID(2), store.StatusOpen)
			})
		}
	}
}

func TestFormBeforeLevel8TakesTheConversation(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.state.FeatureLevel = feature.OpenLeads.Level() - 1
	h.publishRule("r", store.OnFormSubmitted, assignToSalesStep(false))
	h.mustApply(openCommand("ticket"))
	if leads := h.submitForm(); len(leads) != 0 {
		t.Errorf("leads: %+v", leads)
	}
	h.wantAssignee("ticket", agentID(0), store.StatusOpen)
}

func TestFormOfAnOwnedContact(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.publishRule("r", store.OnFormSubmitted, assignToSalesStep(true))
	h.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1)})
	h.submitForm()
	leads := h.submitForm()
	if len(leads) != 1 {
		t.Fatalf("a repeated form made %d leads", len(leads))
	}
	h.wantAssignee(leads[0].ID, agentID(1), store.StatusOpen)

	h.mustApply(WorkLead{leads[0].ID}, PutPresence{Agent: agentID(1), Status: "away"})
	h.wantAssignee(h.submitForm()[1].ID, agentID(0), store.StatusOpen)
	h.wantOwner("p", agentID(1))
}

func TestOpenLeadsTakeSlotsUntilWorked(t *testing.T) {
	h := newSalesHarness(t, PutTeam{Capacity: &CapacitySettings{Open: new(uint32(1))}, ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}})
	for _, id := range []string{"p", "q", "r", "s"} {
		h.openLead(store.ConversationID("l"+id), store.ContactID(id))
	}
	h.wantAssignee("lr", "", store.StatusOpen)
	if r := h.mustReject(WorkLead{"lr"}); r.Reason != store.NotWorkable {
		t.Errorf("an unassigned lead: %v", r)
	}
	if !h.conversation("lp").Response.IsRunning() {
		t.Error("the assignment ended the wait for a response")
	}
	h.mustApply(WorkLead{"lp"})
	h.wantAssignee("lp", agentID(0), store.StatusClosed)
	h.wantAssignee("lr", agentID(0), store.StatusOpen)
	h.mustApply(AddMessage{Conversation: "lq", ID: "m", Direction: "outbound", MintedID: "x"})
	h.wantAssignee("ls", agentID(1), store.StatusOpen)

	h.mustApply(OpenConversation{ID: "mail", Inbox: "i", Contact: "r", Direction: "outbound"})
	h.applyAs(agentID(2), AddMessage{Conversation: "mail", ID: "m1", Direction: "outbound", MintedID: "x"})
	h.wantAssignee("lr", agentID(0), store.StatusOpen)
	h.applyAs(agentID(0), AddMessage{Conversation: "mail", ID: "m2", Direction: "outbound", MintedID: "x"})
	h.wantAssignee("lr", agentID(0), store.StatusClosed)

	h.mustApply(CloseConversation{"ls"})
	if met := slices.DeleteFunc(slices.Collect(h.state.Records.From(store.RecordID{})), func(r store.Record) bool { return r.Event != store.ServiceLevelMet }); len(met) != 3 {
		t.Errorf("%d leads met the target, want the 3 that were worked", len(met))
	}
}

func TestOwnershipFollowsAnOpenLead(t *testing.T) {
	for _, when := range []string{"no_acceptance", "no_first_reply", "no_reply"} {
		h := newSalesHarness(t, PutTeam{Escalations: []EscalationSettings{{When: when, AfterSeconds: 60, Do: "next"}}})
		h.openLead("lead", "p")
		h.wantOwner("p", agentID(0))
		h.passSeconds(61)
		h.wantAssignee("lead", agentID(1), store.StatusOpen)
		h.wantOwner("p", agentID(1))
		h.mustApply(UnassignConversation{Conversation: "lead"})
		h.wantOwner("p", "")
		h.applyAs(agentID(0), ClaimConversation{Conversation: "lead", Agent: agentID(0)})
		h.wantOwner("p", agentID(0))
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
		"never responded":     {feature.OpenLeads.Level(), nil, nil, 1},
		"at level 7":          {feature.OpenLeads.Level() - 1, nil, nil, 0},
		"responded":           {feature.OpenLeads.Level(), nil, []Command{reply("c")}, 0},
		"responded elsewhere": {feature.OpenLeads.Level(), nil, []Command{openCommand("other"), reply("other")}, 0},
		"owner beforehand":    {feature.OpenLeads.Level(), []Command{PutContactOwner{Contact: "p", Agent: agentID(0)}}, nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "next"}}})
			h.state.FeatureLevel = c.level
			h.mustApply(append(c.before, PutInbox{ID: "web", Name: "Web", Assignment: InboxAssignment{Mode: "rotation", Team: "sales", SetOwner: "first_assignee"}},
				OpenConversation{ID: "c", Inbox: "web", Contact: "p"})...)
			h.mustApply(append(c.after, AddMessage{Conversation: "c", ID: "in", MintedID: "x"})...)
			h.passSeconds(61)
			h.wantAssignee("c", agentID(1), store.StatusOpen)
			h.wantOwner("p", agentID(c.owner))
		})
	}
}

func TestRefundWithin30Days(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.setRetentionDays(7)
	junk := h.mustApply(AssignContact{Contact: "p", Team: "sales", MintedID: "junk"})[0].Decision.String()
	late := h.mustApply(PutContact{ID: "q", Name: "Q"}, AssignContact{Contact: "q", Team: "sales", MintedID: "late"})[1].Decision.String()
	h.openLead("third", "r")
	h.passSeconds(29 * 24 * 3600)
	if _, kept := h.state.Conversations.ByID("junk"); kept {
		t.Fatal("retention has not deleted the lead")
	}
	h.mustApply(RefundDecision{Decision: junk})
	if _, back := h.state.Conversations.Get(0); back || h.mustReject(RefundDecision{Decision: junk}).Reason != store.AlreadyRefunded {
		t.Error("the refund of a deleted lead stored a row, or can be repeated")
	}
	h.passSeconds(29 * 24 * 3600)
	h.mustRejectWith(store.RefundTooLate, RefundDecision{Decision: late})
	h.openLead("fourth", "s")
	h.wantAssignee("fourth", agentID(0), store.StatusOpen) // it is agent 1's turn
}

func TestRefundAtLevel7IsNotRepeated(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.state.FeatureLevel = feature.LongRefunds.Level() - 1
	refund := RefundDecision{Decision: h.mustApply(openCommand("c"))[0].Decision.String()}
	h.mustApply(refund)
	h.passSeconds(2 * 24 * 3600)
	h.mustRejectWith(store.RefundTooLate, refund)
	h.state.FeatureLevel = feature.LongRefunds.Level()
	h.mustRejectWith(store.AlreadyRefunded, refund)
}

// publishRuleForProTag publishes a rule for the form that runs only for contacts with the tag "pro".
func (h *harness) publishRuleForProTag(form string, steps ...store.Step) {
	body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Form: form}, When: &store.Condition{Field: "contact.tags", Op: "has", Value: "pro"}, Steps: steps}
	h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"})
}

func TestFormThatNoRuleAssigns(t *testing.T) {
	for name, next := range map[string]func(*harness, store.ConversationID){
		"claimed": func(h *harness, id store.ConversationID) {
			h.mustApply(ClaimConversation{Conversation: id, Agent: agentID(0)})
		},
		"requeued":  func(h *harness, id store.ConversationID) { h.mustApply(RequeueConversation{Conversation: id}) },
		"qualifies": func(h *harness, _ store.ConversationID) { h.submitForm("pro") },
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			h.publishRuleForProTag("demo", assignToSalesStep(true))
			h.mustApply(openCommand("ticket"))
			h.submitForm()
			leads := h.submitForm()
			if len(leads) != 1 || h.state.Teams.IDOf(leads[0].Assignment.Team) != "sales" {
				t.Fatalf("leads: %+v", leads)
			}
			h.wantUnassigned(leads[0].ID, store.CauseNoRule, "")
			h.wantOwner("p", "")
			next(h, leads[0].ID)
			h.wantAssignee(leads[0].ID, agentID(0), store.StatusOpen)
			h.wantOwner("p", agentID(0))
			h.wantAssignee("ticket", agentID(2), store.StatusOpen)
		})
	}
}

func TestEveryFormGetsALead(t *testing.T) {
	for name, rules := range map[string]func(*harness){
		"no rule":             func(*harness) {},
		"without keep_open":   func(h *harness) { h.publishRuleForProTag("demo", assignToSalesStep(false)) },
		"another form's rule": func(h *harness) { h.publishRuleForProTag("another", assignToSalesStep(true)) },
		"a rule that tags": func(h *harness) {
			h.publishRule("r", store.OnFormSubmitted, store.Step{SetField: &store.FieldStep{Field: "plan", Value: "pro"}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			rules(h)
			h.publishRule("opened", store.OnOpened, store.Step{SetField: &store.FieldStep{Field: "seen", Value: "yes"}})
			h.publishRule("closed", store.OnClosed, store.Step{SetField: &store.FieldStep{Field: "seen", Value: "yes"}})
			h.submitForm()
			leads := h.submitForm()
			if len(leads) != 2 || leads[1].Assignment.Cause != store.CauseNoRule {
				t.Fatalf("leads: %+v", leads)
			}
			h.wantAssignee(leads[1].ID, "", store.StatusClosed)
			if contact, _ := h.state.Contacts.ByID("p"); contact.Owner != 0 || store.AttributeValue(contact.Fields, "seen") != "" {
				t.Errorf("the lead set an owner or triggered a rule: %+v", contact)
			}
			h.mustApply(AssignContact{"p", "sales", false, false, "later"})
			h.wantOwner("p", agentID(0))
		})
	}
}

func TestOnlyLeadFormsGetALeadAtLevel8(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.state.FeatureLevel = 8
	h.publishRuleForProTag("demo", assignToSalesStep(false))
	if leads := h.submitForm(); len(leads) != 0 {
		t.Errorf("leads: %+v", leads)
	}
}

func TestFormGetsALeadWhenItsRunIsCancelled(t *testing.T) {
	for keepOpen, status := range map[bool]store.ConversationStatus{true: store.StatusOpen, false: store.StatusClosed} {
		h := newSalesHarness(t, PutTeam{})
		h.publishRule("r", store.OnFormSubmitted, store.Step{Wait: &store.WaitStep{Seconds: 60}}, assignToSalesStep(keepOpen))
		h.submitForm()
		run, _ := store.First(h.state.Runs.All())
		h.mustApply(EndRun{run.Handle})
		if lead, has := (formSubmission{}).findLead(h.state, run.Contact); !has || lead.Status != status || lead.CurrentAssignee() != 0 {
			t.Errorf("with keep_open %t, the lead is %+v", keepOpen, lead)
		}
	}
}

func TestLeadThatItsRuleClosedStaysClosed(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.publishRule("r", store.OnFormSubmitted, assignToSalesStep(true), store.Step{Close: &store.PlainStep{}})
	if leads := h.submitForm(); len(leads) != 1 {
		t.Errorf("a lead that its rule closed was opened again: %+v", leads)
	}
}

func TestLeadWithoutARuleGoesToTheOwner(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.publishRuleForProTag("", assignToSalesStep(true))
	h.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1)})
	h.wantAssignee(h.submitForm()[0].ID, agentID(1), store.StatusOpen)
}

func TestLeadAfterARuleHasWaited(t *testing.T) {
	pro := &store.Condition{Field: "contact.tags", Op: "has", Value: "pro"}
	for _, tag := range []string{"pro", "free"} {
		h := newSalesHarness(t, PutTeam{})
		h.publishRule("r", store.OnFormSubmitted, store.Step{Wait: &store.WaitStep{Seconds: 60}}, store.Step{Branch: &store.BranchStep{If: pro, Then: []store.Step{assignToSalesStep(true)}}})
		if tag == "pro" { // the form's inbox still applies after the wait
			h.mustApply(putAccountRoutingInbox(""), PutAccount{ID: "e", Domains: []string{"example.com"}, Owner: agentID(1)})
		}
		if leads := h.submitForm(tag); len(leads) != 0 {
			t.Fatalf("a lead while the rule waits: %+v", leads)
		}
		h.passSeconds(61)
		contact, _ := h.state.Contacts.ByID("p")
		if lead, _ := openLeadForForm(h.state, contact.Handle, 0); tag == "pro" {
			h.wantAssignee(lead.ID, agentID(1), store.StatusOpen)
		} else {
			h.wantUnassigned(lead.ID, store.CauseNoRule, "")
		}
	}
}

func TestRepeatedFormLeavesAnOfferAlone(t *testing.T) {
	h := newSalesHarness(t, PutTeam{Rotation: &store.RotationSettings{OfferSeconds: new(uint32(60))}})
	h.publishRule("r", store.OnFormSubmitted, assignToSalesStep(true))
	h.submitForm()
	if at := h.submitForm()[0].Assignment; at.Offered != h.agentHandle(0) {
		t.Errorf("the lead is %+v", at)
	}
}

func TestFormThatRoutesAWaitingLeadLeavesConversationsAlone(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	h.publishRule("r", store.OnFormSubmitted, assignToSalesStep(false))
	h.mustApply(openCommand("ticket"), PutTeam{ID: "empty", Name: "Empty"}, AssignContact{"p", "empty", false, false, "waiting"})
	h.submitForm()
	h.wantOwner("p", agentID(0))
	h.wantAssignee("ticket", agentID(2), store.StatusOpen)
}

func TestRecordedFormsDoNotHideAResponse(t *testing.T) {
	s, contact := store.NewState(), store.Contact{Handle: 1, Owner: 7}
	for handle := store.ConversationHandle(2); handle < 100; handle++ {
		s.Conversations.Put(store.Conversation{Handle: handle, Contact: 1, Lead: true, Status: store.StatusClosed, Assignment: store.Assignment{Cause: store.CauseNoRule}})
	}
	s.Conversations.Put(store.Conversation{Handle: 100, Contact: 1, Inbox: 1, Status: store.StatusClosed, Assignment: store.Assignment{Assignee: 7}, Messages: store.MessageStats{OutboundMs: 1}})
	if !hasOwnerWrittenToContact(s, contact) {
		t.Error("the owner's response was not found")
	}
}

func TestDiscardedLeadCanBeReopened(t *testing.T) {
	h := newFormHarness(t, assignToSalesStep(true))
	wantStaysClosed := func(id store.ConversationID) {
		t.Helper()
		if r := h.mustReject(ReopenConversation{id}); r.Reason != store.NotForLeads {
			t.Errorf("reopening %s: %v", id, r)
		}
	}
	first := h.submitForm()[0].ID
	h.mustApply(CloseConversation{first}, ReopenConversation{first})
	h.wantAssignee(first, agentID(0), store.StatusOpen)
	h.wantOwner("p", agentID(0))

	h.mustApply(CloseConversation{first})
	second := h.submitForm()[1].ID
	wantStaysClosed(first)
	h.mustApply(WorkLead{second})
	wantStaysClosed(second)
	h.mustApply(EraseContact{"p"})
	wantStaysClosed(first)
}
