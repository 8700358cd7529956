package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	putsKey  = "puts/"
	givenKey = "given/"
	turnKey  = "turn"
	agents   = 20
)

var padding = strings.Repeat("x", 60)

// put is etcd's cheapest quorum write. It makes no assignment.
func put(ctx context.Context, c *clientv3.Client, id string) error {
	_, err := c.Put(ctx, putsKey+id, id+padding)
	return err
}

// A cursor is the last turn known to this process.
type cursor struct {
	turn     int
	revision int64
}

var known atomic.Pointer[cursor]

// takeTurn advances the cursor and stores the assignee in one transaction. On a conflict it
// learns the current cursor and retries, with a backoff that grows with contention, because only
// one concurrent attempt can succeed.
func takeTurn(ctx context.Context, c *clientv3.Client, id string) error {
	for lost := 0; ; lost++ {
		var at cursor
		if newest := known.Load(); newest != nil {
			at = *newest
		}
		next := cursor{turn: at.turn + 1}
		began := time.Now()
		done, err := c.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(turnKey), "=", at.revision)).
			Then(clientv3.OpPut(turnKey, strconv.Itoa(next.turn)), clientv3.OpPut(givenKey+id, fmt.Sprintf("%d %d %s", next.turn, next.turn%agents, id))).
			Else(clientv3.OpGet(turnKey)).Commit()
		if err != nil {
			return err
		}
		if done.Succeeded {
			next.revision = done.Header.Revision
			updateCursor(next)
			return nil
		}
		if row := done.Responses[0].GetResponseRange().Kvs; len(row) == 1 {
			next.revision = row[0].ModRevision
			if next.turn, err = strconv.Atoi(string(row[0].Value)); err != nil {
				return err
			}
			updateCursor(next)
		}
		select {
		case <-time.After(rand.N(time.Since(began) << min(lost, 8))):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func updateCursor(newer cursor) {
	for {
		old := known.Load()
		if old != nil && old.revision >= newer.revision || known.CompareAndSwap(old, &newer) {
			return
		}
	}
}
