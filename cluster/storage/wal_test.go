package storage

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/scripts/tier"
)

// logModel is the expected content of a log, without a WAL, files or time.
type logModel map[uint64]string

func (p logModel) store(logs []*raft.Log) logModel {
	next := maps.Clone(p)
	for _, l := range logs {
		next[l.Index] = formatEntry(l)
	}
	return next
}

func (p logModel) deleted(first, last uint64) logModel {
	next := maps.Clone(p)
	maps.DeleteFunc(next, func(i uint64, _ string) bool { return first <= i && i <= last })
	return next
}

func (p logModel) bounds() (first, last uint64) {
	indexes := slices.Sorted(maps.Keys(p))
	if len(indexes) == 0 {
		return 0, 0
	}
	return indexes[0], indexes[len(indexes)-1]
}

func formatEntry(l *raft.Log) string {
	return fmt.Sprintf("%d/%d type %d at %d: %d bytes, %x, %x", l.Index, l.Term, l.Type, l.AppendedAt.UnixNano(),
		len(l.Data), crc32.Checksum(l.Data, castagnoli), l.Extensions)
}

// readLogModel reads a whole log and checks its reported first and last index.
func readLogModel(t *testing.T, logs raft.LogStore, upTo uint64) logModel {
	t.Helper()
	found := logModel{}
	for i := range upTo + 2 {
		var l raft.Log
		switch err := logs.GetLog(i, &l); {
		case err == nil:
			found[i] = formatEntry(&l)
		case !errors.Is(err, raft.ErrLogNotFound):
			t.Fatal(err)
		}
	}
	first, errFirst := logs.FirstIndex()
	last, errLast := logs.LastIndex()
	must(t, errors.Join(errFirst, errLast))
	if wantFirst, wantLast := found.bounds(); first != wantFirst || last != wantLast {
		t.Fatalf("the log says that it has %d to %d, and has %d to %d", first, last, wantFirst, wantLast)
	}
	return found
}

// crashInjector crashes a disk at its nth step. Each change to the disk is a step.
type crashInjector struct {
	raft.LogStore
	memdisk.WAL
	left atomic.Int64
}

func newCrashInjector(mem *memdisk.Disk, steps int64) *crashInjector {
	f := &crashInjector{LogStore: mem.Logs(), WAL: memdisk.WAL{Disk: mem}}
	f.left.Store(steps)
	return f
}

func (f *crashInjector) countDown() {
	if f.left.Add(-1) == 0 {
		f.Crash()
	}
}

func (f *crashInjector) StoreLogs(logs []*raft.Log) error {
	f.countDown()
	return f.LogStore.StoreLogs(logs)
}

func (f *crashInjector) StoreLog(l *raft.Log) error { return f.StoreLogs([]*raft.Log{l}) }

func (f *crashInjector) DeleteRange(first, last uint64) error {
	f.countDown()
	return f.LogStore.DeleteRange(first, last)
}

func (f *crashInjector) CreateWAL(size int64) (walFile, error) {
	f.countDown()
	_, err := f.WAL.CreateWAL(size)
	return f, err
}

func (f *crashInjector) RemoveWAL() error {
	f.countDown()
	return f.WAL.RemoveWAL()
}

func (f *crashInjector) WriteAt(content []byte, at int64) (int, error) {
	f.countDown()
	return f.WAL.WriteAt(content, at)
}

func (f *crashInjector) Sync() error {
	f.countDown()
	return f.WAL.Sync()
}

// A walWorkload is one run of a node on a disk, until it stops or the power fails.
type walWorkload struct {
	t    *testing.T
	rng  *rand.Rand
	logs *WAL
	want logModel
	top  uint64 // the highest index that was ever used
	full bool   // fill the WAL and never truncate the log
}

