package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/storage"
)

const (
	// fitnessCheckInterval is how often a node examines itself. It polls the voters only if it finds a fault.
	fitnessCheckInterval = 250 * time.Millisecond

	// fasterSyncFactor is how much faster another disk must be to count as better.
	fasterSyncFactor = 4

	// blockedSyncAfter is how long one sync may take before the node stops accepting requests.
	blockedSyncAfter = 3500 * time.Millisecond

	// After probeStallAfter without a commit, the leader tests whether its large packets arrive. After
	// unexplainedStallAfter it hands over even if they do, but the cluster tries that only once per
	// handoverReportedFor, because all links may be equally slow.
	probeStallAfter       = 750 * time.Millisecond
	unexplainedStallAfter = 5 * time.Second

	// resignationCooldown is the minimum time between two resignations of a node.
	resignationCooldown = 10 * time.Second

	handoverReportedFor = 10 * time.Minute
)

// A handover records why this node last gave up leadership.
type handover struct {
	reason faultSet
	at     time.Time
}

// A fitnessMonitor finds this node's faults. On the leader it applies the rule of fitness.go.
type fitnessMonitor struct {
	replica      *replica
	peers        *peerClient
	transfer     *leadershipTransfer
	resignation  *resignation
	space        *spaceMonitor
	clocks       *clockMonitor
	destinations *destinationMonitor
	leaderState  *leaderState
	mainLoop     *mainLoopMonitor
	logger       hclog.Logger

	stall            commitStall
	probedStall      *time.Time  // the start of the last stall that was probed
	resignedTerm     uint64      // the last term in which this node resigned
	slowerThanQuorum atomic.Bool // this node's disk is slow, and a quorum's disks are not
	lastHandover     atomic.Pointer[handover]
}

// run loops until ctx ends.
func (m *fitnessMonitor) run(ctx context.Context) {
	for ; ctx.Err() == nil; sleep(ctx, fitnessCheckInterval) {
		m.stall.observe(m.replica)
		m.compareDisks(ctx)
		switch {
		case !m.replica.isLeader():
		case m.mainLoop.isStuck() && m.resignedTerm == m.replica.raft.CurrentTerm():
			// Raft cannot learn of the next leader. A second resignation would depose that leader.
			m.resignation.begin(peer{})
			m.leaderState.stepDown()
		case !m.resignation.isInEffect():
			m.handOverIfUnfit(ctx)
		}
	}
}

func (m *fitnessMonitor) compareDisks(ctx context.Context) {
	own := m.space.disk.SyncLatency()
	own.Latest = max(own.Latest, m.space.disk.LastSyncDuration())
	isStillSlow := m.slowerThanQuorum.Load() && own.Latest >= storage.SlowSyncThreshold
	if !own.IsSlow && own.Pending < blockedSyncAfter && !isStillSlow {
		m.slowerThanQuorum.Store(false)
		return
	}
	reports, quorum := m.peers.respondingVoters(ctx)
	faster := slices.DeleteFunc(reports, func(r voterStats) bool { return !r.syncsFasterThan(own.Latest) })
	m.slowerThanQuorum.Store(len(faster) >= quorum)
}

// syncsFasterThan also requires a fast disk, because latency may include the wait for a compaction.
func (r voterStats) syncsFasterThan(latency time.Duration) bool {
	member := r.stats.Member
	took := time.Duration(max(member.SyncUs, member.LogSyncUs)) * time.Microsecond
	return took < storage.SlowSyncThreshold/2 && fasterSyncFactor*took < latency
}

func (m *fitnessMonitor) handOverIfUnfit(ctx context.Context) {
	term := m.replica.raft.CurrentTerm()
	if m.mayResign() && m.probeForLostEntries(ctx) {
		// The voters' reports may be lost too, so an election must find the successor.
		m.resign(term, peer{}, faultStalled)
		return
	}
	if m.ownFaults() == 0 {
		return
	}
	commit := m.replica.raft.CommitIndex()
	reports, quorum := m.peers.respondingVoters(ctx)
	m.stall.observe(m.replica)
	own := m.ownFaults()
	var others []voterFitness
	for _, r := range reports {
		others = append(others, m.fitnessOf(r, own, commit))
	}
	switch successor, reason := fitterVoter(own, others, quorum); {
	case reason == 0:
		sleep(ctx, fitnessCheckInterval) // a fault that all share may last for days
	case reason&faultsBlockingTransfer == 0:
		m.transferTo(ctx, successor.id, reason)
	case m.mayResign():
		m.resign(term, successor.peer, reason)
	}
}

// probeForLostEntries reports whether commits have stalled because large packets are lost. It probes
// once per stall, because on a slow link the probes would delay the entries.
func (m *fitnessMonitor) probeForLostEntries(ctx context.Context) bool {
	stall := m.stall.since.Load()
	if m.stall.duration() < probeStallAfter || stall == m.probedStall {
		return false
	}
	m.probedStall = stall
	if m.peers.largePacketsReachQuorum(ctx) {
		return false
	}
	m.stall.observe(m.replica)
	return m.stall.since.Load() == stall
}

