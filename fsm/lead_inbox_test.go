package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	excerpt := store.Excerpt{Subject: "Quote", Text: "Please call"}
	maps.Copy(laterSamples, map[string]Command{
		"later entry of form.submit, excerpt": SubmitForm{Inbox: "i", ID: "s", Form: "f", Excerpt: excerpt},
		"later entry of inbox.put, forms":     formInbox("web", "sales"),
	})
	maps.Copy(laterRows, map[string]any{
		"submissions, excerpt": store.Submission{Excerpt: excerpt},
		"inboxes, forms":       store.Inbox{Rules: store.InboxRouting{Forms: store.FormsByInbox}},
		"records, form inbox":  store.Record{Conversation: 9, Routing: store.RoutingInputs{FormInbox: 3}},
	})
}

func formInbox(id store.InboxID, team store.TeamID) PutInbox {
	return PutInbox{ID: id, Name: "Web", Assignment: InboxAssignment{Mode: "rotation", Team: team, Forms: "assign"}}
}

// newInboxLeadHarness has the inbox "web" of the team "sales" (agents 0 and 1), and the team "t" (agent 2).
func newInboxLeadHarness(t *testing.T) *harness {
	h := newSalesHarness(t, PutTeam{})
	h.mustApply(formInbox("web", "sales"))
	return h
}

// sendForm submits a form with a message, and returns its lead.
func (h *harness) sendForm(to store.InboxID, who, text string) store.ConversationID {
	h.t.Helper()
	form := formFrom(who, fmt.Sprint("s", h.state.Seq))
	form.Inbox, form.Excerpt.Text = to, text
	inbox, _ := h.state.Inboxes.ByID(to)
	lead, _ := LeadOfForm(h.state, h.mustApply(form)[0], inbox.Handle)
	return lead.ID
}

// sendText sends a customer's message, and returns its conversation.
func (h *harness) sendText(to store.InboxID, who, text string, attributes map[string]string) store.ConversationID {
	h.t.Helper()
	id := fmt.Sprint("m", h.state.Seq)
	out := h.mustApply(ReceiveMessage{
		Inbox: to, ID: id, From: store.Sender{Address: who + "@example.com"}, Excerpt: store.Excerpt{Text: text}, Attributes: attributes,
		MintedContact: store.ContactID(who), MintedID: store.ConversationID(id),
	})
	return store.ConversationID(out[0].Subject.ID(h.state))
}

func (h *harness) publishKeywordRule(on store.Trigger, word string, steps ...store.Step) {
	body := store.RuleBody{On: on, When: &store.Condition{Field: "conversation.text", Op: "has", Value: word}, Steps: steps}
	h.mustApply(PutRule{ID: store.RuleID(word), Name: "R", RuleBody: body}, PublishRule{ID: store.RuleID(word)})
}

func (h *harness) wantTurnsTaken(want int) {
	h.t.Helper()
	if got := h.turnsSince(0); got != want {
		h.t.Errorf("%d turns were taken, want %d", got, want)
	}
}

func assignToTeamStep(team store.TeamID) store.Step {
	return store.Step{Assign: &store.AssignStep{Team: team}}
}

func outboundIn(id store.ConversationID) Command {
	return AddMessage{Conversation: id, ID: "reply", Direction: "outbound", MintedID: "unused"}
}

var onForm = store.Trigger{On: store.OnFormSubmitted}

func TestContactHasOneOpenLeadPerInbox(t *testing.T) {
	h := newInboxLeadHarness(t)
	restricted := formInbox("hr", "t")
	restricted.Access = []RosterEntry{{Agent: agentID(2)}}
	h.mustApply(formInbox("shop", "t"), restricted)
	first, again, second := h.sendForm("web", "kim", ""), h.sendForm("web", "kim", ""), h.sendForm("shop", "kim", "")
	if again != first || second == first {
		t.Fatalf("leads: %s, %s, %s", first, again, second)
	}
	h.wantAssignee(second, agentID(0), store.StatusOpen)
	h.wantTurnsTaken(1)
	h.wantAssignee(h.sendForm("hr", "kim", ""), agentID(2), store.StatusOpen)
	h.wantOwner("kim", agentID(0))

	duplicate := h.sendForm("web", "lou", "")
	h.mustApply(MergeContacts{Contact: "kim", From: "lou"})
	h.wantAssignee(duplicate, agentID(1), store.StatusClosed)
	h.mustRejectWith(store.NotForLeads, ReopenConversation{duplicate})
	if rows := h.state.SubmissionsOfLead(h.conversation(first)); len(rows) != 3 {
		t.Errorf("the open lead has %d submissions", len(rows))
	}
}

func TestInboxLeadLeavesAConversationAlone(t *testing.T) {
	h := newInboxLeadHarness(t)
	chat, lead := h.sendText("web", "kim", "", nil), h.sendForm("web", "kim", "")
	if next := h.sendText("web", "kim", "", nil); lead == chat || next != chat {
		t.Errorf("the form went to %s, and the next message of %s to %s", lead, chat, next)
	}
}

