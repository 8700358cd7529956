package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// principalNode is the principal of commands that a node issues itself.
const principalNode = "system:node"

// A leaderTerm runs the leader's duties. It appends the first entry of the term to become ready,
// and later appends an empty entry whenever a timer in the state is due.
type leaderTerm struct {
	self        Identity
	clusterID   func() string // returns the cluster id from the disk
	replica     *replica
	logs        raft.LogStore
	space       *spaceMonitor
	peers       *peerClient
	leaderState *leaderState
	leader      *leaderChangeNotifier
	proposer    *proposer
	clocks      *clockMonitor
	clones      *cloneDetector
	replacement *replacementGuard
	logger      hclog.Logger
}

// watchLeadership starts and ends terms as Raft reports them. Raft blocks until notify is read, so only
// lead, which ends with its context, may wait for Raft.
func (i *leaderTerm) watchLeadership(ctx context.Context, notify <-chan bool) {
	end := func() {}
	defer func() { end() }()
	for {
		select {
		case leads := <-notify:
			end()
			i.leaderState.stepDown()
			end = func() {}
			if leads {
				end = i.startLeading(ctx)
			}
		case <-ctx.Done():
			i.leaderState.stepDown()
			return
		}
	}
}

// startLeading runs lead in the background until the returned function is called.
func (i *leaderTerm) startLeading(ctx context.Context) func() {
	ctx, cancel := context.WithCancel(ctx)
	var leading sync.WaitGroup
	leading.Go(func() { i.runLeaderDuties(ctx) })
	return func() {
		cancel()
		leading.Wait()
	}
}

func (i *leaderTerm) runLeaderDuties(ctx context.Context) {
	for ctx.Err() == nil && i.replica.isLeader() && i.clones.awaitIsOriginal(ctx) && i.replacement.awaitMayLead(ctx) {
		term := i.replica.raft.CurrentTerm()
		err := i.appendFirstEntry(ctx, term)
		if err == nil {
			i.proposeTimerTicks(ctx, term)
			continue // after a process pause the node may still be the leader
		}
		i.leaderState.stepDown()
		i.logger.Warn("new leader is not ready yet; retrying", "term", term, "error", err)
		sleep(ctx, retryPause)
	}
}

// appendFirstEntry appends the first entry of the term. Once that succeeds, this node has applied
// all earlier committed entries.
func (i *leaderTerm) appendFirstEntry(ctx context.Context, term uint64) error {
	clusterID := i.clusterID()
	if clusterID == "" {
		return errors.New("this node has no cluster id: the cluster was never bootstrapped")
	}
	c, err := i.newTermClock(ctx)
	if err != nil {
		return err
	}
	begin := fsm.BeginTerm{
		Node: i.self.ID, Term: term, Version: i.self.Version,
		Semantics: i.self.Semantics, Collation: i.self.Collation, ClusterID: clusterID,
	}
	stopWatching := func() {}
	if latestMs, known := i.latestLoggedTime(); known && i.mayAcceptWritesEarly(term) {
		c = c.advanceTo(latestMs, time.Now())
		stopWatching = i.acceptWritesEarly(ctx, term, c)
	}
	index, err := i.appendDirect(ctx, c, begin)
	stopWatching()
	if err != nil {
		return err
	}
	if err := i.initFeatureLevel(ctx, c); err != nil {
		return err
	}

	// Entries of earlier terms, with later timestamps, may have been applied meanwhile.
	i.leaderState.becomeReady(term, c.advanceTo(i.replica.machine.Latest().NowMs, time.Now()))
	i.logger.Info("became leader", "term", term, "index", index)
	i.leader.notifyChange() // wake the batcher
	return nil
}

