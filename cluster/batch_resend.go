package cluster

import (
	"bytes"
	"math/rand/v2"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A node that resends an item gets a replayed outcome if its first copy was applied. For the caller that is no
// replay: its request made the change, and a secret that the node generated for it is the stored one. The same
// key can also belong to the caller's earlier request, so the node compares its item with the one in the log.

// An item's deadline is random within deadlineSpreadMs, which tells two requests with the same body apart.
// The margin keeps a leader whose time is slightly behind from shortening it.
const (
	deadlineMarginMs = 1000
	deadlineSpreadMs = 4000
)

func newItemDeadline(nowMs int64) int64 {
	return nowMs + store.GeneratedKeyLifetimeMs - deadlineMarginMs - rand.Int64N(deadlineSpreadMs)
}

// clearOwnReplays corrects the outcomes, one per item, that replay an earlier attempt of the same proposal.
func (b batch) clearOwnReplays(outcomes []store.Outcome, logs raft.LogStore) {
	var logged []fsm.Item
	var loggedIndex uint64
	next := 0
	for _, p := range b {
		if p.item == nil {
			continue
		}
		outcome := &outcomes[next]
		next++
		if !p.maybeAppended || !outcome.Replayed {
			continue
		}
		if outcome.Index != loggedIndex {
			logged, loggedIndex = readLoggedItems(logs, outcome.Index), outcome.Index
		}
		first := slices.IndexFunc(logged, func(it fsm.Item) bool { return bytes.Equal(it.Key, p.item.Key) })
		isOwn := first >= 0 && logged[first].NotAfterMs == p.item.NotAfterMs && bytes.Equal(logged[first].Body, p.item.Body)
		outcome.Replayed = !isOwn
	}
}

// readLoggedItems returns nil if the entry has been compacted.
func readLoggedItems(logs raft.LogStore, index uint64) []fsm.Item {
	var stored raft.Log
	if logs.GetLog(index, &stored) != nil {
		return nil
	}
	entry, _ := fsm.DecodeEntry(stored.Data) // it was applied, so it decodes
	return entry.Items
}
