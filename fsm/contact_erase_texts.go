package fsm

import "github.com/rondohq/rondo/fsm/store"

// textsErasedPerStep is how many texts one step deletes, or how many contacts it examines.
const textsErasedPerStep = 16

// startTextErasure deletes the free text about an erased contact. Readers stop seeing the text
// at once, however many entries the chore takes.
func (tx *Tx) startTextErasure(contact store.ContactHandle) {
	if tx.Semantics >= textsSince {
		tx.startJob(store.Chore{Kind: store.ChoreEraseTexts, Because: store.ContactErased, OfContact: store.OfContact{Contact: contact}})
	}
}

// stepEraseTextsJob is one step of ChoreEraseTexts. After the contact's own texts it begins the same
// chore for each contact that was merged into it; Resume is the next of their handles.
func (tx *Tx) stepEraseTextsJob(c store.Chore) (more bool) {
	if !tx.takeStep() {
		return false
	}
	if tx.Texts.DeleteOf(c.Contact, textsErasedPerStep) {
		return true
	}
	next, ok := tx.Contacts.Merged.Next(store.MergedContactKey{Into: c.Contact, From: store.ContactHandle(c.Resume)})
	if !ok || next.Into != c.Contact {
		tx.Chores.Delete(c)
		return true
	}
	c.Resume = store.ConversationHandle(next.From) + 1
	tx.Chores.Put(c)
	c.Contact, c.Resume = next.From, 0
	tx.Chores.Put(c)
	return true
}

// startRepeatErasure repeats the erasures of earlier feature levels, which left the tags of
// conversations in place.
func (tx *Tx) startRepeatErasure() {
	if tx.Contacts.Len() > 0 {
		tx.startJob(store.Chore{Kind: store.ChoreReerase, Because: store.ContactErased})
	}
}

// stepRepeatErasureJob is one step of ChoreReerase. Resume is the handle of the next contact.
func (tx *Tx) stepRepeatErasureJob(c store.Chore) (more bool) {
	if !tx.takeStep() {
		return false
	}
	looked := 0
	for row := range tx.Contacts.From(store.ContactHandle(c.Resume)) {
		if looked++; looked > textsErasedPerStep {
			c.Resume = store.ConversationHandle(row.Handle)
			tx.Chores.Put(c)
			return true
		}
		if row.ErasedMs != 0 {
			again := c
			again.Kind, again.Contact, again.Resume = store.ChoreErase, row.Handle, 0
			tx.Chores.Put(again)
		}
	}
	tx.Chores.Delete(c)
	return true
}

// Erasing reports whether an erasure still has data to delete from the state.
func Erasing(s *store.State) bool {
	for c := range s.Chores.From(store.ChoreKey{Kind: store.ChoreErase}) {
		if c.Kind == store.ChoreErase || c.Kind == store.ChoreEraseTexts || c.Kind == store.ChoreReerase {
			return true
		}
	}
	return false
}
