package storage

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

var errBroken = errors.New("input/output error")

// brokenStore fails every operation while broken is set and then recovers, like a disk whose second fsync
// reports success.
type brokenStore struct {
	*raft.InmemStore
	broken    atomic.Bool
	hang      chan struct{}
	monotonic bool
	writes    int
}

func (b *brokenStore) maybeFail() error {
	if b.hang != nil {
		<-b.hang
	}
	if b.broken.Load() {
		return errBroken
	}
	b.writes++
	return nil
}

func (b *brokenStore) StoreLog(l *raft.Log) error { return b.StoreLogs([]*raft.Log{l}) }
func (b *brokenStore) StoreLogs(l []*raft.Log) error {
	return errors.Join(b.maybeFail(), b.InmemStore.StoreLogs(l))
}
func (b *brokenStore) DeleteRange(x, y uint64) error {
	return errors.Join(b.maybeFail(), b.InmemStore.DeleteRange(x, y))
}
func (b *brokenStore) Set(k, v []byte) error {
	return errors.Join(b.maybeFail(), b.InmemStore.Set(k, v))
}
func (b *brokenStore) SetUint64(k []byte, v uint64) error {
	return errors.Join(b.maybeFail(), b.InmemStore.SetUint64(k, v))
}
func (b *brokenStore) FirstIndex() (uint64, error) { return 1, b.maybeFail() }
func (b *brokenStore) LastIndex() (uint64, error)  { return 1, b.maybeFail() }
func (b *brokenStore) IsMonotonic() bool           { return b.monotonic }

func decorateBrokenStore(b *brokenStore, o Options) (Stores, *FailStopGuard) {
	return DecorateStores(Stores{Logs: b, Stable: b, Snapshots: raft.NewInmemSnapshotStore()}, o)
}

func TestGuardStopsAtTheFirstError(t *testing.T) {
	entry := &raft.Log{Index: 1, Term: 1}
	for name, op := range map[string]func(Stores) error{
		"StoreLog":    func(s Stores) error { return s.Logs.StoreLog(entry) },
		"StoreLogs":   func(s Stores) error { return s.Logs.StoreLogs([]*raft.Log{entry}) },
		"DeleteRange": func(s Stores) error { return s.Logs.DeleteRange(1, 1) },
		"Set":         func(s Stores) error { return s.Stable.Set([]byte("k"), []byte("v")) },
		"SetUint64":   func(s Stores) error { return s.Stable.SetUint64([]byte("number"), 3) },
		"FirstIndex":  func(s Stores) error { _, err := s.Logs.FirstIndex(); return err },
		"LastIndex":   func(s Stores) error { _, err := s.Logs.LastIndex(); return err },
	} {
		t.Run(name, func(t *testing.T) {
			b := &brokenStore{InmemStore: raft.NewInmemStore()}
			var fatal []error
			s, _ := decorateBrokenStore(b, Options{Fatal: func(err error) { fatal = append(fatal, err) }})
			b.broken.Store(true)
			if err := op(s); !errors.Is(err, errBroken) {
				t.Fatalf("want the disk's error, got %v", err)
			}
			b.broken.Store(false)
			for range 2 {
				if err := s.Logs.StoreLog(entry); !errors.Is(err, ErrStopped) || !errors.Is(err, errBroken) {
					t.Fatalf("a write after the failure: %v", err)
				}
				if err := persistVote(s.Stable, 3, "x"); !errors.Is(err, ErrStopped) {
					t.Fatalf("a vote after the failure: %v", err)
				}
			}
			if len(fatal) != 1 || !errors.Is(fatal[0], errBroken) || b.writes != 0 {
				t.Fatalf("fatal %v, writes %d", fatal, b.writes)
			}
		})
	}
}

