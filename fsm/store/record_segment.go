package store

import (
	"slices"
	"sort"

	"github.com/klauspost/compress/s2"
)

// A Segment holds whole, length-prefixed records. Segments are numbered from 1.
//
// The history is the largest part of a busy cluster's state, so a full segment is compressed. It is
// divided into blocks, and reading one record decompresses only its block.
//
// Invariant: compression changes only how a node stores records in memory. Positions, sizes, the hash
// chain and snapshots all refer to the uncompressed bytes.
type Segment struct {
	First   RecordID
	FirstMs int64  // time of the first record; derived
	Data    []byte // nil if the segment is compressed

	Compressed []byte
	Blocks     []compressedBlock
}

// A compressedBlock is a run of whole records in a compressed segment.
type compressedBlock struct {
	first  RecordID
	offset uint32 // in the uncompressed segment
	start  uint32 // in segment.compressed
}

// blockBytes is the size at which a block ends. Larger blocks compress better, but make reading one
// record slower.
const blockBytes = 4 << 10

// CompressSegment returns the compressed form of a segment that is no longer appended to.
func CompressSegment(s Segment) Segment {
	all := make([]byte, 0, len(s.Data)/2)
	blocks := make([]compressedBlock, 0, len(s.Data)/blockBytes+1)
	var buffer []byte
	for offset := 0; offset < len(s.Data); {
		rest := s.Data[offset:]
		first, _, _ := PeekNextRecord(rest)
		size := blockSize(rest)
		blocks = append(blocks, compressedBlock{first, uint32(offset), uint32(len(all))})
		buffer = s2.Encode(buffer[:cap(buffer)], rest[:size]) //nolint:staticcheck // its successor is one more module
		all, offset = append(all, buffer...), offset+size
	}
	return Segment{First: s.First, FirstMs: s.FirstMs, Compressed: slices.Clone(all), Blocks: blocks}
}

// blockSize returns the size of the block at the start of data. A large record gets a block of its
// own, so that its neighbours stay cheap to read. Unreadable data is kept, for VerifyChain to report.
func blockSize(data []byte) (size int) {
	for size < min(blockBytes, len(data)) {
		frame, ok := firstFrame(data[size:])
		if !ok {
			return len(data)
		}
		if size > 0 && len(frame) > blockBytes {
			break
		}
		size += len(frame)
	}
	return size
}

// blockCount returns the number of blocks. An uncompressed segment counts as one, unless it is empty.
func (s *Segment) blockCount() int { return max(len(s.Blocks), min(len(s.Data), 1)) }

// readBlock returns the records of block k. It decompresses them into *buffer, which it grows as needed.
func (s *Segment) readBlock(k int, buffer *[]byte) []byte {
	if s.Blocks == nil {
		return s.Data
	}
	end := len(s.Compressed)
	if k+1 < len(s.Blocks) {
		end = int(s.Blocks[k+1].start)
	}
	*buffer = Must(s2.Decode((*buffer)[:cap(*buffer)], s.Compressed[s.Blocks[k].start:end])) // cannot fail: this process compressed it
	return *buffer
}

// ReadAll returns all records. It decompresses them into *buffer, which it grows as needed.
func (s *Segment) ReadAll(buffer *[]byte) []byte {
	if s.Blocks == nil {
		return s.Data
	}
	*buffer = slices.Grow((*buffer)[:0], SegmentBytes)
	var one []byte
	for k := range s.Blocks {
		*buffer = append(*buffer, s.readBlock(k, &one)...)
	}
	return *buffer
}

// readFrom returns the bytes from offset to the end of their block.
func (s *Segment) readFrom(offset int) []byte {
	data := s.Data
	if s.Blocks != nil {
		k := sort.Search(len(s.Blocks), func(k int) bool { return int(s.Blocks[k].offset) > offset }) - 1
		data, offset = s.readBlock(k, new([]byte)), offset-int(s.Blocks[k].offset)
	}
	return data[min(offset, len(data)):]
}

// blockOf returns the last block that starts at or before id, or else 0.
func (s *Segment) blockOf(id RecordID) int {
	return max(sort.Search(len(s.Blocks), func(k int) bool { return s.Blocks[k].first.Compare(id) > 0 })-1, 0)
}
