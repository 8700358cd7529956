package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/scripts/tier"
)

// awaitStatusAdvice waits until rondo cluster status --check exits with wantCode and prints every name.
// A name is a command, setting, link or id. Short tests assert the sentences around the names.
func (s *testServer) awaitStatusAdvice(t *testing.T, wantCode int, names ...string) {
	t.Helper()
	eventually(t, fmt.Sprintf("status names %q", names), func() error { return s.checkStatusOutput(t, wantCode, names) })
}

func (s *testServer) checkStatusOutput(t *testing.T, wantCode int, parts []string) error {
	t.Helper()
	code, output, problem := runRondo(t, "cluster", "status", "--check", "--server", s.url)
	if code != wantCode || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(output, part) }) {
		return fmt.Errorf("exit code %d, want %d and %q: %s%s", code, wantCode, parts, output, problem)
	}
	return nil
}

// awaitFindings waits until the cluster's health has all findings, which are separated by spaces,
// and status prints the summary of that health. The other arguments are those of awaitStatusAdvice.
func (s *testServer) awaitFindings(t *testing.T, wantCode int, findings string, names ...string) {
	t.Helper()
	eventually(t, "health has "+findings, func() error {
		got, err := s.getOnce("/v1/cluster/health")
		if err != nil {
			return err
		}
		var health healthReport
		if err := json.Unmarshal(got.raw, &health); err != nil {
			return err
		}
		for finding := range strings.FieldsSeq(findings) {
			if !slices.Contains(health.findings(), finding) {
				return fmt.Errorf("only %v in %s", health.findings(), got.raw)
			}
		}
		return s.checkStatusOutput(t, wantCode, append([]string{health.Says}, names...))
	})
}

// A healthReport is the response to GET /v1/cluster/health.
type healthReport struct {
	State, Says string
	AcceptsWork bool                        `json:"accepts_work"`
	ToDo        []struct{ Do, Node string } `json:"to_do"`
	Webhooks    []struct{ Webhook, Trouble string }
	Nodes       []struct {
		ID      string
		Failing []struct{ Name string }
		Backups struct {
			EverySeconds int    `json:"every_seconds"`
			LastAt       string `json:"last_at"`
			Problem      string
		}
	}
}

// findings lists the report's codes as FIELD=VALUE. Those that concern one node or webhook are
// also listed as FIELD=VALUE:ID.
func (h healthReport) findings() []string {
	list := []string{"state=" + h.State, fmt.Sprint("accepts_work=", h.AcceptsWork)}
	add := func(finding, id string) { list = append(list, finding, finding+":"+id) }
	for _, action := range h.ToDo {
		add("do="+action.Do, action.Node)
	}
	for _, w := range h.Webhooks {
		add("trouble="+w.Trouble, w.Webhook)
	}
	for _, n := range h.Nodes {
		for _, check := range n.Failing {
			add("failing="+check.Name, n.ID)
		}
		add(fmt.Sprint("backups_scheduled=", n.Backups.EverySeconds > 0), n.ID)
		add(fmt.Sprint("backups_verified=", n.Backups.LastAt != ""), n.ID)
		add(fmt.Sprint("backups_failing=", n.Backups.Problem != ""), n.ID)
	}
	return list
}

func (s *testServer) awaitHealthy(t *testing.T, mayFail string) {
	t.Helper()
	s.runClusterCommand(t, 0, "status", "--check", "--may-fail", mayFail, "--wait", timeout.String())
}

func (s *testServer) wipeDataDir(t *testing.T) {
	t.Helper()
	if err := os.RemoveAll(s.dataDir()); err != nil {
		t.Fatal(err)
	}
}

func (s *testServer) backUp(t *testing.T) {
	t.Helper()
	eventually(t, "a backup", func() error { // a scheduled one may be in progress
		if code, output, problem := runRondo(t, "backup", "create", "--server", s.url); code != 0 {
			return errorText(output + problem)
		}
		return nil
	})
}

// wantBackupsPaused checks that a backup is rejected as on hold, with a pointer to command.
func (s *testServer) wantBackupsPaused(t *testing.T, command string) {
	t.Helper()
	code, _, problem := runRondo(t, "backup", "create", "--server", s.url)
	if code != 1 || !strings.Contains(problem, backup.ErrPaused.Error()) || !strings.Contains(problem, command) {
		t.Errorf("exit code %d, want 1, %q and %q:\n%s", code, backup.ErrPaused, command, problem)
	}
}

