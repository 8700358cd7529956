package fsm

import (
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of inbox.put, reopen period": PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{ReopenWithinSeconds: uint32Ptr(0)}},
	})
	maps.Copy(laterRows, map[string]any{"inboxes, reopen period": store.Inbox{Handle: 4, ID: "sms", Rules: store.InboxRules{ReopenMs: neverReopens}}})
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
			l := newHarness(t)
			l.setUpTeam(1, store.RotationSettings{})
			l.mustApply(inboxReopening(c.seconds), setAvailable(0), PutContact{ID: "p", Name: "P", Addresses: []string{"kim"}}, openCommand("c"), CloseConversation{"c"})
			l.nowMs += c.afterMs
			opened := l.mustApply(message)[0].Created
			noted := slices.ContainsFunc(l.lastRecords(), func(rec store.Record) bool {
				return rec.Decision != nil && slices.Contains(rec.Decision.Notes, store.NotReopened)
			})
			if reopened := l.conversation("c").Status == store.StatusOpen; reopened != c.reopens || opened == c.reopens || noted != c.noted {
				t.Errorf("%s, %+v: reopened %t, opened %t, noted %t", name, c, reopened, opened, noted)
			}
		}
	}
}

func TestTicketsAndPeopleIgnoreTheReopenPeriod(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	ticket := Ticket{Connector: "desk", Remote: "7", Inbox: "i", Customer: []store.Sender{{Address: "kim"}}, FirstID: "c", MintedContact: "kim", MintedID: "new"}
	l.mustApply(inboxReopening(uint32Ptr(0)), PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "i"}, ReceiveTicketMessage{Ticket: ticket, ID: "m1"})
	for _, reopening := range []Command{ReceiveTicketMessage{Ticket: ticket, ID: "m2"}, ReopenConversation{"c"}} {
		if l.mustApply(CloseConversation{"c"}, reopening); l.conversation("c").Status != store.StatusOpen {
			t.Errorf("%T did not reopen the conversation", reopening)
		}
	}
}

func TestReopenPeriodLimit(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	if r := l.mustReject(inboxReopening(uint32Ptr(store.MaxSeconds + 1))); r.Fields[0].Pointer != "/assignment/reopen_within_seconds" {
		t.Errorf("got %+v", r)
	}
	week := NewItem(inboxReopening(uint32Ptr(DefaultReopenMs/1000)), "system:test", "", store.IdempotencyKey{})
	if never := NewItem(inboxReopening(uint32Ptr(0)), "system:test", "", store.IdempotencyKey{}); week.Needs() == 10 || never.Needs() != 10 {
		t.Errorf("the default needs feature level %d, and never %d", week.Needs(), never.Needs())
	}
}
