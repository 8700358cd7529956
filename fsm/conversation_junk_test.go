package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	item := store.SetAsideItem{ID: "m", Reason: store.AsideJunkFolder, Inbox: 1, Customer: []store.Sender{{Address: "a"}}}
	samples = append(samples, MarkJunk{"c", true, "a"}, UndoJunk{"c"}, FollowJunkFolder{"mail", "c", true, item})
	laterSamples["later entry of connector.note, captcha"] = NoteConnectors{
		[]ConnectorNote{{ID: "form", Captcha: CaptchaNote{WithToken: true, WithoutToken: true, WasAsked: true, Failure: "f"}}},
	}
	mark := store.JunkMark{
		ClosedMs: 1, WasClosed: true, InFolder: true, HasBlocked: true, MadeOwner: true, Assignee: 2, Owner: 3,
		Refunded: store.RecordID{Index: 4},
	}
	maps.Copy(laterRows, map[string]any{
		"message_hints, junk": store.MessageHints{Conversation: 1, Chatted: 2, ChattedBefore: 3, WebsiteAsked: 4, Junk: &mark},
		"credits, junk":       store.TurnCredit{Team: 1, JunkAction: "a"},
		"connector stats, captcha": store.ConnectorStats{
			EventMs: 1, Rejected: 2, RejectedMs: 3, Reason: "r", Detail: "d", WithTokenMs: 4, WithoutTokenMs: 5, CaptchaFailure: "f",
		},
	})
}

func newJunkHarness(t *testing.T, kind leadKind) *harness {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1))
	h.putFormInbox(formInbox("web", "t"), kind)
	return h
}

func (h *harness) contactOfConversation(id store.ConversationID) store.Contact {
	return h.state.ContactOf(h.conversation(id))
}

func (h *harness) wantUnusedRefunds(want int) {
	h.t.Helper()
	if got := h.state.Credits.Pending.Len(); got != want {
		h.t.Errorf("%d refunds are unused, want %d", got, want)
	}
}

func TestJunkIsClosedAndUndone(t *testing.T) {
	for _, kind := range leadKinds {
		t.Run(kind.name, func(t *testing.T) {
			h := newJunkHarness(t, kind)
			spam := h.sendForm("web", "spammer", "Backlinks")
			contact := h.contactOfConversation(spam).ID
			if h.applyByAgent(agentID(0), MarkJunk{Conversation: spam}).Rejection == nil {
				t.Error("an agent has refunded their own turn")
			}
			h.mustRejectWith(store.NothingToUndo, UndoJunk{spam})
			h.mustApply(MarkJunk{Conversation: spam}, MarkJunk{Conversation: spam, Block: true})
			if row := h.conversation(spam); h.state.JunkMarkOf(&row) == nil || !h.contactOfConversation(spam).Blocked {
				t.Errorf("the lead is %s, and is not junk of a blocked contact", row.Status)
			}
			h.wantOwner(contact, "")
			h.wantUnusedRefunds(1)

			h.mustApply(PutPresence{Agent: agentID(0), Status: "away"}, UndoJunk{spam})
			row := h.conversation(spam)
			if assignee := h.state.Agents.IDOf(row.Assignment.Assignee); row.Status != kind.status || assignee != agentID(0) {
				t.Errorf("after the undo, the lead is %s with %q", row.Status, assignee)
			}
			if h.contactOfConversation(spam).Blocked {
				t.Error("the contact is still blocked")
			}
			h.wantOwner(contact, agentID(0))
			h.wantUnusedRefunds(0)
		})
	}
}

func TestJunkSparesAnOwnerFromElsewhere(t *testing.T) {
	for _, kind := range leadKinds {
		t.Run(kind.name, func(t *testing.T) {
			h := newJunkHarness(t, kind)
			h.mustApply(PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@example.com"}, Owner: agentID(1)})
			forged, handedOver := h.sendForm("web", "kim", "Backlinks"), h.sendForm("web", "lou", "Backlinks")
			lou := h.contactOfConversation(handedOver).ID
			h.mustApply(PutContactOwner{Contact: lou, Agent: agentID(1)}, MarkJunk{Conversation: forged}, MarkJunk{Conversation: handedOver})
			h.wantOwner("kim", agentID(1))
			h.wantOwner(lou, agentID(1))
		})
	}
}

func TestJunkActionRefundsFiveTurnsPerAgent(t *testing.T) {
	h := newJunkHarness(t, leadKinds[0])
	var flood []store.ConversationID
	for i := range 30 {
		flood = append(flood, h.sendForm("web", fmt.Sprint("bot", i), "Backlinks"))
	}
	for i, id := range flood[1:] {
		h.mustApply(MarkJunk{Conversation: id, Action: "flood"})
		if i == 12 {
			h.sendForm("web", "kim", "A real lead spends a refund meanwhile")
		}
	}
	h.wantUnusedRefunds(2*MaxJunkRefunds - 1)
	h.mustApply(MarkJunk{Conversation: flood[0], Action: "another"})
	h.wantUnusedRefunds(2 * MaxJunkRefunds)
}

func TestJunkNeverBlocksTheCompany(t *testing.T) {
	h := newJunkHarness(t, leadKinds[0])
	settings := map[string]string{"own": "acme@gmail.com, sales@acme.example"}
	h.mustApply(PutConnector{ID: "mail", Name: "Mail", Kind: "email", Inbox: "i", Settings: settings})
	for i, c := range []struct {
		address   string
		isBlocked bool
	}{{"acme@gmail.com", false}, {"boss@acme.example", false}, {"spam@gmail.com", true}, {"spam@notacme.example", true}} {
		id := store.ConversationID(fmt.Sprint("c", i))
		from := store.Sender{Address: c.address}
		h.mustApply(ReceiveMessage{Inbox: "i", ID: string(id), From: from, MintedContact: store.ContactID(id), MintedID: id})
		h.mustApply(MarkJunk{Conversation: id, Block: true})
		if got := h.contactOfConversation(id).Blocked; got != c.isBlocked {
			t.Errorf("%s is blocked: %t, want %t", c.address, got, c.isBlocked)
		}
	}
}

func TestBlockedContactDoesNotWait(t *testing.T) {
	h := newJunkHarness(t, leadKinds[0])
	id := h.sendText("i", "kim", "Hello", nil)
	contact := h.contactOfConversation(id)
	setBlocked := func(isBlocked bool) {
		h.mustApply(PutContact{ID: contact.ID, Name: "Kim", Addresses: contact.Addresses, Blocked: isBlocked})
	}
	wantWait := func(step string, want bool) {
		t.Helper()
		row := h.conversation(id)
		if _, waits := h.state.Conversations.PossibleWait(&row); waits != want || row.Status != store.StatusOpen {
			t.Errorf("%s: the conversation is %s, and waits: %t, want %t", step, row.Status, waits, want)
		}
	}
	setBlocked(true)
	wantWait("blocked", false)
	setBlocked(false)
	wantWait("unblocked", true)
	setBlocked(true)
	h.mustApply(CloseConversation{id})
	setBlocked(false)
	h.sendText("i", "kim", "Hello again", nil)
	wantWait("unblocked while closed", true)
}
