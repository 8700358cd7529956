package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// The idempotency key of a message or form is the channel's own id, so its sender cannot choose a new key after
// a rejection. A rejection that an admin can correct is therefore stored only for lookups, and a retry replaces it.
//
// Invariant: an accepted outcome is never replaced, and a rejected command changes nothing, so each message
// still takes effect at most once.

// findFinalOutcome returns the row under hash, unless it has expired or the item is to be judged again.
func findFinalOutcome(s *store.State, it *Item, hash store.KeyHash) (store.IdempotencyRow, bool) {
	row, found := s.Keys.Get(hash)
	if !found || row.ExpiresMs < s.NowMs {
		return row, false
	}
	isJudgedAgain := isCorrectable(row.Rejection) && hasChannelKey(it) && s.Has(feature.CorrectableRejections)
	return row, !isJudgedAgain
}

// LookUpOutcome returns the stored outcome of an item, without applying it. The caller has seen that the item's key is
// taken, so the item is rejected as a reuse of that key unless its client hash, its amendment or its body is stored under it.
func LookUpOutcome(s *store.State, it Item) (store.Outcome, error) {
	command, err := DecodeItem(it)
	if err != nil {
		return store.Outcome{}, err
	}
	byAmendment := it
	byAmendment.ClientHash = store.KeyHash{}
	byBody := byAmendment
	byBody.Amends = nil
	row, found := findFinalOutcome(s, &it, store.HashOf(it.Key))
	for _, form := range []Item{it, byAmendment, byBody} {
		if found && row.Request == requestHash(form, command) {
			return row.Outcome(), nil
		}
	}
	return store.Outcome{Rejection: rejectReusedKey()}, nil
}

func rejectReusedKey() *store.Rejection {
	return store.Reject(store.KeyReused, "this idempotency key was already used for a different request; use a new key for each new request")
}

// isCorrectable reports whether r, which may be nil, is about a missing permission or resource.
func isCorrectable(r *store.Rejection) bool {
	if r == nil {
		return false
	}
	switch r.Reason {
	case store.NotSignedIn, store.NotPermitted, store.NoAccess, store.NotFound, store.InboxRemoved:
		return true
	default:
		return false
	}
}

// hasChannelKey reports whether the item is a message or form whose key is the channel's id.
func hasChannelKey(it *Item) bool {
	if len(it.Key) == 0 || store.KeySource(it.Key[0]) != store.KeyMessage {
		return false
	}
	switch it.Kind {
	case kindOf(ReceiveMessage{}), kindOf(AddMessage{}), kindOf(SubmitForm{}), kindOf(ResendRequest{}):
		return true
	default:
		return false
	}
}
