// Package memdisk is a crashable in-memory disk for tests and the simulation. Open one with
// storage.OpenMem.
//
// It does not import package storage, so that the tests inside that package can use it. The type
// aliases let a Disk implement storage.MemDevice regardless.
//
// Start with disk.go, then stores.go, wal.go and faults.go.
package memdisk

import (
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// ErrCrashed is returned for writes to a Disk that has crashed.
var ErrCrashed error = crashedError{}

type crashedError struct{}

func (crashedError) Error() string { return "disk has crashed" }

// DiskCrashed lets package storage recognise the error.
func (crashedError) DiskCrashed() {}

// Space is assignable to and from storage.Space.
type Space = struct {
	Free, Total uint64
	Known       bool
}

// A Disk is a crashable in-memory disk. Writes are atomic and
// durable on return, like bolt transactions, and a snapshot exists once its Close returns. Only
// the journal needs explicit syncs (wal.go).
//
// It is safe for concurrent use, and works under testing/synctest because it holds no lock while
// waiting.
type Disk struct {
	mu      sync.Mutex
	Image   Image
	delay   time.Duration
	stall   slowSync
	space   Space
	rng     *rand.Rand
	pending []*pendingWrite
	wal     unsyncedWrites
	crashed chan struct{}

	syncsVotesTwice atomic.Bool
}

// Image is what survives a crash. Entries and snapshots in it are never
// changed, only replaced, so copying the containers copies the image.
type Image struct {
	Entries   []*raft.Log // by index, gaps allowed
	values    map[string][]byte
	files     map[string]string
	Snapshots []*Snapshot         // newest first
	WAL       []byte              // nil: there is none
	tail      walWrite            // the newest record with entries in the journal
	watcher   DurableWriteWatcher // not copied

	// See SetLogFormat. Not copied.
	markerIndex  uint64
	decodeRecord func([]byte) []*raft.Log
}

// pendingWrite is a write that has started but not returned.
type pendingWrite struct{ apply func(*Image) }

// New returns an empty disk. The seed determines which writes in flight survive a crash.
func New(seed uint64) *Disk {
	return newDisk(rand.New(rand.NewPCG(seed, 0)), Image{
		values: map[string][]byte{},
		files:  map[string]string{},
	})
}

func newDisk(rng *rand.Rand, img Image) *Disk {
	return &Disk{Image: img, rng: rng, crashed: make(chan struct{})}
}

// SetSpace sets the space that the disk reports. By default it is unknown.
func (d *Disk) SetSpace(s Space) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.space = s
}

// Space returns the space set by SetSpace.
func (d *Disk) Space() Space {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.space
}

// SetWriteDelay makes every later write take delay, like an fsync, so that a crash can interrupt
// writes. A long delay simulates a hung disk.
func (d *Disk) SetWriteDelay(delay time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.delay = delay
}

// SyncVotesTwice makes each write of term or vote take the write delay twice, as a bolt commit does, until a crash.
func (d *Disk) SyncVotesTwice() { d.syncsVotesTwice.Store(true) }

// WriteDelay returns the delay set by SetWriteDelay.
func (d *Disk) WriteDelay() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.delay
}

// Crash simulates a power failure. It returns a new disk with the durable data and a seeded
// selection of the writes in flight. Writes to d, including those in flight, then fail with
// ErrCrashed. Reads still work, because Raft panics on a missing entry and the old node must run
// until its callers have returned. A second Crash returns the same image.
func (d *Disk) Crash() *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isCrashed() {
		for _, w := range d.pending {
			if d.rng.IntN(2) == 0 {
				w.apply(&d.Image)
			}
		}
		d.pending = nil
		d.Image.WAL = d.wal.applyTorn(d.Image.WAL, d.rng)
		close(d.crashed)
	}
	next := newDisk(rand.New(rand.NewPCG(d.rng.Uint64(), d.rng.Uint64())), d.Image.clone())
	next.delay = d.delay
	return next
}

// Logs is the raw log.
func (d *Disk) Logs() raft.LogStore { return logStore{d} }

// Stable is the raw store of term and vote.
func (d *Disk) Stable() raft.StableStore { return stableStore{d} }

// Snapshots is the raw snapshot store.
func (d *Disk) Snapshots() raft.SnapshotStore { return snapshotStore{d} }

// isCrashed requires the mutex.
func (d *Disk) isCrashed() bool {
	select {
	case <-d.crashed:
		return true
	default:
		return false
	}
}

// Inspect calls f with the durable data, while the disk is locked.
func (d *Disk) Inspect(f func(*Image)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f(&d.Image)
}

func (d *Disk) write(apply func(*Image)) error {
	d.mu.Lock()
	if d.isCrashed() {
		d.mu.Unlock()
		return ErrCrashed
	}
	delay := d.stall.delay(d.delay)
	if delay == 0 {
		apply(&d.Image)
		d.mu.Unlock()
		return nil
	}
	w := &pendingWrite{apply: apply}
	d.pending = append(d.pending, w)
	d.mu.Unlock()

	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-d.crashed:
		return ErrCrashed
	}
	return d.finish(w)
}

func (d *Disk) finish(w *pendingWrite) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isCrashed() {
		return ErrCrashed
	}
	w.apply(&d.Image)
	d.pending = slices.DeleteFunc(d.pending, func(p *pendingWrite) bool { return p == w })
	return nil
}

func (i *Image) clone() Image {
	return Image{
		Entries:   slices.Clone(i.Entries),
		values:    maps.Clone(i.values),
		files:     maps.Clone(i.files),
		Snapshots: slices.Clone(i.Snapshots),
		WAL:       slices.Clone(i.WAL),
		tail:      i.tail,
	}
}

// ReadFile returns a metadata file, or "" if there is none.
func (d *Disk) ReadFile(name string) (content string, err error) {
	d.Inspect(func(i *Image) { content = i.files[name] })
	return content, nil
}

// WriteFile replaces a metadata file durably.
func (d *Disk) WriteFile(name, content string) error {
	return d.write(func(i *Image) { i.files[name] = content })
}

// DropSnapshots deletes the snapshots before an index.
func (d *Disk) DropSnapshots(before uint64) error {
	return d.write(func(i *Image) {
		i.Snapshots = slices.DeleteFunc(slices.Clone(i.Snapshots), func(s *Snapshot) bool { return s.Meta.Index < before })
	})
}
