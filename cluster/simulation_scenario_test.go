package cluster

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// A scenario is one simulated cluster and its faults. The seed determines the faults and the load, but not
// goroutine scheduling.
type scenario struct {
	Seed          uint64
	Nodes         int
	LeaderChanges int  // number of leader changes
	SkewClocks    bool // skew one node's clock repeatedly

	LinkDelay time.Duration // one-way latency between any two nodes; 0 if they are colocated

	// A scenario with Faults is a swarm scenario (see simulation_random_faults_test.go). It uses only these
	// faults, and ends after Duration of virtual time instead of after LeaderChanges.
	Faults        []string
	LatencyFaults []string
	Duration      time.Duration
	ExtraNodeRole string // role of an additional node that joins as a non-voter; "" if none
	LightWorkload bool   // only the clients that the linearizability model knows, and batches
}

func (s scenario) String() string {
	name := fmt.Sprintf("seed=%d_nodes=%d_changes=%d_clocks=%t", s.Seed, s.Nodes, s.LeaderChanges, s.SkewClocks)
	if s.Faults != nil {
		name = fmt.Sprintf("seed=%d_nodes=%d_swarm_light=%t", s.Seed, s.Nodes, s.LightWorkload)
	}
	if s.LinkDelay > 0 {
		name += "_apart=" + s.LinkDelay.String()
	}
	return name
}

// multiRegionDelay is the one-way latency between regions.
const multiRegionDelay = 40 * time.Millisecond

// defaultScenarios returns scenarios that force just over 2,000 leader changes.
func defaultScenarios() (scenarios []scenario, changes int) {
	const count, each = 20, 105
	for i := range count {
		s := scenario{Seed: uint64(i + 1), Nodes: 3, LeaderChanges: each, SkewClocks: i%2 == 1}
		if i%4 == 3 {
			s.Nodes = 5
		}
		scenarios, changes = append(scenarios, s), changes+each
	}
	// These do less in the same time, so they do not count toward the coverage minimums.
	for i := range count / 4 {
		scenarios = append(scenarios, scenario{Seed: uint64(101 + i), Nodes: 3 + 2*(i%2), LeaderChanges: each / 2, SkewClocks: i%2 == 1, LinkDelay: multiRegionDelay})
	}
	for i := range count / 4 {
		scenarios = append(scenarios, allFaultsScenario(uint64(201+i)))
	}
	return append(scenarios, sitesScenario(301), grayScenario(302), promotionScenario(303)), changes
}

// TestSimulation is described in scripts/TESTING.md.
func TestSimulation(t *testing.T) {
	tier.Require(t, tier.CI)
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // many small clusters
	if runRequestedSeeds(t) {
		return
	}
	total := &scenarioTotals{}
	scenarios, wanted := defaultScenarios()
	isShort := raceEnabled || tier.Current() < tier.All
	if isShort {
		scenarios = []scenario{{Seed: 2, Nodes: 3, LeaderChanges: 40, SkewClocks: true}, allFaultsScenario(201)}
	}
	t.Run("worlds", func(t *testing.T) {
		for _, s := range scenarios {
			t.Run(s.String(), func(t *testing.T) {
				t.Parallel()
				r := s.runAndVerify(t)
				r.requireCoverage(t, s)
				total.add(r)
			})
		}
	})
	t.Log(total)
	if !isShort {
		total.requireCoverage(t, wanted)
	}
}

// runAndVerify runs the scenario in a synctest bubble and verifies it outside, in real time. On failure, it
// saves the whole record.
func (s scenario) runAndVerify(t *testing.T) scenarioStats {
	e := &simulationRecord{Scenario: s}
	defer func() {
		if t.Failed() {
			e.save(t)
		}
	}()
	r := s.runInVirtualTime(t, e)
	verdict := e.verify()
	for _, violations := range verdict.violations {
		t.Error(violations)
	}
	r.counts, r.removals, r.rerouted, r.coverage = verdict.counts, verdict.removals, verdict.rerouted, verdict.coverage
	t.Log(r)
	return r
}

