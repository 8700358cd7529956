package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// The ranges of the limits that PutLimits sets.
const (
	MinKeyLimit = 1000
	MaxKeyLimit = 1_000_000_000 // leaves room for the keys that are stored above the limit; see idempotencyKeyLog.base

	MinHistoryMiB = 16
	MaxHistoryMiB = 1 << 20
)

// PutLimits sets the limits on idempotency keys and on the size of the event history.
type PutLimits struct {
	// The idempotency key limit, at which new messages are rejected, from 1000 to
	// 1000000000. A key is kept for 24 hours and takes about 90 bytes of memory on every node. The
	// default is 10000000.
	IdempotencyKeys uint64 `json:"idempotency_keys" cbor:"1,keyasint,omitempty"`
	// The size of the event history in MiB above which the oldest events are deleted, from 16 to
	// 1048576. Events of the last 24 hours are deleted only above twice this size. The default is
	// 1024.
	HistoryMiB uint32 `json:"history_mib" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutLimits) Validate() error {
	var check store.Validator
	within := func(pointer string, n, minimum, limit uint64) {
		if n != 0 && (n < minimum || n > limit) {
			check.Add(pointer, "out_of_range", "%d is out of range; it must be from %d to %d, or omitted for the default", n, minimum, limit)
		}
	}
	within("/idempotency_keys", c.IdempotencyKeys, MinKeyLimit, MaxKeyLimit)
	within("/history_mib", uint64(c.HistoryMiB), MinHistoryMiB, MaxHistoryMiB)
	return check.Err()
}

func (PutLimits) isAllowed(*Tx, store.Agent) bool { return false }

func (PutLimits) target(s *store.State) Target {
	return Target{"limits", "idempotency_keys", s.Settings.LimitsRevision > 0, s.Settings.LimitsRevision, true}
}

func (c PutLimits) apply(tx *Tx) (store.Result, error) {
	s := &tx.Settings
	keys, history := cmp.Or(c.IdempotencyKeys, store.DefaultMaxKeys), cmp.Or(uint64(c.HistoryMiB)<<20, store.DefaultRecordBytes)
	if keys == s.MaxKeys && history == s.HistoryLimit() {
		return store.Result{}, nil
	}
	created := s.LimitsRevision == 0
	s.MaxKeys, s.RecordBytes, s.LimitsRevision = keys, history, tx.Seq
	return store.Result{Created: created}, nil
}

// intakeCommand marks the commands that bring in a new message or conversation. Only these are
// rejected at the idempotency key limit. All others are applied and store their keys above the
// limit, so that they too are applied exactly once.
type intakeCommand interface{ isIntake() }

func (OpenConversation) isIntake()     {}
func (ReceiveMessage) isIntake()       {}
func (AddMessage) isIntake()           {}
func (SubmitForm) isIntake()           {}
func (ReceiveTicketMessage) isIntake() {}
func (ImportConversation) isIntake()   {}

// rejectAtKeyLimit returns the rejection of a command for which there is no room in the key table,
// or nil.
func (tx *Tx) rejectAtKeyLimit(c Command) *store.Rejection {
	limit := tx.Settings.MaxKeys
	if uint64(tx.Keys.Len()) < limit {
		return nil
	}
	if !tx.Has(feature.KeyLimitOnlyForIntake) {
		return legacyKeyLimitRejection(limit)
	}
	if _, is := c.(intakeCommand); is || tx.sequenceRejected {
		tx.sequenceRejected = true
		return store.Reject(store.TooManyKeys, "idempotency key limit reached (%d keys), so new messages are rejected, and so are later lines of their batch; "+
			"retry after older keys have expired, or raise the limit with rondo cluster limits", limit)
	}
	return nil
}

// lowDiskAllowedCommand marks the commands that are accepted while disks are nearly full: those that the
// cluster needs to operate, presence changes, and those that finish existing work or end someone's access.
// All others are rejected until there is space.
type lowDiskAllowedCommand interface{ allowedOnLowDisk() }

func (BeginTerm) allowedOnLowDisk()         {}
func (AnnounceNode) allowedOnLowDisk()      {}
func (PutPresence) allowedOnLowDisk()       {}
func (DeletePlan) allowedOnLowDisk()        {}
func (RenewPresence) allowedOnLowDisk()     {}
func (CloseConversation) allowedOnLowDisk() {}

// Adding a node with a larger disk is one way to get space.

func (CreateJoinToken) allowedOnLowDisk() {}
func (RevokeJoinToken) allowedOnLowDisk() {}
func (UseJoinToken) allowedOnLowDisk()    {}

// Answering an offer writes less than letting it expire.

func (AcceptOffer) allowedOnLowDisk()  {}
func (DeclineOffer) allowedOnLowDisk() {}

// A leaver or a leaked token must not keep access until someone has freed up space.

func (DeleteToken) allowedOnLowDisk()   {}
func (ExchangeToken) allowedOnLowDisk() {}
func (SignOut) allowedOnLowDisk()       {}

// HasIdempotencyKey reports whether s has the final outcome of the item's key. Applying such an item
// changes nothing and only returns an outcome.
func HasIdempotencyKey(s *store.State, it Item) bool {
	_, ok := findFinalOutcome(s, &it, store.HashOf(it.Key))
	return ok
}

// IsAllowedOnLowDisk reports whether an item is applied even while disks are nearly full.
func IsAllowedOnLowDisk(it Item) bool {
	c, err := DecodeItem(it)
	if err != nil {
		return true // let Apply report the error
	}
	if agent, ok := c.(PutAgent); ok {
		return agent.Suspended != nil && *agent.Suspended
	}
	_, ok := c.(lowDiskAllowedCommand)
	return ok
}

// RequestPurge asks every node to remove deleted data from its disk.
//
// It replaces the PurgeRequest, which package cluster carries out.
type RequestPurge struct{}

// Validate implements Command.
func (RequestPurge) Validate() error { return nil }

func (RequestPurge) isAllowed(*Tx, store.Agent) bool { return false }

func (RequestPurge) apply(tx *Tx) (store.Result, error) {
	tx.Purge = store.PurgeRequest{Index: tx.Index, AtMs: tx.NowMs}
	return store.Result{}, nil
}
