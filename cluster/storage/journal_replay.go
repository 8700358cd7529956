package storage

import (
	"fmt"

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
	content, err := files.read()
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
		return 0, files.remove()
	}
	if entries, err = replayRecords(bolt, content, m, recordDoubt); err != nil {
		return 0, err
	}
	if err := deleteWALMarker(bolt); err != nil {
		return 0, err
	}
	return entries, files.remove()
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
