package recovery

import (
	"cmp"
	"context"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// A WorkComparison has the writes of two related clusters since they parted. It is for operators; the ranking
// weighs the work differently.
type WorkComparison struct{ Own, Other uint64 }

// CompareWork reports false unless the nodes are in two related clusters that count their work.
func CompareWork(own, other Standing) (WorkComparison, bool) {
	related, isCounted := findCountedRelation(own, other)
	if !isCounted || own.ClusterID == other.ClusterID {
		return WorkComparison{}, false
	}
	fork := cmp.Or(related.ours, related.theirs)
	if related.theirs != nil && related.theirs.StartWork < fork.StartWork {
		fork = related.theirs
	}
	return WorkComparison{Own: own.unsharedWork(*fork), Other: other.unsharedWork(*fork)}, true
}

func (s Standing) unsharedWork(fork wire.Replacement) uint64 {
	count := s.Work.Count
	if s.StayReason != "" {
		count = cmp.Or(s.StoppedWork, count)
	}
	if count < fork.StartWork { // the node lags, or was reverted
		return s.Work.CountSince(fork.SharedMs)
	}
	return count - fork.StartWork
}

// FetchWorkComparison compares the node of a data directory, whose cluster port is at address, with the busiest
// related cluster that responds.
func FetchWorkComparison(ctx context.Context, dir, address string, security *wire.TLS) (busiest WorkComparison, found bool) {
	own, err := readStanding(dir)
	if err != nil {
		return busiest, false
	}
	self, _ := storage.NodeIDOf(dir) // NewPool rejects an empty id
	pool, err := wire.NewPool(wire.Options{NodeID: self, TLS: security})
	if err != nil {
		return busiest, false
	}
	defer pool.Close()
	standings := fetchStandings(ctx, pool, append(own.listKnownAddresses(), address))
	for _, member := range standings {
		if member.ClusterID == own.ClusterID && member.HasLeader {
			own.Work = member.Work
		}
	}
	if own.Work.Count == 0 && own.StayReason == "" {
		if s, err := Read(dir); err == nil { // the node is stopped
			own.Work = s.State.Work
		}
	}
	for _, other := range standings {
		if work, ok := CompareWork(own, other); ok && work.Other >= busiest.Other {
			busiest, found = work, true
		}
	}
	return busiest, found
}

func (l Lineage) listKnownAddresses() []string {
	addresses := l.RelatedAddresses()
	for _, r := range l.Replacements {
		addresses = append(addresses, r.FounderAddress)
	}
	return addresses
}
