package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutInactiveRetention sets when inactive conversations are closed and inactive contacts are deleted.
//
// See sweepInactive.
type PutInactiveRetention struct {
	// After how many days without an event a conversation or lead is closed, from 7 to 36500; null
	// means never. One that is snoozed, or on which a rule is running, is not closed.
	ConversationDays uint32 `json:"conversation_days" cbor:"1,keyasint,omitempty"`
	// After how many days without activity a contact is deleted, from 7 to 36500; null means never.
	// A contact stays while it is blocked, or while a conversation or an event about it is retained.
	ContactDays uint32 `json:"contact_days" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutInactiveRetention) Validate() error {
	var check store.Validator
	checkRetentionDays(&check, "/conversation_days", c.ConversationDays)
	checkRetentionDays(&check, "/contact_days", c.ContactDays)
	return check.Err()
}

func (PutInactiveRetention) isAllowed(*Tx, store.Agent) bool { return false }

func (PutInactiveRetention) target(s *store.State) Target {
	revision := s.Settings.Inactive.Revision
	return Target{"inactive retention", "days", revision > 0, revision, true}
}

func (c PutInactiveRetention) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Inactive
	if old.ConversationDays != c.ConversationDays || old.ContactDays != c.ContactDays {
		tx.Settings.Inactive = store.InactiveRetention{ConversationDays: c.ConversationDays, ContactDays: c.ContactDays, Revision: tx.Seq}
		tx.InactiveSweep.StartStage(stageUnassigned, tx.NowMs)
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Inactive.Revision != 0}, nil
}

// Retention is how an operator frees disk space and memory.

func (PutRetention) allowedOnLowDisk()         {}
func (ForgetArchived) allowedOnLowDisk()       {}
func (PutHistoryRetention) allowedOnLowDisk()  {}
func (PutInactiveRetention) allowedOnLowDisk() {}

// The stages of a sweep. Unassigned conversations go first, because a slot that a closing frees would
// otherwise spend a turn on one of them.
const (
	stageUnassigned = iota
	stageAssigned
	stageContacts
	stageCount
)

const (
	// sweepRowsPerEntry is how many rows one entry examines. An inactive one counts as sweepInactiveRows.
	sweepRowsPerEntry = 512
	sweepInactiveRows = sweepRowsPerEntry / retentionBatchSize

	// InactivityPrincipal is the actor that closes inactive conversations.
	InactivityPrincipal = "system:inactivity"
)

// sweepInactive runs the next batch of the daily sweep, if it is due. A sweep needs no index by
// inactivity, which every message would have to update.
func (tx *Tx) sweepInactive() {
	if due, ok := tx.State.NextInactiveSweep(); !ok || due > tx.NowMs {
		return
	}
	sweep := &tx.InactiveSweep
	for rows := 0; rows < sweepRowsPerEntry && tx.steps > 0; {
		step := tx.sweepNextConversation
		if sweep.Stage == stageContacts {
			step = tx.sweepNextContact
		}
		cost, more := step()
		rows += cost
		if !more {
			sweep.StartStage(sweep.Stage+1, tx.NowMs)
		}
		if sweep.Stage == stageCount {
			sweep.StartStage(stageUnassigned, tx.NowMs+store.DayMs)
			return
		}
	}
	sweep.NextMs = tx.NowMs + retentionPauseMs
}

// sweepNextConversation closes the next unclosed conversation if it is inactive and belongs to the stage.
func (tx *Tx) sweepNextConversation() (cost int, more bool) {
	sweep, days := &tx.InactiveSweep, tx.Settings.Inactive.ConversationDays
	next, ok := tx.Conversations.Live.Next(store.ContactInboxKey{Contact: sweep.Contact, Inbox: sweep.Inbox, Handle: sweep.Conversation})
	inboxesClose := sweep.Stage == stageAssigned && tx.Inboxes.ClosesInactive()
	if !ok || days == 0 && !inboxesClose {
		return 0, false
	}
	sweep.Contact, sweep.Inbox, sweep.Conversation = next.Contact, next.Inbox, next.Handle+1
	row := tx.Conversations.Find(next.Handle)
	isOld := hasElapsed(tx.State, row.ActivityMs(), days) || hasElapsed(tx.State, row.ActivityMs(), closeInactiveDaysOf(tx.State, row))
	if sweep.Stage == stageUnassigned && row.Assignment.Assignee != 0 || !isOld {
		return 1, true
	}
	switch {
	case IsConversationInactive(tx.State, row, days):
		tx.closeInactive(*row)
	case isClosedByInbox(tx.State, row):
		tx.closeInactive(*row)
		return sweepRowsPerEntry / inboxClosingsPerEntry, true
	}
	return sweepInactiveRows, true
}

func hasElapsed(s *store.State, sinceMs int64, days uint32) bool {
	return days != 0 && sinceMs+int64(days)*store.DayMs <= s.NowMs
}

// IsConversationInactive reports whether a period of days would close c now.
func IsConversationInactive(s *store.State, c *store.Conversation, days uint32) bool {
	if c.Status == store.StatusClosed || c.Status == store.StatusSnoozed || !hasElapsed(s, c.ActivityMs(), days) || hasRun(s, c.Handle) {
		return false
	}
	if latestMs, ok := s.Records.TimeUpperBound(c.Latest); ok && hasElapsed(s, latestMs, days) {
		return true
	}
	if newest, retained := s.Records.At(c.Latest); retained {
		return hasElapsed(s, newest.TimeMs, days)
	}
	return hasElapsed(s, s.Activity.OfContact(c.Contact).WorkedMs, days)
}

// closeInactive closes c and records that as a request, so that a simulation replays it.
func (tx *Tx) closeInactive(c store.Conversation) {
	tx.spendBudgetStep()
	tx.beginTimerWork()
	tx.actor = InactivityPrincipal
	command := CloseConversation{c.ID}
	tx.request = pendingRequest{kindOf(command), command}
	tx.closeAsSideEffect(c)
	tx.finishUnitOfWork()
	tx.runRules()
	tx.InactiveSweep.ClosedConversations++
}

func (tx *Tx) isClosingInactive() bool {
	return tx.actor == InactivityPrincipal && tx.Has(feature.InactiveRetention)
}