func (m *fitnessMonitor) ownFaults() faultSet {
	_, voters := m.replica.peers()
	return faultIf(m.destinations.hasBetterVoter(), faultDestination) |
		faultIf(!m.clocks.healthCheck().OK, faultClock) |
		faultIf(m.peers.countVotersCutFrom(m.replica.self) >= quorumSize(voters), faultUnreachable) |
		faultIf(m.space.disk.SyncLatency().IsSlow, faultSlowSyncs) |
		faultIf(m.stall.duration() >= unexplainedStallAfter, faultStalled) |
		faultIf(m.space.memory.usage().isLow(), faultMemoryLow) |
		faultIf(m.space.full.Load(), faultDiskFull) |
		faultIf(m.mainLoop.isStuck(), faultMainLoopStuck)
}

// fitnessOf assumes that a voter shares each of the leader's faults, unless its report shows otherwise.
func (m *fitnessMonitor) fitnessOf(r voterStats, leaderFaults faultSet, commit uint64) voterFitness {
	member, state := r.stats.Member, m.replica.machine.Latest()
	isWaitingForEntries := r.stats.LastIndex <= commit && r.syncsFasterThan(unexplainedStallAfter) &&
		r.stats.Applied+maxTransferLag >= r.stats.LastIndex
	shared := faultIf(!m.destinations.isBetterVoter(r.peer.id), faultDestination) |
		faultIf(!r.syncsFasterThan(m.space.disk.SyncLatency().Latest), faultSlowSyncs) |
		faultIf(!member.Memory.hasMoreRoomThan(m.space.memory.usage()), faultMemoryLow) |
		faultIf(!isWaitingForEntries || member.HandedOverFor == faultStalled, faultStalled)
	observed := faultIf(m.clocks.skewOf(r).Abs() > skewLimit, faultClock) |
		faultIf(member.CutFromLeader != "" && leaderFaults&faultUnreachable == 0, faultUnreachable) |
		faultIf(member.MainLoopBlocked, faultMainLoopStuck)
	fitness := reportedFitness(r, state, commit)
	fitness.faults |= observed | shared&leaderFaults
	return fitness
}

func (m *fitnessMonitor) fitnessAsSuccessor(r voterStats, commit uint64) voterFitness {
	return m.fitnessOf(r, m.ownFaults(), commit)
}

func (m *fitnessMonitor) transferTo(ctx context.Context, id string, reason faultSet) {
	ctx, cancel := context.WithTimeout(ctx, clockCompareInterval)
	defer cancel()
	if err := m.transfer.transfer(ctx, func(r voterStats) bool { return r.peer.id == id }); err != nil && m.replica.isLeader() {
		m.logger.Warn("leadership transfer to a fitter voter failed", "to", id, "reason", faultReasons[reason], "error", err)
		sleep(ctx, time.Second)
		return
	}
	m.recordHandover(id, reason)
}

func (m *fitnessMonitor) mayResign() bool {
	last := m.lastHandover.Load()
	return last == nil || time.Since(last.at) >= resignationCooldown
}

func (m *fitnessMonitor) resign(term uint64, successor peer, reason faultSet) {
	if !m.replica.isLeader() || m.replica.raft.CurrentTerm() != term {
		return
	}
	m.resignedTerm = term
	m.resignation.begin(successor)
	m.recordHandover(successor.id, reason) // logs, so it comes last
}

func (m *fitnessMonitor) recordHandover(successor string, reason faultSet) {
	m.lastHandover.Store(&handover{reason, time.Now()})
	m.logger.Warn("this node gave up leadership", "reason", faultReasons[reason], "to", successor)
}

// recentHandover returns the zero value after handoverReportedFor.
func (m *fitnessMonitor) recentHandover() handover {
	if last := m.lastHandover.Load(); last != nil && time.Since(last.at) < handoverReportedFor {
		return *last
	}
	return handover{}
}

func (m *fitnessMonitor) notices() (list []string) {
	if last := m.recentHandover(); last.reason != 0 {
		ago := time.Since(last.at).Round(time.Second)
		list = append(list, fmt.Sprintf("%s gave up leadership %s ago, because %s.", m.replica.self, ago, faultReasons[last.reason]))
	}
	return append(list, m.destinations.notices()...)
}

// A commitStall measures how long the leader's oldest uncommitted entry has waited. One goroutine
// calls observe.
type commitStall struct {
	term, commit uint64
	since        atomic.Pointer[time.Time] // nil: no entry waits
}

func (s *commitStall) observe(r *replica) {
	term, commit := r.raft.CurrentTerm(), r.raft.CommitIndex()
	switch {
	case !r.isLeader() || commit >= r.raft.LastIndex():
		s.since.Store(nil)
	case s.since.Load() == nil || term != s.term || commit != s.commit:
		s.since.Store(new(time.Now()))
	}
	s.term, s.commit = term, commit
}

func (s *commitStall) duration() time.Duration {
	if since := s.since.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}
