package storage

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/hashicorp/raft"
)

// SnapshotHealth finds and reports damaged snapshots. A snapshot that was found damaged is no
// longer listed, so Raft neither sends nor restores it. It is deleted once it is replaced.
type SnapshotHealth interface {
	// VerifySnapshot reads a whole snapshot, and returns ErrCorrupt if it is damaged.
	VerifySnapshot(id string) error
	// RejectSnapshot marks a snapshot as damaged whose content cannot be restored.
	RejectSnapshot(id string)
	// DamagedSnapshot returns the id of the newest snapshot if it is known to be damaged, or "".
	DamagedSnapshot() string
}

// checksummedSnapshots verifies snapshots against their checksums whenever they are listed or read.
type checksummedSnapshots struct {
	raw       raft.SnapshotStore
	checksums *snapshotChecksums
	dir       string // of the snapshots; "" in memory

	mu      sync.Mutex
	newest  string // id, damaged or not
	damaged map[string]bool
}

func newChecksummedSnapshots(raw raft.SnapshotStore, dir string, stable raft.StableStore) (*checksummedSnapshots, error) {
	sums, err := openSnapshotChecksums(stable)
	if err != nil {
		return nil, err
	}
	return &checksummedSnapshots{raw: raw, checksums: sums, dir: dir, damaged: map[string]bool{}}, nil
}

// verifyAtStartup is called once, while the disk is opened. It returns the index of the newest snapshot
// that is intact, and that of the newest one of all; 0 means none.
func (s *checksummedSnapshots) verifyAtStartup() (intact, newest uint64, err error) {
	list, err := s.raw.List()
	if err != nil {
		return 0, 0, fmt.Errorf("list snapshots: %w", err)
	}
	var listed []string
	for _, m := range slices.Backward(list) {
		listed = append(listed, m.ID)
	}
	ids := listed
	if s.dir != "" { // the store does not list a snapshot whose meta.json cannot be parsed
		if ids, err = snapshotNames(s.dir); err != nil {
			return 0, 0, err
		}
	}
	for _, id := range ids {
		if _, index, ok := parseSnapshotID(id); ok {
			s.damaged[id] = !slices.Contains(listed, id)
			if index >= newest {
				s.newest, newest = id, index
			}
		}
	}
	for _, m := range list {
		switch sum, err := s.computeChecksum(m.ID); {
		case errors.Is(err, ErrCorrupt):
		case err == nil && len(s.checksums.forID(m.ID)) == 0: // of an older release: protect it from now on
			return m.Index, newest, s.checksums.add(sum)
		default:
			return m.Index, newest, err
		}
	}
	return 0, newest, nil
}

func snapshotNames(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list snapshots: %w", err)
	}
	for _, e := range entries {
		if e.IsDir() && !strings.HasSuffix(e.Name(), ".tmp") {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

// List implements raft.SnapshotStore. It leaves out damaged snapshots.
func (s *checksummedSnapshots) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	newest := s.newest
	s.mu.Unlock()
	list, err := s.raw.List()
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if newest != "" && !slices.ContainsFunc(list, func(m *raft.SnapshotMeta) bool { return m.ID == newest }) {
		s.damaged[newest] = true
	}
	return slices.DeleteFunc(list, func(m *raft.SnapshotMeta) bool {
		if !s.checksums.matchesMeta(m.ID, m) {
			s.damaged[m.ID] = true
		}
		return s.damaged[m.ID]
	}), nil
}

// Open implements raft.SnapshotStore.
func (s *checksummedSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	source, err := s.open(id)
	if err != nil {
		return nil, nil, err
	}
	return source.meta, source, nil
}

func (s *checksummedSnapshots) open(id string) (*checksummedSource, error) {
	meta, content, err := s.raw.Open(id)
	switch {
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE), errors.Is(err, os.ErrPermission):
		return nil, fmt.Errorf("open snapshot %s: %w", id, err) // says nothing about its content
	case err != nil:
		return nil, s.markDamaged(id, err)
	case !s.checksums.matchesMeta(id, meta):
		return nil, errors.Join(s.markDamaged(id, errors.New("its metadata fails its checksum")), content.Close())
	}
	return &checksummedSource{ReadCloser: content, store: s, meta: meta}, nil
}

func (s *checksummedSnapshots) computeChecksum(id string) (snapshotChecksum, error) {
	source, err := s.open(id)
	if err != nil {
		return snapshotChecksum{}, err
	}
	_, err = io.Copy(io.Discard, source)
	return source.sum(), errors.Join(err, source.Close())
}