// runInVirtualTime runs the scenario in a synctest bubble.
func (s scenario) runInVirtualTime(t *testing.T, e *simulationRecord) (r scenarioStats) {
	synctest.Test(t, func(t *testing.T) { r = s.run(t, e) })
	return r
}

// recoveryTime is the virtual time that a swarm scenario gets beyond Duration. A cluster that has not recovered
// by then is stuck.
const recoveryTime = 5 * time.Minute

// startCluster starts the scenario's nodes. The first invariant violation calls abort.
func (s scenario) startCluster(ctx context.Context, t *testing.T, abort func()) *simulation {
	size := s.Nodes
	switch s.ExtraNodeRole {
	case extraStandby:
		size += 3
	case extraReplicaPair:
		size += 2
	case extraReplica, extraSpare:
		size++
	}
	w := newStoppedCluster(t, size, s.Seed)
	w.linkDelay = s.LinkDelay
	w.applyLinkDelay()
	w.snapshots = SnapshotPolicy{Commands: 60, TrailingBytes: 1, Every: 200 * time.Millisecond}
	if s.Faults != nil {
		w.members = MembershipPolicy{StableFor: 500 * time.Millisecond, Every: 500 * time.Millisecond, MaxVoters: s.Nodes}
	}
	for _, n := range w.nodes[s.Nodes:] {
		n.joins, n.readReplica = true, s.ExtraNodeRole == extraReplica || s.ExtraNodeRole == extraReplicaPair
	}
	if s.ExtraNodeRole == extraReplicaPair {
		w.members.MaxVoters = size
	}
	if s.ExtraNodeRole == extraStandby {
		w.members.DeadVoterAfter = 3 * time.Second
		for i, n := range w.nodes {
			n.region = []string{"a", "b"}[i/3]
		}
	}
	run := &simulation{testCluster: w, history: newClientHistory(), ctx: ctx, began: time.Now(), appliedLog: newAppliedLog(), scenario: s}
	w.monitor = newInvariantMonitor(run.appliedLog, func(violation string) {
		t.Errorf("%s (at %s)", violation, time.Since(run.began))
		w.log.frozen.Store(true)
		abort()
	})
	w.monitor.onElected = run.slowFirstSyncOfLeader
	for _, n := range w.nodes {
		w.boot(n)
	}
	return run
}

