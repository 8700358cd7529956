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
	laterRows["retention"] = store.ConversationRetention{ClosedDays: 90, Revision: 3, Archived: false}
	laterRows["retention, with copies"] = store.ConversationRetention{ClosedDays: 90, Revision: 3, Archived: true}
	laterRows["leaving"] = store.RetentionProgress{Ms: 1, Handle: 2, NextMs: 3, DeletedCount: 4}
	laterRows["traces"] = store.Tombstone{Handle: 1, ID: "c1", Inbox: 2, Contact: 3, Team: 4, Assignee: 5, Lead: true, Latest: 6}
	laterRows["last assignees"] = store.LastAssignee{Contact: 1, Inbox: 2, Agent: 3}
}

// setRetentionDays sets how long closed conversations are kept.
func (h *harness) setRetentionDays(days uint32) {
	h.mustApply(PutRetention{ClosedDays: days, Archive: ArchiveNone})
}

// runRetentionRound applies entries as they become due, until a retention round ends.
func (h *harness) runRetentionRound() (entries int) {
	h.t.Helper()
	for {
		h.apply()
		entries++
		next := h.state.RetentionProgress.NextMs
		if h.state.RetentionProgress.Handle == 0 {
			return entries
		}
		if due, ok := h.state.NextDueTime(); !ok || due > next || next != h.nowMs+retentionPauseMs {
			h.t.Fatalf("the next entry is due at %d, %v, and the round goes on at %d; it is %d", due, ok, next, h.nowMs)
		}
		h.nowMs = next
	}
}

// conversationIDs returns the conversation ids that start with prefix.
func (h *harness) conversationIDs(prefix string) (ids []string) {
	for c := range h.state.Conversations.AscendByID(store.ConversationID(prefix)) {
		if strings.HasPrefix(string(c.ID), prefix) {
			ids = append(ids, string(c.ID))
		}
	}
	return ids
}

func TestPutRetention(t *testing.T) {
	h := newHarness(t)
	for fieldError, c := range map[string]PutRetention{
		"closed_days: 6 is out of range; it must be from 7 to 36500": {6, ArchiveNone},
		"closed_days: 36501 is out of range":                         {36501, ArchiveNone},
		"archive: \"later\"":                                         {7, "later"},
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), fieldError) {
			t.Errorf("%+v: %v, want %s", c, err, fieldError)
		}
	}
	h.setRetentionDays(7)
	put := h.state.Settings.Retention
	h.setRetentionDays(7)
	if again := h.state.Settings.Retention; again != put || put.Revision == 0 {
		t.Errorf("put twice: %+v, and it was %+v", again, put)
	}
	h.mustApply(PutRetention{})
	if _, due := h.state.NextConversationRetentionRun(); due || h.state.Settings.Retention.ClosedDays != 0 {
		t.Error("they are kept for ever, and an entry is due for them")
	}
}