func (s *checksummedSnapshots) markDamaged(id string, why error) error {
	s.RejectSnapshot(id)
	return damagedSnapshotError{fmt.Errorf("snapshot %s is damaged: %w", id, why)}
}

// A damagedSnapshotError is an ErrCorrupt without its advice: a running node replaces the snapshot.
type damagedSnapshotError struct{ error }

func (damagedSnapshotError) Is(target error) bool { return target == ErrCorrupt }

// VerifySnapshot implements SnapshotHealth.
func (s *checksummedSnapshots) VerifySnapshot(id string) error {
	_, err := s.computeChecksum(id)
	return err
}

// RejectSnapshot implements SnapshotHealth.
func (s *checksummedSnapshots) RejectSnapshot(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.damaged[id] = true
}

// DamagedSnapshot implements SnapshotHealth.
func (s *checksummedSnapshots) DamagedSnapshot() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.damaged[s.newest] {
		return s.newest
	}
	return ""
}

// Create implements raft.SnapshotStore.
func (s *checksummedSnapshots) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.raw.Create(version, index, term, configuration, configurationIndex, trans)
	if err != nil {
		return nil, err
	}
	meta := raft.SnapshotMeta{Index: index, Term: term, Configuration: configuration.Clone(), ConfigurationIndex: configurationIndex}
	return &checksummedSink{SnapshotSink: sink, store: s, meta: meta}, nil
}

// recordStored notes a new snapshot, and deletes the damaged ones that it replaces. The store would
// keep them in place of intact ones, or for ever.
func (s *checksummedSnapshots) recordStored(id string, index uint64) error {
	s.mu.Lock()
	delete(s.damaged, id)
	if _, newest, _ := parseSnapshotID(s.newest); index >= newest {
		s.newest = id
	}
	s.mu.Unlock()
	if s.dir == "" {
		return nil
	}
	names, err := snapshotNames(s.dir)
	for _, name := range names {
		s.mu.Lock()
		damaged := s.damaged[name]
		s.mu.Unlock()
		if _, at, _ := parseSnapshotID(name); damaged && at <= index {
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, name)))
		}
	}
	return err
}

type checksummedSink struct {
	raft.SnapshotSink
	store *checksummedSnapshots
	meta  raft.SnapshotMeta
	data  uint32
	done  bool
}

// Write implements io.Writer.
func (s *checksummedSink) Write(p []byte) (int, error) {
	n, err := s.SnapshotSink.Write(p)
	s.data = crc32.Update(s.data, castagnoli, p[:n])
	s.meta.Size += int64(n)
	return n, err
}

// Cancel implements raft.SnapshotSink.
func (s *checksummedSink) Cancel() error {
	s.done = true
	return s.SnapshotSink.Cancel()
}

// Close stores the checksum first, so that no crash leaves the snapshot without one.
func (s *checksummedSink) Close() error {
	if s.done {
		return nil
	}
	s.done = true
	if err := s.store.checksums.add(snapshotChecksum{s.ID(), metaChecksum(&s.meta), s.data}); err != nil {
		return errors.Join(err, s.SnapshotSink.Cancel())
	}
	if err := s.SnapshotSink.Close(); err != nil {
		return err
	}
	return s.store.recordStored(s.ID(), s.meta.Index)
}

type checksummedSource struct {
	io.ReadCloser
	store *checksummedSnapshots
	meta  *raft.SnapshotMeta
	size  int64 // read so far
	data  uint32
}

func (s *checksummedSource) sum() snapshotChecksum {
	return snapshotChecksum{s.meta.ID, metaChecksum(s.meta), s.data}
}

// Read withholds the last bytes of a damaged snapshot, so that no follower receives all of it.
func (s *checksummedSource) Read(p []byte) (int, error) {
	n, err := s.ReadCloser.Read(p)
	s.data = crc32.Update(s.data, castagnoli, p[:n])
	s.size += int64(n)
	switch {
	case errors.Is(err, os.ErrClosed), err == nil && s.size < s.meta.Size:
		return n, err
	case err != nil && !errors.Is(err, io.EOF):
		return 0, s.store.markDamaged(s.meta.ID, err)
	}
	if sums := s.store.checksums.forID(s.meta.ID); s.size != s.meta.Size || len(sums) > 0 && !slices.Contains(sums, s.sum()) {
		return 0, s.store.markDamaged(s.meta.ID, errors.New("its content fails its checksum"))
	}
	return n, err
}
