package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A sentBatch is a batch whose items were all acknowledged.
type sentBatch struct {
	Keys []string // idempotency keys, in the order of the items
	Seqs []uint64 // as acknowledged
}

// sendBatches sends one batch after another through ProposeInOrder. A few are too long for one
// entry. A batch that fails is sent again whole, with the same keys, through any node.
func (s *simulation) sendBatches(load context.Context, rng *rand.Rand) {
	for number := 0; load.Err() == nil; number++ {
		size := 2 + rng.IntN(6)
		if rng.IntN(25) == 0 {
			size += maxSequence
		}
		b := sentBatch{Seqs: make([]uint64, size)}
		for i := range size {
			b.Keys = append(b.Keys, fmt.Sprintf("batch-%d-%d", number, i))
		}
		for !s.tryBatch(b, rng) {
			if sleep(s.ctx, 20*time.Millisecond); s.ctx.Err() != nil {
				s.history.addViolation("batch %d: no outcome until the end", number)
				return
			}
		}
		s.history.withLock(func() { s.history.batches = append(s.history.batches, b) })
		sleep(load, time.Duration(rng.IntN(4000))*time.Millisecond)
	}
}

// tryBatch fills in b.Seqs, and reports whether every item was acknowledged.
func (s *simulation) tryBatch(b sentBatch, rng *rand.Rand) (complete bool) {
	items := make([]fsm.Item, len(b.Keys))
	for i, key := range b.Keys {
		items[i] = newItem(fsm.PutGroup{ID: "batched", Name: key}, key)
	}
	attempt, cancel := context.WithTimeout(s.ctx, time.Duration(20+rng.IntN(1500))*time.Millisecond)
	defer cancel()
	at, complete := 0, true
	s.randomLiveNode(rng).group.ProposeInOrder(attempt, items, func(outcome store.Outcome, _ uint64, err error) {
		switch {
		case errors.Is(err, errNotUnderstood):
			s.history.addViolation("%s failed although all nodes run the same version: %v", b.Keys[at], err)
		case err != nil || isExpired(outcome):
			complete = false
		case outcome.Rejection != nil:
			s.history.addViolation("%s was rejected: %v", b.Keys[at], outcome.Rejection)
		case b.Seqs[at] != 0 && b.Seqs[at] != outcome.Seq:
			s.history.addViolation("%s was acknowledged as command %d and as command %d", b.Keys[at], b.Seqs[at], outcome.Seq)
		default:
			b.Seqs[at] = outcome.Seq
		}
		at++
	})
	return complete
}

// checkBatches checks that the log applies each item of a batch once, as the command that was
// acknowledged, and after the item before it.
func checkBatches(log replayedLog, batches []sentBatch) (violations []string) {
	if log.broken {
		return nil // reported by replayEntries
	}
	applied := map[string][]uint64{}
	for _, item := range log.items {
		if !item.Replayed {
			applied[item.key] = append(applied[item.key], item.Seq)
		}
	}
	for _, b := range batches {
		for i, key := range b.Keys {
			switch seqs := applied[string(clientKey(key).Bytes())]; {
			case len(seqs) != 1 || seqs[0] != b.Seqs[i]:
				violations = append(violations, fmt.Sprintf("%s was acknowledged as command %d, and the log applies it as %v", key, b.Seqs[i], seqs))
			case i > 0 && b.Seqs[i] <= b.Seqs[i-1]:
				violations = append(violations, fmt.Sprintf("out of order: %s was applied before %s", key, b.Keys[i-1]))
			}
		}
	}
	return violations
}
