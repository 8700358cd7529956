package store

import "slices"

// An InboxListHandle stands for a list of inboxes in a row that has no room for a pointer. 0 is the empty list.
type InboxListHandle uint32

// A SharedInboxList serves all leads whose submissions came from the same inboxes, so there are few.
//
// Invariant: a list is never changed or deleted.
type SharedInboxList struct {
	Handle  InboxListHandle `cbor:"1,keyasint"`
	Inboxes []InboxHandle   `cbor:"2,keyasint"`
}

// InternInboxList returns the handle of a list, and stores the list if it is new.
func (r ListIndexes) InternInboxList(inboxes []InboxHandle) InboxListHandle {
	const multiplier = 65599
	var handle InboxListHandle // a hash, so that finding a list needs no index
	for _, inbox := range inboxes {
		handle = handle*multiplier + InboxListHandle(inbox)
	}
	for ; ; handle++ {
		row, taken := r.inboxLists.Get(handle)
		if slices.Equal(row.Inboxes, inboxes) {
			return handle
		}
		if !taken && handle != 0 {
			r.putInboxList(SharedInboxList{handle, inboxes})
			return handle
		}
	}
}

// hasSameInboxLists reports whether no list was added since the clone old. A lead that is never stored can add one.
func (r ListIndexes) hasSameInboxLists(old ListIndexes) bool {
	return r.inboxLists.Len() == old.inboxLists.Len()
}

func (r ListIndexes) putInboxList(row SharedInboxList) { r.inboxLists.set(row.Handle, &row) }

// FormInboxesOf returns the inboxes of a lead's submissions. The caller must not change the list.
func (r ListIndexes) FormInboxesOf(c *Conversation) []InboxHandle {
	if c == nil || c.FormInboxes == 0 {
		return nil
	}
	row, _ := r.inboxLists.Get(c.FormInboxes)
	return row.Inboxes
}

// OriginInboxOf returns a conversation's inbox or, for a standalone lead, that of its first submission.
func (r ListIndexes) OriginInboxOf(c *Conversation) InboxHandle {
	if inboxes := r.FormInboxesOf(c); c.Inbox == 0 && len(inboxes) > 0 {
		return inboxes[0]
	}
	return c.Inbox
}

func (r ListIndexes) formInboxKeys(c *Conversation) (keys []PhaseKey) {
	if c == nil || c.Inbox != 0 { // ByInbox lists an inbox lead
		return nil
	}
	for _, inbox := range r.FormInboxesOf(c) {
		keys = append(keys, PhaseKey{uint32(inbox), c.phase(), c.Handle})
	}
	return keys
}
