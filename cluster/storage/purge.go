package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// A PurgeWatermark says how far a disk is purged: it holds nothing that had been deleted from the state
// at Index, whose cluster time is AtMs. Index 0 means that there was no purge yet, and AtMs is
// then when the node began to count towards the first one.
type PurgeWatermark struct {
	Index uint64 `cbor:"1,keyasint,omitempty"`
	AtMs  int64  `cbor:"2,keyasint,omitempty"`
}

const purgeMarkFile = "purged"

func (m PurgeWatermark) text() string {
	text := fmt.Sprintf("%d %d", m.Index, m.AtMs)
	return fmt.Sprintf("%s %08x", text, crc32.Checksum([]byte(text), castagnoli))
}

// A Purger removes deleted data from the files of a disk. One goroutine uses it at a time.
type Purger struct {
	files  metadataFiles
	guard  *FailStopGuard
	stores Stores
	wal    *WAL          // nil: there is none
	bolt   *wipeableBolt // nil in memory

	dropSnapshots func(before uint64) error
}

// Mark returns the stored mark, if there is one. A damaged mark reads as the zero mark, so the
// next purge is due at once and replaces it.
func (p *Purger) Mark() (m PurgeWatermark, found bool) {
	text, err := p.files.ReadFile(purgeMarkFile)
	if err == nil && text == "" {
		return PurgeWatermark{}, false
	}
	if _, err := fmt.Sscanf(text, "%d %d", &m.Index, &m.AtMs); err != nil || m.text() != text {
		return PurgeWatermark{}, true
	}
	return m, true
}

// SetWatermark stores a mark durably.
func (p *Purger) SetWatermark(m PurgeWatermark) error {
	return p.files.WriteFile(purgeMarkFile, m.text())
}

// Purge deletes the snapshots before index and the log through index, and overwrites what the
// journal and raft.db still hold of deleted entries. The caller has verified the snapshot at index
// and a newer one.
//
// Invariant: the log continues every snapshot on the disk at every moment, because snapshots go
// first. A purge that a crash has interrupted can simply be repeated.
func (p *Purger) Purge(ctx context.Context, index uint64) error {
	if err := p.guard.write("delete snapshots", func() error { return p.dropSnapshots(index) }); err != nil {
		return err
	}
	if err := DeleteUpTo(p.stores.Logs, index); err != nil {
		return err
	}
	if p.wal != nil {
		if err := p.guard.write("wipe journal", func() error { return p.wal.wipe() }); err != nil {
			return err
		}
	}
	if p.bolt == nil {
		return nil
	}
	return p.bolt.wipeFreePages(ctx, p.guard)
}

// dropSnapshotsIn deletes the snapshots before an index, damaged ones included. Each is first
// renamed like an unfinished one, so that no crash leaves half a snapshot under its own name.
func dropSnapshotsIn(dir string, before uint64) error {
	names, err := snapshotNames(dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		if _, index, ok := parseSnapshotID(name); !ok || index >= before {
			continue
		}
		path := filepath.Join(dir, name)
		if err := os.Rename(path, path+".tmp"); err != nil && !errors.Is(err, fs.ErrNotExist) { // Raft deletes old ones too
			return err
		}
		if err := errors.Join(atomicfile.SyncDir(dir), os.RemoveAll(path+".tmp")); err != nil {
			return err
		}
	}
	return atomicfile.SyncDir(dir)
}

// wipe overwrites all records of the journal, once bolt has their entries.
func (j *WAL) wipe() error {
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	return j.withWALFlushed(func() error {
		// A start verifies the newest record of the generation at the front of the file. A
		// half-wiped generation could end with a record whose entry the log no longer has.
		r := j.ring
		if err := r.startGeneration(r.end); err != nil {
			return err
		}
		rest := bytes.Repeat([]byte{filler}, int(r.pages-r.next)*walPageBytes)
		if _, err := r.file.WriteAt(rest, r.next*walPageBytes); err != nil {
			return fmt.Errorf("write journal: %w", err)
		}
		sum := crc32.Checksum(rest[:walPageBytes], castagnoli)
		for page := r.next; page < r.pages; page++ {
			r.sums[page] = sum
		}
		return r.file.Sync()
	})
}
