package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A form that nothing routed leaves only a closed record. Reopening the record makes it a lead of the form's inbox, which
// always has a place for it, whether or not someone has since published the missing rule.

// isReopenableSubmission reports whether c only records a form, and its inbox and contact are still known.
func isReopenableSubmission(s *store.State, c *store.Conversation) bool {
	if !c.IsSubmissionRecord() || s.Conversations.OriginInboxOf(c) == 0 {
		return false
	}
	contact := s.ContactOf(*c)
	return contact.Handle == c.Contact && contact.ErasedMs == 0 && !contact.Blocked && s.Has(feature.UnroutedLeadsReopen)
}

// reopenSubmission routes a form's record as an inbox lead. The agent who reopens it does not get it out of turn.
func (tx *Tx) reopenSubmission(lead store.Conversation) (store.Result, error) {
	if other, replaced := duplicateLeadOf(tx.State, lead.Contact, &lead); replaced {
		return store.Result{}, secondLeadRejection(other)
	}
	lead.Inbox = tx.Conversations.OriginInboxOf(&lead)
	if err := rejectReopeningInInbox(tx.State, lead); err != nil {
		return store.Result{}, err
	}
	lead.KeepOpen, lead.FromForm = true, true
	lead.Response = newResponseWait(tx.State)
	lead.Messages.RecordInbound(tx.NowMs)
	tx.setFormInbox(&lead, lead.Inbox)
	tx.fireAssigningFormRule(&lead)
	tx.reopen(&lead)
	return tx.conversationResult(false), nil
}

// fireAssigningFormRule fires the lead's form again if the matching rule can assign it. Any other rule has done its work,
// and one for junk would close the lead again.
func (tx *Tx) fireAssigningFormRule(lead *store.Conversation) {
	row := tx.Submissions.NewestOfLead(lead.Handle)
	cause := firingCause{event: store.FormSubmitted, form: row.Form, inbox: lead.Inbox, submission: row.Event, causedByForm: true}
	f := triggerFiring{triggerName: store.OnFormSubmitted, value: row.Form, firingCause: cause}
	f.conversation, f.contact = lead.Handle, lead.Contact
	facts := f.facts(tx.State)
	facts.Conversation = lead
	if rule, _, matches := matchRuleWithFacts(tx.State, f, facts); matches && mayAssignLead(rule.Live.Steps) {
		tx.message.submission = row.Event
		tx.queueFiring(f)
	}
}
