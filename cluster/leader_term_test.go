package cluster

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// setUpWaitingQueue queues five conversations for a team whose agents are all away. An agent who returns gets
// one immediately and then one every ten seconds.
func setUpWaitingQueue(ctx context.Context, w *testCluster) {
	w.t.Helper()
	one, interval, never := uint32(1), uint32(10), uint32(0)
	team := fsm.PutTeam{ID: "team", Name: "Team", Members: []fsm.TeamMember{{Agent: "a0"}, {Agent: "a1"}, {Agent: "a2"}},
		Rotation: &store.RotationSettings{DrainBurst: &one, DrainIntervalSeconds: &interval, AlertAfterSeconds: &never}}
	w.mustPropose(ctx, team)
	for i := range 3 {
		w.mustPropose(ctx, setPresence(i, "away"))
	}
	for i := range 5 {
		w.mustPropose(ctx, openConversation(conversationID(i)))
	}
}

// TestTimersFireWithoutACommand checks that the leader's own ticks fire timers on time, and that the next
// leader continues them.
func TestTimersFireWithoutACommand(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, failover := range map[string]bool{"one leader": false, "through a failover": true} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 51, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
				setUpWaitingQueue(ctx, w)
				w.mustPropose(ctx, setPresence(0, "available"))
				back := time.Now()
				if failover {
					sleep(ctx, 25*time.Second)
					w.net.Isolate(leader.name)
					w.awaitLeader(ctx, leader)
				}
				sleep(ctx, 60*time.Second-time.Since(back))
				var taken []time.Duration
				state := w.healAndConverge(ctx)
				for rec := range state.Records.From(store.RecordID{}) {
					if rec.Decision != nil && rec.Decision.Assignee != 0 {
						taken = append(taken, time.UnixMilli(rec.TimeMs).Sub(back))
					}
				}
				if len(taken) != 5 {
					t.Fatalf("%d were taken, after %v", len(taken), taken)
				}
				// Times have millisecond resolution, and an entry takes a few milliseconds.
				for i, at := range taken {
					want := time.Duration(i) * 10 * time.Second
					if off := at - want; off < -20*time.Millisecond || off > time.Duration(i+1)*20*time.Millisecond {
						t.Errorf("number %d was taken after %s, want %s", i, at, want)
					}
				}
			})
		})
	}
}

// TestTimerDueWhileNobodyLed checks that such a timer fires as soon as there is a leader.
func TestTimerDueWhileNobodyLed(t *testing.T) {
	withCluster(t, 52, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		setUpWaitingQueue(ctx, w)
		w.mustPropose(ctx, setPresence(0, "available"))
		for _, n := range w.nodes {
			w.net.Isolate(n.name)
		}
		sleep(ctx, 15*time.Second)
		w.net.Heal()
		n := w.awaitLeader(ctx)
		w.await(ctx, "the timer to fire", func() bool { return n.group().Latest().Timers.Len() > 0 && countAssigned(n) == 2 })
	})
}

// TestTimerTickDuringSlowWrite makes a timer due during a disk write that takes seconds, but not long enough
// for the disk to count as failed. The leader must continue afterwards.
func TestTimerTickDuringSlowWrite(t *testing.T) {
	withCluster(t, 55, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		setUpWaitingQueue(ctx, w)
		w.mustPropose(ctx, setPresence(0, "available"))
		sleep(ctx, 9*time.Second) // the next assignment is due in a second
		leader.disk.SetWriteDelay(8 * time.Second)
		slow := make(chan *Error, 1)
		go func() {
			_, failed := propose(ctx, leader, time.Minute, openConversation("slow"), "slow")
			slow <- failed
		}()
		sleep(ctx, 100*time.Millisecond)
		leader.disk.SetWriteDelay(time.Millisecond)
		if failed := <-slow; failed != nil {
			t.Error(failed)
		}
		soon, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		w.awaitLeader(soon)
		w.await(soon, "the timer to fire", func() bool { return countAssigned(leader) >= 2 })
	})
}

func countAssigned(n *simNode) (count int) {
	for rec := range n.group().Latest().Records.From(store.RecordID{}) {
		if rec.Decision != nil && rec.Decision.Assignee != 0 {
			count++
		}
	}
	return count
}

