package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// runRondo runs the binary to completion and returns its exit code and output.
func runRondo(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	p := startProcess(t, "rondo "+args[0], nil, rondoBinary, args...)
	code = p.wait(t, timeout)
	return code, p.stdout.String(), p.stderr.String()
}

func mustRunRondo(t *testing.T, args ...string) string {
	t.Helper()
	code, stdout, stderr := runRondo(t, args...)
	if code != 0 {
		t.Fatalf("rondo %s: %d\n%s%s", strings.Join(args, " "), code, stdout, stderr)
	}
	return stdout
}

func wantCommandRejected(t *testing.T, message string, args ...string) {
	t.Helper()
	if code, _, stderr := runRondo(t, args...); code != 1 || !strings.Contains(stderr, message) {
		t.Errorf("rondo %s: %d, want 1 and %q\n%s", strings.Join(args, " "), code, message, stderr)
	}
}

// newSingleNodeServer returns a server that is a cluster of its own.
func newSingleNodeServer(t *testing.T, id string) *testServer {
	t.Helper()
	base := allocatePortRange(t)
	s := &testServer{nodeClient: nodeClient{id: id, url: "http://" + portAt(base, 0, 0)}, clusterAddress: portAt(base, 0, 1), dir: t.TempDir()}
	s.raceLogPath = filepath.Join(s.dir, "race")
	s.writeConfig(t, fmt.Sprintf("node_id = %q\ndata_dir = %q\n[http]\nlisten = %q\n[cluster]\nlisten = %q\n[[cluster.initial_voters]]\nid = %q\naddress = %q\n",
		id, s.dataDir(), portAt(base, 0, 0), s.clusterAddress, id, s.clusterAddress))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s wrote\n%s", s.id, lastLines([]byte(s.allLogs()), 50))
		}
	})
	return s
}

func (s *testServer) configPath() string { return filepath.Join(s.dir, "rondo.toml") }

