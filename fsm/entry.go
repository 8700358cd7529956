package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
)

// Invariant: numbers and field keys in the log never change meaning. testdata/wire.golden pins
// them.
const (
	// EntryFormat is the first byte of the data of every Raft command.
	EntryFormat = 1

	// MaxEntryBytes and MaxEntryItems limit one Raft entry. Items that do not fit wait for the
	// next.
	MaxEntryBytes = 256 << 10
	MaxEntryItems = 256

	entryHeader = 1 + crc32.Size
)

// ErrNewer means that a newer version wrote the entry.
var ErrNewer = errors.New("the entry was written by a newer version: upgrade this binary")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// An Entry is the data of one Raft command: the items that were waiting when the leader proposed
// it, in order. An entry without items serves as both a clock tick and a read barrier.
type Entry struct {
	Format          uint8  `cbor:"1,keyasint"`
	MinFeatureLevel uint32 `cbor:"2,keyasint"`
	TimeMs          int64  `cbor:"3,keyasint"` // Unix time, stamped by the leader
	Reserved        uint64 `cbor:"4,keyasint,omitempty"`
	Items           []Item `cbor:"5,keyasint"`
}

// An Item is one command with its principal and idempotency key.
type Item struct {
	Kind      Kind   `cbor:"1,keyasint"`
	Workspace uint32 `cbor:"2,keyasint"` // always 0: one workspace per Raft group
	Principal string `cbor:"3,keyasint"`
	Via       string `cbor:"4,keyasint"` // "asserted": the principal was not authenticated
	Key       []byte `cbor:"5,keyasint"` // from IdempotencyKey.Bytes

	// NotAfterMs is the cluster time after which the item is rejected as expired, so that no
	// duplicate can be applied after its idempotency key has expired.
	NotAfterMs int64           `cbor:"6,keyasint"`
	Body       cbor.RawMessage `cbor:"7,keyasint"`

	// If is a precondition. The item is rejected unless it holds.
	If Precondition `cbor:"8,keyasint,omitzero"`

	// Amends is set if Body was built by merging a change into an existing resource.
	Amends *Amendment `cbor:"9,keyasint,omitempty"`

	// Follows is set if the item must not overtake the preceding item of its entry. If that item
	// is rejected at the idempotency key limit, so is this one. It needs feature.ItemSequences.
	Follows bool `cbor:"140,keyasint,omitempty" since:"8"`

	// ClientHash identifies the request under its idempotency key in place of Body, to which a node may have added values. It is
	// zero if Body or Amends does that. It needs feature.ClientHashes.
	ClientHash store.KeyHash `cbor:"10,keyasint,omitzero" since:"18"`
}

// NewItem encodes a command as an item. The caller sets NotAfterMs.
func NewItem(c Command, principal, via string, key store.IdempotencyKey) Item {
	if d, ok := c.(defaultsClearer); ok {
		c = d.withoutDefaults()
	}
	return Item{
		Kind:      kindOf(c),
		Principal: principal,
		Via:       via,
		Key:       key.Bytes(),
		Body:      store.Encode(c),
	}
}

// EncodeEntry returns the data of a Raft command: format byte, CRC32C of the
// rest (big endian), the entry in core deterministic CBOR.
func EncodeEntry(e Entry) []byte {
	e.Format = EntryFormat
	if e.Items == nil {
		e.Items = []Item{} // nil and empty must encode identically
	}
	size := entryHeader + store.TypicalEncodedBytes/8
	for i := range e.Items {
		it := &e.Items[i]
		size += store.TypicalEncodedBytes/8 + len(it.Principal) + len(it.Via) + len(it.Key) + len(it.Body)
	}
	data, whole := e.AppendCBOR(make([]byte, entryHeader, size))
	if !whole {
		data = append(data[:entryHeader], store.Must(store.EncMode.Marshal(e))...)
	}
	data[0] = EntryFormat
	binary.BigEndian.PutUint32(data[1:], crc32.Checksum(data[entryHeader:], castagnoli))
	return data
}

// VerifyEntry checks only the format and checksum, which is cheap enough for every read of the
// log.
func VerifyEntry(data []byte) error {
	if len(data) < entryHeader {
		return fmt.Errorf("%d bytes: %w", len(data), store.ErrCorrupt)
	}
	if data[0] > EntryFormat {
		return fmt.Errorf("entry format %d is newer than this binary supports (%d): %w", data[0], EntryFormat, ErrNewer)
	}
	if data[0] != EntryFormat || crc32.Checksum(data[entryHeader:], castagnoli) != binary.BigEndian.Uint32(data[1:]) {
		return store.ErrCorrupt
	}
	return nil
}

// DecodeEntry is the inverse of EncodeEntry. It keeps no reference to data. An error means that
// the entry is corrupt or a newer version wrote it, and a node that finds it in the log must
// stop.
func DecodeEntry(data []byte) (Entry, error) {
	if err := VerifyEntry(data); err != nil {
		return Entry{}, err
	}
	var e Entry
	if err := store.Decode(data[entryHeader:], &e); err != nil {
		return Entry{}, store.NewerVersionError("entry", err)
	}
	switch {
	case e.Format != EntryFormat:
		return Entry{}, fmt.Errorf("entry format %d: %w", e.Format, store.ErrCorrupt)
	case len(e.Items) > MaxEntryItems:
		return Entry{}, fmt.Errorf("the entry has %d items, but at most %d are allowed", len(e.Items), MaxEntryItems)
	}
	return e, nil
}
