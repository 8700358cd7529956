package cluster

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// pendingFutures waits for Raft futures and counts the unresolved ones. A future may never
// resolve after a shutdown, in which case its goroutine leaks.
type pendingFutures struct {
	stopping <-chan struct{} // closed when the group is closing

	mu      sync.Mutex
	pending int
	settled chan struct{} // if not nil, closed when no futures are pending
}

// await returns the future's error. It gives up when ctx ends, or with raft.ErrRaftShutdown when
// the group is closed.
func (l *pendingFutures) await(ctx context.Context, f raft.Future) error {
	responded := make(chan error, 1)
	l.increment()
	go func() {
		responded <- f.Error()
		l.decrement()
	}()
	var gaveUp error
	select {
	case err := <-responded:
		return err
	case <-ctx.Done():
		gaveUp = fmt.Errorf("wait for Raft: %w", ctx.Err())
	case <-l.stopping:
		gaveUp = raft.ErrRaftShutdown
	}
	// Prefer a result that has just arrived.
	select {
	case err := <-responded:
		return err
	default:
		return gaveUp
	}
}

func (l *pendingFutures) increment() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending++
}

func (l *pendingFutures) decrement() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending--
	if l.pending == 0 && l.settled != nil {
		close(l.settled)
		l.settled = nil
	}
}

// awaitNonePending waits at most d until no futures are pending.
func (l *pendingFutures) awaitNonePending(d time.Duration) bool {
	l.mu.Lock()
	if l.pending == 0 {
		l.mu.Unlock()
		return true
	}
	if l.settled == nil {
		l.settled = make(chan struct{})
	}
	settled := l.settled
	l.mu.Unlock()
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-settled:
		return true
	case <-timer.C:
		return false
	}
}
