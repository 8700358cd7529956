package fsm

import "github.com/rondohq/rondo/fsm/store"

// QualifyContact marks a contact as qualified regardless of the criteria, for example after a
// bot has asked its questions. Repeating it has no effect.
type QualifyContact struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
}

// Check implements Command.
func (c QualifyContact) Check() error {
	var check store.Checker
	check.ID("/contact", string(c.Contact))
	return check.Err()
}

func (c QualifyContact) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	if contact.QualifiedMs == 0 {
		tx.markQualified(contact)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounContact, Handle: uint64(contact.Handle)}}, nil
}

func (c QualifyContact) target(s *store.State) Target { return contactTarget(s, c.Contact) }

// qualifyIfCriteriaMet marks the stored contact row as qualified if it meets the criteria for the first time.
func (tx *Tx) qualifyIfCriteriaMet(row store.Contact) {
	criteria := tx.Settings.Criteria.Qualified
	if criteria == nil || row.QualifiedMs != 0 || row.End != (store.End{}) {
		return
	}
	if met, _ := criteria.Holds(store.Facts{State: tx.State, Contact: row}); met {
		tx.markQualified(row)
	}
}

func (tx *Tx) markQualified(row store.Contact) {
	tx.saveInitialRevision(store.Subject{Noun: store.NounContact, Handle: uint64(row.Handle)}, row.Revision)
	row.QualifiedMs, row.Revision = tx.NowMs, tx.Seq
	tx.Contacts.Put(row)
	tx.emit(store.Record{Event: store.ContactQualified, Contact: row.Handle}, nil)
	f := firingForContact(tx.State, row, store.ContactQualified)
	f.on = store.OnContactQualified
	tx.queueFiring(f)
}
