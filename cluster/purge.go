package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
)

// Data that is deleted from the state, such as an erased contact, stays on a node's disk: in older
// snapshots, in the log, in the journal and in free pages of raft.db. A purge removes it from all
// of them. Each node purges its own disk, twice per SnapshotPolicy.Deadline and after each
// fsm.RequestPurge. The second half of the deadline is slack for retries.

// DefaultPurgeDays is the default of SnapshotPolicy.Deadline.
const DefaultPurgeDays = 7

const (
	// purgeGrace separates the two snapshots of a purge. Only the entries of that time stay in
	// the log, so a follower that is further behind needs a snapshot.
	purgeGrace = 5 * time.Second

	// purgeFenceTimeout bounds the wait for a leader.
	purgeFenceTimeout = 10 * time.Second
)

// isPurgeDue reports whether this node's disk has to be purged. It goes by the cluster's time,
// which also advances while the cluster is idle or the node is down.
func (k *snapshotter) isPurgeDue() bool {
	m := k.replica.machine
	m.mu.Lock()
	requested, started := m.state.Purge.Index, m.state.NowMs != 0
	m.mu.Unlock()
	if !started {
		return false
	}
	mark := k.replica.purged.Load()
	if mark == nil {
		stored, found := k.disk.Purger.Mark()
		if !found {
			stored.AtMs = m.nowMs()
			if k.disk.Purger.SetWatermark(stored) != nil {
				return false // the disk has reported it
			}
		}
		mark = &stored
		k.replica.purged.Store(mark)
	}
	return requested > mark.Index || m.nowMs()-mark.AtMs >= k.policy.Load().Deadline.Milliseconds()/2
}

// purge takes two snapshots, so that a fallback remains, and removes everything older.
func (k *snapshotter) purge(ctx context.Context) error {
	start := time.Now()
	mark, err := k.awaitErasuresApplied(ctx)
	if err != nil {
		return err
	}
	if err := k.takeSnapshot(ctx); err != nil {
		return err
	}
	sleep(ctx, purgeGrace)
	// The entry of this fence keeps the log from becoming empty, even in an idle cluster.
	if err := k.fenceForPurge(ctx); err != nil {
		return err
	}
	if err := k.takeSnapshot(ctx); err != nil {
		return err
	}
	fallback, err := fallbackSnapshotIndex(k.disk, mark.Index)
	if err != nil {
		return err
	}
	if err := k.disk.Purger.Purge(ctx, fallback); err != nil {
		return fmt.Errorf("purge the disk: %w", err)
	}
	if err := k.disk.Purger.SetWatermark(mark); err != nil {
		return err
	}
	k.refreshSnapshotInfo()
	k.replica.purged.Store(&mark)
	k.logger.Info("disk purged", "through_index", mark.Index, "took", time.Since(start).Round(time.Millisecond))
	return nil
}

func (k *snapshotter) fenceForPurge(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, purgeFenceTimeout)
	defer cancel()
	if _, err := k.fence(ctx); err != nil {
		return fmt.Errorf("catch up with the leader for a purge: %w", err)
	}
	return nil
}

// awaitErasuresApplied waits until this node has applied every acknowledged erasure completely, and
// returns the mark of that state.
func (k *snapshotter) awaitErasuresApplied(ctx context.Context) (storage.PurgeWatermark, error) {
	for {
		if err := k.fenceForPurge(ctx); err != nil {
			return storage.PurgeWatermark{}, err
		}
		if s := k.replica.machine.Latest(); !fsm.IsErasureInProgress(s) {
			return storage.PurgeWatermark{Index: s.Index, AtMs: s.NowMs}, nil
		}
		sleep(ctx, k.policy.Load().Every)
	}
}

// fallbackSnapshotIndex returns the index of the oldest snapshot at or after floor, provided that it and a
// newer snapshot are both intact.
func fallbackSnapshotIndex(disk *storage.Disk, floor uint64) (uint64, error) {
	list, err := disk.Snapshots().List()
	if err != nil {
		return 0, fmt.Errorf("list snapshots: %w", err)
	}
	list = slices.DeleteFunc(list, func(s *raft.SnapshotMeta) bool { return s.Index < floor || disk.VerifySnapshot(s.ID) != nil })
	if len(list) < 2 || list[0].Index == list[len(list)-1].Index {
		return 0, errors.New("purge the disk: one of its two snapshots is damaged, or was replaced by the leader's")
	}
	return list[len(list)-1].Index, nil
}
