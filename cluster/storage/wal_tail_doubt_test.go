package storage

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/scripts/tier"
)

// crashAfterManyWrites writes records of many sizes, some of them all zeros, through several laps and
// generations, and kills the node. It returns the disk, the WAL as it was before the last record, the offsets
// of that record, and the last index.
func crashAfterManyWrites(t *testing.T, seed uint64) (left *memdisk.Disk, before []byte, from, to int, last uint64) {
	t.Helper()
	rng, mem := rand.New(rand.NewPCG(seed, 0)), memdisk.New(seed)
	d, err := OpenMem(mem, Options{NodeID: "n1"})
	must(t, err)
	store := func(size int, content byte) {
		last++
		must(t, d.Logs().StoreLog(&raft.Log{Index: last, Term: 1, Data: bytes.Repeat([]byte{content}, size)}))
	}
	for range rng.IntN(120) {
		store([]int{10, walPageBytes - 130 + rng.IntN(60), rng.IntN(60000)}[rng.IntN(3)], []byte{0, filler, 'x'}[rng.IntN(3)])
		if rng.IntN(40) == 0 {
			must(t, d.Logs().DeleteRange(last, last))
			last--
		}
	}
	before, err = mem.ReadWAL()
	must(t, err)
	store([]int{10, 9000}[rng.IntN(2)], 'y')
	left = mem.Crash()
	_ = d.Close() // reports the crash
	s := scanFirstGeneration(left.Image.WAL)
	to = (s.next+len(before)-1)%len(before) + 1
	return left, before, to - int(recordPageCount(s.lastRecord().logs))*walPageBytes, to, last
}

// TestDamagedWALTailRaisesDoubt tries every kind of damage to the last record. A kill alone raises no doubt.
func TestDamagedWALTailRaisesDoubt(t *testing.T) {
	tier.Require(t, tier.CI)
	flip := func(at int) func(_, _ []byte) { return func(record, _ []byte) { record[at] ^= 4 } }
	for name, damage := range map[string]func(record, old []byte){
		"none":                nil,
		"generation":          flip(3),
		"number":              flip(23),
		"settled":             flip(31),
		"length":              flip(32),
		"checksum":            flip(checksumAt),
		"entry":               flip(recordHeader + entryBytes),
		"first sector zeroed": func(record, _ []byte) { copy(record, make([]byte, memdisk.SectorBytes)) },
		"first sector lost":   func(record, old []byte) { copy(record, old[:memdisk.SectorBytes]) },
		"all but one sector":  func(record, old []byte) { copy(record, old[:len(old)-memdisk.SectorBytes]) },
		"record zeroed":       func(record, _ []byte) { copy(record, make([]byte, len(record))) },
		"record overwritten":  func(record, _ []byte) { copy(record, bytes.Repeat([]byte("?"), len(record))) },
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(15) {
				synctest.Test(t, func(t *testing.T) {
					mem, before, from, to, want := crashAfterManyWrites(t, tier.Seed()+seed)
					if damage != nil {
						damage(mem.Image.WAL[from:to], before[from:to])
					}
					if bytes.Equal(mem.Image.WAL, before) {
						return // zeros replaced zeros: no disk can tell that from a record never written
					}
					if name == "record zeroed" && from > 0 && bytes.Equal(before[from:][:walPageBytes], make([]byte, walPageBytes)) {
						return // the format cannot tell either: see lostTailReason
					}
					d := openMem(t, mem)
					last, err := d.Logs().LastIndex()
					must(t, err)
					if (d.TailDoubt() != "") != (damage != nil) || damage == nil && last != want || last < want-1 {
						t.Errorf("seed %d: doubt is %q, and the log ends at %d of %d", seed, d.TailDoubt(), last, want)
					}
				})
			}
		})
	}
}

// TestTailDoubtLastsUntilCleared checks that a WAL of zeros raises a doubt, which survives restarts.
func TestTailDoubtLastsUntilCleared(t *testing.T) {
	dir := t.TempDir()
	d := openTestDisk(t, dir, "n1")
	must(t, errors.Join(d.Logs().StoreLogs(makeEntries(1, 3, 1, "x")), d.Close()))
	openTestDisk(t, dir, "n1")
	dir = copyAsIfKilled(t, dir)
	file, err := walPath(groupDir(dir) + "/" + walFileName).CreateWAL(WALBytes)
	must(t, errors.Join(err, file.Close()))
	for restart, want := range []bool{true, true, false} {
		var log bytes.Buffer
		d, err := Open(dir, Options{NodeID: "n1", Logger: hclog.New(&hclog.LoggerOptions{Output: &log, Level: hclog.Warn})})
		must(t, err)
		if (d.TailDoubt() != "") != want || strings.Contains(log.String(), "journal") != want {
			t.Errorf("start %d: doubt is %q, and the log says %q", restart, d.TailDoubt(), log.String())
		}
		if restart == 1 {
			must(t, errors.Join(d.ClearTailDoubt(), d.ClearTailDoubt()))
		}
		must(t, d.Close())
	}
}

// TestTailDoubtIsRecordedBeforeReplay checks that the evidence stays if the doubt cannot be recorded.
func TestTailDoubtIsRecordedBeforeReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem, _, from, _, _ := crashAfterManyWrites(t, 1)
		mem.Image.WAL[from] ^= 1
		evidence := slices.Clone(mem.Image.WAL)
		if _, err := replayWAL(mem.Logs(), mem, func(string) error { return errBroken }); !errors.Is(err, errBroken) {
			t.Fatalf("replay returned %v", err)
		}
		if !bytes.Equal(evidence, mem.Image.WAL) || openMem(t, mem).TailDoubt() == "" {
			t.Error("the next start has no doubt")
		}
	})
}

// TestWALOfAnOlderRelease checks that such a WAL (zeros as filler, no trailers, no first record) raises no
// doubt unless a record is damaged.
func TestWALOfAnOlderRelease(t *testing.T) {
	for name, c := range map[string]struct {
		records, flip int // flip: an offset in the last record, or 0
		want          string
	}{
		"empty":              {0, 0, ""},
		"intact":             {2, 0, "1/1 2/1"},
		"damaged generation": {2, 5, "1/1"},
		"damaged entry":      {2, recordHeader + 9, "1/1"},
	} {
		mem, g := memdisk.New(1), newGeneration()
		must(t, errors.Join(mem.WriteFile(nodeIDFile, "n1"), putWALMarker(mem.Logs(), walMarker{generation: g, pages: memWALBytes / walPageBytes})))
		mem.Image.Entries[0].Data, mem.Image.WAL = []byte(markerText), make([]byte, memWALBytes)
		for i := range uint64(c.records) {
			page, err := walRecord{generation: g, number: i + 1, logs: makeEntries(i+1, i+1, 1, "x")}.appendTo(nil)
			must(t, err)
			copy(mem.Image.WAL[i*walPageBytes:], page[:walPageBytes-trailerBytes])
		}
		if c.flip > 0 {
			mem.Image.WAL[walPageBytes+c.flip] ^= 1
		}
		d := openMem(t, mem)
		if got := formatLog(t, d.Logs()); got != c.want || (d.TailDoubt() != "") != (c.flip > 0) {
			t.Errorf("%s: the log is %q, and doubt is %q", name, got, d.TailDoubt())
		}
	}
}
