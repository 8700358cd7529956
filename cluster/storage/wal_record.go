package storage

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/hashicorp/raft"
)

// A walRecord is the data of one StoreLogs call. It is atomic, like a bolt transaction. It starts
// on a new page, so writing it cannot damage earlier records:
//
//	generation  16 bytes  records of other generations are ignored
//	number       8 bytes  1, 2, 3, ... within the generation
//	settled      8 bytes  bolt has all records up to this number
//	length       4 bytes  of the entries
//	checksum     4 bytes  CRC-32C of the record without this field
//	entries
//	zeros
//	trailer     48 bytes  ends the last page
//
// Numbers are big endian. An entry consists of index and term (8 bytes each), type (1), time
// (15, as marshalled by time.Time in UTC), and data and extensions, each preceded by its length
// (4).
type walRecord struct {
	generation walGeneration
	number     uint64
	flushed    uint64
	logs       []*raft.Log
	trailer    walTrailer // the zero value if it is missing or damaged
}

// A walTrailer shows that a record was written even if its header is lost, and whether anything was
// written after it:
//
//	generation  16 bytes
//	number       8 bytes
//	following    4 bytes  CRC-32C of the page after the record, before it is reused
//	end         16 bytes  index and term of the last entry of the log
//	checksum     4 bytes  CRC-32C of the trailer
//
// Older releases write no trailer and skip it as padding.
type walTrailer struct {
	generation walGeneration
	number     uint64
	following  uint32
	end        logEnd
}

// A walGeneration is random, so that neither stale data nor user-supplied data can be mistaken for
// a record.
type walGeneration [16]byte

const (
	walPageBytes = 4096
	recordHeader = 40
	trailerBytes = 48
	checksumAt   = 36
	timeBytes    = 15
	entryBytes   = 8 + 8 + 1 + timeBytes + 4 + 4 // without data and extensions

	// filler is the content of pages that no record has used yet. It is not zero, so that a
	// record that reads as zeros differs from one that was never written.
	filler = 0xa5
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func newGeneration() (g walGeneration) {
	_, _ = rand.Read(g[:]) // it never fails
	return g
}

// resembles reports whether b starts with this generation, give or take a few damaged bytes.
func (g walGeneration) resembles(b []byte) bool {
	same := 0
	for i := range g {
		if b[i] == g[i] {
			same++
		}
	}
	return same >= len(g)*3/4
}

// recordPageCount returns the number of pages in a record of these entries.
func recordPageCount(logs []*raft.Log) int64 {
	size := int64(recordHeader + trailerBytes)
	for _, l := range logs {
		size += int64(entryBytes + len(l.Data) + len(l.Extensions))
	}
	return (size + walPageBytes - 1) / walPageBytes
}

// appendTo appends the record to b, which is empty, up to the end of a page.
func (r walRecord) appendTo(b []byte) ([]byte, error) {
	b = append(b, r.generation[:]...)
	b = binary.BigEndian.AppendUint64(b, r.number)
	b = binary.BigEndian.AppendUint64(b, r.flushed)
	b = append(b, make([]byte, recordHeader-len(b))...)
	for _, l := range r.logs {
		b = binary.BigEndian.AppendUint64(b, l.Index)
		b = binary.BigEndian.AppendUint64(b, l.Term)
		b = append(b, byte(l.Type))
		at, err := l.AppendedAt.UTC().MarshalBinary()
		if err != nil || len(at) != timeBytes {
			return nil, fmt.Errorf("write the time of entry %d: %d bytes: %w", l.Index, len(at), err)
		}
		b = append(b, at...)
		for _, field := range [][]byte{l.Data, l.Extensions} {
			b = binary.BigEndian.AppendUint32(b, uint32(len(field)))
			b = append(b, field...)
		}
	}
	binary.BigEndian.PutUint32(b[checksumAt-4:], uint32(len(b)-recordHeader))
	binary.BigEndian.PutUint32(b[checksumAt:], recordChecksum(b))
	at := int(recordPageCount(r.logs))*walPageBytes - trailerBytes
	b = append(b, make([]byte, at-len(b))...)
	b = append(b, r.generation[:]...)
	b = binary.BigEndian.AppendUint64(b, r.number)
	b = r.trailer.end.appendTo(binary.BigEndian.AppendUint32(b, r.trailer.following))
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b[at:], castagnoli)), nil
}

// readTrailer reads the trailer that b ends with.
func readTrailer(b []byte) (t walTrailer, ok bool) {
	b = b[len(b)-trailerBytes:]
	if crc32.Checksum(b[:trailerBytes-4], castagnoli) != binary.BigEndian.Uint32(b[trailerBytes-4:]) {
		return t, false
	}
	return walTrailer{walGeneration(b), binary.BigEndian.Uint64(b[16:]), binary.BigEndian.Uint32(b[24:]), readLogEnd(b[28:])}, true
}

func recordChecksum(whole []byte) uint32 {
	return crc32.Update(crc32.Checksum(whole[:checksumAt], castagnoli), castagnoli, whole[recordHeader:])
}

// readRecord decodes the record at the start of b. ok is false if the record is incomplete or of
// another generation.
func readRecord(b []byte, g walGeneration) (r walRecord, pages int, ok bool) {
	if len(b) < recordHeader || !bytes.Equal(b[:len(g)], g[:]) {
		return r, 0, false
	}
	length := int(binary.BigEndian.Uint32(b[checksumAt-4:]))
	if length > len(b)-recordHeader {
		return r, 0, false
	}
	whole := b[:recordHeader+length]
	if recordChecksum(whole) != binary.BigEndian.Uint32(b[checksumAt:]) {
		return r, 0, false
	}
	r = walRecord{generation: g, number: binary.BigEndian.Uint64(b[16:]), flushed: binary.BigEndian.Uint64(b[24:])}
	r.logs, ok = readEntries(whole[recordHeader:])
	if pages = int(recordPageCount(r.logs)); pages*walPageBytes <= len(b) {
		if t, found := readTrailer(b[:pages*walPageBytes]); found && t.generation == g && t.number == r.number {
			r.trailer = t
			return r, pages, ok
		}
	}
	return r, (len(whole) + walPageBytes - 1) / walPageBytes, ok
}

func readEntries(b []byte) (logs []*raft.Log, ok bool) {
	for len(b) > 0 {
		if len(b) < entryBytes {
			return nil, false
		}
		l := &raft.Log{Index: binary.BigEndian.Uint64(b), Term: binary.BigEndian.Uint64(b[8:]), Type: raft.LogType(b[16])}
		var at time.Time
		if at.UnmarshalBinary(b[17:17+timeBytes]) != nil {
			return nil, false
		}
		l.AppendedAt = at
		b = b[17+timeBytes:]
		for _, field := range []*[]byte{&l.Data, &l.Extensions} {
			if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) {
				return nil, false
			}
			end := 4 + int(binary.BigEndian.Uint32(b))
			if end > 4 {
				*field = bytes.Clone(b[4:end])
			}
			b = b[end:]
		}
		logs = append(logs, l)
	}
	return logs, true
}
