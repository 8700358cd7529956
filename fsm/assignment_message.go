package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func renderTemplate(template string, g store.TemplateRows) string {
	var text strings.Builder
	for rest, more := template, true; more; {
		before, name, otherwise, after, found, whole := store.CutPlaceholder(rest)
		text.WriteString(before)
		if of := store.TemplatePlaceholder(name); found && of != nil {
			if value := of(g); value != "" {
				text.WriteString(value)
			} else {
				text.WriteString(otherwise)
			}
		}
		rest, more = after, found && whole
	}
	return text.String()
}

// AssignmentMessage renders the message for an assignment.message_due record from the current
// state. It reports false for any other record, or if the template is gone or the contact was
// erased.
func AssignmentMessage(s *store.State, rec store.Record) (string, bool) {
	if rec.Event != store.AssignmentMessageDue {
		return "", false
	}
	g := store.TemplateRows{}
	g.Team, _ = s.Teams.Get(rec.Team)
	contact, _ := s.Contacts.Get(rec.Contact)
	g.Contact = s.SurvivingContact(contact)
	template := assignmentMessageTemplate(s, rec, g.Team)
	if template == "" || g.Contact.ErasedMs != 0 {
		return "", false
	}
	g.Agent, _ = s.Agents.Get(rec.Agent)
	g.Inbox, _ = s.Inboxes.Get(rec.Inbox)
	g.Conversation, _ = s.ConversationIncludingDeleted(rec.Conversation)
	return renderTemplate(template, g), true
}

// emitAssignmentMessage is called for every record about a conversation. It emits
// AssignmentMessageDue if the record assigns an agent whom the customer has not been told about and
// the team has a template. The caller stores the conversation.
func (tx *Tx) emitAssignmentMessage(rec *store.Record, conversation *store.Conversation) {
	if rec.Decision == nil || conversation.CurrentAssignee() == 0 || conversation.CurrentAssignee() == conversation.Greeted ||
		conversation.IsStandaloneLead() || conversation.Status == store.StatusPending || conversation.Status == store.StatusClosed {
		return
	}
	team, _ := tx.Teams.Get(conversation.Assignment.Team)
	if team.Greeting == "" || tx.hasGeneratedRequest(conversation) {
		return
	}
	if contact := tx.State.ContactOf(*conversation); contact.Blocked || contact.ErasedMs != 0 {
		return
	}
	conversation.Greeted = conversation.CurrentAssignee()
	tx.emit(store.Record{Event: store.AssignmentMessageDue, Agent: conversation.Greeted}, conversation)
}

// awaitsAssignee reports whether a message step must wait for c to be assigned.
func (tx *Tx) awaitsAssignee(c store.Conversation) bool {
	return tx.Has(feature.MessageStepAwaitsAssignee) && !c.IsStandaloneLead() && c.Status != store.StatusClosed &&
		(c.CurrentAssignee() == 0 || c.Status == store.StatusPending)
}

// deferStepMessage stores the current step on c, replacing an earlier one. A step without a template
// needs no entry, because greet sends the team's message with every new assignee.
func (tx *Tx) deferStepMessage(s *store.MessageStep, exec *ruleExecution, c store.Conversation) {
	if s.Template != "" {
		c.Deferred = &store.DeferredMessage{Rule: exec.run.Rule, Version: exec.run.Version, Run: exec.run.Handle, Step: uint16(exec.currentStep)}
		tx.Conversations.Put(c)
	}
}

// emitDeferredMessage emits c's deferred message once c is open and assigned, and discards it when
// c is closed. It sets c.Greeted, so the team's message is not sent as well. The caller stores c.
func (tx *Tx) emitDeferredMessage(c *store.Conversation) {
	if c.Status == store.StatusClosed {
		c.Deferred = nil
	}
	if c.Deferred == nil || c.CurrentAssignee() == 0 || c.Status != store.StatusOpen {
		return
	}
	ruling, ok := c.Deferred.RuleStep(tx.State)
	c.Deferred = nil
	contact := tx.State.ContactOf(*c)
	mayBeMessaged := !contact.Blocked && contact.ErasedMs == 0 && !tx.hasGeneratedRequest(c)
	if !ok || !mayBeMessaged {
		return
	}
	c.Greeted = c.CurrentAssignee()
	tx.emit(store.Record{Event: store.AssignmentMessageDue, Agent: c.Greeted, EventDetails: store.EventDetails{RuleDetails: ruling}}, c)
}
