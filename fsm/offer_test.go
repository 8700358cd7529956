package fsm

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// openOffers counts the offers that are open.
func (l *harness) openOffers() int { return l.state.Offers.OpenByAgent.Len() }

// TestOffersAreWithdrawnInBatches: when a whole team may not have what was offered
// any more, no entry does more than its share, nothing can be accepted meanwhile, and
// all waits in the end, with its age.
func TestOffersAreWithdrawnInBatches(t *testing.T) {
	const n = 600
	l := newHarness(t)
	l.setUpTeam(n, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
	var come []Command
	for i := range n {
		come = append(come, setAvailable(i))
	}
	l.mustApplyAll(come)
	l.mustApplyAll(openCommands("c", n))
	if l.openOffers() != n {
		t.Fatalf("%d offers are open, want %d", l.openOffers(), n)
	}
	l.mustApply(putAgent(n), PutInboxAccess{"i", agentID(n)})
	for round := 0; l.openOffers() > 0; round++ {
		before := l.openOffers()
		var last store.OfferHandle
		for handle := range l.state.Offers.Stale.From(0) {
			last = handle
		}
		if r := l.apply(l.item(AcceptOffer{last}))[0].Rejection; r == nil || r.Reason != store.OfferEnded {
			t.Fatalf("the answer to a stale offer: %+v", r)
		}
		if withdrawn := before - l.openOffers(); withdrawn > StepsPerEntry+2 || withdrawn == 0 || round > 5 {
			t.Fatalf("round %d withdrew %d", round, withdrawn)
		}
	}
	if l.queuedCount() != n {
		t.Fatalf("%d wait, want %d", l.queuedCount(), n)
	}
	for c := range l.state.Conversations.All() {
		if c.Assignment.SinceMs != c.OpenedMs || len(c.Asked) > 0 {
			t.Fatalf("%s waits since %d, opened at %d, asked %v", c.ID, c.Assignment.SinceMs, c.OpenedMs, c.Asked)
		}
	}
}

// TestEndedOffersExpire: what became of an offer is known for a day.
func TestEndedOffersExpire(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
	l.mustApply(setAvailable(0), openCommand("c"))
	offer, open := l.state.Offers.OfAgent(l.agentHandle(0))
	if !open {
		t.Fatal("nobody was asked")
	}
	l.mustApply(AcceptOffer{offer.Handle})
	l.nowMs += store.OfferKeptMs
	l.apply()
	if r := l.mustReject(AcceptOffer{offer.Handle}); r.Reason != store.OfferEnded {
		t.Fatalf("a day later: %+v", r)
	}
	l.nowMs += time.Second.Milliseconds()
	l.apply()
	if r := l.mustReject(AcceptOffer{offer.Handle}); r.Reason != store.NotFound {
		t.Fatalf("after a day: %+v", r)
	}
}

// TestOfferLapOffersToEachMemberOnce: where nobody ever answers, each conversation is offered to
// each member once, and again to somebody when the pause is over.
func TestOfferLapOffersToEachMemberOnce(t *testing.T) {
	const n = 5
	l := newHarness(t)
	l.setUpTeam(n, store.RotationSettings{OfferSeconds: uint32Ptr(5), OfferPauseSeconds: uint32Ptr(3600)})
	for i := range n {
		l.mustApply(setAvailable(i))
	}
	l.mustApplyAll(openCommands("c", n))
	for range 3 * n {
		l.nowMs += 5000
		l.apply()
	}
	type ask struct {
		conversation store.ConversationHandle
		agent        store.AgentHandle
	}
	asked := map[ask]int{}
	for rec := range l.state.Records.From(store.RecordID{}) {
		if rec.Event == store.OfferMade {
			asked[ask{rec.Conversation, rec.Agent}]++
		}
	}
	for at, times := range asked {
		if times != 1 {
			t.Errorf("conversation %d was offered to agent %d %d times in a lap", at.conversation, at.agent, times)
		}
	}
	if len(asked) != n*n || l.queuedCount() != n {
		t.Errorf("%d offers were made, want %d; %d wait, want %d", len(asked), n*n, l.queuedCount(), n)
	}
	l.nowMs += 3600 * 1000
	l.apply()
	if l.openOffers() != n {
		t.Errorf("%d offers are open after the pause, want %d", l.openOffers(), n)
	}
}
