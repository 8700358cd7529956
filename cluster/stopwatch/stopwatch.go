// Package stopwatch measures the time during which this process is running. After a SIGSTOP, a
// VM migration or a suspend, ordinary timers expire at once although no work could be done. Use
// this package for timeouts with irreversible consequences.
package stopwatch

import (
	"sync"
	"time"
)

// ticksPerTimer is the number of clock samples per timeout. Each interval counts at most twice its
// nominal length, so one pause uses less than a tenth of the timeout.
const ticksPerTimer = 20

// A Timer fires after the process has run for a given time. It may be stopped from any
// goroutine.
type Timer struct {
	now func() time.Time
	f   func()

	mu        sync.Mutex
	timer     *time.Timer
	remaining time.Duration
	step      time.Duration // until the next look
	lastTick  time.Time
	done      bool
}

// AfterFunc is like time.AfterFunc, but excludes the time during which the process was paused.
func AfterFunc(d time.Duration, f func()) *Timer { return afterFunc(d, f, time.Now) }

func afterFunc(d time.Duration, f func(), now func() time.Time) *Timer {
	t := &Timer{now: now, f: f, remaining: d, step: max(d/ticksPerTimer, 1), lastTick: now()}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(t.step, t.tick)
	return t
}

// Stop prevents f from being called, unless it already has been.
func (t *Timer) Stop() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.done = true
	t.timer.Stop()
}

func (t *Timer) tick() {
	if t.advanceAndCheckExpired() {
		t.f()
	}
}

// advanceAndCheckExpired adds the elapsed time and reports whether the timer has expired. If not, it schedules the
// next sample.
func (t *Timer) advanceAndCheckExpired() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.done {
		return false
	}
	now := t.now()
	t.remaining -= min(now.Sub(t.lastTick), 2*t.step)
	t.lastTick = now
	if t.remaining <= 0 {
		t.done = true
		return true
	}
	t.step = min(t.step, t.remaining)
	t.timer.Reset(t.step)
	return false
}
