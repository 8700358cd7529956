package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
)

const (
	// tailCheckInterval is how often a node with a doubtful log tail asks the other voters.
	tailCheckInterval = 100 * time.Millisecond

	// logCheck names the health check that fails while the tail is doubtful.
	logCheck = "log"
)

// A logEnd is the last entry of a log. Raft's elections compare logs by it.
type logEnd struct {
	Term  uint64 `cbor:"1,keyasint"`
	Index uint64 `cbor:"2,keyasint"`
}

func (e logEnd) before(other logEnd) bool {
	return e.Term < other.Term || e.Term == other.Term && e.Index < other.Index
}

// logEndOf returns the later of the last log entry and the last snapshot.
func logEndOf(r *raft.Raft) logEnd {
	log, snapshot, _ := parseRaftStats(r.Stats()) // openReplica has checked the keys, which never vary
	if log.before(snapshot) {
		return snapshot
	}
	return log
}

// parseRaftStats reads the result of Raft.Stats, the only place where Raft shows the terms. A missing key is an
// error, because it would pass for an empty log.
func parseRaftStats(stats map[string]string) (log, snapshot logEnd, err error) {
	parse := func(key string) uint64 {
		value, parseErr := strconv.ParseUint(stats[key], 10, 64)
		if parseErr != nil {
			err = errors.Join(err, fmt.Errorf("read %s from the Raft library's statistics: %w", key, parseErr))
		}
		return value
	}
	log = logEnd{Term: parse("last_log_term"), Index: parse("last_log_index")}
	snapshot = logEnd{Term: parse("last_snapshot_term"), Index: parse("last_snapshot_index")}
	return log, snapshot, err
}

// A lostTailGuard withholds the vote of a node that may have lost the end of its log
// (storage.Disk.Doubt). One disk cannot tell a torn write from an acknowledged write that was
// damaged later. In the second case the node's vote could elect a leader that lacks a committed entry.
//
// Invariant: while in doubt, the node supports a candidate, itself included, only if the candidate
// has every committed entry that the node may have lost. Such an entry is also on another voter,
// so it is enough that no other voter has a later log. Waiting only for that, and not for a
// leader, lets a cluster restart after all its nodes lost power in the middle of a write.
type lostTailGuard struct {
	disk     *storage.Disk
	replica  *replica
	peers    *peerClient
	proposer *proposer
	logger   hclog.Logger
	term     uint64 // this node's term at its start: no lost entry is of a later one

	mu           sync.Mutex
	logEnds      map[string]logEnd // as the other voters have reported since this node started
	unresponsive []string          // the voters that did not respond when they were last asked
}

func newLostTailGuard(o GroupOptions, r *replica, peers *peerClient, p *proposer) *lostTailGuard {
	return &lostTailGuard{disk: o.Disk, replica: r, peers: peers, proposer: p, logger: o.Logger, term: r.raft.CurrentTerm(), logEnds: map[string]logEnd{}}
}

// mayVoteFor reports whether this node may vote for a candidate.
func (d *lostTailGuard) mayVoteFor(candidate string, end logEnd) bool {
	// The leader of a later term had every committed entry, and so has a log that ends in that term.
	if d.disk.TailDoubt() == "" || end.Term > d.term {
		return true
	}
	others, _ := d.replica.peers()
	d.mu.Lock()
	defer d.mu.Unlock()
	return !slices.ContainsFunc(others, func(other peer) bool {
		theirs, reported := d.logEnds[other.id]
		return other.voter && other.id != candidate && (!reported || end.before(theirs))
	})
}

// run returns when the doubt is over or ctx ends.
func (d *lostTailGuard) run(ctx context.Context) {
	if others, _ := d.replica.peers(); d.disk.TailDoubt() != "" && len(others) == 0 {
		d.logger.Warn("this node has the only copy of the log, so its last acknowledged writes may be lost: check that clients' latest requests took effect")
	}
	for d.disk.TailDoubt() != "" && ctx.Err() == nil {
		if d.replica.hasLeaderContact() && d.confirmLogRepaired(ctx) {
			if err := d.disk.ClearTailDoubt(); err == nil { // a disk failure stops the node
				d.logger.Info("the log is complete: this node votes normally again")
			}
			return
		}
		d.pollLogEnds(ctx)
		sleep(ctx, tailCheckInterval)
	}
}

// confirmLogRepaired applies an entry that was appended after this node started. The log then matches the
// leader's beyond everything that this node acknowledged before.
func (d *lostTailGuard) confirmLogRepaired(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(WithOperator(ctx), announceTimeout)
	defer cancel()
	_, err := d.proposer.fence(ctx)
	return err == nil
}

func (d *lostTailGuard) pollLogEnds(ctx context.Context) {
	reports, asked, _ := d.peers.pollVoters(ctx)
	var silent []string
	for range asked {
		r := <-reports
		if r.err != nil {
			silent = append(silent, r.peer.id)
			continue
		}
		d.mu.Lock()
		d.logEnds[r.peer.id] = r.stats.Member.LogEnd
		d.mu.Unlock()
	}
	slices.Sort(silent)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unresponsive = silent
}

// healthChecks returns a failing health check while the node is in doubt, and none otherwise.
func (d *lostTailGuard) healthChecks() []Check {
	reason := d.disk.TailDoubt()
	if reason == "" {
		return nil
	}
	c := Check{logCheck, false, fmt.Sprintf("the end of this node's log may be missing (%s), so it votes only for a node with the latest log", reason)}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.unresponsive) > 0 {
		c.Detail += fmt.Sprintf(". Start %s, which may have the missing entries", strings.Join(d.unresponsive, ", "))
	}
	return []Check{c}
}
