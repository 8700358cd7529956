package explain

import "github.com/rondohq/rondo/fsm/store"

// DescribeJunk says that a conversation was marked as junk, and what that has done to its contact.
func DescribeJunk(state *store.State, mark store.JunkMark) string {
	text := "Marked as junk."
	if owner, found := state.Agents.Get(mark.Owner); found {
		text += " " + isolateBidi(owner.Name) + " was removed as the contact's owner."
	}
	if mark.HasBlocked {
		text += " The contact was blocked."
	}
	return text
}
