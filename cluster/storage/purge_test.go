package storage

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/scripts/tier"
)

const plantedName = "Zyxwvut"

// fillForPurge leaves the planted name in a snapshot at 10 and in entries up to 20, and takes
// snapshots without the name at 20 and 30.
func fillForPurge(t *testing.T, d *Disk, repeat int) {
	t.Helper()
	for _, part := range []struct {
		last       uint64
		data, snap string
	}{{10, plantedName, plantedName}, {20, plantedName, "state"}, {30, "kept", "state"}} {
		for index := part.last - 9; index <= part.last; index++ {
			must(t, d.Logs().StoreLog(purgeEntry(index, strings.Repeat(part.data, repeat))))
		}
		sink, err := d.Snapshots().Create(1, part.last, 1, raft.Configuration{}, 0, nil0)
		must(t, err)
		_, err = sink.Write([]byte(part.snap))
		must(t, errors.Join(err, sink.Close()))
	}
}

func purgeEntry(index uint64, data string) *raft.Log {
	return &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: []byte(data)}
}

// wantLogContinuesSnapshots checks that the log continues every snapshot up to last, and that a fallback is left.
func wantLogContinuesSnapshots(t *testing.T, d *Disk, last uint64) {
	t.Helper()
	list, err := d.Snapshots().List()
	if err != nil || len(list) < 2 {
		t.Fatalf("%d snapshots, %v", len(list), err)
	}
	for _, s := range list {
		must(t, errors.Join(d.VerifySnapshot(s.ID), checkLogContinuity(d.Logs(), s.Index, last)))
	}
}

func filesWithName(t *testing.T, dir string) (names []string) {
	t.Helper()
	must(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte(plantedName)) {
			names = append(names, e.Name())
		}
		return err
	}))
	return names
}

// The log is written and read during the purge, so bbolt reuses free pages while they are wiped.
func TestPurgeWipesEveryFile(t *testing.T) {
	dir := t.TempDir()
	d := openTestDisk(t, dir, "n1")
	fillForPurge(t, d, 50_000) // several chunks
	must(t, d.Purger.wal.backlog.flushAll())
	if got := strings.Join(filesWithName(t, groupDir(dir)), " "); got != "journal raft.db state.bin" {
		t.Fatalf("before the purge the name is in %q", got)
	}
	last, done := uint64(30), make(chan struct{})
	var busy sync.WaitGroup
	busy.Go(func() {
		for running := true; running; last++ {
			err := errors.Join(d.Logs().StoreLog(purgeEntry(last+1, strings.Repeat("new", 3000))),
				d.Purger.wal.backlog.flushAll(), d.Logs().GetLog(25, new(raft.Log)))
			select {
			case <-done:
				running = false
			default:
			}
			if err != nil {
				t.Error(err)
				return
			}
		}
	})
	err := d.Purger.Purge(t.Context(), 20)
	close(done)
	busy.Wait()
	must(t, errors.Join(err, d.Purger.wal.backlog.flushAll()))
	if names := filesWithName(t, groupDir(dir)); names != nil {
		t.Errorf("after the purge the name is in %v", names)
	}
	again := openTestDisk(t, copyAsIfKilled(t, dir), "n1")
	wantLogContinuesSnapshots(t, again, last)
	if reason := again.TailDoubt(); reason != "" {
		t.Errorf("the wiped journal is doubted: %s", reason)
	}
}

// Every write takes a millisecond, and the power fails in the middle of each in turn.
func TestPurgeSurvivesCrashAtEveryStep(t *testing.T) {
	for _, seed := range tier.Seeds(8) {
		for step, finished := 0, false; !finished; step++ {
			synctest.Test(t, func(t *testing.T) {
				mem := memdisk.New(seed)
				d, err := OpenMem(mem, Options{NodeID: "n1"})
				must(t, err)
				fillForPurge(t, d, 100)
				mem.SetWriteDelay(time.Millisecond)
				result := make(chan error)
				go func() { result <- d.Purger.Purge(t.Context(), 20) }()
				time.Sleep(time.Duration(step)*time.Millisecond + time.Millisecond/2) //nolint:forbidigo // fake time picks the write that fails
				left := mem.Crash()
				finished = <-result == nil
				_ = d.Close()           // it has crashed
				time.Sleep(time.Second) //nolint:forbidigo // fake time lets the journal's timer end

				again := openMem(t, left)
				wantLogContinuesSnapshots(t, again, 30)
				must(t, again.Purger.Purge(t.Context(), 20))
				wantLogContinuesSnapshots(t, again, 30)
				if first, _ := again.Logs().FirstIndex(); first != 21 || bytes.Contains(left.Image.WAL, []byte(plantedName)) {
					t.Errorf("seed %d, step %d: the repeated purge left the log from %d on, or the journal", seed, step, first)
				}
			})
		}
	}
}

func TestDamagedPurgeMarkIsDue(t *testing.T) {
	dir := t.TempDir()
	p := openTestDisk(t, dir, "n1").Purger
	if _, found := p.Mark(); found {
		t.Error("a new disk has a mark")
	}
	want := PurgeWatermark{12, 34}
	must(t, p.SetWatermark(want))
	if got, found := p.Mark(); got != want || !found {
		t.Errorf("the mark is %v, %v", got, found)
	}
	for _, text := range []string{"", "x", "9" + want.text()} {
		must(t, os.WriteFile(filepath.Join(groupDir(dir), purgeMarkFile), []byte(text), fileMode))
		if got, found := p.Mark(); got != (PurgeWatermark{}) || !found {
			t.Errorf("%q reads as %v, %v", text, got, found)
		}
	}
}
