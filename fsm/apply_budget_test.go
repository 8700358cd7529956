package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// uint32Ptr returns a pointer to n, for the optional numbers in RotationSettings.
func uint32Ptr(n uint32) *uint32 { return new(n) }

// openCommands opens conversations prefix0000 and so on.
func openCommands(prefix string, n int) []Command {
	var commands []Command
	for i := range n {
		commands = append(commands, openCommand(fmt.Sprintf("%s%04d", prefix, i)))
	}
	return commands
}

// lastAssignedIDs returns the ids of the conversations that the last entry assigned, in order.
func (h *harness) lastAssignedIDs() []string {
	var ids []string
	for _, rec := range h.lastRecords() {
		if rec.Decision != nil && rec.Decision.Assignee != 0 {
			c, _ := h.state.Conversations.Get(rec.Conversation)
			ids = append(ids, string(c.ID))
		}
	}
	return ids
}

// TestBacklogIsServedInBatches queues 1,000 conversations, and then one agent without a limit returns. Each
// entry assigns 256, the next entry is due at once, and new arrivals join the end of the queue.
func TestBacklogIsServedInBatches(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.mustApplyAll(openCommands("c", 1000))

	h.mustApply(setAvailable(0))
	order := h.lastAssignedIDs()
	if len(order) != StepsPerEntry {
		t.Fatalf("the first entry served %d, want %d", len(order), StepsPerEntry)
	}
	for round := 0; h.state.Queues.Len() > 0 && round < 10; round++ {
		if due, ok := h.state.NextDueTime(); !ok || due != 0 {
			t.Fatalf("after round %d the next entry is due at %d, %v, want at once", round, due, ok)
		}
		switch round {
		case 0: // a new arrival queues behind the backlog
			h.mustApply(openCommand("late0"))
			if c := h.conversation("late0"); c.Assignment.State != store.StateWaiting || c.Assignment.Cause != store.QueueAhead {
				t.Fatalf("the late one is %+v", c.Assignment)
			}
		case 1: // even if another agent becomes available right after it
			h.mustApply(openCommand("late1"), setAvailable(1))
		default:
			h.apply()
		}
		served := h.lastAssignedIDs()
		if len(served) > StepsPerEntry {
			t.Fatalf("round %d served %d", round, len(served))
		}
		if q, waits := h.queue(); waits && (len(served) != StepsPerEntry || !q.Unserved) {
			t.Fatalf("round %d served %d and left %+v", round, len(served), q)
		}
		order = append(order, served...)
	}
	want := make([]string, 0, 1002)
	for i := range 1000 {
		want = append(want, fmt.Sprintf("c%04d", i))
	}
	if want = append(want, "late0", "late1"); !slices.Equal(order, want) {
		t.Fatalf("%d were served, in another order than they came", len(order))
	}
	if due, _ := h.state.NextDueTime(); due == 0 {
		t.Fatal("the next entry is due at once though nothing waits")
	}
	turns := map[store.AgentHandle]int{}
	for c := range h.state.Conversations.All() {
		turns[c.Assignment.Assignee]++
	}
	if len(turns) != 2 {
		t.Fatalf("turns: %v, want some for both", turns)
	}
}

// TestCommandsDoNotUseStepBudget checks that an entry assigns every conversation that its own commands open,
// regardless of the step budget.
func TestCommandsDoNotUseStepBudget(t *testing.T) {
	h := newHarness(t)
	const waiting, own = 50, MaxEntryItems - 1
	h.setUpTeam(3, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.mustApply(openCommands("early", waiting)...)
	h.mustApply(append([]Command{setAvailable(0)}, openCommands("c", own)...)...)
	if n := len(h.lastAssignedIDs()); n != waiting+own || h.state.Queues.Len() != 0 {
		t.Fatalf("%d of %d served, %d queues", n, waiting+own, h.state.Queues.Len())
	}
}

// TestStepsAreSharedByTheWholeEntry makes two teams available in one entry whose step budget covers one and a
// half queues. The next entry starts with the rest of the second queue.
func TestStepsAreSharedByTheWholeEntry(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.mustApply(putAgent(9),
		PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(9)}}, Rotation: &store.RotationSettings{DrainBurst: uint32Ptr(0)}},
		PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}})
	h.mustApply(openCommands("c", 200)...)
	for i := range 100 {
		h.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("d", i)), Inbox: "j", Contact: "p"})
	}
	h.mustApply(setAvailable(0), setAvailable(9))
	if n := len(h.lastAssignedIDs()); n != StepsPerEntry {
		t.Fatalf("%d served in one entry, want %d", n, StepsPerEntry)
	}
	h.apply()
	if n := len(h.lastAssignedIDs()); n != 300-StepsPerEntry || h.state.Queues.Len() != 0 {
		t.Fatalf("%d served by the next entry, %d queues left", n, h.state.Queues.Len())
	}
	for _, rec := range h.lastRecords() {
		if rec.Actor != "system:timer" || rec.Decision.Trigger != store.QueueResumed {
			t.Fatalf("%+v, want it told as a resumed queue", rec)
		}
	}
}

