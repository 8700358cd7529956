package nemesis

import (
	"bytes"
	"fmt"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/links"
)

// beyondTimeout is a delay that exceeds the 10 s timeout of a Raft RPC, so the sender retries.
const beyondTimeout = 11500 * time.Millisecond

// snapshotRequest identifies a snapshot sent in plaintext, because Raft messages contain their field names.
var snapshotRequest = []byte("SnapshotVersion")

// delayFaults generates faults that stall single connections while the others flow.
type delayFaults struct{ faultGenerator }

func (s delayFaults) stallConnections() *fault {
	if s.Testbed.NodeCount() > s.Testbed.Voters && s.random.IntN(3) == 0 {
		return s.delaySnapshot(s.Testbed.Voters)
	}
	f := &fault{description: "delayed connections and votes", duration: beyondTimeout + time.Second}
	w := &stallPolicy{faultGenerator: s.faultGenerator, lastConsidered: map[links.Flow]time.Time{}, nextElection: time.Now().Add(time.Second)}
	f.inject = func() error { return s.Testbed.StallConnections(w.stall) }
	f.heal = func() error {
		err := s.Testbed.StallConnections(nil)
		f.record.Missed, f.record.Outcome = w.stalls == 0, fmt.Sprintf("%d stalls, %d of them during elections", w.stalls, w.votes)
		return err
	}
	return f
}

// delaySnapshot replaces a read replica, and delays the snapshot for the new node until the leader
// has resent it and the node has applied later entries. The fault reserves all nodes, because
// after a leader change Raft would reject the delayed copy for its term alone.
func (s delayFaults) delaySnapshot(replica int) *fault {
	f := &fault{description: "delayed snapshot for a new read replica", nodes: s.allNodes()}
	held := make(chan time.Time, 1)
	copies := 0
	f.inject = func() error {
		return s.Testbed.StallConnections(func(_ int, flow links.Flow, payload []byte) time.Duration {
			if flow.To.String() != s.Testbed.ClusterAddress(replica) || !bytes.Contains(payload, snapshotRequest) {
				return 0
			}
			if copies++; copies > 1 {
				return 0
			}
			held <- time.Now()
			return beyondTimeout
		})
	}
	f.heal = func() error {
		return runSteps(membershipFaults(s).replace(replica), func() error {
			if len(held) > 0 {
				sleep.For(s.ctx, time.Until((<-held).Add(beyondTimeout)))
			}
			err := s.Testbed.StallConnections(nil)
			f.record.Missed, f.record.Outcome = copies == 0, fmt.Sprintf("the snapshot was sent %d times", copies)
			return err
		})
	}
	return f
}

// A stallPolicy decides which connections stall. Only the relay calls it.
type stallPolicy struct {
	faultGenerator
	lastConsidered map[links.Flow]time.Time // when each flow was last considered for a stall
	nextElection   time.Time
	muted          int // the leader whose messages are delayed until mutedUntil
	mutedUntil     time.Time
	stalls, votes  int
}

func (w *stallPolicy) stall(from int, flow links.Flow, _ []byte) time.Duration {
	d := w.choose(from, flow)
	if d > 0 {
		w.stalls++
	}
	return d
}

func (w *stallPolicy) choose(from int, flow links.Flow) time.Duration {
	const shortest = 50 * time.Millisecond
	now := time.Now()
	// Votes are sent only in elections, so periodically delay all the leader's messages to cause
	// one.
	if now.After(w.nextElection) {
		w.muted, w.mutedUntil = w.leader(), now.Add(randomBetween(w.random, time.Second, 2*time.Second))
		w.nextElection = now.Add(randomBetween(w.random, 5*time.Second, 7*time.Second))
	}
	// TLS hides the type of a message, so anything that another voter sends during an election may be a vote.
	vote := from != w.muted && from < w.Testbed.Voters && now.Before(w.mutedUntil) && w.leader() == w.muted
	switch {
	case from == w.muted && now.Before(w.mutedUntil):
		return w.mutedUntil.Sub(now) + randomBetween(w.random, shortest, time.Second)
	case vote && w.random.IntN(3) == 0:
		w.votes++
		return randomBetween(w.random, shortest, time.Second)
	case now.Sub(w.lastConsidered[flow]) < time.Second: // a busy flow stalls no more often than a quiet one
		return 0
	}
	w.lastConsidered[flow] = now
	switch roll := w.random.IntN(100); {
	case roll >= 12:
		return 0
	case w.stalls == 0 || roll == 0:
		return beyondTimeout
	case roll < 3:
		return randomBetween(w.random, 500*time.Millisecond, 3*time.Second)
	default:
		return randomBetween(w.random, shortest, 500*time.Millisecond)
	}
}
