package fsm

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// EraseContact permanently deletes a contact's personal data: name, addresses, tags, fields,
// language, region, owner, followers and revisions, and the attributes, tags, previews and free text of
// its conversations, and the submissions of its leads.
//
// The row keeps its id, unless that is an email address or a phone number. No record is changed, so
// the hash chain still verifies; see store.RecordText.
type EraseContact struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c EraseContact) Validate() error {
	var check store.Validator
	check.CheckID("/contact", string(c.Contact))
	return check.Err()
}

func (c EraseContact) apply(tx *Tx) (store.Result, error) {
	old, err := findContact(tx.State, c.Contact)
	id := idAfterErasure(tx.State, old, old.Addresses)
	if err != nil && (old.ErasedMs == 0 || id == old.ID) { // an earlier erasure can have left an address as the id
		return store.Result{}, err
	}
	row := store.Contact{Handle: old.Handle, ID: id, CreatedMs: old.CreatedMs, Revision: tx.Seq, Known: true, ContactEnd: store.ContactEnd{ErasedMs: tx.NowMs}}
	tx.Revisions.DeleteOfResource(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(row.Handle)})
	tx.Contacts.Put(row)
	tx.eraseMergedContacts(old)
	tx.popAwaitedLinks(old)
	tx.eraseAutomaticMessages(old)
	tx.eraseSetAsideOfContact(old)
	tx.removeAllFollowers(row.Handle)
	tx.LastAssignees.RemoveOfContact(row.Handle)
	tx.Submissions.Delete(tx.Submissions.AwaitingLead(row.Handle)...)
	tx.endRunsForErasure(0, row.Handle)
	erasure := tx.emit(store.Record{Event: store.ContactErased, Contact: row.Handle}, nil)
	tx.keepIDsForWebhooks(old, erasure)
	tx.eraseDeliveryResponses()
	if old.Owner != 0 {
		tx.legacyReleaseContactReservations(old)
	}
	if tx.Has(feature.NarrowReservationReview) {
		tx.legacyReviewReservationsOf(row.Handle)
	}
	tx.startTextErasure(row.Handle)
	tx.runJobNow(store.Job{Kind: store.JobErase, Trigger: store.ContactErased, Contact: row.Handle})
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(row.Handle)}}, nil
}

// eraseConversationData removes personal data from one conversation, and closes it if it is a lead.
func (tx *Tx) eraseConversationData(c store.Job, row store.Conversation) {
	if row.Lead && row.Status != store.StatusClosed {
		team, _ := tx.Teams.Get(row.Assignment.Team)
		tx.removeFromQueue(&row, team)
		if row.Assignment.State != store.StateAssigned || !tx.Has(feature.ErasedLeadKeepsAssignee) {
			row.Assignment, row.OfferedTo = store.Assignment{SinceMs: tx.NowMs, Team: team.Handle}, nil
		}
		tx.closeLead(&row)
	}
	if tx.endRunsForErasure(row.Handle, 0) {
		row, _ = tx.Conversations.Get(row.Handle)
	}
	tx.deleteEndedOffersOf(row.Handle)
	tx.Submissions.Delete(tx.Submissions.OfLead(row.Handle)...)
	tx.deletePreview(row.Handle)
	tx.unlinkConversation(row.Handle)
	// A conversation that a tag kept out of the rotation stays out: an erasure assigns nothing.
	if untag := tx.Has(feature.ErasableText) && len(row.Tags) > 0; untag || len(row.Attributes) > 0 {
		row.Attributes, row.Revision = nil, tx.Seq
		if untag {
			row.Tags = nil
		}
		tx.Conversations.Put(row)
	}
}

func (c EraseContact) target(s *store.State) Target { return contactTarget(s, c.Contact) }

// isAllowed requires a supervisor, because erasing and merging cannot be undone.

func (EraseContact) isAllowed(_ *Tx, by store.Agent) bool  { return by.Role == store.RoleSupervisor }
func (MergeContacts) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

// erasedIDFormat has a contact's handle and creation time, which identify it in an earlier backup.
const erasedIDFormat = "erased-%d-%d"

// idAfterErasure returns the id that row has after an erasure. addresses are those of the erased person.
func idAfterErasure(s *store.State, row store.Contact, addresses []string) store.ContactID {
	if !s.Has(feature.ErasureReplacesIDs) || !store.IsEmailOrPhone(string(row.ID), addresses) {
		return row.ID
	}
	for id := store.ContactID(fmt.Sprintf(erasedIDFormat, row.Handle, row.CreatedMs)); ; id += "x" {
		if _, taken := s.Contacts.ByIDIncludingRemoved(id); !taken {
			return id
		}
	}
}

