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

// longestBackoff is the maximum backoff after failed snapshots.
const longestBackoff = time.Minute

// scrubEvery is how often the newest snapshot is read to find damage before a restart or a
// follower needs it.
const scrubEvery = 10 * time.Minute

// A keeper triggers snapshots and compacts the log. The machine writes the snapshots
// (snapshot.go).
//
// Raft would keep a fixed number of trailing entries. The keeper instead keeps the log back to
// at least the second-newest snapshot, because Raft falls back to that one if the newest is
// unreadable.
type keeper struct {
	replica *replica
	disk    *storage.Disk
	policy  atomic.Pointer[SnapshotPolicy]
	logger  hclog.Logger
	fence   func(context.Context) (uint64, error) // see Group.Fence

	scrubAt  time.Time // when the newest snapshot is next verified
	reported string    // id of the last damaged snapshot that was logged

	ended time.Time     // of the last snapshot that run took
	took  time.Duration // its duration, including compaction
}

func newKeeper(o GroupOptions, r *replica, fence func(context.Context) (uint64, error)) *keeper {
	k := &keeper{replica: r, fence: fence, disk: o.Disk, logger: o.Logger, scrubAt: time.Now().Add(scrubEvery)}
	k.follow(o.Upkeep.Snapshots)
	return k
}

// neverCut, as Raft's TrailingLogs, leaves compaction to the keeper.
const neverCut = math.MaxUint64

// inspect detects whether Raft silently fell back to an older snapshot. Call it before run.
func (k *keeper) inspect() error {
	list, err := k.disk.Snapshots().List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	for _, s := range list { // these have valid checksums, but their content may not have been restored
		if s.Index > k.replica.restored && unreadable(k.replica.machine) != nil {
			k.disk.RejectSnapshot(s.ID)
		}
	}
	if k.reported = k.disk.DamagedSnapshot(); k.reported != "" {
		k.logger.Error("the newest snapshot cannot be read and an older one is used: check the disk", "snapshot", k.reported)
	}
	return nil
}

// follow applies a new policy.
func (k *keeper) follow(p SnapshotPolicy) {
	p = p.withDefaults()
	k.policy.Store(&p)
}

// run takes a snapshot whenever one is wanted, and purges the disk when that is due, until ctx ends.
func (k *keeper) run(ctx context.Context) {
	for pause := k.policy.Load().Every; ; {
		sleep(ctx, pause)
		if ctx.Err() != nil {
			return
		}
		k.note()
		var err error
		if damaged := k.scrub(); damaged || k.due() {
			began := time.Now()
			if err = k.take(ctx); err == nil {
				k.ended, k.took = time.Now(), time.Since(began)
			}
		}
		if err == nil && purgeDue(k) {
			err = purge(ctx, k)
		}
		if err == nil || ctx.Err() != nil {
			pause = k.policy.Load().Every
		} else {
			// A leadership transfer, a membership change or a full disk can cause this. Back
			// off, because each attempt writes the whole state.
			pause = min(2*pause, longestBackoff)
			k.logger.Warn("snapshot failed; will retry", "error", err, "next_try_in", pause)
		}
	}
}

// due reports whether the policy wants a snapshot and the node can afford one.
func (k *keeper) due() bool {
	m := k.replica.machine
	load := m.load.now()
	return k.policy.Load().wants(load) && affordable(load, stateRows(m), k.took, time.Since(k.ended))
}

// scrub verifies the newest snapshot when that is due, and reports whether it is damaged. The
// disk also notices damage whenever Raft reads the snapshot for a follower.
func (k *keeper) scrub() (damaged bool) {
	if began := time.Now(); !began.Before(k.scrubAt) {
		if list, err := k.disk.Snapshots().List(); err == nil && len(list) > 0 {
			_ = k.disk.VerifySnapshot(list[0].ID) // the disk remembers damage; other errors wait for the next time
		}
		k.scrubAt = began.Add(checkInterval(scrubEvery, time.Since(began)))
	}
	id := k.disk.DamagedSnapshot()
	if id != "" && id != k.reported {
		k.reported = id
		k.logger.Error("the newest snapshot is damaged and will be replaced: check the disk", "snapshot", id)
	}
	return id != ""
}

// note refreshes the cached newest snapshot, which may have come from the leader.
func (k *keeper) note() {
	list, err := k.disk.Snapshots().List()
	if err != nil || len(list) == 0 {
		return
	}
	n := SnapshotNote{Index: list[0].Index, Bytes: list[0].Size}
	if at, err := strconv.ParseInt(list[0].ID[strings.LastIndexByte(list[0].ID, '-')+1:], 10, 64); err == nil {
		n.AtMs = at // Raft's snapshot ids end with a timestamp
	}
	k.replica.newest.Store(&n)
}

// check reports snapshots in progress and a damaged newest snapshot.
func (k *keeper) check() Check {
	text, replacing := k.disk.Progress().Now()
	if text == "" {
		text = "no snapshot in progress"
	}
	if id := k.disk.DamagedSnapshot(); id != "" {
		text += fmt.Sprintf("; the newest one, %s, is damaged and not replaced yet: wait for the next snapshot (/manual/backup-and-restore#corrupt-data-directory)", id)
	}
	return Check{"snapshots", !replacing, text}
}

// take implements Group.Snapshot. It is safe for concurrent use.
func (k *keeper) take(ctx context.Context) error {
	load, began := k.replica.machine.load.now(), time.Now()
	if err := k.replica.await(ctx, k.replica.raft.Snapshot()); err != nil {
		return fmt.Errorf("take snapshot: %w", err)
	}
	measureSnapshot(time.Since(began))
	k.logger.Info("snapshot taken", "commands", load.commands, "bytes", load.bytes, "took", time.Since(began).Round(time.Millisecond))
	if err := k.cut(load); err != nil {
		return fmt.Errorf("compact the log: %w", err)
	}
	return nil
}

// cut deletes the entries that neither a restart nor a briefly absent follower needs.
func (k *keeper) cut(load logLoad) error {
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
	upTo := min(older[fallback].Index, last-min(last, k.policy.Load().trailing(load)))
	return storage.DeleteUpTo(k.disk.Logs(), upTo)
}
