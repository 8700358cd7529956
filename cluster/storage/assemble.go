package storage

import (
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// A backingStores holds the parts that differ between a directory and a MemDevice.
type backingStores struct {
	raw         Stores
	wal         walStorage
	walBytes    int64
	group       metadataFiles // small files beside the log
	snapshotDir string        // "" in memory

	bolt          *wipeableBolt // nil in memory
	dropSnapshots func(before uint64) error
}

// assembleDisk verifies the stored data, repairs the effects of a crash, and wraps the stores in
// their decorators. Damage causes ErrCorrupt, at this start and at every later one.
func assembleDisk(m backingStores, ident *diskIdentity, o Options) (*Disk, error) {
	stable, end, err := openStableStore(m.raw.Stable)
	if err != nil {
		return nil, err
	}
	if err := ident.checkAgainstStable(stable); err != nil {
		return nil, err
	}
	if err := end.check(m.raw.Logs); err != nil {
		return nil, err
	}
	snapshots, err := newChecksummedSnapshots(m.raw.Snapshots, m.snapshotDir, stable)
	if err != nil {
		return nil, err
	}
	tailLoss := openSuspectedTailLoss(m.group)
	wal, err := openWAL(m.raw.Logs, m.wal, m.walBytes, tailLoss, o.Logger)
	if err != nil {
		return nil, err
	}
	stores, guard := decorateStoresWithWAL(Stores{m.raw.Logs, stable, snapshots}, wal, o)
	o.Progress.SetStep("comparing the log with the newest snapshot")
	defer o.Progress.SetStep("")
	intact, newest, err := snapshots.verifyAtStartup()
	if err == nil { // bypass the guard, which starts a timer for every entry
		err = checkLogContinuity(newChecksummedLog(m.raw.Logs, wal), intact, newest)
	}
	if err == nil && end != (logEnd{}) {
		err = stable.recordLogEnd(logEnd{})
	}
	if err == nil {
		err = repairLog(stores, o.Logger)
	}
	if err != nil {
		return nil, errors.Join(err, wal.Close())
	}
	ident.files, tailLoss.files = guardFiles(guard, ident.files), guardFiles(guard, tailLoss.files)
	stores.Snapshots = TrackSnapshotProgress(o.Progress, stores.Snapshots)
	release := func() error {
		if err := wal.Close(); err != nil || guard.Failure() != nil {
			return ignoreCrashed(err)
		}
		return ignoreCrashed(recordLogEnd(stable, m.raw.Logs))
	}
	return &Disk{
		suspectedTailLoss: tailLoss, SnapshotHealth: snapshots, stores: stores, guard: guard,
		identity: ident, progress: o.Progress, release: sync.OnceValue(release),
		Purger: &Purger{guardFiles(guard, m.group), guard, stores, wal, m.bolt, m.dropSnapshots},
	}, nil
}

func recordLogEnd(stable *checksummedStableStore, logs raft.LogStore) error {
	end, err := logEndOf(checksummedLogs{logs})
	if err != nil || end == (logEnd{}) {
		return err
	}
	if err := stable.recordLogEnd(end); !isOutOfSpace(err) { // a full volume must not prevent shutdown
		return err
	}
	return nil
}

func repairLog(s Stores, logger hclog.Logger) error {
	repaired, err := RepairLog(s.Snapshots, s.Logs)
	if err != nil {
		return fmt.Errorf("compare the log with the newest snapshot: %w", err)
	}
	if repaired {
		logger.Warn("deleted log entries superseded by a snapshot from the leader")
	}
	return nil
}
