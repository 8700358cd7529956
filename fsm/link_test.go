package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, LinkConversation{"wa", "512", "https://chat.example.com/512", "c1"})
	laterSamples["later entry of message.receive, also"] = ReceiveMessage{Inbox: "wa", ID: "m", From: store.Sender{Address: "+1"}, Also: []store.Sender{{Address: "US.1"}}}
}

func newLinkHarness(t *testing.T) *harness {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "support"},
		ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+4915550000111"}, MintedContact: "p1", MintedID: "c1"})
	return l
}

// TestLinksAreFoundFromBothSides, and are gone with what they belong to.
func TestLinksAreFoundFromBothSides(t *testing.T) {
	l := newLinkHarness(t)
	desk, _ := l.state.Connectors.ByID("desk")
	for i := range MaxLinksOfConversation + 1 {
		l.mustApply(LinkConversation{"desk", fmt.Sprint("r", i), "https://desk.example.com/1", "c1"})
	}
	c := l.conversation("c1")
	if link, ok := l.state.Links.At(desk.Handle, "r3"); !ok || link.Conversation != c.Handle {
		t.Errorf("r3 leads to %+v", link)
	}
	if _, ok := l.state.Links.At(desk.Handle, "r0"); ok {
		t.Error("the oldest link did not give way")
	}
	if n := len(slices.Collect(l.state.Links.Of(c.Handle))); n != MaxLinksOfConversation || store.AttributeNamed(c.Attributes, URLAttribute) != "https://desk.example.com/1" {
		t.Errorf("%d links, attributes %v", n, c.Attributes)
	}
	written := snapshotBytes(t, l.state)
	if read, err := store.ReadSnapshot(bytes.NewReader(written)); err != nil || !bytes.Equal(snapshotBytes(t, read), written) {
		t.Errorf("a snapshot does not bring links back: %v", err)
	}
	removed := l.state.Clone()
	l.mustApply(EraseContact{"p1"})
	if n := l.state.Links.Len(); n != 0 {
		t.Errorf("%d links are left of an erased contact", n)
	}
	l.state = removed
	l.mustApply(DeleteConnector{"desk"})
	l.apply()
	if n := l.state.Links.Len(); n != 0 {
		t.Errorf("%d links are left of a removed connector", n)
	}
}

// TestSeveralAddressesAreOneContact, whichever of them the provider shows.
func TestSeveralAddressesAreOneContact(t *testing.T) {
	l := newLinkHarness(t)
	both := ReceiveMessage{Inbox: "support", ID: "m2", From: store.Sender{Address: "+4915550000111", Name: "Ann"}, Also: []store.Sender{{Address: "DE.7"}}, MintedContact: "p2", MintedID: "c2"}
	l.mustApply(both)
	l.mustApply(ReceiveMessage{Inbox: "support", ID: "m3", From: store.Sender{Address: "DE.7"}, MintedContact: "p3", MintedID: "c3"})
	l.mustApply(ReceiveMessage{Inbox: "support", ID: "m4", From: store.Sender{Address: "ann@example.com"}, Also: []store.Sender{{Address: "DE.7"}}, MintedContact: "p4", MintedID: "c4"})
	l.mustApply(ReceiveMessage{Inbox: "support", ID: "m5", From: store.Sender{Address: "+49155599"}, Also: []store.Sender{{Address: "DE.8"}}, MintedContact: "p5", MintedID: "c5"})
	p1, _ := l.state.Contacts.ByID("p1")
	if want := []string{"+4915550000111", "DE.7", "ann@example.com"}; !slices.Equal(p1.Addresses, want) || l.state.Conversations.Len() != 2 {
		t.Errorf("she has %v and there are %d conversations, want %v and 2", p1.Addresses, l.state.Conversations.Len(), want)
	}
	l.mustApply(PutContact{ID: "p1", Addresses: p1.Addresses, Blocked: true})
	both.ID, both.From.Address = "m6", "+490000"
	l.mustApply(both)
	if l.state.Conversations.Len() != 2 || l.state.Contacts.Len() != 2 {
		t.Error("who is blocked is heard by another address")
	}
}