func TestReplyInAnotherInboxAnswersAnInboxLead(t *testing.T) {
	h := newInboxLeadHarness(t)
	lead := h.sendForm("web", "kim", "")
	h.mustApplyByAgent(agentID(0), outboundIn(h.sendText("i", "kim", "", nil)))
	if c := h.conversation(lead); c.Messages.FirstReplyMs == 0 || c.Status != store.StatusOpen {
		t.Errorf("the lead is %s, with %+v", c.Status, c.Messages)
	}
	h.mustApply(WorkLead{lead})
	h.wantAssignee(lead, agentID(0), store.StatusClosed)
	h.mustApply(ReopenConversation{lead}, SnoozeConversation{Conversation: lead, Until: h.inAnHour()}, EraseContact{Contact: "kim"})
	if c := h.conversation(lead); c.Status != store.StatusClosed || c.UntilMs != 0 {
		t.Errorf("the erased lead is %s until %d", c.Status, c.UntilMs)
	}
}

func TestOwnershipOfAnInboxLead(t *testing.T) {
	h := newInboxLeadHarness(t)
	lead := h.sendForm("web", "kim", "")
	h.mustApplyByAgent(agentID(0), RequeueConversation{Conversation: lead})
	h.wantOwner("kim", agentID(1))
	h.mustApplyByAgent(agentID(1), outboundIn(lead), TransferConversation{Conversation: lead, Team: "t"})
	h.wantOwner("kim", agentID(2))
	h.mustApplyByAgent(agentID(2), TransferConversation{Conversation: lead, Team: "sales"})
	h.mustApply(CloseConversation{lead}, PutPresence{Agent: agentID(0), Status: "away"})
	h.wantAssignee(h.sendForm("web", "kim", ""), agentID(1), store.StatusOpen)
	h.wantOwner("kim", agentID(0))
}

func TestFormRulesRunBeforeRulesOnOpening(t *testing.T) {
	for name, wait := range map[string][]store.Step{"at once": nil, "after a wait": {waitAMinuteStep}} {
		t.Run(name, func(t *testing.T) {
			h := newInboxLeadHarness(t)
			h.publishKeywordRule(store.Trigger{On: store.OnOpened}, "invoice", assignToTeamStep("t"))
			h.publishKeywordRule(onForm, "demo", append(wait, assignToTeamStep("sales"))...)
			h.publishKeywordRule(onForm, "hello", append(wait, store.Step{AddTag: &store.TagStep{Tag: "polite"}})...)
			for i, c := range []struct {
				text  string
				agent int
			}{{"demo invoice", 0}, {"hello invoice", 2}, {"invoice", 2}, {"hello", 1}} {
				lead := h.sendForm("web", fmt.Sprint("visitor", i), c.text)
				h.passSeconds(61)
				h.wantAssignee(lead, agentID(c.agent), store.StatusOpen)
				h.wantTurnsTaken(i + 1)
			}
		})
	}
}

func TestFormRuleMovesALeadOrReplacesItsOwner(t *testing.T) {
	h := newInboxLeadHarness(t)
	h.publishKeywordRule(onForm, "help", store.Step{Move: &store.MoveStep{Inbox: "i"}})
	h.wantAssignee(h.sendForm("web", "kim", "help"), agentID(2), store.StatusOpen)
	body := store.RuleBody{On: onForm, Steps: []store.Step{assignToTeamStep("sales")}, EvenIfOwned: true}
	h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"})
	h.sendForm("web", "kim", "")
	h.wantAssignee(h.sendForm("web", "kim", ""), agentID(0), store.StatusOpen)
	h.wantOwner("kim", agentID(0))
}

func TestBotGetsALeadButNotItsContact(t *testing.T) {
	h := newInboxLeadHarness(t)
	inbox := formInbox("web", "sales")
	inbox.Assignment.Bot = "bot"
	h.mustApply(PutAgent{ID: "bot", Name: "Bot", Kind: "bot", SortKey: "bot"}, inbox)
	h.publishKeywordRule(onForm, "hello", store.Step{AddTag: &store.TagStep{Tag: "polite"}})
	for i, word := range []string{"plain", "hello"} {
		lead := h.sendForm("web", word, word)
		h.wantAssignee(lead, "bot", store.StatusPending)
		h.wantOwner(store.ContactID(word), "")
		h.mustApply(HandOffConversation{Conversation: lead})
		h.wantOwner(store.ContactID(word), agentID(i))
	}
}

func TestRuleClosesJunkBeforeItUsesATurn(t *testing.T) {
	h := newInboxLeadHarness(t)
	h.publishKeywordRule(onForm, "backlinks", store.Step{Close: &store.PlainStep{}})
	h.publishRule("rest", store.OnFormSubmitted, assignToSalesStep(true))
	for _, inbox := range []store.InboxID{"web", "web", "i", "i"} {
		h.wantAssignee(h.sendForm(inbox, "spam", "We sell backlinks"), "", store.StatusClosed)
	}
	h.wantTurnsTaken(0)
	for i, inbox := range []store.InboxID{"web", "i"} {
		who := fmt.Sprint("customer", i)
		lead := h.sendForm(inbox, who, "Please call")
		if inbox == "web" {
			h.sendForm(inbox, who, "We sell backlinks")
		}
		h.wantAssignee(lead, agentID(i), store.StatusOpen)
	}
}
