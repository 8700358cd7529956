package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/storage"
)

const (
	// mainLoopProbeInterval is how often the main loop is probed, and how long one probe waits.
	mainLoopProbeInterval = time.Second

	// The main loop is stuck after mainLoopStuckAfter, plus the time of mainLoopSyncs disk syncs. Slow and
	// hung disks have their own rules.
	mainLoopStuckAfter = 3 * time.Second
	mainLoopSyncs      = 2 * voteSyncs
)

// A mainLoopMonitor notices that Raft's main loop is stuck, whatever it waits for. Nothing else shows that:
// other goroutines keep sending heartbeats, and a waiting proposal never reaches the log.
//
// The monitor waits for the loop as a proposal does, but with a request that changes nothing. It counts
// failed probes rather than time, so that a paused process is not stuck when it resumes.
type mainLoopMonitor struct {
	replica   *replica
	disk      *storage.Disk
	injectRPC func(ctx context.Context, request any) (response any, err error) // see Connections

	blocked atomic.Bool // the last probe failed
	stuck   atomic.Bool
}

// A logProgress changes as long as a busy node gets anything done.
type logProgress struct{ appended, committed, applied uint64 }

func (m *mainLoopMonitor) isStuck() bool { return m.stuck.Load() }

// run loops until ctx ends.
func (m *mainLoopMonitor) run(ctx context.Context) {
	var blockedFor, slowestSync time.Duration
	for ctx.Err() == nil {
		progresses := m.probeForProgress(ctx)
		m.blocked.Store(!progresses)
		if progresses {
			blockedFor, slowestSync = 0, 0
			m.stuck.Store(false)
			sleep(ctx, mainLoopProbeInterval)
			continue
		}
		blockedFor += mainLoopProbeInterval
		slowestSync = max(slowestSync, m.disk.SyncLatency().Latest, m.disk.LastSyncDuration())
		if blockedFor >= mainLoopStuckAfter+(mainLoopSyncs*slowestSync).Truncate(mainLoopProbeInterval) {
			m.stuck.Store(true)
		}
	}
}

// probeForProgress reports whether the main loop responds, or is busy with work that advances.
func (m *mainLoopMonitor) probeForProgress(ctx context.Context) bool {
	if m.replica.raft.CurrentTerm() == 0 { // a blank node would take the request for a leader's
		return true
	}
	before := m.readProgress()
	ctx, cancel := context.WithTimeout(ctx, mainLoopProbeInterval)
	defer cancel()
	_, err := m.injectRPC(ctx, newIgnoredAppend())
	if !errors.Is(err, context.DeadlineExceeded) {
		return true
	}
	_, installsSnapshot := m.disk.Progress().Describe()
	return installsSnapshot || m.readProgress() != before
}

func (m *mainLoopMonitor) readProgress() logProgress {
	applied, _ := m.replica.machine.lastApplied()
	return logProgress{m.replica.raft.LastIndex(), m.replica.raft.CommitIndex(), applied}
}