// TestSnapshotSaveRestore checks that a snapshot saved under load restores to a single-node cluster that
// has every earlier acknowledged write, knows the idempotency keys, continues the rotation, and rejects
// nodes of the old cluster.
func TestSnapshotSaveRestore(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t)
	w := startLoadWriter(t, c.nodes, "w.", writerPause)
	w.awaitMoreAcks(t, 30)
	key := "Idempotency-Key: once"
	first := c.nodeAt(0).requestWithRetry(t, "POST", "/v1/conversations", `{"id":"kept","inbox":"w.inbox","contact":"w.contact"}`, key)
	first.want(t, http.StatusCreated, `{}`)
	w.mu.Lock()
	before := append([]ackedWrite(nil), w.acks...)
	w.mu.Unlock()
	file := filepath.Join(t.TempDir(), "s.snapshot")
	saved := mustRunRondo(t, "snapshot", "save", file, "--server", "http://127.0.0.1:1", "--server", c.nodeAt(1).url)
	w.awaitMoreAcks(t, 5) // the cluster keeps serving writes
	w.finish(t)
	old := c.nodeAt(0).get(t, "/v1/cluster").textAt(t, "cluster_id")
	if !strings.Contains(saved, "cluster        "+old) || !strings.Contains(saved, "sha256") {
		t.Errorf("save says\n%s", saved)
	}
	wantCommandRejected(t, "--force", "snapshot", "save", file, "--server", c.nodeAt(1).url)

	described, err := decodeJSON([]byte(mustRunRondo(t, "snapshot", "inspect", file, "--verify", "-o", "json")))
	if err != nil {
		t.Fatal(err)
	}
	if problems := diffJSON("", described, map[string]any{"cluster_id": old, "restored": true}); len(problems) > 0 {
		t.Error(problems)
	}
	if text := mustRunRondo(t, "snapshot", "inspect", file); !strings.Contains(text, "conversations") || !strings.Contains(text, "chain") {
		t.Errorf("inspect says\n%s", text)
	}

	s := newSingleNodeServer(t, "m1")
	output := mustRunRondo(t, "restore", file, "--config", s.configPath())
	if !strings.Contains(output, "rondo server --config "+s.configPath()) {
		t.Errorf("restore does not say what to do next:\n%s", output)
	}
	wantCommandRejected(t, "--replace", "restore", file, "--config", s.configPath())
	backups := t.TempDir()
	s.start(t, "--backup-to", backups)
	s.awaitReady(t)
	wantContains(t, output, "rondo resume")
	s.get(t, "/v1/cluster/health").want(t, http.StatusOK, `{"outgoing":{"paused":true}}`)
	wantCommandRejected(t, "backups are on hold", "backup", "create", "--server", s.url)
	if written, _ := os.ReadDir(backups); len(written) > 0 {
		t.Errorf("the restored cluster wrote %v", written)
	}
	mustRunRondo(t, "resume", "--server", s.url)
	s.backUp(t)
	wantCommandRejected(t, "stop", "restore", file, "--replace", "--config", s.configPath())
	if id := s.clusterID(t); id == old || id == "" {
		t.Errorf("the new cluster is %q, the old one %q", id, old)
	}
	w.wantEachAckOnce(t, s.nodeClient, append(before, ackedWrite{conversation: "kept"}), true)
	again := s.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"kept","inbox":"w.inbox","contact":"w.contact"}`, key)
	if again.textAt(t, "decision.id") != first.textAt(t, "decision.id") || again.header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("the key is forgotten: %s", again.raw)
	}
	s.wantNextTurn(t, "w.")
	s.stop(t)

	// A node of the old cluster that finds the new one must not join it.
	data := filepath.Join(s.dataDir(), "cluster-id")
	if err := os.WriteFile(data, []byte(old+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.process = startProcess(t, s.id, nil, rondoBinary, "server", "--config", s.configPath())
	s.wantExitCode(t, 1)
	if !strings.Contains(s.allLogs(), "disk belongs to another cluster") {
		t.Errorf("it does not say why it ended")
	}
}

// wantNextTurn opens conversations and checks that the rotation of the writer's team continues from the
// last turn.
func (n nodeClient) wantNextTurn(t *testing.T, prefix string) {
	t.Helper()
	decisions := n.listAll(t, "/v1/decisions?team="+prefix+"team")
	at := strings.TrimPrefix(fieldOfEach(decisions[len(decisions)-1:], "assignee")[0], prefix)
	for i := range 4 {
		at = map[string]string{"a": "b", "b": "c", "c": "a"}[at]
		n.requestWithRetry(t, "POST", "/v1/conversations", fmt.Sprintf(`{"id":"next%d","inbox":"%sinbox","contact":"%scontact"}`, i, prefix, prefix)).
			want(t, http.StatusCreated, `{"decision":{"assignee":"`+prefix+at+`"}}`)
	}
}

// TestRestoreRejectsInvalidInput checks that the error names what cannot be restored, and that the
// directory is unchanged.
func TestRestoreRejectsInvalidInput(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "m1")
	s.start(t)
	s.awaitReady(t)
	whole := filepath.Join(t.TempDir(), "whole")
	mustRunRondo(t, "snapshot", "save", whole, "--server", s.url)
	s.stop(t)
	data, err := os.ReadFile(whole)
	if err != nil {
		t.Fatal(err)
	}
	bad := func(name string, change func([]byte) []byte) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, change(append([]byte(nil), data...)), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	empty := filepath.Join(t.TempDir(), "data")
	for message, file := range map[string]string{
		"is damaged":     bad("flipped", func(b []byte) []byte { b[len(b)/2] ^= 1; return b }),
		"end is missing": bad("cut", func(b []byte) []byte { return b[:len(b)-1] }),
		"no such file":   filepath.Join(t.TempDir(), "none"),
		"newer version":  bad("newer", func(b []byte) []byte { b[14] = 9; return b }), // the format in the header
		"cannot be read": bad("other", func([]byte) []byte { return []byte("a text that is no snapshot") }),
	} {
		wantCommandRejected(t, message, "restore", file, "--config", s.configPath(), "--data-dir", empty)
		wantCommandRejected(t, message, "snapshot", "inspect", file)
	}
	if left, _ := os.ReadDir(empty); len(left) > 0 {
		t.Errorf("a refused restore leaves %v", left)
	}
	wantCommandRejected(t, "connection refused", "snapshot", "save", filepath.Join(t.TempDir(), "x"), "--server", s.url)
}
