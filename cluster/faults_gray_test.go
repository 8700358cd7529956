package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// A grayFault leaves a node half working.
type grayFault struct {
	name     string
	onLeader bool
	reason   faultSet // that the leader must give for its handover; 0: none
	inject   func(w *testCluster, victim, leader *simNode)
}

func closeClusterPort(w *testCluster, victim, _ *simNode) {
	for _, n := range w.nodesExcept(victim) {
		w.net.BlockConnections(n.name, victim.name)
	}
}

func blockOutgoingConnections(w *testCluster, victim, _ *simNode) {
	for _, n := range w.nodesExcept(victim) {
		w.net.BlockConnections(victim.name, n.name)
	}
}

func slowSyncsOf(delay time.Duration) func(*testCluster, *simNode, *simNode) {
	return func(_ *testCluster, victim, _ *simNode) { victim.disk.SetWriteDelay(delay) }
}

func dropLargePackets(w *testCluster, victim, _ *simNode) { w.net.DropLargeWrites(victim.name, 400) }

// blockMainLoop makes Raft wait, for longer than resignationCooldown, until its response to a request is read.
func blockMainLoop(_ *testCluster, victim, _ *simNode) {
	g := victim.group()
	unread := make(chan raft.RPCResponse)
	g.failover.connections.Transport.(*raftRPCFilter).rpcs <- raft.RPC{Command: newIgnoredAppend(), RespChan: unread}
	go func() {
		sleep(g.tasks.ctx, 2*resignationCooldown)
		<-unread
	}()
}

var grayFaults = []grayFault{
	{"leader's port closed", true, faultUnreachable, closeClusterPort},
	{"leader cannot connect", true, 0, blockOutgoingConnections},
	{"leader's syncs take 2 s", true, faultSlowSyncs, slowSyncsOf(2 * time.Second)},
	{"leader's syncs take 5 s", true, faultSlowSyncs, slowSyncsOf(5 * time.Second)},
	{"leader's large packets lost", true, faultStalled, dropLargePackets},
	{"leader's main loop stuck", true, faultMainLoopStuck, blockMainLoop},
	{"follower's main loop stuck", false, 0, blockMainLoop},
	{"follower's port closed", false, 0, closeClusterPort},
	{"follower cannot connect", false, 0, blockOutgoingConnections},
	{"follower's syncs take 2 s", false, 0, slowSyncsOf(2 * time.Second)},
	{"follower's large packets lost", false, 0, dropLargePackets},
	{"link to the leader cut", false, 0, func(w *testCluster, victim, leader *simNode) { w.net.Cut(victim.name, leader.name) }},
	{"packets to the leader lost", false, 0, func(w *testCluster, victim, leader *simNode) { w.net.CutOneWay(victim.name, leader.name) }},
}

func (f grayFault) victimIn(w *testCluster, leader *simNode) *simNode {
	if f.onLeader {
		return leader
	}
	return randomElement(w.rng, w.nodesExcept(leader))
}

// grayScenario returns a swarm scenario that checks safety while leaders resign.
func grayScenario(seed uint64) scenario {
	return scenario{Seed: seed, Nodes: 3, LightWorkload: true, Faults: faultNames(graySwarmFaults())}
}

func graySwarmFaults() (faults []fault) {
	for _, f := range grayFaults {
		if f.reason != 0 && !strings.HasSuffix(f.name, "5 s") { // with more latency, that disk would stop its node
			faults = append(faults, fault{f.name, 3, func(s *simulation, leader *simNode) {
				f.inject(s.testCluster, leader, leader)
				s.awaitLeaderChange(s.term(), randomDuration(s.rng, 2*time.Second, 8*time.Second))
			}})
		}
	}
	return faults
}

// A sampledWrite is a write that a load balancer would have sent only if wasReady.
type sampledWrite struct {
	node     *simNode
	at, took time.Duration
	wasReady bool
	err      *Error
}

func passesReadiness(n *simNode) bool {
	return !slices.ContainsFunc(n.group().Health(), func(c Check) bool { return !c.OK && !c.IsAdvisory() })
}

// sampleWrites sends a write to every node at each interval, with a timeout of five seconds and no retry.
func (w *testCluster) sampleWrites(ctx context.Context, duration, interval time.Duration) (rounds [][]sampledWrite) {
	var writing sync.WaitGroup
	defer writing.Wait()
	for start := time.Now(); time.Since(start) < duration; sleep(ctx, interval) {
		round := make([]sampledWrite, len(w.nodes))
		rounds = append(rounds, round)
		for i, n := range w.nodes {
			write, key := &round[i], fmt.Sprint(w.rng.Uint64())
			*write = sampledWrite{node: n, at: time.Since(start), wasReady: passesReadiness(n)}
			command := fsm.OpenConversation{
				ID: "sample", Inbox: "inbox", Contact: "contact", Attributes: map[string]string{"text": strings.Repeat("x", 400)},
			}
			writing.Go(func() {
				_, write.err = propose(ctx, n, 5*time.Second, command, key)
				write.took = time.Since(start) - write.at
			})
		}
	}
	return rounds
}

// TestReadyNodesServeWrites asserts the availability guarantee with its exact bound.
func TestReadyNodesServeWrites(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, f := range grayFaults {
		for _, seed := range tier.Seeds(10) {
			t.Run(fmt.Sprint(f.name, "/", seed), func(t *testing.T) {
				withCluster(t, seed, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
					sleep(ctx, randomDuration(w.rng, 100*time.Millisecond, 3*time.Second))
					victim, term := f.victimIn(w, leader), leader.group().replica.raft.CurrentTerm()
					f.inject(w, victim, leader)
					requireAvailability(t, w.sampleWrites(ctx, 15*time.Second, 250*time.Millisecond), victim)
					if got := leader.group().overview.fitness.recentHandover().reason; got != f.reason {
						t.Errorf("the leader handed over because %q, want %q", faultReasons[got], faultReasons[f.reason])
					}
					if !f.onLeader && leader.group().replica.raft.CurrentTerm() != term {
						t.Error("a follower's fault caused an election")
					}
					victim.disk.SetWriteDelay(time.Millisecond)
					w.healAndConverge(ctx)
					w.await(ctx, "the node to be ready again", func() bool { return passesReadiness(victim) })
				})
			})
		}
	}
}

func requireAvailability(t *testing.T, rounds [][]sampledWrite, victim *simNode) {
	t.Helper()
	for _, write := range slices.Concat(rounds...) {
		switch {
		case write.at < 5*time.Second:
		case write.err != nil && (write.wasReady || write.node != victim):
			t.Errorf("%s (ready: %t) failed a write after %s: %v", write.node.name, write.wasReady, write.at, write.err)
		case write.at < 10*time.Second:
		case write.node != victim && (!write.wasReady || write.took > 100*time.Millisecond):
			t.Errorf("%s (ready: %t) took %s for a write after %s", write.node.name, write.wasReady, write.took, write.at)
		case write.err != nil && (write.took > 100*time.Millisecond || write.err.Outcome() != Rejected):
			t.Errorf("%s held a write for %s after %s: %v", write.node.name, write.took, write.at, write.err)
		}
	}
}
