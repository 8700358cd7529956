package e2e

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// plantPersonalData creates a contact with a conversation, and puts name wherever a client can.
func (n nodeClient) plantPersonalData(t *testing.T, id, name string) {
	t.Helper()
	for _, r := range [][3]string{
		{"PUT", "/v1/agents/ben", `{"name":"Ben"}`},
		{"PUT", "/v1/inboxes/sms", `{"name":"SMS"}`},
		{"PUT", "/v1/contacts/ID", `{"name":"NAME","addresses":["NAME@example.com"],"tags":["NAME"]}`},
		{"POST", "/v1/conversations", `{"id":"ID","inbox":"sms","contact":"ID","tags":["NAME-a"],"attributes":{"who":"NAME"}}`},
		{"PUT", "/v1/conversations/ID/assignee", `{"agent":"ben","reason":"NAME asked for Ben"}`},
		{"PUT", "/v1/conversations/ID/tags/NAME-b", ""},
		{"POST", "/v1/conversations/ID/notes", `{"id":"NAME-c"}`},
	} {
		fill := strings.NewReplacer("ID", id, "NAME", name).Replace
		if got := n.requestWithRetry(t, r[0], fill(r[1]), fill(r[2])); got.status > http.StatusCreated {
			t.Fatalf("%s %s: %s", r[0], r[1], got.raw)
		}
	}
}

// filesContaining returns the names of the files in the data directory that hold name, compressed or not.
// The audit log is left out: it records the tag in a request's path, and has its own retention.
func (s *testServer) filesContaining(name string) (files []string, err error) {
	err = filepath.WalkDir(s.dataDir(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || filepath.Base(filepath.Dir(path)) == "audit" {
			return err
		}
		content, err := os.ReadFile(path)
		if err == nil && e.Name() == "state.bin" {
			content, err = decompressSnapshot(content)
		}
		if bytes.Contains(content, []byte(name)) {
			files = append(files, e.Name())
		}
		return err
	})
	return slices.Compact(files), err
}

func decompressSnapshot(snapshot []byte) ([]byte, error) {
	state, err := archive.Read(bytes.NewReader(snapshot))
	if err != nil {
		return nil, err
	}
	var plain bytes.Buffer
	err = state.WriteSnapshot(&plain)
	return plain.Bytes(), err
}

// awaitFilesContaining waits until exactly these files hold name.
func (s *testServer) awaitFilesContaining(t *testing.T, name string, want ...string) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s holds %s in %v", s.id, name, want), func() error {
		files, err := s.filesContaining(name)
		if err == nil && !slices.Equal(files, want) {
			err = fmt.Errorf("it is in %v", files)
		}
		if err != nil {
			time.Sleep(300 * time.Millisecond) //nolint:forbidigo // a search reads the whole directory
		}
		return err
	})
}

func (s *testServer) kill(t *testing.T) {
	t.Helper()
	s.process.signal(t, syscall.SIGKILL)
	s.wantExitCode(t, -1)
}

// TestErasedNameIsPurgedFromEveryDisk searches the data directories of three nodes: after a purge on
// request, which one node misses, and after the deadline in an idle cluster.
func TestErasedNameIsPurgedFromEveryDisk(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := startThreeServers(t)
	first, down := all[0], all[2]
	first.plantPersonalData(t, "p1", "zyxwvut")
	first.plantPersonalData(t, "p2", "qponmlk")
	first.runClusterCommand(t, 0, "purge")
	first.requestWithRetry(t, "PUT", "/v1/conversations/p1/tags/zyxwvut-d", "").want(t, http.StatusCreated, `{}`)
	for _, s := range all {
		s.awaitFilesContaining(t, "zyxwvut", "journal", "raft.db", "state.bin")
	}

	down.kill(t)
	first.requestWithRetry(t, "POST", "/v1/contacts/p1/erase", "").want(t, http.StatusOK, `{}`)
	wantContains(t, first.runClusterCommand(t, 1, "purge"), down.id)
	down.start(t)
	for _, s := range all {
		s.awaitFilesContaining(t, "zyxwvut")
	}

	first.requestWithRetry(t, "POST", "/v1/contacts/p2/erase", "").want(t, http.StatusOK, `{}`)
	for _, s := range all {
		s.awaitFilesContaining(t, "qponmlk", "state.bin")
	}
	for _, s := range all {
		s.kill(t)
		s.skewClockWithoutLeapLimit(t, 4*24*time.Hour)
	}
	startAll(t, all, 0, 1, 2)
	for _, s := range all {
		s.awaitFilesContaining(t, "qponmlk")
		s.get(t, "/v1/conversations/p2").want(t, http.StatusOK, `{"tags":[]}`)
	}
	stopAll(t, all)
}