// runUntilCrash applies random changes until one fails. It returns the two valid states of the log: before
// and after the failed change.
func (l *walWorkload) runUntilCrash(changes int) (before, after logModel, died bool) {
	for range changes {
		next, err := l.applyRandomChange()
		if err != nil {
			if !errors.Is(err, memdisk.ErrCrashed) {
				l.t.Fatal(err)
			}
			return l.want, next, true
		}
		l.want = next
		if got := readLogModel(l.t, l.logs, l.top); !maps.Equal(got, l.want) {
			l.t.Fatalf("the log has %v, want %v", got, l.want)
		}
		if l.rng.IntN(4) == 0 {
			time.Sleep(time.Duration(l.rng.Int64N(int64(2 * flushDelay)))) //nolint:forbidigo // virtual time
		}
	}
	return l.want, l.want, false
}

func (l *walWorkload) applyRandomChange() (logModel, error) {
	first, last := l.want.bounds()
	if cut := l.rng.IntN(8); cut < 2 && first > 0 && !l.full {
		from, to := first, first+l.rng.Uint64N(last-first+1) // compaction after a snapshot
		if cut == 0 {
			from, to = to, last // truncation of another leader's entries
		}
		return l.want.deleted(from, to), l.logs.DeleteRange(from, to)
	}
	logs := l.randomEntries(last + 1)
	return l.want.store(logs), l.logs.StoreLogs(logs)
}

func (l *walWorkload) randomEntries(from uint64) (logs []*raft.Log) {
	size, n := []int{0, 10, 5000, 40000, 150000}[l.rng.IntN(5)], 1+l.rng.IntN(4)
	if l.full {
		size, n = 120000, 1
	}
	for i := range uint64(n) {
		entry := &raft.Log{Index: from + i, Term: l.rng.Uint64N(1 << 40), Type: raft.LogType(l.rng.IntN(6))}
		if size > 0 {
			entry.Data = bytes.Repeat([]byte{byte(l.rng.Uint32())}, 1+l.rng.IntN(size))
			entry.Extensions = []byte{byte(i)}
		}
		if l.rng.IntN(3) > 0 {
			entry.AppendedAt = time.Now()
		}
		logs = append(logs, entry)
		l.top = max(l.top, entry.Index)
	}
	return logs
}

// TestWALSurvivesCrashAtEveryStep cuts the power at any step, including during the following start. The log
// must keep every acknowledged entry, must not bring back deleted ones, and must have all or nothing of the
// last change.
func TestWALSurvivesCrashAtEveryStep(t *testing.T) {
	tier.Require(t, tier.CI)
	var died, replayed int
	for seed := range uint64(40) {
		synctest.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(tier.Seed()+seed, 0))
			mem, want, top := memdisk.New(tier.Seed()+seed), logModel{}, uint64(0)
			mem.SetWriteDelay(time.Duration(rng.Int64N(3)) * time.Millisecond)
			maybe := want
			for range 12 {
				f := newCrashInjector(mem, 1+rng.Int64N(60))
				entries, err := replayWAL(f, f, func(string) error { return nil })
				if entries > 0 {
					replayed++
				}
				var wal *WAL
				if err == nil {
					wal, err = newWAL(f, f, memWALBytes)
				}
				if err != nil { // crashed during startup
					if !errors.Is(err, memdisk.ErrCrashed) {
						t.Fatal(err)
					}
					mem = mem.Crash()
					continue
				}
				got := readLogModel(t, wal, top)
				if !maps.Equal(got, want) && !maps.Equal(got, maybe) {
					t.Fatalf("seed %d: after a crash the log has %v, want %v or %v", seed, got, want, maybe)
				}
				l := &walWorkload{t: t, rng: rng, logs: wal, want: got, top: top, full: rng.IntN(2) == 0}
				var dead bool
				want, maybe, dead = l.runUntilCrash(rng.IntN(25))
				top = l.top
				if !dead {
					err := wal.Close()
					dead = errors.Is(err, memdisk.ErrCrashed)
					if err != nil && !dead {
						t.Fatal(err)
					}
				}
				if dead {
					died++
					_ = wal.Close() // returns the same error again
				} else if left := describeCrashedLog(t, mem); !strings.HasSuffix(left, "no mark") || mem.Image.WAL != nil {
					t.Fatalf("a stop in good order left %s", left)
				}
				mem = mem.Crash()
			}
		})
	}
	if died < 150 || replayed < 60 {
		t.Fatalf("only %d lives ended by a crash, and %d began with something to replay", died, replayed)
	}
}
