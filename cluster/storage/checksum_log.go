package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/hashicorp/raft"
)

// checksumBytes is the size of a seal: a CRC-32C that follows what it protects.
const checksumBytes = 4

// checksummedLogs appends a checksum to the Extensions of every stored entry, and verifies and strips
// it on read.
//
// Older releases write no Extensions and ignore those they read. Their entries have only the
// checksum inside the command (Options.Verify). As leaders they send stored entries unchanged,
// so an entry may arrive already sealed.
type checksummedLogs struct{ raft.LogStore }

// entryChecksum covers everything that Raft or isAnchor relies on. Of AppendedAt that is only
// whether it is set.
func entryChecksum(l *raft.Log, extensions []byte) uint32 {
	var room [22]byte
	head := binary.BigEndian.AppendUint64(room[:0], l.Index)
	head = binary.BigEndian.AppendUint64(head, l.Term)
	head = binary.BigEndian.AppendUint32(head, uint32(len(l.Data)))
	head = append(head, byte(l.Type))
	if !l.AppendedAt.IsZero() {
		room[len(head)] = 1
	}
	return crc32.Update(crc32.Update(crc32.Checksum(room[:], castagnoli), castagnoli, l.Data), castagnoli, extensions)
}

func hasChecksum(l *raft.Log) bool {
	at := len(l.Extensions) - checksumBytes
	return at >= 0 && binary.BigEndian.Uint32(l.Extensions[at:]) == entryChecksum(l, l.Extensions[:at])
}

func (s checksummedLogs) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// StoreLogs seals copies: Raft goes on using the entries that it passes.
func (s checksummedLogs) StoreLogs(logs []*raft.Log) error {
	copies, sealed := make([]raft.Log, len(logs)), make([]*raft.Log, len(logs))
	for i, l := range logs {
		copies[i], sealed[i] = *l, &copies[i]
		if !hasChecksum(l) {
			copies[i].Extensions = binary.BigEndian.AppendUint32(slices.Clip(l.Extensions), entryChecksum(l, l.Extensions))
		}
	}
	return s.LogStore.StoreLogs(sealed)
}

func (s checksummedLogs) GetLog(index uint64, log *raft.Log) error {
	*log = raft.Log{} // a field that damage has removed must not keep an earlier value
	if err := s.LogStore.GetLog(index, log); err != nil {
		return err
	}
	switch size := len(log.Extensions); {
	case log.Index != index:
		return corruptError("found entry %d at index %d", log.Index, index)
	case size > 0 && !hasChecksum(log):
		return corruptError("log entry %d fails its checksum", index)
	case size > checksumBytes:
		log.Extensions = log.Extensions[:size-checksumBytes]
	default:
		log.Extensions = nil
	}
	return nil
}

// checkLogContinuity verifies that the log continues the snapshot that ends at index from (0: none)
// without a gap, and reaches at least the index through. RepairLog reads the entries before.
func checkLogContinuity(logs raft.LogStore, from, through uint64) error {
	first, errFirst := logs.FirstIndex()
	last, errLast := logs.LastIndex()
	if err := errors.Join(errFirst, errLast); err != nil {
		return fmt.Errorf("read the first and last log index: %w", err)
	}
	var entry raft.Log
	if first > 0 {
		if err := logs.GetLog(first, &entry); err != nil {
			return err
		}
	}
	for index := from + 1; index <= max(last, through); index++ {
		err := logs.GetLog(index, &entry)
		missing := errors.Is(err, raft.ErrLogNotFound) || err == nil && index > 1 && isAnchor(&entry)
		switch {
		case missing && from == 0 && through > 0:
			return corruptError("no snapshot in groups/0/snapshots can be read, and the log lacks entry %d", index)
		case missing:
			return corruptError("entry %d is neither in the log nor in a snapshot that can be read", index)
		case err != nil:
			return err
		}
	}
	return nil
}
