package cluster

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
)

// maxSnapshotBackoff is the maximum backoff after failed snapshots.
const maxSnapshotBackoff = time.Minute

// scrubInterval is how often the newest snapshot is read to find damage before a restart or a
// follower needs it.
const scrubInterval = 10 * time.Minute

// A snapshotter triggers snapshots and compacts the log. The machine writes the snapshots
// (snapshot.go).
//
// Raft would keep a fixed number of trailing entries. The snapshotter instead keeps the log back to
// at least the second-newest snapshot, because Raft falls back to that one if the newest is
// unreadable.
type snapshotter struct {
	replica *replica
	disk    *storage.Disk
	policy  atomic.Pointer[SnapshotPolicy]
	logger  hclog.Logger
	fence   func(context.Context) (uint64, error) // see Group.Fence

	scrubAt  time.Time // when the newest snapshot is next verified
	reported string    // id of the last damaged snapshot that was logged

	ended time.Time    // of the last snapshot that run took
	took  atomic.Int64 // its time.Duration, including compaction
}

func newSnapshotter(o GroupOptions, r *replica, fence func(context.Context) (uint64, error)) *snapshotter {
	k := &snapshotter{replica: r, fence: fence, disk: o.Disk, logger: o.Logger, scrubAt: time.Now().Add(scrubInterval)}
	k.setPolicy(o.Maintenance.Snapshots)
	return k
}

// noRaftCompaction, as Raft's TrailingLogs, leaves compaction to the snapshotter.
const noRaftCompaction = math.MaxUint64

// detectSnapshotFallback detects whether Raft silently fell back to an older snapshot. Call it before run.
func (k *snapshotter) detectSnapshotFallback() error {
	list, err := k.disk.Snapshots().List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	for _, s := range list { // these have valid checksums, but their content may not have been restored
		if s.Index > k.replica.restored && k.replica.machine.lastRestoreError() != nil {
			k.disk.RejectSnapshot(s.ID)
		}
	}
	if k.reported = k.disk.DamagedSnapshot(); k.reported != "" {
		k.logger.Error("the newest snapshot cannot be read and an older one is used: check the disk", "snapshot", k.reported)
	}
	return nil
}

// setPolicy applies a new policy.
func (k *snapshotter) setPolicy(p SnapshotPolicy) {
	p = p.withDefaults()
	k.policy.Store(&p)
}

// run takes a snapshot whenever one is wanted, and purges the disk when that is due, until ctx ends.
func (k *snapshotter) run(ctx context.Context) {
	for pause := k.policy.Load().Every; ; {
		sleep(ctx, pause)
		if ctx.Err() != nil {
			return
		}
		k.refreshSnapshotInfo()
		var err error
		if damaged := k.scrubNewestSnapshot(); damaged || k.isSnapshotDue() {
			start := time.Now()
			if err = k.takeSnapshot(ctx); err == nil {
				k.ended = time.Now()
				k.took.Store(int64(time.Since(start)))
			}
		}
		if err == nil && k.isPurgeDue() {
			err = k.purge(ctx)
		}
		if err == nil || ctx.Err() != nil {
			pause = k.policy.Load().Every
		} else {
			// A leadership transfer, a membership change or a full disk can cause this. Back
			// off, because each attempt writes the whole state.
			pause = min(2*pause, maxSnapshotBackoff)
			k.logger.Warn("snapshot failed; will retry", "error", err, "next_try_in", pause)
		}
	}
}

// isSnapshotDue reports whether the policy wants a snapshot and the node can afford one.
func (k *snapshotter) isSnapshotDue() bool {
	m := k.replica.machine
	policy, load, took := k.policy.Load(), m.load.current(), time.Duration(k.took.Load())
	if policy.HasIdleCPU != nil && policy.HasIdleCPU() && load.isWorthEarlySnapshot(took) && k.hasRoomForExtraSnapshot() {
		return true
	}
	return policy.isSnapshotDue(load) && isWithinCPUBudget(load, m.countStateRows(), took, time.Since(k.ended))
}

// hasRoomForExtraSnapshot keeps a snapshot that only saves time from filling the disk, which stops the node.
func (k *snapshotter) hasRoomForExtraSnapshot() bool {
	const margin = 1 << 30
	size := k.replica.machine.load.current().bytes
	if newest := k.replica.newestSnapshot.Load(); newest != nil {
		size += uint64(newest.Bytes)
	}
	space, err := k.disk.Space()
	return err == nil && (!space.Known || space.Free > 2*size+min(margin, space.Total/10))
}

