package fsm

import "github.com/rondohq/rondo/fsm/store"

// textsSince is the feature level from which free text is stored outside the hash chain.
const textsSince = 6

// storeRecord appends a record to the event history; see Records.add. Free text goes to Texts, or
// nowhere if the contact is already erased.
func (tx *Tx) storeRecord(rec *store.Record) (store.Position, []byte) {
	if tx.Semantics < textsSince || !store.HasText(rec) {
		return tx.Records.Add(rec)
	}
	text := store.Text{Record: rec.ID, Contact: rec.Contact, Reason: rec.Reason, Tags: rec.Tags, Note: rec.Note}
	if !store.IsErased(&tx.Contacts, rec.Contact) {
		tx.Texts.Put(text)
	}
	store.Text{}.PutInto(rec)
	defer text.PutInto(rec) // rules still need the tags
	return tx.Records.Add(rec)
}

// Redact returns a record that was read from an older state without the text that s hides.
func Redact(s *store.State, rec store.Record) store.Record {
	store.CompleteRecord(&s.Records, &rec)
	return rec
}
