package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/stopwatch"
)

// A taskGroup tracks a group's background goroutines, which end when it does.
type taskGroup struct {
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

func newTaskGroup() *taskGroup {
	ctx, cancel := context.WithCancel(context.Background())
	return &taskGroup{ctx: ctx, cancel: cancel}
}

// sleep returns after d, or when ctx ends.
func sleep(ctx context.Context, d time.Duration) { sleepUntilWoken(ctx, d, nil) }

// sleepUntilWoken is like sleep, but also returns when woken is closed.
func sleepUntilWoken(ctx context.Context, d time.Duration, woken <-chan struct{}) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-woken:
	case <-ctx.Done():
	}
}

// runWithTimeout runs f and reports whether it returned within d of process run time. Otherwise its
// goroutine leaks, so use it only during shutdown.
func runWithTimeout(d time.Duration, f func()) bool {
	done := make(chan struct{})
	go func() {
		f()
		close(done)
	}()
	late := make(chan struct{})
	defer stopwatch.AfterFunc(d, func() { close(late) }).Stop()
	select {
	case <-done:
		return true
	case <-late:
		return false
	}
}
