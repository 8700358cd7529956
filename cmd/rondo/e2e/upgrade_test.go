package e2e

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

var upgradeRounds = flag.Int("upgrade-rounds", 1, "how often each kind of edit is sent through each node, at each step of an upgrade")

// TestUpgrade is the short form of TestUpgradeAndRollback. Only the first node is rolled back, and every kind of edit is
// sent once through each version while the other one leads.
func TestUpgrade(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	u := beginUpgrade(t, released.Newest())
	u.replaceBinary(t, 0, true)
	u.startEditClients(t, u.servers[1:2])()
	u.killAndRollBack(t, 0)
	u.replaceBinary(t, 1, true)
	transferLeadership(t, u.servers, 0)
	u.startEditClients(t, u.servers[1:2])()
	u.replaceBinary(t, 2, true)
	u.replaceBinary(t, 0, true)
	u.exerciseNewFeatures(t, http.StatusConflict)
	u.closeDowngradeWindow(t)
	u.exerciseNewFeatures(t, http.StatusOK)
	u.finish(t)
}

// TestUpgradeAndRollback replaces a cluster's nodes one by one under load: from the newest release to today's binary,
// back and forward again. Each node leads for a while in each version,
// and one is down for part of the time. One is also rolled back after kill -9. No node may stop by itself,
// no request may fail, and every acknowledged write must exist at the end.
func TestUpgradeAndRollback(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	u := beginUpgrade(t, released.Newest())
	u.upgradeAndRollBack(t)
	for k := range u.servers {
		u.swapBinary(t, k, true)
	}
	u.closeDowngradeWindow(t)
	u.exerciseNewFeatures(t, http.StatusOK)
	if u.raisesFeatureLevel() {
		u.wantOldBinaryRejected(t, 2)
	} else {
		u.swapBinary(t, 2, false) // both versions have the same feature level
		u.swapBinary(t, 2, true)
	}
	u.sendAllEdits(t)
	u.finish(t)
}

// upgradeAndRollBack upgrades every node, and rolls each back to the release.
func (u *upgradeHarness) upgradeAndRollBack(t *testing.T) {
	t.Helper()
	u.swapBinary(t, 0, true)
	if u.raisesFeatureLevel() {
		wantContains(t, u.servers[0].runClusterCommand(t, 1, "finish-upgrade"), u.servers[1].id)
	}
	u.stopNode(t, 2)
	u.sendAllEdits(t)
	u.startNode(t, 2) // still the release
	u.swapBinary(t, 1, true)
	u.swapBinary(t, 2, true)
	u.wantSnapshotReadableByRelease(t)
	u.exerciseNewFeatures(t, http.StatusConflict)
	u.killAndRollBack(t, 2)
	u.swapBinary(t, 2, true)
	for k := range u.servers {
		u.swapBinary(t, k, false)
	}
}

// killAndRollBack kills the leader under load, and starts the release on the write-ahead log that
// today's binary has left. That node then leads, so its log is the one that counts.
func (u *upgradeHarness) killAndRollBack(t *testing.T, k int) {
	t.Helper()
	s := u.servers[k]
	transferLeadership(t, u.servers, k)
	u.writer.awaitMoreAcks(t, 10)
	s.process.signal(t, syscall.SIGKILL)
	s.wantExitCode(t, -1)
	s.useBinary(u.oldBinary)
	u.startNode(t, k)
	transferLeadership(t, u.servers, k)
	u.writer.awaitMoreAcks(t, 10)
	u.wantRunning(t)
}

// An upgradeHarness is a cluster of three that moves between a release and today's binary.
type upgradeHarness struct {
	from           released.Release
	servers        []*testServer
	oldBinary      string // the release's binary
	webhookAddress string
	steps          requestScript
	writer         *loadWriter
	rounds         int
	startedAt      time.Time
}

func beginUpgrade(t *testing.T, r released.Release) *upgradeHarness {
	u := &upgradeHarness{from: r, servers: newTestServers(t, 3), oldBinary: releasedBinary(t, r), webhookAddress: startWebhookSink(t), startedAt: time.Now()}
	u.steps = slices.DeleteFunc(readRequestScript(t, releasedFile(r, ".txt")), pausesOutgoingRequests)
	for _, s := range u.servers {
		s.useBinary(u.oldBinary)
		s.start(t, u.serverFlags()...)
	}
	for _, s := range u.servers {
		s.awaitReady(t)
		s.awaitMembers(t, len(u.servers))
	}
	u.writer = startLoadWriter(t, clientsOf(u.servers), "w.", 2*writerPause)
	u.sendAllEdits(t)
	return u
}

