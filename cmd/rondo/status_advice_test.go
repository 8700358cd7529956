package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// awaitAdvice waits until rondo cluster status says want, and checks the exit code of --check.
func (s *host) awaitAdvice(t *testing.T, wantCode int, want string) {
	t.Helper()
	eventually(t, "status says "+want, func() error {
		code, said, complaint := run(t, "cluster", "status", "--check", "--server", s.url)
		if code != wantCode || !strings.Contains(said, want) {
			return fmt.Errorf("exit code %d: %s%s", code, said, complaint)
		}
		return nil
	})
}

func (s *host) awaitHealthy(t *testing.T, mayFail string) {
	t.Helper()
	s.operate(t, 0, "status", "--check", "--may-fail", mayFail, "--wait", timeout.String())
}

func (s *host) wipe(t *testing.T) {
	t.Helper()
	if err := os.RemoveAll(s.data()); err != nil {
		t.Fatal(err)
	}
}

func (s *host) backUp(t *testing.T) {
	t.Helper()
	eventually(t, "a backup", func() error { // a scheduled one may be in progress
		if code, said, complaint := run(t, "backup", "now", "--server", s.url); code != 0 {
			return errorText(said + complaint)
		}
		return nil
	})
}

// awaitNoAdvice waits until the cluster is healthy and status no longer says gone.
func (s *host) awaitNoAdvice(t *testing.T, gone string) {
	t.Helper()
	eventually(t, "status no longer says "+gone, func() error {
		if code, said, complaint := run(t, "cluster", "status", "--check", "--server", s.url); code != 0 || strings.Contains(said, gone) {
			return fmt.Errorf("exit code %d: %s%s", code, said, complaint)
		}
		return nil
	})
}

func (s *host) restart(t *testing.T, flags ...string) {
	t.Helper()
	s.stop(t)
	s.start(t, flags...)
}

// TestAdviceOnNodes causes each problem with nodes that status reports, and does what status says.
func TestAdviceOnNodes(t *testing.T) {
	isLong(t)
	t.Parallel()
	takeSlot(t)
	all := servers(t, 4)
	a, b, c, d := all[0], all[1], all[2], all[3]
	const three = "--cluster-bootstrap-expect=3"
	a.start(t, three, quickly)
	a.awaitAdvice(t, 1, "1 of the 3 expected servers are visible")
	a.awaitAdvice(t, 1, "This node is waiting for a cluster")
	b.start(t, three, quickly)
	c.start(t, three, quickly)
	a.awaitHealthy(t, "1")

	c.kill(t)
	a.awaitAdvice(t, 1, "Start n3 again; if its machine is lost, remove it and add another node.")
	b.kill(t)
	a.awaitAdvice(t, 1, "Start n2 again.")
	a.restart(t, "--raft-heartbeat-ms=600000", "--raft-election-ms=600000")
	b.start(t, "--raft-heartbeat-ms=600000", "--raft-election-ms=600000")
	a.awaitAdvice(t, 1, "An election takes less than a second; check again. If this lasts, see deploy/RUNBOOK.md#no-leader-or-quorum-lost.")
	a.restart(t, quickly) // the runbook says to unset long timeouts
	b.restart(t, quickly)
	c.start(t, quickly)
	a.awaitHealthy(t, "1")

	c.stop(t)
	if err := os.CopyFS(d.data(), os.DirFS(c.data())); err != nil {
		t.Fatal(err)
	}
	c.start(t, quickly)
	d.start(t, "--node-id=n3")
	a.awaitAdvice(t, 1, "(n3 at "+d.cluster+"), and is kept out: stop it and delete its data directory")
	d.awaitAdvice(t, 1, "takes no part in the cluster: stop it and delete its data directory")
	d.awaitAdvice(t, 1, "To find out, run rondo cluster status on another node.")
	a.awaitAdvice(t, 1, "accepts writes")
	d.stop(t)
	d.wipe(t)
	a.awaitHealthy(t, "1")

	founder(t, d)
	d.stop(t)
	d.start(t)
	a.awaitAdvice(t, 1, "(n4). If they should belong to this one, start them with an empty data directory")
	d.stop(t)
	d.wipe(t)

	c.kill(t)
	c.wipe(t)
	joins(t, c)
	a.awaitAdvice(t, 1, "and remove n3: rondo cluster remove n3")
	c.stop(t)
	a.operate(t, 0, "remove", "n3", "--yes")
	a.awaitAdvice(t, 0, "Add nodes: a cluster of three")
	a.operate(t, 1, "status", "--check", "--may-fail", "1")
	joins(t, d)
	d.operate(t, 0, "status", "--check", "--wait", timeout.String())
	a.operate(t, 0, "status", "--check", "--may-fail", "1") // the wait ended only after the promotion

	b.kill(t)
	d.kill(t)
	d.wipe(t)
	joins(t, d)
	a.awaitAdvice(t, 1, "n4 has lost its data or its membership, and cannot vote. Without a quorum no node can be removed")
	a.awaitAdvice(t, 1, "use rondo recover")
	a.get(t, "/servez")
	d.stop(t)
	a.follow(t, "Recover from quorum loss", "")
	a.awaitHealthy(t, "0")
	b.start(t, quickly)
	b.awaitAdvice(t, 1, "address of n1. If the cluster was recovered or restored there, keep that cluster, and rejoin this node to it")
	b.stop(t)
	b.wipe(t)
	joins(t, b)
	b.awaitHealthy(t, "0")
	a.stop(t)
}

