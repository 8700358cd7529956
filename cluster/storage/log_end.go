package storage

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// A logEnd names the last entry of the log. It is stored apart from the log, because damage
// that hides the last entries leaves a shorter log that is valid in itself. The zero value
// claims nothing.
type logEnd struct{ index, term uint64 }

const logEndBytes = 16

func logEndOf(logs raft.LogStore) (logEnd, error) {
	last, err := logs.LastIndex()
	if err != nil || last == 0 {
		return logEnd{}, err
	}
	var entry raft.Log
	if err := logs.GetLog(last, &entry); err != nil {
		return logEnd{}, fmt.Errorf("read the last log entry, %d: %w", last, err)
	}
	return logEnd{last, entry.Term}, nil
}

func (e logEnd) appendTo(b []byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, e.index), e.term)
}

func readLogEnd(b []byte) logEnd {
	return logEnd{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}
}

// check returns ErrCorrupt unless the log contains the entry.
func (e logEnd) check(logs raft.LogStore) error {
	if e.index == 0 {
		return nil
	}
	var entry raft.Log
	switch err := logs.GetLog(e.index, &entry); {
	case errors.Is(err, raft.ErrLogNotFound), err == nil && entry.Term != e.term:
		return corruptError("the log ended with entry %d of term %d, which raft.db no longer has", e.index, e.term)
	default:
		return err
	}
}