// eraseMergedContacts deletes the revisions of the contacts that were merged into erased, and replaces
// their ids if they are addresses.
func (tx *Tx) eraseMergedContacts(erased store.Contact) {
	if !tx.Has(feature.ErasureReplacesIDs) {
		return
	}
	for list := []store.ContactHandle{erased.Handle}; len(list) > 0; list = list[1:] {
		for key := range tx.Contacts.Merged.From(store.MergedContactKey{Into: list[0]}) {
			if key.Into != list[0] {
				break
			}
			list = append(list, key.From)
		}
		tx.Revisions.DeleteOfResource(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(list[0])})
		row, _ := tx.Contacts.Get(list[0])
		if id := idAfterErasure(tx.State, row, erased.Addresses); id != row.ID {
			row.ID, row.Revision = id, tx.Seq
			tx.Contacts.Put(row)
		}
	}
}

// FindErasedContact returns the contact that has an id, or that a later erasure gave that id. It may have been merged.
func FindErasedContact(s *store.State, id store.ContactID) (store.Contact, bool) {
	if row, found := s.Contacts.ByIDIncludingRemoved(id); found {
		return row, true
	}
	var handle store.ContactHandle
	var createdMs int64
	if _, err := fmt.Sscanf(string(id), erasedIDFormat, &handle, &createdMs); err != nil { //tidy:ascii an id is ASCII
		return store.Contact{}, false
	}
	row, found := s.Contacts.Get(handle)
	return row, found && row.CreatedMs == createdMs
}

// textsErasedPerStep is how many texts one step deletes, or how many contacts it examines.
const textsErasedPerStep = 16

// startTextErasure deletes the free text about an erased contact. Readers stop seeing the text
// at once, however many entries the job takes.
func (tx *Tx) startTextErasure(contact store.ContactHandle) {
	if tx.Has(feature.ErasableText) {
		tx.startJob(store.Job{Kind: store.JobEraseTexts, Trigger: store.ContactErased, Contact: contact})
	}
}

// stepEraseTextsJob is one step of JobEraseTexts. After the contact's own texts it begins the same
// job for each contact that was merged into it; Resume is the next of their handles.
func (tx *Tx) stepEraseTextsJob(c store.Job) (more bool) {
	if !tx.spendBudgetStep() {
		return false
	}
	if tx.Texts.DeleteOfContact(c.Contact, textsErasedPerStep) {
		return true
	}
	next, ok := tx.Contacts.Merged.Next(store.MergedContactKey{Into: c.Contact, From: c.Resume.Contact()})
	if !ok || next.Into != c.Contact {
		tx.Jobs.Delete(c)
		return true
	}
	c.Resume = store.JobPosition(next.From) + 1
	tx.Jobs.Put(c)
	c.Contact, c.Resume = next.From, 0
	tx.Jobs.Put(c)
	return true
}

// startRepeatErasure repeats the erasures of earlier feature levels, which left the tags of
// conversations in place.
func (tx *Tx) startRepeatErasure() {
	if tx.Contacts.Len() > 0 {
		tx.startJob(store.Job{Kind: store.JobReerase, Trigger: store.ContactErased})
	}
}

// stepRepeatErasureJob is one step of JobReerase. Resume is the handle of the next contact.
func (tx *Tx) stepRepeatErasureJob(c store.Job) (more bool) {
	if !tx.spendBudgetStep() {
		return false
	}
	looked := 0
	for row := range tx.Contacts.From(c.Resume.Contact()) {
		if looked++; looked > textsErasedPerStep {
			c.Resume = store.JobPosition(row.Handle)
			tx.Jobs.Put(c)
			return true
		}
		if row.ErasedMs != 0 {
			again := c
			again.Kind, again.Contact, again.Resume = store.JobErase, row.Handle, 0
			tx.Jobs.Put(again)
		}
	}
	tx.Jobs.Delete(c)
	return true
}

// IsErasureInProgress reports whether an erasure still has data to delete from the state.
func IsErasureInProgress(s *store.State) bool {
	for c := range s.Jobs.From(store.JobKey{Kind: store.JobErase}) {
		if c.Kind == store.JobErase || c.Kind == store.JobEraseTexts || c.Kind == store.JobReerase || c.Kind == store.JobDeletePreviews {
			return true
		}
	}
	return false
}
