package fsm

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// A signInBackoffPolicy is a backoff policy. After free attempts, the delay starts at one second and
// doubles up to maxMs.
type signInBackoffPolicy struct {
	freeAttempts uint32
	maxMs        int64
}

var (
	backoffByName    = signInBackoffPolicy{5, 30_000}
	backoffByAddress = signInBackoffPolicy{20, 60_000} // a whole office may share one address
)

const (
	attemptRetentionMs = 3600 * 1000 // a count expires this long after the last attempt
	maxTrackedAttempts = 100_000     // rows; further marks are not counted
)

// TryMarks identifies the name and the address that a sign-in attempt counts against.
type TryMarks struct {
	// The hash of the sign-in name.
	Name store.SignInKey `json:"name" cbor:"10,keyasint"`
	// The hash of the client's address.
	Address store.SignInKey `json:"address" cbor:"11,keyasint"`
}

// SignInAttemptKeys returns the marks of an attempt. agent is the agent with that name, or 0. Known and
// unknown names are throttled alike.
func SignInAttemptKeys(s *store.State, name string, agent store.AgentHandle, address string) TryMarks {
	name, from := unicode17.ToLower(name), signInAttemptKey("address", address)
	if row, ok := s.Credentials.Get(agent); ok && row.HasSignedInFrom(from) {
		return TryMarks{signInAttemptKey("name at address", name+" "+address), from}
	}
	return TryMarks{signInAttemptKey("name", name), from}
}

func signInAttemptKey(kind, text string) store.SignInKey {
	sum := sha256.Sum256([]byte(kind + "\x00" + text))
	return store.SignInKey(binary.BigEndian.Uint64(sum[:8]))
}

// BackoffMs returns how long the next attempt must wait, or 0.
func (m TryMarks) BackoffMs(s *store.State) int64 {
	return max(backoffByName.pauseMs(s, m.Name), backoffByAddress.pauseMs(s, m.Address), 0)
}

func (w signInBackoffPolicy) pauseMs(s *store.State, mark store.SignInKey) int64 {
	row, ok := s.SignInFailures.Get(mark)
	if !ok || row.Count < w.freeAttempts {
		return 0
	}
	const second = 1000
	pause := w.maxMs
	if doubled := row.Count - w.freeAttempts; doubled < 10 {
		pause = min(second<<doubled, w.maxMs)
	}
	return row.LastMs + pause - s.NowMs
}

// recordFailure records an attempt as failed. succeeded reverses it.
func (m TryMarks) recordFailure(tx *Tx) {
	for _, mark := range []store.SignInKey{m.Name, m.Address} {
		row, known := tx.SignInFailures.Get(mark)
		switch {
		case known:
		case tx.SignInFailures.Len() >= maxTrackedAttempts:
			continue
		default:
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs + attemptRetentionMs, Kind: store.TimerSignInFailures, Ref: uint64(mark)})
		}
		tx.SignInFailures.Put(store.SignInFailure{Key: mark, Count: row.Count + 1, LastMs: tx.NowMs})
	}
}

// recordSuccess resets the count for the name, and decrements the count for the address.
func (m TryMarks) recordSuccess(tx *Tx) {
	tx.SignInFailures.Remove(m.Name)
	if row, ok := tx.SignInFailures.Get(m.Address); ok && row.Count > 1 {
		row.Count--
		tx.SignInFailures.Put(row)
	} else {
		tx.SignInFailures.Remove(m.Address)
	}
}

// expireSignInAttempts deletes an expired count, or resets its timer if there was a later attempt.
func (tx *Tx) expireSignInAttempts(mark store.SignInKey) {
	row, ok := tx.SignInFailures.Get(mark)
	switch end := row.LastMs + attemptRetentionMs; {
	case !ok:
	case end > tx.NowMs:
		tx.Timers.Put(store.Timer{DueMs: end, Kind: store.TimerSignInFailures, Ref: uint64(mark)})
	default:
		tx.SignInFailures.Remove(mark)
	}
}
