package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// newOwnerHarness returns a harness in which a0000 owns contact "p", and inbox "i" reserves conversations for
// an owner who cannot take them yet.
func newOwnerHarness(t *testing.T, limit int) *harness {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait"}},
		PutContact{ID: "p", Name: "P", Owner: agentID(0)}, h.limitedAgent(0, limit))
	return h
}

func (h *harness) limitedAgent(i, limit int) Command {
	c := putAgent(i).(PutAgent)
	c.Limits = &LimitSettings{Open: limitOrNil(limit)}
	return c
}

// TestReservationsRespectOwnerCapacity checks that an owner who returns to 1,000 conversations gets as many
// as capacity allows, oldest first, and one more for each one closed.
func TestReservationsRespectOwnerCapacity(t *testing.T) {
	h := newOwnerHarness(t, 3)
	h.mustApplyAll(openCommands("c", 1000))
	h.mustApply(setAvailable(0))
	if got, want := h.lastAssignedIDs(), []string{"c0000", "c0001", "c0002"}; !slices.Equal(got, want) {
		t.Fatalf("she got %v, want %v", got, want)
	}
	h.mustApply(CloseConversation{"c0001"})
	if got, want := h.lastAssignedIDs(), []string{"c0003"}; !slices.Equal(got, want) {
		t.Fatalf("then she got %v, want %v", got, want)
	}
}

// TestReservationsAreServedInBatches checks that assignments to an owner share the entry's step budget with
// its other work, and that the next entry continues at once.
func TestReservationsAreServedInBatches(t *testing.T) {
	h := newOwnerHarness(t, 1)
	h.mustApplyAll(openCommands("c", 600))
	h.mustApply(setAvailable(0))
	order := h.lastAssignedIDs()
	h.mustApply(h.limitedAgent(0, 0))
	for round := 0; ; round++ {
		served := h.lastAssignedIDs()
		order = append(order, served...)
		due, more := h.state.NextDueTime()
		more = more && due <= h.nowMs
		if len(served) > StepsPerEntry || len(served) == 0 && more || round > 5 {
			t.Fatalf("round %d gave her %d, and the next one is due: %v", round, len(served), more)
		}
		if !more {
			break
		}
		h.apply()
	}
	if !slices.IsSorted(order) || len(order) != 600 {
		t.Errorf("she got %d, in order: %v", len(order), slices.IsSorted(order))
	}
}

// TestReservationForAgentAtLimit checks that a conversation reserved for an agent at capacity is rerouted
// when the contact gets another owner.
func TestReservationForAgentAtLimit(t *testing.T) {
	h := newOwnerHarness(t, 1)
	h.mustApply(setAvailable(0), setAvailable(1), openCommand("c1"), openCommand("c2"), openCommand("c3"))
	if at := h.conversation("c2").Assignment; at.ReservedFor == 0 || at.State != store.StateManual {
		t.Fatalf("c2 is %+v", at)
	}
	h.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1), Conversations: "none"})
	if got, want := h.lastAssignedIDs(), []string{"c2", "c3"}; !slices.Equal(got, want) {
		t.Fatalf("the new owner got %v, want %v", got, want)
	}
}

// TestConversationReservedForOwnerAgain checks that rerouting terminates when a conversation stops waiting
// for an owner and then waits for the same agent as the inbox's default assignee, however often the inbox
// changes.
func TestConversationReservedForOwnerAgain(t *testing.T) {
	h := newOwnerHarness(t, 1)
	toAgent := func(i int) Command {
		return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Team: "t", Agent: agentID(i), WhenOwnerAbsent: "wait"}}
	}
	h.mustApply(setAvailable(0), setAvailable(1), h.limitedAgent(1, 1), toAgent(0))
	h.mustApplyAll(openCommands("c", 300))
	h.mustApply(DeleteContactOwner{Contact: "p", Conversations: "none"})
	for i := range 4 {
		h.finishBackgroundWork()
		for c := range h.state.Conversations.All() {
			if c.Assignment.State == store.StateManual && (c.Assignment.ReservedFor != h.agentHandle(i%2) || c.Assignment.Cause != store.CauseMode) {
				t.Fatalf("round %d: %s is %+v", i, c.ID, c.Assignment)
			}
		}
		h.mustApply(toAgent((i + 1) % 2))
	}
}

// TestReviewMissesNoReservation checks that after any change of an account, contact or setting, the narrow
// review leaves no obsolete reservation. Half of the clusters are upgraded while conversations wait.
func TestReviewMissesNoReservation(t *testing.T) {
	tier.Require(t, tier.CI)
	reviewed := 0
	for _, seed := range tier.CoveringSeeds(30) {
		h, random := newHarnessAt(t, feature.NarrowReservationReview.Level()-uint32(seed%2)), rand.New(rand.NewPCG(seed, 0))
		pick := func(values ...string) string { return values[random.IntN(len(values))] }
		domain := func() string {
			return pick("acme.example", "eu.acme.example", "bolt.example", "cora.example", "gmail.com")
		}
		owner := func() store.AgentID { return store.AgentID(pick("", "a0000", "a0001", "a0002")) }
		contact := func() store.ContactID { return store.ContactID(fmt.Sprint("p", random.IntN(12))) }
		account := func() store.AccountID { return store.AccountID(pick("acme", "x", "y")) }
		h.setUpTeam(3, store.RotationSettings{})
		h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait",
			SameCompany: &store.SameCompany{By: pick("domain", "field", "both", "both")}}})
		for step := range 200 {
			id := contact()
			put := PutContact{ID: id, Name: "P", Addresses: []string{string(id) + "@" + domain()}, Conversations: moveNoConversations,
				Fields: map[string]string{"company": pick("Acme", "Bolt", "n/a"), "firm": pick("Acme", "Bolt")}}
			open := OpenConversation{ID: store.ConversationID(fmt.Sprint("c", step)), Inbox: "i", Contact: id}
			commands := []Command{put, put, open, open, open, PutContactOwner{Contact: id, Agent: owner(), Conversations: moveNoConversations},
				DeleteContactOwner{id, moveNoConversations},
				PutAccount{ID: account(), Name: pick("Acme", "Bolt", ""), Domains: []string{domain(), domain()}, Owner: owner()},
				DeleteAccount{account()}, PutAccountSettings{Field: pick("company", "firm")}}
			command := commands[random.IntN(len(commands))]
			if step == 50 {
				command = RaiseSemantics{To: feature.NarrowReservationReview.Level()}
			}
			before := h.state.Clone()
			h.apply(h.item(command))
			h.applyToCompletion(h.item(BeginCheckpoint{}))
			for key := range before.Conversations.Reserved.From(store.ReservationKey{}) {
				c := h.state.Conversations.Find(key.Handle)
				if c.Assignment.ReservedFor != key.Agent {
					reviewed++
				}
				if step > 50 && isReservationObsolete(h.state, c) && !isReservationObsolete(before, before.Conversations.Find(key.Handle)) {
					t.Fatalf("seed %d: after %T%+v, %s still waits for agent %d", seed, command, command, c.ID, c.Assignment.ReservedFor)
				}
			}
		}
	}
	if reviewed < 100 {
		t.Errorf("only %d reservations became obsolete", reviewed)
	}
}
