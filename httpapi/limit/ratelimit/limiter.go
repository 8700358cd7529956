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

// Rate is the rate limit for each caller. A PerSecond of 0 means unlimited.
type Rate struct {
	PerSecond int
	Burst     int // 0 means PerSecond
}

func (t Rate) burst() int {
	if t.Burst == 0 {
		return t.PerSecond
	}
	return t.Burst
}

// A Limiter tracks the request rates of callers. It is safe for concurrent use.
type Limiter struct {
	maxCallers int

	mu      sync.Mutex
	rate    Rate
	callers map[string]*list.Element
	order   *list.List // of *caller, most recent first
}

type callerState struct {
	name    string
	limiter *rate.Limiter
	last    time.Time
}

// New returns a Limiter that tracks up to maxCallers callers. Beyond that, the least recently seen
// caller is evicted and its limit resets.
func New(maxCallers int) *Limiter {
	return &Limiter{maxCallers: maxCallers, callers: map[string]*list.Element{}, order: list.New()}
}

// Reserve counts a request and returns 0 if it is allowed. Otherwise it returns how long to wait,
// and the request is not counted. Changing t resets all callers.
func (l *Limiter) Reserve(name string, t Rate) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if t != l.rate {
		l.rate = t
		clear(l.callers)
		l.order.Init()
	}
	if t.PerSecond <= 0 {
		return 0
	}
	now := time.Now()
	l.evictIdle(now)
	limiter := l.findOrAdd(name, now).limiter
	if limiter.AllowN(now, 1) {
		return 0
	}
	missing := 1 - limiter.TokensAt(now)
	return time.Duration(missing / float64(t.PerSecond) * float64(time.Second))
}

// Len returns the number of tracked callers.
func (l *Limiter) Len() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.callers)
}

func (l *Limiter) findOrAdd(name string, now time.Time) *callerState {
	if e, known := l.callers[name]; known {
		l.order.MoveToFront(e)
		c := e.Value.(*callerState)
		c.last = now
		return c
	}
	if len(l.callers) >= l.maxCallers {
		l.evict(l.order.Back())
	}
	c := &callerState{name, rate.NewLimiter(rate.Limit(l.rate.PerSecond), l.rate.burst()), now}
	l.callers[name] = l.order.PushFront(c)
	return c
}

// evictIdle evicts callers whose burst has fully refilled.
func (l *Limiter) evictIdle(now time.Time) {
	idle := time.Duration(l.rate.burst()) * time.Second / time.Duration(l.rate.PerSecond)
	for e := l.order.Back(); e != nil && now.Sub(e.Value.(*callerState).last) > idle; e = l.order.Back() {
		l.evict(e)
	}
}

func (l *Limiter) evict(e *list.Element) {
	delete(l.callers, e.Value.(*callerState).name)
	l.order.Remove(e)
}
