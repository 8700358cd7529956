package fsm

import (
	"fmt"
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// checkHoldAlerts checks that each held conversation has a timer for its pending alert.
func checkHoldAlerts(t *rapid.T, s *store.State) {
	for c := range s.Conversations.All() {
		timer, wanted := holdAlertTimer(s, c, c.Assignment.SinceMs)
		if c.Assignment.State != store.StateHeld || !wanted || timer.DueMs <= s.NowMs {
			continue
		}
		if _, armed := s.Timers.Get(timer); !armed {
			t.Fatalf("%s is held and nobody will be told", c.ID)
		}
	}
}

// TestConcurrentDecisionsAreNotOverwritten lets people and automation act on the same conversations in random
// order, each from the state it last saw, and compares every outcome with a small model. Of several actors
// who saw the same state, one wins. A person's decision is changed only by an actor who proves to have seen
// it.
func TestConcurrentDecisionsAreNotOverwritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := newContentionFixture(t)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			d.step(t)
		}
	})
}

// A contentionFixture is a small cluster, plus the assignments that each actor last saw.
type contentionFixture struct {
	s      *store.State
	index  uint64
	agents []string
	seen   map[string]observedAssignment // by actor and conversation
	model  map[store.ConversationID]expectedAssignment
}

// An observedAssignment is a conversation's assignment as an actor last saw it.
type observedAssignment struct {
	decision string
	assignee store.AgentID
}

// An expectedAssignment is a conversation's assignment according to the model.
type expectedAssignment struct {
	observedAssignment
	manual bool // a person made the decision
	held   bool
}

func newContentionFixture(t *rapid.T) *contentionFixture {
	d := &contentionFixture{s: store.NewState(), agents: []string{"agent:a", "agent:b", "agent:c", "system:crm", "connector:wa"},
		seen: map[string]observedAssignment{}, model: map[store.ConversationID]expectedAssignment{}}
	for _, id := range []store.AgentID{"a", "b", "c"} {
		d.mustApply(t, "system:setup", PutAgent{ID: id, Name: string(id)})
	}
	d.mustApply(t, "system:setup", PutContact{ID: "p", Name: "P"})
	d.mustApply(t, "system:setup", PutTeam{ID: "t", Name: "T"})
	d.mustApply(t, "system:setup", PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Team: "t"}})
	for _, id := range []store.ConversationID{"c1", "c2"} {
		out := d.mustApply(t, "system:setup", OpenConversation{ID: id, Inbox: "i", Contact: "p"})
		d.model[id] = expectedAssignment{observedAssignment: observedAssignment{decision: out.Decision.String()}}
	}
	return d
}

func (d *contentionFixture) apply(t *rapid.T, actor string, c Command) store.Outcome {
	d.index++
	it := NewItem(c, actor, "asserted", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(d.index)})
	it.NotAfterMs = 1_800_000_030_000
	outs, err := Apply(d.s, d.index, Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: 1_800_000_000_000, Items: []Item{it}})
	if err != nil {
		t.Fatal(err)
	}
	return outs[0]
}

func (d *contentionFixture) mustApply(t *rapid.T, actor string, c Command) store.Outcome {
	out := d.apply(t, actor, c)
	if out.Rejection != nil {
		t.Fatalf("%s: %v", actor, out.Rejection)
	}
	return out
}

// step lets a random actor read a conversation, or act on their last read.
func (d *contentionFixture) step(t *rapid.T) {
	actor := rapid.SampledFrom(d.agents).Draw(t, "actor")
	id := rapid.SampledFrom([]store.ConversationID{"c1", "c2"}).Draw(t, "conversation")
	now, believed := d.model[id], d.seen[actor+string(id)]
	person := actor[0] == 'a'
	to := rapid.SampledFrom([]store.AgentID{"a", "b", "c"}).Draw(t, "to")
	var ifDecision string
	expect := ExpectedAssignee{}
	switch rapid.SampledFrom([]string{"decision", "assignee", "nothing"}).Draw(t, "shows") {
	case "decision":
		ifDecision = believed.decision
	case "assignee":
		expect = ExpectedAssignee{Set: true, Agent: believed.assignee}
	}
	shown := ifDecision != "" || expect.Agent != ""
	stale := ifDecision != "" && ifDecision != now.decision || expect.Set && expect.Agent != now.assignee
	next := expectedAssignment{observedAssignment: observedAssignment{assignee: to}, manual: person}
	var c Command
	var idle bool
	switch rapid.SampledFrom([]string{"look", "claim", "assign", "unassign"}).Draw(t, "what") {
	case "look":
		d.seen[actor+string(id)] = now.observedAssignment
		return
	case "claim":
		to = store.AgentID(actor[len("agent:"):])
		if !person {
			return
		}
		next.assignee, stale = to, now.assignee != "" && now.assignee != to || now.assignee == "" && ifDecision != "" && ifDecision != now.decision
		c, idle = ClaimConversation{Conversation: id, Agent: to, IfDecision: ifDecision}, now.assignee == to
	case "assign":
		c, idle = AssignConversation{Conversation: id, Agent: to, IfAssignee: expect, IfDecision: ifDecision}, now.assignee == to
	case "unassign":
		next.assignee, next.held = "", true
		c, idle = UnassignConversation{Conversation: id, IfAssignee: OptionalExpectation{expect.Set, expect.Agent}, IfDecision: ifDecision}, now.held
	}
	d.checkOutcome(t, id, next, d.apply(t, actor, c), stale || now.manual && !person && !shown && !idle, idle)
}

