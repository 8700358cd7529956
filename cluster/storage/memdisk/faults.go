package memdisk

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// A DurableWriteWatcher is notified of each durable write. It is called with the disk locked, so it must
// neither block nor use the disk. Nil fields are skipped.
type DurableWriteWatcher struct {
	Term  func(uint64)
	Entry func(*raft.Log) // may see an entry twice: in the journal, and then in the log
}

func (i *Image) notifyStored(logs []*raft.Log) {
	for _, l := range logs {
		if i.watcher.Entry != nil && l.Index != i.markerIndex {
			i.watcher.Entry(l)
		}
	}
}

// Watch sets the watcher. The disk that Crash returns has none.
func (d *Disk) Watch(w DurableWriteWatcher) { d.Inspect(func(i *Image) { i.watcher = w }) }

// A slowSync is one slow sync. Writes that begin during it finish after it and in order, as
// transactions of bolt do.
type slowSync struct {
	next  time.Duration // duration of the next write; 0: not slow
	until time.Time
}

// delay returns how long a write takes that begins now.
func (s *slowSync) delay(defaultDelay time.Duration) time.Duration {
	switch now := time.Now(); {
	case s.next > 0:
		s.until, s.next = now.Add(s.next), 0
	case now.Before(s.until):
		s.until = s.until.Add(defaultDelay)
	default:
		return defaultDelay
	}
	return time.Until(s.until)
}

// DelayNextWrite sets the duration of the next write. It does nothing during another slow sync, so
// that slow syncs do not add up to a hung disk.
func (d *Disk) DelayNextWrite(takes time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Now().After(d.stall.until) {
		d.stall.next = takes
	}
}

// Copy returns a disk with what is durable now, like a snapshot of a volume.
func (d *Disk) Copy() *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	copied := newDisk(rand.New(rand.NewPCG(d.rng.Uint64(), d.rng.Uint64())), d.Image.clone())
	copied.delay = d.delay
	return copied
}

// A Part is a part of a Disk that can be damaged.
type Part int

// The parts of a Disk.
const (
	PartEntry Part = iota
	PartTermOrVote
	PartSnapshot
	PartSnapshotMeta
	PartWALTail // the newest record with entries
)

// FlipBit flips one bit in a part of a disk that no node has open. It returns where, or "" if
// the part is empty.
func (d *Disk) FlipBit(part Part, rng *rand.Rand) (where string) {
	d.Inspect(func(i *Image) {
		switch part {
		case PartEntry:
			where = i.damageEntry(rng)
		case PartTermOrVote:
			where = i.damageStableStore(rng)
		case PartSnapshot, PartSnapshotMeta:
			where = i.damageSnapshot(part, rng)
		case PartWALTail:
			where = i.damageWALTail(rng)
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

func (i *Image) damageEntry(rng *rand.Rand) string {
	if len(i.Entries) == 0 {
		return ""
	}
	at := rng.IntN(len(i.Entries))
	entry := copyEntry(i.Entries[at])
	i.Entries[at] = entry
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

func (i *Image) damageStableStore(rng *rand.Rand) string {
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

func (i *Image) damageSnapshot(part Part, rng *rand.Rand) string {
	if len(i.Snapshots) == 0 {
		return ""
	}
	snapshot := *i.Snapshots[0]
	i.Snapshots[0] = &snapshot
	meta, field := &snapshot.Meta, "term"
	switch roll := rng.IntN(4); {
	case part == PartSnapshot:
		field, snapshot.Data = "data", withFlippedBit(snapshot.Data, rng)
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

// damageWALTail avoids zero bytes, because most of a record's page is padding that nothing reads.
func (i *Image) damageWALTail(rng *rand.Rand) string {
	if len(i.tail.content) == 0 {
		return ""
	}
	at := rng.IntN(len(i.tail.content))
	for i.tail.content[at] == 0 {
		at = rng.IntN(len(i.tail.content))
	}
	i.WAL[i.tail.at+int64(at)] ^= 1 << rng.IntN(8)
	return fmt.Sprintf("byte %d of the last journal record", at)
}
