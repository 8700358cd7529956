// Package ratelimit limits the request rate of each caller. Callers are identified by an opaque
// name, so the package knows nothing of HTTP or tokens.
//
// The counts are not replicated: each node enforces the limit for itself.
package ratelimit

import (
	"container/list"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Terms is the rate limit for each caller. A PerSecond of 0 means unlimited.
type Terms struct {
	PerSecond int
	Burst     int // 0 means PerSecond
}

func (t Terms) burst() int {
	if t.Burst == 0 {
		return t.PerSecond
	}
	return t.Burst
}

// A Book tracks the request rates of callers. It is safe for concurrent use.
type Book struct {
	maxCallers int

	mu      sync.Mutex
	rate    Terms
	callers map[string]*list.Element
	order   *list.List // of *caller, most recent first
}

type callerState struct {
	name    string
	limiter *rate.Limiter
	last    time.Time
}

// NewBook returns a Book that tracks up to maxCallers callers. Beyond that, the least recently seen
// caller is evicted and its limit resets.
func NewBook(maxCallers int) *Book {
	return &Book{maxCallers: maxCallers, callers: map[string]*list.Element{}, order: list.New()}
}

// Come counts a request and returns 0 if it is allowed. Otherwise it returns how long to wait,
// and the request is not counted. Changing t resets all callers.
func (b *Book) Come(name string, t Terms) (wait time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if t != b.rate {
		b.rate = t
		clear(b.callers)
		b.order.Init()
	}
	if t.PerSecond <= 0 {
		return 0
	}
	now := time.Now()
	b.evictIdle(now)
	limiter := b.findOrAdd(name, now).limiter
	if limiter.AllowN(now, 1) {
		return 0
	}
	missing := 1 - limiter.TokensAt(now)
	return time.Duration(missing / float64(t.PerSecond) * float64(time.Second))
}

// Len returns the number of tracked callers.
func (b *Book) Len() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.callers)
}

func (b *Book) findOrAdd(name string, now time.Time) *callerState {
	if e, known := b.callers[name]; known {
		b.order.MoveToFront(e)
		c := e.Value.(*callerState)
		c.last = now
		return c
	}
	if len(b.callers) >= b.maxCallers {
		b.evict(b.order.Back())
	}
	c := &callerState{name, rate.NewLimiter(rate.Limit(b.rate.PerSecond), b.rate.burst()), now}
	b.callers[name] = b.order.PushFront(c)
	return c
}

// evictIdle evicts callers whose burst has fully refilled.
func (b *Book) evictIdle(now time.Time) {
	idle := time.Duration(b.rate.burst()) * time.Second / time.Duration(b.rate.PerSecond)
	for e := b.order.Back(); e != nil && now.Sub(e.Value.(*callerState).last) > idle; e = b.order.Back() {
		b.evict(e)
	}
}

func (b *Book) evict(e *list.Element) {
	delete(b.callers, e.Value.(*callerState).name)
	b.order.Remove(e)
}
