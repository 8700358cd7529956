package e2e

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// freezeDuration is longer than the time allowed for a disk write, and than the shortest lease.
const freezeDuration = 12 * time.Second

// freezeProcesses suspends processes until thaw is called.
func freezeProcesses(t *testing.T, pids ...int) (thaw func()) {
	t.Helper()
	send := func(s syscall.Signal) {
		for _, pid := range pids {
			if err := syscall.Kill(pid, s); err != nil {
				t.Errorf("send %v to %d: %v", s, pid, err)
			}
		}
	}
	send(syscall.SIGSTOP)
	time.Sleep(freezeDuration) //nolint:forbidigo // it is the standstill
	return func() { send(syscall.SIGCONT) }
}

// TestFrozenLeaderResumesAsFollower freezes the leader in the middle of its writes. It must resume as a
// follower, without treating the pause as a disk fault.
func TestFrozenLeaderResumesAsFollower(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	w := startLoadWriter(t, c.nodes, "w.", writerPause)
	w.awaitMoreAcks(t, acksBetween)
	frozen := c.awaitLeader(t)
	thaw := freezeProcesses(t, frozen.pid)
	w.awaitMoreAcks(t, acksBetween) // through another leader
	thaw()
	for _, n := range c.nodes {
		n.awaitMembers(t, len(c.nodes))
		n.awaitReady(t)
	}
	w.awaitMoreAcks(t, acksBetween)
	acks := w.finish(t)
	w.wantAcksDurable(t, c.nodes, acks, false)
	if out := c.dev.stdout.String(); strings.Contains(out, "restarted") {
		t.Errorf("a node that stood still had to be started again:\n%s", out)
	}
}

// TestFrozenClusterExpiresNoLeases checks that an agent who sent heartbeats before and after a freeze
// counts as present throughout. The cluster has one node, so no other can take over.
func TestFrozenClusterExpiresNoLeases(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t, "--nodes", "1")
	c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/heard", `{"name":"A"}`).want(t, 201, `{"id":"heard"}`)
	c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/heard/presence", `{"status":"available","lease_seconds":10}`).want(t, 200, `{}`)
	stop := sendHeartbeats(t, c.nodes, "heard")
	defer stop()
	freezeProcesses(t, c.awaitLeader(t).pid)()
	c.nodeAt(0).awaitReady(t)
	got := c.nodeAt(0).get(t, "/v1/agents/heard/presence/history")
	if n := strings.Count(string(got.raw), `"status"`); n != 1 {
		t.Errorf("she was there all the time: %s", got.raw)
	}
}
