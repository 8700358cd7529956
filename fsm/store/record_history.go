package store

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"sort"

	"github.com/rondohq/rondo/fsm/peek"
)

// A RecordPosition is the location of a record: a segment number and an offset. 0 means none.
type RecordPosition uint64

const (
	SegmentBits = 18 // the base-2 logarithm of SegmentBytes
	// SegmentBytes is the unit in which records are deleted by size, and the maximum record size.
	SegmentBytes = 1 << SegmentBits
)

// segment returns the number of the segment that holds the record.
func (p RecordPosition) segment() uint64 { return uint64(p >> SegmentBits) }

// Records is the event history: append-only segments of encoded records. Clones share the bytes,
// but a clone sees only the records that existed when it was made.
type Records struct {
	Full     []Segment
	Tail     Segment        // the segment being appended to
	NewestID RecordID       // derived
	Deleted  DeletedRecords // as in Meta

	// recent holds where the newest entries begin, oldest first. A response reads the records of
	// its entry, and would otherwise search the tail from its start. It is only a cache.
	recent [8]entryStart

	buffer []byte // for encoding a record; not shared with clones

	// borrowed is true if the tail's bytes belong to the state that this one was cloned from,
	// which keeps appending to them. The tail must then be copied before a write.
	borrowed bool

	// Tables of the same state; see complete.
	Texts    *RecordTexts
	contacts *Contacts
	archived *int // Revisions.bytes
}

// An entryStart is the position of the first record of the entry at index.
type entryStart struct {
	index uint64
	at    RecordPosition
}

func newRecords() Records { return Records{} }

func (r *Records) clone() Records {
	return Records{Full: slices.Clip(r.Full), Tail: r.Tail, NewestID: r.NewestID, Deleted: r.Deleted, recent: r.recent, borrowed: true}
}

// Bytes returns the size of the event history, including its free text and archived revisions.
func (r *Records) Bytes() int {
	return len(r.Full)*SegmentBytes + r.tailOffset() - int(r.Deleted.Offset) + *r.Texts.Bytes + *r.archived
}

// tailOffset returns the offset of the next record in the tail.
func (r *Records) tailOffset() int {
	if len(r.Full) == 0 {
		return int(r.Deleted.Offset) + len(r.Tail.Data)
	}
	return len(r.Tail.Data)
}

// end returns the position after the newest record.
func (r *Records) end() RecordPosition {
	return RecordPosition((r.Deleted.Segments+uint64(len(r.Full))+1)<<SegmentBits + uint64(r.tailOffset()))
}

// NewestRecordID returns the id of the newest record, even if it has expired, or the zero id.
func (r *Records) NewestRecordID() RecordID { return r.NewestID }

// Add appends a record, and returns its position and its length-prefixed encoding.
func (r *Records) Add(rec *Record) (RecordPosition, []byte) {
	const room = binary.MaxVarintLen32 // for the length prefix
	if r.buffer == nil {
		r.buffer = make([]byte, room, 4*TypicalEncodedBytes)
	}
	framed, whole := rec.AppendCBOR(r.buffer)
	if !whole {
		framed = append(framed[:room], Must(EncMode.Marshal(new(*rec)))...) // the copy keeps rec off the heap
	}
	length := binary.AppendUvarint(make([]byte, 0, room), uint64(len(framed)-room))
	framed = framed[room-len(length):]
	copy(framed, length)

	switch {
	case r.tailOffset()+len(framed) > SegmentBytes:
		r.Full = append(r.Full, CompressSegment(r.Tail))
		r.Tail, r.borrowed = Segment{Data: make([]byte, 0, SegmentBytes)}, false
	case r.borrowed:
		r.Tail.Data, r.borrowed = append(make([]byte, 0, SegmentBytes), r.Tail.Data...), false
	}
	offset := r.tailOffset()
	if len(r.Tail.Data) == 0 {
		r.Tail.First, r.Tail.FirstMs = rec.ID, rec.TimeMs
	}
	r.Tail.Data = append(r.Tail.Data, framed...)
	r.NewestID = rec.ID
	number := r.Deleted.Segments + uint64(len(r.Full)) + 1
	at := RecordPosition(number<<SegmentBits | uint64(offset))
	if rec.ID.N == 0 {
		copy(r.recent[:], r.recent[1:])
		r.recent[len(r.recent)-1] = entryStart{rec.ID.Index, at}
	}
	return at, r.Tail.Data[len(r.Tail.Data)-len(framed):]
}

// RetainedSegment returns the ith retained segment, from 0, or an empty segment if i is out of range.
// Clones share it, so it must not be modified.
func (r *Records) RetainedSegment(i uint64) *Segment {
	switch {
	case i < uint64(len(r.Full)):
		return &r.Full[i]
	case i == uint64(len(r.Full)):
		return &r.Tail
	default:
		return &Segment{}
	}
}

