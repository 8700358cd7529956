package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"slices"
)

// The layout of a bbolt file, version 2. Numbers are in the byte order of the machine.
const (
	boltPageHeader = 16 // id (8 bytes), flags (2), count (2), overflow (4)
	boltElement    = 16 // branch: position, key size, child (8); leaf: flags, position, key size, value size
	boltBucket     = 16 // root page (0: an inline page follows), sequence
	boltMetaBytes  = 64 // magic, version, page size, flags, bucket, freelist, pages, transaction, checksum

	boltBranch   = 0x01
	boltLeaf     = 0x02
	boltIsBucket = 0x01
)

// logKeyBytes is the size of every key in raft-boltdb's bucket of entries: the key is the index.
const logKeyBytes = 8

var nativeEndian = binary.NativeEndian

// checkBolt verifies the structure of raft.db before bbolt opens it, and returns ErrCorrupt if
// it is damaged. bbolt trusts its pages: on a damaged one it panics in a goroutine of its own,
// faults on its memory map, or hides rows. The rows themselves have their own checksums.
func checkBolt(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	f := &boltFile{file: file, size: uint64(info.Size())}
	root, err := f.readMetas()
	if err != nil {
		return err
	}
	if err := f.walk(root, boltPageBounds{buckets: true}); err != nil {
		return err
	}
	// bbolt makes a file without buckets, and raft-boltdb adds both in transaction 2.
	if f.transaction > 1 && !(slices.Contains(f.buckets, "conf") && slices.Contains(f.buckets, "logs")) {
		return corruptError("the buckets are %q, not conf and logs", f.buckets)
	}
	return nil
}

type boltFile struct {
	file        io.ReaderAt
	size        uint64
	pageSize    uint64
	transaction uint64
	seen        []bool // by page
	buckets     []string
}

// A boltPageBounds is what the parent of a page says about it.
type boltPageBounds struct {
	first, limit []byte // the first key, and a key above the last; nil: any
	buckets      bool   // its rows are buckets
	entries      bool   // its keys are log indexes
}

// A boltPageElement is an element of a page: a key with either a child page or a value.
type boltPageElement struct {
	key, value []byte
	child      uint64
	flags      uint32
}

func (f *boltFile) read(at, length uint64) ([]byte, error) {
	if at+length > f.size {
		return nil, corruptError("the file is truncated: it has %d bytes and needs at least %d", f.size, at+length)
	}
	b := make([]byte, length)
	_, err := f.file.ReadAt(b, int64(at))
	return b, err
}

// readMetas returns the root page. Both meta pages must be intact: bbolt would silently use
// the older one, and forget a vote or entries. A crash cannot tear a meta page, because its
// content fits into one sector.
func (f *boltFile) readMetas() (root uint64, err error) {
	var pages uint64
	for page := range uint64(2) {
		meta, err := f.read(page*f.pageSize+boltPageHeader, boltMetaBytes)
		if err != nil {
			return 0, err
		}
		sum := fnv.New64a()
		_, _ = sum.Write(meta[:56]) // it never fails
		if sum.Sum64() != nativeEndian.Uint64(meta[56:]) {
			return 0, corruptError("meta page %d fails its checksum", page)
		}
		f.pageSize = uint64(nativeEndian.Uint32(meta[8:]))
		if transaction := nativeEndian.Uint64(meta[48:]); transaction >= f.transaction {
			f.transaction, root, pages = transaction, nativeEndian.Uint64(meta[16:]), nativeEndian.Uint64(meta[40:])
		}
	}
	if pages*f.pageSize > f.size {
		return 0, corruptError("the file is truncated: it has %d bytes and needs at least %d", f.size, pages*f.pageSize)
	}
	f.seen = make([]bool, pages)
	return root, nil
}

// readPage reads a page with its overflow pages. No page is in the tree twice.
func (f *boltFile) readPage(id uint64) ([]byte, error) {
	if id < 2 || id >= uint64(len(f.seen)) {
		return nil, corruptError("page %d is outside the file", id)
	}
	page, err := f.read(id*f.pageSize, f.pageSize)
	if err != nil {
		return nil, err
	}
	end := id + 1 + uint64(nativeEndian.Uint32(page[12:]))
	if nativeEndian.Uint64(page) != id || end > uint64(len(f.seen)) || slices.Contains(f.seen[id:end], true) {
		return nil, corruptError("the header of page %d is damaged, or the page is used twice", id)
	}
	for i := id; i < end; i++ {
		f.seen[i] = true
	}
	if end == id+1 {
		return page, nil
	}
	return f.read(id*f.pageSize, (end-id)*f.pageSize)
}

