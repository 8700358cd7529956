package fsm

import (
	"bytes"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, AwaitConversation{"desk", "512", "https://chat.example.com/512", []store.Sender{{Address: "+1", Name: "Ann", Normal: "+1"}}})
}

// TestAwaitedConversation: the help desk tells of a message before its channel does. What the
// customer opens then is linked, once, and nothing is remembered for longer than it may matter.
func TestAwaitedConversation(t *testing.T) {
	l := newLinkHarness(t)
	desk, _ := l.state.Connectors.ByID("desk")
	leads := func(remote string) store.ConversationID {
		link, _ := l.state.Links.At(desk.Handle, remote)
		row, _ := l.state.Conversations.Get(link.Conversation)
		return row.ID
	}
	const other = "+4915550000222"
	ann, bob := []store.Sender{{Address: "+4915550000111"}}, []store.Sender{{Address: other}, {Address: "bob@example.com"}}
	l.mustApply(AwaitConversation{"desk", "1", "https://desk.example.com/1", ann})
	if leads("1") != "c1" || l.state.Awaited.Len() != 0 {
		t.Errorf("what the customer has open is %q, want c1", leads("1"))
	}
	l.mustApply(AwaitConversation{"desk", "2", "https://desk.example.com/2", bob}, AwaitConversation{"desk", "2", "https://desk.example.com/2", bob})
	written := snapshotBytes(t, l.state)
	if read, err := store.ReadSnapshot(bytes.NewReader(written)); err != nil || !bytes.Equal(snapshotBytes(t, read), written) || read.Awaited.Len() != 2 {
		t.Errorf("a snapshot does not bring back what waits: %v", err)
	}
	if bytes.Contains(written, []byte(other)) {
		t.Error("the state holds the address of somebody who has not written")
	}
	l.mustApply(ReceiveMessage{Inbox: "support", ID: "m2", From: store.Sender{Address: other}, MintedContact: "p2", MintedID: "c2"})
	if c := l.conversation("c2"); leads("2") != "c2" || store.AttributeNamed(c.Attributes, URLAttribute) != "https://desk.example.com/2" {
		t.Errorf("2 leads to %q, want c2, whose attributes are %v", leads("2"), c.Attributes)
	}
	// The other address is hers, too, as another channel finds out.
	l.mustApply(PutInbox{ID: "sms", Name: "SMS"}, ReceiveMessage{Inbox: "sms", ID: "m3", From: store.Sender{Address: "bob@example.com"}, MintedContact: "p3", MintedID: "c3"})
	if leads("2") != "c2" {
		t.Errorf("2 leads to %q after another message, want c2 still", leads("2"))
	}
	l.mustApply(CloseConversation{Conversation: "c2"})
	l.nowMs += DefaultReopenMs + 1
	l.mustApply(AwaitConversation{"desk", "2", "", bob[:1]}, AddMessage{Conversation: "c2", ID: "m4", MintedID: "c4"})
	if leads("2") != "c4" {
		t.Errorf("2 leads to %q after its conversation was closed for long, want c4", leads("2"))
	}
	l.mustApply(AwaitConversation{"desk", "5", "", []store.Sender{{Address: "+49155599"}}})
	l.nowMs += awaitedMs
	l.apply()
	if n := l.state.Awaited.Len(); n != 0 {
		t.Errorf("%d wait after a quarter of an hour", n)
	}
}