// TestAdviceOnTime accepts the time of wrong clocks, and takes the documented way back.
func TestAdviceOnTime(t *testing.T) {
	isLong(t)
	t.Parallel()
	takeSlot(t)
	s, backups := servers(t, 1)[0], t.TempDir()
	s.configure(t, s.file(t)+fmt.Sprintf("\n[backup]\nto = [%q]\n", backups))
	founder(t, s)
	s.do(t, http.MethodPut, "/v1/contacts/early", `{"name":"Early"}`).want(t, http.StatusCreated, `{}`)
	s.backUp(t)
	s.stop(t)
	early, _ := filepath.Glob(filepath.Join(backups, "*.snapshot"))
	name := strings.TrimSuffix(early[len(early)-1], ".snapshot")
	entry := name[strings.LastIndex(name, "-")+1:]

	s.withFastClock(t, 400*24*time.Hour)
	s.start(t)
	s.awaitAdvice(t, 1, "400 days behind the nodes' clocks")
	s.awaitAdvice(t, 1, "If they are right, run: rondo cluster accept-time")
	s.get(t, "/readyz")
	wantRefused(t, "backups are on hold: this node's clock is far ahead of cluster time", "backup", "now", "--server", s.url)
	s.operate(t, 0, "accept-time")
	s.awaitHealthy(t, "0")
	s.do(t, http.MethodPut, "/v1/contacts/late", `{"name":"Late"}`).want(t, http.StatusCreated, `{}`)
	s.stop(t)

	s.binary, s.env = "", nil
	s.start(t)
	s.awaitAdvice(t, 1, "see deploy/RECOVERY.md#undo-a-leap-in-time")
	wantSaid(t, string(s.get(t, "/metrics").raw), "rondo_cluster_time_offset_seconds 3.45")
	s.backUp(t)
	s.stop(t)
	wantSaid(t, mustRun(t, "recover", "--missed", entry, "--config", s.config()), " late ")
	wantSaid(t, s.follow(t, "Roll back to a backup", backups), "ahead of this machine's clock")
	s.awaitHealthy(t, "0")
	s.get(t, "/v1/contacts/early")
	s.do(t, http.MethodGet, "/v1/contacts/late", "").want(t, http.StatusNotFound, `{}`) // the price that the page states

	s.awaitAdvice(t, 0, "if it is not a rehearsal, run: rondo resume")
	wantRefused(t, "backups are on hold", "backup", "now", "--server", s.url)
	id := s.clusterID(t)
	if written, _ := filepath.Glob(filepath.Join(backups, "*"+id[:8]+"*")); len(written) > 0 {
		t.Errorf("the restored cluster wrote %v", written)
	}
	s.awaitAdvice(t, 0, "To send them, run: rondo resume.")
	s.follow(t, "Resume webhooks after a restore", backups)
	s.backUp(t)
	s.stop(t)
	wantRefused(t, "has backups of several clusters", "restore", "--replace", "--config", s.config())
	wantSaid(t, mustRun(t, "restore", "--replace", "--config", s.config(), "--cluster", id), "(was "+id+")")
}