func TestGuardAcceptsTermWriteAfterFailure(t *testing.T) {
	b := &brokenStore{InmemStore: raft.NewInmemStore()}
	s, guard := decorateBrokenStore(b, Options{})
	b.broken.Store(true)
	// Raft panics on this error; see GuardStable.
	if err := s.Stable.SetUint64([]byte(keyCurrentTerm), 9); err != nil {
		t.Fatal(err)
	}
	if guard.Failure() == nil {
		t.Fatal("the failed write went unnoticed")
	}
	healthy, healthyGuard := decorateBrokenStore(&brokenStore{InmemStore: raft.NewInmemStore()}, Options{})
	healthyGuard.Close()
	if err := healthy.Stable.SetUint64([]byte(keyCurrentTerm), 9); err != nil {
		t.Errorf("a heartbeat after the close would end the process: %v", err)
	}
	if err := persistVote(healthy.Stable, 9, "x"); !errors.Is(err, ErrClosed) {
		t.Errorf("a vote after the close: %v", err)
	}
	b.broken.Store(false)
	if err := s.Stable.SetUint64([]byte(keyCurrentTerm), 10); err != nil || b.writes != 0 {
		t.Fatalf("%v, writes %d", err, b.writes)
	}
}

func TestGuardReportsAHungDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &brokenStore{InmemStore: raft.NewInmemStore(), hang: make(chan struct{})}
		fatal := make(chan error, 2)
		begin := time.Now()
		s, _ := decorateBrokenStore(b, Options{Fatal: func(err error) { fatal <- err }})
		done := make(chan error, 1)
		go func() { done <- s.Logs.StoreLog(&raft.Log{Index: 1}) }()
		err := <-fatal
		if took := time.Since(begin); took != DefaultOpLimit {
			t.Fatalf("reported after %s: %v", took, err)
		}
		// The write succeeds after all, but must not be acknowledged.
		close(b.hang)
		if err := <-done; !errors.Is(err, ErrStopped) {
			t.Fatalf("acknowledged by a disk that was declared dead: %v", err)
		}
		if len(fatal) != 0 {
			t.Fatalf("reported twice: %v", <-fatal)
		}
	})
}

func TestGuardIsQuietInTimeAndAfterClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := memdisk.New(1)
		mem.SetWriteDelay(DefaultOpLimit - time.Millisecond)
		s, guard := DecorateStores(rawStores(mem), Options{Fatal: func(err error) { t.Errorf("fatal: %v", err) }})
		if err := s.Logs.StoreLog(&raft.Log{Index: 1}); err != nil {
			t.Fatal(err)
		}
		mem.SetWriteDelay(2 * DefaultOpLimit)
		done := make(chan error, 1)
		go func() { done <- s.Logs.StoreLog(&raft.Log{Index: 2}) }()
		synctest.Wait()
		guard.Close()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if err := s.Logs.StoreLog(&raft.Log{Index: 3}); !errors.Is(err, ErrClosed) {
			t.Fatalf("want ErrClosed, got %v", err)
		}
		if err := s.Logs.GetLog(1, &raft.Log{}); !errors.Is(err, ErrClosed) {
			t.Fatalf("want ErrClosed, got %v", err)
		}
	})
}

func TestGuardTreatsNotFoundAsNormal(t *testing.T) {
	s, guard := DecorateStores(rawStores(memdisk.New(1)), Options{})
	if err := s.Logs.GetLog(1, &raft.Log{}); !errors.Is(err, raft.ErrLogNotFound) {
		t.Fatal(err)
	}
	if _, err := s.Stable.GetUint64([]byte(keyCurrentTerm)); err == nil || err.Error() != "not found" {
		t.Fatalf("Raft compares this text: %v", err)
	}
	if err := guard.Failure(); err != nil {
		t.Fatal(err)
	}
}

func TestGuardFindsCorruption(t *testing.T) {
	verify := func(l *raft.Log) error {
		if string(l.Data) != "good" {
			return errors.New("checksum differs")
		}
		return nil
	}
	for name, c := range map[string]struct {
		entry   raft.Log
		corrupt bool
	}{
		"a command whose checksum fits":  {raft.Log{Index: 5, Type: raft.LogCommand, Data: []byte("good")}, false},
		"a command whose checksum fails": {raft.Log{Index: 5, Type: raft.LogCommand, Data: []byte("goof")}, true},
		"an entry of Raft's own":         {raft.Log{Index: 5, Type: raft.LogNoop}, false},
		"an entry of another place":      {raft.Log{Index: 6, Type: raft.LogNoop}, true},
	} {
		t.Run(name, func(t *testing.T) {
			var fatal error
			guard := NewFailStopGuard(0, func(err error) { fatal = err })
			logs := GuardLogs(guard, constantLogStore{&c.entry}, verify)
			err := logs.GetLog(5, &raft.Log{})
			if errors.Is(err, ErrCorrupt) != c.corrupt || errors.Is(fatal, ErrCorrupt) != c.corrupt {
				t.Fatalf("error %v, fatal %v", err, fatal)
			}
		})
	}
}