// awaitNoStatusAdvice waits until the cluster is healthy and status no longer says gone.
func (s *testServer) awaitNoStatusAdvice(t *testing.T, gone string) {
	t.Helper()
	eventually(t, "status no longer says "+gone, func() error {
		if code, output, problem := runRondo(t, "cluster", "status", "--check", "--server", s.url); code != 0 || strings.Contains(output, gone) {
			return fmt.Errorf("exit code %d: %s%s", code, output, problem)
		}
		return nil
	})
}

func (s *testServer) restart(t *testing.T, flags ...string) {
	t.Helper()
	s.stop(t)
	s.start(t, flags...)
}

// TestAdviceOnNodes causes each problem with nodes that status reports, and does what status says.
func TestAdviceOnNodes(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 4)
	a, b, c, d := all[0], all[1], all[2], all[3]
	const three = "--cluster-bootstrap-expect=3"
	a.start(t, three, fastPromotionFlag)
	a.awaitFindings(t, 1, "do=mend_node:n1", "/manual/runbook#waiting-for-a-cluster", "1 of the 3")
	b.start(t, three, fastPromotionFlag)
	c.start(t, three, fastPromotionFlag)
	a.awaitHealthy(t, "1")

	c.kill(t)
	a.awaitFindings(t, 1, "state=impaired do=start_node:n3")
	b.kill(t)
	a.awaitFindings(t, 1, "state=stopped do=start_node:n2")
	a.restart(t, "--raft-heartbeat-ms=600000", "--raft-election-ms=600000")
	b.start(t, "--raft-heartbeat-ms=600000", "--raft-election-ms=600000")
	a.awaitFindings(t, 1, "state=leaderless", "/manual/runbook#no-leader-or-quorum-lost")
	a.restart(t, fastPromotionFlag) // the runbook says to unset long timeouts
	b.restart(t, fastPromotionFlag)
	c.start(t, fastPromotionFlag)
	a.awaitHealthy(t, "1")

	c.stop(t)
	if err := os.CopyFS(d.dataDir(), os.DirFS(c.dataDir())); err != nil {
		t.Fatal(err)
	}
	c.start(t, fastPromotionFlag)
	d.start(t, "--node-id=n3")
	a.awaitFindings(t, 1, "failing=identity", "n3 at "+d.clusterAddress)
	d.awaitFindings(t, 1, "failing=membership", "/manual/operate#if-a-machine-was-cloned", "rondo cluster status")
	a.awaitFindings(t, 1, "state=impaired accepts_work=true")
	d.stop(t)
	d.wipeDataDir(t)
	a.awaitHealthy(t, "1")

	bootstrapSingleNode(t, d)
	d.stop(t)
	d.start(t)
	a.awaitFindings(t, 1, "failing=gossip", "(n4)", "cluster.bootstrap_expect")
	d.stop(t)
	d.wipeDataDir(t)

	c.kill(t)
	c.wipeDataDir(t)
	startJoiningNode(t, c)
	a.awaitStatusAdvice(t, 1, "rondo cluster remove n3")
	c.stop(t)
	a.runClusterCommand(t, 0, "remove", "n3", "--yes")
	a.awaitFindings(t, 0, "do=add_nodes")
	a.runClusterCommand(t, 1, "status", "--check", "--may-fail", "1")
	startJoiningNode(t, d)
	d.runClusterCommand(t, 0, "status", "--check", "--wait", timeout.String())
	a.runClusterCommand(t, 0, "status", "--check", "--may-fail", "1") // the wait ended only after the promotion

	b.kill(t)
	d.kill(t)
	d.wipeDataDir(t)
	startJoiningNode(t, d)
	a.awaitFindings(t, 1, "state=stopped failing=membership:n4 do=resolve", "rondo recover")
	a.get(t, "/servez")
	d.stop(t)
	a.runManualSection(t, "Recover from quorum loss", "")
	a.awaitHealthy(t, "0")
	b.start(t, fastPromotionFlag)
	b.awaitFindings(t, 1, "do=start_node:n1", "/manual/backup-and-restore#rejoin-the-other-nodes")
	b.stop(t)
	b.wipeDataDir(t)
	startJoiningNode(t, b)
	b.awaitHealthy(t, "0")
	a.stop(t)
}

