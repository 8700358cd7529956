package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, LinkConversation{"wa", "512", "https://chat.example.com/512", "c1"})
	laterSamples["later entry of message.receive, also"] = ReceiveMessage{Inbox: "wa", ID: "m", From: store.Sender{Address: "+1"}, OtherAddresses: []store.Sender{{Address: "US.1"}}}
}

func newLinkHarness(t *testing.T) *harness {
	h := newConnectorHarness(t)
	h.mustApply(PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "support"},
		ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+4915550000111"}, MintedContact: "p1", MintedID: "c1"})
	return h
}

// TestLinksAreFoundFromBothSides also checks that links are deleted with the rows they belong to.
func TestLinksAreFoundFromBothSides(t *testing.T) {
	h := newLinkHarness(t)
	desk, _ := h.state.Connectors.ByID("desk")
	for i := range MaxLinksOfConversation + 1 {
		h.mustApply(LinkConversation{"desk", fmt.Sprint("r", i), "https://desk.example.com/1", "c1"})
	}
	c := h.conversation("c1")
	if link, ok := h.state.Links.ByRemoteID(desk.Handle, "r3"); !ok || link.Conversation != c.Handle {
		t.Errorf("r3 leads to %+v", link)
	}
	if _, ok := h.state.Links.ByRemoteID(desk.Handle, "r0"); ok {
		t.Error("the oldest link did not give way")
	}
	if n := len(slices.Collect(h.state.Links.OfConversation(c.Handle))); n != MaxLinksOfConversation || store.AttributeValue(c.Attributes, URLAttribute) != "https://desk.example.com/1" {
		t.Errorf("%d links, attributes %v", n, c.Attributes)
	}
	written := snapshotBytes(t, h.state)
	if read, err := store.ReadSnapshot(bytes.NewReader(written)); err != nil || !bytes.Equal(snapshotBytes(t, read), written) {
		t.Errorf("a snapshot does not bring links back: %v", err)
	}
	removed := h.state.Clone()
	h.mustApply(EraseContact{"p1"})
	if n := h.state.Links.Len(); n != 0 {
		t.Errorf("%d links are left of an erased contact", n)
	}
	h.state = removed
	h.mustApply(DeleteConnector{"desk"})
	h.apply()
	if n := h.state.Links.Len(); n != 0 {
		t.Errorf("%d links are left of a removed connector", n)
	}
}

// TestSeveralAddressesAreOneContact checks that any of a sender's addresses finds the same contact.
func TestSeveralAddressesAreOneContact(t *testing.T) {
	h := newLinkHarness(t)
	both := ReceiveMessage{Inbox: "support", ID: "m2", From: store.Sender{Address: "+4915550000111", Name: "Ann"}, OtherAddresses: []store.Sender{{Address: "DE.7"}}, MintedContact: "p2", MintedID: "c2"}
	h.mustApply(both)
	h.mustApply(ReceiveMessage{Inbox: "support", ID: "m3", From: store.Sender{Address: "DE.7"}, MintedContact: "p3", MintedID: "c3"})
	h.mustApply(ReceiveMessage{Inbox: "support", ID: "m4", From: store.Sender{Address: "ann@example.com"}, OtherAddresses: []store.Sender{{Address: "DE.7"}}, MintedContact: "p4", MintedID: "c4"})
	h.mustApply(ReceiveMessage{Inbox: "support", ID: "m5", From: store.Sender{Address: "+49155599"}, OtherAddresses: []store.Sender{{Address: "DE.8"}}, MintedContact: "p5", MintedID: "c5"})
	p1, _ := h.state.Contacts.ByID("p1")
	if want := []string{"+4915550000111", "DE.7", "ann@example.com"}; !slices.Equal(p1.Addresses, want) || h.state.Conversations.Len() != 2 {
		t.Errorf("she has %v and there are %d conversations, want %v and 2", p1.Addresses, h.state.Conversations.Len(), want)
	}
	h.mustApply(PutContact{ID: "p1", Addresses: p1.Addresses, Blocked: true})
	both.ID, both.From.Address = "m6", "+490000"
	h.mustApply(both)
	if h.state.Conversations.Len() != 2 || h.state.Contacts.Len() != 2 {
		t.Error("who is blocked is heard by another address")
	}
}

func init() {
	samples = append(samples, AwaitConversation{"desk", "512", "https://chat.example.com/512", []store.Sender{{Address: "+1", Name: "Ann", Normalized: "+1"}}})
}

