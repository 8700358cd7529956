package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A stateMachine applies the Raft log to the state and provides views of it. It is the only bridge
// between Raft and package fsm.
//
// It implements raft.BatchingFSM because a plain raft.FSM cannot snapshot an idle log after a
// configuration change.
type stateMachine struct {
	logger         hclog.Logger
	fatal          func(error)           // called when the node must stop; returns
	adoptClusterID func(id string) error // called with the cluster id found in the log
	observe        func(*raft.Log)       // called with each applied command, in order; may be nil
	stopping       <-chan struct{}       // closed when the group stops; may be nil
	memory         MemoryMeter           // may be nil

	// onOutcomes receives an entry's outcomes before readers can see its effects.
	onOutcomes func([]fsm.Item, []store.Outcome)

	mu         sync.Mutex // held while applying, cloning or restoring
	state      *store.State
	lastEntry  atomic.Pointer[lastAppliedEntry] // lock-free: every request reads it and must not wait for an apply
	logSamples logSampler
	errs       machineErrors

	views   stateViews
	applied appliedIndex
	load    logVolumeCounter

	// checkpointState holds the state at the newest checkpoint until it is hashed.
	checkpointState chan *store.State
}

// machineErrors records a machine's errors.
type machineErrors struct {
	apply   error // once set, no further entry is applied
	restore error // the last error from restoring a snapshot
}

// A lastAppliedEntry describes the newest applied entry.
type lastAppliedEntry struct {
	index, term uint64 // 0 if the entry came from a snapshot
	commands    int
	nowMs       int64         // the cluster's time
	at          time.Duration // when it was applied, relative to started
}

// processStart is the origin of monotonic readings in this process.
var processStart = time.Now()

func newStateMachine(logger hclog.Logger, fatal func(error), adopt func(string) error) *stateMachine {
	m := &stateMachine{logger: logger, fatal: fatal, adoptClusterID: adopt, state: store.NewState(), checkpointState: make(chan *store.State, 1)}
	m.lastEntry.Store(&lastAppliedEntry{})
	m.views.reset(nil)
	m.applied.changed = make(chan struct{})
	m.applied.featureLevel.Store(m.state.FeatureLevel)
	return m
}

// Apply implements raft.FSM; Raft calls ApplyBatch instead.
func (m *stateMachine) Apply(entry *raft.Log) any { return m.ApplyBatch([]*raft.Log{entry})[0] }

// ApplyBatch implements raft.BatchingFSM. The response to each command is its []store.Outcome, or
// an error after a fatal failure.
func (m *stateMachine) ApplyBatch(logs []*raft.Log) []any {
	responses := make([]any, len(logs))
	var load logSinceSnapshot
	start := time.Now()
	for i, entry := range logs {
		if entry.Type == raft.LogConfiguration {
			m.applied.setConfigurationIndex(entry.Index)
		}
		if entry.Type == raft.LogCommand {
			outcomes, err := m.applyOne(entry)
			if err != nil {
				for ; i < len(logs); i++ {
					responses[i] = err
				}
				break
			}
			responses[i] = outcomes
			load.commands += uint64(len(outcomes))
		}
		load.entries++
		load.bytes += uint64(len(entry.Data))
		if i == len(logs)-1 {
			m.applied.advance(entry.Index)
		}
	}
	load.applyTime = time.Since(start)
	m.load.add(load)
	return responses
}

// applyOne applies an entry. After one entry fails it rejects all later ones, because skipping
// an entry would make this node diverge. Recovery needs a newer binary or a replacement node.
func (m *stateMachine) applyOne(entry *raft.Log) (outcomes []store.Outcome, err error) {
	decoded, err := fsm.DecodeEntry(entry.Data)
	founded := ""
	if err == nil {
		outcomes, founded, err = m.applyToState(entry, decoded)
	}
	if err == nil && founded != "" {
		err = m.adoptClusterID(founded)
	}
	if err != nil {
		return nil, m.failFatally(fmt.Errorf("apply entry %d of term %d: %w", entry.Index, entry.Term, err))
	}
	if m.observe != nil {
		m.observe(entry)
	}
	return outcomes, nil
}

