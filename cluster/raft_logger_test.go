package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// TestRaftLogFilter checks that routine startup messages are not warnings, and that a frequent message is
// logged once a minute per node, with a repeat count.
func TestRaftLogFilter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		l := newRaftLogFilter(hclog.New(&hclog.LoggerOptions{Name: "n1", Output: &out, DisableTime: true}))
		l.Warn("failed to get previous log", "previous-index", 1)
		l.Warn("heartbeat timeout reached, starting election", "last-leader-addr", "a:1")
		l.Error("failed to decode incoming command", "error", fmt.Errorf("read: %w", net.ErrClosed))
		l.Error("failed to decode incoming command", "error", raft.ErrTransportShutdown)
		l.Error("failed to decode incoming command", "error", "garbage")
		l.Error("failed to flush response", "error", "EPIPE")
		for range 12 {
			l.Error("failed to heartbeat to", "peer", "b:1", "error", "refused")
			l.Error("failed to heartbeat to", "peer", "c:1", "error", "refused")
			time.Sleep(6 * time.Second) //nolint:forbidigo // of virtual time
		}
		l.Error("failed to take snapshot", "error", "x")
		l.Error("failed to take snapshot", "error", "x")
		want := []string{
			"[INFO]  n1.raft: heartbeat timeout reached, starting election: last-leader-addr=a:1",
			"[ERROR] n1.raft: failed to decode incoming command: error=garbage",
			"[WARN]  n1.raft: failed to flush response: error=EPIPE",
			"[WARN]  n1.raft: failed to heartbeat to: peer=b:1 error=refused",
			"[WARN]  n1.raft: failed to heartbeat to: peer=c:1 error=refused",
			"[WARN]  n1.raft: failed to heartbeat to: peer=b:1 error=refused repeated=9",
			"[WARN]  n1.raft: failed to heartbeat to: peer=c:1 error=refused repeated=9",
			"[ERROR] n1.raft: failed to take snapshot: error=x",
			"[ERROR] n1.raft: failed to take snapshot: error=x",
		}
		if strings.TrimSpace(out.String()) != strings.Join(want, "\n") {
			t.Errorf("it says\n%s\nwant\n%s", out.String(), strings.Join(want, "\n"))
		}
	})
}

func TestEmptyNodeBeforeLeadershipIsNoError(t *testing.T) {
	var out strings.Builder
	newRaftLogFilter(hclog.New(&hclog.LoggerOptions{Output: &out})).Error("failed to appendEntries to", "peer", "n2", "error", errors.Join(errMembershipUnknown))
	if !strings.Contains(out.String(), "[INFO]") {
		t.Errorf("logged %q", out.String())
	}
}