// At returns the record at p, or false if retention has deleted it.
func (r *Records) At(p RecordPosition) (Record, bool) {
	number := p.segment()
	if p < r.Deleted.FirstRetained() {
		return Record{}, false
	}
	offset := int(p & (SegmentBytes - 1))
	if number == r.Deleted.Segments+1 {
		offset -= int(r.Deleted.Offset)
	}
	data := r.RetainedSegment(number - r.Deleted.Segments - 1).readFrom(offset)
	if len(data) == 0 {
		return Record{}, false
	}
	rec, _, err := UnpackRecord(data)
	r.CompleteRecord(&rec)
	return rec, err == nil && rec.ID.Compare(r.Deleted.Last) > 0
}

// TimeUpperBound returns a time that the record at p does not exceed, without decompressing the record. It returns
// false for the newest segment, and if retention may have deleted the record.
func (r *Records) TimeUpperBound(p RecordPosition) (ms int64, ok bool) {
	if p < r.Deleted.FirstRetained() {
		return 0, false
	}
	i := p.segment() - r.Deleted.Segments - 1
	own, next := r.RetainedSegment(i), r.RetainedSegment(i+1)
	return next.FirstMs, next.blockCount() > 0 && own.First.Compare(r.Deleted.Last) > 0
}

// ByID returns the record with the given id.
func (r *Records) ByID(id RecordID) (rec Record, ok bool) {
	r.eachFrame(id, func(frame []byte) bool {
		if found, _, _ := PeekNextRecord(frame); found == id {
			var err error
			rec, _, err = UnpackRecord(frame)
			r.CompleteRecord(&rec)
			ok = err == nil
		}
		return false
	})
	return rec, ok
}

// From yields the records in order, starting at id (inclusive). No record may be added meanwhile.
func (r *Records) From(id RecordID) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		r.eachFrame(id, func(frame []byte) bool {
			rec, _, err := UnpackRecord(frame)
			if err != nil {
				return false
			}
			r.CompleteRecord(&rec)
			return yield(rec)
		})
	}
}

// HasItem reports whether item seq of the entry at index has a retained record. It decodes none.
func (r *Records) HasItem(index, seq uint64) bool {
	var found uint64
	r.eachFrame(RecordID{Index: index}, func(frame []byte) bool {
		found = peekSeq(frame)
		return found < seq
	})
	return found == seq && seq != 0
}

// OfItem yields the retained records of item seq of the entry at index. It decodes no others.
func (r *Records) OfItem(index, seq uint64) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		r.eachFrame(RecordID{Index: index}, func(frame []byte) bool {
			if found := peekSeq(frame); found != seq {
				return found < seq
			}
			rec, _, err := UnpackRecord(frame)
			if err != nil {
				return false
			}
			r.CompleteRecord(&rec)
			return yield(rec)
		})
	}
}

func peekSeq(frame []byte) (seq uint64) {
	const seqKey = 2
	peek.EachField(stripLengthPrefix(frame), func(key uint64, value []byte) bool {
		seq, _, _ = peek.ReadUint(value)
		return key < seqKey
	})
	return seq
}

// eachFrame calls do with each retained record from id on, until do returns false. A frame is an
// encoded record with its length prefix, and is valid only during the call. do must not add records.
func (r *Records) eachFrame(id RecordID, do func(frame []byte) bool) {
	if id.Compare(r.Deleted.Last) <= 0 {
		id = RecordID{Index: r.Deleted.Last.Index + 1}
	}
	if len(r.Tail.Data) > 0 && r.Tail.First.Compare(id) <= 0 {
		eachFrameIn(skipRecordsBefore(id, r.tailFrom(id.Index)), do)
		return
	}
	start := sort.Search(len(r.Full), func(i int) bool { return r.Full[i].First.Compare(id) > 0 })
	var buffer []byte
	for i := max(start-1, 0); i <= len(r.Full); i++ {
		s := r.RetainedSegment(uint64(i))
		for k := s.blockOf(id); k < s.blockCount(); k++ {
			if !eachFrameIn(skipRecordsBefore(id, s.readBlock(k, &buffer)), do) {
				return
			}
		}
	}
}

// eachFrameIn is eachFrame for the records in data. It reports whether it reached their end.
func eachFrameIn(data []byte, do func(frame []byte) bool) bool {
	for len(data) > 0 {
		frame, ok := firstFrame(data)
		if !ok || !do(frame) {
			return false
		}
		data = data[len(frame):]
	}
	return true
}

// firstFrame returns the record at the start of data, with its length prefix.
func firstFrame(data []byte) (frame []byte, ok bool) {
	length, n := binary.Uvarint(data)
	if n <= 0 || length > uint64(len(data)-n) {
		return nil, false
	}
	return data[:n+int(length)], true
}

// stripLengthPrefix strips the length prefix of a frame.
func stripLengthPrefix(frame []byte) []byte {
	_, n := binary.Uvarint(frame)
	return frame[n:]
}

