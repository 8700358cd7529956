package e2e

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// wantOneRecovery checks that the RTO covers a time in which the test kept the cluster down.
func wantOneRecovery(t *testing.T, report runreport.Report, down time.Time) checker.Recovery {
	t.Helper()
	if len(report.Recoveries) != 1 {
		t.Fatalf("recoveries: %+v", report.Recoveries)
	}
	r := report.Recoveries[0]
	if downUs := down.Sub(report.StartedAt).Microseconds(); r.RTO.BeginUs > downUs || r.RTO.EndUs < downUs || r.RTO.Ongoing {
		t.Errorf("the RTO is %+v, but the cluster was down at %d", r.RTO, downUs)
	}
	return r
}

func TestDrillMeasuresRestore(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	t.Run("current", func(t *testing.T) { drillRestore(t, "", false) })
	t.Run("release", func(t *testing.T) { drillRestore(t, releasedBinary(t, released.Newest()), false) })
	t.Run("backup older than the drill", func(t *testing.T) { drillRestore(t, "", true) })
}

func drillRestore(t *testing.T, binary string, olderBackup bool) {
	t.Parallel()
	receiver, backups := portAt(allocatePortRange(t), 0, 0), t.TempDir()
	snapshot := filepath.Join(backups, "snapshot")
	s := newSingleNodeServer(t, "n1")
	s.useBinary(binary)
	s.start(t, "--webhook-hosts", receiver)
	s.awaitReady(t)
	mustRunRondo(t, "snapshot", "save", snapshot, "--server", s.url)
	d := startDrill(t, nil, "--server", s.url, "--receiver", receiver)
	d.awaitConversations(t, s.nodeClient, 25)
	if !olderBackup {
		mustRunRondo(t, "snapshot", "save", snapshot, "--force", "--server", s.url)
	}
	const lostConversations = 25
	d.awaitConversations(t, s.nodeClient, lostConversations)
	s.stop(t)
	restore := startProcess(t, "rondo restore", nil, s.binaryPath(), "restore", snapshot, "--replace", "--config", s.configPath())
	if restore.wait(t, timeout) != 0 {
		t.Fatal(restore.stderr)
	}
	down := time.Now()
	s.start(t, "--webhook-hosts", receiver)
	s.awaitReady(t)
	if olderBackup {
		d.stderr.awaitMatch(t, d.process, "new cluster(?s:.*)acknowledged(?s:.*)acknowledged")
		wantOneRecovery(t, d.finish(t, "inconclusive"), down)
		wantContains(t, d.stdout.String(), "The backup is older than the drill")
		return
	}
	mustRunRondo(t, "resume", "--yes", "--server", s.url)
	d.awaitConversations(t, s.nodeClient, 40)
	report := d.finish(t, "data_loss")
	if lost := wantOneRecovery(t, report, down).RPO.WritesLost; lost < lostConversations || lost > report.Writes-60 {
		t.Errorf("%d of %d writes lost, want those between the backup and the restore", lost, report.Writes)
	}
}

// TestDrillMeasuresSiteFailover runs the drill as root on a standby node would, with TLS and access control.
func TestDrillMeasuresSiteFailover(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "a", "a", "b", "b", "b")
	founder := c.machines[3]
	founder.runPageCommands(twoSitesCommands(t, "Set up")[0]...)
	env := []string{"RONDO_NODE_CONFIG=" + founder.path("rondo.toml")}
	weak := startProcess(t, "rondo drill", append(env, "RONDO_TOKEN="+c.token), rondoBinary, "drill", "--out", t.TempDir())
	weak.stderr.awaitMatch(t, weak, "--acts-for-others")

	d := startDrill(t, env, "--yes")
	d.awaitWrites(t)
	for _, m := range c.machines[:3] {
		m.kill()
	}
	for _, m := range c.machines[3:] {
		m.awaitResponse("/readyz", "[-]leader")
	}
	down := time.Now()
	founder.runPageCommands(twoSitesCommands(t, "Failover")[0]...)
	d.stderr.awaitMatch(t, d.process, "leads a new cluster")
	d.awaitWrites(t)
	wantOneRecovery(t, d.finish(t, "pass", "data_loss"), down) // the last writes may have reached no standby node
	if tokens, _ := founder.runRondo(0, "token", "list"); strings.Contains(tokens, d.id) {
		t.Errorf("the temporary token remains:\n%s", tokens)
	}
	for _, file := range []string{"report.html", "report.json", "jepsen/assignment.edn", "jepsen/assignment.json"} {
		if strings.Contains(readFile(t, filepath.Join(d.dir, file)), "rondo_") {
			t.Errorf("%s contains a token", file)
		}
	}
}
