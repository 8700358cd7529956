package fsm

// A form is a lead form if a published rule for it has an assign step with keep_open. A submission
// of a lead form gets a lead even if no rule assigns one, for example because it is outside every
// territory. Other forms, such as a newsletter sign-up, only update the contact.

// A submission is a form whose rules are running.
type submission struct {
	contact ContactHandle
	form    string
	inbox   InboxHandle
	seq     uint64 // when its rules began
}

// delaysLead reports whether r is a form's own run, which may still open the form's lead.
func (r Run) delaysLead() bool { return r.FormInbox != 0 && r.Contact != 0 }

// openMissingLeads opens a lead for each submission of a lead form whose rules have ended without
// one. It goes to the owner of the contact or account, or else waits to be claimed.
func openMissingLeads(tx *Tx) {
	forms := tx.answers.forms
	tx.answers.forms = nil
	for _, form := range forms {
		row, ok := tx.Contacts.Get(form.contact)
		contact := survivorOf(tx.State, row)
		if !ok || contact.ErasedMs != 0 || contact.Blocked || form.served(tx.State, contact.Handle) {
			continue
		}
		team, wanted := form.leadTeam(tx.State)
		if !wanted {
			continue
		}
		tx.begin()
		lead := newLead(tx, leadID(tx.State), contact, team, true)
		lead.OfForm, tx.subject, tx.because = true, lead.Handle, FormSubmitted
		if !leadToOwners(tx, &lead, team, form.inbox, ConversationOpened) {
			leaveToPeople(tx, &lead, team, CauseNoRule, ConversationOpened)
		}
	}
}

// served reports whether the contact has a lead for the submission, or a waiting run may open one.
func (f submission) served(s *State, contact ContactHandle) bool {
	if _, open := openLeadOf(s, contact); open {
		return true
	}
	for run := range s.Runs.About(0, contact) {
		if run.delaysLead() {
			return true
		}
	}
	lead, had := s.Conversations.LatestOf(contact, 0)
	return had && lead.Revision >= f.seq
}

// leadTeam reports whether the form is a lead form. team is the first team to which one of its
// rules assigns with keep_open, or 0.
func (f submission) leadTeam(s *State) (team TeamHandle, wanted bool) {
	trigger := firing{on: OnFormSubmitted, word: f.form, origin: origin{inbox: f.inbox}}
	for rule := range s.Rules.On(OnFormSubmitted) {
		if !rule.Live.On.meets(s, trigger, nil) {
			continue
		}
		for _, in := range newProgram(rule.Live.Steps) {
			if a := in.step.Assign; a != nil && a.KeepOpen {
				if row, ok := s.Teams.ByID(a.Team); ok {
					return row.Handle, true
				}
				wanted = true
			}
		}
	}
	return 0, wanted
}
