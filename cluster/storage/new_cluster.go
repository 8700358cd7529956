package storage

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// ErrNotEmpty means that the directory for a new cluster is not empty.
var ErrNotEmpty = errors.New("data directory is not empty")

// A ClusterSeed is the initial state of a new cluster's first node.
type ClusterSeed struct {
	NodeID    string
	ClusterID string
	Address   string // advertised address of its cluster port
	Index     uint64 // of the last entry that the snapshot holds; at least 1
	Term      uint64 // at least the term of every entry in the snapshot, and at least 1

	// Lineage is the initial value of Disk.Lineage; it may be empty.
	Lineage string

	// Write writes the snapshot. An error rolls back the operation. If Write is nil, the node has no
	// Raft state and can join only the cluster ClusterID.
	Write func(io.Writer) error

	// CheckUnchanged is an optional precondition that ReplaceDataDirectory checks after locking the directory. An
	// error leaves the directory unchanged.
	CheckUnchanged func() error
}

// InitDirectory initialises dir, which must be empty or absent, as the data directory of a single-voter
// cluster that starts from a snapshot. Call it offline, from one process.
//
// A crash leaves a directory without a node-id, which Open rejects. InitDirectory returns ErrLocked for
// the directory of a running node, ErrNotEmpty, or a disk error.
func InitDirectory(dir string, f ClusterSeed) error {
	if err := f.validate(); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return fmt.Errorf("make data directory: %w", err)
	}
	if err := checkEmpty(dir); err != nil {
		return err
	}
	lock, err := lockDir(dir)
	if err != nil {
		return err
	}
	if err := f.initDirectory(dir); err != nil {
		return errors.Join(err, removePartialInit(dir), lock.release())
	}
	return errors.Join(lock.release(), ChownToDirectoryOwner(dir))
}

// checkEmpty returns ErrLocked if a node is running in dir, and ErrNotEmpty if dir has other
// content.
func checkEmpty(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("read data directory: %w", err)
	}
	var found []string
	for _, e := range entries {
		if e.Name() != "lost+found" {
			found = append(found, e.Name())
		}
	}
	if len(found) == 0 {
		return nil
	}
	if _, err := os.Stat(filepath.Join(dir, lockFile)); err == nil {
		lock, err := lockDir(dir)
		if err != nil {
			return err
		}
		if err := lock.release(); err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: %s contains %s; use an empty directory, or move its contents away first", ErrNotEmpty, dir, found[0])
}

// removePartialInit removes the files of a failed InitDirectory from a previously empty directory.
func removePartialInit(dir string) error {
	var errs []error
	for _, name := range []string{"groups", clusterIDFile, nodeIDFile, lockFile} {
		errs = append(errs, os.RemoveAll(filepath.Join(dir, name)))
	}
	return errors.Join(errs...)
}

// initDirectory writes the node id last, because that file makes the directory valid.
func (f ClusterSeed) initDirectory(dir string) error {
	group := groupDir(dir)
	if err := os.MkdirAll(group, dirMode); err != nil {
		return fmt.Errorf("make group directory: %w", err)
	}
	bolt, err := openBolt(filepath.Join(group, "raft.db"))
	if err != nil {
		return err
	}
	if err := errors.Join(f.writeInitialState(group, bolt), bolt.Close()); err != nil {
		return err
	}
	if f.Lineage != "" {
		if err := dirFiles(group).WriteFile(lineageFile, f.Lineage); err != nil {
			return err
		}
	}
	for _, d := range []string{group, filepath.Dir(group), dir} {
		if err := atomicfile.SyncDir(d); err != nil {
			return err
		}
	}
	if err := dirFiles(dir).WriteFile(clusterIDFile, f.ClusterID); err != nil {
		return err
	}
	return dirFiles(dir).WriteFile(nodeIDFile, f.NodeID)
}

// writeInitialState writes the term, the ids and the snapshot.
func (f ClusterSeed) writeInitialState(group string, bolt raft.StableStore) error {
	stable, _, err := openStableStore(bolt)
	if err != nil || f.Write == nil {
		return err
	}
	// Raft must not vote or lead in a term that the snapshot has seen.
	if err := stable.SetUint64([]byte(keyCurrentTerm), f.Term); err != nil {
		return fmt.Errorf("write the term: %w", err)
	}
	if err := (&diskIdentity{nodeID: f.NodeID, clusterID: f.ClusterID}).checkAgainstStable(stable); err != nil {
		return err
	}
	raw, err := openSnapshots(group, hclog.NewNullLogger())
	if err != nil {
		return err
	}
	store, err := newChecksummedSnapshots(raw, filepath.Join(group, "snapshots"), stable)
	if err != nil {
		return err
	}
	voters := raft.Configuration{Servers: []raft.Server{{
		Suffrage: raft.Voter, ID: raft.ServerID(f.NodeID), Address: raft.ServerAddress(f.Address),
	}}}
	_, transport := raft.NewInmemTransport(raft.ServerAddress(f.Address)) // only used to encode addresses
	sink, err := store.Create(raft.SnapshotVersionMax, f.Index, f.Term, voters, 1, transport)
	if err != nil {
		return fmt.Errorf("make snapshot: %w", err)
	}
	if err := f.Write(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return fmt.Errorf("finish snapshot: %w", err)
	}
	return nil
}
