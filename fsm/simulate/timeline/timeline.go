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

// How late a timer may be fired to match one of Recording.Ticks or Recording.Elections.
const (
	maxTickDelayMs     = 1000
	maxElectionDelayMs = 60_000
)

// A Recording says how a real leader formed its entries, so that timers and commands see what they saw in
// reality.
type Recording struct {
	// Ticks are the sorted times of the entries in which it fired timers, always a little after they were due.
	Ticks []int64
	// Elections are the ticks before which there was no leader.
	Elections map[int64]bool
	// Batches has, by their order, the actions that shared their entry with other work.
	Batches map[int]Batch
	// Deferring has, by their order, the actions that left the queues to a later change of their change set.
	Deferring map[int]bool
}

// A Batch is an entry. No timer or job runs between its commands.
type Batch struct {
	Index     uint64
	HasTimers bool // timers fired before its commands
}

// A Timeline drives one state. It is not safe for concurrent use.
type Timeline struct {
	State *store.State
	NowMs int64
	Recording
	// Observe, if set, is called for each new record. It may schedule actions, but not apply commands.
	Observe func(*store.Record)

	planned     actionHeap
	added       int
	usedTicks   int
	batch       Batch // that is being applied
	isDeferring bool  // the running action is in Deferring
	err         error // the first failure; it ends the run
}

// ScheduleAt schedules do for ms, or for now if that has passed. Actions of one instant run by ascending
// order, and then as they were scheduled.
func (t *Timeline) ScheduleAt(ms int64, order int, do func()) {
	t.ScheduleUnless(ms, order, func() bool { return false }, do)
}

// ScheduleUnless is like ScheduleAt, but drops the action once isObsolete is true. An action that ran and did
// nothing would still make overdue work run before its tick; see nextTick.
func (t *Timeline) ScheduleUnless(ms int64, order int, isObsolete func() bool, do func()) {
	t.added++
	heap.Push(&t.planned, action{max(ms, t.NowMs), order, t.added, isObsolete, do})
}

func (t *Timeline) dropObsoleteActions() {
	for len(t.planned) > 0 && t.planned[0].isObsolete() {
		heap.Pop(&t.planned)
	}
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
		t.dropObsoleteActions()
		next, acts := endMs, len(t.planned) > 0 && t.planned[0].ms <= endMs
		var batch Batch
		if acts {
			next, batch = t.planned[0].ms, t.Batches[t.planned[0].order]
		}
		if t.workBefore(next, batch) {
			continue
		}
		if t.NowMs = max(t.NowMs, next); !acts {
			return nil
		}
		if t.batch != batch {
			t.beginBatch(batch)
		}
		t.isDeferring = t.Deferring[t.planned[0].order]
		if due := heap.Pop(&t.planned).(action); !due.isObsolete() { // the batch's timers may have just fired
			due.do()
		}
		t.isDeferring = false
	}
	if t.err != nil {
		return t.err
	}
	return ctx.Err()
}

// beginBatch fires the timers that are due, as every real entry does before its commands.
func (t *Timeline) beginBatch(batch Batch) {
	t.batch = batch
	if batch.HasTimers {
		t.tick(fsm.TimerPhase)
	} else if due, ok := t.State.NextDueTime(); ok && due <= t.NowMs { // such as the end of a dwell time, which has no record
		t.applyEntry(fsm.TimerPhase)
	}
}

// workBefore applies one entry without commands, if any must precede an action of a batch at ms.
func (t *Timeline) workBefore(ms int64, batch Batch) (worked bool) {
	if t.batch != (Batch{}) {
		if batch == t.batch && ms == t.NowMs {
			return false
		}
		t.batch = Batch{}
		t.applyEntry(fsm.BackgroundPhase)
		return true
	}
	due, ok := t.nextTick(ms)
	if !ok || due > ms || due == ms && batch.HasTimers {
		return false
	}
	t.NowMs = due
	t.tick(fsm.AllPhases)
	return true
}

// tick applies an entry without commands, as the next of Ticks if that is now.
func (t *Timeline) tick(phases fsm.Phases) {
	if i := t.firstUnusedTick(t.NowMs); i < len(t.Ticks) && t.Ticks[i] == t.NowMs {
		t.usedTicks = i + 1
	}
	t.applyEntry(phases)
}

func (t *Timeline) firstUnusedTick(fromMs int64) int {
	i, _ := slices.BinarySearch(t.Ticks, fromMs)
	return max(i, t.usedTicks)
}

// nextTick returns when to do the state machine's next work. Work that is overdue does not wait for a tick
// after actionMs, because it may have left no trace in reality.
func (t *Timeline) nextTick(actionMs int64) (ms int64, ok bool) {
	due, ok := t.State.NextDueTime()
	overdue := due <= t.State.NowMs
	if overdue {
		due = t.State.NowMs
	}
	if i := t.firstUnusedTick(due); i < len(t.Ticks) && (!overdue || t.Ticks[i] <= actionMs) {
		if delay := t.Ticks[i] - due; delay <= maxTickDelayMs || t.Elections[t.Ticks[i]] && delay <= maxElectionDelayMs {
			due = t.Ticks[i]
		}
	}
	return max(due, t.NowMs), ok
}

// Apply applies a command now, and returns its outcome.
func (t *Timeline) Apply(actor string, c fsm.Command) store.Outcome {
	// Generated keys expire within a minute, so they never fill the table.
	item := fsm.NewItem(c, actor, "asserted", store.IdempotencyKey{Source: store.KeyGenerated, Text: strconv.FormatUint(t.State.Index, 10)})
	item.NotAfterMs = t.NowMs
	phases := fsm.AllPhases
	if t.batch != (Batch{}) {
		phases = 0
	}
	if t.isDeferring {
		phases |= fsm.DeferServing
	}
	if outcomes := t.applyEntry(phases, item); len(outcomes) > 0 {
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

func (t *Timeline) applyEntry(phases fsm.Phases, items ...fsm.Item) []store.Outcome {
	if t.err != nil {
		return nil
	}
	s := t.State
	outcomes, err := fsm.ApplyPhases(s, s.Index+1, fsm.NewEntry(s.FeatureLevel, t.NowMs, items), phases)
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
	isObsolete   func() bool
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