// SnapshotBeforeStop takes a snapshot if that shortens the whole restart, and reports whether it tried. It
// gives up after 25 seconds, which loses nothing.
func (g *Group) SnapshotBeforeStop() (tried bool) {
	k := g.snapshotter
	load := k.replica.machine.load.current()
	savesTime := load.isWorthSnapshotAtStop(k.replica.machine.countStateRows(), time.Duration(k.took.Load()))
	if !g.CaughtUp() || !savesTime || !k.hasRoomForExtraSnapshot() {
		return false
	}
	ctx, cancel := context.WithTimeout(g.tasks.ctx, stopSnapshotTimeout)
	defer cancel()
	if err := k.takeSnapshot(ctx); err != nil {
		k.logger.Warn("stopping without a new snapshot; the next start replays the log", "error", err)
	}
	return true
}

// scrubNewestSnapshot verifies the newest snapshot when that is due, and reports whether it is damaged. The
// disk also notices damage whenever Raft reads the snapshot for a follower.
func (k *snapshotter) scrubNewestSnapshot() (damaged bool) {
	if start := time.Now(); !start.Before(k.scrubAt) {
		if list, err := k.disk.Snapshots().List(); err == nil && len(list) > 0 {
			_ = k.disk.VerifySnapshot(list[0].ID) // the disk remembers damage; other errors wait for the next time
		}
		k.scrubAt = start.Add(adaptiveCheckInterval(scrubInterval, time.Since(start)))
	}
	id := k.disk.DamagedSnapshot()
	if id != "" && id != k.reported {
		k.reported = id
		k.logger.Error("the newest snapshot is damaged and will be replaced: check the disk", "snapshot", id)
	}
	return id != ""
}

// refreshSnapshotInfo refreshes the cached newest snapshot, which may have come from the leader.
func (k *snapshotter) refreshSnapshotInfo() {
	list, err := k.disk.Snapshots().List()
	if err != nil || len(list) == 0 {
		return
	}
	n := SnapshotInfo{Index: list[0].Index, Bytes: list[0].Size}
	if at, err := strconv.ParseInt(list[0].ID[strings.LastIndexByte(list[0].ID, '-')+1:], 10, 64); err == nil {
		n.AtMs = at // Raft's snapshot ids end with a timestamp
	}
	k.replica.newestSnapshot.Store(&n)
}

// healthCheck reports snapshots in progress and a damaged newest snapshot.
func (k *snapshotter) healthCheck() Check {
	text, replacing := k.disk.Progress().Describe()
	if text == "" {
		text = "no snapshot in progress"
	}
	if id := k.disk.DamagedSnapshot(); id != "" {
		text += fmt.Sprintf("; the newest one, %s, is damaged and not replaced yet: wait for the next snapshot (/manual/backup-and-restore#corrupt-data-directory)", id)
	}
	return Check{"snapshots", !replacing, text}
}

// takeSnapshot implements Group.Snapshot. It is safe for concurrent use.
func (k *snapshotter) takeSnapshot(ctx context.Context) error {
	load, start := k.replica.machine.load.current(), time.Now()
	if err := k.replica.await(ctx, k.replica.raft.Snapshot()); err != nil {
		return fmt.Errorf("take snapshot: %w", err)
	}
	recordSnapshotDuration(time.Since(start))
	k.logger.Info("snapshot taken", "commands", load.commands, "bytes", load.bytes, "took", time.Since(start).Round(time.Millisecond))
	if err := k.compactLog(load); err != nil {
		return fmt.Errorf("compact the log: %w", err)
	}
	return nil
}

// compactLog deletes the entries that neither a restart nor a briefly absent follower needs.
func (k *snapshotter) compactLog(load logSinceSnapshot) error {
	list, err := k.disk.Snapshots().List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	if len(list) < 2 {
		return nil
	}
	// The log must continue an older snapshot that is intact now, not one that once was.
	older := list[1:]
	fallback := slices.IndexFunc(older, func(s *raft.SnapshotMeta) bool { return k.disk.VerifySnapshot(s.ID) == nil })
	if fallback < 0 {
		return nil
	}
	last := k.replica.raft.LastIndex()
	upTo := min(older[fallback].Index, last-min(last, k.policy.Load().trailingEntries(load)))
	return storage.DeleteUpTo(k.disk.Logs(), upTo)
}