// TestHelpDeskTicketLinksToLaterConversation has the help desk report a message before the channel delivers
// it. The conversation that the customer then opens is linked once, and the pending link expires.
func TestHelpDeskTicketLinksToLaterConversation(t *testing.T) {
	h := newLinkHarness(t)
	desk, _ := h.state.Connectors.ByID("desk")
	leads := func(remote string) store.ConversationID {
		link, _ := h.state.Links.ByRemoteID(desk.Handle, remote)
		row, _ := h.state.Conversations.Get(link.Conversation)
		return row.ID
	}
	const other = "+4915550000222"
	ann, bob := []store.Sender{{Address: "+4915550000111"}}, []store.Sender{{Address: other}, {Address: "bob@example.com"}}
	h.mustApply(AwaitConversation{"desk", "1", "https://desk.example.com/1", ann})
	if leads("1") != "c1" || h.state.Awaited.Len() != 0 {
		t.Errorf("what the customer has open is %q, want c1", leads("1"))
	}
	h.mustApply(AwaitConversation{"desk", "2", "https://desk.example.com/2", bob}, AwaitConversation{"desk", "2", "https://desk.example.com/2", bob})
	written := snapshotBytes(t, h.state)
	if read, err := store.ReadSnapshot(bytes.NewReader(written)); err != nil || !bytes.Equal(snapshotBytes(t, read), written) || read.Awaited.Len() != 2 {
		t.Errorf("a snapshot does not bring back what waits: %v", err)
	}
	if bytes.Contains(written, []byte(other)) {
		t.Error("the state holds the address of somebody who has not written")
	}
	h.mustApply(ReceiveMessage{Inbox: "support", ID: "m2", From: store.Sender{Address: other}, MintedContact: "p2", MintedID: "c2"})
	if c := h.conversation("c2"); leads("2") != "c2" || store.AttributeValue(c.Attributes, URLAttribute) != "https://desk.example.com/2" {
		t.Errorf("2 leads to %q, want c2, whose attributes are %v", leads("2"), c.Attributes)
	}
	// Another channel reveals that the second address belongs to the same customer.
	h.mustApply(PutInbox{ID: "sms", Name: "SMS"}, ReceiveMessage{Inbox: "sms", ID: "m3", From: store.Sender{Address: "bob@example.com"}, MintedContact: "p3", MintedID: "c3"})
	if leads("2") != "c2" {
		t.Errorf("2 leads to %q after another message, want c2 still", leads("2"))
	}
	h.mustApply(CloseConversation{Conversation: "c2"})
	h.nowMs += DefaultReopenMs + 1
	h.mustApply(AwaitConversation{"desk", "2", "", bob[:1]}, AddMessage{Conversation: "c2", ID: "m4", MintedID: "c4"})
	if leads("2") != "c4" {
		t.Errorf("2 leads to %q after its conversation was closed for long, want c4", leads("2"))
	}
	h.mustApply(AwaitConversation{"desk", "5", "", []store.Sender{{Address: "+49155599"}}})
	h.nowMs += awaitTimeoutMs
	h.apply()
	if n := h.state.Awaited.Len(); n != 0 {
		t.Errorf("%d wait after a quarter of an hour", n)
	}
}

func init() {
	samples = append(samples, ClaimReply{"c1", 5, ReleaseReply})
	laterRows["reply_paths"] = store.ReplyPath{Conversation: 1, Connector: 2, Address: store.ReplyAddress{Connector: "sms", From: "+2", To: "+1", OptedOut: true}, LastInboundMs: 3, Due: 4, Claimed: 5}
	laterRows["agents, opted in"] = store.Agent{Handle: 1, ID: "chris", OptedIn: 2}
}

// newReplyHarness has conversation c1, which came by SMS, was assigned to ann and has a message due.
func newReplyHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"}, PutPresence{Agent: "ann", Status: "available"},
		PutTeam{ID: "help", Name: "Help", Members: []TeamMember{{Agent: "ann"}}, Greeting: "{{agent.name}} is here"},
		PutInbox{ID: "support", Name: "Support", Assignment: InboxAssignment{Mode: "rotation", Team: "help"}},
		PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "support", Settings: map[string]string{store.MessageSetting: store.MessageOn}},
		PutConnector{ID: "cw", Name: "Desk", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}},
		ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1555"}, MintedContact: "p1", MintedID: "c1", Reply: &store.ReplyAddress{Connector: "sms", From: "+100", To: "+1555"}})
	return h
}

func replyPathIn(h *harness) store.ReplyPath {
	row, _ := h.state.ReplyPaths.Get(h.conversation("c1").Handle)
	return row
}

func TestReplyIsClaimedOnce(t *testing.T) {
	h := newReplyHarness(t)
	path := replyPathIn(h)
	if text, _, ok := PendingReplyText(h.state, path); !ok || text != "Ann is here" || path.Address.To != "+1555" {
		t.Fatalf("due is %q, %v on %+v", text, ok, path)
	}
	read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, h.state)))
	if err != nil || !slices.Equal(slices.Collect(read.ReplyPaths.DueOfConnector(path.Connector)), []store.ReplyPath{path}) {
		t.Errorf("the snapshot lost the due message: %v", err)
	}
	claim := ClaimReply{Conversation: "c1", Message: path.Due}
	h.mustApply(claim)
	_ = h.mustReject(claim)
	h.mustApply(ClaimReply{"c1", path.Due, ReleaseReply}, claim)

	h.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"}, ClaimReply{"c1", path.Due, ReleaseReply})
	_ = h.mustReject(claim)
	if text, _, _ := PendingReplyText(h.state, replyPathIn(h)); text != "Bob is here" {
		t.Errorf("releasing an older message left %q due", text)
	}
	h.mustApply(ClaimReply{"c1", replyPathIn(h).Due, DropReply})
	if due := slices.Collect(h.state.ReplyPaths.DueOfConnector(path.Connector)); len(due) != 0 {
		t.Errorf("still due: %+v", due)
	}
}

