package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestReviewMissesNoReservation: whichever account, contact or setting changes, the narrow review
// leaves no obsolete reservation behind. Half of the clusters are upgraded while conversations wait.
func TestReviewMissesNoReservation(t *testing.T) {
	reviewed := 0
	for seed := range uint64(30) {
		l, random := newHarnessAt(t, narrowReviewSince-uint32(seed%2)), rand.New(rand.NewPCG(seed, 0))
		pick := func(values ...string) string { return values[random.IntN(len(values))] }
		domain := func() string {
			return pick("acme.example", "eu.acme.example", "bolt.example", "cora.example", "gmail.com")
		}
		owner := func() store.AgentID { return store.AgentID(pick("", "a0000", "a0001", "a0002")) }
		contact := func() store.ContactID { return store.ContactID(fmt.Sprint("p", random.IntN(12))) }
		account := func() store.AccountID { return store.AccountID(pick("acme", "x", "y")) }
		l.setUpTeam(3, store.RotationSettings{})
		l.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait",
			SameCompany: &store.SameCompany{By: pick("domain", "field", "both", "both")}}})
		for step := range 200 {
			id := contact()
			put := PutContact{ID: id, Name: "P", Addresses: []string{string(id) + "@" + domain()}, Conversations: moveNoConversations,
				Fields: map[string]string{"company": pick("Acme", "Bolt", "n/a"), "firm": pick("Acme", "Bolt")}}
			open := OpenConversation{ID: store.ConversationID(fmt.Sprint("c", step)), Inbox: "i", Contact: id}
			commands := []Command{put, put, open, open, open, PutContactOwner{id, owner(), moveNoConversations}, DeleteContactOwner{id, moveNoConversations},
				PutAccount{ID: account(), Name: pick("Acme", "Bolt", ""), Domains: []string{domain(), domain()}, Owner: owner()},
				DeleteAccount{account()}, PutAccountSettings{Field: pick("company", "firm")}}
			command := commands[random.IntN(len(commands))]
			if step == 50 {
				command = RaiseSemantics{To: narrowReviewSince}
			}
			before := l.state.Clone()
			l.apply(l.item(command))
			l.applyToCompletion(l.item(BeginCheckpoint{}))
			for key := range before.Conversations.Reserved.From(store.ReservationKey{}) {
				c := l.state.Conversations.Find(key.Handle)
				if c.Assignment.For != key.Agent {
					reviewed++
				}
				if step > 50 && isReservationObsolete(l.state, c) && !isReservationObsolete(before, before.Conversations.Find(key.Handle)) {
					t.Fatalf("seed %d: after %T%+v, %s still waits for agent %d", seed, command, command, c.ID, c.Assignment.For)
				}
			}
		}
	}
	if reviewed < 100 {
		t.Errorf("only %d reservations became obsolete", reviewed)
	}
}
