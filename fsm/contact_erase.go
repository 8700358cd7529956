package fsm

import "github.com/rondohq/rondo/fsm/store"

// EraseContact permanently deletes a contact's personal data: name, addresses, tags, fields,
// language, region, owner, followers and revisions, and the attributes, tags and free text of
// its conversations.
//
// The row keeps its id, unless that is an email address or a phone number. No record is changed, so
// the hash chain still verifies; see Text.
type EraseContact struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
}

// Check implements Command.
func (c EraseContact) Check() error {
	var check store.Checker
	check.ID("/contact", string(c.Contact))
	return check.Err()
}

func (c EraseContact) apply(tx *Tx) (store.Result, error) {
	old, err := findContact(tx.State, c.Contact)
	id := erasedID(tx.State, old, old.Addresses)
	if err != nil && (old.ErasedMs == 0 || id == old.ID) { // an earlier erasure can have left an address as the id
		return store.Result{}, err
	}
	row := store.Contact{Handle: old.Handle, ID: id, CreatedMs: old.CreatedMs, Revision: tx.Seq, Known: true, End: store.End{ErasedMs: tx.NowMs}}
	tx.Revisions.DeleteOf(store.Subject{Noun: store.NounContact, Handle: uint64(row.Handle)})
	tx.Contacts.Put(row)
	tx.eraseMergedIDs(old)
	tx.popAwaitedLinks(old)
	tx.removeAllFollowers(row.Handle)
	tx.LastAssignees.Take(row.Handle)
	tx.endRunsForErasure(0, row.Handle)
	tx.emit(store.Record{Event: store.ContactErased, Contact: row.Handle}, nil)
	if old.Owner != 0 {
		tx.releaseContactReservations(old)
	}
	if tx.Semantics >= narrowReviewSince {
		tx.reviewReservationsOf(row.Handle)
	}
	tx.startTextErasure(row.Handle)
	tx.runJobNow(store.Chore{Kind: store.ChoreErase, Because: store.ContactErased, OfContact: store.OfContact{Contact: row.Handle}})
	return store.Result{Subject: store.Subject{Noun: store.NounContact, Handle: uint64(row.Handle)}}, nil
}

// erasedLeadKeptSince is the feature level from which a lead that an erasure closes keeps its
// assignee, like any closed conversation. Earlier levels remove the assignee without a decision.
const erasedLeadKeptSince = 10

// eraseConversationData removes personal data from one conversation, and closes it if it is a lead.
func (tx *Tx) eraseConversationData(c store.Chore, row store.Conversation) {
	if row.Lead && row.Status != store.StatusClosed {
		team, _ := tx.Teams.Get(row.Assignment.Team)
		tx.removeFromQueue(&row, team)
		if row.Assignment.State != store.StateAssigned || tx.Semantics < erasedLeadKeptSince {
			row.Assignment, row.Asked = store.Assignment{SinceMs: tx.NowMs, Team: team.Handle}, nil
		}
		tx.closeLead(&row)
	}
	if tx.endRunsForErasure(row.Handle, 0) {
		row, _ = tx.Conversations.Get(row.Handle)
	}
	tx.deleteEndedOffersOf(row.Handle)
	tx.unlinkConversation(row.Handle)
	// A conversation that a tag kept out of the rotation stays out: an erasure assigns nothing.
	if untag := tx.Semantics >= textsSince && len(row.Tags) > 0; untag || len(row.Attributes) > 0 {
		row.Attributes, row.Revision = nil, tx.Seq
		if untag {
			row.Tags = nil
		}
		tx.Conversations.Put(row)
	}
}

func (c EraseContact) target(s *store.State) Target { return contactTarget(s, c.Contact) }

// allowed requires a supervisor, because erasing and merging cannot be undone.

func (EraseContact) isAllowed(_ *Tx, by store.Agent) bool  { return by.Role == store.RoleSupervisor }
func (MergeContacts) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }
