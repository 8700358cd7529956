package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestAutomaticMessages: they open, wake and open again nothing, nobody waits for an answer
// to them, and they are none.
func TestAutomaticMessages(t *testing.T) {
	write := func(id string, automatic bool) ReceiveMessage {
		return ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: "+1"}, Automatic: automatic, MintedContact: "x", MintedID: store.ConversationID("of-" + id)}
	}
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0))
	if o := l.mustApply(write("m0", true))[0]; o.Created || o.Warnings != store.WarnAutomatic || l.state.Conversations.Len() != 0 || l.state.Contacts.Len() != 1 {
		t.Errorf("from a stranger: %+v, %d conversations, %d contacts", o, l.state.Conversations.Len(), l.state.Contacts.Len())
	}
	l.mustApply(write("m1", false), replyCommand("of-m1", "a1"))
	before := l.conversation("of-m1").Talk
	l.mustApply(write("m2", true))
	if c := l.conversation("of-m1"); c.Talk.Unread != 0 || c.Talk.SinceMs != 0 || c.Talk.InboundMs != before.InboundMs {
		t.Errorf("it counts as written: %+v", c.Talk)
	}
	l.mustApply(SnoozeConversation{Conversation: "of-m1", Until: formatRFC3339(l.nowMs + 60_000)}, write("m3", true))
	if c := l.conversation("of-m1"); c.Status != store.StatusSnoozed {
		t.Errorf("it woke it: %s", c.Status)
	}
	l.mustApply(CloseConversation{"of-m1"}, write("m4", true))
	if c := l.conversation("of-m1"); c.Status != store.StatusClosed || l.state.Conversations.Len() != 1 {
		t.Errorf("it opened something: %s, %d conversations", c.Status, l.state.Conversations.Len())
	}
	l.mustApply(write("m5", false), UnassignConversation{Conversation: "of-m1"})
	l.applyAs(agentID(1), AddMessage{Conversation: "of-m1", ID: "a2", Direction: "outbound", Automatic: true, MintedID: "y"})
	if c := l.conversation("of-m1"); c.Talk.Unread == 0 || l.assigneeOf("of-m1") != "" {
		t.Errorf("a receipt counts as an answer: %+v, %q has it", c.Talk, l.assigneeOf("of-m1"))
	}
}

// TestSnoozeSurvivesInboundMessage: what the customer writes does not wake it, is noted, and is looked at
// when it wakes.
func TestSnoozeSurvivesInboundMessage(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0), ReceiveMessage{Inbox: "i", ID: "m1", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
	l.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(l.nowMs + 60_000), WakeOnMessage: new(false)},
		ReceiveMessage{Inbox: "i", ID: "m2", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
	if c := l.conversation("c"); c.Status != store.StatusSnoozed || c.Talk.Unread != 2 || l.state.Conversations.Len() != 1 {
		t.Errorf("it is %s with %d unread, of %d conversations", c.Status, c.Talk.Unread, l.state.Conversations.Len())
	}
	l.advanceBy(60_000)
	if c := l.conversation("c"); c.Status != store.StatusOpen || c.SleepsOn || l.assigneeOf("c") != agentID(0) {
		t.Errorf("at its time it is %s, and %q has it", c.Status, l.assigneeOf("c"))
	}
	l.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(l.nowMs + 60_000)},
		ReceiveMessage{Inbox: "i", ID: "m3", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
	if c := l.conversation("c"); c.Status != store.StatusOpen {
		t.Errorf("another snooze is %s after a message", c.Status)
	}
}

// TestReplyToSnoozedOutbound: the reply to an outbound conversation that sleeps on takes its turn
// when that wakes.
func TestReplyToSnoozedOutbound(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(setAvailable(0), ReceiveMessage{Inbox: "i", ID: "m1", Direction: "outbound", To: &store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"},
		SnoozeConversation{Conversation: "c", Until: formatRFC3339(l.nowMs + 60_000), WakeOnMessage: new(false)},
		ReceiveMessage{Inbox: "i", ID: "m2", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
	l.advanceBy(60_000)
	if got := l.assigneeOf("c"); got != agentID(0) {
		t.Errorf("%q has it: %+v", got, l.conversation("c").Assignment)
	}
}

// TestManualInboxNotifiesAgents: who may claim what comes to an inbox that picks nobody is told once,
// unless she does not want to be, or may not see it.
func TestManualInboxNotifiesAgents(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(4, store.RotationSettings{})
	l.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Team: "t"}, Access: []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}},
		PutPreferences{Agent: agentID(2), Notifications: NoticePreferences{Work: &ChannelPreferences{List: new(false), Stream: new(false), Webhook: new(false)}}})
	for _, id := range []string{"m1", "m2"} {
		l.mustApply(ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: store.ConversationID("of-" + id)})
	}
	for i, want := range []int{1, 1, 0, 0} {
		agent, _ := l.state.Agents.ByID(agentID(i))
		notified := slices.DeleteFunc(slices.Collect(l.state.Notifications.Of(agent.Handle)), func(n store.Notification) bool { return n.Kind != store.NoticeWork })
		if len(notified) != want {
			t.Errorf("agent %d was told %d times, want %d", i, len(notified), want)
		}
	}
}
