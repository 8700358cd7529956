package storage

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

// copyAsIfKilled copies the data directory of a running node, which is what the node would leave if it were
// killed now.
func copyAsIfKilled(t *testing.T, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "data")
	must(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

// TestWALOnRealDisk checks that the WAL file exists while the directory is open, is accessible only to its
// owner, and holds what a killed node acknowledged.
func TestWALOnRealDisk(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "groups", "0", walFileName)
	d := openTestDisk(t, dir, "n1")
	must(t, d.Logs().StoreLogs(makeEntries(1, 9, 1, "early")))
	must(t, d.Logs().DeleteRange(8, 9))
	must(t, d.Logs().StoreLogs(makeEntries(8, 12, 2, "late")))
	info, err := os.Stat(path)
	must(t, err)
	if info.Mode() != fileMode || info.Size() != WALBytes {
		t.Errorf("the journal has mode %s and %d bytes", info.Mode(), info.Size())
	}
	const want = "1/1 2/1 3/1 4/1 5/1 6/1 7/1 8/2 9/2 10/2 11/2 12/2"
	if got := formatLog(t, openTestDisk(t, copyAsIfKilled(t, dir), "n1").Logs()); got != want {
		t.Errorf("a killed node has %s, want %s", got, want)
	}
	must(t, d.Close())
	if exists(path) {
		t.Error("the journal is still there after a stop in good order")
	}
	bolt, err := openBolt(filepath.Join(dir, "groups", "0", "raft.db"))
	must(t, err)
	if got := formatLog(t, bolt); got != want {
		t.Errorf("bolt alone has %s, want %s", got, want)
	}
	must(t, bolt.Close())
}

// writeUnflushedWAL writes entries 1 to 4 to the WAL only, one record each.
func writeUnflushedWAL(t *testing.T, group string) {
	t.Helper()
	bolt, err := openBolt(filepath.Join(group, "raft.db"))
	must(t, err)
	file, err := walPath(filepath.Join(group, walFileName)).CreateWAL(WALBytes)
	must(t, err)
	r, err := newWALRing(file, WALBytes/walPageBytes)
	must(t, err)
	must(t, r.startGeneration(logEnd{}))
	must(t, putWALMarker(bolt, walMarker{generation: r.generation, pages: r.pages}))
	for i := range uint64(4) {
		must(t, r.appendEntries(makeEntries(i+1, i+1, 1, "entry"), 0))
	}
	must(t, errors.Join(file.Close(), bolt.Close()))
}

// TestDamagedWAL checks that damage that a crash can cause is repaired, and other damage is rejected with advice.
func TestDamagedWAL(t *testing.T) {
	dir := t.TempDir()
	must(t, openTestDisk(t, dir, "n1").Close())
	writeUnflushedWAL(t, filepath.Join(dir, "groups", "0"))
	flip := func(page int) func([]byte) []byte {
		return func(b []byte) []byte {
			b[page*walPageBytes+recordHeader] ^= 1
			return b
		}
	}
	for name, c := range map[string]struct {
		damage func([]byte) []byte
		want   string
		err    error
	}{
		"the last record is half there": {flip(4), "1/1 2/1 3/1", nil},
		"a record before it is damaged": {flip(2), "record 2 of its journal is damaged, and 4 comes after it", ErrCorrupt},
		"the file is cut off":           {func(b []byte) []byte { return b[:len(b)/2] }, "its journal has 4194304 bytes, not 8388608", ErrCorrupt},
		"all of the log is zeroed":      {func(b []byte) []byte { return make([]byte, len(b)) }, "none of its records can be read", ErrCorrupt},
		"the file is gone":              {nil, "put the file back", ErrNoWAL},
	} {
		t.Run(name, func(t *testing.T) {
			left := copyAsIfKilled(t, dir)
			path := filepath.Join(left, "groups", "0", walFileName)
			content, err := os.ReadFile(path)
			must(t, err)
			must(t, os.Remove(path))
			if c.damage != nil {
				must(t, os.WriteFile(path, c.damage(content), fileMode))
			}
			for range 2 { // a rejection changes nothing
				again, err := Open(left, Options{NodeID: "n1"})
				if c.err != nil {
					if !errors.Is(err, c.err) || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), left) {
						t.Fatalf("it says %v, want %q", err, c.want)
					}
					continue
				}
				must(t, err)
				if got := formatLog(t, again.Logs()); got != c.want {
					t.Errorf("the log is %s, want %s", got, c.want)
				}
				must(t, again.Close())
			}
		})
	}
}

