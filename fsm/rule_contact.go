package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// contactFires fires the triggers for changes to a contact's tags, fields and qualification.
// Call it after storing a changed contact. These triggers cannot be derived from records, which
// omit tags and fields as personal data.
func contactFires(tx *Tx, row, old store.Contact) {
	qualify(tx, row)
	if tx.Rules.Live.Len() == 0 {
		return
	}
	f := aboutContact(tx.State, row, store.ContactChanged)
	each := func(on string, words []string) {
		for _, word := range words {
			f.on, f.word = on, word
			fire(tx, f)
		}
	}
	each(store.OnTagApplied, without(row.Tags, old.Tags))
	each(store.OnTagRemoved, without(old.Tags, row.Tags))
	each(store.OnFieldChanged, fieldsChanged(row.Fields, old.Fields))
}

// aboutContact returns a firing for a contact and its newest conversation that is not closed, if
// any.
func aboutContact(s *store.State, row store.Contact, because store.Event) firing {
	return firing{contact: row.Handle, conversation: newestOf(s, row.Handle), origin: origin{because: because}}
}

// keepToLead makes f a consequence of a form, which must leave the contact's conversations alone.
func (f *firing) keepToLead(s *store.State) {
	f.ofForm = true
	if c, ok := s.Conversations.Get(f.conversation); ok && !c.Lead {
		f.conversation, f.contact = 0, c.Contact
	}
}

// newestOf returns the newest conversation of a contact that is not closed, or 0.
func newestOf(s *store.State, contact store.ContactHandle) (newest store.ConversationHandle) {
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		newest = max(newest, key.Handle)
	}
	return newest
}

// without returns the elements of list that are not in other.
func without(list, other []string) (words []string) {
	for _, word := range list {
		if !slices.Contains(other, word) {
			words = append(words, word)
		}
	}
	return words
}

// fieldsChanged returns the sorted names of the fields that were added, changed or removed.
func fieldsChanged(row, old []store.Attribute) (names []string) {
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
