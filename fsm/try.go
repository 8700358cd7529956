package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A slowness is a backoff policy. After free attempts, the delay starts at one second and
// doubles up to maxMs.
type slowness struct {
	free  uint32
	maxMs int64
}

var (
	ofName    = slowness{5, 30_000}
	ofAddress = slowness{20, 60_000} // a whole office may share one address
)

const (
	triesForgottenMs = 3600 * 1000 // a count expires this long after the last attempt
	maxTries         = 100_000     // rows; further marks are not counted
)

// TryMarks identifies the name and the address that a sign-in attempt counts against.
type TryMarks struct {
	// The hash of the sign-in name.
	Name store.TryMark `json:"name" cbor:"10,keyasint"`
	// The hash of the client's address.
	Address store.TryMark `json:"address" cbor:"11,keyasint"`
}

// MarksOf returns the marks of an attempt. agent is the agent with that name, or 0. Known and
// unknown names are throttled alike.
func MarksOf(s *store.State, name string, agent store.AgentHandle, address string) TryMarks {
	name, from := strings.ToLower(name), tryMark("address", address)
	if row, ok := s.Credentials.Get(agent); ok && row.Knows(from) {
		return TryMarks{tryMark("name at address", name+" "+address), from}
	}
	return TryMarks{tryMark("name", name), from}
}

func tryMark(kind, text string) store.TryMark {
	sum := sha256.Sum256([]byte(kind + "\x00" + text))
	return store.TryMark(binary.BigEndian.Uint64(sum[:8]))
}

// PauseMs returns how long the next attempt must wait, or 0.
func (m TryMarks) PauseMs(s *store.State) int64 {
	return max(ofName.pauseMs(s, m.Name), ofAddress.pauseMs(s, m.Address), 0)
}

func (w slowness) pauseMs(s *store.State, mark store.TryMark) int64 {
	row, ok := s.Tries.Get(mark)
	if !ok || row.Count < w.free {
		return 0
	}
	const second = 1000
	pause := w.maxMs
	if doubled := row.Count - w.free; doubled < 10 {
		pause = min(second<<doubled, w.maxMs)
	}
	return row.LastMs + pause - s.NowMs
}

// count records an attempt as failed. succeeded reverses it.
func (m TryMarks) count(tx *Tx) {
	for _, mark := range []store.TryMark{m.Name, m.Address} {
		row, known := tx.Tries.Get(mark)
		switch {
		case known:
		case tx.Tries.Len() >= maxTries:
			continue
		default:
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs + triesForgottenMs, Kind: store.TimerTries, Ref: uint64(mark)})
		}
		tx.Tries.Put(store.Try{Mark: mark, Count: row.Count + 1, LastMs: tx.NowMs})
	}
}

// succeeded resets the count for the name, and decrements the count for the address.
func (m TryMarks) succeeded(tx *Tx) {
	tx.Tries.Remove(m.Name)
	if row, ok := tx.Tries.Get(m.Address); ok && row.Count > 1 {
		row.Count--
		tx.Tries.Put(row)
	} else {
		tx.Tries.Remove(m.Address)
	}
}

// forgetTries deletes an expired count, or resets its timer if there was a later attempt.
func forgetTries(tx *Tx, mark store.TryMark) {
	row, ok := tx.Tries.Get(mark)
	switch end := row.LastMs + triesForgottenMs; {
	case !ok:
	case end > tx.NowMs:
		tx.Timers.Put(store.Timer{DueMs: end, Kind: store.TimerTries, Ref: uint64(mark)})
	default:
		tx.Tries.Remove(mark)
	}
}