// checkOutcome compares a command's outcome with the model.
func (d *contentionFixture) checkOutcome(t *rapid.T, id store.ConversationID, next expectedAssignment, out store.Outcome, rejected, idle bool) {
	now := d.model[id]
	if rejected != (out.Rejection != nil) {
		t.Fatalf("%s is %+v: refused %v, want %v", id, now, out.Rejection, rejected)
	}
	if r := out.Rejection; r != nil && (r.Decision.String() != now.decision || r.Assignee != now.assignee || r.SinceMs == 0) {
		t.Fatalf("the refusal names %s by %s since %d, and it is %+v", r.Assignee, r.Decision, r.SinceMs, now)
	}
	if !rejected && !idle {
		next.decision = out.Decision.String()
		d.model[id] = next
	}
	row, _ := d.s.Conversations.ByID(id)
	assignee, _ := d.s.Agents.Get(row.Assignment.Assignee)
	if want := d.model[id]; assignee.ID != want.assignee || d.s.LastDecision(row).String() != want.decision {
		t.Fatalf("%q has %s by %s, want %+v", assignee.ID, id, d.s.LastDecision(row), want)
	}
}

// lostRejection is a sample rejection with the fields that describe a lost race.
var lostRejection = store.Rejection{Reason: store.DecidedByPerson, Detail: "no", Assignee: "uk", Decision: store.RecordID{Index: 7, N: 1}, SinceMs: 9, By: "agent:uk"}

func init() {
	samples = append(samples,
		TransferConversation{Conversation: "c1", Team: "support", IfTeam: ExpectedTeam{Set: true, Team: "sales"},
			IfAssignee: ExpectedAssignee{Set: true, Agent: "uk"}, IfDecision: "1042.0", Reason: "wrong_team"},
		RemoveFromTeam{Conversation: "c1", IfTeam: ExpectedTeam{Set: true, Team: "sales"},
			IfAssignee: ExpectedAssignee{Set: true, Agent: "uk"}, IfDecision: "1042.0", Reason: "wrong_team"},
		UndoDecision{"1042.0", "mistake"},
	)
	maps.Copy(laterSamples, map[string]Command{
		"entry with conversation.assign, handover": AssignConversation{Conversation: "c1", Agent: "uk", IfDecision: "1042.0", Team: "sales", Reason: "vip"},
		"entry with conversation.unassign, beliefs": UnassignConversation{Conversation: "c1", IfAssignee: OptionalExpectation{Set: true, Agent: "uk"},
			IfDecision: "1042.0", Reason: "vip"},
		"entry with conversation.requeue, beliefs": RequeueConversation{Conversation: "c1", IfAssignee: OptionalExpectation{Set: true, Agent: "uk"},
			IfDecision: "1042.0", Reason: "vip"},
		"entry with conversation.claim, beliefs": ClaimConversation{Conversation: "c1", Agent: "uk", IfDecision: "1042.0"},
		"entry with team.put, handover":          PutTeam{ID: "sales", Name: "Sales", AutoAssign: new(bool), HeldAlertSeconds: new(uint32(60))},
		"entry with inbox.put, reassign":         PutInbox{ID: "sms", Name: "SMS", Assignment: InboxAssignment{Mode: "rotation", Team: "sales", Reassign: "supervisors"}},
	})
	laterRecords["record of an undo"] = store.Record{ID: store.RecordID{Index: 7, N: 1}, Actor: "agent:boss", Event: store.DecisionUndone, Conversation: 3,
		Decision: &store.Decision{Kind: store.DecidedUndo, Trigger: store.DecisionUndone, Assignee: 1, PreviousAssignee: 2, PreviousState: &store.PreviousAssignment{State: store.StateWaiting, Cause: store.NoOneAvailable,
			SinceMs: 4, Team: 5, QueueSeq: 6, ReservedFor: 7, Individual: true, Status: store.StatusPending, HomeTeam: 8}},
		EventDetails: store.EventDetails{Reason: "mistake", Undoes: store.RecordID{Index: 6, N: 0}}}
}
