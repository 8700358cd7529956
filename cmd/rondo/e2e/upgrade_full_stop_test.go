package e2e

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

const fullStopAdvice = "stop all nodes, and then start the new version"

// TestOlderClusterNeedsAFullStop tries a rolling upgrade from releases before the previous one, and then follows the advice.
func TestOlderClusterNeedsAFullStop(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for _, r := range []released.Release{released.Releases[0], released.BeforeNewest()} {
		t.Run(r.Name(), func(t *testing.T) {
			old := releasedBinary(t, r)
			acquireClusterSlot(t)
			all := startClusterOfRelease(t, old)
			writer := startLoadWriter(t, clientsOf(all), "w.", writerPause)
			for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
				writer.awaitMoreAcks(t, 20)
				s := all[2]
				s.process.signal(t, signal)
				s.process.wait(t, stopTimeout)
				before := hashFiles(t, s.dataDir())
				s.process = startProcess(t, s.id, nil, rondoBinary, "server", "--config", s.configPath())
				s.wantExitCode(t, 1)
				wantContains(t, s.logs[len(s.logs)-1], fullStopAdvice)
				if diff := cmp.Diff(before, hashFiles(t, s.dataDir())); diff != "" {
					t.Errorf("after %v, the new version changed the data (- before, + after):\n%s", signal, diff)
				}
				s.start(t)
				s.awaitReady(t)
			}
			acks := writer.finish(t)

			stopAll(t, all)
			for _, s := range all {
				s.useBinary("")
			}
			startAll(t, all, 0, 1, 2)
			writer.wantAcksDurable(t, clientsOf(all), acks, false)
			(&upgradeHarness{servers: all}).closeDowngradeWindow(t)
			stopAll(t, all)
		})
	}
}

// TestNodeStopsOnlyIfOlderNodesCanContinue starts new nodes first, so that they see no older leader at their start.
func TestNodeStopsOnlyIfOlderNodesCanContinue(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	old := releasedBinary(t, released.BeforeNewest())
	acquireClusterSlot(t)
	all := startClusterOfRelease(t, old)
	stopAll(t, all)

	all[0].useBinary("")
	all[0].start(t, "--raft-heartbeat-ms=10000", "--raft-election-ms=10000") // so that an older node is elected
	all[1].start(t)
	all[2].start(t)
	all[0].wantExitCode(t, 3)
	wantContains(t, all[0].allLogs(), fullStopAdvice)
	all[1].writeContact(t, "before")
	stopAll(t, all[1:])

	all[1].useBinary("")
	startAll(t, all, 0, 1, 2) // the last node was left out of the upgrade
	transferLeadership(t, all, 0)
	awaitStatus := func(wantCode int, wantText string) {
		eventually(t, "the status says "+wantText, func() error {
			p := startProcess(t, "rondo cluster status", nil, rondoBinary, "cluster", "status", "--check", "--server", all[0].url)
			if code := p.wait(t, timeout); code != wantCode || !strings.Contains(p.stdout.String(), wantText) {
				return fmt.Errorf("exit code %d: %s", code, p.stdout.String())
			}
			return nil
		})
	}
	awaitStatus(1, "n3 runs a version before")
	transferLeadership(t, all, 2)
	writer := startLoadWriter(t, clientsOf(all), "w.", writerPause)
	writer.awaitMoreAcks(t, 200) // the nodes check their leader every second
	writer.wantAcksDurable(t, clientsOf(all), writer.finish(t), false)

	stopAll(t, all[2:])
	all[2].useBinary("")
	all[2].start(t)
	awaitStatus(0, "healthy")
	stopAll(t, all)
}

func startClusterOfRelease(t *testing.T, binary string) []*testServer {
	t.Helper()
	all := newTestServers(t, 3)
	for _, s := range all {
		s.useBinary(binary)
	}
	startAll(t, all, 0, 1, 2)
	all[0].awaitMembers(t, len(all))
	return all
}

// hashFiles returns the hash of each file below dir, by path.
func hashFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	hashes := map[string]string{}
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		hashes[path] = fmt.Sprintf("%x", sha256.Sum256(content))
		return err
	}))
	return hashes
}
