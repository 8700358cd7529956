package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// deletableIDs returns what may be forgotten now, in its order.
func deletableIDs(s *store.State) (ids []store.ConversationID) {
	for c := range Leavers(s) {
		ids = append(ids, c.ID)
	}
	return ids
}

// TestForgetArchived: where copies are to be kept, nothing goes by itself, and of what was copied
// goes what has not changed since and may still leave.
func TestForgetArchived(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	for _, id := range []store.ConversationID{"open", "b", "a", "tagged", "noted", "young"} {
		if l.nowMs++; id == "young" {
			l.nowMs += store.DayMs
		}
		if l.mustApply(openCommand(string(id))); id != "open" {
			l.mustApply(CloseConversation{id})
		}
	}
	l.mustApply(PutRetention{ClosedDays: 7})
	if kept := l.state.Settings.Retention; !kept.Archived {
		t.Fatalf("copies are not meant when nothing is said: %+v", kept)
	}
	if _, due := store.LeavingDue(l.state); due {
		t.Error("an entry is due for what the leader has to copy first")
	}
	l.nowMs += 7*store.DayMs - 1
	l.apply()
	if ids := deletableIDs(l.state); !slices.Equal(ids, []store.ConversationID{"b", "a", "tagged", "noted"}) || l.state.Leaving.Left != 0 {
		t.Fatalf("%q may leave, and %d have left", ids, l.state.Leaving.Left)
	}

	copied := func() (c ForgetArchived) {
		for row := range l.state.Conversations.All() {
			c.Conversations = append(c.Conversations, Archived(row))
		}
		return c
	}
	before := copied()
	l.mustApply(PutTag{"tagged", "vip"}, NoteConversation{Conversation: "noted", Note: "n1"}, PutRetention{})
	if l.mustApply(before); l.state.Conversations.Len() != 6 {
		t.Fatal("some were forgotten while all are to be kept for ever")
	}
	l.mustApply(PutRetention{ClosedDays: 7}, before, before)
	if ids := deletableIDs(l.state); !slices.Equal(ids, []store.ConversationID{"tagged", "noted"}) || l.state.Leaving.Left != 2 || l.state.Conversations.Len() != 4 {
		t.Fatalf("%q are left that may leave, %d have left, and %d are there", ids, l.state.Leaving.Left, l.state.Conversations.Len())
	}
	l.mustApply(copied())
	if ids := deletableIDs(l.state); len(ids) != 0 || l.state.Conversations.Len() != 2 {
		t.Errorf("copied again: %q are left, and %d are there", ids, l.state.Conversations.Len())
	}
	if r := (ForgetArchived{make([]ArchivedConversation, MaxArchived+1)}).Check(); r == nil {
		t.Error("an entry takes more than it has time for")
	}
}
