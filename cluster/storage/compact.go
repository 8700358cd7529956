package storage

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// deleteChunk is the most log entries that one transaction deletes. A deletion blocks appends and
// counts against the guard's time limit, and a large state has millions of entries between snapshots.
const deleteChunk = 5000

// DeleteUpTo deletes the log through index last, which a snapshot must cover.
//
// Invariant: the oldest entries go first, so an interrupted deletion leaves no gap.
func DeleteUpTo(logs raft.LogStore, last uint64) error {
	for {
		first, err := logs.FirstIndex()
		if err != nil || first == 0 || first > last {
			return err
		}
		end := min(last, first+deleteChunk-1)
		if err := logs.DeleteRange(first, end); err != nil {
			return fmt.Errorf("delete entries %d to %d, which a snapshot has replaced: %w", first, end, err)
		}
	}
}
