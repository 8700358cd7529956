package cluster

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm/store"
)

// One rule moves leadership away from a faulty node: the leader hands over to a voter whose faults
// are less severe than its own. Every handover lowers the severity, so leadership cannot circle,
// and a fault that all voters share moves nothing.

// A faultSet holds the faults that a voter has as the leader, or would have. A higher bit outweighs
// all lower ones, so sets compare as numbers. Nodes exchange the values, so they must not change.
type faultSet uint8

const (
	faultDestination faultSet = 1 << iota // see Destinations
	faultMemoryLow
	faultClock
	faultUnreachable // followers cannot forward to it
	faultSlowSyncs
	faultStalled // its entries do not commit
	faultDiskFull
	faultMainLoopStuck // see mainLoopMonitor

	// faultsBlockingTransfer also keep Raft's leadership transfer from finishing in time.
	faultsBlockingTransfer = faultUnreachable | faultSlowSyncs | faultStalled | faultMainLoopStuck
)

var faultReasons = map[faultSet]string{
	faultDestination:   "it could not reach a receiver, provider or backup destination that another voter reaches",
	faultMemoryLow:     "its memory was nearly full",
	faultClock:         "its clock was wrong",
	faultUnreachable:   "the followers could not reach its cluster port",
	faultSlowSyncs:     "its disk syncs were slow",
	faultStalled:       "its entries did not reach a quorum; check the network, including the MTU",
	faultDiskFull:      "its disk was nearly full",
	faultMainLoopStuck: "its Raft main loop made no progress",
}

func faultIf(present bool, fault faultSet) faultSet {
	if present {
		return fault
	}
	return 0
}

// worst returns the most severe fault of a set that is not empty.
func (f faultSet) worst() faultSet { return 1 << (bits.Len8(uint8(f)) - 1) }

// A voterFitness describes a voter as a possible leader.
type voterFitness struct {
	peer
	faults      faultSet
	unreachable []string // the nodes that it cannot reach
	mayLead     bool     // it is caught up, and is no read replica
	regionRank  int
	lastIndex   uint64

	isOlderRelease bool // as leader, it would keep the other nodes from starting; see CheckRollingUpgrade
}

func (v voterFitness) isConnectedTo(other voterFitness) bool {
	return !slices.Contains(v.unreachable, other.id) && !slices.Contains(other.unreachable, v.id)
}

// reportedFitness describes a voter by its own report, in a cluster that has committed up to commit.
func reportedFitness(r voterStats, state *store.State, commit uint64) voterFitness {
	member := r.stats.Member
	faults := faultIf(abs(member.SkewMs) > skewLimit.Milliseconds(), faultClock) |
		faultIf(member.SlowSyncs || member.SyncUs >= storage.SlowSyncThreshold.Microseconds(), faultSlowSyncs) |
		faultIf(member.Memory.isLow(), faultMemoryLow) |
		faultIf(member.DiskFull, faultDiskFull)
	return voterFitness{
		peer:        r.peer,
		faults:      faults,
		unreachable: member.Unreachable,
		mayLead:     !member.ReadReplica && r.stats.LastIndex+maxTransferLag >= commit,
		regionRank:  regionRankOfNode(state, r.peer.id),
		lastIndex:   r.stats.LastIndex,

		isOlderRelease: r.stats.isOlderRelease(),
	}
}

func regionRankOfNode(state *store.State, id string) int {
	row, _ := state.Nodes.Announced(store.NodeID(id))
	return regionRank(state.Settings.Regions.Names, row.Region)
}

// bestSuccessor is the one ranking of successors: a supported release, then the least severe faults, then the preferred
// region, then the longest log. Its callers differ only in the candidates that they admit.
func bestSuccessor(candidates []voterFitness) (best voterFitness, found bool) {
	able := slices.DeleteFunc(slices.Clone(candidates), func(v voterFitness) bool { return !v.mayLead })
	if len(able) == 0 {
		return voterFitness{}, false
	}
	return slices.MinFunc(able, func(a, b voterFitness) int {
		return cmp.Or(compareTrueFirst(!a.isOlderRelease, !b.isOlderRelease), cmp.Compare(a.faults, b.faults),
			cmp.Compare(a.regionRank, b.regionRank), cmp.Compare(b.lastIndex, a.lastIndex), cmp.Compare(a.id, b.id))
	}), true
}

// fitterVoter returns the voter that should take over from a leader with these faults, and the
// fault that decides.
func fitterVoter(leaderFaults faultSet, others []voterFitness, quorum int) (successor voterFitness, reason faultSet) {
	fitter := slices.DeleteFunc(slices.Clone(others), func(v voterFitness) bool {
		return v.faults >= leaderFaults || countSupporters(v, leaderFaults, others) < quorum
	})
	successor, found := bestSuccessor(fitter)
	if !found {
		return voterFitness{}, 0
	}
	return successor, (leaderFaults &^ successor.faults).worst()
}

// countSupporters counts the voters with which a successor could commit, itself included. A handover
// gains nothing if every quorum still has a voter with the fault that it should avoid.
func countSupporters(successor voterFitness, leaderFaults faultSet, others []voterFitness) (count int) {
	avoided := (leaderFaults &^ successor.faults) & faultsBlockingTransfer
	if avoided == 0 {
		count++ // the leader
	}
	for _, other := range others {
		if other.faults&avoided == 0 && successor.isConnectedTo(other) {
			count++
		}
	}
	return count
}
