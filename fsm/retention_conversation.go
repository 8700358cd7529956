package fsm

import (
	"iter"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Bounds of the retention period of closed conversations, in days. The minimum covers the week
// in which a message reopens a conversation by default, and the day in which a request can
// be retried by idempotency key.
const (
	MinClosedDays = DefaultReopenMs / store.DayMs
	MaxClosedDays = 36500
)

// Where closed conversations are archived before deletion.
const (
	ArchiveBackups = "backups" // at the backup destinations; the default
	ArchiveNone    = "none"    // not archived
)

// PutRetention sets how long closed conversations are kept. Older ones are deleted.
//
// See deleteExpiredConversations.
type PutRetention struct {
	// How many days a closed conversation is kept after its last activity, from 7 to 36500. If
	// null, closed conversations are kept forever.
	ClosedDays uint32 `json:"closed_days" cbor:"1,keyasint,omitempty"`
	// With `backups` (the default), a conversation is deleted only after a copy is stored at every
	// destination in `backup.to`. With `none`, no copy is kept.
	Archive string `json:"archive" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutRetention) Validate() error {
	var check store.Validator
	checkRetentionDays(&check, "/closed_days", c.ClosedDays)
	check.CheckOneOf("/archive", c.Archive, ArchiveBackups, ArchiveNone)
	return check.Err()
}

func checkRetentionDays(check *store.Validator, pointer string, days uint32) {
	if days != 0 && (days < MinClosedDays || days > MaxClosedDays) {
		check.Add(pointer, "out_of_range", "%d is out of range; it must be from %d to %d days, or null for no time limit",
			days, MinClosedDays, MaxClosedDays)
	}
}

// Archives reports whether conversations are archived before deletion.
func (c PutRetention) Archives() bool { return c.ClosedDays != 0 && c.Archive != ArchiveNone }

func (PutRetention) isAllowed(*Tx, store.Agent) bool { return false }

func (c PutRetention) target(s *store.State) Target {
	return Target{"retention", "closed_days", s.Settings.Retention.Revision > 0, s.Settings.Retention.Revision, true}
}

func (c PutRetention) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Retention
	if old.ClosedDays != c.ClosedDays || old.Archived != c.Archives() {
		tx.Settings.Retention = store.ConversationRetention{ClosedDays: c.ClosedDays, Revision: tx.Seq, Archived: c.Archives()}
		tx.RetentionProgress = store.RetentionProgress{DeletedCount: tx.RetentionProgress.DeletedCount} // start the next sweep immediately
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Retention.Revision != 0}, nil
}

// Closed conversations are kept for the period in Settings.Retention and deleted in order of
// last activity. If they are archived, the leader writes the archive and then proposes the
// deletion (see ForgetArchived). Otherwise Apply deletes them in rounds. A round covers all
// expired conversations, a few per entry. The next round starts when more have expired, at least
// an hour later.
//
// A deleted conversation leaves a tombstone and its last assignee.

const (
	// retentionBatchSize is how many conversations one entry examines, so that it takes no longer than
	// other entries. retentionPauseMs is the pause before the next batch, which leaves room for
	// commands. This work does not use the entry's steps, because that would delay queues.
	retentionBatchSize = 64
	retentionPauseMs   = 20

	// Bounds on the time between rounds.
	minRoundMs = 3600 * 1000
	maxRoundMs = store.DayMs
)

// deleteExpiredConversations runs the next batch of a round, if it is due.
func (tx *Tx) deleteExpiredConversations() {
	if due, ok := tx.State.NextConversationRetentionRun(); !ok || due > tx.NowMs {
		return
	}
	lifeMs := tx.Settings.Retention.LifetimeMs()
	for range retentionBatchSize {
		next, ok := tx.Conversations.ByActivity.Next(store.ActivityKey{Ms: tx.RetentionProgress.Ms, Handle: tx.RetentionProgress.Handle + 1})
		ok = ok && next.Team == 0 && !next.Assigned
		if !ok || next.Ms+lifeMs > tx.NowMs {
			due := tx.NowMs + maxRoundMs
			if ok {
				due = min(due, next.Ms+lifeMs)
			}
			tx.RetentionProgress = store.RetentionProgress{NextMs: max(due, tx.NowMs+minRoundMs), DeletedCount: tx.RetentionProgress.DeletedCount}
			return
		}
		tx.RetentionProgress.Ms, tx.RetentionProgress.Handle = next.Ms, next.Handle
		if row, _ := tx.Conversations.Get(next.Handle); isDeletable(tx.State, row) {
			tx.deleteConversation(row)
		}
	}
	tx.RetentionProgress.NextMs = tx.NowMs + retentionPauseMs
}

// DeletableConversations yields the conversations that can be deleted now, least recently active first.
func DeletableConversations(s *store.State) iter.Seq[store.Conversation] {
	return ConversationsDeletableUnder(s, s.Settings.Retention)
}

// ConversationsDeletableUnder is DeletableConversations for a retention period that need not be in effect.
func ConversationsDeletableUnder(s *store.State, retention store.ConversationRetention) iter.Seq[store.Conversation] {
	return func(yield func(store.Conversation) bool) {
		if retention.ClosedDays == 0 {
			return
		}
		for at := range s.Conversations.ByActivity.From(store.ActivityKey{}) {
			if at.Team != 0 || at.Assigned || at.Ms+retention.LifetimeMs() > s.NowMs {
				return
			}
			if row, _ := s.Conversations.Get(at.Handle); isDeletable(s, row) && !yield(row) {
				return
			}
		}
	}
}

// isDeletable reports whether c is closed, no run refers to it, and no webhook has yet to receive its answers.
func isDeletable(s *store.State, c store.Conversation) bool {
	if c.Status != store.StatusClosed || hasRun(s, c.Handle) {
		return false
	}
	return !c.Lead || !slices.ContainsFunc(s.Submissions.OfLead(c.Handle), func(row store.Submission) bool {
		return len(undeliveredEventsWith(s, row)) > 0
	})
}

func hasRun(s *store.State, conversation store.ConversationHandle) bool {
	run, ok := s.Runs.ByConversation.Next(store.SubjectRunKey{Conversation: conversation})
	return ok && run.Conversation == conversation
}

// deleteConversation deletes a closed conversation and its dependent rows. Notifications about
// it expire separately.
func (tx *Tx) deleteConversation(c store.Conversation) {
	tx.deleteEndedOffersOf(c.Handle)
	tx.unlinkConversation(c.Handle)
	tx.Submissions.Delete(tx.Submissions.OfLead(c.Handle)...)
	tx.deletePreview(c.Handle)
	tx.MessageHints.Put(store.MessageHints{Conversation: c.Handle})
	tx.saveLastAssignee(c)
	tx.saveConversationActivity(c)
	tx.storeTombstone(c)
	tx.Conversations.Delete(c)
	tx.RetentionProgress.DeletedCount++
}

// MaxArchived limits the conversations in one ForgetArchived, so that its entry is as fast as
// any other.
const MaxArchived = retentionBatchSize

// ForgetArchived deletes conversations that have been archived. The leader proposes it once the
// copies are durable. A conversation that has changed since it was copied, or can no longer be
// deleted, is kept and archived again later, so a late command or a leader change loses no data.
type ForgetArchived struct {
	// The conversations that have been archived.
	Conversations []ArchivedConversation `json:"conversations" cbor:"1,keyasint"`
}

// An ArchivedConversation identifies the version of a conversation that was archived.
type ArchivedConversation struct {
	// The conversation's handle.
	Conversation store.ConversationHandle `json:"conversation" cbor:"1,keyasint"`
	// The conversation's revision when it was archived.
	Revision uint64 `json:"revision" cbor:"2,keyasint"`
	// The position of the conversation's newest record.
	Latest store.RecordPosition `json:"latest" cbor:"3,keyasint"`
}

// ArchivedVersionOf returns the ArchivedConversation for the current version of c.
func ArchivedVersionOf(c store.Conversation) ArchivedConversation {
	return ArchivedConversation{c.Handle, c.Revision, c.Latest}
}

// Validate implements Command.
func (c ForgetArchived) Validate() error {
	var check store.Validator
	if len(c.Conversations) > MaxArchived {
		check.Add("/conversations", "too_many", "%d items, but at most %d are allowed", len(c.Conversations), MaxArchived)
	}
	return check.Err()
}

func (ForgetArchived) isAllowed(*Tx, store.Agent) bool { return false }

func (c ForgetArchived) apply(tx *Tx) (store.Result, error) {
	rule := tx.Settings.Retention
	for _, copied := range c.Conversations {
		row, ok := tx.Conversations.Get(copied.Conversation)
		old := rule.ClosedDays != 0 && row.ActivityMs()+rule.LifetimeMs() <= tx.NowMs
		if ok && old && copied == ArchivedVersionOf(row) && isDeletable(tx.State, row) {
			tx.deleteConversation(row)
		}
	}
	return store.Result{}, nil
}

// storeTombstone stores a tombstone for c if any of its records are still retained.
func (tx *Tx) storeTombstone(c store.Conversation) {
	if c.Latest >= tx.Deleted.FirstRetained() {
		tx.Tombstones.Put(store.Tombstone{
			Handle: c.Handle, ID: c.ID, Inbox: c.Inbox, Contact: c.Contact, Team: c.Assignment.Team, Assignee: c.Assignment.Assignee,
			Lead: c.Lead, Latest: c.Latest, FormInboxes: c.FormInboxes,
		})
	}
}

// expireTombstones deletes the tombstones whose records are all gone. It needs no timer, because
// records are deleted only while an entry is applied.
func (tx *Tx) expireTombstones() {
	for {
		oldest, ok := tx.Tombstones.ByAge.Next(store.TombstoneAgeKey{})
		if !ok || oldest.Latest >= tx.Deleted.FirstRetained() || !tx.spendBudgetStep() {
			return
		}
		tx.Tombstones.Delete(oldest.Handle)
	}
}

// ConversationOrTombstoneByID is like ConversationIncludingDeleted, but looks up an id.
func ConversationOrTombstoneByID(s *store.State, id store.ConversationID) (store.Conversation, bool) {
	if row, ok := s.Conversations.ByID(id); ok {
		return row, true
	}
	trace, left := s.Tombstones.ByID(id)
	return trace.Conversation(), left
}

// ConversationNotFound returns the rejection for a missing conversation, and says so if retention
// deleted it. Callers who may not see the conversation must be rejected earlier; see
// rejectHiddenConversation.
func ConversationNotFound(s *store.State, id store.ConversationID) *store.Rejection {
	if _, left := s.Tombstones.ByID(id); left {
		return store.Reject(store.NotFound, "conversation %q was closed and has been deleted under the retention policy", id)
	}
	return store.Reject(store.NotFound, "there is no conversation %q", id)
}

// saveLastAssignee records the assignee of a conversation that is being deleted, unless that is
// a bot that does not count.
func (tx *Tx) saveLastAssignee(c store.Conversation) {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	if had := c.Assignment.Assignee; c.Inbox != 0 && countsAsLastAssignee(tx.State, inbox, had, 0) {
		tx.LastAssignees.Put(store.LastAssignee{Contact: c.Contact, Inbox: c.Inbox, Agent: had})
	}
}

// mergeLastAssignees moves the LastAssignee rows of from to into. If both have a row for an inbox,
// into's row wins.
func (tx *Tx) mergeLastAssignees(from, into store.ContactHandle) {
	for _, row := range tx.LastAssignees.RemoveOfContact(from) {
		if _, own := tx.LastAssignees.Lookup(into, row.Inbox); !own {
			row.Contact = into
			tx.LastAssignees.Put(row)
		}
	}
}
