package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutRetention{90, ArchiveNone}, ForgetArchived{[]ArchivedConversation{{1, 2, 3}}})
	laterRows["retention"] = store.Retention{ClosedDays: 90, Revision: 3, Archived: false}
	laterRows["retention, with copies"] = store.Retention{ClosedDays: 90, Revision: 3, Archived: true}
	laterRows["leaving"] = store.Leaving{Ms: 1, Handle: 2, NextMs: 3, Left: 4}
	laterRows["traces"] = store.Tombstone{Handle: 1, ID: "c1", Inbox: 2, Contact: 3, Team: 4, Assignee: 5, Lead: true, Latest: 6}
	laterRows["last assignees"] = store.LastAssignee{Contact: 1, Inbox: 2, Agent: 3}
}

// setRetentionDays says how long closed conversations are kept.
func (l *harness) setRetentionDays(days uint32) {
	l.mustApply(PutRetention{ClosedDays: days, Archive: ArchiveNone})
}

// runRetentionRound applies entries when they are due, until a round of forgetting is over.
func (l *harness) runRetentionRound() (entries int) {
	l.t.Helper()
	for {
		l.apply()
		entries++
		next := l.state.Leaving.NextMs
		if l.state.Leaving.Handle == 0 {
			return entries
		}
		if due, ok := l.state.NextDue(); !ok || due > next || next != l.nowMs+retentionPauseMs {
			l.t.Fatalf("the next entry is due at %d, %v, and the round goes on at %d; it is %d", due, ok, next, l.nowMs)
		}
		l.nowMs = next
	}
}

// conversationIDs returns what there is of some prefix.
func (l *harness) conversationIDs(prefix string) (ids []string) {
	for c := range l.state.Conversations.FromID(store.ConversationID(prefix)) {
		if strings.HasPrefix(string(c.ID), prefix) {
			ids = append(ids, string(c.ID))
		}
	}
	return ids
}

func TestPutRetention(t *testing.T) {
	l := newHarness(t)
	for fieldError, c := range map[string]PutRetention{
		"closed_days: 6 is out of range; it must be from 7 to 36500": {6, ArchiveNone},
		"closed_days: 36501 is out of range":                         {36501, ArchiveNone},
		"archive: \"later\"":                                         {7, "later"},
	} {
		if err := c.Check(); err == nil || !strings.Contains(err.Error(), fieldError) {
			t.Errorf("%+v: %v, want %s", c, err, fieldError)
		}
	}
	l.setRetentionDays(7)
	put := l.state.Settings.Retention
	l.setRetentionDays(7)
	if again := l.state.Settings.Retention; again != put || put.Revision == 0 {
		t.Errorf("put twice: %+v, and it was %+v", again, put)
	}
	l.mustApply(PutRetention{})
	if _, due := store.LeavingDue(l.state); due || l.state.Settings.Retention.ClosedDays != 0 {
		t.Error("they are kept for ever, and an entry is due for them")
	}
}

// TestClosedConversationsExpire: those without activity for long enough go, the oldest first and
// a few in each entry; what is not closed stays, however old it is.
func TestClosedConversationsExpire(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0), openCommand("open"), openCommand("snoozed"), SnoozeConversation{"snoozed", "2027-12-01T00:00:00Z", nil})
	const many = 3 * retentionBatchSize
	closeAll := func(prefix string, n int) {
		l.mustApplyAll(openCommands(prefix, n))
		for i := range n {
			l.mustApply(CloseConversation{store.ConversationID(fmt.Sprintf("%s%04d", prefix, i))})
		}
	}
	closeAll("old", many)
	l.nowMs += store.DayMs
	closeAll("new", 2)
	l.mustApply(CloseConversation{"snoozed"}, ReopenConversation{"snoozed"})

	l.nowMs += 7*store.DayMs - store.DayMs - 1
	l.setRetentionDays(7)
	if l.runRetentionRound(); len(l.conversationIDs("old")) != many {
		t.Fatal("some went a moment too early")
	}
	l.nowMs = l.state.Leaving.NextMs
	l.apply()
	if left := l.conversationIDs("old"); len(left) <= many-retentionBatchSize-1 || len(left) == many || left[len(left)-1] != fmt.Sprintf("old%04d", many-1) {
		t.Fatalf("one entry left %d of %d", len(left), many)
	}
	copied, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state)))
	if err != nil {
		t.Fatal(err)
	}
	if entries := l.runRetentionRound(); entries < 2 || len(l.conversationIDs("old")) != 0 || len(l.conversationIDs("new")) != 2 || l.state.Leaving.Left != many {
		t.Fatalf("%d entries left %v, and %v", entries, l.conversationIDs("old"), l.conversationIDs("new"))
	}
	l.conversation("open")
	l.conversation("snoozed")
	if kept, made := dumpDerivedState(l.state), dumpDerivedState(roundTripSnapshot(t, l.state)); kept != made {
		t.Fatalf("the indexes have drifted:\n%s", firstDifference(kept, made))
	}

	l.state = copied // in the middle of the round: a restored node goes on there
	if l.runRetentionRound(); len(l.conversationIDs("old")) != 0 || l.state.Leaving.Left != many {
		t.Errorf("behind the snapshot %d are left", len(l.conversationIDs("old")))
	}
}

