package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// simulateVoterChanges promotes and demotes nodes until nothing is left to do. The first server leads
// until it is to be demoted. lowest is the least number of failures that was tolerated on the way.
func simulateVoterChanges(servers []serverStatus, p MembershipPolicy, primarySite string) (steps []string, lowest int, ends bool) {
	leader := servers[0].id
	lowest = toleranceOf(servers)
	for range 5 * MaxServers {
		wanted := wantedVoters(servers, p, primarySite, leader)
		next, found := nextVoterChange(servers, wanted, p, leader)
		switch {
		case !found:
			return steps, lowest, true
		case next.id == leader:
			leader = filterServers(wanted, func(s serverStatus) bool { return s.voter })[0].id
			steps = append(steps, ">"+leader)
			continue
		case next.voter:
			steps = append(steps, "-"+next.id)
		default:
			steps = append(steps, "+"+next.id)
		}
		servers[slices.IndexFunc(servers, func(s serverStatus) bool { return s.id == next.id })].voter = !next.voter
		lowest = min(lowest, toleranceOf(servers))
	}
	return steps, lowest, false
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

		{"eu/1 eu/1 eu/1 eu/2 eu/2 eu/3.", "+f -c"}, // zones are spread like regions
		{"eu us+ asia us.", "-b +d"},                // a spare takes a dead voter's vote
		{"eu us- asia us.", ""},                     // not dead yet
		{"eu us.^ asia us", ""},                     // the vote does not return
		{"eu us+ asia eu.", "-b +d"},                // even if eu then holds the quorum
		{"eu us+ asia eu.~", ""},                    // but not before the spare is ready
		{"eu eu asia us.", "+d -b"},                 // the spread returns with the region
		{"eu eu asia us.^", ""},                     // unless the region keeps failing
		{"us us ap eu-", "-d"},                      // after a removal, the voter that is down goes first
		{"eu eu eu us asia+ eu.", "-e +f"},          // five voters stay five
		{"eu eu us asia.+ eu. eu.", ""},             // five could not be spread when asia returns
		{"eu eu us us+ asia asia.", "-d +f"},        // the spare keeps the spread
		{"eu eu eu+ eu.r", ""},                      // a read replica is no spare
		{"eu eu eu eu eu+", ""},                     // four would tolerate no more failures
	} {
		steps, _, ends := simulateVoterChanges(parseServerTopology(c.nodes), MembershipPolicy{}.withDefaults(), "")
		if got := strings.Join(steps, " "); got != c.steps || !ends {
			t.Errorf("%s: %q, want %q", c.nodes, got, c.steps)
		}
	}
}

func TestVotersGatherInThePrimarySite(t *testing.T) {
	for _, c := range []struct{ nodes, steps string }{
		{"eu eu eu us. us. us.", "+d -c +e -b +f >d -a"},
		{"eu eu eu us us us.", "+f -c -b >d -a"},
		{"/eu /eu /eu /us. /us. /us.", "+d -c +e -b +f >d -a"},
		{"us us us eu. eu. eu.", ""},
		{"us us us us. us. eu.", "+d +e"},
		{"us us. us. eu. eu.", "+b +c"},
		{"eu eu eu us.+ us.+ us.+", ""},
		{"eu eu eu us.r us.r us.r", ""},
		{"us us us+ eu. eu. eu.", "-c +d"}, // the standby borrows a dead voter's vote
		{"us us us.^ eu eu. eu.", ""},      // until that node has been healthy for long
		{"us us us. eu eu. eu.", "+c -d"},
		{"us us+ us.^ eu eu. eu.", "-b +c"}, // even a flapping node comes before a second standby
		{"us us+ us.~ eu eu. eu.", ""},      // and so does one that has only just returned
		{"us us+ us.- eu eu. eu.", "-b +e"},
	} {
		steps, _, ends := simulateVoterChanges(parseServerTopology(c.nodes), MembershipPolicy{}.withDefaults(), "us")
		if got := strings.Join(steps, " "); got != c.steps || !ends {
			t.Errorf("%s: %q, want %q", c.nodes, got, c.steps)
		}
	}
}

func TestLowerMaxVotersNeedsEveryVoter(t *testing.T) {
	for _, c := range []struct{ nodes, settings, steps string }{
		{"eu eu eu eu eu", "33333", "-e -d"},
		{"eu eu eu eu eu", "33335", ""},
		{"eu eu eu eu eu", "33330", ""},            // an older release does not report its setting
		{"eu eu eu eu eu-", "33330", ""},           // nor does a node that restarts
		{"eu eu eu+ eu eu", "33033", "-c -e"},      // a dead one is not waited for
		{"eu eu eu eu eu+ eu.", "355503", "-e +f"}, // one wrong setting does not interrupt a swap
		{"eu eu. eu.", "500", "+b +c"},             // older releases get votes
		{"eu eu eu eu us asia.", "333333", "+f -d -c -b"},
		{"eu eu eu eu eu eu eu", "0000000", ""},                 // the default takes no vote away
		{"eu eu eu eu eu eu eu+ eu. eu.", "000000000", "+h -g"}, // not even in a swap
		{"eu eu eu eu eu+ eu.", "300000", "+f -e"},
		{"eu eu eu eu eu eu eu", "5555555", "-g -f"},
		{"eu eu eu", "111", "-c -b"},
		{"eu eu eu", "110", ""},
	} {
		servers := parseServerTopology(c.nodes)
		for i := range servers {
			servers[i].maxVoters = int(c.settings[i] - '0')
		}
		steps, _, _ := simulateVoterChanges(servers, MembershipPolicy{MaxVoters: servers[0].maxVoters}.withDefaults(), "")
		if got := strings.Join(steps, " "); got != c.steps {
			t.Errorf("%s with %s: %q, want %q", c.nodes, c.settings, got, c.steps)
		}
	}
}

// TestVoterChangesConverge checks that the changes end for any topology, that no region then holds a quorum
// if that is avoidable, and that no step is unsafe, demotes the leader or loses a healthy quorum.
func TestVoterChangesConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		kinds := strings.Fields("eu eu/2 eu. eu/2. eu- eu+ us us. us.~ us.^ us- us+ usr asia asia. asia.r sa. sa")
		words := rapid.SliceOfN(rapid.SampledFrom(kinds), 1, MaxServers-1).Draw(t, "nodes")
		primarySite := rapid.SampledFrom([]string{"", "", "us"}).Draw(t, "primary site")
		servers := parseServerTopology(strings.Join(append([]string{"eu"}, words...), " "))
		policy := MembershipPolicy{MaxVoters: rapid.IntRange(1, 7).Draw(t, "max voters")}.withDefaults()
		before, tolerated := countVoters(servers), toleranceOf(servers)
		steps, lowest, ends := simulateVoterChanges(servers, policy, primarySite)
		if !ends {
			t.Fatalf("%v go on for ever: %v", words, steps)
		}
		now := countVoters(servers)
		floor := tolerated
		if primarySite != "" || slices.Contains(words, "usr") {
			floor = min(floor, 1) // the operator has asked for fewer voters
		}
		if lowest < floor {
			t.Errorf("%v: %v lowers the tolerance from %d to %d", words, steps, tolerated, lowest)
		}
		if !servers[0].voter && primarySite == "" || before.healthy >= quorumSize(before.voters) && now.healthy < quorumSize(now.voters) {
			t.Errorf("%v: %v leaves %+v of %+v", words, steps, now, before)
		}
		if failureTolerance(before.voters) > 0 && failureTolerance(now.voters) == 0 {
			t.Errorf("%v: %v leaves no spare", words, steps)
		}
		sites, voters := sitesOf(servers), filterServers(servers, func(s serverStatus) bool { return s.voter && !s.readReplica })
		usable := filterServers(slices.Concat(voters, promotableServers(servers, policy)), func(s serverStatus) bool {
			return !s.dead && (s.voter || !s.isVoteDelayed)
		})
		isAvoidable := len(voters) == now.voters && now.voters%2 == 1 && now.healthy+1 >= quorumSize(now.voters+1) &&
			sites.canSpread(usable, now.voters)
		for site, votes := range sites.countBySite(voters) {
			if primarySite == "" && isAvoidable && votes >= quorumSize(now.voters) {
				t.Errorf("%v: after %v, %s has %d of %d voters", words, steps, site, votes, now.voters)
			}
		}
	})
}

func TestStatusWaitsOnlyForNodesThatRespond(t *testing.T) {
	for nodes, want := range map[string]string{
		"eu eu.+ eu eu.+": "a vote cannot be placed",
		"eu eu.+ eu eu.~": "waiting for d to become a voter",
		"eu eu. eu.+":     "a vote cannot be placed",
		"eu eu. eu.":      "waiting for b and c to become voters",
	} {
		servers := parseServerTopology(nodes)
		for i, s := range servers {
			if s.dead {
				servers[i].dead, servers[i].silentFor = false, time.Second
			}
		}
		if got := describeDuePromotions(servers, MembershipPolicy{}.withDefaults(), ""); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", nodes, got, want)
		}
	}
}

// settleWithCuts lets the planner move votes under lasting cuts, such as "bc", and checks each step. It returns the steps.
func settleWithCuts(t *testing.T, servers []serverStatus, cuts []string, primarySite string) string {
	t.Helper()
	p, leader := MembershipPolicy{}.withDefaults(), "a"
	for _, cut := range cuts {
		servers[cut[0]-'a'].cannotReach = append(servers[cut[0]-'a'].cannotReach, cut[1:])
	}
	var steps []string
	for range 3 * len(servers) {
		for i, s := range servers {
			servers[i].dead, servers[i].isLongCut = !s.healthy, s.voter && s.isCutFromAVoter(servers)
		}
		markCutVotersDead(servers, p, leader)
		wanted, before := wantedVoters(servers, p, primarySite, leader), toleranceOf(servers)
		next, found := nextVoterChange(servers, wanted, p, leader)
		switch {
		case !found:
			return strings.Join(steps, " ")
		case next.id == leader:
			leader = filterServers(wanted, func(s serverStatus) bool { return s.voter })[0].id
			steps = append(steps, ">"+leader)
			continue
		case next.voter:
			steps = append(steps, "-"+next.id)
		case next.isCutFromAVoter(servers):
			t.Fatalf("cuts %v: after %v, %s gets a vote that it cannot use", cuts, steps, next.id)
		default:
			steps = append(steps, "+"+next.id)
		}
		servers[next.id[0]-'a'].voter = !next.voter
		if after := toleranceOf(servers); after < before {
			t.Fatalf("cuts %v: %v lowers the tolerance from %d to %d", cuts, steps, before, after)
		}
	}
	t.Fatalf("cuts %v: the votes keep moving: %v", cuts, steps)
	return ""
}

func TestSpareReplacesTheVoterThatItCannotReach(t *testing.T) {
	for _, c := range []struct{ nodes, cuts, primarySite, steps string }{
		{"eu eu eu eu.", "bc bd", "", "-b +d"},
		{"eu eu eu eu.", "bc cd", "", "-c +d"},
		{"eu eu eu eu.", "bc bd cd", "", ""},            // either voter that remains is out of reach
		{"eu eu eu eu.", "bd", "", ""},                  // the voters are fine
		{"eu eu eu eu.", "ab ad", "", ">b -a +d"},       // the leader goes first too
		{"eu eu eu eu eu+ eu.", "bc bf", "", "-b -e"},   // three good voters tolerate as much as five with a dead one
		{"eu eu eu eu. eu.", "bc bd be", "eu", "-b +d"}, // five voters would include b
	} {
		if got := settleWithCuts(t, parseServerTopology(c.nodes), strings.Fields(c.cuts), c.primarySite); got != c.steps {
			t.Errorf("%s with the cuts %s: %q, want %q", c.nodes, c.cuts, got, c.steps)
		}
	}
}

func TestNoSetOfCutsCostsTolerance(t *testing.T) {
	for _, nodes := range []string{"eu eu eu eu. eu.", "eu us asia eu. us.", "eu eu eu eu eu eu.", "eu eu eu eu eu+ eu."} {
		var links []string
		count := len(strings.Fields(nodes))
		for from := range count {
			for to := from + 1; to < count && (from > 0 || count < 6); to++ { // six nodes: the leader reaches all
				links = append(links, string([]byte{byte('a' + from), byte('a' + to)}))
			}
		}
		for _, set := range nodeSet(1<<len(links) - 1).subsets() {
			cuts := slices.DeleteFunc(slices.Clone(links), func(l string) bool { return !set.has(slices.Index(links, l)) })
			for _, primarySite := range []string{"", "eu"} {
				settleWithCuts(t, parseServerTopology(nodes), cuts, primarySite)
			}
		}
	}
}