// TestClosedConversationsExpire checks that closed conversations that were inactive long enough are deleted,
// oldest first and in batches. Conversations that are not closed are kept regardless of age.
func TestClosedConversationsExpire(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), openCommand("open"), openCommand("snoozed"), SnoozeConversation{"snoozed", "2027-12-01T00:00:00Z", nil})
	const many = 3 * retentionBatchSize
	closeAll := func(prefix string, n int) {
		h.mustApplyAll(openCommands(prefix, n))
		for i := range n {
			h.mustApply(CloseConversation{store.ConversationID(fmt.Sprintf("%s%04d", prefix, i))})
		}
	}
	closeAll("old", many)
	h.nowMs += store.DayMs
	closeAll("new", 2)
	h.mustApply(CloseConversation{"snoozed"}, ReopenConversation{"snoozed"})

	h.nowMs += 7*store.DayMs - store.DayMs - 1
	h.setRetentionDays(7)
	if h.runRetentionRound(); len(h.conversationIDs("old")) != many {
		t.Fatal("some went a moment too early")
	}
	h.nowMs = h.state.RetentionProgress.NextMs
	h.apply()
	if left := h.conversationIDs("old"); len(left) <= many-retentionBatchSize-1 || len(left) == many || left[len(left)-1] != fmt.Sprintf("old%04d", many-1) {
		t.Fatalf("one entry left %d of %d", len(left), many)
	}
	copied, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, h.state)))
	if err != nil {
		t.Fatal(err)
	}
	if entries := h.runRetentionRound(); entries < 2 || len(h.conversationIDs("old")) != 0 || len(h.conversationIDs("new")) != 2 || h.state.RetentionProgress.DeletedCount != many {
		t.Fatalf("%d entries left %v, and %v", entries, h.conversationIDs("old"), h.conversationIDs("new"))
	}
	h.conversation("open")
	h.conversation("snoozed")
	if kept, made := dumpDerivedState(h.state), dumpDerivedState(roundTripSnapshot(t, h.state)); kept != made {
		t.Fatalf("the indexes have drifted:\n%s", firstDifference(kept, made))
	}

	h.state = copied // a node restored in the middle of the round continues it
	if h.runRetentionRound(); len(h.conversationIDs("old")) != 0 || h.state.RetentionProgress.DeletedCount != many {
		t.Errorf("behind the snapshot %d are left", len(h.conversationIDs("old")))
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

// TestCustomerReturnsAfterRetentionDeletion checks that a customer whose conversation was deleted gets its
// last assignee, by a new message or one to the old id. Other requests learn that it was deleted, unless the
// caller never had access to it.
func TestCustomerReturnsAfterRetentionDeletion(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(3, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1), setAvailable(2),
		PutInbox{ID: "i", Name: "I", Access: []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}}, Assignment: InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true}},
		openCommand("c"), AssignConversation{Conversation: "c", Agent: agentID(1)}, CloseConversation{"c"})
	had := h.conversation("c").Assignment.Assignee
	decided, _ := h.state.Records.At(h.conversation("c").LastDecision)
	h.setRetentionDays(7)
	h.nowMs += 8 * store.DayMs
	h.runRetentionRound()

	if row, ever := h.state.ConversationIncludingDeleted(decided.Conversation); !ever || row.ID != "c" || row.Assignment.Assignee != had {
		t.Fatalf("what is left of it: %+v", row)
	}
	for _, c := range []Command{ReopenConversation{"c"}, UndoDecision{Decision: decided.ID.String()},
		AddMessage{Conversation: "c", ID: "m0", Direction: "outbound", MintedID: "m0"}, AddMessage{Conversation: "c", ID: "m0", Automatic: true, MintedID: "m0"}} {
		if r := h.mustReject(c); r.Reason != store.NotFound || !strings.Contains(r.Detail, "deleted under the retention policy") {
			t.Errorf("%+v: %+v", c, r)
		}
	}
	stranger, _ := h.state.Agents.ByID(agentID(2))
	if r := rejectHiddenConversation(h.state, stranger, ReopenConversation{"c"}); r == nil || r.Detail != `there is no conversation "c"` {
		t.Errorf("who may not see the inbox is told %+v", r)
	}
	h.mustApply(AddMessage{Conversation: "c", ID: "m1", MintedID: "next"})
	if next := h.conversation("next"); next.Assignment.Assignee != had {
		t.Errorf("the next one is with %d, want %d", next.Assignment.Assignee, had)
	}
	h.mustApply(CloseConversation{"next"}, openCommand("c")) // the id now names a new conversation
	if again := h.conversation("c"); again.Status != store.StatusOpen || again.Assignment.Assignee != had {
		t.Errorf("opened again by its id: %+v", again)
	}
	h.mustApply(PutContact{ID: "q", Name: "Q"}, MergeContacts{Contact: "q", From: "p"})
	into, _ := h.state.Contacts.ByID("q")
	if row, kept := h.state.LastAssignees.Lookup(into.Handle, h.conversation("c").Inbox); !kept || row.Agent != had || h.state.LastAssignees.Len() != 1 {
		t.Errorf("merged: %+v, %d rows", row, h.state.LastAssignees.Len())
	}
	if h.mustApply(EraseContact{"q"}); h.state.LastAssignees.Len() != 0 {
		t.Error("who had the conversations of an erased contact is still known")
	}
}

