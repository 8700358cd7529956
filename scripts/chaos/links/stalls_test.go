package links

import (
	"encoding/binary"
	"net/netip"
	"testing"
	"time"
)

// TestStalledFlowKeepsOrder checks that other connections overtake a stalled one, which keeps its order and
// loses nothing.
func TestStalledFlowKeepsOrder(t *testing.T) {
	local, remote := newFakeDevice(), newFakeDevice()
	relay := StartRelay(Options{RoundTripTimes: RoundTripTimes{{0}}}, Host{netip.MustParseAddr("10.0.0.1"), 0, local}, Host{netip.MustParseAddr("10.0.0.2"), 0, remote})
	defer relay.Close()
	const headers = 40
	send := func(port uint16, payload string) {
		data := make([]byte, headers)
		data[0], data[9], data[32] = 4<<4|5, 6, 5<<4
		copy(data[12:], []byte{10, 0, 0, 1, 10, 0, 0, 2})
		binary.BigEndian.PutUint16(data[20:], port)
		local.out <- append(data, payload...)
	}
	expect := func(payloads ...string) {
		t.Helper()
		for _, want := range payloads {
			if got := string((<-remote.in)[headers:]); got != want {
				t.Fatalf("%q arrived, want %q", got, want)
			}
		}
	}
	relay.Stall(func(_ Flow, payload []byte) time.Duration {
		return map[string]time.Duration{"vote": time.Hour, "entries": time.Millisecond}[string(payload)]
	})
	send(1, "vote")
	send(1, "after the vote")
	send(2, "heartbeat")
	send(3, "entries")
	expect("heartbeat", "entries")
	relay.Stall(nil)
	send(1, "vote")
	expect("vote", "after the vote", "vote")
}
