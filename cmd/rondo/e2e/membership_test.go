package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// fastPromotionFlag gets nodes promoted to voters within a test's timeout.
const fastPromotionFlag = "--cluster-stable-ms=1500"

// bootstrapSingleNode starts the first server as a cluster of one.
func bootstrapSingleNode(t *testing.T, s *testServer) {
	t.Helper()
	s.start(t, "--cluster-bootstrap-expect=1", "--gossip-join=", fastPromotionFlag)
	s.awaitReady(t)
}

// startJoiningNode starts an empty server that knows only its gossip peers.
func startJoiningNode(t *testing.T, s *testServer, flags ...string) {
	t.Helper()
	s.start(t, append([]string{"--cluster-bootstrap-expect=0", fastPromotionFlag}, flags...)...)
}

// awaitVoters waits until the cluster has exactly count nodes, all of them healthy voters.
func (n nodeClient) awaitVoters(t *testing.T, count int) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s sees %d voters", n.id, count), func() error {
		got, err := n.getOnce("/v1/cluster/nodes")
		if err != nil {
			return err
		}
		voters, healthy := strings.Count(string(got.raw), `"role":"voter"`), strings.Count(string(got.raw), `"healthy":true`)
		if voters != count || healthy != count || strings.Contains(string(got.raw), `"role":"nonvoter"`) {
			return errorText(got.raw)
		}
		return nil
	})
}

// runClusterCommand runs `rondo cluster` against a node and returns what it wrote.
func (n nodeClient) runClusterCommand(t *testing.T, wantCode int, args ...string) string {
	t.Helper()
	p := startProcess(t, "rondo cluster "+args[0], nil, rondoBinary, append(append([]string{"cluster"}, args...), "--server", n.url, "--timeout", timeout.String())...)
	if code := p.wait(t, 2*timeout); code != wantCode {
		t.Errorf("rondo cluster %v ended with %d, want %d\n%s%s", args, code, wantCode, p.stdout, p.stderr)
	}
	return p.stdout.String() + p.stderr.String()
}

func wantContains(t *testing.T, output, want string) {
	t.Helper()
	if !strings.Contains(output, want) {
		t.Errorf("it says %q, want %q", output, want)
	}
}

// TestGrowAndShrinkCluster grows a cluster from one node to three and five by gossip, and shrinks it to
// three and one by operator commands, under load from clients that retry. No request may fail, and no
// acknowledged write may be lost.
func TestGrowAndShrinkCluster(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 5)
	bootstrapSingleNode(t, all[0])
	startJoiningNode(t, all[1])
	startJoiningNode(t, all[2])
	all[0].awaitVoters(t, 3)
	w := startLoadWriter(t, clientsOf(all[:3]), "w.", writerPause)
	w.awaitMoreAcks(t, 10)
	wantContains(t, all[1].runClusterCommand(t, 0, "status", "--check"), "n3")
	startJoiningNode(t, all[3])
	startJoiningNode(t, all[4])
	all[1].awaitVoters(t, 5)

	// The first node leaves and exits. The others are removed, and notice it.
	wantContains(t, all[0].runClusterCommand(t, 0, "leave"), "n1 has left")
	all[0].wantExitCode(t, 0)
	w.awaitMoreAcks(t, 10)
	for _, gone := range []int{4, 2, 3} {
		s := all[gone]
		wantContains(t, all[1].runClusterCommand(t, 0, "remove", s.id), s.id+" was removed")
		eventually(t, s.id+" knows that it is out", func() error {
			got, err := s.getOnce("/readyz")
			if err == nil && (got.status != http.StatusServiceUnavailable || !strings.Contains(string(got.raw), "removed")) {
				err = errorText(got.raw)
			}
			return err
		})
		w.awaitMoreAcks(t, 10)
	}
	all[1].awaitVoters(t, 1)
	wantContains(t, all[1].runClusterCommand(t, 1, "remove", "n2"), "only voter")
	for _, gone := range []int{2, 3, 4} {
		all[gone].stop(t)
	}
	w.wantAcksDurable(t, clientsOf(all[1:2]), w.finish(t), false)
	all[1].stop(t)
}

