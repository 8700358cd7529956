package fsm

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// TestUndoWakesSnoozedConversation checks that undoing a decision wakes a snoozed conversation. Otherwise it
// would be queued while snoozed, and counted twice.
func TestUndoWakesSnoozedConversation(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(openCommand("c"))
	claim := h.mustApply(ClaimConversation{Conversation: "c", Agent: agentID(0)})[0].Decision
	h.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + 60_000)})
	h.mustApply(UndoDecision{Decision: claim.String()})
	if c := h.conversation("c"); c.Status != store.StatusOpen || c.Assignment.State != store.StateWaiting || c.UntilMs != 0 {
		t.Fatalf("it is %s, %s until %d", c.Status, c.Assignment.State, c.UntilMs)
	}
	h.nowMs += 60_000
	h.apply()
	if q, _ := h.queue(); q.Waiting != 1 {
		t.Errorf("%d wait in the queue, want 1", q.Waiting)
	}
	h.mustApply(setAvailable(1))
	if _, waits := h.queue(); waits || h.state.OpenConversationCount(agentHandleOf(h, 1)) != 1 {
		t.Error("it was not given to who came")
	}
}

// TestUndoOfReopenKeepsTransferTeam checks that a transferred conversation stays with its new team.
func TestUndoOfReopenKeepsTransferTeam(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0), PutTeam{ID: "u", Name: "U"}, openCommand("c"), TransferConversation{Conversation: "c", Team: "u"}, CloseConversation{"c"})
	home := h.conversation("c").HomeTeam
	reopened := h.mustApply(ReopenConversation{"c"})[0].Decision
	h.mustApply(UndoDecision{Decision: reopened.String()})
	if c := h.conversation("c"); home == 0 || c.HomeTeam != home || c.Assignment.State != store.StateHeld {
		t.Errorf("its home is %d, want %d: %+v", c.HomeTeam, home, c.Assignment)
	}
}

// TestHoldAlertOfSnoozedConversation checks that supervisors are alerted only once a held conversation has
// been awake for the team's alert time, and that nothing fires repeatedly until then.
func TestHoldAlertOfSnoozedConversation(t *testing.T) {
	const minute = 60_000
	alerts := func(h *harness) (n int) {
		for rec := range h.state.Records.From(store.RecordID{}) {
			if rec.Event == store.HeldAlert {
				n++
			}
		}
		return n
	}
	start := func(t *testing.T) *harness {
		h := newHarness(t)
		h.mustApply(putAgent(0), PutTeam{ID: "t", Name: "T", HeldAlertSeconds: new(uint32(60))},
			PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Team: "t"}}, PutContact{ID: "p", Name: "P"}, openCommand("c"))
		return h
	}
	h := start(t)
	h.mustApply(UnassignConversation{Conversation: "c"}, SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + 1000*minute)})
	entries := 0
	for end := h.nowMs + 500*minute; ; entries++ {
		due, ok := h.state.NextDueTime()
		if !ok || due > end {
			break
		}
		h.nowMs = max(h.nowMs, due)
		h.apply()
	}
	if entries > 10 || alerts(h) != 0 {
		t.Errorf("%d entries did something, and %d alerts were given, while it was put off", entries, alerts(h))
	}
	h.mustApply(ReopenConversation{"c"})
	if h.nowMs += minute - 1; len(h.apply()) > 0 || alerts(h) != 0 {
		t.Error("an alert comes too early")
	}
	if h.nowMs++; len(h.apply()) > 0 || alerts(h) != 1 {
		t.Errorf("%d alerts a minute after it woke, want 1", alerts(h))
	}
	if h.nowMs += 2000 * minute; len(h.apply()) > 0 || alerts(h) != 1 {
		t.Errorf("%d alerts of one episode", alerts(h))
	}

	pending := start(t)
	pending.mustApply(OpenConversation{ID: "d", Inbox: "i", Contact: "p", Status: "pending"}, UnassignConversation{Conversation: "d"})
	pending.nowMs += minute
	if pending.apply(); alerts(pending) != 1 {
		t.Errorf("%d alerts of what is pending and nobody has, want 1", alerts(pending))
	}
}

func formatRFC3339(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }

// TestAutomaticMessages checks that automatic messages never open, wake or reopen a conversation, need no
// reply, and do not count as a reply.
func TestAutomaticMessages(t *testing.T) {
	write := func(id string, automatic bool) ReceiveMessage {
		return ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: "+1"}, Automatic: automatic, MintedContact: "x", MintedID: store.ConversationID("of-" + id)}
	}
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0))
	if o := h.mustApply(write("m0", true))[0]; o.Created || o.Warnings != store.WarnAutomatic || h.state.Conversations.Len() != 0 || h.state.Contacts.Len() != 1 {
		t.Errorf("from a stranger: %+v, %d conversations, %d contacts", o, h.state.Conversations.Len(), h.state.Contacts.Len())
	}
	h.mustApply(write("m1", false), replyCommand("of-m1", "a1"))
	before := h.conversation("of-m1").Messages
	h.mustApply(write("m2", true))
	if c := h.conversation("of-m1"); c.Messages.Unread != 0 || c.Messages.SinceMs != 0 || c.Messages.InboundMs != before.InboundMs {
		t.Errorf("it counts as written: %+v", c.Messages)
	}
	h.mustApply(SnoozeConversation{Conversation: "of-m1", Until: formatRFC3339(h.nowMs + 60_000)}, write("m3", true))
	if c := h.conversation("of-m1"); c.Status != store.StatusSnoozed {
		t.Errorf("it woke it: %s", c.Status)
	}
	h.mustApply(CloseConversation{"of-m1"}, write("m4", true))
	if c := h.conversation("of-m1"); c.Status != store.StatusClosed || h.state.Conversations.Len() != 1 {
		t.Errorf("it opened something: %s, %d conversations", c.Status, h.state.Conversations.Len())
	}
	h.mustApply(write("m5", false), UnassignConversation{Conversation: "of-m1"})
	h.applyAs(agentID(1), AddMessage{Conversation: "of-m1", ID: "a2", Direction: "outbound", Automatic: true, MintedID: "y"})
	if c := h.conversation("of-m1"); c.Messages.Unread == 0 || h.assigneeOf("of-m1") != "" {
		t.Errorf("a receipt counts as an answer: %+v, %q has it", c.Messages, h.assigneeOf("of-m1"))
	}
}

// TestSnoozeSurvivesInboundMessage checks that with WakeOnMessage off, a customer's message is recorded
// without waking the conversation, and is handled when it wakes.
func TestSnoozeSurvivesInboundMessage(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), ReceiveMessage{Inbox: "i", ID: "m1", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
	h.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + 60_000), WakeOnMessage: new(false)},
		ReceiveMessage{Inbox: "i", ID: "m2", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
	if c := h.conversation("c"); c.Status != store.StatusSnoozed || c.Messages.Unread != 2 || h.state.Conversations.Len() != 1 {
		t.Errorf("it is %s with %d unread, of %d conversations", c.Status, c.Messages.Unread, h.state.Conversations.Len())
	}
	h.advanceBy(60_000)
	if c := h.conversation("c"); c.Status != store.StatusOpen || c.NoWakeOnMessage || h.assigneeOf("c") != agentID(0) {
		t.Errorf("at its time it is %s, and %q has it", c.Status, h.assigneeOf("c"))
	}
	h.mustApply(SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + 60_000)},
		ReceiveMessage{Inbox: "i", ID: "m3", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
	if c := h.conversation("c"); c.Status != store.StatusOpen {
		t.Errorf("another snooze is %s after a message", c.Status)
	}
}

// TestReplyToSnoozedOutbound checks that the reply to an outbound conversation that stays snoozed is routed
// when the conversation wakes.
func TestReplyToSnoozedOutbound(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0), ReceiveMessage{Inbox: "i", ID: "m1", Direction: "outbound", To: &store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"},
		SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + 60_000), WakeOnMessage: new(false)},
		ReceiveMessage{Inbox: "i", ID: "m2", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
	h.advanceBy(60_000)
	if got := h.assigneeOf("c"); got != agentID(0) {
		t.Errorf("%q has it: %+v", got, h.conversation("c").Assignment)
	}
}

// TestManualInboxNotifiesAgents checks that agents who can claim a conversation in a manual inbox are
// notified once, unless they opted out or have no access.
func TestManualInboxNotifiesAgents(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{})
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Team: "t"}, Access: []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}},
		PutPreferences{Agent: agentID(2), Notifications: NoticePreferences{Work: &ChannelPreferences{List: new(false), Stream: new(false), Webhook: new(false)}}})
	for _, id := range []string{"m1", "m2"} {
		h.mustApply(ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: store.ConversationID("of-" + id)})
	}
	for i, want := range []int{1, 1, 0, 0} {
		agent, _ := h.state.Agents.ByID(agentID(i))
		notified := slices.DeleteFunc(slices.Collect(h.state.Notifications.OfAgent(agent.Handle)), func(n store.Notification) bool { return n.Kind != store.NoticeWork })
		if len(notified) != want {
			t.Errorf("agent %d was told %d times, want %d", i, len(notified), want)
		}
	}
}

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of inbox.put, reopen period": PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{ReopenWithinSeconds: uint32Ptr(0)}},
	})
	maps.Copy(laterRows, map[string]any{"inboxes, reopen period": store.Inbox{Handle: 4, ID: "sms", Rules: store.InboxRouting{ReopenMs: neverReopens}}})
}

