package cluster

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm/store"
)

// The defaults of SnapshotPolicy.
const (
	DefaultSnapshotCommands = 200_000
	DefaultSnapshotBytes    = 64 << 20
)

// A SnapshotPolicy controls snapshots and log compaction. Zero values take defaults.
type SnapshotPolicy struct {
	Commands uint64 // since the last snapshot; default DefaultSnapshotCommands
	Bytes    uint64 // of entries since the last snapshot; default DefaultSnapshotBytes

	// TrailingBytes is the minimum amount of log kept, so that a briefly absent follower needs
	// no snapshot. The default is 64 MiB.
	TrailingBytes uint64

	// Deadline is how long deleted data may stay on the disk; see purge.go. Default
	// DefaultPurgeDays.
	Deadline time.Duration

	// Every is how often the policy is evaluated; default 1 s.
	Every time.Duration

	// HasIdleCPU, if set, allows earlier snapshots, which shorten a restart. It is called once per
	// evaluation, and reports on the time since the last call.
	HasIdleCPU func() bool
}

func (p SnapshotPolicy) withDefaults() SnapshotPolicy {
	set := func(v *uint64, otherwise uint64) {
		if *v == 0 {
			*v = otherwise
		}
	}
	set(&p.Commands, DefaultSnapshotCommands)
	set(&p.Bytes, DefaultSnapshotBytes)
	set(&p.TrailingBytes, 64<<20)
	if p.Deadline == 0 {
		p.Deadline = DefaultPurgeDays * 24 * time.Hour
	}
	if p.Every == 0 {
		p.Every = time.Second
	}
	return p
}

func (p SnapshotPolicy) isSnapshotDue(load logSinceSnapshot) bool {
	return load.commands > p.Commands || load.bytes > p.Bytes
}

// A snapshot costs more the larger the state is, so a large state takes fewer than the policy
// wants. Snapshots use at most a tenth of the CPU if either of two conditions holds: the node
// has paused for restFactor times the duration of the last snapshot, or it has applied one
// command for every rowsPerCommand rows, since a row is written about twenty times as fast as a
// command is applied. The first of the two to hold bounds the log that a restart replays.
const (
	restFactor     = 11
	rowsPerCommand = 2
	historyPerRow  = 256 // bytes of event history that cost as much as a row
)

// isWithinCPUBudget reports whether a snapshot of so many rows stays within its share of the CPU. The
// last one took the given time, and ended rested ago.
func isWithinCPUBudget(load logSinceSnapshot, rows uint64, took, rested time.Duration) bool {
	return rested >= restFactor*took || load.commands*rowsPerCommand >= rows
}

const (
	// minReplayTime is the shortest replay that is worth an early snapshot.
	minReplayTime = time.Second

	// minCommandsAtStop is the shortest log that is worth a snapshot before the node stops.
	minCommandsAtStop = 1000

	// rowsPerCommandAtStop is how many rows a snapshot may have for each command that it saves. Writing
	// alone would break even at twenty, but the log is also compacted, and the new rows must be read again.
	rowsPerCommandAtStop = 5

	// stopSnapshotTimeout keeps a graceful stop within the 60 s that the systemd unit and the chart allow.
	stopSnapshotTimeout = 25 * time.Second
)

// isWorthEarlySnapshot reports whether the replay would add noticeably to reading a snapshot, which takes
// about as long as writing the last one took.
func (l logSinceSnapshot) isWorthEarlySnapshot(took time.Duration) bool {
	return l.applyTime >= max(minReplayTime, took/2)
}

// isWorthSnapshotAtStop reports whether a snapshot of so many rows takes less time than the replay that it
// saves. The last one took the given time, which is 0 if this process has taken none.
func (l logSinceSnapshot) isWorthSnapshotAtStop(rows uint64, took time.Duration) bool {
	return l.commands >= minCommandsAtStop && l.commands*rowsPerCommandAtStop >= rows && l.applyTime >= took && took < stopSnapshotTimeout
}

// countStateRows measures the size of the state by its large tables.
func (m *stateMachine) countStateRows() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state
	return uint64(s.Keys.Len() + s.Conversations.Len() + s.Contacts.Len() + s.Members.Len() + s.Records.Bytes()/historyPerRow)
}

// trailingEntries converts TrailingBytes to a number of entries, using the average entry size since the
// last snapshot.
func (p SnapshotPolicy) trailingEntries(load logSinceSnapshot) uint64 {
	const fewest, limit = 128, 65536
	average := uint64(4 << 10)
	if load.entries > 0 {
		average = max(load.bytes/load.entries, 64)
	}
	return min(max(p.TrailingBytes/average, fewest), limit)
}

// logSinceSnapshot is the amount of log that a snapshot would cover.
type logSinceSnapshot struct {
	entries, commands, bytes uint64
	applyTime                time.Duration // about as long as a replay would take
}

// A logVolumeCounter adds up what has been applied since the last snapshot.
type logVolumeCounter struct {
	mu   sync.Mutex
	load logSinceSnapshot
}

func (t *logVolumeCounter) current() logSinceSnapshot {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.load
}

func (t *logVolumeCounter) add(l logSinceSnapshot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.load.entries += l.entries
	t.load.commands += l.commands
	t.load.bytes += l.bytes
	t.load.applyTime += l.applyTime
}

// subtract subtracts the load that a snapshot covers.
func (t *logVolumeCounter) subtract(l logSinceSnapshot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.load.entries -= min(l.entries, t.load.entries)
	t.load.commands -= min(l.commands, t.load.commands)
	t.load.bytes -= min(l.bytes, t.load.bytes)
	t.load.applyTime -= min(l.applyTime, t.load.applyTime)
}

// Snapshot implements raft.FSM. Raft blocks Apply meanwhile, so it only clones the state;
// Persist writes the clone concurrently with later entries.
func (m *stateMachine) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.errs.apply != nil {
		return nil, m.errs.apply
	}
	holds := m.load.current()
	return fsmSnapshot{m.state.Clone(), func() { m.load.subtract(holds) }, m.stopping}, nil
}

// A fsmSnapshot is a state to be written as a snapshot. stored is called once it is durable.
type fsmSnapshot struct {
	state    *store.State
	onStored func()
	stopping <-chan struct{}
}

// An interruptibleWriter fails once stopping is closed. Raft's shutdown waits for a snapshot.
type interruptibleWriter struct {
	io.Writer
	stopping <-chan struct{}
}

func (w interruptibleWriter) Write(p []byte) (int, error) {
	select {
	case <-w.stopping:
		return 0, errStopping
	default:
		return w.Writer.Write(p)
	}
}

// Persist implements raft.FSMSnapshot. It compresses the snapshot, because Raft sends snapshots
// unchanged.
func (p fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	storage.MarkAsLocalSnapshot(sink)
	if err := archive.Write(interruptibleWriter{sink, p.stopping}, p.state); err != nil {
		if cancelErr := sink.Cancel(); cancelErr != nil {
			return fmt.Errorf("%w (and cancel: %w)", err, cancelErr)
		}
		return err
	}
	if err := sink.Close(); err != nil {
		return fmt.Errorf("finish snapshot: %w", err)
	}
	p.onStored()
	return nil
}

// Release implements raft.FSMSnapshot.
func (fsmSnapshot) Release() {}