// TestTombstonesExpire checks that a tombstone is deleted with the last record of its conversation.
func TestTombstonesExpire(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.state.Settings.RecordBytes = 2 * store.SegmentBytes
	h.mustApply(openCommand("c"), CloseConversation{"c"})
	h.setRetentionDays(7)
	h.nowMs += 8 * store.DayMs
	h.runRetentionRound()
	if h.state.Tombstones.Len() != 1 {
		t.Fatalf("%d traces", h.state.Tombstones.Len())
	}
	h.fillSegments(4)
	h.nowMs += store.KeyLifetimeMs + 1
	h.expireKeys()
	if h.state.Deleted.Segments == 0 || h.state.Tombstones.Len() != 0 {
		t.Fatalf("%d segments are forgotten, and %d traces are left", h.state.Deleted.Segments, h.state.Tombstones.Len())
	}
	if _, ever := ConversationOrTombstoneByID(h.state, "c"); ever {
		t.Error("it is known without a trace")
	}
}

// deletableIDs returns the conversations that retention may delete now, in deletion order.
func deletableIDs(s *store.State) (ids []store.ConversationID) {
	for c := range DeletableConversations(s) {
		ids = append(ids, c.ID)
	}
	return ids
}

// TestDeleteArchivedConversations checks that with archiving on, nothing is deleted automatically. An
// archived conversation is deleted only if it is unchanged and still deletable.
func TestDeleteArchivedConversations(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	for _, id := range []store.ConversationID{"open", "b", "a", "tagged", "noted", "young"} {
		if h.nowMs++; id == "young" {
			h.nowMs += store.DayMs
		}
		if h.mustApply(openCommand(string(id))); id != "open" {
			h.mustApply(CloseConversation{id})
		}
	}
	h.mustApply(PutRetention{ClosedDays: 7})
	if kept := h.state.Settings.Retention; !kept.Archived {
		t.Fatalf("copies are not meant when nothing is said: %+v", kept)
	}
	if _, due := h.state.NextConversationRetentionRun(); due {
		t.Error("an entry is due for what the leader has to copy first")
	}
	h.nowMs += 7*store.DayMs - 1
	h.apply()
	if ids := deletableIDs(h.state); !slices.Equal(ids, []store.ConversationID{"b", "a", "tagged", "noted"}) || h.state.RetentionProgress.DeletedCount != 0 {
		t.Fatalf("%q may leave, and %d have left", ids, h.state.RetentionProgress.DeletedCount)
	}

	copied := func() (c ForgetArchived) {
		for row := range h.state.Conversations.All() {
			c.Conversations = append(c.Conversations, ArchivedVersionOf(row))
		}
		return c
	}
	before := copied()
	h.mustApply(PutTag{"tagged", "vip"}, NoteConversation{Conversation: "noted", Note: "n1"}, PutRetention{})
	if h.mustApply(before); h.state.Conversations.Len() != 6 {
		t.Fatal("some were forgotten while all are to be kept for ever")
	}
	h.mustApply(PutRetention{ClosedDays: 7}, before, before)
	if ids := deletableIDs(h.state); !slices.Equal(ids, []store.ConversationID{"tagged", "noted"}) || h.state.RetentionProgress.DeletedCount != 2 || h.state.Conversations.Len() != 4 {
		t.Fatalf("%q are left that may leave, %d have left, and %d are there", ids, h.state.RetentionProgress.DeletedCount, h.state.Conversations.Len())
	}
	h.mustApply(copied())
	if ids := deletableIDs(h.state); len(ids) != 0 || h.state.Conversations.Len() != 2 {
		t.Errorf("copied again: %q are left, and %d are there", ids, h.state.Conversations.Len())
	}
	if r := (ForgetArchived{make([]ArchivedConversation, MaxArchived+1)}).Validate(); r == nil {
		t.Error("an entry takes more than it has time for")
	}
}