// constantLogStore returns the same entry for every index.
type constantLogStore struct{ entry *raft.Log }

func (constantLogStore) FirstIndex() (uint64, error)          { return 1, nil }
func (constantLogStore) LastIndex() (uint64, error)           { return 1, nil }
func (o constantLogStore) GetLog(_ uint64, l *raft.Log) error { *l = *o.entry; return nil }
func (constantLogStore) StoreLog(*raft.Log) error             { return nil }
func (constantLogStore) StoreLogs([]*raft.Log) error          { return nil }
func (constantLogStore) DeleteRange(uint64, uint64) error     { return nil }

func TestDecoratorsForwardOptionalInterfaces(t *testing.T) {
	for _, want := range []bool{true, false} {
		s, _ := decorateBrokenStore(&brokenStore{InmemStore: raft.NewInmemStore(), monotonic: want}, Options{})
		m, ok := s.Logs.(raft.MonotonicLogStore)
		if !ok || m.IsMonotonic() != want {
			t.Errorf("IsMonotonic hidden (%v) or not %v", !ok, want)
		}
	}
	s, _ := DecorateStores(rawStores(memdisk.New(1)), Options{})
	if s.Logs.(raft.MonotonicLogStore).IsMonotonic() {
		t.Error("a log that allows gaps calls itself monotonic")
	}
}

// brokenSnapshots fails at one step.
type brokenSnapshots struct {
	raft.SnapshotStore
	at string
}

type brokenSink struct {
	raft.SnapshotSink
	at string
}

func (s brokenSnapshots) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, ci uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	if s.at == "create" {
		return nil, errBroken
	}
	sink, err := s.SnapshotStore.Create(v, index, term, c, ci, trans)
	return brokenSink{sink, s.at}, err
}

func (s brokenSink) Write(p []byte) (int, error) {
	if s.at == "write" {
		return 0, errBroken
	}
	return s.SnapshotSink.Write(p)
}

func (s brokenSink) Close() error {
	if s.at == "close" {
		return errBroken
	}
	return s.SnapshotSink.Close()
}

// TestGuardStopsAtASnapshotThatFails fails each step of a snapshot in turn.
func TestGuardStopsAtASnapshotThatFails(t *testing.T) {
	for _, at := range []string{"create", "write", "close", "nowhere"} {
		t.Run(at, func(t *testing.T) {
			mem := memdisk.New(1)
			var fatal error
			s, _ := DecorateStores(Stores{mem.Logs(), mem.Stable(), brokenSnapshots{mem.Snapshots(), at}}, Options{Fatal: func(err error) { fatal = err }})
			_, trans := raft.NewInmemTransport("a")
			sink, err := s.Snapshots.Create(1, 1, 1, raft.Configuration{}, 1, trans)
			if err == nil {
				_, err = io.WriteString(sink, "state")
			}
			if err == nil {
				err = sink.Close()
			}
			broken := at != "nowhere"
			if errors.Is(err, errBroken) != broken || errors.Is(fatal, errBroken) != broken || !broken && err != nil {
				t.Errorf("error %v, fatal %v", err, fatal)
			}
			if err := s.Logs.StoreLog(&raft.Log{Index: 1}); errors.Is(err, ErrStopped) != broken {
				t.Errorf("the log afterwards: %v", err)
			}
		})
	}
}

// TestCanaryDetectsFailedIdleDisk checks that a failed disk is detected on a node that writes nothing.
func TestCanaryDetectsFailedIdleDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		fatal := make(chan error, 1)
		d, err := Open(dir, Options{NodeID: "n1", Fatal: func(err error) { fatal <- err }})
		if err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		if err := <-fatal; !strings.Contains(err.Error(), "write canary") {
			t.Errorf("it says %v", err)
		}
		if err := d.AdoptClusterID("c"); !errors.Is(err, ErrStopped) {
			t.Errorf("the identity afterwards: %v", err)
		}
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	})
}