// pausesOutgoingRequests reports whether a step would make concurrent script rounds fail on requests that
// call other systems. exerciseNewFeatures covers pausing as well.
func pausesOutgoingRequests(s scriptStep) bool {
	return s.path == "/v1/cluster/pause" || s.path == "/v1/cluster/resume"
}

// raisesFeatureLevel reports whether today's binary has a higher feature level than the release. It has not
// between a release and the start of the next level.
func (u *upgradeHarness) raisesFeatureLevel() bool {
	return u.from.FeatureLevel < store.MaxFeatureLevel
}

// serverFlags returns long Raft timeouts, so that the test decides who leads however busy the machine is.
// Snapshots are frequent, so that each version starts from those of the other.
func (u *upgradeHarness) serverFlags() []string {
	return []string{webhookHostsFlag(u.webhookAddress), "--raft-snapshot-commands=500", "--raft-heartbeat-ms=3000", "--raft-election-ms=3000", "--raft-lease-ms=3000"}
}

// swapBinary is replaceBinary with every kind of edit sent during the swap, and again once the node leads.
func (u *upgradeHarness) swapBinary(t *testing.T, k int, forward bool) {
	t.Helper()
	edited := u.startEditClients(t, u.runningServers())
	u.replaceBinary(t, k, forward)
	edited()
	u.sendAllEdits(t)
	elapsed := time.Since(u.startedAt).Round(time.Second)
	t.Logf("%s: forward %t, %d conversations after %v", u.servers[k].id, forward, u.writer.ackCount(), elapsed)
}

// replaceBinary restarts a node with today's binary, or else with the release, and makes it the leader.
func (u *upgradeHarness) replaceBinary(t *testing.T, k int, forward bool) {
	t.Helper()
	u.stopNode(t, k)
	if forward {
		u.servers[k].useBinary("")
	} else {
		u.servers[k].useBinary(u.oldBinary)
	}
	u.startNode(t, k)
	transferLeadership(t, u.servers, k)
}

func (u *upgradeHarness) stopNode(t *testing.T, k int) {
	t.Helper()
	u.wantRunning(t)
	u.servers[k].stop(t)
}

func (u *upgradeHarness) startNode(t *testing.T, k int) {
	t.Helper()
	u.servers[k].start(t, u.serverFlags()...)
	u.servers[k].awaitReady(t)
}

// transferLeadership makes a node the leader.
func transferLeadership(t *testing.T, all []*testServer, k int) {
	t.Helper()
	eventually(t, all[k].id+" leads", func() error {
		members, err := all[k].listMembers()
		if err != nil {
			return err
		}
		for _, m := range members {
			if m.leader && m.id == all[k].id {
				return nil
			}
		}
		p := startProcess(t, "rondo cluster transfer", nil, rondoBinary, "cluster", "transfer", "--to", all[k].id, "--server", all[k].url)
		p.wait(t, timeout)
		return errorText(p.stderr.String())
	})
}

// wantRunning checks that no node has stopped by itself.
func (u *upgradeHarness) wantRunning(t *testing.T) {
	t.Helper()
	for _, s := range u.servers {
		if s.process == nil {
			continue
		}
		select {
		case <-s.process.exited:
			t.Fatalf("%s stopped by itself: %v\n%s", s.id, s.process.waitErr, s.process.stderr.tail(20))
		default:
		}
	}
}

// sendAllEdits sends every kind of edit through each running node, and has the nodes compare their states.
func (u *upgradeHarness) sendAllEdits(t *testing.T) {
	t.Helper()
	for range *upgradeRounds {
		u.startEditClients(t, u.runningServers())()
	}
	up := u.runningServers()
	proposeAsNode(t, up, nodeOnlyCommands(t, up[0].nodeClient, fmt.Sprintf(".lap%d", u.rounds-1))...)
	u.writer.awaitMoreAcks(t, 10)
	u.wantRunning(t)
}

func (u *upgradeHarness) runningServers() []*testServer {
	return slices.DeleteFunc(slices.Clone(u.servers), func(s *testServer) bool { return s.process == nil })
}

// startEditClients runs the script through the given nodes concurrently. The returned function waits for the
// clients and checks their responses.
func (u *upgradeHarness) startEditClients(t *testing.T, up []*testServer) (wait func()) {
	t.Helper()
	var running sync.WaitGroup
	failed := make([]error, len(up))
	for i := range up {
		round := u.rounds + i
		p := newScriptRunner(t, clientsOf(u.servers), slices.Index(u.servers, up[i]), u.webhookAddress)
		running.Go(func() { failed[i] = u.runScriptOnce(t.Context(), p, round) })
	}
	u.rounds += len(up)
	done := make(chan struct{})
	go func() {
		running.Wait()
		close(done)
	}()
	return func() {
		t.Helper()
		u.awaitClients(t, done)
		for i, err := range failed {
			if err != nil {
				t.Errorf("through %s: %v", up[i].id, err)
			}
		}
	}
}

