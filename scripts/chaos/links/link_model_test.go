package links

import (
	"strings"
	"testing"
	"time"
)

const packetBytes = 1250 // 10,000 bits

// threeRegionModel returns three regions, 40, 90 and 160 ms apart, with fault-free links.
func threeRegionModel(t *testing.T, change func(*Options)) *linkModel {
	t.Helper()
	rtts, err := ParseRoundTripTimes(3, "40,90,160")
	if err != nil {
		t.Fatal(err)
	}
	o := Options{RoundTripTimes: rtts, Seed: 1}
	if change != nil {
		change(&o)
	}
	return newLinkModel(o)
}

// TestParseRoundTripTimes checks that each pair of regions gets its own value, that a single number applies
// to all pairs, and that the error for an invalid list shows the right form.
func TestParseRoundTripTimes(t *testing.T) {
	d, err := ParseRoundTripTimes(3, "40,90,160")
	if err != nil || d[0][1] != 40*time.Millisecond || d[1][2] != 90*time.Millisecond || d[2][0] != 160*time.Millisecond {
		t.Errorf("40,90,160: %v, %v", d, err)
	}
	if d, err = ParseRoundTripTimes(4, "7.5"); err != nil || d[3][1] != 7500*time.Microsecond {
		t.Errorf("one number: %v, %v", d, err)
	}
	for list, want := range map[string]string{
		"40,90": "2 round-trip times for 3 regions: give one value for all pairs, or 3 values, for the pairs 1-2, 2-3, 1-3",
		"0":     `"0" is not a valid round-trip time`, "40,x,160": `"x" is not a valid round-trip time`, "NaN": "not a valid round-trip time", "2001": "up to 2000", "": "not a valid round-trip time",
	} {
		if _, err := ParseRoundTripTimes(3, list); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", list, err, want)
		}
	}
}

// TestDelayAndOrder checks that packets take half a round trip, within 10%, and are never reordered.
func TestDelayAndOrder(t *testing.T) {
	w := threeRegionModel(t, nil)
	now, last := time.Now(), time.Time{}
	shortest, longest := time.Hour, time.Duration(0)
	for range 10_000 {
		now = now.Add(100 * time.Microsecond)
		at, ok := w.arrivalTime(now, 0, 2, packetBytes)
		if !ok || at.Before(last) {
			t.Fatalf("a packet was lost or overtook another: %v after %v", at, last)
		}
		last = at
		shortest, longest = min(shortest, at.Sub(now)), max(longest, at.Sub(now))
	}
	if shortest < 72*time.Millisecond || longest > 88*time.Millisecond || longest-shortest < 4*time.Millisecond {
		t.Errorf("packets took %v to %v, want 80 ms with 10 %% jitter", shortest, longest)
	}
	w.rttFactor = 2
	if at, _ := w.arrivalTime(now, 0, 1, packetBytes); at.Sub(now) < 36*time.Millisecond || at.Sub(now) > 44*time.Millisecond {
		t.Errorf("a packet took %v over twice the distance, want 40 ms with 10 %% jitter", at.Sub(now))
	}
}

// TestPacketLoss checks that the loss rate is as configured, for the link itself and for a link fault at
// either end.
func TestPacketLoss(t *testing.T) {
	const packets = 100_000
	w := threeRegionModel(t, func(o *Options) { o.Loss = 2 })
	share := func(from, to int) float64 {
		lost := 0
		for range packets {
			if _, ok := w.arrivalTime(time.Now(), from, to, packetBytes); !ok {
				lost++
			}
		}
		return 100 * float64(lost) / packets
	}
	if got := share(0, 1); got < 1.7 || got > 2.3 {
		t.Errorf("%.1f %% were lost, want 2", got)
	}
	w.faults[1] = []*LinkFault{{Loss: 10}}
	for _, way := range [][2]int{{0, 1}, {1, 0}} {
		if got := share(way[0], way[1]); got < 11.3 || got > 12.3 {
			t.Errorf("from %d to %d %.1f %% were lost, want 11.8", way[0], way[1], got)
		}
	}
	if got := share(0, 2); got > 2.3 {
		t.Errorf("%.1f %% were lost between regions without a strain, want 2", got)
	}
}

// TestBandwidth checks that a link is limited to its bandwidth and drops packets that would queue too long.
// The slowest segment sets the limit.
func TestBandwidth(t *testing.T) {
	w := threeRegionModel(t, func(o *Options) { o.Mbit = 100 })
	w.faults[2] = []*LinkFault{{Mbit: 5}}
	now := time.Now()
	for _, c := range []struct{ from, to, least, most int }{
		{0, 2, 580, 610}, // 5 Mbit/s is 500 packets a second, plus 100 queued
		{2, 1, 580, 610},
		{0, 1, 10_000, 10_000}, // 100 Mbit/s is enough
	} {
		arrived := 0
		now = now.Add(time.Second) // the links are idle again
		for range 10_000 {         // one second at 100 Mbit/s
			now = now.Add(100 * time.Microsecond)
			if _, ok := w.arrivalTime(now, c.from, c.to, packetBytes); ok {
				arrived++
			}
		}
		if arrived < c.least || arrived > c.most {
			t.Errorf("from %d to %d %d packets arrived, want %d to %d", c.from, c.to, arrived, c.least, c.most)
		}
	}
}

// TestOneWayPartitions checks that dropping a region's inbound or outbound packets affects neither the
// opposite direction nor other regions.
func TestOneWayPartitions(t *testing.T) {
	w := threeRegionModel(t, nil)
	w.faults[0] = []*LinkFault{{DropInbound: true}}
	w.faults[1] = []*LinkFault{{DropOutbound: true}}
	for _, c := range []struct {
		from, to int
		want     bool
	}{{0, 1, true}, {0, 2, true}, {1, 0, false}, {2, 0, false}, {1, 2, false}, {2, 1, true}} {
		if _, ok := w.arrivalTime(time.Now(), c.from, c.to, packetBytes); ok != c.want {
			t.Errorf("from %d to %d: arrived %v, want %v", c.from, c.to, ok, c.want)
		}
	}
}
