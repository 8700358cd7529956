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

// RecordedJunkMark returns what the command of rec has done to the contact. The stored mark is gone after an undo.
func RecordedJunkMark(state *store.State, rec store.Record) (mark store.JunkMark) {
	contact := store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(rec.Contact)}
	after, _ := state.Revisions.CurrentAt(contact, rec.Seq)
	before, isKept := state.Revisions.CurrentAt(contact, rec.Seq-1)
	if !isKept {
		return mark
	}
	was, _ := store.DecodeRevisionRow[store.Contact](before)
	now, _ := store.DecodeRevisionRow[store.Contact](after)
	if now.Owner == 0 {
		mark.Owner = was.Owner
	}
	mark.HasBlocked = now.Blocked && !was.Blocked
	return mark
}

func (s explainer) undoesJunk() bool {
	return s.rec.Event == store.ConversationReopened && s.rec.FromMs != 0
}