// TestIdleClusterProposesNothing checks that an idle cluster writes only the ticks that the state requires:
// the idempotency keys of the nodes' own commands expire within two minutes. Long timeouts make the simulated
// hours cheap.
func TestIdleClusterProposesNothing(t *testing.T) {
	tier.Require(t, tier.All)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
		defer cancel()
		w := newStoppedCluster(t, 3, 53)
		defer w.close()
		w.timing = RaftTimeouts{Heartbeat: 20 * time.Second, Election: 20 * time.Second, Lease: 10 * time.Second, Commit: time.Second}
		for _, n := range w.nodes {
			w.boot(n)
		}
		w.setUpTeam(ctx, 3, nil)
		w.healAndConverge(ctx)
		leader := w.awaitLeader(ctx)
		start := leader.group().replica.raft.LastIndex()
		sleep(ctx, 5*time.Minute)
		quiet := leader.group().replica.raft.LastIndex()
		if quiet == start || quiet > start+12 {
			t.Errorf("%d entries while keys expired", quiet-start)
		}
		night := 3 * time.Hour
		if raceEnabled {
			night = 30 * time.Minute
		}
		sleep(ctx, night)
		for _, n := range w.nodes {
			if last := n.group().replica.raft.LastIndex(); last != quiet {
				t.Errorf("%s: the log grew from %d to %d in a quiet night", n.name, quiet, last)
			}
		}
		if due, ok := leader.group().replica.machine.nextTimerDue(); !ok || time.Until(time.UnixMilli(due)) < 12*time.Hour {
			t.Errorf("next due %s, %t", time.UnixMilli(due), ok)
		}
	})
}

// TestTermStartsWithLeadershipEntry checks that a leader writes nothing before its leadership entry, and that
// its timestamps never decrease from then on.
func TestTermStartsWithLeadershipEntry(t *testing.T) {
	tier.Require(t, tier.All)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		w := newStoppedCluster(t, 3, 54)
		defer w.close()
		w.snapshots = SnapshotPolicy{} // keep the whole log
		for _, n := range w.nodes {
			w.boot(n)
		}
		w.setUpTeam(ctx, 3, nil)
		load, stop := context.WithCancel(ctx)
		var wg sync.WaitGroup
		for _, n := range w.nodes {
			wg.Go(func() {
				for i := 0; load.Err() == nil; i++ {
					key := n.name + string(conversationID(i))
					if _, _, err := w.proposeWithRetry(ctx, always(n), time.Second, constantCommand(openConversation(store.ConversationID(key))), key); err != nil {
						t.Error(err)
					}
				}
			})
		}
		for range 8 {
			leader := w.awaitLeader(ctx)
			w.net.Isolate(leader.name)
			w.awaitLeader(ctx, leader)
			w.net.Heal()
			sleep(ctx, 500*time.Millisecond)
		}
		stop()
		wg.Wait()
		w.healAndConverge(ctx)
		checkLogTerms(t, w, 8)
	})
}

// checkLogTerms checks the logs on all disks, which must hold at least minimum terms.
func checkLogTerms(t *testing.T, w *testCluster, minimum int) {
	t.Helper()
	for _, n := range w.nodes {
		term, stamp, checked := uint64(0), int64(0), 0
		first := firstIndex(t, n)
		for index := first; index <= n.group().replica.raft.LastIndex(); index++ {
			log, entry, ok := commandAt(t, n, index)
			if !ok {
				continue
			}
			if log.Term != term && index > first+1 {
				checked++
				if len(entry.Items) != 1 || entry.Items[0].Kind.Name() != "term.begin" {
					t.Errorf("%s: term %d begins with entry %d of %d items", n.name, log.Term, index, len(entry.Items))
				}
			}
			if entry.TimeMs < stamp {
				t.Errorf("%s: entry %d is stamped %d, after %d", n.name, index, entry.TimeMs, stamp)
			}
			term, stamp = log.Term, entry.TimeMs
		}
		if checked < minimum {
			t.Errorf("void: only %d terms stand in the log of %s", checked, n.name)
		}
	}
}