// TestRollbackAfterPurge checks that the previous release opens the directory of a node killed after a purge.
func TestRollbackAfterPurge(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s, previous := newSingleNodeServer(t, "n1"), releasedBinary(t, released.Newest())
	s.useBinary(previous)
	s.start(t)
	s.awaitReady(t)
	s.requestWithRetry(t, "PUT", "/v1/contacts/p1", `{"name":"zyxwvut"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, "POST", "/v1/contacts/p1/erase", "").want(t, http.StatusOK, `{}`)
	s.stop(t)
	s.awaitFilesContaining(t, "zyxwvut", "raft.db")

	// Without a readable mark a purge is due at once.
	if err := os.WriteFile(filepath.Join(s.dataDir(), "groups", "0", "purged"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.useBinary("")
	s.start(t)
	s.awaitFilesContaining(t, "zyxwvut")
	s.requestWithRetry(t, "PUT", "/v1/contacts/p2", `{"name":"Kept"}`).want(t, http.StatusCreated, `{}`)
	s.kill(t)

	s.useBinary(previous)
	s.start(t)
	s.awaitReady(t)
	s.get(t, "/v1/contacts/p1").want(t, http.StatusOK, `{}`)
	s.get(t, "/v1/contacts/p2").want(t, http.StatusOK, `{"name":"Kept"}`)
	s.stop(t)
}

// wantClusterCommandOutput runs rondo cluster with JSON output, which must include the fields of want.
func (s *testServer) wantClusterCommandOutput(t *testing.T, want string, args ...string) {
	t.Helper()
	out := s.runClusterCommand(t, 0, append(args, "-o", "json")...)
	apiResponse{request: "rondo cluster " + strings.Join(args, " "), status: http.StatusOK, raw: []byte(out)}.want(t, http.StatusOK, want)
}

// TestLimitsCommand sets the limits with the CLI, and reads the warning in status.
func TestLimitsCommand(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	s.start(t)
	s.awaitReady(t)
	s.wantClusterCommandOutput(t, `{"idempotency_keys":10000000}`, "limits")
	wantCommandRejected(t, "--idempotency-keys", "cluster", "limits", "--idempotency-keys", "5", "--server", s.url)
	s.wantClusterCommandOutput(t, `{"history_mib":64,"used":{"history_mib":0}}`, "limits", "--history-mib", "64")
	s.wantClusterCommandOutput(t, `{"idempotency_keys":1000,"history_mib":64,"used":{"history_mib":0}}`, "limits", "--idempotency-keys", "1000")
	s.requestWithRetry(t, http.MethodPut, "/v1/inboxes/i", `{"name":"I"}`)
	for i := range 50 {
		s.requestWithRetry(t, http.MethodPost, "/v1/inboxes/i/messages", fmt.Sprintf(`{"id":"m%d","from":{"address":"a"}}`, i))
	}
	// 53 keys in a quarter of an hour (the messages, the inbox and two limits) are 6,360 in 30 hours.
	wantContains(t, s.runClusterCommand(t, 0, "status"), "rondo cluster limits --idempotency-keys 6400\n")
	const last = `{"id":"last","from":{"address":"a"}}`
	var got apiResponse
	for i := 50; i <= 1000 && got.status != http.StatusTooManyRequests; i++ { // requestWithRetry would retry
		request, err := http.NewRequest(http.MethodPost, s.url+"/v1/inboxes/i/messages", strings.NewReader(strings.Replace(last, "last", fmt.Sprint("m", i), 1)))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/json")
		if got, err = s.sendOnce(request); err != nil {
			t.Fatal(err)
		}
	}
	got.want(t, http.StatusTooManyRequests, `{"code":"too_many_keys"}`)
	output := s.runClusterCommand(t, 1, "status", "--check")
	wantContains(t, output, "/manual/runbook#idempotency-key-limit-reached") // cited by the check keys
	command := regexp.MustCompile(`limits --idempotency-keys \d+`).FindString(output)
	if command == "" {
		t.Fatalf("status names no command that raises the limit:\n%s", output)
	}
	s.runClusterCommand(t, 0, strings.Fields(command)...)
	s.requestWithRetry(t, http.MethodPost, "/v1/inboxes/i/messages", last).want(t, http.StatusOK, `{}`)
	s.awaitNoStatusAdvice(t, "WARNING")
	s.stop(t)
}

// TestHistoryRetention sets the period with the CLI, and lets it pass.
func TestHistoryRetention(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	s.start(t)
	s.awaitReady(t)
	s.plantPersonalData(t, "p1", "zyxwvut")
	s.wantClusterCommandOutput(t, `{"history":{"days":null}}`, "retention")
	wantCommandRejected(t, "36500", "cluster", "retention", "--history", "36501", "--server", s.url)
	s.wantClusterCommandOutput(t, `{"history":{"days":7}}`, "retention", "--history", "7")
	s.stop(t)

	s.skewClockWithoutLeapLimit(t, 8*24*time.Hour)
	s.start(t)
	s.awaitReady(t)
	s.get(t, "/v1/decisions").want(t, http.StatusOK, `{"items":[],"truncated":true}`)
	s.wantClusterCommandOutput(t, `{"history":{"days":null}}`, "retention", "--history", "forever")
	s.stop(t)
}
