package storage

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

const (
	keySnapshots = "Snapshots"

	// checksumsRetained is well above SnapshotsRetained: a sum is stored before its snapshot, which
	// a crash may prevent.
	checksumsRetained = 16
)

// A snapshotChecksum binds the id, the metadata and the content of a snapshot to each other.
type snapshotChecksum struct {
	ID   string `json:"id"`
	Meta uint32 `json:"meta"`
	Data uint32 `json:"data"`
}

// snapshotChecksums are the checksums of the latest snapshots. They are kept in the stable store, so
// the snapshot files are the same for every release. Snapshots written by older releases have no
// checksum.
type snapshotChecksums struct {
	stable raft.StableStore
	list   atomic.Pointer[[]snapshotChecksum]
	busy   chan struct{} // held while the list is written
}

func openSnapshotChecksums(stable raft.StableStore) (*snapshotChecksums, error) {
	var list []snapshotChecksum
	switch stored, err := stable.Get([]byte(keySnapshots)); {
	case err == nil:
		if err := json.Unmarshal(stored, &list); err != nil {
			return nil, corruptError("the checksums of the snapshots cannot be read: %w", err)
		}
	case !isNotFound(err):
		return nil, err
	}
	s := &snapshotChecksums{stable: stable, busy: make(chan struct{}, 1)}
	s.list.Store(&list)
	return s, nil
}

// forID returns the sums of an id. A memdisk.Disk gives two snapshots of one index the same id.
func (s *snapshotChecksums) forID(id string) []snapshotChecksum {
	return slices.DeleteFunc(slices.Clone(*s.list.Load()), func(sum snapshotChecksum) bool { return sum.ID != id })
}

func (s *snapshotChecksums) add(sum snapshotChecksum) error {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	list := append(slices.Clone(*s.list.Load()), sum)
	list = list[max(0, len(list)-checksumsRetained):]
	stored, err := json.Marshal(list)
	if err == nil {
		err = s.stable.Set([]byte(keySnapshots), stored)
	}
	if err != nil {
		return fmt.Errorf("store the checksum of snapshot %s: %w", sum.ID, err)
	}
	s.list.Store(&list)
	return nil
}

// matchesMeta reports whether metadata fits the id of its snapshot, and its checksum if it has one.
func (s *snapshotChecksums) matchesMeta(id string, m *raft.SnapshotMeta) bool {
	if term, index, ok := parseSnapshotID(id); !ok || m.ID != id || m.Term != term || m.Index != index || m.Version != raft.SnapshotVersionMax {
		return false
	}
	sums := s.forID(id)
	return len(sums) == 0 || slices.ContainsFunc(sums, func(sum snapshotChecksum) bool { return sum.Meta == metaChecksum(m) })
}

func metaChecksum(m *raft.SnapshotMeta) uint32 {
	b := fmt.Appendf(nil, "%d %d %d %d", m.Index, m.Term, m.Size, m.ConfigurationIndex)
	for _, server := range m.Configuration.Servers {
		b = fmt.Appendf(b, " %d %x %x", int(server.Suffrage), string(server.ID), string(server.Address))
	}
	return crc32.Checksum(b, castagnoli)
}

// parseSnapshotID reads the start of an id, which is "term-index".
func parseSnapshotID(id string) (term, index uint64, ok bool) {
	_, err := fmt.Sscanf(id, "%d-%d", &term, &index)
	return term, index, err == nil
}
