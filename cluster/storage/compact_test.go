package storage

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// recordedDeletes records the range of each deletion.
type recordedDeletes struct {
	raft.LogStore
	ranges [][2]uint64
}

func (r *recordedDeletes) DeleteRange(first, last uint64) error {
	r.ranges = append(r.ranges, [2]uint64{first, last})
	return r.LogStore.DeleteRange(first, last)
}

func TestLongLogIsDeletedInChunks(t *testing.T) {
	disk, err := Open(t.TempDir(), Options{NodeID: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	var entries []*raft.Log
	for index := range uint64(12_000) {
		entries = append(entries, &raft.Log{Index: index + 1, Term: 1, Type: raft.LogNoop})
	}
	if err := disk.Logs().StoreLogs(entries); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		upTo, first uint64
		want        [][2]uint64
	}{
		{11_000, 11_001, [][2]uint64{{1, 5000}, {5001, 10_000}, {10_001, 11_000}}},
		{11_000, 11_001, nil},
		{1 << 40, 0, [][2]uint64{{11_001, 16_000}}}, // a leader's snapshot can be far ahead of the log
	} {
		logs := &recordedDeletes{LogStore: disk.Logs()}
		if err := DeleteUpTo(logs, c.upTo); err != nil {
			t.Fatal(err)
		}
		if first, err := logs.FirstIndex(); err != nil || first != c.first || !slices.Equal(logs.ranges, c.want) {
			t.Errorf("up to %d: deleted %v, want %v; the log starts at %d (%v)", c.upTo, logs.ranges, c.want, first, err)
		}
	}
}
