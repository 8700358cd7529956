package storage

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// MemFaults injects faults into a MemDisk and observes what becomes durable on it.
type MemFaults struct{ Disk *MemDisk }

// A MemWatcher is notified of each durable write. It is called with the disk locked, so it must
// neither block nor use the disk. Nil fields are skipped.
type MemWatcher struct {
	Term  func(uint64)
	Entry func(*raft.Log) // may see an entry twice: in the journal, and then in the log
}

func (w MemWatcher) notifyStored(logs []*raft.Log) {
	for _, l := range logs {
		if w.Entry != nil && l.Index != markerIndex {
			w.Entry(l)
		}
	}
}

// Watch sets the watcher. The disk that Crash returns has none.
func (f MemFaults) Watch(w MemWatcher) { f.Disk.read(func(i *diskImage) { i.watcher = w }) }

// A slowSync is one slow sync. Writes that begin during it finish after it and in order, as
// transactions of bolt do.
type slowSync struct {
	next  time.Duration // duration of the next write; 0: not slow
	until time.Time
}

// delay returns how long a write takes that begins now.
func (s *slowSync) delay(usual time.Duration) time.Duration {
	switch now := time.Now(); {
	case s.next > 0:
		s.until, s.next = now.Add(s.next), 0
	case now.Before(s.until):
		s.until = s.until.Add(usual)
	default:
		return usual
	}
	return time.Until(s.until)
}

// SlowSync sets the duration of the next write. It does nothing during another slow sync, so
// that slow syncs do not add up to a hung disk.
func (f MemFaults) SlowSync(takes time.Duration) {
	f.Disk.mu.Lock()
	defer f.Disk.mu.Unlock()
	if time.Now().After(f.Disk.stall.until) {
		f.Disk.stall.next = takes
	}
}

// Copy returns a disk with what is durable now, like a snapshot of a volume.
func (f MemFaults) Copy() *MemDisk {
	d := f.Disk
	d.mu.Lock()
	defer d.mu.Unlock()
	copied := newMemDisk(rand.New(rand.NewPCG(d.rng.Uint64(), d.rng.Uint64())), d.image.clone())
	copied.delay = d.delay
	return copied
}

// A MemPart is a part of a MemDisk that can be damaged.
type MemPart int

// The parts of a MemDisk.
const (
	MemEntry MemPart = iota
	MemTermOrVote
	MemSnapshot
	MemSnapshotMeta
	MemJournalTail // the newest record with entries
)

// FlipBit flips one bit in a part of a disk that no node has open. It returns where, or "" if
// the part is empty.
func (f MemFaults) FlipBit(part MemPart, rng *rand.Rand) (where string) {
	f.Disk.read(func(i *diskImage) {
		switch part {
		case MemEntry:
			where = i.damageEntry(rng)
		case MemTermOrVote:
			where = i.damageStable(rng)
		case MemSnapshot, MemSnapshotMeta:
			where = i.damageSnapshot(part, rng)
		case MemJournalTail:
			where = i.damageTail(rng)
		}
	})
	return where
}

// withFlippedBit returns a copy, since copies of an image share their entries and snapshots.
func withFlippedBit(b []byte, rng *rand.Rand) []byte {
	b = bytes.Clone(b)
	b[rng.IntN(len(b))] ^= 1 << rng.IntN(8)
	return b
}

// lowBit is a bit that turns a number into a plausible one.
func lowBit(rng *rand.Rand) uint64 { return 1 << rng.IntN(6) }

func (i *diskImage) damageEntry(rng *rand.Rand) string {
	if len(i.entries) == 0 {
		return ""
	}
	at := rng.IntN(len(i.entries))
	entry := copyEntry(i.entries[at])
	i.entries[at] = entry
	field := "term"
	switch roll := rng.IntN(4); {
	case roll == 0 && len(entry.Data) > 0:
		field, entry.Data = "data", withFlippedBit(entry.Data, rng)
	case roll == 1 && len(entry.Extensions) > 0:
		field, entry.Extensions = "extensions", withFlippedBit(entry.Extensions, rng)
	case roll == 2:
		field, entry.Type = "type", entry.Type^1<<rng.IntN(3)
	default:
		entry.Term ^= lowBit(rng)
	}
	return fmt.Sprintf("the %s of entry %d", field, entry.Index)
}

func (i *diskImage) damageStable(rng *rand.Rand) string {
	var keys []string
	for key, value := range i.values {
		if len(value) > 0 {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return ""
	}
	slices.Sort(keys)
	key := keys[rng.IntN(len(keys))]
	i.values[key] = withFlippedBit(i.values[key], rng)
	return key
}

func (i *diskImage) damageSnapshot(part MemPart, rng *rand.Rand) string {
	if len(i.snapshots) == 0 {
		return ""
	}
	snapshot := *i.snapshots[0]
	i.snapshots[0] = &snapshot
	meta, field := &snapshot.meta, "term"
	switch roll := rng.IntN(4); {
	case part == MemSnapshot:
		field, snapshot.data = "data", withFlippedBit(snapshot.data, rng)
	case roll == 0:
		field, meta.Index = "index", meta.Index^lowBit(rng)
	case roll == 1:
		field, meta.ConfigurationIndex = "configuration index", meta.ConfigurationIndex^lowBit(rng)
	case roll == 2:
		field, meta.Configuration = "members", meta.Configuration.Clone()
		meta.Configuration.Servers[rng.IntN(len(meta.Configuration.Servers))].Suffrage ^= 1
	default:
		meta.Term ^= lowBit(rng)
	}
	return fmt.Sprintf("the %s of snapshot %s", field, meta.ID)
}

// damageTail avoids zero bytes, because most of a record's page is padding that nothing reads.
func (i *diskImage) damageTail(rng *rand.Rand) string {
	if len(i.tail.content) == 0 {
		return ""
	}
	at := rng.IntN(len(i.tail.content))
	for i.tail.content[at] == 0 {
		at = rng.IntN(len(i.tail.content))
	}
	i.wal[i.tail.at+int64(at)] ^= 1 << rng.IntN(8)
	return fmt.Sprintf("byte %d of the last journal record", at)
}
