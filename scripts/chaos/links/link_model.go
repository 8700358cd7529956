package links

import (
	"math/rand/v2"
	"time"
)

// jitter is the maximum relative deviation of the one-way latency.
const jitter = 0.1

// bufferTime is the maximum queueing delay of a link. A packet that would wait longer is
// dropped, as by a router with a full buffer.
const bufferTime = 200 * time.Millisecond

// Options describe the links between regions.
type Options struct {
	RoundTripTimes RoundTripTimes
	Loss           float64 // packet loss in per cent, each way
	Mbit           float64 // bandwidth of each region's link in Mbit/s, each way; 0 for unlimited
	Seed           uint64
}

// A LinkFault is a fault on the link between one region and all others.
type LinkFault struct {
	DropInbound  bool    // drop all incoming packets
	DropOutbound bool    // drop all outgoing packets
	Loss         float64 // additional packet loss in per cent, each way
	Mbit         float64 // bandwidth limit in Mbit/s, each way; 0 for unlimited
}

// A linkModel computes when packets arrive. It reads no clock: callers pass the time.
type linkModel struct {
	Options
	random    *rand.Rand
	rttFactor float64        // factor on all round-trip times
	faults    [][]*LinkFault // by region
	busy      [][2]time.Time // by region: until when its link is transmitting, outgoing and incoming
	last      [][]time.Time  // the latest arrival time, [from][to]
}

func newLinkModel(o Options) *linkModel {
	regions := len(o.RoundTripTimes)
	t := &linkModel{Options: o, random: rand.New(rand.NewPCG(o.Seed, 7)), rttFactor: 1, faults: make([][]*LinkFault, regions),
		busy: make([][2]time.Time, regions), last: make([][]time.Time, regions)}
	for at := range t.last {
		t.last[at] = make([]time.Time, regions)
	}
	return t
}

// arrivalTime returns when a packet sent at now arrives, or false if it is dropped.
func (t *linkModel) arrivalTime(now time.Time, from, to, size int) (time.Time, bool) {
	if t.isDropped(from, to) {
		return time.Time{}, false
	}
	at := now
	for way, region := range [2]int{from, to} {
		mbit := t.bandwidthMbit(region)
		if mbit == 0 {
			continue
		}
		begins := at
		if busy := t.busy[region][way]; busy.After(at) {
			begins = busy
		}
		if begins.Sub(at) > bufferTime {
			return time.Time{}, false
		}
		at = begins.Add(time.Duration(float64(size*8) / mbit * float64(time.Microsecond)))
		t.busy[region][way] = at
	}
	half := t.rttFactor * float64(t.RoundTripTimes[from][to]) / 2
	at = at.Add(time.Duration(half * (1 + jitter*(2*t.random.Float64()-1))))
	if last := t.last[from][to]; last.After(at) {
		at = last
	}
	t.last[from][to] = at
	return at, true
}

// isDropped reports whether a packet is dropped by a partition or by random loss.
func (t *linkModel) isDropped(from, to int) bool {
	arrives := 1 - t.Loss/100
	for _, s := range t.faults[from] {
		if s.DropOutbound {
			return true
		}
		arrives *= 1 - s.Loss/100
	}
	for _, s := range t.faults[to] {
		if s.DropInbound {
			return true
		}
		arrives *= 1 - s.Loss/100
	}
	return t.random.Float64() >= arrives
}

// bandwidthMbit returns the current bandwidth of a region's link, or 0 if it is unlimited.
func (t *linkModel) bandwidthMbit(region int) float64 {
	minMbit := t.Mbit
	for _, s := range t.faults[region] {
		if s.Mbit > 0 && (minMbit == 0 || s.Mbit < minMbit) {
			minMbit = s.Mbit
		}
	}
	return minMbit
}
