package storage

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// memWALBytes is the size of the write-ahead log in memory. It is small, so that tests exercise
// wraparound and backpressure.
const memWALBytes = 128 * walPageBytes

// A MemDevice replaces the data directory in tests. Package memdisk implements it.
type MemDevice interface {
	metadataFiles
	walStorage
	Logs() raft.LogStore
	Stable() raft.StableStore
	Snapshots() raft.SnapshotStore
	DropSnapshots(before uint64) error
	SetLogFormat(markerIndex uint64, decodeRecord func([]byte) []*raft.Log)
	WriteDelay() time.Duration
	Space() struct {
		Free, Total uint64
		Known       bool
	}
}

// OpenMem opens a disk in memory with the same identity rules, checks and
// decorators as Open, so that simulations run what production runs.
func OpenMem(mem MemDevice, o Options) (*Disk, error) {
	mem.SetLogFormat(markerIndex, decodeRecordEntries)
	raw := Stores{mem.Logs(), mem.Stable(), mem.Snapshots()}
	hasLog, err := raft.HasExistingState(raw.Logs, raw.Stable, raw.Snapshots)
	if err != nil {
		return nil, fmt.Errorf("look for Raft state: %w", err)
	}
	ident, err := openIdentity(mem, o.NodeID, hasLog)
	if err != nil {
		return nil, fmt.Errorf("open disk in memory: %w", err)
	}
	disk, err := assembleDisk(backingStores{raw: raw, group: mem, wal: mem, walBytes: memWALBytes, dropSnapshots: mem.DropSnapshots}, ident, o.withDefaults())
	if err != nil {
		return nil, fmt.Errorf("open disk in memory: %w", err)
	}
	disk.space = func() (Space, error) { return mem.Space(), nil }
	disk.syncTime = mem.WriteDelay
	return disk, nil
}

// decodeRecordEntries returns the entries of a record of any generation, or nil if b is no record.
func decodeRecordEntries(b []byte) []*raft.Log {
	var g walGeneration
	copy(g[:], b)
	if r, _, ok := readRecord(b, g); ok {
		return r.logs
	}
	return nil
}
