package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A provider may identify one person by several addresses, such as a telephone number today and
// only an id tomorrow. They all resolve to one contact.

// findOrCreateContactByAny returns the contact that has from or one of also, creating one if needed. It adds to
// that contact any of the addresses that no contact has.
func (tx *Tx) findOrCreateContactByAny(from store.Sender, also []store.Sender, generated store.ContactID) store.Contact {
	if len(also) == 0 {
		return tx.findOrCreateContact(from, generated)
	}
	all := append([]store.Sender{from}, also...)
	known := slices.IndexFunc(all, func(s store.Sender) bool { _, found := tx.Contacts.Writer(s); return found })
	contact := tx.findOrCreateContact(store.Sender{Address: all[max(known, 0)].Address, Name: from.Name, Normal: all[max(known, 0)].Normal}, generated)
	row := contact
	for _, other := range all {
		if _, taken := tx.Contacts.Writer(other); !taken && len(row.Addresses) < store.MaxAddresses {
			var has store.Contact
			has.SetAddresses([]string{other.Address}, other.Normals())
			row.AddAddresses(has)
		}
	}
	if len(row.Addresses) == len(contact.Addresses) {
		return contact
	}
	if known >= 0 {
		tx.saveInitialRevision(store.Subject{Noun: store.NounContact, Handle: uint64(row.Handle)}, contact.Revision)
	}
	row.Revision = tx.Seq
	tx.Contacts.Put(row)
	if known >= 0 {
		tx.emit(store.Record{Event: store.ContactChanged, Contact: row.Handle}, nil)
	}
	return row
}

// findBlockedContact returns a blocked contact that has one of the addresses.
func findBlockedContact(s *store.State, from store.Sender, also []store.Sender) (store.Contact, bool) {
	for _, one := range append([]store.Sender{from}, also...) {
		if contact, blocked := blockedSender(s, one); blocked {
			return contact, true
		}
	}
	return store.Contact{}, false
}
