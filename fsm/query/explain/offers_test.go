package explain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOffersInWords explains the outcomes of offers: first each decision, then each conversation's timeline.
// Read the golden file when it changes.
func TestOffersInWords(t *testing.T) {
	d := newFixture(t)
	seconds := uint32(60)
	asks := store.RotationSettings{Order: "list", OfferSeconds: &seconds}
	d.applyAndExplain("system:anonymous", putAgent("ann", "Ann"), putAgent("bob", "Bob"), putAgent("cleo", "Cleo"), fsm.PutAgent{ID: "sue", Name: "Sue", SortKey: cbor.ByteString("sue"), Role: "supervisor"},
		fsm.PutContact{ID: "ben", Name: "Ben"}, putTeam("sales", "Sales", asks, "ann", "bob", "cleo"), putInbox("support", "Support", "sales"))
	d.applyAndExplain("agent:sue", putPresence("ann", "available"), putPresence("bob", "available"))
	d.writeTitle("offered, declined, accepted by a supervisor for her")
	d.applyAndExplain("connector:twilio", fsm.ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1", Name: "Eve"}, MintedContact: "eve", MintedID: "c1"})
	d.applyAndExplain("agent:ann", fsm.DeclineOffer{Offer: d.openOffer("c1"), Reason: "phone"})
	d.applyAndExplain("agent:sue", fsm.AcceptOffer{Offer: d.openOffer("c1")})
	d.writeTitle("withdrawn: she goes away; nobody answers in time; all were asked")
	d.applyAndExplain("system:anonymous", openCommand("c2", "support"))
	d.applyAndExplain("agent:ann", putPresence("ann", "away"))
	d.nowMs += 60_000
	d.applyAndExplain("system:anonymous")
	d.applyAndExplain("agent:ann", putPresence("ann", "available"))
	d.applyAndExplain("agent:ann", fsm.DeclineOffer{Offer: d.openOffer("c2")})
	d.nowMs += 60_000
	d.applyAndExplain("system:anonymous")
	d.applyAndExplain("agent:sue", fsm.ClaimConversation{Conversation: "c2", Agent: "sue"})
	d.writeTitle("all were asked, and the fallback takes over")
	asks.Fallback = &store.FallbackSettings{To: "agent", Agent: "sue"}
	d.applyAndExplain("system:anonymous", putTeam("sales", "Sales", asks, "ann"))
	d.applyAndExplain("system:anonymous", openCommand("c3", "support"))
	d.applyAndExplain("agent:ann", fsm.DeclineOffer{Offer: d.openOffer("c3")})
	asks.Fallback = &store.FallbackSettings{To: "team_inbox"}
	d.applyAndExplain("system:anonymous", putTeam("sales", "Sales", asks, "ann"))
	d.applyAndExplain("system:anonymous", openCommand("c4", "support"))
	d.applyAndExplain("agent:ann", fsm.DeclineOffer{Offer: d.openOffer("c4"), Reason: "lunch"})
	d.writeTitle("by the fewest open conversations")
	asks.Fallback, asks.Strategy = nil, "least_open"
	d.applyAndExplain("system:anonymous", putTeam("sales", "Sales", asks, "ann", "bob"))
	d.applyAndExplain("system:anonymous", openCommand("c5", "support"))
	for _, id := range []store.ConversationID{"c1", "c2", "c3", "c4"} {
		d.writeTitle("the story of " + string(id))
		d.writeTimeline(id)
	}
	d.writeTitle("paused after a missed offer")
	d.applyAndExplain("system:anonymous", putAgent("dan", "Dan"), putAgent("eli", "Eli"), putPresence("dan", "available"), putPresence("eli", "available"),
		putTeam("calls", "Calls", store.RotationSettings{OfferSeconds: &seconds, PauseAfterMissed: 1}, "dan", "eli"), putInbox("phone", "Phone", "calls"), openCommand("c6", "phone"))
	d.nowMs += 60_000
	d.applyAndExplain("system:anonymous")
	d.applyAndExplain("agent:eli", fsm.AcceptOffer{Offer: d.openOffer("c6")})
	d.applyAndExplain("system:anonymous", openCommand("c7", "phone"))
	d.writeTimeline("c6")
	d.checkGolden("testdata/offers.txt")
}

func TestExpiredOfferBelongsToItsConversation(t *testing.T) {
	d := newFixture(t)
	d.applyAndExplain("system:anonymous", putAgent("cho", "Cho"), putPresence("cho", "available"), fsm.PutContact{ID: "ben", Name: "Ben"},
		putTeam("calls", "Calls", store.RotationSettings{OfferSeconds: new(uint32(60))}, "cho"), putInbox("phone", "Phone", "calls"), openCommand("c1", "phone"), openCommand("c2", "phone"))
	d.nowMs += 60_000
	d.applyAndExplain("system:anonymous")
	d.writeTimeline("c2")
	if text := d.out.String(); strings.Count(text, "expired") != 1 || !strings.Contains(text, "An offer of another conversation to Cho ended. Conversation c2 had been queued") {
		t.Error(text)
	}
}

// openOffer returns the open offer of a conversation.
func (d *fixture) openOffer(conversation store.ConversationID) store.OfferHandle {
	d.t.Helper()
	row, _ := d.state.Conversations.ByID(conversation)
	offer, open := d.state.Offers.OpenOfferOfConversation(row.Handle)
	if !open {
		d.t.Fatalf("%s is not offered", conversation)
	}
	return offer.Handle
}

// writeTimeline writes a conversation's timeline, oldest event first.
func (d *fixture) writeTimeline(conversation store.ConversationID) {
	for rec := range d.state.Records.From(store.RecordID{}) {
		if row, _ := d.state.Conversations.Get(rec.Conversation); row.ID == conversation {
			fmt.Fprintln(&d.out, TimelineEntry(d.state, rec))
		}
	}
}
