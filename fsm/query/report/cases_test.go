package report

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
)

func casesOf(records ...fsm.Record) []aCase {
	var l cases
	for _, rec := range records {
		rec.Conversation, rec.Inbox, rec.TimeMs = 1, 1, int64(rec.Seq)*1000
		l.note(&rec, staff{})
	}
	return l.list
}

func TestTicketThatAnAgentStartsIsNoCase(t *testing.T) {
	assigned := &fsm.Decision{Kind: fsm.DecidedManual, Assignee: 1}
	records := []fsm.Record{{Seq: 1, Event: fsm.ConversationOpened, Decision: assigned}, {Seq: 1, Event: fsm.MessageSent, MessageID: "a"}}
	if got := casesOf(records...); len(got) != 0 {
		t.Errorf("before the customer writes: %+v", got)
	}
	got := casesOf(append(records, fsm.Record{Seq: 2, Event: fsm.MessageReceived, MessageID: "b"}, fsm.Record{Seq: 5, Event: fsm.MessageSent, MessageID: "c"})...)
	if len(got) != 1 || got[0].replied.stretch != (stretch{2000, 5000}) {
		t.Errorf("after the customer's reply: %+v", got)
	}
}

func TestReturnThatTheHelpDeskReportsFirstIsANewCase(t *testing.T) {
	assigned := &fsm.Decision{Kind: fsm.DecidedManual, Assignee: 1}
	got := casesOf(
		fsm.Record{Seq: 1, Event: fsm.ConversationOpened, MessageID: "a", Decision: assigned}, fsm.Record{Seq: 2, Event: fsm.MessageSent, MessageID: "b"},
		fsm.Record{Seq: 3, Event: fsm.ConversationIsClosed}, fsm.Record{Seq: 7, Event: fsm.ConversationReopened, Decision: assigned},
		fsm.Record{Seq: 8, Event: fsm.MessageReceived, MessageID: "c", Decision: assigned, Telling: fsm.Telling{Returned: true}}, fsm.Record{Seq: 9, Event: fsm.MessageSent, MessageID: "d"})
	if len(got) != 2 || got[0].resolved != (stretch{1000, 3000}) || !got[1].returning || got[1].replied.stretch != (stretch{8000, 9000}) {
		t.Errorf("%+v", got)
	}
}
