package rest

import (
	"sync"
	"time"
)

// A client rejected by a full lane retries after Retry-After. If thousands retried every second,
// rejecting them would take CPU from admitted requests. So each client gets its own retry time,
// spaced at a rate the node can sustain.

// The limits of retry scheduling.
const (
	// admissionsPerRetry is the number of admitted requests per scheduled retry. A rejection costs
	// about a fifth of an assignment.
	admissionsPerRetry = 10

	// minRetriesPerSecond is the minimum number of retries scheduled per second.
	minRetriesPerSecond = 50

	// minRetryDelay and MaxRetryDelay are the minimum and maximum retry delay.
	minRetryDelay = time.Second
	MaxRetryDelay = 16 * time.Second
)

// A retryScheduler schedules the retries of rejected requests, except on operator routes. It is
// safe for concurrent use.
type retryScheduler struct {
	mu            sync.Mutex
	next          time.Time // retry time of the last rejected request
	windowStart   time.Time // start of the current one-second window
	count         int       // requests admitted in the current window
	previousCount int       // requests admitted in the previous window
}

// recordAdmission counts an admitted request.
func (q *retryScheduler) recordAdmission(now time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.advanceWindow(now)
	q.count++
}

// nextRetryDelay returns the retry delay for a request rejected now.
func (q *retryScheduler) nextRetryDelay(now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.advanceWindow(now)
	interval := time.Second / time.Duration(max(q.previousCount/admissionsPerRetry, minRetriesPerSecond))
	q.next = q.next.Add(interval)
	if first := now.Add(minRetryDelay); q.next.Before(first) {
		q.next = first
	}
	if last := now.Add(MaxRetryDelay); q.next.After(last) {
		q.next = last
	}
	return q.next.Sub(now)
}

// advanceWindow starts a new window if the current one is over.
func (q *retryScheduler) advanceWindow(now time.Time) {
	switch since := now.Sub(q.windowStart); {
	case since >= 2*time.Second:
		q.windowStart, q.previousCount, q.count = now, 0, 0
	case since >= time.Second:
		q.windowStart, q.previousCount, q.count = now, q.count, 0
	}
}
