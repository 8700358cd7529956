package cluster

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sim"
)

// The values of the scenario's LatencyFaults: conditions that last through all faults of a swarm scenario.
const (
	unevenConnections = "uneven connections"
	slowSyncs         = "slow syncs"
	slowNewLeaders    = "slow sync after an election"
)

var allLatencyFaults = []string{unevenConnections, slowSyncs, slowNewLeaders}

const (
	// maxInjectedLag exceeds the 10 s after which Raft's transport gives up an RPC.
	maxInjectedLag = 15 * time.Second

	// smallPacket is the size up to which a lossy link loses nothing, as with a wrong MTU.
	// Heartbeats pass, so the leader stays in office while its other requests are late.
	smallPacket = 200

	// maxInjectedSync stays below storage.DefaultOpLimit, at which a node stops.
	maxInjectedSync = 3 * time.Second
)

// latencyInjector draws the delays of connections and syncs. It may be used from any goroutine.
type latencyInjector struct {
	mu  sync.Mutex
	rng *rand.Rand // nil if no latency is injected

	lags map[sim.Stream]time.Duration // drawn at the first write; nil: connections are even

	recovery time.Time // when the node that is down comes back

	lossy     string    // the machine whose connections lose packets
	delivered time.Time // when the last packet that was lost arrives
}

func (s *simulation) startLatencyFaults(load context.Context, working *sync.WaitGroup) {
	w := &s.latency
	w.withLock(func() { w.rng = rand.New(rand.NewPCG(s.scenario.Seed, 1200)) })
	s.net.SetPerConnectionDelay(w.lag)
	working.Go(func() {
		<-load.Done()
		w.withLock(func() { w.rng = nil })
	})
	if slices.Contains(s.scenario.LatencyFaults, unevenConnections) {
		working.Go(func() { s.randomizeConnectionDelays(load, rand.New(rand.NewPCG(s.scenario.Seed, 1300))) })
	}
	if slices.Contains(s.scenario.LatencyFaults, slowSyncs) {
		working.Go(func() { s.slowDownSyncs(load, rand.New(rand.NewPCG(s.scenario.Seed, 1400))) })
	}
}

func (w *latencyInjector) withLock(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// randomizeConnectionDelays gives every connection a new delay every few seconds, or none at all.
func (s *simulation) randomizeConnectionDelays(load context.Context, rng *rand.Rand) {
	for ; load.Err() == nil; sleep(load, randomDuration(rng, 300*time.Millisecond, 3*time.Second)) {
		var lags map[sim.Stream]time.Duration
		if rng.IntN(3) > 0 {
			lags = map[sim.Stream]time.Duration{}
			s.recordFault(unevenConnections, "")
		}
		s.latency.withLock(func() { s.latency.lags = lags })
	}
}

// lag implements sim.Lag.
func (w *latencyInjector) lag(stream sim.Stream, bytes int) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.rng == nil {
		return 0
	}
	lag, drawn := w.lags[stream]
	if !drawn && w.lags != nil {
		switch roll := w.rng.IntN(100); {
		case roll < 2:
			lag = randomDuration(w.rng, 500*time.Millisecond, maxInjectedLag)
		case roll < 50:
			lag = randomDuration(w.rng, 5*time.Millisecond, 500*time.Millisecond)
		}
		w.lags[stream] = lag
	}
	// A lost packet holds up its stream until it is retransmitted, mostly beyond the RPC timeout.
	if (stream.From == w.lossy || stream.To == w.lossy) && bytes > smallPacket && w.rng.IntN(3) == 0 {
		lag += maxInjectedLag - randomDuration(w.rng, 500*time.Millisecond, maxInjectedLag)
		if arrives := time.Now().Add(lag); arrives.After(w.delivered) {
			w.delivered = arrives
		}
	}
	return lag
}

// setLossy makes the connections of a machine lose packets; "" ends that. It returns when the
// packets that were lost so far will have arrived.
func (w *latencyInjector) setLossy(name string) (delivered time.Time) {
	w.withLock(func() { w.lossy, delivered = name, w.delivered })
	return delivered
}

func (s *simulation) slowDownSyncs(load context.Context, rng *rand.Rand) {
	for ; load.Err() == nil; sleep(load, randomDuration(rng, 100*time.Millisecond, 3*time.Second)) {
		p := randomElement(rng, s.nodes).process.Load()
		s.recordFault(slowSyncs, p.id)
		p.disk.DelayNextWrite(randomDuration(rng, 50*time.Millisecond, maxInjectedSync))
	}
}

// slowFirstSyncOfLeader slows down the first sync of most new leaders. If a node is down, the sync tends to
// end when that node comes back. Two recoveries rarely coincide by chance, and that is when stale state meets
// new state.
func (s *simulation) slowFirstSyncOfLeader(p *monitoredProcess) {
	var takes time.Duration
	s.latency.withLock(func() {
		switch rng, down := s.latency.rng, time.Until(s.latency.recovery); {
		case rng == nil || !slices.Contains(s.scenario.LatencyFaults, slowNewLeaders) || rng.IntN(4) == 0:
		case down > 0 && rng.IntN(4) > 0:
			takes = down + time.Duration(rng.IntN(200))*time.Millisecond
		default:
			takes = randomDuration(rng, 50*time.Millisecond, maxInjectedSync)
		}
	})
	if takes > 0 {
		s.recordFault(slowNewLeaders, p.id)
		p.disk.DelayNextWrite(takes)
	}
}
