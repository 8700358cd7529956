package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestAdviceOnLinks covers nodes that run but cannot be reached. Status must not advise a recovery then.
func TestAdviceOnLinks(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newTLSMigration(t)
	for k := range s.servers {
		s.configure(t, k, extraSettings{cluster: strings.Replace(parseExtraSettings(s.page.toml[0]).cluster, "optional", "required", 1)})
	}
	startAll(t, s.servers, 0, 1, 2)
	n1, n2, n3 := s.servers[0], s.servers[1], s.servers[2]
	wantNoRecovery := func(on *testServer) {
		t.Helper()
		if _, output, _ := runRondo(t, "cluster", "status", "--server", on.url); strings.Contains(output, "rondo recover") {
			t.Errorf("%s advises a recovery:\n%s", on.id, output)
		}
	}

	thawThird := freezeProcesses(t, n3.process.pid())
	n1.awaitFindings(t, 1, "state=impaired failing=response:n3", "cannot reach n3")
	thawSecond := freezeProcesses(t, n2.process.pid())
	n1.awaitFindings(t, 1, "state=stopped", "n1 cannot reach n2, n3", "#no-leader-or-quorum-lost")
	wantNoRecovery(n1)
	thawSecond()
	thawThird()
	n1.awaitHealthy(t, "1")

	files := map[string]string{"ca.crt": "ca.crt", "n3.crt": "node.crt", "n3.key": "node.key"}
	otherCA := &tlsMigration{dir: t.TempDir()}
	otherCA.runShell(t, s.page.sh[0])
	otherCA.copyFilesTo(t, n3, files)
	n3.restart(t)
	n3.awaitFindings(t, 1, "failing=certificate:n1", "untrusted CA", "rondo cluster status")
	wantNoRecovery(n3)
	n1.awaitFindings(t, 1, "do=mend_node:n3", "untrusted CA")
	s.copyFilesTo(t, n3, files)
	n3.restart(t)
	n1.awaitHealthy(t, "1")
}

func TestLeaderWithoutItsBackupDirectoryHandsOver(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 3)
	for _, s := range all {
		must(t, os.Mkdir(filepath.Join(s.dir, "backups"), 0o700))
		s.start(t, "--backup-to", filepath.Join(s.dir, "backups"))
	}
	all[0].awaitHealthy(t, "1")
	id := all[0].get(t, "/v1/cluster").textAt(t, "leader")
	leader := all[slices.IndexFunc(all, func(s *testServer) bool { return s.id == id })]
	leader.backUp(t)
	must(t, os.Rename(filepath.Join(leader.dir, "backups"), filepath.Join(leader.dir, "moved")))
	if code, _, _ := runRondo(t, "backup", "create", "--server", leader.url); code == 0 {
		t.Fatal("a backup succeeded without its directory")
	}
	leader.awaitStatusAdvice(t, 0, id+" gave up leadership", "backup destination")
}
