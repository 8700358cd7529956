package links

import (
	"encoding/binary"
	"io"
	"net/netip"
	"testing"
	"time"
)

// A fakeDevice is the network device of a simulated host.
type fakeDevice struct {
	out    chan []byte // packets from the host; a completed send means that all earlier ones were processed
	in     chan []byte // packets to the host
	closed chan struct{}
}

func newFakeDevice() *fakeDevice {
	return &fakeDevice{out: make(chan []byte), in: make(chan []byte, 100), closed: make(chan struct{})}
}

func (w *fakeDevice) Read(to []byte) (int, error) {
	select {
	case data := <-w.out:
		return copy(to, data), nil
	case <-w.closed:
		return 0, io.EOF
	}
}

func (w *fakeDevice) Write(data []byte) (int, error) {
	w.in <- data
	return len(data), nil
}

func (w *fakeDevice) Close() error {
	close(w.closed)
	return nil
}

// TestRelay checks that packets reach their destination in order and not early, and that none arrives while
// the region is partitioned.
func TestRelay(t *testing.T) {
	rtts, err := ParseRoundTripTimes(2, "100")
	if err != nil {
		t.Fatal(err)
	}
	local, remote, other := newFakeDevice(), newFakeDevice(), newFakeDevice()
	relay := StartRelay(Options{RoundTripTimes: rtts}, Host{netip.MustParseAddr("10.0.0.1"), 0, local},
		Host{netip.MustParseAddr("10.0.0.2"), 1, remote}, Host{netip.MustParseAddr("10.0.0.3"), 1, other})
	next := uint32(0)
	send := func() {
		data := make([]byte, 24)
		data[0] = 4 << 4
		copy(data[16:], []byte{10, 0, 0, 2})
		binary.BigEndian.PutUint32(data[20:], next)
		next++
		local.out <- data
	}
	began := time.Now()
	nothing := []byte{6 << 4} // a truncated IPv6 packet, which is ignored
	local.out <- nothing
	for range 50 {
		send()
	}
	for want := range uint32(50) {
		if got := binary.BigEndian.Uint32((<-remote.in)[20:]); got != want {
			t.Fatalf("packet %d came in place of %d", got, want)
		}
	}
	if took := time.Since(began); took < 45*time.Millisecond {
		t.Errorf("half a round trip of 100 ms took %v", took)
	}

	heal := relay.DegradeLink(1, LinkFault{DropInbound: true})
	send()
	local.out <- nothing
	heal()
	send()
	if got := binary.BigEndian.Uint32((<-remote.in)[20:]); got != 51 {
		t.Errorf("packet %d came, want 51: the one before was sent to a deaf region", got)
	}
	if err := relay.Close(); err != nil {
		t.Error(err)
	}
	if len(other.in)+len(remote.in) > 0 {
		t.Error("packets came that were not sent to this host")
	}
}
