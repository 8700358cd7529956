package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// rttSampleCount is the number of recent round trips whose minimum estimates a node's
	// distance. Load can only lengthen a round trip.
	rttSampleCount = 12

	// slowestRTTWindow is the window over which the slowest round trip is taken.
	slowestRTTWindow = time.Minute

	// maxRTTSamples limits the samples kept per node.
	maxRTTSamples = 128

	// remoteRTT is the round-trip time from which a node counts as being in another site.
	remoteRTT = 10 * time.Millisecond
)

// rttTracker records round-trip times to the other nodes.
type rttTracker struct {
	mu      sync.Mutex
	samples map[string][]rttSample
}

type rttSample struct {
	at            time.Time
	took          time.Duration
	includesSetup bool // includes connection setup; counts only until there is another sample
}

func (d *rttTracker) recordRTT(id string, took time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.samples == nil {
		d.samples = map[string][]rttSample{}
	}
	list := append(d.samples[id], rttSample{time.Now(), took, len(d.samples[id]) == 0})
	old := 0
	if len(list) > 1 && list[0].includesSetup {
		old = 1
	}
	for len(list)-old > maxRTTSamples || len(list)-old > rttSampleCount && time.Since(list[old].at) > slowestRTTWindow {
		old++
	}
	d.samples[id] = slices.Clone(list[old:])
}

// rtt returns the round-trip time to a node, or 0 if unknown.
func (d *rttTracker) rtt(id string) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	list := d.samples[id]
	if len(list) == 0 {
		return 0
	}
	return slices.MinFunc(list[max(0, len(list)-rttSampleCount):], compareRTT).took
}

// confirmedRTT is like of, but returns 0 until the node has responded more than once.
func (d *rttTracker) confirmedRTT(id string) time.Duration {
	d.mu.Lock()
	once := len(d.samples[id]) == 1 && d.samples[id][0].includesSetup
	d.mu.Unlock()
	if once {
		return 0
	}
	return d.rtt(id)
}

// slowestRTT returns the second-longest round trip to a node in the last minute. A single outlier
// may be due to a network interruption.
func (d *rttTracker) slowestRTT(id string) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	sorted := slices.SortedFunc(slices.Values(d.samples[id]), compareRTT)
	if len(sorted) < 2 {
		return 0
	}
	return sorted[len(sorted)-2].took
}

func compareRTT(a, b rttSample) int { return cmp.Compare(a.took, b.took) }

// farthestVoterRTT returns the round-trip time to the farthest voter, or 0 if all are near.
func (p *peerClient) farthestVoterRTT() time.Duration { return p.maxOverVoters(p.rtts.confirmedRTT) }

// slowestVoterRTT returns the worst response time of any voter, or 0 if it is negligible.
func (p *peerClient) slowestVoterRTT() time.Duration { return p.maxOverVoters(p.rtts.slowestRTT) }

func (p *peerClient) maxOverVoters(to func(id string) time.Duration) (longest time.Duration) {
	others, _ := p.replica.peers()
	for _, other := range others {
		if other.voter {
			longest = max(longest, to(other.id))
		}
	}
	if longest < remoteRTT {
		return 0
	}
	return longest
}

// hasNearbyQuorum reports whether the nearby voters form a quorum.
func (p *peerClient) hasNearbyQuorum() bool {
	others, voters := p.replica.peers()
	near := 1
	for _, other := range others {
		if other.voter && p.rtts.rtt(other.id) < remoteRTT {
			near++
		}
	}
	return near > voters/2
}

// electionTasks returns the background tasks that adapt elections to distance and load.
func electionTasks(o GroupOptions, c *fastFailover, ownStats func() Stats) []func(context.Context) {
	peers, leader := c.peers, c.leader
	tuner := &timeoutTuner{replica: peers.replica, peers: peers, leader: leader, minTiming: o.Timing, logger: o.Logger}
	silent := &silentLeaderDetector{failover: c, replica: c.replica, peers: peers, ownStats: ownStats}
	links := &connectionWarmer{peers.replica, peers, o.Transport}
	if !o.Timing.isDefault() {
		return []func(context.Context){links.run} // explicit timeouts disable adaptive timing
	}
	return []func(context.Context){tuner.run, silent.run, links.run}
}