// TestManyTimersAtOnce makes 10,000 alerts due at the same time. Each entry fires 256, oldest first, and each
// alert fires exactly once.
func TestManyTimersAtOnce(t *testing.T) {
	tier.Require(t, tier.All)
	const teams = 10_000
	h := newHarness(t)
	h.mustApply(PutContact{ID: "p", Name: "P"})
	var commands []Command
	for i := range teams {
		team, inbox := store.TeamID(fmt.Sprint("t", i)), store.InboxID(fmt.Sprint("i", i))
		commands = append(commands,
			PutTeam{ID: team, Name: "T", Rotation: &store.RotationSettings{AlertAfterSeconds: uint32Ptr(10)}},
			PutInbox{ID: inbox, Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: team}},
			OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: inbox, Contact: "p"})
	}
	h.mustApplyAll(commands)
	if n := h.state.Timers.Len(); n != teams {
		t.Fatalf("%d timers, want %d", n, teams)
	}

	h.nowMs += 3_600_000 // the cluster was down for an hour
	var alerted []store.TeamHandle
	for len(alerted) < teams {
		if due, ok := h.state.NextDueTime(); !ok || due > h.nowMs {
			t.Fatalf("%d have fired and the next entry is due at %d, %v", len(alerted), due, ok)
		}
		seq := h.state.Seq
		h.apply()
		want := min(StepsPerEntry, teams-len(alerted))
		if n := len(h.lastRecords()); n != want || h.state.Seq != seq+uint64(want) {
			t.Fatalf("%d alerts and %d numbers in an entry, want %d", n, h.state.Seq-seq, want)
		}
		for _, rec := range h.lastRecords() {
			if rec.Event != store.QueueAlert {
				t.Fatalf("%+v, want an alert", rec)
			}
			alerted = append(alerted, rec.Team)
		}
	}
	if !slices.IsSorted(alerted) || len(slices.Compact(alerted)) != teams || h.state.Timers.Len() != 0 {
		t.Fatalf("%d alerts, %d timers left: not each team once, the oldest first", len(alerted), h.state.Timers.Len())
	}
}

// TestManyDrainTimersAtOnce has 300 agents drain a queue one conversation at a time, with all timers due at
// once. The queue must be served in order wherever the step budget runs out.
func TestManyDrainTimersAtOnce(t *testing.T) {
	const agents, backlog = 300, 1500
	h := newHarness(t)
	h.setUpTeam(agents, store.RotationSettings{DrainBurst: uint32Ptr(1), DrainIntervalSeconds: uint32Ptr(10), AlertAfterSeconds: uint32Ptr(0)})
	h.mustApplyAll(openCommands("c", backlog))
	var order []string
	for i := range agents {
		h.mustApply(setAvailable(i))
		order = append(order, h.lastAssignedIDs()...)
	}
	if len(order) != agents {
		t.Fatalf("%d served, want one each", len(order))
	}
	entries := 0
	for h.state.Queues.Len() > 0 {
		due, ok := h.state.NextDueTime()
		if !ok {
			t.Fatalf("%d wait and nothing is due", backlog-len(order))
		}
		h.nowMs = max(h.nowMs, due)
		h.apply()
		served := h.lastAssignedIDs()
		if len(served) > StepsPerEntry {
			t.Fatalf("an entry served %d", len(served))
		}
		order = append(order, served...)
		if entries++; entries > backlog {
			t.Fatalf("%d of %d served after %d entries", len(order), backlog, entries)
		}
	}
	if len(order) != backlog || !slices.IsSorted(order) {
		t.Fatalf("%d of %d served, in order: %v", len(order), backlog, slices.IsSorted(order))
	}
	turns := map[store.AgentHandle]int{}
	for c := range h.state.Conversations.All() {
		turns[c.Assignment.Assignee]++
	}
	for agent, n := range turns {
		if n != backlog/agents {
			t.Fatalf("agent %d took %d, want %d", agent, n, backlog/agents)
		}
	}
}

