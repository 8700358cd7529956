package storage

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/hashicorp/raft"
)

// replayWAL moves into bolt what a crash has left in the journal, and removes the journal
// and its mark. If the journal may have lost records at its end, it calls raise first, before
// it changes anything.
func replayWAL(bolt raft.LogStore, files walStorage, recordDoubt func(reason string) error) (entries int, err error) {
	m, found, err := findWALMarker(bolt)
	if err != nil {
		return 0, err
	}
	content, err := files.ReadWAL()
	if err != nil {
		return 0, err
	}
	if !found {
		// The journal was being created, replaced or removed, and bolt has all of its entries.
		// That is verified, because damage to bolt can hide the mark with the last entries.
		if s := scanFirstGeneration(content); s != nil {
			if err := s.lastRecord().trailer.end.check(bolt); err != nil {
				return 0, err
			}
		}
		return 0, files.RemoveWAL()
	}
	if entries, err = replayRecords(bolt, content, m, recordDoubt); err != nil {
		return 0, err
	}
	if err := deleteWALMarker(bolt); err != nil {
		return 0, err
	}
	return entries, files.RemoveWAL()
}

func replayRecords(bolt raft.LogStore, content []byte, m walMarker, recordDoubt func(reason string) error) (entries int, err error) {
	switch {
	case content == nil:
		return 0, ErrNoWAL
	case int64(len(content)) != m.pages*walPageBytes:
		return 0, corruptError("its journal has %d bytes, not %d", len(content), m.pages*walPageBytes)
	}
	s := scanFirstGeneration(content)
	if s == nil || s.generation != m.generation {
		if s != nil && m.framed {
			return 0, corruptError("the journal and raft.db are from different points in time")
		}
		s = scanWAL(content, m.generation)
	}
	// No crash leaves a framed journal without records. If bolt is empty too, the list of members
	// is lost with it, and a doubt could never be resolved.
	if first, err := bolt.FirstIndex(); err == nil && first == markerIndex && m.framed && len(s.records) == 0 {
		return 0, corruptError("the journal held the whole log, and none of its records can be read")
	}
	records, err := s.unflushedRecords()
	if err != nil {
		return 0, err
	}
	if reason := s.lostTailReason(m.framed); reason != "" {
		if err := recordDoubt(reason); err != nil {
			return 0, err
		}
	}
	var logs []*raft.Log
	for _, r := range records {
		logs = append(logs, r.logs...)
	}
	if len(logs) > 0 {
		if err := bolt.StoreLogs(logs); err != nil {
			return 0, fmt.Errorf("replay the journal: %w", err)
		}
	}
	return len(logs), s.lastRecord().trailer.end.check(bolt)
}

// A walScan is what a journal file holds of one generation.
type walScan struct {
	content    []byte
	generation walGeneration
	records    []walRecord // the intact ones, by number
	next       int         // offset of the page after the last intact record
	broken     bool        // a page starts like a record of this generation and is not one
	announced  uint64      // the highest record number in a trailer
}

func scanWAL(content []byte, g walGeneration) *walScan {
	s := &walScan{content: content, generation: g}
	for end := walPageBytes; end <= len(content); end += walPageBytes {
		if t, ok := readTrailer(content[:end]); ok && t.generation == g {
			s.announced = max(s.announced, t.number)
		}
	}
	var newest uint64
	for at := 0; at+walPageBytes <= len(content); {
		if r, pages, ok := readRecord(content[at:], g); ok {
			s.records = append(s.records, r)
			at += pages * walPageBytes
			if r.number >= newest {
				newest, s.next = r.number, at%len(content)
			}
			continue
		}
		s.broken = s.broken || g.resembles(content[at:])
		at += walPageBytes
	}
	slices.SortFunc(s.records, func(a, b walRecord) int { return cmp.Compare(a.number, b.number) })
	return s
}

// lastRecord returns the newest intact record, or the zero value.
func (s *walScan) lastRecord() walRecord {
	if len(s.records) == 0 {
		return walRecord{}
	}
	return s.records[len(s.records)-1]
}

// unflushedRecords returns the records that bolt may lack, in order.
//
// Each record was synced before the next one was written, so only the last one can be torn.
// A record that is missing before an intact one was damaged.
func (s *walScan) unflushedRecords() ([]walRecord, error) {
	last := s.lastRecord()
	found := slices.DeleteFunc(slices.Clone(s.records), func(r walRecord) bool { return r.number <= last.flushed })
	for i, r := range found {
		if want := last.flushed + uint64(i) + 1; r.number != want {
			return nil, corruptError("record %d of its journal is damaged, and %d comes after it", want, last.number)
		}
	}
	return found, nil
}

// lostTailReason returns why a record may have followed the last intact one, or "".
//
// Invariants: the ring overwrites the file in ascending order, so what remains of an old record
// is all of it or its end, never its header without its body. A framed journal starts with a
// record of the current generation. A new record begins after the last one, or at the front.
//
// A last record whose pages have all reverted to their previous content leaves no trace. Nor does one that is wholly
// zeroed where its first page held zeros before, because a trailer checksums only the one page that follows it.
func (s *walScan) lostTailReason(framed bool) string {
	switch {
	case s.broken, s.announced > s.lastRecord().number:
		return "a record of the journal is torn or damaged"
	case !framed:
		return ""
	}
	if _, _, ok := readRecord(s.content, s.generation); !ok {
		return "the first record of the journal is missing"
	}
	if t := s.lastRecord().trailer; t.following != crc32.Checksum(s.content[s.next:][:walPageBytes], castagnoli) {
		return "the end of the journal is torn or damaged"
	}
	return ""
}

// scanFirstGeneration scans the generation of the first record in the file. It returns nil if that
// record is not intact.
func scanFirstGeneration(content []byte) *walScan {
	var g walGeneration
	copy(g[:], content)
	if _, _, ok := readRecord(content, g); !ok {
		return nil
	}
	return scanWAL(content, g)
}