// run returns the scenario's statistics and stores its observations in e.
func (s scenario) run(t *testing.T, e *simulationRecord) (r scenarioStats) {
	limit := 4 * time.Hour
	if s.Faults != nil {
		limit = s.Duration + recoveryTime
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	run := s.startCluster(ctx, t, cancel)
	w := run.testCluster
	var working sync.WaitGroup
	defer func() { // also runs after t.Fatal
		cancel()
		working.Wait()
		e.collect(run)
		w.close()
		time.Sleep(time.Minute) //nolint:forbidigo // virtual time: goroutines that wait for late messages end
	}()
	run.setUpTeams()
	for _, n := range w.nodes[s.Nodes:] {
		run.addNode(n)
	}

	load, stopLoad := context.WithCancel(ctx)
	defer stopLoad()
	settle := run.startClients(load, &working)
	if s.SkewClocks {
		working.Go(func() { run.skewClocksRandomly(load, rand.New(rand.NewPCG(s.Seed, 300))) })
	}
	if s.Faults == nil {
		r.changes = run.forceLeaderChanges(s.LeaderChanges, leaderFaults())
	} else {
		r.changes = run.injectRandomFaults(load, &working)
	}
	stopLoad()
	run.healFaults()
	working.Wait()
	settle()

	start := time.Now().UnixMilli()
	state := w.healAndConverge(ctx)
	e.final = encodeSnapshot(t, state)
	// The last entry was stamped at some point in healAndConverge, which a slow connection can stretch to seconds.
	nearest := min(max(state.NowMs, start), time.Now().UnixMilli())
	if drift := time.Duration(state.NowMs-nearest) * time.Millisecond; drift.Abs() > maxDrift {
		t.Errorf("the cluster's time is off the honest clocks by %s", drift)
	}
	damagesDisks := slices.ContainsFunc(s.Faults, func(name string) bool {
		return name == "disk rolled back" || strings.HasPrefix(name, "damaged")
	})
	for _, n := range w.nodes {
		if lost := n.group().EarlyWarningMetrics().LostEntries; len(lost) > 0 && !damagesDisks {
			t.Errorf("%s wrongly reports lost entries: %v", n.name, lost)
		}
	}
	h := run.history
	r.ops, r.unknown, r.settled, r.retries = len(h.ops), h.unknown, h.settled, h.retries
	r.reads, r.byFault, r.virtual = h.countOps(opRead, "")+h.countOps(opStale, ""), h.byFault, time.Since(run.began)
	r.batches = len(h.batches)
	r.taken, r.installed = w.log.snapshots()
	return r
}

// scenarioStats counts what a scenario did.
type scenarioStats struct {
	changes, ops, reads, unknown, settled, retries, taken, installed, removals, rerouted, batches int

	counts   ringModelCounts
	coverage coverageCounts
	byFault  map[string]int
	virtual  time.Duration
}

func (r scenarioStats) String() string {
	return fmt.Sprintf("%d leader changes, %d calls, %d reads, %d batches; %d answers unknown, %d of them settled, %d asked twice; %+v; %d snapshots taken, %d installed; %d agents removed, %d conversations sent on; %s of virtual time",
		r.changes, r.ops, r.reads, r.batches, r.unknown, r.settled, r.retries, r.counts, r.taken, r.installed, r.removals, r.rerouted, r.virtual.Round(time.Second))
}

// requireCoverage fails a scenario that did too little to prove anything.
func (r scenarioStats) requireCoverage(t *testing.T, s scenario) {
	t.Helper()
	if s.Faults != nil {
		if r.ops < 20 || r.batches == 0 {
			t.Errorf("void: %d calls and %d batches", r.ops, r.batches)
		}
		return
	}
	for what, tooFew := range map[string]bool{
		"batches":          r.batches == 0,
		"leader changes":   r.changes < s.LeaderChanges,
		"calls":            r.ops < 4*s.LeaderChanges,
		"reads":            r.reads < s.LeaderChanges/3,
		"turns":            r.counts.turns < s.LeaderChanges,
		"passed over":      r.counts.passed < s.LeaderChanges/4,
		"unknown outcomes": r.unknown < s.LeaderChanges/20,
		"unknown, settled": r.settled < s.LeaderChanges/20,
		"asked twice":      r.retries == 0,
		"snapshots":        r.taken < s.LeaderChanges/10,
	} {
		if tooFew {
			t.Errorf("void: too few %s", what)
		}
	}
}

// scenarioTotals sums the statistics of scenarios.
type scenarioTotals struct {
	mu  sync.Mutex
	sum scenarioStats
}

func (t *scenarioTotals) add(r scenarioStats) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := &t.sum
	s.changes, s.ops, s.reads = s.changes+r.changes, s.ops+r.ops, s.reads+r.reads
	s.unknown, s.settled, s.retries = s.unknown+r.unknown, s.settled+r.settled, s.retries+r.retries
	s.taken, s.installed, s.virtual = s.taken+r.taken, s.installed+r.installed, s.virtual+r.virtual
	s.removals, s.rerouted, s.batches = s.removals+r.removals, s.rerouted+r.rerouted, s.batches+r.batches
	s.counts = s.counts.plus(r.counts)
	if s.byFault == nil {
		s.byFault, s.coverage = map[string]int{}, coverageCounts{}
	}
	s.coverage.add(r.coverage)
	for name, n := range r.byFault {
		s.byFault[name] += n
	}
}

