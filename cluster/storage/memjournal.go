package storage

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
)

// memWALBytes is the journal size of a MemDisk. It is small, so that tests exercise
// wraparound and backpressure.
const memWALBytes = 128 * walPageBytes

// sectorBytes is the unit of atomic disk writes.
const sectorBytes = 512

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
		for at := 0; at < len(f.content); at += sectorBytes {
			if rng.IntN(4) < keep {
				copy(file[f.at+int64(at):], f.content[at:min(at+sectorBytes, len(f.content))])
			}
		}
	}
	return file
}

// memWAL implements walStorage and walFile for a MemDisk.
type memWAL struct{ disk *MemDisk }

func (j memWAL) read() (content []byte, err error) {
	j.disk.read(func(i *diskImage) { content = slices.Clone(i.wal) })
	return content, nil
}

func (j memWAL) create(size int64) (walFile, error) {
	return j, j.disk.write(func(i *diskImage) { i.wal, i.tail, j.disk.wal = make([]byte, size), walWrite{}, nil })
}

func (j memWAL) remove() error {
	return j.disk.write(func(i *diskImage) { i.wal, i.tail, j.disk.wal = nil, walWrite{}, nil })
}

// WriteAt implements walFile.
func (j memWAL) WriteAt(content []byte, at int64) (int, error) {
	j.disk.mu.Lock()
	defer j.disk.mu.Unlock()
	switch {
	case j.disk.isCrashed():
		return 0, ErrCrashed
	case j.disk.image.wal == nil:
		return 0, fmt.Errorf("write journal in memory: %w", fs.ErrNotExist)
	case at < 0 || at+int64(len(content)) > int64(len(j.disk.image.wal)):
		return 0, fmt.Errorf("write journal in memory: %d bytes at %d are beyond its end", len(content), at)
	}
	j.disk.wal = append(j.disk.wal, walWrite{slices.Clone(content), at})
	return len(content), nil
}

// Sync implements walFile.
func (j memWAL) Sync() error {
	j.disk.mu.Lock()
	written := slices.Clone(j.disk.wal)
	j.disk.mu.Unlock()
	return j.disk.write(func(i *diskImage) {
		written.apply(i.wal)
		for _, f := range written {
			i.observeDurableRecord(f)
		}
		j.disk.wal = j.disk.wal[len(written):]
	})
}

// observeDurableRecord reports the entries of a write to the journal that has become durable.
func (i *diskImage) observeDurableRecord(f walWrite) {
	var g walGeneration
	copy(g[:], f.content)
	if r, _, ok := readRecord(f.content, g); ok && len(r.logs) > 0 {
		i.tail = f
		i.watcher.notifyStored(r.logs)
	}
}

// Close implements walFile.
func (j memWAL) Close() error { return nil }
