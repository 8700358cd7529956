package fsm

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// The allocations and bytes that one assignment may cost, measured as on a busy leader: entries of 32 items,
// with a read view after each. The numbers do not depend on the machine, so they catch any change that makes
// the hot path more expensive. Lower them when the cost falls by more than a tenth.
const (
	assignmentAllocations = 42
	assignmentBytes       = 10_400
)

// TestCostOfAssignment enforces assignmentAllocations and assignmentBytes.
func TestCostOfAssignment(t *testing.T) {
	withoutInvariantChecks(t)
	tier.Require(t, tier.CI)
	const existing, entries, batch = 20_000, 100, 32
	h := newHarness(t)
	h.setUpTeam(20, store.RotationSettings{})
	for i := range 20 {
		h.mustApply(setAvailable(i))
	}
	next := 0
	openings := func(n int) []Item {
		items := make([]Item, n)
		for i := range items {
			items[i] = h.item(openCommandNumbered(next, 1))
			next++
		}
		return items
	}
	h.mustApply(PutContact{ID: "contact-0", Name: "Ann Example"})
	for next < existing {
		h.apply(openings(200)...)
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
		h.apply(items...)
		view = store.ReadView(h.state, view)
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

// requireCostWithin fails if an assignment costs more than the limit, or so much less that the limit would
// miss the next regression.
func requireCostWithin(t *testing.T, what string, got, limit uint64) {
	t.Helper()
	if underRace {
		return // the race detector allocates, too
	}
	if got > limit || got < limit*9/10 {
		t.Errorf("%d %s an assignment, the limit is %d", got, what, limit)
	}
}

// TestCostOfAttributes checks that a valid attribute allocates only its JSON pointer. This matters because
// every node validates every attribute.
func TestCostOfAttributes(t *testing.T) {
	withoutInvariantChecks(t)
	fields := map[string]string{"campaign": "spring", "source": "landing page", "plan": "pro", "seats": "12"}
	var check store.Validator
	const limit = 8
	if got := testing.AllocsPerRun(100, func() { checkFields(&check, "/attributes", fields) }); got > limit || check.Err() != nil {
		t.Errorf("%.0f allocations, the limit is %d: %v", got, limit, check.Err())
	}
}

// newLargeHarness returns a harness with n conversations, a tenth as many contacts and a team of 20 agents.
// It also returns the heap bytes per conversation, including its records and its share of the contacts but
// excluding idempotency keys.
func newLargeHarness(b *testing.B, n int) (*harness, float64) {
	b.Helper()
	h := newHarness(b)
	h.setUpTeam(20, store.RotationSettings{})
	for i := range 20 {
		h.mustApply(setAvailable(i))
	}
	before := heapBytes()
	var batch []Command
	for i := range n {
		if i < n/10 {
			batch = append(batch, PutContact{ID: store.ContactID(fmt.Sprint("contact-", i)), Name: "Ann Example", Addresses: []string{fmt.Sprint("+1555", i)}})
		}
		batch = append(batch, openCommandNumbered(i, n/10))
		if len(batch) > MaxEntryItems-2 {
			h.nowMs += store.GeneratedKeyLifetimeMs + 1
			h.mustApply(batch...)
			batch = batch[:0]
		}
	}
	h.mustApply(batch...)
	h.expireKeys()
	if h.state.Conversations.Len() != n {
		b.Fatalf("%d conversations", h.state.Conversations.Len())
	}
	return h, float64(heapBytes()-before) / float64(n)
}

// openCommandNumbered opens conversation i for one of the given number of contacts. Its id is as long as a
// generated one.
func openCommandNumbered(i, contacts int) Command {
	return OpenConversation{ID: store.ConversationID(fmt.Sprintf("01KAM8Q4TZ5R0W9%011d", i)), Inbox: "i", Contact: store.ContactID(fmt.Sprint("contact-", i%contacts))}
}

func heapBytes() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// BenchmarkOpenConversation measures one decision per entry with half a million conversations: without
// clones, with a clone every 64 entries, and with a clone after every entry.
func BenchmarkOpenConversation(b *testing.B) {
	const existing = 500_000
	h, size := newLargeHarness(b, existing)
	next := existing
	for _, every := range []int{0, 64, 1} {
		b.Run(fmt.Sprint("clone-every-", every), func(b *testing.B) {
			b.ReportAllocs()
			var view *store.State
			for n := 0; b.Loop(); n++ {
				h.nowMs++
				h.apply(h.item(openCommandNumbered(next, existing/10)))
				next++
				if every > 0 && n%every == 0 {
					view = store.ReadView(h.state, view)
				}
			}
			b.ReportMetric(size, "B/conversation")
			runtime.KeepAlive(view)
		})
	}
}

// BenchmarkSnapshot writes and reads a state of 200,000 conversations.
func BenchmarkSnapshot(b *testing.B) {
	const existing = 200_000
	h, _ := newLargeHarness(b, existing)
	data := snapshotBytes(b, h.state)
	perConversation := float64(len(data)) / existing
	b.Run("write", func(b *testing.B) {
		var out bytes.Buffer
		for b.Loop() {
			out.Reset()
			if err := h.state.WriteSnapshot(&out); err != nil {
				b.Fatal(err)
			}
		}
		b.SetBytes(int64(len(data)))
		b.ReportMetric(perConversation, "B/conversation")
	})
	b.Run("read", func(b *testing.B) {
		for b.Loop() {
			if _, err := store.ReadSnapshot(bytes.NewReader(data)); err != nil {
				b.Fatal(err)
			}
		}
		b.SetBytes(int64(len(data)))
	})
	b.Run("clone", func(b *testing.B) {
		for b.Loop() {
			h.state.Clone()
		}
	})
}

// BenchmarkRecordByID measures finding a record in the middle of a segment, which every response that
// contains a decision needs.
func BenchmarkRecordByID(b *testing.B) {
	h, _ := newLargeHarness(b, 20_000)
	h.mustApply(openCommandNumbered(20_000, 2000))
	newest := h.lastRecords()[0].ID
	for b.Loop() {
		if _, ok := h.state.Records.ByID(newest); !ok {
			b.Fatal("it is not there")
		}
	}
}

// BenchmarkLargeChanges measures commands that change many rows in one entry. The state is as large as the
// limits allow, or a tenth of that where the full size takes too long.
func BenchmarkLargeChanges(b *testing.B) {
	for _, bench := range []struct {
		name string
		make func(h *harness) Command
	}{
		{"group of 2000 in 20 teams grows", setUpLargeGroup},
		{"team of 2000 with credits is removed", setUpManyCredits},
		{"agent in the lists of 1000 inboxes is removed, each with a line that waits", setUpManyInboxes},
	} {
		b.Run(bench.name, func(b *testing.B) {
			h := newHarness(b)
			command := bench.make(h)
			state := h.state
			for b.Loop() {
				h.state = state.Clone()
				h.mustApply(command)
			}
		})
	}
}

func setUpLargeGroup(h *harness) Command {
	var commands []Command
	group := PutGroup{ID: "g", Name: "G"}
	for i := range store.MaxMembers {
		commands = append(commands, putAgent(i))
		group.Members = append(group.Members, ListedAgent{agentID(i)})
	}
	last := group.Members[store.MaxMembers-1].Agent
	group.Members = group.Members[:store.MaxMembers-1]
	h.mustApplyAll(append(commands, group))
	for i := range store.MaxTeamsOfGroup / 10 {
		h.mustApply(PutTeam{ID: store.TeamID(fmt.Sprint("t", i)), Name: "T", Members: []TeamMember{{Group: "g"}}})
	}
	return PutGroupMember{"g", last}
}

func setUpManyCredits(h *harness) Command {
	h.setUpTeam(store.MaxMembers, store.RotationSettings{OnReturn: "next"})
	var commands []Command
	for _, status := range []string{"available", "away", "available"} {
		for i := range store.MaxMembers {
			commands = append(commands, PutPresence{Agent: agentID(i), Status: status})
		}
	}
	h.mustApplyAll(append(commands, PutInbox{ID: "i", Name: "I"}))
	if n := h.state.Credits.Len(); n != store.MaxMembers {
		h.t.Fatalf("%d credits", n)
	}
	return DeleteTeam{"t"}
}

func setUpManyInboxes(h *harness) Command {
	h.setUpTeam(3, store.RotationSettings{})
	var commands []Command
	for i := range 1000 {
		commands = append(commands, PutInbox{ID: store.InboxID(fmt.Sprint("i", i)), Name: "I",
			Access:     []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}},
			Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	}
	for i := range 1000 {
		commands = append(commands, OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: store.InboxID(fmt.Sprint("i", i)), Contact: "p"})
	}
	h.mustApplyAll(append(commands, setAvailable(2)))
	return DeleteAgent{ID: agentID(0)}
}

// BenchmarkRotation measures one decision per entry in a team of 2,000, for each strategy and order, with all
// members available and with only one.
func BenchmarkRotation(b *testing.B) {
	for _, strategy := range []string{"round_robin", "least_open"} {
		for _, order := range []string{"name", "least_recently_assigned"} {
			for _, available := range []int{store.MaxMembers, 1} {
				b.Run(fmt.Sprintf("%s/%s/%d-of-%d", strategy, order, available, store.MaxMembers), func(b *testing.B) {
					h := newHarness(b)
					h.setUpTeam(store.MaxMembers, store.RotationSettings{Strategy: strategy, Order: order})
					var arrive []Command
					for i := range available {
						arrive = append(arrive, setAvailable(store.MaxMembers-1-i))
					}
					for i := range store.MaxMembers { // a member without conversations would end the search early
						arrive = append(arrive, openCommand(fmt.Sprint("first-", i)))
					}
					h.mustApplyAll(arrive)
					for n := 0; b.Loop(); n++ {
						h.nowMs++
						h.apply(h.item(openCommand(fmt.Sprint("c", n))))
					}
				})
			}
		}
	}
}

// newRestrictedHarness returns a harness with a team of 20 unavailable agents and 10,000 conversations queued
// in 65 lines: one for each of 64 restrictions, and one unrestricted. No agent meets any restriction.
func newRestrictedHarness(b *testing.B) *harness {
	const lines, waiting = store.MaxRestrictions + 1, 10_000
	h := newHarness(b)
	h.setUpTeam(20, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	var batch []Command
	for i := range waiting {
		c := OpenConversation{ID: store.ConversationID(fmt.Sprint("w", i)), Inbox: "i", Contact: "p"}
		if n := i % lines; n > 0 {
			c.Requires = &store.Requirement{Language: fmt.Sprint("l", n)}
		}
		batch = append(batch, c)
	}
	h.mustApplyAll(batch)
	if q, _ := h.queue(); q.Waiting != waiting {
		b.Fatalf("%d wait", q.Waiting)
	}
	h.expireKeys()
	return h
}

// BenchmarkLongQueue measures four events while 10,000 conversations wait in 65 lines: an arrival that no
// agent can take, an arrival that is assigned at once, the return of an agent who can take nothing in the
// queue, and an assignment from the queue.
func BenchmarkLongQueue(b *testing.B) {
	h := newRestrictedHarness(b)
	b.Run("one-more-waits", func(b *testing.B) {
		for n := 0; b.Loop(); n++ {
			h.nowMs++
			h.apply(h.item(OpenConversation{ID: store.ConversationID(fmt.Sprint(b.N, "-", h.keyCount)), Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "l7"}}))
		}
	})
	b.Run("somebody-comes-and-takes-one", func(b *testing.B) {
		h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{DrainBurst: uint32Ptr(1)}})
		for b.Loop() {
			h.nowMs++
			h.apply(h.item(setAvailable(0)))
			h.apply(h.item(PutPresence{Agent: agentID(0), Status: "away"}))
		}
	})
	b.Run("somebody-comes-for-nothing", func(b *testing.B) {
		h := newRestrictedHarness(b)
		h.mustApply(setAvailable(0)) // takes the unrestricted conversations
		for b.Loop() {
			h.nowMs++
			h.apply(h.item(setAvailable(1)), h.item(PutPresence{Agent: agentID(1), Status: "away"}))
		}
	})
	b.Run("taken-at-once", func(b *testing.B) {
		h := newRestrictedHarness(b)
		h.mustApply(setAvailable(0))
		for b.Loop() {
			h.nowMs++
			h.apply(h.item(openCommand(fmt.Sprint("t", h.keyCount))))
		}
	})
}
