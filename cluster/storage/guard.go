package storage

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	metrics "github.com/hashicorp/go-metrics"

	"github.com/rondohq/rondo/cluster/stopwatch"
)

var (
	// ErrStopped means that an earlier operation failed. The disk rejects writes until the
	// process restarts.
	ErrStopped = errors.New("disk has failed, the node must be restarted")
	// ErrClosed means that the disk was closed.
	ErrClosed = errors.New("disk is closed")
)

// FailStopGuard makes a disk fail-stop. It reports the first operation that fails or exceeds the time
// limit (in process run time), and rejects all later writes. A failed fsync is never retried:
// the kernel may have dropped the dirty pages, so a retry could falsely succeed.
//
// One guard covers all stores of a disk. It is safe for concurrent use and holds no lock during
// an operation.
type FailStopGuard struct {
	limit time.Duration
	fatal func(error)
	syncs syncTracker

	mu     sync.Mutex
	failed error
	closed bool
}

// NewFailStopGuard makes a guard. A limit of 0 means DefaultOpLimit. Fatal is called
// at most once, with the first failure; see Options.Fatal.
func NewFailStopGuard(limit time.Duration, fatal func(error)) *FailStopGuard {
	if limit <= 0 {
		limit = DefaultOpLimit
	}
	if fatal == nil {
		fatal = func(error) {}
	}
	return &FailStopGuard{limit: limit, fatal: fatal}
}

// Failure returns the first failure, or nil.
func (g *FailStopGuard) Failure() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.failed
}

// Close rejects later operations with ErrClosed and stops reporting errors of those in progress.
func (g *FailStopGuard) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
}

// write runs one operation that changes the disk.
func (g *FailStopGuard) write(op string, f func() error) error {
	if err := g.stoppedError(); err != nil {
		return fmt.Errorf("%s: %w", op, err)
	}
	err := g.runWithWatchdog(op, f)
	if err != nil {
		err = fmt.Errorf("%s: %w", op, err)
		g.fail(err)
		return err
	}
	// A write must not succeed after the disk was reported as failed.
	if failure := g.Failure(); failure != nil {
		return fmt.Errorf("%s: %w (%w)", op, ErrStopped, failure)
	}
	return nil
}

// writeAcknowledged runs a write of already acknowledged data, which is allowed even while the disk is
// closing.
func (g *FailStopGuard) writeAcknowledged(op string, f func() error) error {
	if failure := g.Failure(); failure != nil {
		return fmt.Errorf("%s: %w (%w)", op, ErrStopped, failure)
	}
	err := g.runWithWatchdog(op, f)
	if err != nil {
		err = fmt.Errorf("%s: %w", op, err)
		g.fail(err)
	}
	return err
}

// read runs a read operation; isExpected identifies errors that are normal results. Reads are allowed
// after a failure, because Raft panics if it cannot read an entry that it knows exists.
func (g *FailStopGuard) read(op string, f func() error, isExpected func(error) bool) error {
	g.mu.Lock()
	closed := g.closed
	g.mu.Unlock()
	if closed {
		return fmt.Errorf("%s: %w", op, ErrClosed)
	}
	err := g.runWithWatchdog(op, f)
	if err == nil || isExpected(err) {
		return err
	}
	err = fmt.Errorf("%s: %w", op, err)
	g.fail(err)
	return err
}

func (g *FailStopGuard) runWithWatchdog(op string, f func() error) error {
	limit := g.limit
	if op != canaryOperation { // the canary takes one sync, so it still finds a hung disk in time
		limit += g.syncs.allowance()
	}
	timer := stopwatch.AfterFunc(limit, func() {
		g.fail(fmt.Errorf("%s has not returned for %s: the disk is hung, and the node stops so that it cannot block the cluster; "+
			"check the disk, then restart the node", op, limit))
	})
	defer timer.Stop()
	start := time.Now()
	defer func() { recordOpDuration(op, time.Since(start)) }()
	return f()
}

func (g *FailStopGuard) stoppedError() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.closed:
		return ErrClosed
	case g.failed != nil:
		return fmt.Errorf("%w (%w)", ErrStopped, g.failed)
	}
	return nil
}

func (g *FailStopGuard) fail(err error) {
	g.mu.Lock()
	first := g.failed == nil && !g.closed
	if first {
		g.failed = err
	}
	g.mu.Unlock()
	if first {
		g.fatal(err)
	}
}

// recordOpDuration records the duration of a disk operation. Label cardinality is bounded: op is a fixed
// name, or includes one of Raft's three stable store keys.
func recordOpDuration(op string, took time.Duration) {
	metrics.AddSampleWithLabels([]string{"rondo", "disk", "operation_seconds"}, float32(took.Seconds()),
		[]metrics.Label{{Name: "operation", Value: strings.ReplaceAll(op, " ", "_")}})
}
