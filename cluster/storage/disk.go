package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

const (
	// DefaultOpLimit is how long one log operation may take before the disk counts as failed.
	// Without it, a leader with a hung disk would keep sending heartbeats and block the cluster
	// indefinitely.
	DefaultOpLimit = 10 * time.Second

	// SnapshotsRetained is how many snapshots are kept: when the newest fails
	// its checksum, Raft falls back to an older one.
	SnapshotsRetained = 3

	boltOpenTimeout = time.Second
	dirMode         = 0o700
	fileMode        = 0o600
)

// Options configures a Disk.
type Options struct {
	// NodeID is written to a new disk. A disk of another node is rejected.
	NodeID string
	// Logger may be nil.
	Logger hclog.Logger
	// Fatal is called at most once, on the goroutine that hit the failure, and must not block.
	// Afterwards the disk rejects all writes and the process must exit, because only a restart
	// shows what is really on disk. If Fatal is nil, writes are still rejected.
	Fatal func(error)
	// Verify is called with every command read from the log. An error means corruption and is
	// fatal. Nil disables the check.
	Verify func(*raft.Log) error
	// OpLimit is how long one operation may take; 0 means DefaultOpLimit.
	OpLimit time.Duration
	// Progress receives reports of long operations, including opening. If nil, the disk creates
	// its own; see Disk.Progress.
	Progress *Progress
}

// Stores are the three stores that hashicorp/raft needs.
type Stores struct {
	Logs      raft.LogStore
	Stable    raft.StableStore
	Snapshots raft.SnapshotStore
}

// DecorateStores wraps raw stores in this package's decorators: fail-stop, watchdog and checksums
// (FailStopGuard), atomic votes, and a log reset after an installed snapshot. Close the guard before the
// raw stores.
func DecorateStores(raw Stores, o Options) (Stores, *FailStopGuard) {
	guard := NewFailStopGuard(o.OpLimit, o.Fatal)
	logs := GuardLogs(guard, raw.Logs, o.Verify)
	return Stores{
		Logs:      logs,
		Stable:    AtomicVotes(GuardStable(guard, raw.Stable)),
		Snapshots: RepairInstalls(GuardSnapshots(guard, raw.Snapshots), logs),
	}, guard
}

// Disk is a node's opened and decorated storage. It is safe for concurrent use.
type Disk struct {
	*suspectedTailLoss
	SnapshotHealth
	Purger   *Purger
	stores   Stores
	guard    *FailStopGuard
	identity *diskIdentity
	progress *Progress
	release  func() error // runs once
	dir      string       // "" in memory
	space    func() (Space, error)
	canary   *diskCanary // nil in memory

	syncTime func() time.Duration
}

// Open opens or creates the data directory dir:
//
//	node-id              the node that owns the directory
//	cluster-id           the node's cluster; written once
//	canary               written every two seconds to detect a hung disk
//	lock                 held while open; contains the PID
//	reserve              space released when the volume is nearly full
//	groups/0/raft.db     log and votes (bolt)
//	groups/0/journal     write-ahead log; exists while open (WAL)
//	groups/0/doubt       whether the log may have lost its end (Disk.Doubt)
//	groups/0/lineage     which clusters this one replaced, or was replaced by
//	groups/0/committed   an entry that is known to be committed (CommitMark)
//	groups/0/newer-copies  the proof that the cluster was reverted
//	groups/0/purged      how far deleted data has been purged (PurgeWatermark)
//	groups/0/snapshots/  the last three snapshots
//
// It rejects a directory that another process holds (ErrLocked), that belongs to another node
// (ErrOtherNode), that has Raft state but no node-id, or that is damaged (ErrCorrupt).
func Open(dir string, o Options) (*Disk, error) { return openDir(dir, o, WALBytes) }

func (o Options) withDefaults() Options {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Progress == nil {
		o.Progress = NewProgress(o.Logger)
	}
	return o
}

func openDir(dir string, o Options, walBytes int64) (*Disk, error) {
	if err := makeDir(dir); err != nil {
		return nil, err
	}
	lock, err := lockDir(dir)
	if err != nil {
		return nil, err
	}
	disk, err := openLocked(dir, o.withDefaults(), walBytes, lock)
	if err != nil {
		return nil, errors.Join(err, lock.release())
	}
	return disk, nil
}

func groupDir(dir string) string { return filepath.Join(dir, "groups", "0") }