// newTermClock returns the clock for a new term.
func (i *leaderTerm) newTermClock(ctx context.Context) (clusterClock, error) {
	r, m := i.readVoterClocks(ctx), i.replica.machine
	if i.clocks.mayBeUntrustedClockJump(r) {
		// After a restart the state is as old as the last snapshot until the log is applied.
		if err := i.replica.await(ctx, i.replica.raft.Barrier(enqueueTimeout)); err != nil {
			return clusterClock{}, fmt.Errorf("apply the log: %w", err)
		}
		r = i.readVoterClocks(ctx)
	}
	if i.clocks.isUntrustedClockJump(r) {
		return clusterClock{baseMs: m.nowMs(), since: time.Now()}, ctx.Err()
	}
	return newClusterClock(r, time.Now()), ctx.Err()
}

// appendDirect appends a command directly to the log, because the proposer serves only a ready
// leader. It returns the index of the entry.
func (i *leaderTerm) appendDirect(ctx context.Context, c clusterClock, commands ...fsm.Command) (uint64, error) {
	nowMs := c.nowMs(time.Now())
	var items []fsm.Item
	for _, command := range commands {
		it := fsm.NewItem(command, principalNode, "", newIdempotencyKey())
		it.NotAfterMs = nowMs + store.GeneratedKeyLifetimeMs
		items = append(items, it)
	}
	ctx, cancel := context.WithTimeout(ctx, appendTimeout)
	defer cancel()
	done, err := i.replica.append(ctx, i.replacement.entryTime(nowMs, i.replica.machine), items)
	if err != nil {
		return 0, err
	}
	for _, outcome := range done.outcomes {
		if outcome.Rejection != nil {
			return 0, outcome.Rejection
		}
	}
	return done.index, nil
}

// proposeTimerTicks proposes an empty entry whenever a timer is due.
func (i *leaderTerm) proposeTimerTicks(ctx context.Context, term uint64) {
	for ctx.Err() == nil {
		applied := i.replica.machine.applied.nextAdvance()
		due, ok := i.replica.machine.nextTimerDue()
		now, leads := i.leaderState.timestampForTerm(term)
		if !leads {
			return
		}
		wait := leadershipCheckInterval
		if ok && !i.replacement.isWaiting() {
			wait = time.Duration(max(due-now, 0)) * time.Millisecond
		}
		if wait == 0 {
			// Wait only one pulse. A write may take seconds, and missing pulses would revoke the
			// leader's readiness, which the fence needs.
			limited, cancel := context.WithTimeout(WithOperator(ctx), leadershipCheckInterval)
			_, err := i.proposer.fence(limited)
			cancel()
			if err != nil {
				sleep(ctx, retryPause)
			}
			continue
		}
		sleepUntilWoken(ctx, min(wait, leadershipCheckInterval), applied)
	}
}

// readVoterClocks reads the wall clocks of the voters that respond in time. Once the reading is
// conclusive it does not wait for the rest, which often include the dead leader.
func (i *leaderTerm) readVoterClocks(ctx context.Context) clockReading {
	if recent := i.recentVoterClocks(); recent.stateMs > 0 && recent.isConclusive() {
		return recent
	}
	ctx, cancel := context.WithTimeout(ctx, statsTimeout)
	defer cancel()
	responses, asked, voters := i.peers.pollVoters(ctx)
	r := clockReading{clocksMs: []int64{i.clocks.wall().UnixMilli()}, quorum: voters/2 + 1}
	r.stateMs = i.replica.machine.Latest().NowMs
	r.estimateMs = i.replica.machine.nowMs()
	for range asked {
		if r.isConclusive() {
			break
		}
		select {
		case a := <-responses:
			if a.err == nil {
				r.clocksMs = append(r.clocksMs, a.stats.ClockMs)
			}
		case <-ctx.Done():
		}
	}
	r.stateMs = i.replica.machine.Latest().NowMs
	r.estimateMs = i.replica.machine.nowMs()
	return r
}

// newIdempotencyKey returns a new idempotency key for a command of this node.
func newIdempotencyKey() store.IdempotencyKey {
	return store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}
}