func TestOnlyOneOfChannelAndHelpDeskSends(t *testing.T) {
	link := LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"}
	h := newReplyHarness(t)
	h.mustApply(ClaimReply{Conversation: "c1", Message: replyPathIn(h).Due}, link)
	if h.mirror().Message != 0 {
		t.Error("the help desk repeats the message that the channel claimed")
	}

	h = newReplyHarness(t)
	h.mustApply(link)
	_ = h.mustReject(ClaimReply{Conversation: "c1", Message: replyPathIn(h).Due})
	if h.mirror().Message == 0 {
		t.Error("neither sends the message")
	}
}

func TestObsoleteRepliesAreNotSent(t *testing.T) {
	for name, command := range map[string]Command{
		"closed":     CloseConversation{"c1"},
		"unassigned": UnassignConversation{Conversation: "c1"},
		"opted out":  AddMessage{Conversation: "c1", ID: "m2", MintedID: "c2", Reply: &store.ReplyAddress{Connector: "sms", To: "+1555", OptedOut: true}},
	} {
		h := newReplyHarness(t)
		h.mustApply(command)
		if text, _, ok := PendingReplyText(h.state, replyPathIn(h)); ok {
			t.Errorf("%s: %q is sent", name, text)
		}
	}
}

func TestReplyPathFollowsTheNewestMessageAndIsErased(t *testing.T) {
	h := newReplyHarness(t)
	write := func(id, from string, sentMs int64) {
		h.mustApply(AddMessage{Conversation: "c1", ID: id, MintedID: "c2", SentAt: time.UnixMilli(sentMs).UTC().Format(time.RFC3339), Reply: &store.ReplyAddress{Connector: "sms", From: from, To: "+1555"}})
	}
	h.nowMs += 60_000
	write("ahead", "+200", h.nowMs+3600_000)
	write("late", "+300", h.nowMs-3600_000)
	if path := replyPathIn(h); path.Address.From != "+200" || path.LastInboundMs != h.state.NowMs {
		t.Errorf("the path is %+v at %d", path, h.state.NowMs)
	}
	h.mustApply(EraseContact{Contact: "p1"})
	h.finishErasing()
	if h.state.ReplyPaths.Len() != 0 {
		t.Error("the number outlives its contact")
	}
}

func TestNotifiersHaveNoInboxAndAreUnique(t *testing.T) {
	h := newConnectorHarness(t)
	slack := PutConnector{ID: "slack", Name: "Slack", Kind: store.SlackKind}
	if need := h.item(slack).RequiredFeatureLevel(); need != 7 {
		t.Errorf("a notifier needs feature level %d", need)
	}
	h.mustApply(slack, slack)
	if r := h.mustReject(PutConnector{ID: "second", Name: "Slack", Kind: store.SlackKind}); r.Reason != store.TooManyConnectors {
		t.Errorf("a second notifier: %+v", r)
	}
	if r := h.mustReject(PutConnector{ID: "mail", Name: "Mail", Kind: store.SMTPKind, Inbox: "support"}); len(r.Fields) != 1 || r.Fields[0].Pointer != "/inbox" {
		t.Errorf("a notifier with an inbox: %+v", r)
	}
	if got := h.state.NotifierChannels(); got != store.ChannelSlack {
		t.Errorf("the channels are %v", got.Names())
	}
}

func TestSlackAndEmailAreOptIn(t *testing.T) {
	h := newHarness(t)
	h.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutPreferences{Agent: "ann", Notifications: NoticePreferences{
		Offered: &ChannelPreferences{Slack: true, Stream: new(false)}, Work: &ChannelPreferences{Email: true}, Breached: &ChannelPreferences{Slack: true},
	}})
	ann, _ := h.state.Agents.ByID("ann")
	for _, name := range store.NoticeKindNames() {
		kind, _ := store.ParseNoticeKind(name)
		want, chosen := map[store.NoticeKind]store.NotificationChannels{store.NoticeOffered: store.ChannelList | store.ChannelWebhook | store.ChannelSlack, store.NoticeWork: store.AllChannels | store.ChannelEmail, store.NoticeBreached: store.AllChannels | store.ChannelSlack}[kind]
		if !chosen {
			want = store.AllChannels
		}
		if got := ann.ChannelsFor(kind); got != want {
			t.Errorf("%s goes to %v, want %v", name, got.Names(), want.Names())
		}
	}
}
