package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// newOwnerHarness returns a lab in which a0000 owns contact "p" and inbox "i" keeps for
// her what she cannot take.
func newOwnerHarness(t *testing.T, limit int) *harness {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait"}},
		PutContact{ID: "p", Name: "P", Owner: agentID(0)}, l.limitedAgent(0, limit))
	return l
}

func (l *harness) limitedAgent(i, limit int) Command {
	c := putAgent(i).(PutAgent)
	c.Limits = &LimitSettings{Open: limitOrNil(limit)}
	return c
}

// TestReservationsRespectOwnerCapacity: who comes back to a thousand conversations gets as many as
// she takes, the oldest first, and one more for each that she closes.
func TestReservationsRespectOwnerCapacity(t *testing.T) {
	l := newOwnerHarness(t, 3)
	l.mustApplyAll(openCommands("c", 1000))
	l.mustApply(setAvailable(0))
	if got, want := l.lastAssignedIDs(), []string{"c0000", "c0001", "c0002"}; !slices.Equal(got, want) {
		t.Fatalf("she got %v, want %v", got, want)
	}
	l.mustApply(CloseConversation{"c0001"})
	if got, want := l.lastAssignedIDs(), []string{"c0003"}; !slices.Equal(got, want) {
		t.Fatalf("then she got %v, want %v", got, want)
	}
}

// TestReservationsAreServedInBatches: what is given to an owner counts as steps of the entry,
// beside what else it does, and the next one goes on at once.
func TestReservationsAreServedInBatches(t *testing.T) {
	l := newOwnerHarness(t, 1)
	l.mustApplyAll(openCommands("c", 600))
	l.mustApply(setAvailable(0))
	order := l.lastAssignedIDs()
	l.mustApply(l.limitedAgent(0, 0))
	for round := 0; ; round++ {
		served := l.lastAssignedIDs()
		order = append(order, served...)
		due, more := l.state.NextDue()
		more = more && due <= l.nowMs
		if len(served) > StepsPerEntry || len(served) == 0 && more || round > 5 {
			t.Fatalf("round %d gave her %d, and the next one is due: %v", round, len(served), more)
		}
		if !more {
			break
		}
		l.apply()
	}
	if !slices.IsSorted(order) || len(order) != 600 {
		t.Errorf("she got %d, in order: %v", len(order), slices.IsSorted(order))
	}
}

// TestReservationForAgentAtLimit: what waits for somebody who is at her limit goes on
// if it is not for her any more.
func TestReservationForAgentAtLimit(t *testing.T) {
	l := newOwnerHarness(t, 1)
	l.mustApply(setAvailable(0), setAvailable(1), openCommand("c1"), openCommand("c2"), openCommand("c3"))
	if at := l.conversation("c2").Assignment; at.For == 0 || at.State != store.StateManual {
		t.Fatalf("c2 is %+v", at)
	}
	l.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1), Conversations: "none"})
	if got, want := l.lastAssignedIDs(), []string{"c2", "c3"}; !slices.Equal(got, want) {
		t.Fatalf("the new owner got %v, want %v", got, want)
	}
}

// TestReservedAgain: what does not wait for an owner any more, and then waits for the
// same agent as the default assignee of the inbox, comes to an end. So it does as
// often as the inbox changes.
func TestReservedAgain(t *testing.T) {
	l := newOwnerHarness(t, 1)
	toAgent := func(i int) Command {
		return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Team: "t", Agent: agentID(i), WhenOwnerAbsent: "wait"}}
	}
	l.mustApply(setAvailable(0), setAvailable(1), l.limitedAgent(1, 1), toAgent(0))
	l.mustApplyAll(openCommands("c", 300))
	l.mustApply(DeleteContactOwner{Contact: "p", Conversations: "none"})
	for i := range 4 {
		l.finishBackgroundWork()
		for c := range l.state.Conversations.All() {
			if c.Assignment.State == store.StateManual && (c.Assignment.For != l.agentHandle(i%2) || c.Assignment.Cause != store.CauseMode) {
				t.Fatalf("round %d: %s is %+v", i, c.ID, c.Assignment)
			}
		}
		l.mustApply(toAgent((i + 1) % 2))
	}
}
