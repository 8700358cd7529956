package storage

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/hashicorp/raft"
)

// walFile is a file whose size never changes. It is an alias, so that package memdisk can
// declare the same type.
type walFile = interface {
	WriteAt(content []byte, at int64) (int, error)
	// Sync returns once all that was written survives a crash.
	Sync() error
	Close() error
}

// A walRing writes the records of one generation sequentially and wraps around at the end of the
// file. It is not safe for concurrent use.
//
// Invariant: records that bolt may lack occupy at most half of the file. A torn write therefore
// cannot destroy a record that replay needs. The last intact record may list as unsettled some
// records that have since reached bolt, but those are also in the half before it.
type walRing struct {
	file       walFile
	generation walGeneration
	pages      int64
	next       int64            // position of the next record, in pages, without wrapping
	number     uint64           // of the last record
	unflushed  []recordPosition // records that bolt may lack, the oldest first
	end        logEnd           // of the log
	sums       []uint32         // CRC-32C of each page of the file
	buffer     []byte
}

type recordPosition struct {
	number uint64
	at     int64
}

// newWALRing writes the whole file. A write into blocks that are not allocated yet takes longer,
// and may find the volume full.
func newWALRing(file walFile, pages int64) (*walRing, error) {
	const pagesAtOnce = 256
	chunk := bytes.Repeat([]byte{filler}, int(min(pages, pagesAtOnce))*walPageBytes)
	for at := int64(0); at < pages; at += pagesAtOnce {
		if _, err := file.WriteAt(chunk[:min(pages-at, pagesAtOnce)*walPageBytes], at*walPageBytes); err != nil {
			return nil, err
		}
	}
	sums := slices.Repeat([]uint32{crc32.Checksum(chunk[:walPageBytes], castagnoli)}, int(pages))
	return &walRing{file: file, pages: pages, sums: sums}, file.Sync()
}

// maxRecordPages returns the maximum record size in pages. Such a record always fits once bolt has
// caught up.
func (r *walRing) maxRecordPages() int64 { return r.pages / 4 }

// startPageFor returns where a record of that many pages starts. Records never span the end of the
// file.
func (r *walRing) startPageFor(pages int64) int64 {
	if left := r.pages - r.next%r.pages; left < pages {
		return r.next + left
	}
	return r.next
}

// fits reports whether a record of that many pages fits, given that bolt has all records up to
// settled.
func (r *walRing) fits(pages int64, flushed uint64) bool {
	for len(r.unflushed) > 0 && r.unflushed[0].number <= flushed {
		r.unflushed = r.unflushed[1:]
	}
	oldest := r.next
	if len(r.unflushed) > 0 {
		oldest = r.unflushed[0].at
	}
	return r.startPageFor(pages)+pages-oldest <= r.pages/2
}

// isFillingUp reports whether entries should move to bolt now, before writers have to wait for
// space.
func (r *walRing) isFillingUp() bool {
	return len(r.unflushed) > 0 && r.next-r.unflushed[0].at > r.pages/4
}

// appendEntries durably appends a record. The caller has checked fits.
func (r *walRing) appendEntries(logs []*raft.Log, flushed uint64) error {
	end := r.end
	if last := logs[len(logs)-1]; last.Index >= end.index {
		end = logEnd{last.Index, last.Term}
	}
	at, err := r.writeRecord(walRecord{r.generation, r.number + 1, flushed, logs, walTrailer{end: end}})
	if err != nil {
		return err
	}
	r.number, r.end = r.number+1, end
	r.unflushed = append(r.unflushed, recordPosition{r.number, at})
	return nil
}

// startGeneration starts a generation at the front of the file, with a record that has no entries. A
// journal without any record of its generation is therefore damaged. Bolt has everything.
func (r *walRing) startGeneration(end logEnd) error {
	r.generation, r.next, r.unflushed, r.end = newGeneration(), 0, nil, end
	_, err := r.writeRecord(walRecord{generation: r.generation, number: r.number, flushed: r.number, trailer: walTrailer{end: end}})
	return err
}

// writeFinalRecord writes a last record, which withdraws the claim about the end of the log before
// that end is cut off. Bolt has everything.
func (r *walRing) writeFinalRecord() error {
	_, err := r.writeRecord(walRecord{generation: r.generation, number: r.number + 1, flushed: r.number + 1})
	return err
}

// writeRecord makes a record durable and returns where it begins.
func (r *walRing) writeRecord(next walRecord) (at int64, err error) {
	pages := recordPageCount(next.logs)
	at = r.startPageFor(pages)
	next.trailer.following = r.sums[(at+pages)%r.pages]
	if r.buffer, err = next.appendTo(r.buffer[:0]); err != nil {
		return 0, err
	}
	for i := range pages {
		r.sums[at%r.pages+i] = crc32.Checksum(r.buffer[i*walPageBytes:][:walPageBytes], castagnoli)
	}
	if _, err := r.file.WriteAt(r.buffer, at%r.pages*walPageBytes); err != nil {
		return 0, fmt.Errorf("write journal: %w", err)
	}
	if err := r.file.Sync(); err != nil {
		return 0, fmt.Errorf("sync journal: %w", err)
	}
	r.next = at + pages
	return at, nil
}
