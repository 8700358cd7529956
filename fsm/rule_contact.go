package fsm

import "slices"

// contactFires fires the triggers for changes to a contact's tags, fields and qualification.
// Call it after storing a changed contact. These triggers cannot be derived from records, which
// omit tags and fields as personal data.
func contactFires(tx *Tx, row, old Contact) {
	qualify(tx, row)
	if tx.Rules.live.Len() == 0 {
		return
	}
	f := aboutContact(tx.State, row, ContactChanged)
	each := func(on string, words []string) {
		for _, word := range words {
			f.on, f.word = on, word
			fire(tx, f)
		}
	}
	each(OnTagApplied, without(row.Tags, old.Tags))
	each(OnTagRemoved, without(old.Tags, row.Tags))
	each(OnFieldChanged, fieldsChanged(row.Fields, old.Fields))
}

// aboutContact returns a firing for a contact and its newest conversation that is not closed, if
// any.
func aboutContact(s *State, row Contact, because Event) firing {
	return firing{contact: row.Handle, conversation: newestOf(s, row.Handle), origin: origin{because: because}}
}

// keepToLead makes f a consequence of a form, which must leave the contact's conversations alone.
func (f *firing) keepToLead(s *State) {
	f.ofForm = true
	if c, ok := s.Conversations.Get(f.conversation); ok && !c.Lead {
		f.conversation, f.contact = 0, c.Contact
	}
}

// newestOf returns the newest conversation of a contact that is not closed, or 0.
func newestOf(s *State, contact ContactHandle) (newest ConversationHandle) {
	for key := range s.Conversations.live.From(thread{contact: contact}) {
		if key.contact != contact {
			break
		}
		newest = max(newest, key.handle)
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
func fieldsChanged(row, old []Attribute) (names []string) {
	for _, field := range row {
		if !slices.Contains(old, field) {
			names = append(names, field.Name)
		}
	}
	for _, field := range old {
		if !slices.ContainsFunc(row, func(now Attribute) bool { return now.Name == field.Name }) {
			names = append(names, field.Name)
		}
	}
	slices.Sort(names)
	return names
}
