// Package timeline runs a state machine on virtual time: it applies commands at scheduled
// instants, and fires the timers in between, as a leader would.
//
// It knows nothing about people or history. The simulator and the demo company schedule the actions.
package timeline

import (
	"container/heap"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// maxTickDelayMs is how late a timer may be fired to match one of Timeline.Ticks.
const maxTickDelayMs = 1000

// A Timeline drives one state. It is not safe for concurrent use.
type Timeline struct {
	State *store.State
	NowMs int64
	// Ticks are the sorted times at which a real leader fired timers, which is always a little after
	// they were due. A timer waits for the next of them, so that it sees what it saw in reality.
	Ticks []int64
	// Observe, if set, is called for each new record. It may schedule actions, but not apply commands.
	Observe func(*store.Record)

	planned actionHeap
	added   int
	err     error // the first failure; it ends the run
}

// ScheduleAt schedules do for ms, or for now if that has passed. Actions of one instant run by ascending
// order, and then as they were scheduled.
func (t *Timeline) ScheduleAt(ms int64, order int, do func()) {
	t.added++
	heap.Push(&t.planned, action{max(ms, t.NowMs), order, t.added, do})
}

// Fail ends the run with err, unless it has already failed.
func (t *Timeline) Fail(err error) {
	if t.err == nil {
		t.err = err
	}
}

// RunUntil runs the scheduled actions and the state machine's timers, in order, up to and including
// endMs.
func (t *Timeline) RunUntil(ctx context.Context, endMs int64) error {
	for t.err == nil && ctx.Err() == nil {
		next, acts := endMs, len(t.planned) > 0 && t.planned[0].ms <= endMs
		if acts {
			next = t.planned[0].ms
		}
		if due, ok := t.nextTick(); ok && due <= next {
			t.NowMs = due
			t.applyEntry()
			continue
		}
		if t.NowMs = max(t.NowMs, next); !acts {
			return nil
		}
		heap.Pop(&t.planned).(action).do()
	}
	if t.err != nil {
		return t.err
	}
	return ctx.Err()
}

func (t *Timeline) nextTick() (ms int64, ok bool) {
	due, ok := t.State.NextDueTime()
	if !ok || due <= t.State.NowMs {
		return t.NowMs, ok
	}
	if i, _ := slices.BinarySearch(t.Ticks, due); i < len(t.Ticks) && t.Ticks[i]-due <= maxTickDelayMs {
		due = t.Ticks[i]
	}
	return max(due, t.NowMs), true
}

// Apply applies a command now, and returns its outcome.
func (t *Timeline) Apply(actor string, c fsm.Command) store.Outcome {
	// Generated keys expire within a minute, so they never fill the table.
	item := fsm.NewItem(c, actor, "asserted", store.IdempotencyKey{Source: store.KeyGenerated, Text: strconv.FormatUint(t.State.Index, 10)})
	item.NotAfterMs = t.NowMs
	if outcomes := t.applyEntry(item); len(outcomes) > 0 {
		return outcomes[0]
	}
	return store.Outcome{}
}

// MustApply is like Apply, but a rejection ends the run.
func (t *Timeline) MustApply(actor string, c fsm.Command) {
	if r := t.Apply(actor, c).Rejection; r != nil {
		t.Fail(fmt.Errorf("%T: %w", c, r))
	}
}

// Err returns the failure that ends the run, or nil.
func (t *Timeline) Err() error { return t.err }

func (t *Timeline) applyEntry(items ...fsm.Item) []store.Outcome {
	if t.err != nil {
		return nil
	}
	s := t.State
	outcomes, err := fsm.Apply(s, s.Index+1, fsm.NewEntry(s.FeatureLevel, t.NowMs, items))
	if err != nil {
		t.Fail(fmt.Errorf("apply an entry: %w", err))
		return nil
	}
	if t.Observe != nil && s.Records.NewestRecordID().Index == s.Index {
		for rec := range s.Records.From(store.RecordID{Index: s.Index}) {
			t.Observe(&rec)
		}
	}
	return outcomes
}

type action struct {
	ms           int64
	order, added int
	do           func()
}

// actionHeap is a heap, earliest first.
type actionHeap []action

func (a *actionHeap) Len() int { return len(*a) }
func (a *actionHeap) Less(i, j int) bool {
	switch x, y := &(*a)[i], &(*a)[j]; {
	case x.ms != y.ms:
		return x.ms < y.ms
	case x.order != y.order:
		return x.order < y.order
	default:
		return x.added < y.added
	}
}
func (a *actionHeap) Swap(i, j int) { (*a)[i], (*a)[j] = (*a)[j], (*a)[i] }
func (a *actionHeap) Push(x any)    { *a = append(*a, x.(action)) }
func (a *actionHeap) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
