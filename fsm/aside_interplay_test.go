package fsm

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// TestUndoWakesSnoozedConversation: a decision that is taken back while the conversation is
// put off opens it, or it would wait in a queue and be counted there twice.
func TestUndoWakesSnoozedConversation(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(openCommand("c"))
	claim := l.mustApply(ClaimConversation{Conversation: "c", Agent: agentID(0)})[0].Decision
	l.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(l.nowMs + 60_000)})
	l.mustApply(UndoDecision{Decision: claim.String()})
	if c := l.conversation("c"); c.Status != store.StatusOpen || c.Assignment.State != store.StateWaiting || c.UntilMs != 0 {
		t.Fatalf("it is %s, %s until %d", c.Status, c.Assignment.State, c.UntilMs)
	}
	l.nowMs += 60_000
	l.apply()
	if q, _ := l.queue(); q.Waiting != 1 {
		t.Errorf("%d wait in the queue, want 1", q.Waiting)
	}
	l.mustApply(setAvailable(1))
	if _, waits := l.queue(); waits || l.state.OpenOf(agentHandleOf(l, 1)) != 1 {
		t.Error("it was not given to who came")
	}
}

// TestUndoOfReopenKeepsTransferTeam: what was passed on to a team stays with that.
func TestUndoOfReopenKeepsTransferTeam(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(setAvailable(0), PutTeam{ID: "u", Name: "U"}, openCommand("c"), TransferConversation{Conversation: "c", Team: "u"}, CloseConversation{"c"})
	home := l.conversation("c").Home
	reopened := l.mustApply(ReopenConversation{"c"})[0].Decision
	l.mustApply(UndoDecision{Decision: reopened.String()})
	if c := l.conversation("c"); home == 0 || c.Home != home || c.Assignment.State != store.StateHeld {
		t.Errorf("its home is %d, want %d: %+v", c.Home, home, c.Assignment)
	}
}

// TestHoldAlertOfSnoozedConversation: supervisors are told of what is held when it has been awake for
// as long as its team lets it; until then nothing happens again and again.
func TestHoldAlertOfSnoozedConversation(t *testing.T) {
	const minute = 60_000
	alerts := func(l *harness) (n int) {
		for rec := range l.state.Records.From(store.RecordID{}) {
			if rec.Event == store.HeldAlert {
				n++
			}
		}
		return n
	}
	start := func(t *testing.T) *harness {
		l := newHarness(t)
		l.mustApply(putAgent(0), PutTeam{ID: "t", Name: "T", HeldAlertSeconds: new(uint32(60))},
			PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Team: "t"}}, PutContact{ID: "p", Name: "P"}, openCommand("c"))
		return l
	}
	l := start(t)
	l.mustApply(UnassignConversation{Conversation: "c"}, SnoozeConversation{Conversation: "c", Until: formatRFC3339(l.nowMs + 1000*minute)})
	entries := 0
	for end := l.nowMs + 500*minute; ; entries++ {
		due, ok := l.state.NextDue()
		if !ok || due > end {
			break
		}
		l.nowMs = max(l.nowMs, due)
		l.apply()
	}
	if entries > 10 || alerts(l) != 0 {
		t.Errorf("%d entries did something, and %d alerts were given, while it was put off", entries, alerts(l))
	}
	l.mustApply(ReopenConversation{"c"})
	if l.nowMs += minute - 1; len(l.apply()) > 0 || alerts(l) != 0 {
		t.Error("an alert comes too early")
	}
	if l.nowMs++; len(l.apply()) > 0 || alerts(l) != 1 {
		t.Errorf("%d alerts a minute after it woke, want 1", alerts(l))
	}
	if l.nowMs += 2000 * minute; len(l.apply()) > 0 || alerts(l) != 1 {
		t.Errorf("%d alerts of one episode", alerts(l))
	}

	pending := start(t)
	pending.mustApply(OpenConversation{ID: "d", Inbox: "i", Contact: "p", Status: "pending"}, UnassignConversation{Conversation: "d"})
	pending.nowMs += minute
	if pending.apply(); alerts(pending) != 1 {
		t.Errorf("%d alerts of what is pending and nobody has, want 1", alerts(pending))
	}
}

func formatRFC3339(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }
