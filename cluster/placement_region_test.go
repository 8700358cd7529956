package cluster

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// parseServerTopology parses a cluster, leader first. Each word is REGION or REGION/ZONE, with suffixes for a
// node that is a non-voter (.), is unhealthy (-), has only just become healthy (~), is behind (<), has a full
// disk (#), is a read replica (r), or manually transferred leadership to the leader (!). A node can also be
// dead (+), or have lost its vote that way repeatedly (^).
func parseServerTopology(text string) (list []serverStatus) {
	for i, word := range strings.Fields(text) {
		where := strings.TrimRight(word, ".-~<#r!+^")
		marks := word[len(where):]
		region, zone, _ := strings.Cut(where, "/")
		s := serverStatus{id: string(rune('a' + i)), voter: !strings.Contains(marks, "."), healthy: !strings.Contains(marks, "-"), healthyFor: time.Minute}
		s.placement = placement{announced: true, region: region, zone: zone, unfit: strings.Contains(marks, "#"), readReplica: strings.Contains(marks, "r")}
		if strings.Contains(marks, "~") {
			s.healthyFor = time.Second
		}
		if strings.Contains(marks, "+") {
			s.healthy, s.dead = false, true
		}
		s.isVoteDelayed = strings.Contains(marks, "^")
		if strings.Contains(marks, "<") {
			s.behind = maxTransferLag + 1
		}
		if strings.Contains(marks, "!") {
			s.transferredTo = "a"
		}
		list = append(list, s)
	}
	return list
}

func TestPreferredSuccessor(t *testing.T) {
	for _, c := range []struct{ preferred, nodes, want string }{
		{"eu us", "us eu asia", "b"},
		{"eu us", "asia us eu", "c"},
		{"eu us", "asia us eu-", "b"}, // fall back to the second choice
		{"eu us", "us us eu-", ""},
		{"eu us", "eu eu us", ""},
		{"eu", "asia us us", ""},
		{"", "us eu asia", ""},
		{"mars eu", "us eu asia", "b"},
		{"eu", "us eu. eu~ eu< eu# eur", ""},
		{"eu", "us eu- eu", "c"},
		{"eu", "us eu! eu", ""}, // an operator chose this leader
	} {
		got, ok := preferredSuccessor(parseServerTopology(c.nodes), "a", strings.Fields(c.preferred))
		if got.id != c.want || ok != (c.want != "") {
			t.Errorf("%q is preferred, and there are %q: to %q (%v), want %q", c.preferred, c.nodes, got.id, ok, c.want)
		}
	}
}

// TestFailbackBacksOff checks that the first failback is immediate, that the pause doubles while leadership
// keeps moving away, and that it resets after a quiet period.
func TestFailbackBacksOff(t *testing.T) {
	var r failbackBackoff
	now := time.Now()
	r.recordLeaderRank(now, 0, 1)
	for i, pause := range []time.Duration{0, time.Minute, 2 * time.Minute, 4 * time.Minute, 8 * time.Minute, maxFailbackDelay, maxFailbackDelay} {
		r.recordLeaderRank(now, 1, 1)
		if !r.isRetryDue(now.Add(pause)) || pause > 0 && r.isRetryDue(now.Add(pause-time.Second)) {
			t.Errorf("after %d times it may be tried after %s, want %s", i+1, r.delay, pause)
		}
		now = now.Add(pause + 10*time.Second)
		r.recordLeaderRank(now, 0, 1)
		now = now.Add(10 * time.Second)
	}
	r.recordLeaderRank(now, 1, 2)
	if !r.isRetryDue(now) {
		t.Error("other regions are preferred now, and it waits because of the old ones")
	}
	r.recordLeaderRank(now, 0, 2)
	r.recordLeaderRank(now, 1, 2)
	r.recordLeaderRank(now.Add(time.Second), 0, 2)
	if now = now.Add(time.Hour); !r.isRetryDue(now) {
		t.Error("it waits for an hour")
	}
	if r.recordLeaderRank(now, 1, 2); !r.isRetryDue(now) {
		t.Error("it waits after a quiet hour")
	}
}

// TestLeaderReturnsToPreferredRegion partitions the leader's region so that another one leads. After healing,
// leadership must return soon, in one transfer that no writer notices.
func TestLeaderReturnsToPreferredRegion(t *testing.T) {
	tier.Require(t, tier.All)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		w := newStoppedCluster(t, 3, 71)
		defer w.close()
		for i, n := range w.nodes {
			n.region = []string{"asia", "eu", "us"}[i]
			w.boot(n)
		}
		w.setUpTeam(ctx, 3, nil)
		eu, us := w.nodes[1], w.nodes[2]
		w.mustPropose(ctx, fsm.PreferRegions{Regions: []string{"eu", "us"}})
		w.await(ctx, "the leader to stand in the preferred region", func() bool { return w.leader() == eu })

		w.net.Isolate(eu.name)
		w.awaitLeader(ctx, eu)
		w.await(ctx, "the second best region to lead", func() bool { return w.leader() == us })
		sleep(ctx, 20*time.Second)
		w.net.Heal()
		healed, term, longest := time.Now(), us.group().replica.raft.CurrentTerm(), time.Duration(0)
		for i := 0; w.leader() != eu || time.Since(healed) < 40*time.Second; i++ {
			start := time.Now()
			w.mustProposeOn(ctx, w.nodes[i%3], openConversation(conversationID(i)))
			longest = max(longest, time.Since(start))
			if w.leader() != eu && time.Since(healed) > 30*time.Second {
				t.Fatalf("%s after it healed the leader is not back", time.Since(healed))
			}
			sleep(ctx, 200*time.Millisecond)
		}
		if now := eu.group().replica.raft.CurrentTerm(); now != term+1 {
			t.Errorf("%d terms since it healed, want one", now-term)
		}
		if longest > time.Second {
			t.Errorf("a write took %s", longest)
		}

		// After a manual transfer, the preferred region is ignored for a while.
		if _, err := eu.group().Members.Transfer(ctx, us.name); err != nil {
			t.Fatal(err)
		}
		sleep(ctx, manualTransferGrace/2)
		if w.leader() != us {
			t.Error("somebody has made another node the leader, and it did not stay")
		}
		w.healAndConverge(ctx)
	})
}
