package cluster

import (
	"context"
	"fmt"
	"net"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
)

// statsByAddress responds to requests for Stats. A node that is missing is down.
type statsByAddress struct {
	FrameSender
	stats map[string]Stats
}

func (s statsByAddress) Call(_ context.Context, address string, _ wire.Frame) (wire.Frame, error) {
	stats, isUp := s.stats[address]
	if !isUp {
		return wire.Frame{}, net.ErrClosed
	}
	payload, err := frameEncoding.Marshal(stats)
	return wire.Frame{Payload: payload}, err
}

func TestOnlyRunningOlderVotersOfThisClusterCount(t *testing.T) {
	const older, previous = previousFeatureLevel - 1, previousFeatureLevel
	follower := func(id string, level uint32) Stats {
		return Stats{NodeID: id, ClusterID: "ours", Version: "v0.0.0+devel", Member: memberStats{FeatureLevel: level}}
	}
	leader := func(id string, level uint32) Stats {
		stats := follower(id, level)
		stats.Leader = true
		return stats
	}
	foreign := leader("n2", older)
	foreign.ClusterID = "theirs"
	servers := []raft.Server{{ID: "n1", Address: "a1"}, {ID: "n2", Address: "a2"}, {ID: "n3", Address: "a3"}}
	servers = append(servers, raft.Server{ID: "n4", Address: "a4", Suffrage: raft.Nonvoter})
	for name, c := range map[string]struct {
		stats                map[string]Stats
		hasLeader, areQuorum bool
	}{
		"all are stopped":          {},
		"an older cluster":         {map[string]Stats{"a2": leader("n2", older), "a3": follower("n3", older)}, true, true},
		"the first release":        {map[string]Stats{"a2": leader("n2", 0), "a3": follower("n3", 0)}, true, true},
		"an election":              {map[string]Stats{"a2": follower("n2", older), "a3": follower("n3", older)}, false, true},
		"the previous release":     {map[string]Stats{"a2": leader("n2", previous), "a3": follower("n3", previous)}, false, false},
		"one forgotten follower":   {map[string]Stats{"a2": leader("n2", FeatureLevel), "a3": follower("n3", older)}, false, false},
		"one forgotten leader":     {map[string]Stats{"a2": follower("n2", FeatureLevel), "a3": leader("n3", older)}, true, false},
		"a voter and a non-voter":  {map[string]Stats{"a3": follower("n3", older), "a4": follower("n4", older)}, false, false},
		"a site that was replaced": {map[string]Stats{"a2": foreign}, false, false},
		"a reused address":         {map[string]Stats{"a2": leader("n9", older)}, false, false},
	} {
		got := findOlderVoters(t.Context(), statsByAddress{stats: c.stats}, "n1", "ours", servers)
		if got.hasLeader != c.hasLeader || got.areQuorum != c.areQuorum {
			t.Errorf("%s: got leader %t and quorum %t, want %t and %t", name, got.hasLeader, got.areQuorum, c.hasLeader, c.areQuorum)
		}
	}
}

func TestOlderReleaseIsTheLastChoiceAsLeader(t *testing.T) {
	voter := func(id string, level uint32, lastIndex uint64) voterFitness {
		stats := Stats{LastIndex: lastIndex, Member: memberStats{FeatureLevel: level}}
		return reportedFitness(voterStats{peer: peer{id: id}, stats: stats}, store.NewState(), 10)
	}
	older := voter("older", previousFeatureLevel-1, 10)
	for want, other := range map[string]voterFitness{
		"previous": voter("previous", previousFeatureLevel, 9),
		"older":    voter("older too", previousFeatureLevel-1, 9),
	} {
		if got, _ := bestSuccessor([]voterFitness{older, other}); got.id != want {
			t.Errorf("beside %s, the successor is %s, want %s", other.id, got.id, want)
		}
	}
}

func TestPreviousReleaseIsTheNewest(t *testing.T) {
	got := fmt.Sprintf("%s at level %d", previousVersion, previousFeatureLevel)
	if want := fmt.Sprintf("0.%d.0 at level %d", len(released.Releases), released.Newest().FeatureLevel); got != want {
		t.Errorf("the previous release is %s, want %s", got, want)
	}
}
