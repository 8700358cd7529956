package memdisk

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"

	"github.com/hashicorp/raft"
)

// SectorBytes is the unit of atomic disk writes.
const SectorBytes = 512

// unsyncedWrites holds journal writes that have returned but may not be durable.
type unsyncedWrites []walWrite

type walWrite struct {
	content []byte
	at      int64
}

func (u unsyncedWrites) apply(file []byte) {
	for _, f := range u {
		copy(file[f.at:], f.content)
	}
}

// applyTorn returns the file after a crash, with all, none or a random subset of the unsynced
// sectors.
func (u unsyncedWrites) applyTorn(file []byte, rng *rand.Rand) []byte {
	if len(u) == 0 {
		return file
	}
	file = slices.Clone(file)
	keep := rng.IntN(5) // in quarters
	for _, f := range u {
		for at := 0; at < len(f.content); at += SectorBytes {
			if rng.IntN(4) < keep {
				copy(file[f.at+int64(at):], f.content[at:min(at+SectorBytes, len(f.content))])
			}
		}
	}
	return file
}

// File is the same type as storage's walFile.
type File = interface {
	WriteAt(content []byte, at int64) (int, error)
	Sync() error
	Close() error
}

// A WAL is the write-ahead log file of a Disk.
type WAL struct{ *Disk }

// SetLogFormat tells the disk how to find log entries in what is written: the index of the WAL
// marker, which is no entry, and a function that returns the entries of a WAL record.
func (d *Disk) SetLogFormat(markerIndex uint64, decodeRecord func([]byte) []*raft.Log) {
	d.Inspect(func(i *Image) { i.markerIndex, i.decodeRecord = markerIndex, decodeRecord })
}

// WriteAt implements File.
func (w WAL) WriteAt(content []byte, at int64) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.isCrashed():
		return 0, ErrCrashed
	case w.Image.WAL == nil:
		return 0, fmt.Errorf("write journal in memory: %w", fs.ErrNotExist)
	case at < 0 || at+int64(len(content)) > int64(len(w.Image.WAL)):
		return 0, fmt.Errorf("write journal in memory: %d bytes at %d are beyond its end", len(content), at)
	}
	w.wal = append(w.wal, walWrite{slices.Clone(content), at})
	return len(content), nil
}

// Sync implements File.
func (w WAL) Sync() error {
	w.mu.Lock()
	written := slices.Clone(w.wal)
	w.mu.Unlock()
	return w.write(func(i *Image) {
		written.apply(i.WAL)
		for _, f := range written {
			i.observeDurableRecord(f)
		}
		w.wal = w.wal[len(written):]
	})
}

// observeDurableRecord reports the entries of a write to the journal that has become durable.
func (i *Image) observeDurableRecord(f walWrite) {
	if i.decodeRecord == nil {
		return
	}
	if logs := i.decodeRecord(f.content); len(logs) > 0 {
		i.tail = f
		i.notifyStored(logs)
	}
}

// Close implements File.
func (w WAL) Close() error { return nil }

// ReadWAL returns the write-ahead log, or nil if there is none.
func (d *Disk) ReadWAL() (content []byte, err error) {
	d.Inspect(func(i *Image) { content = slices.Clone(i.WAL) })
	return content, nil
}

// CreateWAL creates a zero-filled write-ahead log.
func (d *Disk) CreateWAL(size int64) (File, error) {
	return WAL{d}, d.write(func(i *Image) { i.WAL, i.tail, d.wal = make([]byte, size), walWrite{}, nil })
}

// RemoveWAL deletes the write-ahead log.
func (d *Disk) RemoveWAL() error {
	return d.write(func(i *Image) { i.WAL, i.tail, d.wal = nil, walWrite{}, nil })
}
