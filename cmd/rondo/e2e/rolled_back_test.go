package e2e

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestRolledBackDisks: two data directories go back to earlier copies while the leader is paused,
// so the cluster loses acknowledged writes. The old leader must stop, stay stopped, and list them.
func TestRolledBackDisks(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := startThreeServers(t)
	w := startLoadWriter(t, clientsOf(all), "w.", writerPause)
	w.awaitMoreAcks(t, 5)
	for _, s := range all {
		s.stop(t)
		if out, err := exec.Command("cp", "-a", s.dataDir(), s.dataDir()+".copy").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		s.start(t)
		s.awaitReady(t)
	}
	w.awaitMoreAcks(t, 20)
	acks := w.finish(t)

	leader := all[0].get(t, "/v1/cluster").textAt(t, "leader")
	at := max(0, slices.IndexFunc(all, func(s *testServer) bool { return s.id == leader })) // a follower must stop too
	old, restored := all[at], slices.Delete(slices.Clone(all), at, at+1)
	old.process.signal(t, syscall.SIGSTOP)
	stopAll(t, restored)
	for _, s := range restored {
		if err := os.RemoveAll(s.dataDir()); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(s.dataDir()+".copy", s.dataDir()); err != nil {
			t.Fatal(err)
		}
	}
	for round := range 6 { // each round adds a term, so that theirs ends above the old leader's
		if round > 0 {
			stopAll(t, restored)
		}
		for _, s := range restored {
			s.start(t)
		}
		restored[0].awaitReady(t)
	}
	old.process.signal(t, syscall.SIGCONT)
	const exitFatal = 3
	old.wantExitCode(t, exitFatal)

	replaced := regexp.MustCompile(`the leader replaces entry (\d+).*two histories`).FindStringSubmatch(old.allLogs())
	if replaced == nil {
		t.Fatalf("the old leader does not say why it stopped:\n%s", lastLines([]byte(old.allLogs()), 20))
	}
	wantContains(t, restored[0].get(t, "/v1/cluster/health").textAt(t, "says"), "rondo recover on "+old.id)
	wantCommandRejected(t, "is quarantined", "server", "--config", old.configPath())
	first, err := strconv.Atoi(replaced[1])
	if err != nil {
		t.Fatal(err)
	}
	wantContains(t, mustRunRondo(t, "recover", "--missed", strconv.Itoa(first-1), "--config", old.configPath()), " "+acks[len(acks)-1].conversation+" ")
	stopAll(t, restored)
}
