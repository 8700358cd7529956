package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/replay"
	"github.com/rondohq/rondo/scripts/ports"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	demoTickets = 12000            // enough for three leader kills, even on a fast machine
	demoTimeout = 12 * time.Minute // far more than it takes
)

// TestDemo checks scripts/demo.sh, which serves as a proof. It uses the event log of a real help desk if
// RONDO_TEST_LOG names one, and a synthetic log otherwise.
func TestDemo(t *testing.T) {
	tier.Require(t, tier.All)
	log := os.Getenv("RONDO_TEST_LOG")
	if log == "" {
		log = writeSyntheticLog(t, demoTickets).path
	}
	for _, tool := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(tool); err != nil {
			skipOrFailIfMissing(t, "the demo needs "+tool+", which is not installed")
		}
	}
	t.Parallel()
	acquireClusterSlot(t)
	base, temp := allocatePortRange(t), t.TempDir()
	demo := startProcess(t, "demo.sh", []string{"TMPDIR=" + temp, "DEMO_PORT_BASE=" + portText(base)}, "bash", "../../../scripts/demo.sh", log)
	code := demo.wait(t, demoTimeout)
	out := demo.stdout.String()
	if code != 0 {
		t.Errorf("exit code %d, want 0\n%s\n%s", code, out, demo.stderr)
	}
	promises := map[string]string{}
	for _, check := range replay.CheckHistory(replay.History{}).Checks {
		promises[check.Name] = check.Promise
	}
	for _, check := range []string{replay.DecidedOnce, replay.StrictOrder, replay.RingOrder, replay.WindowFairness} {
		if promises[check] == "" || !strings.Contains(out, "✓ "+promises[check]) {
			t.Errorf("the check %q does not hold:\n%s", check, out)
		}
	}
	if kills := strings.Count(out, ": signal: killed; restarting in"); kills != 3 {
		t.Errorf("%d nodes were killed, want the leader three times:\n%s", kills, out)
	}
	wantNoneRunning(t, temp)
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v (%v)", left, err)
	}
	eventually(t, "all ports are free", func() error { return ports.CheckRangeFree(base) })
}

// TestDemoInterrupted checks that an interrupted demo cleans up and says that it proved nothing.
func TestDemoInterrupted(t *testing.T) {
	tier.Require(t, tier.All)
	if _, err := exec.LookPath("curl"); err != nil {
		skipOrFailIfMissing(t, "the demo needs curl, which is not installed")
	}
	t.Parallel()
	acquireClusterSlot(t)
	desk := writeSyntheticLog(t, deskTickets)
	base, temp := allocatePortRange(t), t.TempDir()
	demo := startProcess(t, "demo.sh", []string{"TMPDIR=" + temp, "DEMO_PORT_BASE=" + portText(base)}, "bash",
		"../../../scripts/demo.sh", desk.path)
	demo.stdout.awaitMatch(t, demo, `^demo    kill -9 \d+`)
	demo.signal(t, syscall.SIGTERM)
	if code := demo.wait(t, timeout); code == 0 {
		t.Errorf("exit code 0 after an interrupt\n%s", demo.stdout)
	}
	wantNoneRunning(t, temp)
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v (%v)", left, err)
	}
	eventually(t, "all ports are free", func() error { return ports.CheckRangeFree(base) })
}

// The demo uses invented names, the agent who can sign in starts with conversations, the first conversation
// is a turn with a skip, and the user's own messages start a new round.
func TestDemoData(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t, "--demo", "--nodes", "1", "--traffic", "1")
	n := c.nodeAt(0)
	for id, name := range map[string]string{"chris": "Chris Alder", "mallory": "Mallory Quinn", "uk": "UK Team"} {
		n.get(t, "/v1/agents/"+id).want(t, http.StatusOK, fmt.Sprintf(`{"name":%q}`, name))
	}
	var inbox struct{ Items []json.RawMessage }
	got := n.get(t, "/v1/conversations?assignee=mallory&status=open&unread=true")
	if err := json.Unmarshal(got.raw, &inbox); err != nil || len(inbox.Items) != 3 {
		t.Errorf("want 2 unread conversations and a lead for mallory (%v): %s", err, got.raw)
	}
	n.get(t, "/v1/conversations?status=open&sort=deadline&limit=1").want(t, http.StatusOK, `{"items":[{"id":"demo-1"}]}`)
	n.get(t, "/v1/conversations/demo-1/decisions").want(t, http.StatusOK,
		`{"items":[{"kind":"rotation","assignee":"mallory","passed_over":[{"agent":"chris","reason":"in_break"}]}]}`)
	for i, agent := range []string{"chris", "mallory", "uk", "chris"} {
		message := fmt.Sprintf(`{"id":"SM%d","direction":"inbound","from":{"address":"+1555011%[1]d"}}`, i+1)
		n.requestWithRetry(t, "POST", "/v1/inboxes/sms/messages", message).want(t, http.StatusCreated,
			fmt.Sprintf(`{"conversation":{"assignee":%q},"decision":{"kind":"rotation"}}`, agent))
	}
}

// skipOrFailIfMissing skips a test, with a notice, because this machine lacks something. With
// RONDO_TEST_STRICT=1 it fails instead, and says what is missing.
func skipOrFailIfMissing(t *testing.T, why string) {
	t.Helper()
	if os.Getenv("RONDO_TEST_STRICT") == "1" {
		t.Fatal(why)
	}
	skipWithNotice(t, why)
}

func skipWithNotice(t *testing.T, why string) {
	t.Helper()
	t.Skip(why)
}