// awaitClients waits until the clients finish or a node stops by itself.
func (u *upgradeHarness) awaitClients(t *testing.T, done <-chan struct{}) {
	t.Helper()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-done:
			return
		case <-ticker.C:
			u.wantRunning(t)
		}
	}
}

// runScriptOnce runs the whole script once and cleans up what would accumulate. Each request must get the
// status that the release returned. TestReleasedClientScriptStillWorks checks the bodies, in a cluster
// whose lists are not full of other clients' resources.
func (u *upgradeHarness) runScriptOnce(ctx context.Context, p *scriptRunner, round int) error {
	var problems []string
	err := p.runScript(ctx, u.steps, round, func(i int, got stepResponse) {
		if want := u.steps[i].status; round > 2 && got.status != want { // the first rounds populate the cluster
			problems = append(problems, fmt.Sprintf("%s: %d, want %d: %v", u.steps[i].line, got.status, want, got.body))
		}
	})
	if err != nil {
		return err
	}
	if len(problems) > 0 {
		return errorText(strings.Join(problems, "\n"))
	}
	var cleanUp requestScript
	for _, path := range []string{"/v1/rules/vip~", "/v1/views/mine~", "/v1/connectors/wa~", "/v1/connectors/shop~", "/v1/webhooks/off~"} {
		cleanUp = append(cleanUp, scriptStep{method: http.MethodDelete, path: path})
	}
	return p.runScript(ctx, cleanUp, round, func(int, stepResponse) {})
}

// wantSnapshotReadableByRelease checks that the release reads a snapshot of today's binary. The leader
// sends the same format to a node that is far behind.
func (u *upgradeHarness) wantSnapshotReadableByRelease(t *testing.T) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "snapshot")
	mustRunRondo(t, "snapshot", "save", file, "--server", u.servers[0].url)
	p := startProcess(t, "the release's rondo snapshot inspect", nil, u.oldBinary, "snapshot", "inspect", file, "--verify")
	if code := p.wait(t, timeout); code != 0 {
		t.Errorf("the release cannot read a snapshot of today's binary: %d\n%s", code, p.stderr)
	}
}

// closeDowngradeWindow finishes the upgrade. It retries, because a slow node keeps the window open.
func (u *upgradeHarness) closeDowngradeWindow(t *testing.T) {
	t.Helper()
	eventually(t, "the upgrade is finished", func() error {
		code, _, problem := runRondo(t, "cluster", "finish-upgrade", "--server", u.servers[0].url)
		if code == 0 {
			return nil
		}
		t.Log(problem)
		return errorText(problem)
	})
	eventually(t, "the node reports the finished upgrade", func() error {
		if got := u.servers[0].get(t, "/v1/cluster"); got.valueAt(t, "upgrade.finished") != true {
			return errorText(got.raw)
		}
		return nil
	})
}

// wantOldBinaryRejected checks that a node of the release exits and says that it must be upgraded. It finds
// the new data in its newest snapshot or in the log after it, depending on when snapshots were taken. The
// wording is the release's, so it cannot change.
func (u *upgradeHarness) wantOldBinaryRejected(t *testing.T, k int) {
	t.Helper()
	const refusedSnapshot, refusedEntry = 1, 3
	s := u.servers[k]
	u.stopNode(t, k)
	s.process = startProcess(t, s.id, nil, u.oldBinary, append([]string{"server", "--config", s.configPath()}, u.serverFlags()...)...)
	want, message := refusedEntry, "upgrade the binary"
	s.process.wait(t, timeout) // it first loads its state, like any node that starts
	if strings.Contains(s.allLogs(), "wrote the snapshot: upgrade") {
		want, message = refusedSnapshot, "upgrade this binary"
	}
	s.wantExitCode(t, want)
	if !strings.Contains(s.allLogs(), message) {
		t.Errorf("%s does not say that it has to be upgraded", s.id)
	}
	u.startNode(t, k)
}

func (u *upgradeHarness) finish(t *testing.T) {
	t.Helper()
	u.writer.awaitMoreAcks(t, 10)
	acks := u.writer.finish(t)
	t.Logf("%d conversations and %d laps of edits; the longest gap was %v", len(acks), u.rounds, longestAckGap(acks))
	u.writer.wantAcksDurable(t, clientsOf(u.servers), acks, false)
	stopAll(t, u.servers)
	wantAllCommandKinds(t, readRaftLog(t, u.servers[0].dataDir()), store.MaxFeatureLevel)
}

func (w *loadWriter) ackCount() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acks)
}
