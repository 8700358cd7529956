package httpapi

import (
	"slices"
	"sync"
	"time"
)

// healthCacheTTL is how long a health check is cached, because thousands of streams ask for it.
const healthCacheTTL = time.Second

// A cachedHealth caches this node's readiness.
type cachedHealth struct {
	mu    sync.Mutex
	at    time.Time
	ready bool
}

// isReady reports whether this node is ready. On a node that is not, a client waiting for events
// would wrongly conclude that nothing is happening.
func (g *cachedHealth) isReady(c Cluster) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if now := time.Now(); g.at.IsZero() || now.Sub(g.at) > healthCacheTTL {
		g.at, g.ready = now, !slices.ContainsFunc(c.Health(), Check.failsReadiness)
	}
	return g.ready
}
