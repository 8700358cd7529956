package fsm

import "github.com/rondohq/rondo/fsm/store"

// A submission gets a lead even if no rule assigns one, for example because it is outside every
// territory. The lead stays open if the form is a lead form: one for which a published rule has an
// assign step with keep_open. The lead of any other form, such as a newsletter sign-up, only records
// the submission.
//
// Invariant: such a record closes at once, changes no owner and triggers no rule, so a cluster that
// does not use keep_open routes as if it did not exist.

// everyFormSince is the feature level from which forms other than lead forms get a lead.
const everyFormSince = 9

// A formSubmission is a form whose rules are running.
type formSubmission struct {
	contact store.ContactHandle
	form    string
	inbox   store.InboxHandle
	seq     uint64 // when its rules began
}

// requireLeadForForm makes runRules check that r's form has a lead. Call it when r stops waiting.
func (tx *Tx) requireLeadForForm(r store.Run) {
	if r.DelaysLead() {
		tx.rules.forms = append(tx.rules.forms, formSubmission{r.Contact, r.Form, r.FormInbox, r.BegunSeq})
	}
}

// openMissingLeads opens a lead for each submission whose rules have ended without one. That of a
// lead form goes to the owner of the contact or account, or else waits to be claimed.
func (tx *Tx) openMissingLeads() {
	forms := tx.rules.forms
	tx.rules.forms = nil
	for _, form := range forms {
		row, ok := tx.Contacts.Get(form.contact)
		contact := store.SurvivorOf(tx.State, row)
		if !ok || contact.ErasedMs != 0 || contact.Blocked || form.hasLead(tx.State, contact.Handle) {
			continue
		}
		team, keepOpen := form.leadTeam(tx.State)
		if !keepOpen && tx.Semantics < everyFormSince {
			continue
		}
		tx.resetCommandState()
		lead := tx.newLead(generateLeadID(tx.State), contact, team, keepOpen)
		lead.OfForm, tx.subject, tx.triggerOverride = keepOpen, lead.Handle, store.FormSubmitted
		if !keepOpen {
			tx.recordSubmission(&lead)
		} else if !tx.tryOwnersForLead(&lead, team, form.inbox, store.ConversationOpened) {
			tx.leaveUnassigned(&lead, team, store.CauseNoRule, store.ConversationOpened)
		}
	}
}

// recordSubmission opens and closes a lead that nobody is to work.
func (tx *Tx) recordSubmission(lead *store.Conversation) {
	lead.Response = store.Response{}
	tx.leaveUnassigned(lead, 0, store.CauseNoRule, store.ConversationOpened)
	lead.Assignment = store.Assignment{Cause: store.CauseNoRule, SinceMs: tx.NowMs}
	tx.closeLead(lead)
}

// isSubmissionRecord reports whether c is a lead from recordSubmission.
func isSubmissionRecord(c *store.Conversation) bool {
	return store.ClosesOnAssignment(c) && c.Assignment.Cause == store.CauseNoRule
}

// LeadSince returns the contact's open lead, or else their newest one if the command seq or a later
// one changed it.
func LeadSince(s *store.State, contact store.ContactHandle, seq uint64) (store.Conversation, bool) {
	lead, had := s.Conversations.LatestOf(contact, 0)
	return lead, had && (lead.Status != store.StatusClosed || lead.Revision >= seq)
}

// hasLead reports whether the contact has a lead for the submission, or a waiting run may open one.
func (f formSubmission) hasLead(s *store.State, contact store.ContactHandle) bool {
	for run := range s.Runs.About(0, contact) {
		if run.DelaysLead() {
			return true
		}
	}
	_, has := LeadSince(s, contact, f.seq)
	return has
}

// leadTeam reports whether the form is a lead form. team is the first team to which one of its
// rules assigns with keep_open, or 0.
func (f formSubmission) leadTeam(s *store.State) (team store.TeamHandle, wanted bool) {
	trigger := triggerFiring{on: store.OnFormSubmitted, word: f.form, firingCause: firingCause{inbox: f.inbox}}
	for rule := range s.Rules.On(store.OnFormSubmitted) {
		if !triggerMatches(rule.Live.On, s, trigger, nil) {
			continue
		}
		for _, in := range store.NewProgram(rule.Live.Steps) {
			if a := in.Step.Assign; a != nil && a.KeepOpen {
				if row, ok := s.Teams.ByID(a.Team); ok {
					return row.Handle, true
				}
				wanted = true
			}
		}
	}
	return 0, wanted
}