// TestNewerWALFormatIsRejected covers a WAL that a later version wrote in another format.
func TestNewerWALFormatIsRejected(t *testing.T) {
	mem := memdisk.New(1)
	must(t, putWALMarker(mem.Logs(), walMarker{}))
	newer := mem.Image.Entries[0]
	newer.Extensions[0]++
	newer.Data = walMarkerData(newer.Extensions)
	if _, err := OpenMem(mem, Options{NodeID: "n1"}); !errors.Is(err, ErrOtherNode) {
		t.Fatalf("a log without a node: %v", err)
	}
	must(t, mem.WriteFile(nodeIDFile, "n1"))
	if _, err := OpenMem(mem, Options{NodeID: "n1"}); !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "start the version that ran last") {
		t.Fatalf("a newer journal: %v", err)
	}
}

// fullWALStorage has no room for a WAL.
type fullWALStorage struct{ walStorage }

func (fullWALStorage) CreateWAL(int64) (walFile, error) {
	return nil, &os.PathError{Op: "write", Path: walFileName, Err: syscall.ENOSPC}
}

func TestNoSpaceForWAL(t *testing.T) {
	mem := memdisk.New(1)
	var log bytes.Buffer
	wal, err := openWAL(mem.Logs(), fullWALStorage{mem}, memWALBytes, openSuspectedTailLoss(mem), hclog.New(&hclog.LoggerOptions{Output: &log}))
	must(t, err)
	if wal != nil || !strings.Contains(log.String(), "no disk space for the write-ahead log") {
		t.Fatalf("journal %v, log %q", wal, log.String())
	}
	stores, _ := decorateStoresWithWAL(rawStores(mem), wal, Options{})
	must(t, stores.Logs.StoreLogs(makeEntries(1, 2, 1, "")))
	must(t, wal.Close())
	if got := describeCrashedLog(t, mem); got != "1/1 2/1 no mark" {
		t.Errorf("bolt has %s", got)
	}
}

// gatedBolt accepts entries only when its gate lets them through.
type gatedBolt struct {
	raft.LogStore
	gate chan error
}

func (s gatedBolt) StoreLogs(logs []*raft.Log) error {
	if logs[0].Index != markerIndex {
		if err := <-s.gate; err != nil {
			return err
		}
	}
	return s.LogStore.StoreLogs(logs)
}

func (s gatedBolt) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// newWALOnGatedBolt returns a guarded log on a WAL whose bolt store is blocked.
func newWALOnGatedBolt(t *testing.T, size int64) (logs raft.LogStore, wal *WAL, gate chan error, fatal chan error) {
	t.Helper()
	mem := memdisk.New(1)
	gate, fatal = make(chan error), make(chan error, 2)
	wal, err := newWAL(gatedBolt{mem.Logs(), gate}, mem, size)
	must(t, err)
	stores, _ := decorateStoresWithWAL(rawStores(mem), wal, Options{Fatal: func(err error) { fatal <- err }})
	return stores.Logs, wal, gate, fatal
}

