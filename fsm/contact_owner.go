package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// PutContactOwner makes an agent the owner of a contact and marks the contact as known. By
// default, the contact's open, pending and snoozed conversations also go to the new owner,
// without a turn.
//
// With "none", only conversations that were waiting for the previous owner move. A chore handles
// any that do not fit in the entry.
type PutContactOwner struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The id of the new owner.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`

	// What happens to the contact's open, pending and snoozed conversations if this request
	// changes the owner. With `all` (the default) they go to the new owner, except those that a
	// person assigned or unassigned individually; if the owner is removed, they are requeued. With
	// `none` they stay where they are. The value applies to this request only and is neither
	// stored nor returned. It can also be given as a query parameter.
	Conversations string `json:"conversations" cbor:"3,keyasint,omitempty"`
}

// Check implements Command.
func (c PutContactOwner) Check() error {
	var check store.Checker
	check.ID("/contact", string(c.Contact))
	check.ID("/agent", string(c.Agent))
	check.OneOf("/conversations", c.Conversations, moveAllConversations, moveNoConversations)
	return check.Err()
}

func (c PutContactOwner) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.RejectUnknown("/agent", "agent", string(c.Agent))
	}
	row := contact
	row.Owner, row.Known = agent.Handle, true
	result := tx.putContact(row, contact)
	result.Created = contact.Owner == 0
	if c.Conversations != moveNoConversations {
		tx.cascadeOwnerChange(row, contact)
	} else {
		tx.closeLeadsOfOwnedContact(row, contact)
	}
	return result, nil
}

// DeleteContactOwner removes a contact's owner. By default, the owner's conversations with the
// contact are requeued, except those that a person assigned individually.
type DeleteContactOwner struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`

	// What happens to the owner's open conversations with the contact: `all` (the default)
	// requeues them, and `none` leaves them assigned.
	Conversations string `json:"conversations" cbor:"2,keyasint,omitempty"`
}

// Check implements Command.
func (c DeleteContactOwner) Check() error {
	var check store.Checker
	check.ID("/contact", string(c.Contact))
	check.OneOf("/conversations", c.Conversations, moveAllConversations, moveNoConversations)
	return check.Err()
}

func (c DeleteContactOwner) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	switch {
	case err != nil:
		return store.Result{}, err
	case contact.Owner == 0:
		return store.Result{}, store.Reject(store.NotFound, "contact %q has no owner", contact.ID)
	}
	row := contact
	row.Owner = 0
	result := tx.putContact(row, contact)
	if c.Conversations != moveNoConversations {
		tx.cascadeOwnerChange(row, contact)
	}
	return result, nil
}

// putContact stores row if it differs from old.
func (tx *Tx) putContact(row, old store.Contact) store.Result {
	if !row.Equal(old) {
		tx.saveInitialRevision(store.Subject{Noun: store.NounContact, Handle: uint64(row.Handle)}, old.Revision)
		row.Revision, row.OwnedSeq = tx.Seq, ownedSeqOf(tx.State, row, old)
		row.OwnerByAgent = tx.ownerChosenByAgent(row, old)
		tx.Contacts.Put(row)
		tx.emit(store.Record{Event: store.ContactChanged, Contact: row.Handle}, nil)
		if row.Owner != old.Owner && old.Owner != 0 {
			tx.releaseContactReservations(old)
		}
		tx.reviewAccountReservations(row, old)
		tx.reviewReservationsOf(row.Handle)
		tx.fireContactTriggers(row, old)
	}
	if row.Equal(old) && !slices.Equal(row.Normals, old.Normals) {
		tx.Contacts.Put(row) // only the normal forms changed, so no new revision
	}
	result := store.Result{Subject: store.Subject{Noun: store.NounContact, Handle: uint64(row.Handle)}}
	if owner, owned := tx.Agents.Get(row.Owner); owned && row.Owner != old.Owner {
		result.Warnings = ownerWarnings(owner)
	}
	return result
}