// TestAdviceOnTime accepts the time of wrong clocks, and then follows the documented recovery.
func TestAdviceOnTime(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s, backups := newTestServers(t, 1)[0], t.TempDir()
	s.writeConfig(t, s.readConfig(t)+fmt.Sprintf("\n[backup]\nto = [%q]\n", backups))
	bootstrapSingleNode(t, s)
	s.requestWithRetry(t, http.MethodPut, "/v1/contacts/early", `{"name":"Early"}`).want(t, http.StatusCreated, `{}`)
	s.backUp(t)
	s.stop(t)
	early, _ := filepath.Glob(filepath.Join(backups, "*.snapshot"))
	name := strings.TrimSuffix(early[len(early)-1], ".snapshot")
	entry := name[strings.LastIndex(name, "-")+1:]

	s.skewClock(t, 400*24*time.Hour)
	s.start(t)
	s.awaitFindings(t, 1, "failing=time", "400 days", "rondo cluster accept-time")
	s.get(t, "/readyz")
	s.wantBackupsPaused(t, "rondo cluster status")
	s.runClusterCommand(t, 0, "accept-time")
	s.awaitHealthy(t, "0")
	s.requestWithRetry(t, http.MethodPut, "/v1/contacts/late", `{"name":"Late"}`).want(t, http.StatusCreated, `{}`)
	s.stop(t)

	s.binary, s.env = "", nil
	s.start(t)
	s.awaitStatusAdvice(t, 1, "/manual/backup-and-restore#undo-a-leap-in-time")
	wantContains(t, string(s.get(t, "/metrics").raw), "rondo_cluster_time_offset_seconds 3.45")
	s.backUp(t)
	s.stop(t)
	wantContains(t, mustRunRondo(t, "recover", "--missed", entry, "--config", s.configPath()), " late ")
	s.runManualSection(t, "Roll back to a backup", backups)
	wantContains(t, s.runManualSection(t, "Restore the data", backups), "--backup NAME")
	s.awaitHealthy(t, "0")
	s.get(t, "/v1/contacts/early")
	s.requestWithRetry(t, http.MethodGet, "/v1/contacts/late", "").want(t, http.StatusNotFound, `{}`) // the price that the page states

	s.awaitFindings(t, 0, "backups_failing=true:n1", "rondo resume")
	s.wantBackupsPaused(t, "rondo resume")
	id := s.clusterID(t)
	if written, _ := filepath.Glob(filepath.Join(backups, "*"+id[:8]+"*")); len(written) > 0 {
		t.Errorf("the restored cluster wrote %v", written)
	}
	s.awaitStatusAdvice(t, 0, "rondo resume")
	s.get(t, "/v1/cluster/health").want(t, http.StatusOK, `{"outgoing":{"paused":true}}`)
	s.runManualSection(t, "Resume webhooks and backups", backups)
	s.backUp(t)
	s.stop(t)
	wantCommandRejected(t, "--cluster ID", "restore", "--replace", "--config", s.configPath())
	wantContains(t, mustRunRondo(t, "restore", "--replace", "--config", s.configPath(), "--cluster", id), "(was "+id+")")
}

func TestAdviceOnALostRegion(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all, regions := newTestServers(t, 3), []string{"eu", "us", "ap"}
	start := func(k int) {
		all[k].start(t, "--cluster-bootstrap-expect=3", fastPromotionFlag, "--region", regions[k])
	}
	for k := range all {
		start(k)
	}
	awaitTolerance := func() {
		all[0].runClusterCommand(t, 0, "status", "--check", "--region-may-fail", "--wait", timeout.String())
	}
	awaitTolerance()
	all[2].kill(t)
	all[0].awaitFindings(t, 1, "state=impaired do=resolve", "Region ap does not respond", "/manual/runbook#region-lost")
	eventually(t, "the leader exports what the alert needs", func() error {
		for _, s := range all[:2] {
			page, err := s.getOnce("/metrics")
			text := string(page.raw)
			if err == nil && strings.Contains(text, "rondo_voting_sites 3") && strings.Contains(text, `rondo_site_may_fail{site="eu"} 0`) {
				return nil
			}
		}
		return errorText("no node does")
	})
	start(2)
	awaitTolerance()
}
