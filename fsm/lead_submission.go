package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A submission joins its contact's open lead. If there is none, it waits with the contact, and the
// next lead takes it before writing its first record. That record can already assign the lead, and
// inbox filters must match it.

// recordSubmission stores a form and emits form.submitted, whose notices depend on the stored row. It returns
// the row's Event, or 0 if the cluster keeps no submissions yet.
func (tx *Tx) recordSubmission(c SubmitForm, contact store.ContactHandle, inbox store.Inbox) (event uint64) {
	rec := store.Record{Event: store.FormSubmitted, Contact: contact, Inbox: inbox.Handle}
	if !tx.Has(feature.LeadsKeepSubmissions) {
		tx.emit(rec, nil)
		return 0
	}
	row := c.newSubmission(tx.State, contact, inbox)
	tx.Submissions.Put(row)
	if lead, open := openLeadForForm(tx.State, contact, inbox.Handle); open {
		tx.noteRequest(&lead, true)
		rec.NewRequest = tx.message.isNewRequest && !tx.reroutesStandaloneLead(&lead) // or else the decision notifies
		tx.storeLeadWithAwaitingSubmissions(lead)
		rec.Team = lead.Assignment.Team
		if !tx.State.AgentHasAccess(inbox, lead.CurrentAssignee()) {
			rec.Team = inbox.Team // the webhooks of the lead's team must not get the answers
		}
	}
	tx.dropExcessSubmissions(tx.Submissions.AwaitingLead(contact))
	tx.emitFormSubmitted(rec, row.Event)
	return row.Event
}

// newSubmission returns the row of a form that the next record will report.
func (c SubmitForm) newSubmission(s *store.State, contact store.ContactHandle, inbox store.Inbox) store.Submission {
	return store.Submission{
		Contact: contact, Event: s.Events + 1, TimeMs: s.NowMs, Inbox: inbox.Handle,
		Form: c.Form, ID: c.ID, Answers: c.Answers, Shortened: c.Shortened, RuleFields: c.RuleFields, Excerpt: c.Excerpt,
		Details: c.contactDetails(s), ListItems: c.ListItems,
	}
}

func (tx *Tx) emitFormSubmitted(rec store.Record, event uint64) {
	position := tx.emit(rec, nil)
	if row, kept := tx.Submissions.OfEvent(event); kept {
		row.Record = position
		tx.Submissions.Put(row)
	}
}

// leadOfSubmission returns the lead on which the rules of a submission act, or 0 if they have yet to open one.
func leadOfSubmission(s *store.State, contact store.ContactHandle, event uint64) store.ConversationHandle {
	row, _ := s.Submissions.OfEvent(event)
	lead, _ := s.Conversations.Get(row.Lead)
	if !lead.IsInboxLead() {
		lead, _ = openLeadForForm(s, contact, row.Inbox)
	}
	return lead.Handle
}

// submissionBehind returns the Event of the submission that has led to a new firing, or 0.
func (tx *Tx) submissionBehind(f triggerFiring) uint64 {
	exec := tx.rule
	switch {
	case exec != nil && (f.causedByForm || f.conversation != 0 && f.conversation == exec.run.Conversation):
		return exec.run.Submission
	case f.causedByForm: // no rule has opened the lead
		return tx.Submissions.NewestOfLead(f.conversation).Event
	}
	return 0
}

// takeAwaitingSubmissions moves the waiting submissions of a lead's contact to the lead, and reports
// whether there were any. The caller must then store the lead.
func (tx *Tx) takeAwaitingSubmissions(lead *store.Conversation, since uint64) bool {
	rows := tx.Submissions.AwaitingLead(lead.Contact)
	origin := tx.Conversations.OriginInboxOf(lead)
	rows = slices.DeleteFunc(rows, func(row store.Submission) bool { return !mayShareLead(tx.State, origin, row.Inbox) })
	tx.Submissions.Delete(rows...)
	tx.addSubmissions(lead, rows, since)
	if lead.Latest == 0 && len(rows) > 0 {
		lead.Attributes = rows[0].Source()
	}
	return len(rows) > 0
}

func (tx *Tx) storeLeadWithAwaitingSubmissions(lead store.Conversation) {
	if tx.takeAwaitingSubmissions(&lead, tx.Events+1) {
		tx.Conversations.Put(lead)
	}
}

