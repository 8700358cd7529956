package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestGracefulStop sends SIGTERM to the leader under load. It must transfer leadership, finish its requests
// and exit cleanly. No request of a client that retries may fail.
func TestGracefulStop(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	w := startLoadWriter(t, c.nodes, "w.", time.Millisecond)
	w.awaitMoreAcks(t, 20)
	old := c.awaitLeader(t)
	if c.pids()[old.id] != old.pid {
		t.Fatalf("%s leads with pid %d, which is none of ours: %v", old.id, old.pid, c.pids())
	}
	if err := syscall.Kill(old.pid, syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	// "exited" alone means exit code 0; any other outcome is spelled out.
	c.dev.stdout.awaitMatch(t, c.dev, fmt.Sprintf(`%s, pid %d: exited; restarting in`, old.id, old.pid))
	w.awaitMoreAcks(t, 20)
	if now := c.awaitLeader(t); now.id == old.id {
		t.Errorf("%s still leads", old.id)
	}
	c.dev.stdout.awaitMatch(t, c.dev, old.id+` restarted`)
	c.awaitReady(t)
	acks := w.finish(t)
	t.Logf("%d conversations acknowledged; the longest gap was %v", len(acks), longestAckGap(acks))
	w.wantAcksDurable(t, c.nodes, acks, false)

	log, err := os.ReadFile(filepath.Join(c.dir, old.id, "rondo.log"))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"stopping", "leadership transferred: to=n", "stopped"} {
		if !strings.Contains(string(log), line) {
			t.Errorf("the log of %s does not say %q:\n%s", old.id, line, lastLines(log, 50))
		}
	}
}
