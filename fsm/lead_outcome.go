package fsm

import "github.com/rondohq/rondo/fsm/store"

// The outcome of a form names its contact, and the newest decision that its rules caused. That decision can be about
// other work, for example a lead that waited until the contact got an owner. Only the submission knows its own lead.

// LeadOfForm returns the lead that a form has opened or joined, given the outcome of its submission to an inbox.
func LeadOfForm(s *store.State, out store.Outcome, inbox store.InboxHandle) (store.Conversation, bool) {
	if submission, kept := submissionOfOutcome(s, out); kept {
		return s.Conversations.Get(submission.Lead)
	}
	contact := store.ContactHandle(out.Subject.Handle)
	if lead, had := s.Conversations.LatestInboxLead(contact, inbox); had && lead.Revision >= out.Seq {
		return lead, true
	}
	return formSubmission{inbox: inbox, seq: out.Seq}.findLead(s, contact)
}

// DecisionOfForm returns the newest decision that a form caused about its own lead, or zero. If the outcome
// has no retained submission, it returns the outcome's decision.
func DecisionOfForm(s *store.State, out store.Outcome) (decision store.RecordID) {
	submission, kept := submissionOfOutcome(s, out)
	if !kept || out.Decision.IsZero() {
		return out.Decision
	}
	if rec, _ := s.Records.ByID(out.Decision); rec.Conversation == submission.Lead {
		return out.Decision // for a resent form, it can come from a later item that restores the outcome
	}
	for rec := range s.Records.OfItem(out.Index, out.Seq) {
		if rec.Decision != nil && rec.Conversation == submission.Lead {
			decision = rec.ID
		}
	}
	return decision
}

func submissionOfOutcome(s *store.State, out store.Outcome) (store.Submission, bool) {
	for rec := range s.Records.OfItem(out.Index, out.Seq) {
		if rec.Event == store.FormSubmitted {
			return s.Submissions.OriginalOfEvent(rec.Number)
		}
	}
	return store.Submission{}, false
}