func roundTripSnapshot(t *testing.T, s *store.State) *store.State {
	t.Helper()
	restored, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, s)))
	if err != nil {
		t.Fatal(err)
	}
	return restored
}

// TestCustomerReturnsAfterRetentionDeletion: a customer whose conversation was forgotten meets whoever had it, by a new
// message or by one to the old conversation; everybody else is told that it has left, but for those
// who could never see it.
func TestCustomerReturnsAfterRetentionDeletion(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(3, store.RotationSettings{})
	l.mustApply(setAvailable(0), setAvailable(1), setAvailable(2),
		PutInbox{ID: "i", Name: "I", Access: []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}}, Assignment: InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true}},
		openCommand("c"), AssignConversation{Conversation: "c", Agent: agentID(1)}, CloseConversation{"c"})
	had := l.conversation("c").Assignment.Assignee
	decided, _ := l.state.Records.At(l.conversation("c").Decided)
	l.setRetentionDays(7)
	l.nowMs += 8 * store.DayMs
	l.runRetentionRound()

	if row, ever := store.EverConversation(l.state, decided.Conversation); !ever || row.ID != "c" || row.Assignment.Assignee != had {
		t.Fatalf("what is left of it: %+v", row)
	}
	for _, c := range []Command{ReopenConversation{"c"}, UndoDecision{Decision: decided.ID.String()},
		AddMessage{Conversation: "c", ID: "m0", Direction: "outbound", MintedID: "m0"}, AddMessage{Conversation: "c", ID: "m0", Automatic: true, MintedID: "m0"}} {
		if r := l.mustReject(c); r.Reason != store.NotFound || !strings.Contains(r.Detail, "deleted under the retention policy") {
			t.Errorf("%+v: %+v", c, r)
		}
	}
	stranger, _ := l.state.Agents.ByID(agentID(2))
	if r := rejectHiddenConversation(l.state, stranger, ReopenConversation{"c"}); r == nil || r.Detail != `there is no conversation "c"` {
		t.Errorf("who may not see the inbox is told %+v", r)
	}
	l.mustApply(AddMessage{Conversation: "c", ID: "m1", MintedID: "next"})
	if next := l.conversation("next"); next.Assignment.Assignee != had {
		t.Errorf("the next one is with %d, want %d", next.Assignment.Assignee, had)
	}
	l.mustApply(CloseConversation{"next"}, openCommand("c")) // the id names a new one now
	if again := l.conversation("c"); again.Status != store.StatusOpen || again.Assignment.Assignee != had {
		t.Errorf("opened again by its id: %+v", again)
	}
	l.mustApply(PutContact{ID: "q", Name: "Q"}, MergeContacts{Contact: "q", From: "p"})
	into, _ := l.state.Contacts.ByID("q")
	if row, kept := l.state.LastAssignees.Of(into.Handle, l.conversation("c").Inbox); !kept || row.Agent != had || l.state.LastAssignees.Len() != 1 {
		t.Errorf("merged: %+v, %d rows", row, l.state.LastAssignees.Len())
	}
	if l.mustApply(EraseContact{"q"}); l.state.LastAssignees.Len() != 0 {
		t.Error("who had the conversations of an erased contact is still known")
	}
}

// TestTombstonesExpire: a trace goes with the last record that names its conversation.
func TestTombstonesExpire(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.state.Settings.RecordBytes = 2 * store.SegmentBytes
	l.mustApply(openCommand("c"), CloseConversation{"c"})
	l.setRetentionDays(7)
	l.nowMs += 8 * store.DayMs
	l.runRetentionRound()
	if l.state.Tombstones.Len() != 1 {
		t.Fatalf("%d traces", l.state.Tombstones.Len())
	}
	l.fillSegments(4)
	l.nowMs += store.KeyLifeMs + 1
	l.expireKeys()
	if l.state.Forgotten.Segments == 0 || l.state.Tombstones.Len() != 0 {
		t.Fatalf("%d segments are forgotten, and %d traces are left", l.state.Forgotten.Segments, l.state.Tombstones.Len())
	}
	if _, ever := EverConversationByID(l.state, "c"); ever {
		t.Error("it is known without a trace")
	}
}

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