// TestWALBacklogIsBounded checks that writers block when bolt is too far behind, in bytes or in entries, and
// resume when it makes progress.
func TestWALBacklogIsBounded(t *testing.T) {
	for name, c := range map[string]struct {
		size   int64
		each   uint64 // entries per call
		most   int    // calls that do not block
		length int    // size of an entry
	}{
		"bytes":   {memWALBytes, 1, 16, 3*walPageBytes + 1},
		"entries": {WALBytes, maxBacklogEntries / 4, 4, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				logs, wal, gate, _ := newWALOnGatedBolt(t, c.size)
				stored := make(chan int, 100)
				go func() {
					defer close(stored)
					for i := range c.most + 3 {
						first := uint64(i)*c.each + 1
						must(t, logs.StoreLogs(makeEntries(first, first+c.each-1, 1, strings.Repeat("x", c.length))))
						stored <- i
					}
				}()
				synctest.Wait()
				if len(stored) != c.most {
					t.Errorf("%d calls came back while bolt stood still, want %d", len(stored), c.most)
				}
				close(gate)
				for range stored {
				}
				must(t, wal.Close())
			})
		})
	}
}

// TestWALFlushFailureStopsTheNode checks that a background write that fails or hangs stops the node as a
// foreground write would, and that acknowledged entries stay readable and in the WAL.
func TestWALFlushFailureStopsTheNode(t *testing.T) {
	for name, outcome := range map[string]error{"fails": errBroken, "hangs": nil} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				logs, wal, gate, fatal := newWALOnGatedBolt(t, memWALBytes)
				start := time.Now()
				must(t, logs.StoreLogs(makeEntries(1, 3, 1, "kept")))
				if outcome != nil {
					gate <- outcome
				}
				err := <-fatal
				if took := time.Since(start); outcome == nil && took != flushDelay+DefaultOpLimit {
					t.Errorf("reported after %s", took)
				}
				if !strings.Contains(err.Error(), "move log entries") || !errors.Is(err, outcome) && outcome != nil {
					t.Errorf("the node ends for %v", err)
				}
				if err := logs.StoreLogs(makeEntries(4, 4, 1, "")); !errors.Is(err, ErrStopped) {
					t.Errorf("written after the failure: %v", err)
				}
				if got := formatLog(t, logs); got != "1/1 2/1 3/1" {
					t.Errorf("the log reads %s", got)
				}
				must(t, wal.Close())
				close(gate)
				synctest.Wait()
				content, err := wal.files.ReadWAL()
				must(t, err)
				records, err := scanWAL(content, wal.ring.generation).unflushedRecords()
				must(t, err)
				if len(records) != 1 || len(records[0].logs) != 3 {
					t.Errorf("the journal has %v for the next start", records)
				}
			})
		})
	}
}

// TestForgedWALRecordIsIgnored checks that customer data, which is also stored in the WAL, cannot pass for a
// record, because a customer cannot know the generation.
func TestForgedWALRecordIsIgnored(t *testing.T) {
	forged, err := walRecord{generation: newGeneration(), number: 99, logs: makeEntries(1, 1, 1, "forged")}.appendTo(nil)
	must(t, err)
	g := newGeneration()
	page := append(make([]byte, walPageBytes-recordHeader-entryBytes+4), forged...)
	whole, err := walRecord{generation: g, number: 1, logs: []*raft.Log{{Index: 1, Data: page}}}.appendTo(nil)
	must(t, err)
	if !bytes.Equal(whole[walPageBytes:walPageBytes+len(forged)], forged) {
		t.Fatal("the forged record begins no page: this test proves nothing")
	}
	whole[recordHeader] ^= 1 // the real record is torn
	records, err := scanWAL(whole, g).unflushedRecords()
	if err != nil || len(records) > 0 {
		t.Errorf("found %v, %v", records, err)
	}
}

// TestWALFlushesBeforeItIsFull checks that a flush starts before any writer has to block, but not after every
// entry.
func TestWALFlushesBeforeItIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		logs, wal, gate, _ := newWALOnGatedBolt(t, memWALBytes)
		start, calls := time.Now(), uint64(0)
		for moved := false; !moved; {
			calls++
			must(t, logs.StoreLogs(makeEntries(calls, calls, 1, strings.Repeat("x", 3*walPageBytes+1))))
			synctest.Wait()
			select {
			case gate <- nil:
				moved = true
			default:
			}
		}
		if took := time.Since(start); took != 0 || calls != 9 {
			t.Errorf("bolt was written to after %d entries and %s, want 9 at once", calls, took)
		}
		close(gate)
		must(t, wal.Close())
	})
}
