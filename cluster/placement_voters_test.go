package cluster

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// simulateVoterChanges lets the leader, the first server, give and take votes until it leaves them.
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
		{"eu eu. eu. us. asia.", "+d +e"},                   // one in each region: of five votes eu would have three
		{"eu eu. us. us. asia.", "+c +e +b +d"},             // two, two and one
		{"eu eu eu us. asia.", "+d -c +e -b"},               // one at a time, and never the leader's
		{"eu eu eu us asia us.", "+f -c"},                   // with the sixth node five can be spread
		{"eu eu eu us asia", ""},                            // nodes are missing
		{"eu eu us asia", "-b"},                             // four survive no more failures than three, and no region less
		{"eu eu eu us.", ""},                                // of two regions one has the majority in any case
		{"eu eu. us. us.", "+c +b"},                         // but both have some
		{"eu eu eu us.~ asia.~", ""},                        // not stable yet
		{"eu eu- eu us. asia.", "+d -b +e -c"},              // that of the dead is taken first
		{"eu eu- eu- us. asia.", ""},                        // nobody could agree to it
		{"eu us asia asia.r", ""},                           // a read replica gets no vote
		{"eu us asiar", ""},                                 // its vote is needed
		{"eu us asiar us.", "+d -c"},                        // it is taken when another node has one
		{"eu us eu us asiar", "-e"},                         // four survive a failure, too
		{"eu usr", "-b"},                                    // two survive none either
		{"eu/1 eu/1. eu/2. eu/2. eu/3.", "+c +e +b +d"},     // the zones of a region
		{"eu/1 eu/2 eu/2 us/1. us/1. asia.", "+d +f +e -c"}, // of the fuller zone
		{"/1 /1. /2.", "+c +b"},                             // zones without regions
		{"eu eu eu us. asia. .", "+d +e"},                   // who does not say its region: they do not count
	} {
		steps, ends := simulateVoterChanges(parseServerTopology(c.nodes), MembershipPolicy{}.withDefaults())
		if got := strings.Join(steps, " "); got != c.steps || !ends {
			t.Errorf("%s: %q, want %q", c.nodes, got, c.steps)
		}
	}
}

// TestVoterChangesConverge: however the nodes stand, the changes end; then no region has a majority
// if the nodes allow it, no step was unsafe, and the leader and every healthy majority stay.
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