// tailFrom returns the tail without a part that is known to precede the entry at index.
func (r *Records) tailFrom(index uint64) []byte {
	end := r.end()
	for _, e := range slices.Backward(r.recent[:]) {
		if e.index <= index && e.at != 0 && end-e.at <= RecordPosition(len(r.Tail.Data)) {
			return r.Tail.Data[len(r.Tail.Data)-int(end-e.at):]
		}
	}
	return r.Tail.Data
}

// skipRecordsBefore drops the leading records of data that precede id, without decoding them.
func skipRecordsBefore(id RecordID, data []byte) []byte {
	for {
		found, size, ok := PeekNextRecord(data)
		if !ok || found.Compare(id) >= 0 {
			return data
		}
		data = data[size:]
	}
}

// PeekRecordID reads the id of an encoded record. Deterministic CBOR puts it first, under key 1, as
// the map {1: index, 2: number}.
func PeekRecordID(packed []byte) (id RecordID, ok bool) {
	const idStart = "\x01\xa2\x01" // key 1, a map of two, key 1
	major, _, fields, ok := peek.ReadHead(packed)
	if !ok || major != peek.Map || len(fields) < len(idStart) || string(fields[:len(idStart)]) != idStart {
		return id, false
	}
	index, rest, ok := peek.ReadUint(fields[len(idStart):])
	if !ok || len(rest) == 0 || rest[0] != 2 {
		return id, false
	}
	n, _, ok := peek.ReadUint(rest[1:])
	return RecordID{index, uint32(n)}, ok
}

// UnpackRecord decodes the record at the start of data, and returns the number of bytes consumed.
func UnpackRecord(data []byte) (Record, int, error) {
	frame, ok := firstFrame(data)
	if !ok {
		return Record{}, 0, fmt.Errorf("truncated record: %w", ErrCorrupt)
	}
	var rec Record
	if err := Decode(stripLengthPrefix(frame), &rec); err != nil {
		return Record{}, 0, fmt.Errorf("decode record: %w", err)
	}
	return rec, len(frame), nil
}

// SegmentCount returns the number of segments that hold records.
func (r *Records) SegmentCount() int {
	if len(r.Tail.Data) == 0 {
		return len(r.Full)
	}
	return len(r.Full) + 1
}

// AllSegments yields the uncompressed segments. Each is valid until the next is yielded.
func (r *Records) AllSegments() iter.Seq[SnapshotSegment] {
	return func(yield func(SnapshotSegment) bool) {
		var buffer []byte
		for i := range r.SegmentCount() {
			s := r.RetainedSegment(uint64(i))
			if !yield(SnapshotSegment{s.First, s.ReadAll(&buffer)}) {
				return
			}
		}
	}
}

// putSegment appends a segment read from a snapshot.
func (r *Records) putSegment(s SnapshotSegment) {
	if len(r.Tail.Data) > 0 {
		r.Full = append(r.Full, CompressSegment(r.Tail))
	}
	oldest, _, _ := UnpackRecord(s.Data) // corruption is caught by the snapshot's checksum
	r.Tail, r.borrowed = Segment{First: s.First, FirstMs: oldest.TimeMs, Data: s.Data}, true
	r.NewestID = lastRecordID(s.Data)
}

// lastRecordID returns the id of the last record of a segment.
func lastRecordID(data []byte) (last RecordID) {
	eachFrameIn(data, func(frame []byte) bool {
		if data = data[len(frame):]; len(data) == 0 {
			last, _ = PeekRecordID(stripLengthPrefix(frame))
		}
		return true
	})
	return last
}

// Before yields the records before id, newest first. The zero id starts at the newest record. It
// decodes one block of records at a time.
func (r *Records) Before(id RecordID) iter.Seq[Record] {
	return func(yield func(Record) bool) {
		var buffer []byte
		for i := len(r.Full); i >= 0; i-- {
			s := r.RetainedSegment(uint64(i))
			last := s.blockCount() - 1
			if !id.IsZero() {
				if s.First.Compare(id) >= 0 {
					continue
				}
				last = min(last, s.blockOf(id))
			}
			for k := last; k >= 0; k-- {
				list := unpackRecordsBefore(id, s.readBlock(k, &buffer))
				for n := len(list) - 1; n >= 0; n-- {
					r.CompleteRecord(&list[n])
					if list[n].ID.Compare(r.Deleted.Last) <= 0 || !yield(list[n]) {
						return
					}
				}
			}
		}
	}
}

// unpackRecordsBefore decodes the records in data that precede id, or all of them for the zero id.
func unpackRecordsBefore(id RecordID, data []byte) []Record {
	var list []Record
	for len(data) > 0 {
		rec, n, err := UnpackRecord(data)
		if err != nil || !id.IsZero() && rec.ID.Compare(id) >= 0 {
			break
		}
		list, data = append(list, rec), data[n:]
	}
	return list
}
