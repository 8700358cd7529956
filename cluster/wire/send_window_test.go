package wire

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func makeEntries(count, bytes int) []*raft.Log {
	list := make([]*raft.Log, count)
	for i := range list {
		list[i] = &raft.Log{Index: uint64(i + 1), Data: make([]byte, bytes)}
	}
	return list
}

// TestSendWindowAdaptsToBandwidth sends 18 MB of large entries over a slow link. No RPC may take long enough
// to time out, and the link must be busy most of the time.
func TestSendWindowAdaptsToBandwidth(t *testing.T) {
	const perSecond, rtt = 5 << 20 / 8, 160 * time.Millisecond // 5 Mbit/s
	var b sendWindow
	all, took := makeEntries(72, 256<<10), time.Duration(0)
	for left := all; len(left) > 0; {
		now, bytes := b.limitEntries(left[:min(len(left), 64)])
		rpcDuration := rtt + time.Duration(bytes)*time.Second/perSecond
		if rpcDuration > 3*time.Second {
			t.Fatalf("a call with %d entries takes %s", len(now), rpcDuration)
		}
		b.updateEstimate(bytes, rpcDuration, nil)
		left, took = left[len(now):], took+rpcDuration
	}
	if best := time.Duration(72*256<<10) * time.Second / perSecond; took > best*3/2 {
		t.Errorf("it took %s, and the link needs %s", took, best)
	}
}

func TestSendWindowOnFastLink(t *testing.T) {
	var b sendWindow
	for range 10 {
		now, bytes := b.limitEntries(makeEntries(64, 100<<10))
		b.updateEstimate(bytes, 5*time.Millisecond, nil)
		if len(now) == 64 {
			return
		}
	}
	t.Error("a fast link gets less than a call holds")
}

func TestSendWindowAfterFailures(t *testing.T) {
	var b sendWindow
	for range 20 {
		_, bytes := b.limitEntries(makeEntries(64, 100<<10))
		b.updateEstimate(bytes, 10*time.Second, errors.New("i/o timeout"))
	}
	if now, _ := b.limitEntries(makeEntries(64, 100<<10)); len(now) != 1 {
		t.Errorf("%d large entries are sent at once over a link that carries none", len(now))
	}
	if now, _ := b.limitEntries(nil); len(now) != 0 {
		t.Errorf("%d entries of none", len(now))
	}
}
