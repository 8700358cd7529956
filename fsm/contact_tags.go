package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// PutContactTag adds one tag to a contact, without overwriting concurrent changes to its other
// tags.
//
// The record omits the tag, which may be personal data.
type PutContactTag struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The tag to add, in the same format as an id. A contact has at most 32 tags.
	Tag string `json:"tag" cbor:"2,keyasint"`
}

// Check implements Command.
func (c PutContactTag) Check() error { return checkContactTag(c.Contact, c.Tag) }

func checkContactTag(contact store.ContactID, tag string) error {
	var check store.Checker
	check.ID("/contact", string(contact))
	check.ID("/tag", tag)
	return check.Err()
}

func (c PutContactTag) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	row := contact
	if row.Tags = store.SortedTags(append(slices.Clone(contact.Tags), c.Tag)); len(row.Tags) > store.MaxTags {
		return store.Result{}, store.Reject(store.TooManyTags, "contact %q already has the maximum of %d tags; remove one first", row.ID, store.MaxTags)
	}
	result := tx.putContact(row, contact)
	result.Created = len(row.Tags) > len(contact.Tags)
	return result, nil
}

// DeleteContactTag removes one tag from a contact.
type DeleteContactTag struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The tag to remove.
	Tag string `json:"tag" cbor:"2,keyasint"`
}

// Check implements Command.
func (c DeleteContactTag) Check() error { return checkContactTag(c.Contact, c.Tag) }

func (c DeleteContactTag) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	row := contact
	row.Tags = store.OrNil(slices.DeleteFunc(slices.Clone(contact.Tags), func(tag string) bool { return tag == c.Tag }))
	if len(row.Tags) == len(contact.Tags) {
		// Omit the tag, because stored rejections outlive an erasure.
		return store.Result{}, store.Reject(store.NotFound, "contact %q has no such tag", row.ID)
	}
	return tx.putContact(row, contact), nil
}

func (c PutContactTag) target(s *store.State) Target    { return contactTarget(s, c.Contact) }
func (c DeleteContactTag) target(s *store.State) Target { return contactTarget(s, c.Contact) }
