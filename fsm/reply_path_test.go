package fsm

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, ClaimReply{"c1", 5, ReleaseReply})
	laterRows["reply_paths"] = store.ReplyPath{Conversation: 1, Connector: 2, Address: store.ReplyAddress{Connector: "sms", From: "+2", To: "+1", OptedOut: true}, WroteMs: 3, Due: 4, Claimed: 5}
	laterRows["agents, opted in"] = store.Agent{Handle: 1, ID: "chris", OptedIn: 2}
}

// newReplyHarness has conversation c1, which came by SMS, was assigned to ann and has a message due.
func newReplyHarness(t *testing.T) *harness {
	l := newHarness(t)
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"}, PutPresence{Agent: "ann", Status: "available"},
		PutTeam{ID: "help", Name: "Help", Members: []TeamMember{{Agent: "ann"}}, Greeting: "{{agent.name}} is here"},
		PutInbox{ID: "support", Name: "Support", Assignment: InboxAssignment{Mode: "rotation", Team: "help"}},
		PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "support", Settings: map[string]string{store.MessageSetting: store.MessageOn}},
		PutConnector{ID: "cw", Name: "Desk", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}},
		ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1555"}, MintedContact: "p1", MintedID: "c1", Reply: &store.ReplyAddress{Connector: "sms", From: "+100", To: "+1555"}})
	return l
}

func replyPathIn(l *harness) store.ReplyPath {
	row, _ := l.state.ReplyPaths.Get(l.conversation("c1").Handle)
	return row
}

func TestReplyIsClaimedOnce(t *testing.T) {
	l := newReplyHarness(t)
	path := replyPathIn(l)
	if text, _, ok := DueReply(l.state, path); !ok || text != "Ann is here" || path.Address.To != "+1555" {
		t.Fatalf("due is %q, %v on %+v", text, ok, path)
	}
	read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state)))
	if err != nil || !slices.Equal(slices.Collect(read.ReplyPaths.DueAt(path.Connector)), []store.ReplyPath{path}) {
		t.Errorf("the snapshot lost the due message: %v", err)
	}
	claim := ClaimReply{Conversation: "c1", Message: path.Due}
	l.mustApply(claim)
	_ = l.mustReject(claim)
	l.mustApply(ClaimReply{"c1", path.Due, ReleaseReply}, claim)

	l.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"}, ClaimReply{"c1", path.Due, ReleaseReply})
	_ = l.mustReject(claim)
	if text, _, _ := DueReply(l.state, replyPathIn(l)); text != "Bob is here" {
		t.Errorf("releasing an older message left %q due", text)
	}
	l.mustApply(ClaimReply{"c1", replyPathIn(l).Due, DropReply})
	if due := slices.Collect(l.state.ReplyPaths.DueAt(path.Connector)); len(due) != 0 {
		t.Errorf("still due: %+v", due)
	}
}

func TestOnlyOneOfChannelAndHelpDeskSends(t *testing.T) {
	link := LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"}
	l := newReplyHarness(t)
	l.mustApply(ClaimReply{Conversation: "c1", Message: replyPathIn(l).Due}, link)
	if l.mirror().Message != 0 {
		t.Error("the help desk repeats the message that the channel claimed")
	}

	l = newReplyHarness(t)
	l.mustApply(link)
	_ = l.mustReject(ClaimReply{Conversation: "c1", Message: replyPathIn(l).Due})
	if l.mirror().Message == 0 {
		t.Error("neither sends the message")
	}
}

func TestObsoleteRepliesAreNotSent(t *testing.T) {
	for name, command := range map[string]Command{
		"closed":     CloseConversation{"c1"},
		"unassigned": UnassignConversation{Conversation: "c1"},
		"opted out":  AddMessage{Conversation: "c1", ID: "m2", MintedID: "c2", Reply: &store.ReplyAddress{Connector: "sms", To: "+1555", OptedOut: true}},
	} {
		l := newReplyHarness(t)
		l.mustApply(command)
		if text, _, ok := DueReply(l.state, replyPathIn(l)); ok {
			t.Errorf("%s: %q is sent", name, text)
		}
	}
}

func TestReplyPathFollowsTheNewestMessageAndIsErased(t *testing.T) {
	l := newReplyHarness(t)
	write := func(id, from string, sentMs int64) {
		l.mustApply(AddMessage{Conversation: "c1", ID: id, MintedID: "c2", SentAt: time.UnixMilli(sentMs).UTC().Format(time.RFC3339), Reply: &store.ReplyAddress{Connector: "sms", From: from, To: "+1555"}})
	}
	l.nowMs += 60_000
	write("ahead", "+200", l.nowMs+3600_000)
	write("late", "+300", l.nowMs-3600_000)
	if path := replyPathIn(l); path.Address.From != "+200" || path.WroteMs != l.state.NowMs {
		t.Errorf("the path is %+v at %d", path, l.state.NowMs)
	}
	l.mustApply(EraseContact{Contact: "p1"})
	l.finishErasing()
	if l.state.ReplyPaths.Len() != 0 {
		t.Error("the number outlives its contact")
	}
}

func TestNotifiersHaveNoInboxAndAreUnique(t *testing.T) {
	l := newConnectorHarness(t)
	slack := PutConnector{ID: "slack", Name: "Slack", Kind: store.SlackKind}
	if need := l.item(slack).Needs(); need != 7 {
		t.Errorf("a notifier needs feature level %d", need)
	}
	l.mustApply(slack, slack)
	if r := l.mustReject(PutConnector{ID: "second", Name: "Slack", Kind: store.SlackKind}); r.Reason != store.TooManyConnectors {
		t.Errorf("a second notifier: %+v", r)
	}
	if r := l.mustReject(PutConnector{ID: "mail", Name: "Mail", Kind: store.SMTPKind, Inbox: "support"}); len(r.Fields) != 1 || r.Fields[0].Pointer != "/inbox" {
		t.Errorf("a notifier with an inbox: %+v", r)
	}
	if got := store.NotifierChannels(l.state); got != store.ChannelSlack {
		t.Errorf("the channels are %v", got.Names())
	}
}

func TestSlackAndEmailAreOptIn(t *testing.T) {
	l := newHarness(t)
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutPreferences{Agent: "ann", Notifications: NoticePreferences{
		Offered: &ChannelPreferences{Slack: true, Stream: new(false)}, Work: &ChannelPreferences{Email: true}, Breached: &ChannelPreferences{Slack: true},
	}})
	ann, _ := l.state.Agents.ByID("ann")
	for _, name := range store.NoticeKindNames() {
		kind, _ := store.ParseNoticeKind(name)
		want, chosen := map[store.NoticeKind]store.Channels{store.NoticeOffered: store.ChannelList | store.ChannelWebhook | store.ChannelSlack, store.NoticeWork: store.AllChannels | store.ChannelEmail, store.NoticeBreached: store.AllChannels | store.ChannelSlack}[kind]
		if !chosen {
			want = store.AllChannels
		}
		if got := ann.ChannelsFor(kind); got != want {
			t.Errorf("%s goes to %v, want %v", name, got.Names(), want.Names())
		}
	}
}