// TestReplaceDeadNodeManually kills a node under load and loses its disk. Under its old id the node is
// rejected and says what to do. Once removed and started under a new id, it rejoins.
func TestReplaceDeadNodeManually(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 3)
	bootstrapSingleNode(t, all[0])
	startJoiningNode(t, all[1])
	startJoiningNode(t, all[2])
	all[0].awaitVoters(t, 3)
	w := startLoadWriter(t, clientsOf(all[:2]), "w.", writerPause)
	w.awaitMoreAcks(t, 10)
	dead := all[2]
	dead.process.signal(t, syscall.SIGKILL)
	dead.wantExitCode(t, -1)
	wipe := func() {
		if err := os.RemoveAll(dead.dataDir()); err != nil {
			t.Fatal(err)
		}
	}
	wipe()
	startJoiningNode(t, dead)
	eventually(t, "the wiped node knows that it is out", func() error {
		got, err := dead.getOnce("/readyz")
		if err == nil && !strings.Contains(string(got.raw), "rondo cluster remove "+dead.id) {
			err = errorText(got.raw)
		}
		return err
	})
	wantContains(t, all[0].runClusterCommand(t, 1, "status", "--check"), "rondo cluster remove "+dead.id)
	wantContains(t, all[0].runClusterCommand(t, 1, "remove", "n2"), "only 1 of 2 voters would be healthy")
	dead.stop(t)
	wantContains(t, all[0].runClusterCommand(t, 0, "remove", dead.id), "n3 was removed")
	wipe()
	startJoiningNode(t, dead, "--node-id=auto")
	all[0].awaitVoters(t, 3)
	w.awaitMoreAcks(t, 10)
	id, err := os.ReadFile(filepath.Join(dead.dataDir(), "node-id"))
	if err != nil || !strings.HasPrefix(string(id), "node-") {
		t.Errorf("its id is %q (%v)", id, err)
	}
	wantContains(t, all[0].runClusterCommand(t, 0, "transfer", "--to", strings.TrimSpace(string(id))), "node-")
	w.awaitMoreAcks(t, 10)
	w.wantAcksDurable(t, clientsOf(all), w.finish(t), false)
	stopAll(t, all)
}

// A joining node and a read replica that start before the cluster exists do not block its
// bootstrap, and are added afterwards.
func TestJoinBeforeBootstrap(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 4)
	const two = "--cluster-bootstrap-expect=2"
	startJoiningNode(t, all[0])
	startJoiningNode(t, all[1], "--read-replica=true")
	all[2].start(t, two, fastPromotionFlag)
	all[2].process.stderr.awaitMatch(t, all[2].process, `\b1\b.*\b2\b.*\(n3\).*bootstrap_expect.*\(n1, n2\)`)
	all[3].start(t, two, fastPromotionFlag)
	for _, s := range all {
		s.awaitReady(t)
		s.awaitMembers(t, len(all))
	}
	wantOneCluster(t, all)
	stopAll(t, all)
}

// TestAddByAddress checks that a node can be added by address without gossip, unless it is unreachable.
func TestAddByAddress(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 3)
	quiet := []string{"--gossip-listen=", fastPromotionFlag}
	all[0].start(t, append(quiet, "--cluster-bootstrap-expect=0", "--cluster-initial-voters=n1="+all[0].clusterAddress)...)
	all[0].awaitReady(t)
	wantContains(t, all[0].runClusterCommand(t, 1, "add", all[1].clusterAddress), "no node responds")
	for _, s := range all[1:] {
		s.start(t, append(quiet, "--cluster-bootstrap-expect=0")...)
		wantContains(t, all[0].runClusterCommand(t, 0, "add", s.clusterAddress, "--id", s.id), s.id+" has joined")
	}
	all[2].awaitReady(t)
	all[0].awaitVoters(t, 3)
	stopAll(t, all)
}

// TestRollingRestart sends SIGTERM to each node in turn, as an upgrade does. No request of a client that
// retries may fail.
func TestRollingRestart(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	w := startLoadWriter(t, c.nodes, "w.", time.Millisecond)
	for _, n := range c.nodes {
		w.awaitMoreAcks(t, 20)
		pid := c.pids()[n.id]
		if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		c.dev.stdout.awaitMatch(t, c.dev, fmt.Sprintf(`%s, pid %d: exited; restarting in(?s:.*)%s restarted`, n.id, pid, n.id))
		c.awaitReady(t)
	}
	w.awaitMoreAcks(t, 20)
	acks := w.finish(t)
	t.Logf("%d conversations acknowledged; the longest gap was %v", len(acks), longestAckGap(acks))
	w.wantAcksDurable(t, c.nodes, acks, false)
}
