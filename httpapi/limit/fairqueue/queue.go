// Package fairqueue limits concurrency and shares the slots fairly among clients. A busy client
// queues behind its own requests and does not delay other clients. The caller defines what a
// slot and a client are.
package fairqueue

import (
	"slices"
	"sync"
	"time"
)

const (
	// shareDivisor limits a client to 1/shareDivisor of the slots unless it is alone. Admitted requests
	// can still delay other clients further downstream.
	shareDivisor = 4

	// aloneAfter is how long a client must be the only one before it counts as alone.
	aloneAfter = 10 * time.Second
)

// A Gate admits a limited number of requests at once. The rest wait in one queue per client, and
// the queues are served round robin. When the waiting room is full, the client with the most
// requests loses one to make room for a client with fewer. A Gate is safe for concurrent use.
type Gate struct {
	slots       int
	maxRequests int
	timeout     time.Duration

	mu             sync.Mutex
	free           int       // free slots
	lastShared     time.Time // when two clients were last present
	total          int       // admitted plus waiting
	clients        map[string]*client
	waitingClients []*client // clients with waiting requests, next first
}

type client struct {
	admitted int
	total    int // admitted plus waiting
	waiting  []*waiter
}

type waiter struct {
	verdict      chan bool // receives one value; false means rejected
	unrejectable bool      // cannot be rejected
}

// New returns a Gate that admits slots requests at once and holds at most limit requests,
// admitted plus waiting. timeout limits the wait; 0 means no limit.
func New(slots, limit int, timeout time.Duration) *Gate {
	return &Gate{slots: slots, maxRequests: limit, timeout: timeout, free: slots, clients: map[string]*client{}}
}

// Enter acquires a slot for a client. It returns false if there is no room, the wait times out
// or gone is closed. After true, the caller must call Leave.
func (g *Gate) Enter(name string, canceled <-chan struct{}) bool {
	w, ok := g.enqueue(name, false)
	if w == nil {
		return ok
	}
	var late <-chan time.Time
	if g.timeout > 0 {
		timer := time.NewTimer(g.timeout)
		defer timer.Stop()
		late = timer.C
	}
	select {
	case ok = <-w.verdict:
		return ok
	case <-canceled:
	case <-late:
	}
	g.cancelWaiter(name, w)
	return false
}

// Return reacquires a slot for a request that released one temporarily. It waits its turn but is
// never rejected.
func (g *Gate) Return(name string) {
	if w, _ := g.enqueue(name, true); w != nil {
		<-w.verdict
	}
}

// Leave releases a client's slot.
func (g *Gate) Leave(name string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.release(name)
}

// Full reports whether Enter would reject this client now.
func (g *Gate) Full(name string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.total >= g.maxRequests && findClientToEvict(g.waitingClients, g.clients[name]) == nil
}

// Within returns the number of admitted and waiting requests.
func (g *Gate) Within() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.total
}

// Most returns the limit on admitted and waiting requests.
func (g *Gate) Most() int { return g.maxRequests }

// enqueue returns a waiter if the request must wait. Otherwise in reports whether it was admitted.
func (g *Gate) enqueue(name string, unrejectable bool) (w *waiter, in bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	c := g.clients[name]
	if g.total >= g.maxRequests && !unrejectable {
		other := findClientToEvict(g.waitingClients, c)
		if other == nil {
			return nil, false
		}
		g.rejectLastWaiter(other)
	}
	if c == nil {
		c = &client{}
		g.clients[name] = c
	}
	c.total++
	g.total++
	if len(g.clients) > 1 {
		g.lastShared = time.Now()
	}
	if g.free > 0 && len(c.waiting) == 0 && c.admitted < g.slotsPerClient() {
		c.admitted++
		g.free--
		return nil, true
	}
	w = &waiter{make(chan bool, 1), unrejectable}
	if c.waiting = append(c.waiting, w); len(c.waiting) == 1 {
		g.waitingClients = append(g.waitingClients, c)
	}
	return w, false
}

// findClientToEvict returns the client that must give up a waiter for one more of c, or nil if no
// waiting client has more requests than c would have.
func findClientToEvict(waiting []*client, c *client) (found *client) {
	limit := 1
	if c != nil {
		limit += c.total
	}
	for _, other := range waiting {
		if other.total > limit && !other.waiting[len(other.waiting)-1].unrejectable {
			found, limit = other, other.total
		}
	}
	return found
}

// rejectLastWaiter rejects the last waiter of c.
func (g *Gate) rejectLastWaiter(c *client) {
	last := len(c.waiting) - 1
	c.waiting[last].verdict <- false
	g.removeWaiter(c, last)
	c.total-- // never reaches 0, because c had the most requests
	g.total--
}

// removeWaiter removes a waiter from its queue.
func (g *Gate) removeWaiter(c *client, i int) {
	if c.waiting = slices.Delete(c.waiting, i, i+1); len(c.waiting) == 0 {
		at := slices.Index(g.waitingClients, c)
		g.waitingClients = slices.Delete(g.waitingClients, at, at+1)
	}
}

// cancelWaiter removes a waiter that gave up. If it was admitted at the same moment, its slot is
// released.
func (g *Gate) cancelWaiter(name string, w *waiter) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if c := g.clients[name]; c != nil {
		if i := slices.Index(c.waiting, w); i >= 0 {
			g.removeWaiter(c, i)
			g.decrementTotal(name)
			return
		}
	}
	if <-w.verdict {
		g.release(name)
	}
}

// release releases a slot and admits waiters.
func (g *Gate) release(name string) {
	g.clients[name].admitted--
	g.decrementTotal(name)
	g.free++
	share := g.slotsPerClient()
	for g.free > 0 && g.admitNext(share) {
		g.free--
	}
}

// slotsPerClient returns how many slots one client may hold now.
func (g *Gate) slotsPerClient() int {
	if time.Since(g.lastShared) < aloneAfter {
		return max(g.slots/shareDivisor, 1)
	}
	return g.slots
}

func (g *Gate) decrementTotal(name string) {
	c := g.clients[name]
	if c.total--; c.total == 0 {
		delete(g.clients, name)
	}
	g.total--
}

// admitNext admits the first waiter of the next eligible client, and moves that client to the back.
func (g *Gate) admitNext(share int) bool {
	i := slices.IndexFunc(g.waitingClients, func(c *client) bool { return c.admitted < share })
	if i < 0 {
		return false
	}
	c := g.waitingClients[i]
	g.waitingClients = slices.Delete(g.waitingClients, i, i+1)
	c.waiting[0].verdict <- true
	if c.waiting = c.waiting[1:]; len(c.waiting) > 0 {
		g.waitingClients = append(g.waitingClients, c)
	}
	c.admitted++
	return true
}
