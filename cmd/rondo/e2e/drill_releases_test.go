package e2e

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestDrillPassesUpgradeAndRollback also ends a second drill on a mixed cluster, whose nodes it must compare.
func TestDrillPassesUpgradeAndRollback(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	old := releasedBinary(t, released.Newest())
	ports := allocatePortRange(t)
	all := newTestServers(t, 3)
	for _, s := range all {
		s.useBinary(old)
		s.env = []string{"RONDO_WEBHOOK_HOSTS=" + portAt(ports, 0, 0) + "," + portAt(ports, 1, 0)}
	}
	startAll(t, all, 0, 1, 2)
	whole := startDrill(t, nil, "--server", all[0].url, "--receiver", portAt(ports, 0, 0))
	mixed := startDrill(t, nil, "--server", all[0].url, "--receiver", portAt(ports, 1, 0))
	for _, binary := range []string{"", old} {
		for k, s := range all {
			s.stop(t)
			s.useBinary(binary)
			s.start(t)
			s.awaitReady(t)
			transferLeadership(t, all, k)
			whole.awaitConversations(t, s.nodeClient, 20)
			if binary == "" && k == 1 {
				wantAllChecksPassed(t, mixed.finish(t, "pass"))
			}
		}
	}
	wantAllChecksPassed(t, whole.finish(t, "pass"))
}

// startPortForwarder forwards connections to target. After block, it drops their data, as a firewall does.
func startPortForwarder(t *testing.T, target string) (address string, block func()) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	open, block := context.WithCancel(t.Context())
	forward := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(droppingWriter{open, to}, from)
	}
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", target)
			if err != nil {
				_ = in.Close()
				continue
			}
			go forward(out, in)
			go forward(in, out)
		}
	}()
	return listener.Addr().String(), block
}

// A droppingWriter discards its input once open is done.
type droppingWriter struct {
	open context.Context
	to   io.Writer
}

func (w droppingWriter) Write(p []byte) (int, error) {
	if w.open.Err() != nil {
		return len(p), nil
	}
	return w.to.Write(p)
}

// TestDrillCatchesReadyNodeThatCannotWrite blocks the leader's cluster port. The leader's own connections
// still work, so followers of 0.15.0 stay ready, although they cannot forward a write.
func TestDrillCatchesReadyNodeThatCannotWrite(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	old, err := released.BuildWithWeakReadiness(".")
	if errors.Is(err, released.ErrNoHistory) {
		skipOrFailIfMissing(t, err.Error())
	}
	must(t, err)
	for verdict, binary := range map[string]string{"fail": old, "pass": ""} {
		t.Run(verdict, func(t *testing.T) {
			t.Parallel()
			acquireClusterSlot(t)
			all := newTestServers(t, 3)
			blockers := map[string]func(){}
			for _, s := range all {
				address, block := startPortForwarder(t, s.clusterAddress)
				blockers[s.id] = block
				s.useBinary(binary)
				s.env = []string{"RONDO_CLUSTER_ADVERTISE=" + address}
			}
			startAll(t, all, 0, 1, 2)
			d := startDrill(t, nil, "--server", all[0].url)
			d.awaitConversations(t, all[0].nodeClient, 25)
			blockers[all[0].get(t, "/v1/cluster").textAt(t, "leader")]()
			d.awaitWrites(t)
			d.awaitWrites(t) // at least 15 seconds in all
			if report := d.finish(t, verdict); verdict == "fail" {
				wantContains(t, report.Summary[0], "Found ready nodes that kept failing.")
			}
		})
	}
}
