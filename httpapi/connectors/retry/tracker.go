// Package retry gives each item of a connector's work its own backoff, and shows the items that
// keep failing to the operator (store.FailedItem).
//
// The work itself is found elsewhere in the state, so backoffs are held in memory. A new leader or
// a changed connector starts with a new Tracker, and therefore retries everything at once.
package retry

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	// ShowAfterAttempts is the number of failed attempts after which an item is shown.
	ShowAfterAttempts = 3

	// FirstBackoff is the wait after a first failure. Each further failure doubles it.
	FirstBackoff = 5 * time.Second
	MaxBackoff   = 5 * time.Minute // the limit of the doubling

	// MaxRequestedWait limits the wait that a provider can ask for.
	MaxRequestedWait = 15 * time.Minute

	// MessageTTL is how long a message to a customer remains worth sending.
	MessageTTL = time.Hour

	// NotificationTTL is how long a notification that is still current is retried. It outlasts a weekend.
	NotificationTTL = 3 * 24 * time.Hour
)

// Backoff returns the wait after a failure that follows earlier consecutive failures.
func Backoff(previousFailures int, f *provider.Failure) time.Duration {
	return max(min(FirstBackoff<<min(previousFailures, 10), MaxBackoff), min(f.RetryAfter, MaxRequestedWait))
}

// MessageBackoff is Backoff for a message or a notification, for which somebody is waiting. It stays
// short for the first eleven minutes of an outage, so that the provider's return is noticed soon.
func MessageBackoff(previousFailures int, f *provider.Failure) time.Duration {
	const doublings, shortWaits = 2, 32 // 5 and 10 seconds, and then 20
	if !f.IsPersistent() && (f.Reason == provider.Connection || f.Reason == provider.ServerError) {
		previousFailures = max(min(previousFailures, doublings), previousFailures-shortWaits)
	}
	return Backoff(previousFailures, f)
}

// ExpiredMessageFailure is the failure of an assignment message that is older than MessageTTL.
func ExpiredMessageFailure() *provider.Failure {
	return &provider.Failure{Reason: provider.Expired, Recovery: provider.Final, Detail: "an assignment message was dropped because it could not be sent within an hour"}
}

// PossiblySentFailure is the failure of an assignment message that may have been sent. A duplicate is
// worse than a missing message.
func PossiblySentFailure(reason string) *provider.Failure {
	return &provider.Failure{Reason: provider.MessageUnsure, Recovery: provider.Final, Detail: "the assignment message may not have reached the customer and will not be resent: " + reason}
}

// LeaderChanged is why a new leader does not know whether a claimed message was sent.
const LeaderChanged = "the leader changed while it was being sent"

// An Item is a piece of a connector's work.
type Item struct {
	ID           store.ItemID
	Conversation store.ConversationID // "" if it concerns none

	// Periodic means that attempts are minutes apart, so the first failure is shown.
	Periodic bool
}

// A Tracker holds the backoffs of one connector's items. It is safe for concurrent use.
type Tracker struct {
	cluster   leaderloop.Cluster
	connector store.Connector

	mu       sync.Mutex
	items    map[store.ItemID]attemptState
	holds    map[string]time.Time // by recipient or method
	retrySeq uint64               // the newest request that TakeRetryRequests has returned
}

type attemptState struct {
	failed  int
	retryAt time.Time
}

// NewTracker returns a Tracker for which every item is due.
func NewTracker(cluster leaderloop.Cluster, connector store.Connector) *Tracker {
	return &Tracker{cluster: cluster, connector: connector, items: map[store.ItemID]attemptState{}, holds: map[string]time.Time{}}
}

// IsDue reports whether an item's backoff has ended.
func (t *Tracker) IsDue(id store.ItemID, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !now.Before(t.items[id].retryAt)
}

// Hold delays all items of one recipient or API method after a failure of that scope.
func (t *Tracker) Hold(name string, f *provider.Failure, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.holds, func(_ string, until time.Time) bool { return !now.Before(until) })
	t.holds[name] = now.Add(Backoff(0, f))
}

// IsDelayed reports whether a recipient or method is being delayed.
func (t *Tracker) IsDelayed(name string, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return now.Before(t.holds[name])
}

// Failures returns the number of an item's consecutive failures.
func (t *Tracker) Failures(id store.ItemID) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.items[id].failed
}

// TakeRetryRequests ends the backoff of the items that an operator has asked to retry since the last
// call, and returns them.
func (t *Tracker) TakeRetryRequests(view *store.State) (ids []store.ItemID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	taken := t.retrySeq
	for row := range view.FailedItems.OfConnector(t.connector.Handle) {
		if row.RetrySeq > taken && !row.Final {
			t.retrySeq, ids = max(t.retrySeq, row.RetrySeq), append(ids, row.ID)
			t.items[row.ID] = attemptState{failed: t.items[row.ID].failed}
		}
	}
	return ids
}

// RecordFailure records a failed attempt. The item is stored after ShowAfterAttempts failures, or
// at once if it is periodic or waiting will not help it. stored is false before that, below
// feature.FailedItems, and if the connector has store.MaxFailedItems. A cancelled attempt does not count.
func (t *Tracker) RecordFailure(ctx context.Context, item Item, f *provider.Failure, now time.Time) (stored bool) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return false
	}
	final := f.Recovery == provider.Final
	backoff := Backoff
	if kind, _ := item.ID.Split(); kind == store.ItemMessage || kind == store.ItemNotification {
		backoff = MessageBackoff
	}
	t.mu.Lock()
	previousFailures := t.items[item.ID].failed
	t.items[item.ID] = attemptState{previousFailures + 1, now.Add(backoff(previousFailures, f))}
	if final {
		delete(t.items, item.ID)
	}
	t.mu.Unlock()

	note := fsm.NoteFailedItem{Item: item.ID, Conversation: item.Conversation, Reason: string(f.Reason), Detail: store.SanitizeText(f.Error(), store.MaxAttributeRunes), Final: final}
	row, _ := t.cluster.Latest().FailedItems.ByID(t.connector.Handle, item.ID)
	if row.Reason == "" && previousFailures+1 < ShowAfterAttempts && (!f.IsPersistent() && !item.Periodic || f.AffectsConnector()) {
		return false
	}
	if row.Reason != note.Reason || row.Detail != note.Detail || row.Final != final || row.Sending {
		t.commitItem(ctx, note)
		row, _ = t.cluster.Latest().FailedItems.ByID(t.connector.Handle, item.ID)
	}
	return row.Reason != ""
}

// RecordSuccess records that an item has succeeded or is no longer needed.
func (t *Tracker) RecordSuccess(ctx context.Context, id store.ItemID) {
	t.mu.Lock()
	delete(t.items, id)
	t.mu.Unlock()
	if _, stored := t.cluster.Latest().FailedItems.ByID(t.connector.Handle, id); stored {
		t.commitItem(ctx, fsm.NoteFailedItem{Item: id})
	}
}

// commitItem ignores errors, because the item's next attempt stores its own result.
func (t *Tracker) commitItem(ctx context.Context, note fsm.NoteFailedItem) {
	if note.Connector = t.connector.ID; t.cluster.Latest().Has(feature.FailedItems) {
		_, _ = leaderloop.Commit(ctx, t.cluster, fsm.NewItem(note, "system:connector", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}))
	}
}
