package storage

import (
	"errors"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const walFileName = "journal"

// openWAL replays a journal left by a crash into bolt and starts a new one. If there is no
// space for a journal it returns nil, and bolt is used directly.
func openWAL(bolt raft.LogStore, files walStorage, size int64, tailLoss *suspectedTailLoss, logger hclog.Logger) (*WAL, error) {
	entries, err := replayWAL(bolt, files, tailLoss.recordSuspicion)
	if err != nil {
		return nil, err
	}
	if reason := tailLoss.TailDoubt(); reason != "" {
		logger.Warn("the write-ahead log (journal) may have lost acknowledged entries: if there are other voters, this node withholds its vote until they confirm its log", "reason", reason)
	}
	if entries > 0 {
		logger.Info("replayed the write-ahead log (journal) into raft.db after an unclean shutdown", "entries", entries)
	}
	wal, err := newWAL(bolt, files, size)
	if isOutOfSpace(err) {
		logger.Warn("no disk space for the write-ahead log (journal); writes are slower until the next start", "bytes", size, "error", err)
		return nil, nil
	}
	return wal, err
}

// newChecksummedLog is the log on bolt and its journal, which may be nil. Entries are sealed above the
// journal, so they keep their seals whichever release replays it.
func newChecksummedLog(bolt raft.LogStore, wal *WAL) raft.LogStore {
	if wal == nil {
		return checksummedLogs{bolt}
	}
	return checksummedLogs{wal}
}

// decorateStoresWithWAL is DecorateStores for stores whose log has a journal, or none.
func decorateStoresWithWAL(raw Stores, wal *WAL, o Options) (Stores, *FailStopGuard) {
	raw.Logs = newChecksummedLog(raw.Logs, wal)
	stores, guard := DecorateStores(raw, o)
	if wal != nil {
		wal.setGuard(guard)
	}
	return stores, guard
}

// freeSpaceForReplay releases the reserve if a crash left a journal on a full disk, so that bolt has
// space for the replay.
func freeSpaceForReplay(dir string, reserve *ReserveFile, wal walPath) error {
	if !exists(string(wal)) {
		return nil
	}
	space, err := spaceOf(dir)
	if err != nil || !space.Known || space.Free >= 4*WALBytes {
		return err
	}
	return reserve.Release()
}

// ignoreCrashed ignores memdisk.ErrCrashed, which is expected when a crashed disk is closed.
func ignoreCrashed(err error) error {
	if crashed := (interface{ DiskCrashed() })(nil); errors.As(err, &crashed) {
		return nil
	}
	return err
}
