package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// fireContactTriggers fires the triggers for changes to a contact's tags, fields and qualification.
// Call it after storing a changed contact. These triggers cannot be derived from records, which
// omit tags and fields as personal data.
func (tx *Tx) fireContactTriggers(row, old store.Contact) {
	tx.qualifyIfCriteriaMet(row)
	if tx.Rules.Live.Len() == 0 {
		return
	}
	f := firingForContact(tx.State, row, store.ContactChanged)
	each := func(on string, words []string) {
		for _, word := range words {
			f.on, f.word = on, word
			tx.queueFiring(f)
		}
	}
	each(store.OnTagApplied, difference(row.Tags, old.Tags))
	each(store.OnTagRemoved, difference(old.Tags, row.Tags))
	each(store.OnFieldChanged, changedFieldNames(row.Fields, old.Fields))
}

// firingForContact returns a firing for a contact and its newest conversation that is not closed, if
// any.
func firingForContact(s *store.State, row store.Contact, trigger store.Event) triggerFiring {
	return triggerFiring{contact: row.Handle, conversation: newestUnclosedOf(s, row.Handle), firingCause: firingCause{because: trigger}}
}

// restrictToLead makes f a consequence of a form, which must leave the contact's conversations alone.
func (f *triggerFiring) restrictToLead(s *store.State) {
	f.ofForm = true
	if c, ok := s.Conversations.Get(f.conversation); ok && !c.Lead {
		f.conversation, f.contact = 0, c.Contact
	}
}

// newestUnclosedOf returns the newest conversation of a contact that is not closed, or 0.
func newestUnclosedOf(s *store.State, contact store.ContactHandle) (newest store.ConversationHandle) {
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		newest = max(newest, key.Handle)
	}
	return newest
}

// difference returns the elements of list that are not in other.
func difference(list, other []string) (words []string) {
	for _, word := range list {
		if !slices.Contains(other, word) {
			words = append(words, word)
		}
	}
	return words
}

// changedFieldNames returns the sorted names of the fields that were added, changed or removed.
func changedFieldNames(row, old []store.Attribute) (names []string) {
	for _, field := range row {
		if !slices.Contains(old, field) {
			names = append(names, field.Name)
		}
	}
	for _, field := range old {
		if !slices.ContainsFunc(row, func(now store.Attribute) bool { return now.Name == field.Name }) {
			names = append(names, field.Name)
		}
	}
	slices.Sort(names)
	return names
}
