package fsm

import "github.com/rondohq/rondo/fsm/store"

// findContact returns the contact with the given id. It rejects a merged contact, naming the
// survivor, and an erased contact.
func findContact(s *store.State, id store.ContactID) (store.Contact, error) {
	row, ever := s.Contacts.EverByID(id)
	if !ever {
		return row, store.Reject(store.NotFound, "there is no contact %q", id)
	}
	return row, rejectMergedOrErased(s, row)
}

// rejectMergedOrErased rejects any operation on a merged or erased contact.
func rejectMergedOrErased(s *store.State, row store.Contact) error {
	switch {
	case row.MergedInto != 0:
		return MergedRefusal(s, row)
	case row.ErasedMs != 0:
		return store.Reject(store.ErasedContact, "contact %q was permanently erased at %s; use a new id for a new contact", row.ID, formatTime(row.ErasedMs))
	default:
		return nil
	}
}

// MergedRefusal returns the rejection for a request about a merged contact.
func MergedRefusal(s *store.State, row store.Contact) *store.Rejection {
	survivor := store.SurvivorOf(s, row)
	r := store.Reject(store.MergedAway, "contact %q was merged into contact %q; use that id instead", row.ID, survivor.ID)
	r.Contact = survivor.ID
	return r
}

func contactTarget(s *store.State, id store.ContactID) Target {
	row, ok := s.Contacts.ByID(id)
	return Target{store.NounContact.String(), string(id), ok, row.Revision, false}
}
