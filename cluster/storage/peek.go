package storage

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// Open writes to a data directory, even if the node then stops. These functions only read, and verify no checksum.

// PeekSnapshot returns the description and the file of the newest snapshot in data directory dir, or zero values.
func PeekSnapshot(dir string) (newest raft.SnapshotMeta, path string) {
	snapshots := filepath.Join(groupDir(dir), "snapshots")
	entries, _ := os.ReadDir(snapshots) // a new node has none
	for _, entry := range entries {
		var meta raft.SnapshotMeta
		text, err := os.ReadFile(filepath.Join(snapshots, entry.Name(), "meta.json"))
		if err == nil && json.Unmarshal(text, &meta) == nil && meta.Index > newest.Index {
			newest, path = meta, filepath.Join(snapshots, entry.Name(), "state.bin")
		}
	}
	return newest, path
}

// PeekConfiguration returns the data of the newest configuration entry after an index, or nil. After a crash, the
// write-ahead log may have a newer one.
func PeekConfiguration(dir string, after uint64) (data []byte, err error) {
	path := filepath.Join(groupDir(dir), "raft.db")
	if err := checkBolt(path); err != nil {
		return nil, err
	}
	logs, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: &bbolt.Options{ReadOnly: true, Timeout: time.Millisecond}})
	if err != nil {
		return nil, err
	}
	defer logs.Close()
	for index := after + 1; ; index++ {
		var entry raft.Log
		if logs.GetLog(index, &entry) != nil { // the end of the log
			return data, nil
		}
		if entry.Type == raft.LogConfiguration {
			data = entry.Data
		}
	}
}
