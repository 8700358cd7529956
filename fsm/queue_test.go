package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWaitingIsExplainedByItsOwnRing checks that with a ring per inbox, skipped agents are listed from the
// cursor of the conversation's own inbox, even if a conversation of another inbox is first in the queue.
func TestWaitingIsExplainedByItsOwnRing(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(3, store.RotationSettings{Per: "inbox"})
	h.mustApply(PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
		setAvailable(0), setAvailable(1), openCommand("c1")) // i's cursor is on the first member, j's before it
	for i := range 2 {
		h.mustApply(PutPresence{Agent: agentID(i), Status: "away"})
	}
	h.mustApply(openCommand("c2"))
	h.mustApply(OpenConversation{ID: "d1", Inbox: "j", Contact: "p"})

	for id, want := range map[store.ConversationID][]store.AgentHandle{"c2": {2, 3, 1}, "d1": {1, 2, 3}} {
		rec, _ := h.state.Records.At(h.conversation(id).Opening)
		var passed []store.AgentHandle
		for _, p := range rec.Decision.Skipped {
			passed = append(passed, p.Agent)
		}
		if !slices.Equal(passed, want) {
			t.Errorf("%s: passed over %v, want %v", id, passed, want)
		}
	}
}

// TestSmallHandlesAreNotExhausted checks that agent handles stay unique after conversations and contacts have
// used more handles than fit into an AgentHandle.
func TestSmallHandlesAreNotExhausted(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.state.LastHandle = 1 << 32
	h.mustApply(putAgent(1), openCommand("c"),
		PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(1)}}},
		PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}})
	for _, i := range []int{0, 1} {
		a, ok := h.state.Agents.ByID(agentID(i))
		if !ok || a.ID != agentID(i) {
			t.Errorf("agent %s is %+v", agentID(i), a)
		}
	}
	if a, b, c := h.state.Agents.Len(), h.state.Teams.Len(), h.state.Inboxes.Len(); a != 2 || b != 2 || c != 2 {
		t.Errorf("%d agents, %d teams, %d inboxes, want two of each", a, b, c)
	}
	if c := h.conversation("c"); c.Handle <= 1<<32 {
		t.Errorf("the conversation has handle %d", c.Handle)
	}
}

// TestQueueAlertFollowsOldestConversation checks that when the oldest conversation leaves the queue, the
// alert moves to the next one, and that it fires once.
func TestQueueAlertFollowsOldestConversation(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{AlertAfterSeconds: uint32Ptr(10)})
	start := h.nowMs
	at := func(ms int64, commands ...Command) {
		h.nowMs = start + ms
		h.mustApply(commands...)
	}
	at(0, openCommand("c1"))
	at(4000, openCommand("c2"))
	at(5000, ClaimConversation{Conversation: "c1", Agent: agentID(1)})

	var alerts []int64
	for range 10 {
		due, ok := h.state.NextDueTime()
		if !ok || due > start+30_000 {
			break
		}
		if h.nowMs = due; h.timerCount() != 1 {
			t.Fatalf("%d timers, want one", h.timerCount())
		}
		h.apply()
		for range h.lastRecords() {
			alerts = append(alerts, h.nowMs-start)
		}
	}
	if !slices.Equal(alerts, []int64{14_000}) {
		t.Errorf("alerts at %v ms, want one at 14000", alerts)
	}
	at(40_000, openCommand("c3"), PutTeam{ID: "t", Name: "renamed", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{AlertAfterSeconds: uint32Ptr(1)}})
	if n := h.timerCount(); n != 1 {
		t.Errorf("%d timers for the customer who came after the alert, want 1", n)
	}
}

// TestQueueAlertIsResetBySettingChange checks that a queue never has more than one alert timer when the
// team's setting changes.
func TestQueueAlertIsResetBySettingChange(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{AlertAfterSeconds: uint32Ptr(10)})
	opened := h.nowMs
	h.mustApply(openCommand("c1"))
	h.nowMs += 2000
	for _, seconds := range []uint32{60, 3, 0, 20} {
		h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{AlertAfterSeconds: uint32Ptr(seconds)}})
		var due []int64
		for timer := range h.state.Timers.All() {
			due = append(due, timer.DueMs-opened)
		}
		want := []int64{int64(seconds) * 1000}
		if seconds == 0 {
			want = nil
		}
		if !slices.Equal(due, want) {
			t.Errorf("with %d seconds alerts are due %v ms after the opening, want %v", seconds, due, want)
		}
	}
}

