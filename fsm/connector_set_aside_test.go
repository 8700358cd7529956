package fsm

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	item := store.SetAsideItem{
		ID: "m", Reason: store.AsideBot, Inbox: 1, Customer: []store.Sender{{Address: "a"}}, Via: store.Sender{Address: "b"},
		Channel: 1, Traits: 4, Remote: "r", URL: "u", AtMs: 2, Reviewed: true,
	}
	counts := []store.SetAsideCount{{Reason: store.AsideBot, Count: 3}}
	samples = append(samples, NoteSetAside{"mail", counts, []store.SetAsideItem{item}}, RecoverSetAside{"mail", "m", "p", "c"},
		DecideOnSender{"mail", "A@b.c", true, "a@b.c"}, ReviewSetAside{"mail", "m"}, EraseSetAside{"A@b.c", "a@b.c"})
	maps.Copy(laterSamples, map[string]Command{
		"later entry of message.receive, traits":      ReceiveMessage{Traits: 1, Username: "u"},
		"later entry of conversation.message, traits": AddMessage{Traits: 1, Username: "u"},
		"later entry of ticket.message, traits":       ReceiveTicketMessage{Traits: 1},
	})
	hints := store.MessageHints{Conversation: 6, WaitBegan: 1, Asked: 2, Replied: 3, IsReplyEcho: true, IsRequestGenerated: true}
	maps.Copy(laterRows, map[string]any{
		"set_aside": store.SetAsideList{
			Connector: 1, Counts: counts, Items: []store.SetAsideItem{item},
			Senders: []store.SenderDecision{{Sender: item.Via, Accepted: true, AtMs: 4}},
		},
		"records, late": store.Record{Late: true},
		"message_hints": hints,
	})
}

func newSetAsideHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), PutConnector{ID: "mail", Name: "Mail", Kind: "email", Inbox: "i"})
	return h
}

func (h *harness) setAside(id string, reason store.SetAsideReason, address string) {
	h.t.Helper()
	inbox, _ := h.state.Inboxes.ByID("i")
	item := store.SetAsideItem{ID: id, Reason: reason, Inbox: inbox.Handle, Customer: []store.Sender{{Address: address, Normalized: address}}}
	h.mustApply(NoteSetAside{Connector: "mail", Items: []store.SetAsideItem{item}})
}

func (h *harness) setAsideList() store.SetAsideList {
	connector, _ := h.state.Connectors.ByID("mail")
	return h.state.SetAside.OfConnector(connector.Handle)
}

func (h *harness) wantSetAside(want ...string) {
	h.t.Helper()
	var got []string
	for _, item := range h.setAsideList().Items {
		got = append(got, item.ID)
	}
	if !slices.Equal(got, want) {
		h.t.Errorf("the list has %v, want %v", got, want)
	}
}

func TestSetAsideItemsExpireAfterThirtyDays(t *testing.T) {
	h := newSetAsideHarness(t)
	h.setAside("old", store.AsideBot, "a@example.com")
	h.nowMs += store.DayMs
	h.setAside("new", store.AsideBot, "b@example.com")
	h.setAside("new", store.AsideBot, "b@example.com")
	h.nowMs += 29*store.DayMs - 1
	h.apply()
	h.wantSetAside("old", "new")
	h.nowMs++
	h.apply()
	h.wantSetAside("new")
	h.nowMs += store.DayMs
	h.apply()
	h.wantSetAside()
	if got, want := h.setAsideList().Counts, []store.SetAsideCount{{Reason: store.AsideBot, Count: 2}}; !slices.Equal(got, want) {
		t.Errorf("the counts are %v, want %v", got, want)
	}
}

func TestSetAsideFloodDisplacesItsOwnItems(t *testing.T) {
	h := newSetAsideHarness(t)
	h.setAside("person", store.AsideGeneratedMail, "buyer@example.com")
	for i := range store.MaxSetAsideItems {
		h.setAside(fmt.Sprint("alarm", i), store.AsideGeneratedMail, "monitor@example.com")
		h.setAside(fmt.Sprint("spam", i), store.AsideSpam, fmt.Sprint(i, "@example.com"))
	}
	if list := h.setAsideList(); len(list.Items) != store.MaxSetAsideItems || list.IndexOf("person") != 0 {
		t.Errorf("%d items are listed, and the person's is at %d", len(list.Items), list.IndexOf("person"))
	}
}

func TestSetAsideAddressesAreErased(t *testing.T) {
	h := newSetAsideHarness(t)
	h.mustApply(PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@secret.example"}})
	h.setAside("contact", store.AsideGeneratedMail, "kim@secret.example")
	h.setAside("stranger", store.AsideGeneratedMail, "lou@secret.example")
	h.setAside("other", store.AsideGeneratedMail, "max@example.com")
	h.mustApply(DecideOnSender{Connector: "mail", Address: "lou@secret.example", Accepted: true})
	h.mustApply(EraseContact{"kim"}, EraseSetAside{"Lou@Secret.example", "lou@secret.example"})
	h.wantSetAside("other")
	if bytes.Contains(snapshotBytes(t, h.state), []byte("secret.example")) {
		t.Error("the snapshot still has an erased address")
	}
	h.mustApply(DeleteConnector{"mail"})
	if bytes.Contains(snapshotBytes(t, h.state), []byte("max@example.com")) {
		t.Error("the snapshot still has an item of the deleted connector")
	}
}

func TestRecoverSetAsideItem(t *testing.T) {
	h := newSetAsideHarness(t)
	h.mustApply(PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@example.com"}, Blocked: true})
	h.setAside("blocked", store.AsideContactBlocked, "kim@example.com")
	h.setAside("portal", store.AsideGeneratedMail, "leads@portal.example")
	h.mustRejectWith(store.BlockedContact, RecoverSetAside{"mail", "blocked", "p1", "c1"})
	if r := h.applyByAgent(agentID(1), RecoverSetAside{"mail", "portal", "p1", "c1"}).Rejection; r == nil {
		t.Error("an agent recovered an item")
	}
	h.mustApply(RecoverSetAside{"mail", "portal", "p1", "c1"})
	h.wantAssignedTo("c1", 0)
	h.wantSetAside("blocked")
	h.mustRejectWith(store.NotFound, RecoverSetAside{"mail", "portal", "p2", "c2"})
	if decision, _ := h.setAsideList().DecisionOn(store.Sender{Address: "leads@portal.example"}); !decision.Accepted {
		t.Error("the sender is not accepted")
	}
}

func TestReviewLeavesLaterItemsNew(t *testing.T) {
	h := newSetAsideHarness(t)
	h.setAside("seen", store.AsideBot, "a@example.com")
	h.setAside("later", store.AsideBot, "b@example.com")
	h.mustApply(ReviewSetAside{Connector: "mail", UpTo: "seen"})
	if items := h.setAsideList().Items; !items[0].Reviewed || items[1].Reviewed {
		t.Errorf("the items are %+v", items)
	}
}

func TestSenderDecisionsAreLimited(t *testing.T) {
	h := newSetAsideHarness(t)
	for i := range store.MaxSenderDecisions {
		h.mustApply(DecideOnSender{Connector: "mail", Address: fmt.Sprint(i, "@example.com"), Accepted: true})
	}
	h.mustRejectWith(store.ListFull, DecideOnSender{Connector: "mail", Address: "more@example.com"})
	h.mustApply(DecideOnSender{Connector: "mail", Address: "0@example.com"})
}
