package wire

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// maxNearRTT is the longest round trip at which Raft waits for each response.
	maxNearRTT = 20 * time.Millisecond

	// responseGrace is how long a slow node counts as reachable after its last response. Responses
	// arrive at the heartbeat rate at any distance. Raft's own lease starts after that.
	responseGrace = 150 * time.Millisecond

	// slowestRTTDecay sets the decay of the slowest round trip: 1/slowestRTTDecay per response, a
	// half-life of about 30 s at the heartbeat rate.
	slowestRTTDecay = 1024

	// maxHeartbeats limits the heartbeats in flight to one node.
	maxHeartbeats = 8
)

// A heartbeatPacer keeps the heartbeat rate to one node constant at any round-trip time.
//
// Raft sends a heartbeat only after the previous response. From a round trip of 125 ms, the
// leader's lease would expire between responses, and one lost packet would look like a leader
// failure. So a heartbeat to a distant or busy node does not wait for its own response: the node
// counts as reachable while earlier responses keep arriving.
//
// This affects only the leader's lease. Writes and linearizable reads need responses to entries.
type heartbeatPacer struct {
	mu           sync.Mutex
	term         uint64
	rtt          time.Duration // round-trip time of the last successful RPC
	slowestSeen  time.Duration // the longest recent round trip
	lastResponse time.Time     // time of the last response, or when the term's first one is due
	failed       error         // the last error, unless the node has responded since
	inFlight     int
	changed      chan struct{} // closed, and replaced, when a call has ended
}

func newHeartbeatPacer() *heartbeatPacer { return &heartbeatPacer{changed: make(chan struct{})} }

// isSlow reports whether responses can be too slow to wait for individually.
func (p *heartbeatPacer) isSlow() bool { return p.slowestRTT() >= maxNearRTT }

func (p *heartbeatPacer) slowestRTT() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.slowestSeen
}

// failureState reports whether the latest call has failed, and whether another is under way. The
// channel is closed when the next call ends.
func (p *heartbeatPacer) failureState() (failing, busy bool, changed <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.failed != nil, p.inFlight > 0, p.changed
}

// isRemote reports whether responses are consistently that slow.
func (p *heartbeatPacer) isRemote() bool { return p.latestRTT() >= maxNearRTT }

func (p *heartbeatPacer) latestRTT() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rtt
}

// timeRPC runs an RPC that the node handles immediately, and records its round-trip time.
func (p *heartbeatPacer) timeRPC(rpc func() error) error {
	p.mu.Lock()
	p.inFlight++
	p.mu.Unlock()
	start := time.Now()
	err := rpc()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inFlight--
	switch {
	case err == nil:
		p.rtt, p.lastResponse, p.failed = time.Since(start), time.Now(), nil
		p.slowestSeen = max(p.rtt, p.slowestSeen-p.slowestSeen/slowestRTTDecay)
	case start.After(p.lastResponse): // otherwise a later RPC has succeeded
		p.failed = err
	}
	close(p.changed)
	p.changed = make(chan struct{})
	return err
}

// sendHeartbeat sends a heartbeat. For a slow node it returns before the response, as long as earlier
// responses arrive in time.
func (p *heartbeatPacer) sendHeartbeat(term uint64, rpc func() error) error {
	if !p.isSlow() {
		return p.timeRPC(rpc)
	}
	if p.tryStartHeartbeat(term) {
		go func() { _ = p.timeRPC(rpc) }() // the heartbeatPacer keeps the error
	}
	pause := time.NewTimer(maxNearRTT)
	defer pause.Stop()
	<-pause.C
	for {
		known, changed, err := p.reachability()
		if known {
			return err
		}
		<-changed // every RPC ends at the transport's timeout or close
	}
}

// tryStartHeartbeat reports whether another heartbeat may be in flight.
func (p *heartbeatPacer) tryStartHeartbeat(term uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.term != term {
		p.term, p.lastResponse, p.failed = term, time.Now().Add(p.slowestSeen), nil
	}
	return p.inFlight < maxHeartbeats
}

// reachability reports whether the node's reachability is known, and the error if it is unreachable.
func (p *heartbeatPacer) reachability() (known bool, changed <-chan struct{}, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.failed != nil:
		return true, nil, p.failed
	case p.inFlight == 0, time.Since(p.lastResponse) < responseGrace:
		return true, nil, nil
	}
	return false, p.changed, nil
}

// isHeartbeat uses the same test as Raft's transport.
func isHeartbeat(r *raft.AppendEntriesRequest) bool {
	return r.Term != 0 && r.PrevLogEntry == 0 && r.PrevLogTerm == 0 && len(r.Entries) == 0 && r.LeaderCommitIndex == 0
}
