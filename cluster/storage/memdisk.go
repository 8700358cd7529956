package storage

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// ErrCrashed is returned for writes to a MemDisk that has crashed.
var ErrCrashed = errors.New("disk has crashed")

// MemDisk is a crashable in-memory disk for tests and the simulation. Writes are atomic and
// durable on return, like bolt transactions, and a snapshot exists once its Close returns. Only
// the journal needs explicit syncs (memjournal.go).
//
// It is safe for concurrent use, and works under testing/synctest because it holds no lock while
// waiting.
type MemDisk struct {
	mu      sync.Mutex
	image   diskImage
	delay   time.Duration
	stall   slowSync
	space   Space
	rng     *rand.Rand
	pending []*pendingWrite
	wal     unsyncedWrites
	crashed chan struct{}
}

// diskImage is what survives a crash. Entries and snapshots in it are never
// changed, only replaced, so copying the containers copies the image.
type diskImage struct {
	entries   []*raft.Log // by index, gaps allowed
	values    map[string][]byte
	files     map[string]string
	snapshots []*memSnapshot // newest first
	wal       []byte         // nil: there is none
	tail      walWrite       // the newest record with entries in the journal
	watcher   MemWatcher     // not copied
}

// pendingWrite is a write that has started but not returned.
type pendingWrite struct{ apply func(*diskImage) }

// NewMemDisk returns an empty disk. The seed determines which writes in flight survive a crash.
func NewMemDisk(seed uint64) *MemDisk {
	return newMemDisk(rand.New(rand.NewPCG(seed, 0)), diskImage{
		values: map[string][]byte{},
		files:  map[string]string{},
	})
}

func newMemDisk(rng *rand.Rand, img diskImage) *MemDisk {
	return &MemDisk{image: img, rng: rng, crashed: make(chan struct{})}
}

// SetSpace sets the space that the disk reports. By default it is unknown.
func (d *MemDisk) SetSpace(s Space) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.space = s
}

func (d *MemDisk) Space() Space {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.space
}

// SetWriteDelay makes every later write take delay, like an fsync, so that a crash can interrupt
// writes. A long delay simulates a hung disk.
func (d *MemDisk) SetWriteDelay(delay time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.delay = delay
}

func (d *MemDisk) WriteDelay() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.delay
}

// Crash simulates a power failure. It returns a new disk with the durable data and a seeded
// selection of the writes in flight. Writes to d, including those in flight, then fail with
// ErrCrashed. Reads still work, because Raft panics on a missing entry and the old node must run
// until its callers have returned. A second Crash returns the same image.
func (d *MemDisk) Crash() *MemDisk {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isCrashed() {
		for _, w := range d.pending {
			if d.rng.IntN(2) == 0 {
				w.apply(&d.image)
			}
		}
		d.pending = nil
		d.image.wal = d.wal.applyTorn(d.image.wal, d.rng)
		close(d.crashed)
	}
	next := newMemDisk(rand.New(rand.NewPCG(d.rng.Uint64(), d.rng.Uint64())), d.image.clone())
	next.delay = d.delay
	return next
}

// Stores are the raw stores of the disk, without decorators; see OpenMem.
func (d *MemDisk) Stores() Stores {
	return Stores{Logs: d.Logs(), Stable: d.Stable(), Snapshots: d.Snapshots()}
}

// Logs is the raw log.
func (d *MemDisk) Logs() raft.LogStore { return memLogs{d} }

// Stable is the raw store of term and vote.
func (d *MemDisk) Stable() raft.StableStore { return memStable{d} }

// Snapshots is the raw snapshot store; it retains SnapshotsRetained.
func (d *MemDisk) Snapshots() raft.SnapshotStore { return memSnapshots{d} }

func (d *MemDisk) files() metadataFiles { return memFiles{d} }

// isCrashed requires the mutex.
func (d *MemDisk) isCrashed() bool {
	select {
	case <-d.crashed:
		return true
	default:
		return false
	}
}

func (d *MemDisk) read(f func(*diskImage)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f(&d.image)
}

func (d *MemDisk) write(apply func(*diskImage)) error {
	d.mu.Lock()
	if d.isCrashed() {
		d.mu.Unlock()
		return ErrCrashed
	}
	delay := d.stall.delay(d.delay)
	if delay == 0 {
		apply(&d.image)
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

func (d *MemDisk) finish(w *pendingWrite) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isCrashed() {
		return ErrCrashed
	}
	w.apply(&d.image)
	d.pending = slices.DeleteFunc(d.pending, func(p *pendingWrite) bool { return p == w })
	return nil
}

func (i *diskImage) clone() diskImage {
	return diskImage{
		entries:   slices.Clone(i.entries),
		values:    maps.Clone(i.values),
		files:     maps.Clone(i.files),
		snapshots: slices.Clone(i.snapshots),
		wal:       slices.Clone(i.wal),
		tail:      i.tail,
	}
}

type memFiles struct{ disk *MemDisk }

func (f memFiles) read(name string) (content string, err error) {
	f.disk.read(func(i *diskImage) { content = i.files[name] })
	return content, nil
}

func (f memFiles) write(name, content string) error {
	return f.disk.write(func(i *diskImage) { i.files[name] = content })
}
