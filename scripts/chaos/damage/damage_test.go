package damage

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/scripts/tier"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestCorruptionHitsLiveBytes runs against the server's own files, so it fails when their layout changes.
func TestCorruptionHitsLiveBytes(t *testing.T) {
	data := t.TempDir()
	disk, err := storage.Open(data, storage.Options{NodeID: "n1"})
	must(t, err)
	for index := range uint64(9) {
		must(t, disk.Logs().StoreLog(&raft.Log{Index: index + 1, Term: 1, Data: fmt.Appendf(nil, "entry %d", index+1)}))
	}
	group := filepath.Join(data, "groups", "0")
	journal, err := os.ReadFile(filepath.Join(group, WAL))
	must(t, err)
	must(t, disk.Close())

	records := lastWALRecords(journal, 2)
	for i, want := range []string{"entry 9", "entry 8"} {
		if len(records) != 2 || !bytes.Contains(journal[records[i].from:records[i].to], []byte(want)) {
			t.Errorf("record %d of %v does not hold %q", i, records, want)
		}
	}
	path := filepath.Join(group, Log)
	before, err := os.ReadFile(path)
	must(t, err)
	pages, err := usedPages(path, before)
	must(t, err)
	if !slices.ContainsFunc(pages, func(s byteRange) bool { return bytes.Contains(before[s.from:s.to], []byte("entry 9")) }) {
		t.Errorf("none of the pages %v holds the last entry", pages)
	}
	for seed := range uint64(20) {
		must(t, os.WriteFile(path, before, 0o600))
		file, what, err := CorruptFirstExisting(data, []string{Snapshot, Log}, rand.New(rand.NewPCG(tier.Seed()+seed, 0)))
		must(t, err)
		after, err := os.ReadFile(path)
		must(t, err)
		hit := slices.ContainsFunc(pages, func(s byteRange) bool { return !bytes.Equal(before[s.from:s.to], after[s.from:s.to]) })
		if file != Log || len(after) != len(before) || !hit {
			t.Errorf("seed %d: %s in %s changed no live byte", seed, what, file)
		}
	}
}
