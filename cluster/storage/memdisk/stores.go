package memdisk

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	keyCurrentTerm    = "CurrentTerm" // Raft's key
	snapshotsRetained = 3             // as storage.SnapshotsRetained
)

// logStore is the log of a Disk. It behaves as bolt does: gaps are allowed,
// and what is read shares no memory with what was written.
type logStore struct{ disk *Disk }

func (l logStore) FirstIndex() (index uint64, err error) {
	l.disk.Inspect(func(i *Image) {
		if len(i.Entries) > 0 {
			index = i.Entries[0].Index
		}
	})
	return index, nil
}

func (l logStore) LastIndex() (index uint64, err error) {
	l.disk.Inspect(func(i *Image) {
		if n := len(i.Entries); n > 0 {
			index = i.Entries[n-1].Index
		}
	})
	return index, nil
}

func (l logStore) GetLog(index uint64, log *raft.Log) error {
	var found *raft.Log
	l.disk.Inspect(func(i *Image) {
		if at, ok := i.findEntry(index); ok {
			found = i.Entries[at]
		}
	})
	if found == nil {
		return raft.ErrLogNotFound
	}
	*log = *copyEntry(found)
	return nil
}

func (l logStore) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

func (l logStore) StoreLogs(logs []*raft.Log) error {
	copies := make([]*raft.Log, len(logs))
	for i, log := range logs {
		copies[i] = copyEntry(log)
	}
	return l.disk.write(func(i *Image) {
		for _, log := range copies {
			i.putEntry(log)
		}
		i.notifyStored(copies)
	})
}

func (l logStore) DeleteRange(first, last uint64) error {
	return l.disk.write(func(i *Image) {
		from, _ := i.findEntry(first)
		to, found := i.findEntry(last)
		if found {
			to++
		}
		if from < to {
			i.Entries = slices.Delete(i.Entries, from, to)
		}
	})
}

func (i *Image) findEntry(index uint64) (int, bool) {
	return slices.BinarySearchFunc(i.Entries, index, func(l *raft.Log, index uint64) int {
		return cmp.Compare(l.Index, index)
	})
}

func (i *Image) putEntry(log *raft.Log) {
	at, found := i.findEntry(log.Index)
	if found {
		i.Entries[at] = log
		return
	}
	i.Entries = slices.Insert(i.Entries, at, log)
}

func copyEntry(log *raft.Log) *raft.Log {
	c := *log
	c.Data = bytes.Clone(log.Data)
	c.Extensions = bytes.Clone(log.Extensions)
	// Strip the monotonic reading, as a real disk would.
	c.AppendedAt = log.AppendedAt.Round(0)
	return &c
}

// stableStore is the store of term and vote of a Disk. As in bolt, a number is the first
// eight bytes of a value, big endian.
type stableStore struct{ disk *Disk }

func (s stableStore) Set(key, val []byte) error {
	k, v := string(key), bytes.Clone(val)
	if s.disk.syncsVotesTwice.Load() {
		if err := s.disk.write(func(*Image) {}); err != nil {
			return err
		}
	}
	return s.disk.write(func(i *Image) {
		i.values[k] = v
		if k == keyCurrentTerm && len(v) >= 8 && i.watcher.Term != nil {
			i.watcher.Term(binary.BigEndian.Uint64(v))
		}
	})
}

func (s stableStore) SetUint64(key []byte, val uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, val))
}

func (s stableStore) Get(key []byte) (val []byte, err error) {
	s.disk.Inspect(func(i *Image) {
		v, ok := i.values[string(key)]
		if !ok {
			err = raftboltdb.ErrKeyNotFound
		}
		val = bytes.Clone(v)
	})
	return val, err
}

func (s stableStore) GetUint64(key []byte) (uint64, error) {
	val, err := s.Get(key)
	switch {
	case err != nil:
		return 0, err
	case len(val) < 8:
		return 0, fmt.Errorf("read %s: %d bytes are not a number", key, len(val))
	}
	return binary.BigEndian.Uint64(val), nil
}

// Snapshot is a complete snapshot; it is never changed.
type Snapshot struct {
	Meta raft.SnapshotMeta
	Data []byte
}

// snapshotStore is the snapshot store of a Disk.
type snapshotStore struct{ disk *Disk }

func (s snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	if version != 1 {
		return nil, fmt.Errorf("create snapshot: version %d is not supported", version)
	}
	return &snapshotSink{disk: s.disk, meta: raft.SnapshotMeta{
		Version:            version,
		ID:                 fmt.Sprintf("%d-%d", term, index),
		Index:              index,
		Term:               term,
		Configuration:      configuration.Clone(),
		ConfigurationIndex: configurationIndex,
	}}, nil
}

func (s snapshotStore) List() (list []*raft.SnapshotMeta, err error) {
	s.disk.Inspect(func(i *Image) {
		for _, snapshot := range i.Snapshots {
			meta := snapshot.Meta
			list = append(list, &meta)
		}
	})
	return list, nil
}

func (s snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	var found *Snapshot
	s.disk.Inspect(func(i *Image) {
		for _, snapshot := range i.Snapshots {
			if snapshot.Meta.ID == id {
				found = snapshot
			}
		}
	})
	if found == nil {
		return nil, nil, fmt.Errorf("open snapshot: there is no %q", id)
	}
	meta := found.Meta
	return &meta, io.NopCloser(bytes.NewReader(found.Data)), nil
}

// snapshotSink is used by one goroutine, like every sink of Raft.
type snapshotSink struct {
	disk *Disk
	meta raft.SnapshotMeta
	data bytes.Buffer
	done bool
}

func (s *snapshotSink) ID() string { return s.meta.ID }

func (s *snapshotSink) Write(p []byte) (int, error) { return s.data.Write(p) }

func (s *snapshotSink) Cancel() error {
	s.done = true
	return nil
}

func (s *snapshotSink) Close() error {
	if s.done {
		return nil
	}
	s.done = true
	s.meta.Size = int64(s.data.Len())
	snapshot := &Snapshot{Meta: s.meta, Data: s.data.Bytes()}
	return s.disk.write(func(i *Image) { i.addSnapshot(snapshot) })
}

func (i *Image) addSnapshot(snapshot *Snapshot) {
	kept := slices.DeleteFunc(slices.Clone(i.Snapshots), func(s *Snapshot) bool { return s.Meta.ID == snapshot.Meta.ID })
	kept = append(kept, snapshot)
	slices.SortFunc(kept, func(a, b *Snapshot) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
	i.Snapshots = kept[:min(len(kept), snapshotsRetained)]
}