// addSubmissions stores rows under a lead, from the record with the number since on.
func (tx *Tx) addSubmissions(lead *store.Conversation, rows []store.Submission, since uint64) {
	if len(rows) == 0 {
		return
	}
	inboxes := slices.Clone(tx.Conversations.FormInboxesOf(lead))
	for _, row := range rows {
		row.Lead, row.Contact, row.Since = lead.Handle, 0, since
		tx.Submissions.Put(row)
		if !slices.Contains(inboxes, row.Inbox) && len(inboxes) < store.MaxFormInboxes {
			inboxes = append(inboxes, row.Inbox)
		}
	}
	if lead.IsInboxLead() {
		inboxes = []store.InboxHandle{lead.Inbox}
	}
	lead.FormInboxes, lead.Revision = tx.Conversations.InternInboxList(inboxes), tx.Seq
	updateLeadQueueLine(tx.State, lead)
	if lead.IsStandaloneLead() { // the form is a new request, but no message
		lead.SetAttended(0)
		lead.SetAttended(tx.AttendedMs(lead))
	}
	updateQueuedOwner(tx.State, lead)
	tx.trackWait(lead) // its first form decides in which inbox it waits
	tx.dropExcessSubmissions(tx.Submissions.OfLead(lead.Handle))
}

// dropExcessSubmissions keeps the first of rows and the newest, and counts the others in the first.
//
// Invariant: a row that a webhook has yet to receive stays, or the webhook counts its events as missed.
func (tx *Tx) dropExcessSubmissions(rows []store.Submission) {
	for i := 1; len(rows)-i >= store.MaxLeadSubmissions; i++ {
		undelivered := undeliveredEventsWith(tx.State, rows[i])
		if len(undelivered) > 0 && len(rows)-i < store.MaxUndeliveredSubmissions {
			return
		}
		for _, event := range undelivered {
			// An assignment lists several submissions. It counts once, when it loses the newest.
			if event.number == rows[i].Event || event.number < rows[i+1].Since {
				webhook, _ := tx.Webhooks.Get(event.webhook)
				tx.addMissedEvents(&webhook, 1)
				tx.Webhooks.Put(webhook)
			}
		}
		rows[0].DroppedAfter += 1 + rows[i].DroppedAfter
		tx.Submissions.Put(rows[0])
		tx.Submissions.Delete(rows[i])
	}
}

// An undeliveredEvent is a record that a webhook has yet to receive.
type undeliveredEvent struct {
	webhook store.WebhookHandle
	number  uint64
}

// undeliveredEventsWith returns the undelivered events that can list a submission: its form.submitted, and
// its lead's later assignments.
func undeliveredEventsWith(s *store.State, row store.Submission) (list []undeliveredEvent) {
	var records []store.Record
	if rec, ok := s.Records.At(row.Record); ok {
		records = append(records, rec)
	}
	lead, _ := s.Conversations.Get(row.Lead)
	for rec, ok := s.Records.At(lead.LastDecision); ok && rec.Number >= row.Since; rec, ok = s.Records.At(rec.Previous) {
		records = append(records, rec)
	}
	for _, webhook := range s.Webhooks.Active() {
		undelivered := s.UndeliveredEventsOf(webhook)
		for _, rec := range records {
			if (rec.Event == store.FormSubmitted || webhook.SelectsAsAssignment(&rec)) && undelivered.Has(rec) {
				list = append(list, undeliveredEvent{webhook.Handle, rec.Number})
			}
		}
	}
	return list
}

// settleAwaitingSubmissions handles submissions for which no lead will be opened. It deletes them if the
// contact was blocked while a rule waited, and otherwise adds them to the lead that a merge has supplied.
func (tx *Tx) settleAwaitingSubmissions(contact store.Contact, form store.InboxHandle) {
	if contact.Blocked {
		tx.Submissions.Delete(tx.Submissions.AwaitingLead(contact.Handle)...)
		return
	}
	if lead, has := latestLeadForForm(tx.State, contact.Handle, form); has && !mayRunOpenLead(tx.State, contact.Handle, form) {
		tx.storeLeadWithAwaitingSubmissions(lead)
	}
}

// moveAwaitingSubmissions moves the waiting submissions of a merged contact to the survivor.
func (tx *Tx) moveAwaitingSubmissions(from, into store.ContactHandle) {
	for _, row := range tx.Submissions.AwaitingLead(from) {
		tx.Submissions.Delete(row)
		row.Contact = into
		tx.Submissions.Put(row)
	}
}

// copySubmissionsToOpenLead gives the submissions of a lead that a merge has closed to the lead that
// stays open. The closed lead keeps its own, because its events may not have been delivered yet.
func (tx *Tx) copySubmissionsToOpenLead(closed store.Conversation) {
	rows := tx.Submissions.OfLead(closed.Handle)
	if lead, open := duplicateLeadOf(tx.State, closed.Contact, &closed); open && len(rows) > 0 {
		tx.addSubmissions(&lead, rows, tx.Events+1)
		tx.Conversations.Put(lead)
	}
}
