package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// checkAssignmentEvents follows the subscription assignment.changed from one state to a later one.
// Each event must continue from the previous assignee, and the last must match the conversation.
func checkAssignmentEvents(t interface{ Fatalf(string, ...any) }, before, after *store.State) {
	if before.Semantics < erasedLeadKeptSince {
		return
	}
	filter := store.WantedEvents{Assignments: true}
	assignees := map[store.ConversationHandle]store.AgentHandle{}
	for c := range before.Conversations.All() {
		assignees[c.Handle] = c.Assignment.Assignee
	}
	for rec := range after.Records.From(before.Records.Newest().Next()) {
		if !filter.Matches(&rec) {
			continue
		}
		if was := assignees[rec.Conversation]; rec.Decision.Before != was {
			t.Fatalf("%s %s of conversation %d has the previous assignee %d, want %d: %+v", rec.ID, rec.Event, rec.Conversation, rec.Decision.Before, was, rec.Decision)
		}
		assignees[rec.Conversation] = rec.Decision.Assignee
	}
	for c := range after.Conversations.All() {
		if got := assignees[c.Handle]; got != c.Assignment.Assignee {
			rec, _ := store.NewestDecision(after, c)
			t.Fatalf("%s is assigned to %d, but its events end with %d: %s %+v", c.ID, c.Assignment.Assignee, got, rec.Event, rec.Decision)
		}
	}
}

func TestErasureKeepsTheAssigneeOfALead(t *testing.T) {
	for level, want := range map[uint32]store.AgentID{erasedLeadKeptSince - 1: "", erasedLeadKeptSince: agentID(0)} {
		l := newSalesHarness(t, PutTeam{})
		l.state.Semantics = level
		before := l.state.Clone()
		l.openLead("lead", "p")
		l.wantAssignee("lead", agentID(0), store.StatusOpen)
		l.mustApply(EraseContact{"p"})
		l.wantAssignee("lead", want, store.StatusClosed)
		checkAssignmentEvents(t, before, l.state)
	}
}