// applyToState applies an entry to the state. founded is the cluster id if this entry sets it.
func (m *stateMachine) applyToState(entry *raft.Log, decoded fsm.Entry) (outcomes []store.Outcome, founded string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.errs.apply != nil {
		return nil, "", m.errs.apply
	}
	m.detachFromBorrowers()
	known := m.state.ClusterID != ""
	if outcomes, err = fsm.Apply(m.state, entry.Index, decoded); err != nil {
		return nil, "", err
	}
	if m.onOutcomes != nil {
		m.onOutcomes(decoded.Items, outcomes)
	}
	m.lastEntry.Store(&lastAppliedEntry{entry.Index, entry.Term, len(outcomes), m.state.NowMs, time.Since(processStart)})
	m.logSamples.add(entry.Index, m.state.NowMs, len(entry.Data))
	m.applied.featureLevel.Store(m.state.FeatureLevel)
	if m.state.Checkpoint.Index == entry.Index {
		queueForHashing(m.checkpointState, m.state.Clone())
	}
	if !known {
		founded = m.state.ClusterID
	}
	return outcomes, founded, nil
}

// failFatally records and reports the first fatal error, and returns it.
func (m *stateMachine) failFatally(reason error) error {
	m.mu.Lock()
	first := m.errs.apply == nil
	if first {
		m.errs.apply = reason
	}
	reason = m.errs.apply
	m.mu.Unlock()
	if first {
		m.fatal(reason)
	}
	return reason
}

// lastApplied returns the newest applied entry. Index 0 means that it came from a snapshot and its
// term is unknown.
func (m *stateMachine) lastApplied() (index, term uint64) {
	t := m.lastEntry.Load()
	return t.index, t.term
}

// nowMs estimates the cluster time from the newest entry and monotonic time. It avoids the wall
// clock, which may be wrong.
func (m *stateMachine) nowMs() int64 {
	t := m.lastEntry.Load()
	return t.nowMs + (time.Since(processStart) - t.at).Milliseconds()
}

// nextTimerDue returns when the state's next timer is due; see store.State.NextTickTime.
func (m *stateMachine) nextTimerDue() (ms int64, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.NextTickTime()
}

// appliedIndex tracks the applied index and lets callers wait for it.
type appliedIndex struct {
	mu      sync.Mutex
	index   uint64
	changed chan struct{} // closed at the next advance

	configured uint64 // index of the newest Raft configuration

	featureLevel atomic.Uint32 // current feature level
}

func (p *appliedIndex) current() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.index
}

// advance raises the applied index and never lowers it. If a restored snapshot is older, readers
// wait.
func (p *appliedIndex) advance(index uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if index > p.index {
		p.index = index
	}
	close(p.changed)
	p.changed = make(chan struct{})
}

// nextAdvance returns a channel that is closed at the next advance.
func (p *appliedIndex) nextAdvance() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.changed
}

// wait returns when index has been applied here, or ctx has ended.
func (p *appliedIndex) wait(ctx context.Context, index uint64) error {
	for {
		p.mu.Lock()
		reached, changed := p.index >= index, p.changed
		p.mu.Unlock()
		if reached {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("wait until entry %d is applied: %w", index, ctx.Err())
		}
	}
}

// VerifyLog verifies the checksum of a command read from the log; raft-boltdb has none. An entry
// written by a newer version is reported as such, not as damage, because the fix differs.
func VerifyLog(entry *raft.Log) error {
	err := fsm.VerifyEntry(entry.Data)
	if errors.Is(err, fsm.ErrNewer) {
		return fmt.Errorf("%w: %w", storage.ErrNewer, err)
	}
	return err
}
