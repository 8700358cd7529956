package httpapi

import (
	"slices"
	"sync"
	"time"
)

// healthLasts is how long a health check is cached, because thousands of streams ask for it.
const healthLasts = time.Second

// A cachedHealth caches this node's readiness.
type cachedHealth struct {
	mu   sync.Mutex
	at   time.Time
	well bool
}

// good reports whether this node is ready. On a node that is not, a client waiting for events
// would wrongly conclude that nothing is happening.
func (g *cachedHealth) good(c Cluster) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if now := time.Now(); g.at.IsZero() || now.Sub(g.at) > healthLasts {
		g.at, g.well = now, !slices.ContainsFunc(c.Health(), Check.unready)
	}
	return g.well
}
