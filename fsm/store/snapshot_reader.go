package store

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
)

// A snapshotReader decodes a sequence of values. It hashes only the bytes of those values, not
// those it has read ahead.
type snapshotReader struct {
	source   io.Reader
	sum      hash.Hash
	buffer   []byte // bytes read from source and not yet hashed
	taken    int    // bytes of buffer already decoded
	table    string
	ahead    *SnapshotTable // a table header read early, because the snapshot omits the tables before it
	runAsync func(build func())
	err      error

	runParallel func(build func())
}

// snapshotBuffer is the initial read-ahead. The buffer grows for larger values.
const snapshotBuffer = 256 << 10

func newSnapshotReader(r io.Reader) *snapshotReader {
	return &snapshotReader{source: r, sum: sha256.New(), buffer: make([]byte, 0, snapshotBuffer)}
}

// decodeNext decodes the next value into v and returns its bytes, which are valid until the next call.
func (in *snapshotReader) decodeNext(v any) (written []byte) {
	for in.err == nil {
		left := in.buffer[in.taken:]
		rest, err := decodeFirst(left, v)
		if err == nil {
			in.taken += len(left) - len(rest)
			return left[:len(left)-len(rest)]
		}
		in.err = err
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			in.fillBuffer()
		}
	}
	return nil
}

// fillBuffer reads more input, and clears the end-of-input error if there was any.
func (in *snapshotReader) fillBuffer() {
	in.hashConsumed()
	if len(in.buffer) == cap(in.buffer) {
		in.buffer = append(make([]byte, 0, 2*cap(in.buffer)), in.buffer...)
	}
	n, err := io.ReadAtLeast(in.source, in.buffer[len(in.buffer):cap(in.buffer)], 1)
	in.buffer = in.buffer[:len(in.buffer)+n]
	if n > 0 || !errors.Is(err, io.EOF) {
		in.err = err
	}
}

// hashConsumed hashes the decoded bytes and drops them from the buffer.
func (in *snapshotReader) hashConsumed() {
	in.sum.Write(in.buffer[:in.taken])
	in.buffer = in.buffer[:copy(in.buffer, in.buffer[in.taken:])]
	in.taken = 0
}

// readHeader reads the header, and rejects a format or feature level that this binary does not
// support.
func (in *snapshotReader) readHeader() (SnapshotHeader, error) {
	var header SnapshotHeader
	in.decodeNext(&header)
	switch {
	case in.err != nil:
		return header, in.wrapError("header")
	case header.Magic != SnapshotMagic:
		return header, fmt.Errorf("not a rondo snapshot: %w", ErrSnapshot)
	case header.Format > SnapshotFormat:
		return header, fmt.Errorf("the snapshot has format %d, but this binary supports up to %d; upgrade the binary: %w", header.Format, SnapshotFormat, ErrSnapshot)
	case !feature.IsSupported(header.Meta.FeatureLevel):
		return header, fmt.Errorf("the snapshot needs feature level %d, but this binary supports up to %d; upgrade the binary: %w", header.Meta.FeatureLevel, MaxFeatureLevel, ErrSnapshot)
	}
	return header, nil
}

func (in *snapshotReader) wrapError(part string) error {
	if _, ok := errors.AsType[*cbor.UnknownFieldError](in.err); ok {
		return fmt.Errorf("read %s: %w: written by a newer version; upgrade this binary: %w", part, in.err, ErrSnapshot)
	}
	return fmt.Errorf("read %s: %w: %w", part, in.err, ErrSnapshot)
}

// verify checks the trailing checksum, that nothing follows it, and the hash chain. chain must
// have been given every segment.
func (in *snapshotReader) verify(chain *hashChainVerifier) error {
	in.hashConsumed()
	rest, err := io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(in.buffer), in.source), sha256.Size+1))
	switch {
	case err != nil:
		return fmt.Errorf("read checksum: %w: %w", err, ErrSnapshot)
	case !bytes.Equal(rest, in.sum.Sum(nil)):
		return fmt.Errorf("checksum does not match: %w", ErrSnapshot)
	}
	if err := chain.Finish(); err != nil {
		return fmt.Errorf("%w: %w", err, ErrSnapshot)
	}
	return nil
}

// rowsPerBuild is the number of rows inserted per batch; see ReadSnapshotConcurrently.
const rowsPerBuild = 2048

// readRows reads a table. A table missing from the snapshot stays empty. An unknown table causes
// an error when the records table is expected.
func readRows[V any](in *snapshotReader, name string, put func(V)) {
	readRowBatches(in, name, func(row *V) { in.decodeNext(row) }, func(rows []V) {
		for _, row := range rows {
			put(row)
		}
	})
}

func readRowBatches[R any](in *snapshotReader, name string, get func(*R), put func([]R)) {
	if in.ahead == nil {
		in.ahead = new(SnapshotTable)
		in.decodeNext(in.ahead)
	}
	if in.err != nil {
		return
	}
	in.table = name
	t := *in.ahead
	if t.Name != name {
		if name == lastTable {
			in.err = fmt.Errorf("found table %q, expected %q", t.Name, name)
		}
		return
	}
	in.ahead = nil
	// put copies the rows that it keeps, so batches can be reused. One batch may be running and
	// MaxConcurrentBuilds queued while the next is filled.
	var used [MaxConcurrentBuilds + 2][]R
	for left, part := t.Rows, 0; left > 0; part++ {
		rows := used[part%len(used)]
		if rows == nil {
			rows = make([]R, min(left, rowsPerBuild))
			used[part%len(used)] = rows
		}
		rows = rows[:min(left, rowsPerBuild)]
		clear(rows)
		for i := range rows {
			if get(&rows[i]); in.err != nil {
				return
			}
		}
		left -= uint64(len(rows))
		in.runAsync(func() { put(rows) })
	}
}

// A TableSize is the size of one table in a snapshot.
type TableSize struct {
	Name  string
	Rows  uint64
	Bytes uint64 // size of the rows before compression
}

// lastTable is the name of the last table in a snapshot; see WriteSnapshot.
const lastTable = "records"

// ScanSnapshot verifies a snapshot's checksum and hash chain, and returns its metadata and table
// sizes in order. It holds only one row in memory at a time. It returns the same errors as
// ReadSnapshot.
func ScanSnapshot(r io.Reader) (Meta, []TableSize, error) {
	in := newSnapshotReader(r)
	header, err := in.readHeader()
	if err != nil {
		return Meta{}, nil, err
	}
	var sizes []TableSize
	chain := NewHashChainVerifier(header.Meta)
	for done := false; !done; {
		var t SnapshotTable
		in.decodeNext(&t)
		var size uint64
		for range t.Rows {
			if t.Name == lastTable {
				var segment SnapshotSegment
				size += uint64(len(in.decodeNext(&segment)))
				chain.Add(segment)
			} else {
				size += uint64(len(in.decodeNext(new(cbor.RawMessage))))
			}
			if in.err != nil {
				break
			}
		}
		if in.err != nil {
			return header.Meta, sizes, in.wrapError(t.Name)
		}
		sizes = append(sizes, TableSize{t.Name, t.Rows, size})
		done = t.Name == lastTable
	}
	if err := in.verify(chain); err != nil {
		return header.Meta, sizes, fmt.Errorf("scan snapshot: %w", err)
	}
	return header.Meta, sizes, nil
}