func inboxReopening(seconds *uint32) PutInbox {
	return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", ReopenWithinSeconds: seconds}}
}

func TestReopenPeriod(t *testing.T) {
	messages := map[string]Command{
		"to the inbox":        ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "kim"}, MintedContact: "other", MintedID: "new"},
		"to the conversation": AddMessage{Conversation: "c", ID: "m", MintedID: "new"},
	}
	for _, c := range []struct {
		seconds        *uint32
		afterMs        int64
		reopens, noted bool
	}{
		{nil, DefaultReopenMs, true, false},
		{nil, DefaultReopenMs + 1, false, false},
		{uint32Ptr(0), 0, false, true},
		{uint32Ptr(60), 60_000, true, false},
		{uint32Ptr(60), 60_001, false, true},
		{uint32Ptr(store.MaxSeconds), 30 * store.DayMs, true, false},
	} {
		for name, message := range messages {
			h := newHarness(t)
			h.setUpTeam(1, store.RotationSettings{})
			h.mustApply(inboxReopening(c.seconds), setAvailable(0), PutContact{ID: "p", Name: "P", Addresses: []string{"kim"}}, openCommand("c"), CloseConversation{"c"})
			h.nowMs += c.afterMs
			opened := h.mustApply(message)[0].Created
			noted := slices.ContainsFunc(h.lastRecords(), func(rec store.Record) bool {
				return rec.Decision != nil && slices.Contains(rec.Decision.Notes, store.NotReopened)
			})
			if reopened := h.conversation("c").Status == store.StatusOpen; reopened != c.reopens || opened == c.reopens || noted != c.noted {
				t.Errorf("%s, %+v: reopened %t, opened %t, noted %t", name, c, reopened, opened, noted)
			}
		}
	}
}

func TestTicketsAndPeopleIgnoreTheReopenPeriod(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	ticket := Ticket{Connector: "desk", Remote: "7", Inbox: "i", Customer: []store.Sender{{Address: "kim"}}, FirstID: "c", MintedContact: "kim", MintedID: "new"}
	h.mustApply(inboxReopening(uint32Ptr(0)), PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "i"}, ReceiveTicketMessage{Ticket: ticket, ID: "m1"})
	for _, reopening := range []Command{ReceiveTicketMessage{Ticket: ticket, ID: "m2"}, ReopenConversation{"c"}} {
		if h.mustApply(CloseConversation{"c"}, reopening); h.conversation("c").Status != store.StatusOpen {
			t.Errorf("%T did not reopen the conversation", reopening)
		}
	}
}

func TestReopenPeriodLimit(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	if r := h.mustReject(inboxReopening(uint32Ptr(store.MaxSeconds + 1))); r.Fields[0].Pointer != "/assignment/reopen_within_seconds" {
		t.Errorf("got %+v", r)
	}
	week := NewItem(inboxReopening(uint32Ptr(DefaultReopenMs/1000)), "system:test", "", store.IdempotencyKey{})
	if never := NewItem(inboxReopening(uint32Ptr(0)), "system:test", "", store.IdempotencyKey{}); week.RequiredFeatureLevel() == 10 || never.RequiredFeatureLevel() != 10 {
		t.Errorf("the default needs feature level %d, and never %d", week.RequiredFeatureLevel(), never.RequiredFeatureLevel())
	}
}

func TestTransferReassigns(t *testing.T) {
	both := []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
	for name, c := range map[string]struct {
		team     store.TeamID
		reassign bool
		alone    bool
		want     int
	}{
		"a member keeps it by default":        {team: "u", want: 0},
		"another member gets it":              {team: "u", reassign: true, want: 1},
		"another member of the same team":     {team: "t", reassign: true, want: 1},
		"it returns if no one else is online": {team: "u", reassign: true, alone: true, want: 0},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(setAvailable(0), PutTeam{ID: "u", Name: "U", Members: both}, openCommand("c"))
			if !c.alone {
				h.mustApply(setAvailable(1))
			}
			h.mustApply(TransferConversation{Conversation: "c", Team: c.team, Reassign: c.reassign})
			h.wantAssignedTo("c", c.want)
			if got := h.conversation("c").Assignment.Team; got != h.teamHandle(c.team) {
				t.Errorf("the conversation is in team %d, want %s", got, c.team)
			}
		})
	}
}
