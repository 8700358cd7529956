package cluster

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// simulateVoterChanges lets the leader, the first server, promote and demote nodes until it is done.
func simulateVoterChanges(servers []serverStatus, p MembershipPolicy) (steps []string, ends bool) {
	at := func(s serverStatus) *serverStatus {
		return &servers[slices.IndexFunc(servers, func(one serverStatus) bool { return one.id == s.id })]
	}
	for range 5 * MaxServers {
		give, found := nextToPromote(servers, p)
		if !found {
			give, found = nextToPromoteForBalance(servers, p)
		}
		if found {
			at(give).voter = true
			steps = append(steps, "+"+give.id)
			continue
		}
		take, found := nextToDemote(servers, servers[0].id)
		if !found {
			return steps, true
		}
		at(take).voter = false
		steps = append(steps, "-"+take.id)
	}
	return steps, false
}

func TestVotersAreSpreadOverRegions(t *testing.T) {
	for _, c := range []struct{ nodes, steps string }{
		{"eu eu. eu. us. asia.", "+d +e"},                   // one voter per region: with five, eu would have three
		{"eu eu. us. us. asia.", "+c +e +b +d"},             // two, two and one
		{"eu eu eu us. asia.", "+d -c +e -b"},               // one at a time, and never the leader
		{"eu eu eu us asia us.", "+f -c"},                   // a sixth node allows five votes to be spread
		{"eu eu eu us asia", ""},                            // too few nodes
		{"eu eu us asia", "-b"},                             // four tolerate no more node or region failures than three
		{"eu eu eu us.", ""},                                // with two regions, one always holds the quorum
		{"eu eu. us. us.", "+c +b"},                         // but both get votes
		{"eu eu eu us.~ asia.~", ""},                        // not stable yet
		{"eu eu- eu us. asia.", "+d -b +e -c"},              // the dead voter is demoted first
		{"eu eu- eu- us. asia.", ""},                        // no quorum to commit a change
		{"eu us asia asia.r", ""},                           // a read replica gets no vote
		{"eu us asiar", ""},                                 // its vote is needed
		{"eu us asiar us.", "+d -c"},                        // demoted once another node has a vote
		{"eu us eu us asiar", "-e"},                         // four also tolerate one failure
		{"eu usr", "-b"},                                    // two tolerate no failure either
		{"eu/1 eu/1. eu/2. eu/2. eu/3.", "+c +e +b +d"},     // zones within a region
		{"eu/1 eu/2 eu/2 us/1. us/1. asia.", "+d +f +e -c"}, // demote in the zone with more voters
		{"/1 /1. /2.", "+c +b"},                             // zones without regions
		{"eu eu eu us. asia. .", "+d +e"},                   // a node has no region, so regions are ignored
	} {
		steps, ends := simulateVoterChanges(parseServerTopology(c.nodes), MembershipPolicy{}.withDefaults())
		if got := strings.Join(steps, " "); got != c.steps || !ends {
			t.Errorf("%s: %q, want %q", c.nodes, got, c.steps)
		}
	}
}

// TestVoterChangesConverge checks that the changes end for any topology, that no region then holds a quorum
// if that is avoidable, and that no step is unsafe, demotes the leader or loses a healthy quorum.
func TestVoterChangesConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOfN(rapid.SampledFrom(strings.Fields("eu eu/2 eu. eu/2. eu- us us. us.~ us- usr asia asia. asia.r sa. sa")), 1, MaxServers-1).Draw(t, "nodes")
		servers := parseServerTopology(strings.Join(append([]string{"eu"}, words...), " "))
		policy := MembershipPolicy{MaxVoters: rapid.IntRange(1, 7).Draw(t, "max voters")}.withDefaults()
		before := countVoters(servers)
		steps, ends := simulateVoterChanges(servers, policy)
		if !ends {
			t.Fatalf("%v go on for ever: %v", words, steps)
		}
		now := countVoters(servers)
		if !servers[0].voter || before.healthy >= quorumSize(before.voters) && now.healthy < quorumSize(now.voters) {
			t.Errorf("%v: %v leaves %+v of %+v", words, steps, now, before)
		}
		if failureTolerance(before.voters) > 0 && failureTolerance(now.voters) == 0 {
			t.Errorf("%v: %v leaves no spare", words, steps)
		}
		s, counts := voterDistributionOf(servers, promotableServers(servers, policy))
		if counts && s.all == now.voters && s.all%2 == 1 && s.canSurviveRegionLoss(s.all) && s.excessVoters() > 0 && now.healthy+1 >= quorumSize(now.voters+1) {
			t.Errorf("%v: after %v a region has too many: %v", words, steps, s.votes)
		}
	})
}