func (t *scenarioTotals) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var faults []string
	for _, name := range slices.Sorted(maps.Keys(t.sum.byFault)) {
		faults = append(faults, fmt.Sprintf("%d x %s", t.sum.byFault[name], name))
	}
	return fmt.Sprintf("%s; %s; %v", t.sum, strings.Join(faults, ", "), t.sum.coverage)
}

// requireCoverage checks the totals, because a single scenario may miss some events.
func (t *scenarioTotals) requireCoverage(test *testing.T, wanted int) {
	test.Helper()
	if t.sum.changes < wanted {
		test.Errorf("void: %d changes of leader, want %d", t.sum.changes, wanted)
	}
	if t.sum.counts.waits < wanted/10 || t.sum.counts.served < wanted/10 {
		test.Errorf("void: %d conversations waited, %d were served from a queue", t.sum.counts.waits, t.sum.counts.served)
	}
	if t.sum.counts.claims < wanted/100 {
		test.Errorf("void: %d claims", t.sum.counts.claims)
	}
	if t.sum.installed < wanted/50 {
		test.Errorf("void: %d snapshots were installed", t.sum.installed)
	}
	if t.sum.removals < wanted/50 || t.sum.rerouted == 0 {
		test.Errorf("void: %d agents were removed, %d conversations sent on", t.sum.removals, t.sum.rerouted)
	}
	for _, missing := range missingCoverage(t.sum.coverage, wanted) {
		test.Errorf("void: %s", missing)
	}
	for _, f := range slices.Concat(leaderFaults(), swarmFaults(), siteFaults()) {
		if t.sum.byFault[f.name] == 0 {
			test.Errorf("void: the fault %q never happened", f.name)
		}
	}
}

// maxDrift is how far cluster time may deviate from the correct clocks. A leader with only two clock readings
// takes the one nearer to its estimate, and that estimate lags by the delivery delay of the newest entry: one
// second on a paused node.
const maxDrift = 1500 * time.Millisecond

// An appliedLog is the log as the nodes have applied it.
type appliedLog struct {
	mu      sync.Mutex
	entries map[uint64]appliedEntry
}

// An appliedEntry is what a node had at an index when it applied it.
type appliedEntry struct {
	Index, Term uint64
	Data        []byte
}

func newAppliedLog() *appliedLog { return &appliedLog{entries: map[uint64]appliedEntry{}} }

// recordFirst returns the entry that was applied first at this index, and whether it is this one.
func (a *appliedLog) recordFirst(entry *raft.Log) (first appliedEntry, isNew bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	first, known := a.entries[entry.Index]
	if !known {
		first = appliedEntry{entry.Index, entry.Term, bytes.Clone(entry.Data)}
		a.entries[entry.Index] = first
	}
	return first, !known
}

func (a *appliedLog) list() []appliedEntry {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.SortedFunc(maps.Values(a.entries), func(x, y appliedEntry) int { return int(x.Index) - int(y.Index) })
}

// replayEntries computes the state from a log, using only package fsm.
func replayEntries(entries []appliedEntry) (s *store.State, violations []string) {
	s = store.NewState()
	return s, replayEntriesOn(s, entries)
}

// replayEntriesOn applies entries to an existing state.
func replayEntriesOn(s *store.State, entries []appliedEntry) (violations []string) {
	stamp, term, now := int64(0), uint64(0), int64(0)
	for _, e := range entries {
		entry, err := fsm.DecodeEntry(e.Data)
		if err == nil {
			now = s.NowMs
			_, err = fsm.Apply(s, e.Index, entry)
		}
		if err != nil {
			return append(violations, fmt.Sprintf("entry %d: %v", e.Index, err))
		}
		// A term's first entry is stamped by a leader that may not have applied all earlier entries yet, so
		// timestamps are compared only within a term.
		if s.NowMs < now || e.Term == term && entry.TimeMs < stamp {
			violations = append(violations, fmt.Sprintf("time runs back: entry %d of term %d is stamped %d, after %d", e.Index, e.Term, entry.TimeMs, stamp))
		}
		stamp, term = s.NowMs, e.Term
	}
	return violations
}