// TestKeysExpireInBatches expires 1,000 idempotency keys at once. Each entry deletes 256, and a key that is
// not yet deleted still counts as expired.
func TestKeysExpireInBatches(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.expireKeys()
	h.mustApplyAll(openCommands("c", 1000))
	last := h.item(openCommand("c0999"))

	h.nowMs += store.GeneratedKeyLifetimeMs + 1
	for want := 1000 - StepsPerEntry; want > 0; want -= StepsPerEntry {
		if due, ok := h.state.NextDueTime(); !ok || due > h.nowMs+store.GeneratedKeyLifetimeMs {
			t.Fatalf("the next entry is due at %d, %v, with %d expired keys", due, ok, h.state.Keys.Len())
		}
		h.apply()
		if n := h.state.Keys.Len(); n != want {
			t.Fatalf("%d keys left, want %d", n, want)
		}
	}
	// All remaining keys have expired. Reuse one of them.
	var dead store.IdempotencyRow
	for row := range h.state.Keys.All() {
		dead = row
	}
	for i := range 1000 {
		if key := (store.IdempotencyKey{Source: store.KeyGenerated, Scope: "", Text: fmt.Sprint(h.keyCount - 1 - i)}); key.Hash() == dead.Hash {
			last.Key = key.Bytes()
		}
	}
	last.NotAfterMs = h.nowMs
	if o := h.apply(last)[0]; o.Replayed || o.Rejection != nil {
		t.Fatalf("an expired key answered: %+v", o)
	}
	if n := h.state.Keys.Len(); n != 1 {
		t.Fatalf("%d keys left, want the one that was used again", n)
	}
}

// TestDeletedAgentsConversationsAreRequeued deletes an agent who has 1,000 conversations. Each entry requeues
// 256, oldest first, and the next entry is due at once. A replica restored from a snapshot midway does the
// same, and a conversation that was assigned manually in the meantime is left alone.
func TestDeletedAgentsConversationsAreRequeued(t *testing.T) {
	const many = 1000
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.mustApply(setAvailable(0))
	h.mustApplyAll(openCommands("c", many))
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"}, setAvailable(1))

	h.nowMs += 10
	h.mustApply(ReleaseAgent{Agent: agentID(0), To: "requeue"})
	order := h.lastAssignedIDs()
	for round := 0; h.state.Jobs.Len() > 0; round++ {
		if len(order) != (round+1)*StepsPerEntry {
			t.Fatalf("after round %d %d are with the other, want %d an entry", round, len(order), StepsPerEntry)
		}
		if due, ok := h.state.NextDueTime(); !ok || due != 0 {
			t.Fatalf("after round %d the next entry is due at %d, %v, want at once", round, due, ok)
		}
		replica := restoreSnapshot(t, snapshotBytes(t, h.state))
		h.nowMs += 10
		var items []Item
		if round == 1 { // manually assign this one to the same agent again
			items = append(items, h.item(AssignConversation{Conversation: "c0000", Agent: agentID(0)}))
		}
		h.apply(items...)
		if _, err := Apply(replica, h.state.Index, Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: h.nowMs, Items: items}); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(snapshotBytes(t, h.state), snapshotBytes(t, replica)) {
			t.Fatalf("after round %d a replica from a snapshot differs", round)
		}
		for _, id := range h.lastAssignedIDs() {
			if id != "c0000" {
				order = append(order, id)
			}
		}
		for _, rec := range h.lastRecords() {
			if rec.Actor != "agent:x" || rec.Decision == nil || rec.Decision.Trigger != store.AgentReleased && rec.Event != store.ConversationAssigned {
				t.Fatalf("%+v, want it told as a release by who asked", rec)
			}
		}
		if round > many/StepsPerEntry {
			t.Fatal("it does not end")
		}
	}
	if len(order) != many || order[0] != "c0000" || order[many-1] != "c0999" {
		t.Fatalf("%d came back", len(order))
	}
	if c := h.conversation("c0000"); h.state.OpenConversationCount(c.Assignment.Assignee) != 1 {
		t.Errorf("what was given to her meanwhile is %+v", c.Assignment)
	}
	if due, _ := h.state.NextDueTime(); due == 0 {
		t.Error("the next entry is due at once though nothing is left to do")
	}
}

// TestTeamRecreatedDuringReroute checks that a deleted team that is recreated while its queue is being
// rerouted serves the rest of the queue itself.
func TestTeamRecreatedDuringReroute(t *testing.T) {
	const many = 600
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.mustApplyAll(openCommands("c", many))
	h.mustApply(PutInbox{ID: "i", Name: "I"})
	h.mustApply(DeleteTeam{"t"})
	if n := h.state.Jobs.Len(); n != 1 {
		t.Fatalf("%d chores", n)
	}
	h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{DrainBurst: uint32Ptr(0)}})
	if n, q := h.state.Jobs.Len(), h.queuedCount(); n != 0 || q != many-StepsPerEntry {
		t.Fatalf("%d chores and %d waiting, want none and %d", n, q, many-StepsPerEntry)
	}
	h.mustApply(setAvailable(0))
	for range many / StepsPerEntry {
		h.apply()
	}
	if h.state.Queues.Len() != 0 {
		t.Errorf("%d wait for ever", h.queuedCount())
	}
}

func (h *harness) queuedCount() int {
	q, _ := h.queue()
	return int(q.Waiting)
}
