package report

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func casesOf(records ...store.Record) []supportCase {
	var l supportCaseLog
	for _, rec := range records {
		rec.Conversation, rec.Inbox, rec.TimeMs = 1, 1, int64(rec.Seq)*1000
		l.addRecord(&rec, agentDirectory{})
	}
	return l.list
}

func TestTicketThatAnAgentStartsIsNoCase(t *testing.T) {
	assigned := &store.Decision{Kind: store.DecidedManual, Assignee: 1}
	records := []store.Record{{Seq: 1, Event: store.ConversationOpened, Decision: assigned}, {Seq: 1, Event: store.MessageSent, MessageID: "a"}}
	if got := casesOf(records...); len(got) != 0 {
		t.Errorf("before the customer writes: %+v", got)
	}
	got := casesOf(append(records, store.Record{Seq: 2, Event: store.MessageReceived, MessageID: "b"}, store.Record{Seq: 5, Event: store.MessageSent, MessageID: "c"})...)
	if len(got) != 1 || got[0].replied.interval != (interval{2000, 5000}) {
		t.Errorf("after the customer's reply: %+v", got)
	}
}

func TestReturnThatTheHelpDeskReportsFirstIsANewCase(t *testing.T) {
	assigned := &store.Decision{Kind: store.DecidedManual, Assignee: 1}
	got := casesOf(
		store.Record{Seq: 1, Event: store.ConversationOpened, MessageID: "a", Decision: assigned}, store.Record{Seq: 2, Event: store.MessageSent, MessageID: "b"},
		store.Record{Seq: 3, Event: store.ConversationIsClosed}, store.Record{Seq: 7, Event: store.ConversationReopened, Decision: assigned},
		store.Record{Seq: 8, Event: store.MessageReceived, MessageID: "c", Decision: assigned, EventDetails: store.EventDetails{Returned: true}}, store.Record{Seq: 9, Event: store.MessageSent, MessageID: "d"})
	if len(got) != 2 || got[0].resolved != (interval{1000, 3000}) || !got[1].returning || got[1].replied.interval != (interval{8000, 9000}) {
		t.Errorf("%+v", got)
	}
}