func (f *boltFile) walk(id uint64, span boltPageBounds) error {
	page, err := f.readPage(id)
	if err != nil {
		return err
	}
	rows, err := parseBoltRows(page, span, f.pageSize)
	if err != nil {
		return corruptError("page %d is damaged: %w", id, err)
	}
	for i, row := range rows {
		switch {
		case nativeEndian.Uint16(page[8:]) == boltBranch:
			below := span
			below.first = row.key
			if i+1 < len(rows) {
				below.limit = rows[i+1].key
			}
			err = f.walk(row.child, below)
		case span.buckets:
			err = f.checkBucket(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *boltFile) checkBucket(row boltPageElement) error {
	f.buckets = append(f.buckets, string(row.key))
	span := boltPageBounds{entries: string(row.key) == "logs"}
	switch size := len(row.value); {
	case size == boltBucket:
		return f.walk(nativeEndian.Uint64(row.value), span)
	case size < boltBucket+boltPageHeader || nativeEndian.Uint64(row.value) != 0 || nativeEndian.Uint16(row.value[boltBucket+8:]) != boltLeaf:
		return corruptError("the header of bucket %q is damaged", row.key)
	}
	if _, err := parseBoltRows(row.value[boltBucket:], span, 0); err != nil {
		return corruptError("bucket %q is damaged: %w", row.key, err)
	}
	return nil
}

// parseBoltRows reads the elements of a page, of which at most slack bytes are unused.
//
// Invariants of bbolt that this relies on: keys and values follow the elements in order and
// without gaps, so a wrong count, position or size shows. Unused bytes are zero.
func parseBoltRows(page []byte, span boltPageBounds, slack uint64) ([]boltPageElement, error) {
	kind, count, size := nativeEndian.Uint16(page[8:]), uint64(nativeEndian.Uint16(page[10:])), uint64(len(page))
	used := boltPageHeader + count*boltElement
	if kind != boltBranch && kind != boltLeaf || used > size {
		return nil, fmt.Errorf("it has type %d and %d rows", kind, count)
	}
	rows := make([]boltPageElement, count)
	for i := range rows {
		at := uint64(boltPageHeader + i*boltElement)
		element, row := page[at:], &rows[i]
		var valueSize uint64
		if kind == boltLeaf {
			row.flags, valueSize = nativeEndian.Uint32(element), uint64(nativeEndian.Uint32(element[12:]))
			element = element[4:]
		} else {
			row.child = nativeEndian.Uint64(element[8:])
		}
		keySize := uint64(nativeEndian.Uint32(element[4:]))
		if at+uint64(nativeEndian.Uint32(element)) != used || keySize == 0 || used+keySize+valueSize > size {
			return nil, fmt.Errorf("row %d is out of place", i)
		}
		if kind == boltLeaf && (row.flags&boltIsBucket != 0) != span.buckets {
			return nil, fmt.Errorf("row %d has flags %d", i, row.flags)
		}
		row.key, row.value = page[used:][:keySize], page[used+keySize:][:valueSize]
		used += keySize + valueSize
	}
	if size-used > slack || count == 0 && (kind == boltBranch || len(bytes.Trim(page[used:], "\x00")) > 0) {
		return nil, errors.New("rows are missing")
	}
	return rows, span.check(rows)
}

func (s boltPageBounds) check(rows []boltPageElement) error {
	if s.first != nil && (len(rows) == 0 || !bytes.Equal(rows[0].key, s.first)) {
		return errors.New("its first key is not the one that its parent names")
	}
	for i, row := range rows {
		// The last key of a page can grow into the unused bytes without putting a row out of place.
		if s.entries && len(row.key) != logKeyBytes {
			return fmt.Errorf("the key of row %d has %d bytes, not %d", i, len(row.key), logKeyBytes)
		}
		if i > 0 && bytes.Compare(rows[i-1].key, row.key) >= 0 || s.limit != nil && bytes.Compare(row.key, s.limit) >= 0 {
			return fmt.Errorf("the key of row %d is out of order", i)
		}
	}
	return nil
}
