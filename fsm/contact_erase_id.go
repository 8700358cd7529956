package fsm

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// erasedIDsSince is the feature level from which erasure replaces an id that is an address.
const erasedIDsSince = 10

// erasedIDFormat has a contact's handle and creation time, which identify it in an earlier backup.
const erasedIDFormat = "erased-%d-%d"

// erasedID returns the id that row has after an erasure. addresses are those of the erased person.
func erasedID(s *store.State, row store.Contact, addresses []string) store.ContactID {
	if s.Semantics < erasedIDsSince || !store.IsAddress(string(row.ID), addresses) {
		return row.ID
	}
	for id := store.ContactID(fmt.Sprintf(erasedIDFormat, row.Handle, row.CreatedMs)); ; id += "x" {
		if _, taken := s.Contacts.EverByID(id); !taken {
			return id
		}
	}
}

// eraseMergedIDs replaces the ids of the contacts that were merged into erased, if they are addresses.
func (tx *Tx) eraseMergedIDs(erased store.Contact) {
	if tx.Semantics < erasedIDsSince {
		return
	}
	for list := []store.ContactHandle{erased.Handle}; len(list) > 0; list = list[1:] {
		for key := range tx.Contacts.Merged.From(store.MergedContactKey{Into: list[0]}) {
			if key.Into != list[0] {
				break
			}
			list = append(list, key.From)
		}
		row, _ := tx.Contacts.Get(list[0])
		if id := erasedID(tx.State, row, erased.Addresses); id != row.ID {
			row.ID, row.Revision = id, tx.Seq
			tx.Contacts.Put(row)
		}
	}
}

// contactBeforeErasure returns the contact that has an id, or that a later erasure gave that id.
func contactBeforeErasure(s *store.State, id store.ContactID) (store.Contact, bool) {
	if row, ok := s.Contacts.ByID(id); ok {
		return row, true
	}
	var handle store.ContactHandle
	var createdMs int64
	if _, err := fmt.Sscanf(string(id), erasedIDFormat, &handle, &createdMs); err != nil {
		return store.Contact{}, false
	}
	row, ok := s.Contacts.Shown(handle)
	return row, ok && row.CreatedMs == createdMs
}
