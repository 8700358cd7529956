package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// accessOfRestoredInbox returns the access list of an inbox that takes the id of a deleted one, and thereby its conversations.
//
// Invariant: the creation shows those conversations to nobody new. Widening the list takes a request of its own.
func accessOfRestoredInbox(s *store.State, deleted store.Inbox, requested store.Roster) (store.Roster, error) {
	former := deleted.People.Access
	if len(former) == 0 || !s.HasConversationsIn(deleted.Handle) {
		return requested, nil
	}
	isNew := func(entry store.RosterEntry) bool { return !slices.Contains(former, entry) }
	if slices.ContainsFunc(requested, isNew) {
		return nil, store.Reject(store.IDTaken, "the id %q belongs to a deleted inbox, whose conversations this access list would show to "+
			"more people; choose another id, or omit access to restore the inbox with its former list", deleted.ID)
	}
	if len(requested) > 0 {
		return requested, nil
	}
	remaining := slices.DeleteFunc(slices.Clone(former), func(entry store.RosterEntry) bool {
		_, isAgent := s.Agents.GetUnlessRemoved(entry.Agent)
		_, isGroup := s.Groups.GetUnlessRemoved(entry.Group)
		return !isAgent && !isGroup
	})
	if len(remaining) == 0 {
		return former[:1:1], nil // an empty list would allow everyone
	}
	return remaining, nil
}
