package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// MergeContacts merges a duplicate into this contact, which receives everything that the
// duplicate has. Where both have a name, field, language, region or owner, this contact's value
// wins. The duplicate can no longer be looked up, but past events still refer to it.
//
// The duplicate's revisions are deleted, so that erasing the survivor leaves no copy of its
// data.
type MergeContacts struct {
	// The id of the contact that remains.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The id of the duplicate to merge into this contact.
	From store.ContactID `json:"from" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c MergeContacts) Validate() error {
	var check store.Validator
	check.CheckID("/contact", string(c.Contact))
	check.CheckID("/from", string(c.From))
	if c.From == c.Contact {
		check.Add("/from", "same", "a contact cannot be merged into itself; specify another contact")
	}
	return check.Err()
}

func (c MergeContacts) apply(tx *Tx) (store.Result, error) {
	into, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	from, err := findContact(tx.State, c.From)
	if err != nil {
		return store.Result{}, err
	}
	row := into.MergedWith(from, ownerOf(tx.State, into))
	if tx.Has(feature.MergeKeepsBlock) && from.Blocked {
		row.Blocked = true // a merge must not unblock anyone
	}
	switch {
	case len(row.Addresses) > store.MaxAddresses:
		return store.Result{}, store.Reject(store.ListFull, "the merged contact would have %d addresses, but at most %d are allowed; remove some first", len(row.Addresses), store.MaxAddresses)
	case len(row.Fields) > store.MaxAttributes:
		return store.Result{}, store.Reject(store.ListFull, "the merged contact would have %d fields, but at most %d are allowed; remove some first", len(row.Fields), store.MaxAttributes)
	case len(row.Tags) > store.MaxTags:
		return store.Result{}, store.Reject(store.TooManyTags, "the merged contact would have %d tags, but at most %d are allowed; remove some first", len(row.Tags), store.MaxTags)
	}

	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(into.Handle)}, into.Revision)
	merged := store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(from.Handle)}
	tx.saveInitialRevision(merged, from.Revision)
	tx.Contacts.Put(store.Contact{Handle: from.Handle, ID: from.ID, CreatedMs: from.CreatedMs, Revision: tx.Seq, ContactEnd: store.ContactEnd{MergedInto: into.Handle}})
	if tx.Has(feature.ReplayableHistory) {
		tx.saveRevision(merged, store.RecordID{}) // simulations need the earlier ones; an erasure deletes all
	} else {
		tx.Revisions.DeleteOfResource(merged)
	}
	row.Revision, row.OwnedSeq = tx.Seq, mergedOwnedSeq(row, into, from)
	tx.Contacts.Put(row)
	if pass := tx.AddressNormalization; !pass.Done && pass.Next <= from.Handle {
		tx.scheduleNormalization(row.Handle, nil)
	}
	tx.moveFollowers(from.Handle, row.Handle)
	tx.moveAwaitingSubmissions(from.Handle, row.Handle)
	tx.moveRuns(from.Handle, row.Handle)
	tx.mergeLastAssignees(from.Handle, row.Handle)
	tx.emit(store.Record{Event: store.ContactMerged, Contact: row.Handle, EventDetails: store.EventDetails{MergedContact: from.Handle}}, nil)
	if into.Owner != row.Owner && into.Owner != 0 { // the previous owner was removed
		tx.legacyReleaseContactReservations(into)
	}
	if tx.Has(feature.NarrowReservationReview) {
		tx.legacyReviewReservationsOf(row.Handle)
		tx.legacyReviewReservationsOf(from.Handle)
	}
	tx.fireContactTriggers(row, into)
	tx.runJobNow(store.Job{Kind: store.JobMerge, Trigger: store.ContactMerged, Contact: from.Handle})
	tx.closeWaitingOfBlocked(row)
	if row.Owner != 0 && (row.Owner != from.Owner || row.Owner != into.Owner) {
		tx.runJobNow(ownerChangeJobWithinLimits(tx.State, ownerChangeJob(row.Handle, 0)))
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(row.Handle)}}, nil
}

// moveToSurvivingContact moves a conversation from a merged contact to the surviving contact.
func (tx *Tx) moveToSurvivingContact(c store.Job, row store.Conversation) {
	from, _ := tx.Contacts.Get(c.Contact)
	into := tx.State.SurvivingContact(from)
	other, asked := duplicateLeadOf(tx.State, into.Handle, &row)
	if asked && !tx.Has(feature.LeadsFollowAccess) {
		other, _ = tx.Conversations.LatestInInbox(into.Handle, 0) // the newest, if an old merge has left several
	}
	row.Contact, row.Revision = into.Handle, tx.Seq
	updateQueuedOwner(tx.State, &row)
	tx.Conversations.Put(row)
	if tx.Has(feature.MergeClosesDuplicateLead) && row.Lead && row.Status != store.StatusClosed && asked {
		duplicate := lessAdvancedLead(row, other)
		tx.closeAsSideEffect(duplicate)
		tx.copySubmissionsToOpenLead(duplicate)
		tx.moveRequestToOpenLead(duplicate)
	}
	if into.MergedInto != 0 { // the chain of merges is longer than MergeSurvivor follows
		tx.startJob(store.Job{Kind: store.JobMerge, Trigger: store.ContactMerged, Contact: into.Handle})
	}
}

// moveRequestToOpenLead delivers the unanswered request of a closed duplicate to the lead that remains, as if the customer's
// address had been known. duplicate is the row from before it was closed.
func (tx *Tx) moveRequestToOpenLead(duplicate store.Conversation) {
	isNewRequest := duplicate.Status != store.StatusSnoozed && duplicate.IsOwedResponse() && tx.Has(feature.RequestsOwedAfresh)
	if isNewRequest && duplicate.IsStandaloneLead() {
		tx.moveRequestToStandaloneLead(duplicate)
		return
	}
	lead, exists := tx.Conversations.UnclosedInboxLead(duplicate.Contact, duplicate.Inbox)
	if !exists || duplicate.Status == store.StatusSnoozed || !duplicate.IsOwedResponse() || !tx.Has(feature.MergeKeepsRequest) {
		return
	}
	tx.subject = lead.Handle
	lead.NoWakeOnMessage = false
	if isNewRequest || lead.Status == store.StatusSnoozed || lead.Messages.Unread == 0 {
		tx.message = message{id: tx.Submissions.NewestOfLead(duplicate.Handle).ID, isMergedForm: isNewRequest}
		tx.deliverInbound(&lead, *tx.Inboxes.Find(lead.Inbox), nil)
		tx.message = message{}
	}
	if lead.Status == store.StatusPending && duplicate.Status == store.StatusOpen {
		tx.handOffFromBot(&lead, store.ConversationHandedOff)
	}
}

// moveRequestToStandaloneLead is moveRequestToOpenLead for a lead that takes no messages, so a reminder notifies its assignee.
func (tx *Tx) moveRequestToStandaloneLead(duplicate store.Conversation) {
	lead, exists := duplicateLeadOf(tx.State, duplicate.Contact, &duplicate)
	if !exists || lead.CurrentAssignee() == 0 {
		return
	}
	tx.noteRequest(&lead, true)
	if !tx.tryRouteNewRequest(&lead, store.ConversationReopened) {
		tx.emitReminder(&lead, lead.Assignment.Assignee)
	}
	tx.message = message{}
}

// lessAdvancedLead returns which of two open leads is further from being assigned. A contact needs
// only one owner, so that lead would waste a turn.
func lessAdvancedLead(a, b store.Conversation) store.Conversation {
	stage := func(c store.Conversation) int {
		return slices.Index([]store.AssignmentState{store.StateWaiting, store.StateOffered, store.StateAssigned}, c.Assignment.State)
	}
	if cmp.Or(cmp.Compare(stage(b), stage(a)), cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Handle, b.Handle)) < 0 {
		return b
	}
	return a
}

// closeAsSideEffect closes a conversation that is not closed, as a side effect of another change.
func (tx *Tx) closeAsSideEffect(c store.Conversation) {
	_, _ = CloseConversation{c.ID}.apply(tx) // it rejects only unknown and closed conversations
}

func (c MergeContacts) target(s *store.State) Target { return contactTarget(s, c.Contact) }

// runJobNow starts the job and runs it for as long as the entry has steps, so that later commands
// see its effects. Only a command may call it, as its last action. While a merge is still moving
// conversations to the contact, the job is deferred to the end of the entry so that it does
// not miss them.
func (tx *Tx) runJobNow(c store.Job) {
	tx.startJob(c)
	if c.Kind != store.JobMerge && isMergeInProgress(tx.State, c.Contact) {
		return
	}
	c, _ = tx.Jobs.Get(c.Key())
	tx.runInFrame(ownActor|ownCommand, tx.frame, func() {
		for tx.stepContactJob(&c) {
		}
	})
}

// runContactJob runs a contact job for as long as the entry has steps.
func (tx *Tx) runContactJob(c store.Job) (more bool) {
	for tx.stepContactJob(&c) {
		tx.runRules()
	}
	return tx.steps > 0
}

// stepContactJob runs one step of a contact job and reports whether it made progress. It stores the
// job's new position, or deletes the finished job.
func (tx *Tx) stepContactJob(c *store.Job) (more bool) {
	row, found := c.NextContactConversation(tx.State)
	if !found {
		tx.Jobs.Delete(*c)
		return false
	}
	if !tx.spendBudgetStep() {
		return false
	}
	c.Inbox = row.Inbox
	c.Resume = store.JobPosition(row.Handle) + 1
	tx.Jobs.Put(*c)
	tx.beginTimerWork()
	tx.actor, tx.via, tx.triggerOverride = c.Actor, c.Via, c.Trigger
	switch c.Kind {
	case store.JobMerge:
		tx.moveToSurvivingContact(*c, row)
	case store.JobOwner, store.JobLeads:
		tx.moveToOwnerForJob(*c, row)
	case store.JobBlocked:
		tx.closeIfBlocked(row)
	case store.JobErase:
		tx.eraseConversationData(*c, row)
	}
	tx.finishUnitOfWork()
	return true
}

// isMergeInProgress reports whether a merge is still moving conversations to the contact.
func isMergeInProgress(s *store.State, contact store.ContactHandle) bool {
	for c := range s.Jobs.From(store.JobKey{Kind: store.JobMerge}) {
		if c.Kind != store.JobMerge {
			return false
		}
		if from, _ := s.Contacts.Get(c.Contact); s.SurvivingContact(from).Handle == contact {
			return true
		}
	}
	return false
}

// findContactJob returns a contact's pending job of a kind. The key of a JobOwner also has the previous owner, so
// this costs a lookup for each agent who has such jobs.
func findContactJob(s *store.State, kind store.JobKind, contact store.ContactHandle) (store.Job, bool) {
	for agent := store.AgentHandle(0); ; {
		job, found := s.Jobs.Get(store.JobKey{Kind: kind, Agent: agent, Contact: contact})
		if found || !s.Has(feature.Settling) {
			return job, found
		}
		next, found := store.First(s.Jobs.From(store.JobKey{Kind: kind, Agent: agent + 1}))
		if !found || next.Kind != kind {
			return store.Job{}, false
		}
		agent = next.Agent
	}
}

// applyPendingContactJobs applies the pending jobs of c's contact to c, which is about to be served
// from a queue. Otherwise c would use a turn just before the job moves it to the contact's new
// owner or closes it. It reports whether c or another conversation has left a queue, in which case
// the caller must choose again.
func (tx *Tx) applyPendingContactJobs(c store.Conversation) (left bool) {
	if !tx.Has(feature.ContactJobsBeforeServing) || tx.Jobs.Len() == 0 {
		return false
	}
	for _, kind := range []store.JobKind{store.JobBlocked, store.JobOwner, store.JobLeads} {
		job, pending := findContactJob(tx.State, kind, c.Contact)
		if !pending || kind == store.JobLeads && !c.Lead {
			continue
		}
		tx.runInFrame(ownActor|ownCommand, frame{actor: job.Actor, via: job.Via, triggerOverride: job.Trigger}, func() {
			if kind == store.JobBlocked {
				tx.closeIfBlocked(c)
			} else {
				left = tx.moveToOwnerForJob(job, c)
			}
		})
		if row, _ := tx.Conversations.Get(c.Handle); left || row.Assignment.State != store.StateWaiting {
			return true
		}
	}
	return false
}