func openLocked(dir string, o Options, walBytes int64, lock *dirLock) (*Disk, error) {
	if isReplaceInterrupted(dir) {
		return nil, interruptedReplaceError(dir)
	}
	group := groupDir(dir)
	ident, err := loadIdentity(dirFiles(dir), dir, o.NodeID)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(group, dirMode); err != nil {
		return nil, fmt.Errorf("make group directory: %w", err)
	}
	o.Progress.SetStep("opening the log, raft.db")
	defer o.Progress.SetStep("")
	store, err := openBolt(filepath.Join(group, "raft.db"))
	if err != nil {
		return nil, err
	}
	reserve := &ReserveFile{path: filepath.Join(dir, reserveFile)}
	bolt := &wipeableBolt{bolt: reserveBackedBolt{store, reserve}, path: filepath.Join(group, "raft.db")}
	snapshots, err := openSnapshots(group, o.Logger)
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	// bolt syncs its file but not the directory entry that names it.
	for _, d := range []string{group, filepath.Dir(group), dir} {
		if err := atomicfile.SyncDir(d); err != nil {
			return nil, errors.Join(err, bolt.Close())
		}
	}
	if err := freeSpaceForReplay(dir, reserve, walPath(filepath.Join(group, walFileName))); err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	disk, err := assembleDisk(backingStores{
		raw: Stores{Logs: bolt, Stable: bolt, Snapshots: snapshots}, group: dirFiles(group), snapshotDir: filepath.Join(group, "snapshots"),
		wal: walPath(filepath.Join(group, walFileName)), walBytes: walBytes,
		bolt: bolt, dropSnapshots: func(before uint64) error { return dropSnapshotsIn(filepath.Join(group, "snapshots"), before) },
	}, ident, o)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the log in %s: %w", group, err), bolt.Close())
	}
	disk.dir, disk.canary = dir, startCanary(dir, disk.guard, reserve)
	disk.space = func() (Space, error) { return spaceOf(dir) }
	disk.syncTime = func() time.Duration { return disk.canary.lastWriteDuration() }
	closeLog := disk.release
	disk.release = sync.OnceValue(func() error {
		disk.canary.close()
		return errors.Join(closeLog(), bolt.Close(), lock.release())
	})
	return disk, nil
}

// openBolt checks raft.db and opens it. A new file gets its name only when it is complete, so
// that a crash leaves nothing that looks like damage.
func openBolt(path string) (*raftboltdb.BoltStore, error) {
	if !exists(path) {
		if err := createBolt(path); err != nil {
			return nil, fmt.Errorf("create %s: %w", path, err)
		}
	}
	if err := checkBolt(path); err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return openUnchecked(path)
}

func createBolt(path string) error {
	if err := os.RemoveAll(path + ".tmp"); err != nil {
		return err
	}
	store, err := openUnchecked(path + ".tmp")
	if err != nil {
		return err
	}
	if err := store.Close(); err != nil {
		return err
	}
	return atomicfile.RenameFile(path+".tmp", path)
}

func openUnchecked(path string) (*raftboltdb.BoltStore, error) {
	store, err := raftboltdb.New(raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{
			Timeout: boltOpenTimeout,
			// A freelist rewritten at every commit doubles the latency after
			// a large truncation; without it opening scans the file once.
			NoFreelistSync: true,
			FreelistType:   bbolt.FreelistMapType,
		},
		// NoSync must stay false: with it, a power failure loses acknowledged entries. The time
		// format matches the transport's.
		NoSync: false,
	})
	switch {
	case errors.Is(err, berrors.ErrTimeout):
		return nil, fmt.Errorf("open %s: another process has held the file for %s; stop it, or give this node its own data directory: %w", path, boltOpenTimeout, err)
	case err != nil:
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return store, nil
}

func openSnapshots(group string, logger hclog.Logger) (*raft.FileSnapshotStore, error) {
	store, err := raft.NewFileSnapshotStoreWithLogger(group, SnapshotsRetained, logger.Named("snapshot"))
	if err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	// The library neither uses nor removes incomplete snapshots, but warns about them at every
	// listing.
	dir := filepath.Join(group, "snapshots")
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list snapshots: %w", err)
	}
	for _, e := range entries {
		if e.IsDir() && strings.HasSuffix(e.Name(), ".tmp") {
			if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
				return nil, fmt.Errorf("remove unfinished snapshot: %w", err)
			}
			logger.Info("removed an incomplete snapshot left by a crash", "snapshot", e.Name())
		}
	}
	return store, nil
}

// LastSyncDuration returns the duration of the latest canary write. It is 0 before the first one. For a
// disk in memory it is the write delay.
func (d *Disk) LastSyncDuration() time.Duration { return d.syncTime() }

// Logs returns the decorated log store.
func (d *Disk) Logs() raft.LogStore { return d.stores.Logs }

// Stable returns the decorated store of term and vote.
func (d *Disk) Stable() raft.StableStore { return d.stores.Stable }

// Snapshots returns the decorated snapshot store.
func (d *Disk) Snapshots() raft.SnapshotStore { return d.stores.Snapshots }

// Progress returns the tracker of long disk operations.
func (d *Disk) Progress() *Progress { return d.progress }

// NodeID returns the id of the node that owns the disk.
func (d *Disk) NodeID() string { return d.identity.nodeID }

// ClusterID is the cluster this disk belongs to, "" until AdoptClusterID.
func (d *Disk) ClusterID() string { return d.identity.currentClusterID() }

// AdoptClusterID durably assigns the disk to a cluster. Adopting the same id again has no
// effect; a different id fails with ErrOtherCluster.
func (d *Disk) AdoptClusterID(id string) error { return d.identity.adoptClusterID(id) }

// HasRaftState reports whether Raft has ever written to the disk. A node with state never
// bootstraps.
func (d *Disk) HasRaftState() (bool, error) {
	has, err := raft.HasExistingState(d.stores.Logs, d.stores.Stable, d.stores.Snapshots)
	if err != nil {
		return false, fmt.Errorf("look for Raft state: %w", err)
	}
	return has, nil
}

// Close releases the directory. Call it after Raft has shut down; later operations fail with
// ErrClosed, which is not fatal. Repeated calls return the first result.
func (d *Disk) Close() error {
	d.guard.Close()
	if err := d.release(); err != nil {
		return fmt.Errorf("close disk: %w", err)
	}
	return nil
}