// TestCursorOfRemovedMemberIsRemapped removes the member who took the last turn and then re-sorts the ring.
// The member who was next must still be next.
func TestCursorOfRemovedMemberIsRemapped(t *testing.T) {
	for took, next := range []int{1, 2, 3, 0} {
		h := newHarness(t)
		h.setUpTeam(4, store.RotationSettings{})
		for i := range 4 {
			h.mustApply(setAvailable(i))
		}
		for n := range took + 1 {
			h.mustApply(openCommand(string(rune('a' + n))))
		}
		h.mustApply(DeleteMember{Team: "t", Agent: agentID(took)})
		c := PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{Order: "list"}}
		for i := range 4 {
			if i != took {
				c.Members = append(c.Members, TeamMember{Agent: agentID(i)})
			}
		}
		h.mustApply(c, openCommand("z"))
		got, _ := h.state.Agents.Get(h.conversation("z").Assignment.Assignee)
		if got.ID != agentID(next) {
			t.Errorf("%s took the last turn and left: %s is next, want %s", agentID(took), got.ID, agentID(next))
		}
	}
}

// TestClonesAreIndependent applies different entries to a state and its clones. None may see another's
// writes.
func TestClonesAreIndependent(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), openCommand("c0"))
	states := []*store.State{h.state, h.state.Clone(), h.state.Clone()}
	states = append(states, states[2].Clone())
	index := h.state.Index + 1
	var want [][]byte
	var indexes []string
	for i, s := range states {
		items := []Item{h.item(openCommand(string(rune('a' + i)))), h.item(PutContact{ID: "q", Name: "Q", Addresses: []string{string(rune('0' + i))}})}
		if _, err := Apply(s, index, Entry{MinFeatureLevel: 1, TimeMs: h.nowMs + int64(i), Items: items}); err != nil {
			t.Fatal(err)
		}
		want, indexes = append(want, snapshotBytes(t, s)), append(indexes, dumpDerivedState(s))
	}
	for i, s := range states {
		if got := snapshotBytes(t, s); string(got) != string(want[i]) || dumpDerivedState(s) != indexes[i] {
			t.Errorf("state %d was changed by another one", i)
		}
		rec, _ := s.Records.ByID(store.RecordID{Index: index, N: 0})
		c, _ := s.Conversations.Get(rec.Conversation)
		if want := store.ConversationID(rune('a' + i)); c.ID != want {
			t.Errorf("state %d has %s in its record, want %s", i, c.ID, want)
		}
		if p, ok := s.Contacts.BySender(store.Sender{Address: string(rune('0' + i))}); !ok || p.ID != "q" {
			t.Errorf("state %d does not find its contact", i)
		}
		checkIndexes(t, s)
	}
}

// TestTimersAreDeletedWithMember covers both ways of removing a member. An orphaned drain timer must not keep
// waking the cluster.
func TestTimersAreDeletedWithMember(t *testing.T) {
	rotation := store.RotationSettings{DrainBurst: uint32Ptr(1), AlertAfterSeconds: uint32Ptr(0)}
	for _, leave := range []Command{
		DeleteMember{Team: "t", Agent: agentID(0)},
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(1)}}, Rotation: &rotation},
	} {
		h := newHarness(t)
		h.setUpTeam(2, rotation)
		h.mustApply(openCommand("c1"), openCommand("c2"), openCommand("c3"), setAvailable(0))
		if n := h.timerCount(); n != 1 {
			t.Fatalf("%d timers, want one for her next portion", n)
		}
		h.mustApply(leave)
		if n := h.timerCount(); n != 0 {
			t.Errorf("%T left %d timers", leave, n)
		}
		if q, _ := h.queue(); q.Waiting != 2 {
			t.Errorf("%d wait, want two", q.Waiting)
		}
	}
}

// TestOldestQueuedSince checks that the longest wait is found across all teams. With attended set, an agent
// at capacity counts as working and an away agent does not.
func TestOldestQueuedSince(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	want := func(what string, attended bool, sinceMs int64) {
		t.Helper()
		if got, ok := OldestQueuedSince(h.state, attended); got != sinceMs || ok != (sinceMs != 0) {
			t.Errorf("%s: since %d (%v), want %d", what, got, ok, sinceMs)
		}
	}
	want("nothing waits", false, 0)
	h.mustApply(PutTeam{ID: "u", Name: "U"}, PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}})
	first := h.nowMs + 1000
	h.nowMs = first
	h.mustApply(openCommand("c1"))
	h.nowMs += 1000
	h.mustApply(openCommand("c2"), OpenConversation{ID: "c3", Inbox: "j", Contact: "p"})
	want("two teams", false, first)
	want("nobody is at work", true, 0)

	h.nowMs += 1000
	second := first + 1000
	h.mustApply(PutAgent{ID: agentID(0), Name: "A", Limits: &LimitSettings{Open: uint32Ptr(1)}}, setAvailable(0))
	want("she has taken the first and is full", true, second)
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"})
	want("she has gone", true, 0)
	want("she has gone, and it waits", false, second)
}
