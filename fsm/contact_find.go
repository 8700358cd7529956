package fsm

// findContact returns the contact with the given id. It rejects a merged contact, naming the
// survivor, and an erased contact.
func findContact(s *State, id ContactID) (Contact, error) {
	row, ever := s.Contacts.EverByID(id)
	if !ever {
		return row, reject(NotFound, "there is no contact %q", id)
	}
	return row, refuseEnded(s, row)
}

// refuseEnded rejects any operation on a merged or erased contact.
func refuseEnded(s *State, row Contact) error {
	switch {
	case row.MergedInto != 0:
		return MergedRefusal(s, row)
	case row.ErasedMs != 0:
		return reject(ErasedContact, "contact %q was permanently erased at %s; use a new id for a new contact", row.ID, clockTime(row.ErasedMs))
	default:
		return nil
	}
}

// MergedRefusal returns the rejection for a request about a merged contact.
func MergedRefusal(s *State, row Contact) *Rejection {
	survivor := survivorOf(s, row)
	r := reject(MergedAway, "contact %q was merged into contact %q; use that id instead", row.ID, survivor.ID)
	r.Contact = survivor.ID
	return r
}

// survivorOf follows merges from row to the surviving contact. It stops after 16, so the result
// may itself have been merged.
func survivorOf(s *State, row Contact) Contact {
	const enough = 16
	for range enough {
		next, ok := s.Contacts.Get(row.MergedInto)
		if !ok {
			break
		}
		row = next
	}
	return row
}

// customerOf returns c's contact. If a merge has not reached c yet, it returns the surviving
// contact.
func customerOf(s *State, c Conversation) Contact {
	row, _ := s.Contacts.Get(c.Contact)
	return survivorOf(s, row)
}

func contactTarget(s *State, id ContactID) Target {
	row, ok := s.Contacts.ByID(id)
	return Target{NounContact.String(), string(id), ok, row.Revision, false}
}
