package fsm

import (
	"runtime"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// What an assignment may cost in the state: allocations and bytes, in entries of 32 with a
// view of the state after each, as a busy leader has them. They do not depend on the
// machine, so whoever makes the way of every call dearer is told here. Where they fall by
// more than a tenth, lower them.
const (
	assignmentAllocations = 42
	assignmentBytes       = 10_400
)

// TestCostOfAssignment: see assignmentAllocations.
func TestCostOfAssignment(t *testing.T) {
	const existing, entries, batch = 20_000, 100, 32
	l := newHarness(t)
	l.setUpTeam(20, store.RotationSettings{})
	for i := range 20 {
		l.mustApply(setAvailable(i))
	}
	next := 0
	openings := func(n int) []Item {
		items := make([]Item, n)
		for i := range items {
			items[i] = l.item(openCommandNumbered(next, 1))
			next++
		}
		return items
	}
	l.mustApply(PutContact{ID: "contact-0", Name: "Ann Example"})
	for next < existing {
		l.apply(openings(200)...)
	}
	var made [entries][]Item
	for i := range made {
		made[i] = openings(batch)
	}
	var before, after runtime.MemStats
	var view *store.State
	runtime.GC()
	runtime.ReadMemStats(&before)
	for _, items := range made {
		l.apply(items...)
		view = store.ViewOf(l.state, view)
	}
	runtime.ReadMemStats(&after)
	if n := view.Conversations.Len(); n != existing+entries*batch {
		t.Fatalf("%d conversations", n)
	}
	allocations := (after.Mallocs - before.Mallocs) / (entries * batch)
	bytes := (after.TotalAlloc - before.TotalAlloc) / (entries * batch)
	t.Logf("%d allocations, %d bytes an assignment", allocations, bytes)
	requireCostWithin(t, "allocations", allocations, assignmentAllocations)
	requireCostWithin(t, "bytes", bytes, assignmentBytes)
}

// requireCostWithin fails if an assignment costs more than it may, or so much less that its limit
// would miss the next change for the worse.
func requireCostWithin(t *testing.T, what string, got, limit uint64) {
	t.Helper()
	if underRace {
		return // the race detector allocates, too
	}
	if got > limit || got < limit*9/10 {
		t.Errorf("%d %s an assignment, the limit is %d", got, what, limit)
	}
}

// TestCostOfAttributes: every node checks each attribute, so a good one costs no more than the
// name of its place.
func TestCostOfAttributes(t *testing.T) {
	fields := map[string]string{"campaign": "spring", "source": "landing page", "plan": "pro", "seats": "12"}
	var check store.Checker
	const limit = 8
	if got := testing.AllocsPerRun(100, func() { checkFields(&check, "/attributes", fields) }); got > limit || check.Err() != nil {
		t.Errorf("%.0f allocations, the limit is %d: %v", got, limit, check.Err())
	}
}
