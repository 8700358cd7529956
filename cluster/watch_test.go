package cluster

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// A seenRecord is the content seen under a record ID, and the node that showed it first.
type seenRecord struct {
	record store.Record
	node   string
}

// A recordWatcher follows the records of every node across restarts, as an event stream does.
type recordWatcher struct {
	t    *testing.T
	mu   sync.Mutex
	seen map[store.RecordID]seenRecord
}

// followNode runs until ctx is done, and returns the record IDs that the node showed, in order.
func (o *recordWatcher) followNode(ctx context.Context, n *simNode) (ids []store.RecordID) {
	var last store.RecordID
	for {
		g := n.group()
		changed := g.Changed()
		for rec := range g.Latest().Records.From(store.RecordID{Index: last.Index, N: last.N + 1}) {
			o.checkConsistent(rec, n.name)
			ids, last = append(ids, rec.ID), rec.ID
		}
		if ctx.Err() != nil {
			return ids
		}
		pause, done := context.WithTimeout(ctx, 50*time.Millisecond) // the node may have restarted by then
		select {
		case <-changed:
		case <-pause.Done():
		}
		done()
	}
}

// checkConsistent checks that a record ID has the same content on every node at all times.
func (o *recordWatcher) checkConsistent(rec store.Record, node string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	first, known := o.seen[rec.ID]
	if !known {
		o.seen[rec.ID] = seenRecord{rec, node}
	} else if !reflect.DeepEqual(first.record, rec) {
		o.t.Errorf("%s shows under %s\n%+v\nand %s has shown\n%+v", node, rec.ID, rec, first.node, first.record)
	}
}

// TestWatchersSeeConsistentEvents checks that a watcher on any node sees exactly the final records, in order,
// through leader crashes, restarts from snapshots and partitions. It must never see an event that is later
// rolled back.
func TestWatchersSeeConsistentEvents(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range tier.Seeds(3) {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
			defer cancel()
			w := newTestCluster(t, 3, 900+seed)
			defer w.close()
			w.awaitLeader(ctx)
			w.setUpTeam(ctx, 3, nil)
			o := &recordWatcher{t: t, seen: map[store.RecordID]seenRecord{}}
			watching, stop := context.WithCancel(ctx)
			shown := make([][]store.RecordID, len(w.nodes))
			var watchers sync.WaitGroup
			for i, n := range w.nodes {
				watchers.Go(func() { shown[i] = o.followNode(watching, n) })
			}
			anybody := func() *simNode { return w.nodes[w.rng.IntN(len(w.nodes))] }
			for i := range 240 {
				outcome, _, err := w.proposeWithRetry(ctx, anybody, time.Second, constantCommand(openConversation(conversationID(i))), fmt.Sprint("open-", i))
				if err != nil || outcome.Rejection != nil {
					t.Fatal(err, outcome.Rejection)
				}
				switch i % 40 {
				case 20:
					w.crash(w.awaitLeader(ctx))
				case 30:
					w.crash(anybody())
				}
				w.closeCrashedNodes(time.Minute)
			}
			final := w.healAndConverge(ctx)
			var want []store.RecordID
			for rec := range final.Records.From(store.RecordID{}) {
				o.checkConsistent(rec, "the end")
				want = append(want, rec.ID)
			}
			stop()
			watchers.Wait()
			for i, n := range w.nodes {
				if !slices.Equal(shown[i], want) {
					t.Errorf("%s has shown %d records, in the end there are %d", n.name, len(shown[i]), len(want))
				}
			}
			if len(o.seen) != len(want) {
				t.Errorf("%d ids were shown, %d are left", len(o.seen), len(want))
			}
		})
	}
}
