package memdisk

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestKeepsCompletedWrites(t *testing.T) {
	disk := New(1)
	must(t, disk.Logs().StoreLog(&raft.Log{Index: 1, Term: 1, Data: []byte("a")}))
	must(t, disk.Stable().Set([]byte("k"), []byte("v")))
	sink, err := disk.Snapshots().Create(1, 1, 1, raft.Configuration{}, 1, nil)
	must(t, err)
	open, err := disk.Snapshots().Create(1, 9, 9, raft.Configuration{}, 1, nil)
	must(t, err)
	for _, s := range []raft.SnapshotSink{sink, open} {
		_, err := s.Write([]byte("state"))
		must(t, err)
	}
	must(t, sink.Close())

	next := disk.Crash()
	for name, err := range map[string]error{
		"log":      disk.Logs().StoreLog(&raft.Log{Index: 2}),
		"delete":   disk.Logs().DeleteRange(1, 1),
		"value":    disk.Stable().Set([]byte("k"), []byte("zombie")),
		"number":   disk.Stable().SetUint64([]byte("n"), 1),
		"snapshot": open.Close(),
	} {
		if !errors.Is(err, ErrCrashed) {
			t.Errorf("%s written after the crash: %v", name, err)
		}
	}
	var log raft.Log
	must(t, next.Logs().GetLog(1, &log))
	if last, _ := next.Logs().LastIndex(); last != 1 || string(log.Data) != "a" {
		t.Errorf("last %d, entry %q", last, log.Data)
	}
	if v, _ := next.Stable().Get([]byte("k")); string(v) != "v" {
		t.Errorf("value %q", v)
	}
	list, err := next.Snapshots().List()
	must(t, err)
	if len(list) != 1 || list[0].Index != 1 {
		t.Fatalf("snapshots %v", list)
	}
	_, r, err := next.Snapshots().Open(list[0].ID)
	must(t, err)
	if b, _ := io.ReadAll(r); string(b) != "state" {
		t.Errorf("snapshot %q", b)
	}
	// Each disk has its own image: the old disk does not see the new disk's writes.
	must(t, next.Logs().StoreLog(&raft.Log{Index: 2, Term: 2}))
	if last, _ := disk.Logs().LastIndex(); last != 1 {
		t.Errorf("the old disk changed: last %d", last)
	}
}

// TestLosesOrKeepsInFlightWrites checks that both outcomes occur, that the seed determines which, and that
// the writer cannot tell them apart.
func TestLosesOrKeepsInFlightWrites(t *testing.T) {
	outcome := func(seed uint64) (kept bool) {
		synctest.Test(t, func(t *testing.T) {
			disk := New(tier.Seed() + seed)
			disk.SetWriteDelay(time.Millisecond)
			done := make(chan error, 1)
			go func() { done <- disk.Logs().StoreLogs([]*raft.Log{{Index: 1}, {Index: 2}}) }()
			synctest.Wait()
			if last, _ := disk.Logs().LastIndex(); last != 0 {
				t.Fatal("visible before it was durable")
			}
			next := disk.Crash()
			if err := <-done; !errors.Is(err, ErrCrashed) {
				t.Fatalf("want ErrCrashed, got %v", err)
			}
			last, _ := next.Logs().LastIndex()
			if last == 1 {
				t.Fatal("half a transaction survived")
			}
			kept = last == 2
		})
		return kept
	}
	kept := 0
	for seed := range uint64(32) {
		first := outcome(seed)
		if first != outcome(seed) {
			t.Fatalf("seed %d chose twice differently", seed)
		}
		if first {
			kept++
		}
	}
	if kept == 0 || kept == 32 {
		t.Fatalf("kept %d of 32: no choice was made", kept)
	}
}

func TestSharesNoMemory(t *testing.T) {
	disk := New(1)
	in := &raft.Log{Index: 1, Data: []byte("kept")}
	must(t, disk.Logs().StoreLog(in))
	in.Data[0] = 'X'
	var out raft.Log
	must(t, disk.Logs().GetLog(1, &out))
	out.Data[1] = 'X'
	must(t, disk.Logs().GetLog(1, &out))
	if string(out.Data) != "kept" {
		t.Fatalf("the disk changed to %q", out.Data)
	}
}

func TestRetainsSnapshots(t *testing.T) {
	disk := New(1)
	for _, index := range []uint64{3, 1, 5, 4, 2} {
		sink, err := disk.Snapshots().Create(1, index, 1, raft.Configuration{}, 1, nil)
		must(t, err)
		must(t, sink.Close())
	}
	list, err := disk.Snapshots().List()
	must(t, err)
	var got []uint64
	for _, m := range list {
		got = append(got, m.Index)
	}
	if diff := cmp.Diff([]uint64{5, 4, 3}, got); diff != "" {
		t.Fatal(diff)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
