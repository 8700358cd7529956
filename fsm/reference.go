package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// mayKeepReference reports whether an edit may keep a reference that has become invalid, because the resource already holds it.
// Otherwise a deleted owner would block every edit of their contacts.
func mayKeepReference[H ~uint32](s *store.State, invalid H, held ...H) bool {
	return slices.Contains(held, invalid) && s.Has(feature.HeldReferencesStay)
}

// findReferencedInbox returns the inbox that a setting names, which may be a deleted one among held.
func findReferencedInbox(s *store.State, id store.InboxID, held ...store.InboxHandle) (store.Inbox, bool) {
	inbox, ever := s.Inboxes.ByIDIncludingRemoved(id)
	if inbox.Removed && !mayKeepReference(s, inbox.Handle, held...) {
		return store.Inbox{}, false
	}
	return inbox, ever
}
