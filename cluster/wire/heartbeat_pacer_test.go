package wire

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// respondAfter simulates an RPC that succeeds after the given time. With 0, it fails after a minute.
func respondAfter(after time.Duration) func() error {
	return func() error {
		if after == 0 {
			<-time.After(time.Minute)
			return errors.New("no answer")
		}
		<-time.After(after)
		return nil
	}
}

// TestHeartbeatRateToRemoteNode checks that Raft sees responses from a distant node as often as from a near
// one, whatever the round-trip time, and sees none once a silent node's last response is old.
func TestHeartbeatRateToRemoteNode(t *testing.T) {
	for _, rtt := range []time.Duration{5 * time.Millisecond, 160 * time.Millisecond, 400 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			const pace = 45 * time.Millisecond // Raft's average interval at a heartbeat timeout of 300 ms
			p := newHeartbeatPacer()
			if err := p.timeRPC(respondAfter(rtt)); err != nil { // the vote request
				t.Fatal(err)
			}
			for last, beats := time.Now(), 0; beats < 100; beats++ {
				<-time.After(pace)
				if err := p.sendHeartbeat(1, respondAfter(rtt)); err != nil {
					t.Fatal(err)
				}
				if gap := time.Since(last); beats > 0 && gap > 150*time.Millisecond {
					t.Fatalf("round trip %s: nothing heard for %s, and a leader gives up after 150ms", rtt, gap)
				}
				last = time.Now()
			}
			silent := time.Now()
			for p.sendHeartbeat(1, respondAfter(0)) == nil {
				<-time.After(pace)
			}
			heardUntil := time.Since(silent) - time.Minute // when the first unanswered RPC timed out
			if heardUntil > responseGrace+rtt+pace+maxNearRTT {
				t.Errorf("round trip %s: a silent node counts as heard for %s", rtt, heardUntil)
			}
			<-time.After(2 * time.Minute)
		})
	}
}

// TestHeartbeatsAfterRemoteNodeReturns checks that leftover RPCs from the outage do not count against it.
func TestHeartbeatsAfterRemoteNodeReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newHeartbeatPacer()
		for range 2 {
			if err := p.timeRPC(respondAfter(100 * time.Millisecond)); err != nil {
				t.Fatal(err)
			}
		}
		if !p.isRemote() {
			t.Fatal("a round trip of 100 ms is near")
		}
		go func() { _ = p.timeRPC(respondAfter(0)) }()
		<-time.After(59 * time.Second)
		for range 100 {
			if err := p.sendHeartbeat(2, respondAfter(100*time.Millisecond)); err != nil {
				t.Fatal(err)
			}
		}
		<-time.After(time.Minute)
	})
}
