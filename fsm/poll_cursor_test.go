package fsm

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutPollCursor{"mail", 3, "inbox", 4, "uid 17", "unauthorized", "enter a new password"})
	laterRows["poll_cursors"] = store.PollCursor{Connector: 1, Stream: "inbox", Version: 2, Position: "uid 17", MovedMs: 3, Reason: "unauthorized", Detail: "enter a new password", FailedMs: 4}
}

func pollingLab(t *testing.T) (*lab, PutConnector, store.Connector) {
	l := connectorLab(t)
	put := PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "support"}
	l.accept(put)
	row, _ := l.state.Connectors.ByID("sms")
	return l, put, row
}

func TestPollCursorRejectsStaleWrites(t *testing.T) {
	l, put, c := pollingLab(t)
	cursor := func() store.PollCursor { return l.state.PollCursors.At(c.Handle, "inbox") }
	first := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Position: "1"}
	l.accept(first)
	if r := l.refuse(first); r.Reason != store.Superseded {
		t.Errorf("a write from an old version: %s", r.Reason)
	}

	moved := cursor().MovedMs
	l.nowMs += 1000
	l.accept(PutPollCursor{c.ID, c.Revision, "inbox", cursor().Version, "1", "connection", "no route"})
	if got := cursor(); got.MovedMs != moved || got.FailedMs != l.nowMs || got.Detail != "no route" {
		t.Errorf("after a failure the cursor is %+v", got)
	}
	read, err := store.ReadSnapshot(bytes.NewReader(snapshotIn(t, l.state)))
	if err != nil || read.PollCursors.At(c.Handle, "inbox") != cursor() {
		t.Errorf("the snapshot lost the cursor: %v", err)
	}

	put.Name = "Texts"
	l.accept(put)
	if r := l.refuse(PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Version: cursor().Version}); r.Reason != store.Superseded {
		t.Errorf("a write with old settings: %s", r.Reason)
	}
	if cursor().Position != "1" {
		t.Errorf("changing the connector moved its cursor to %q", cursor().Position)
	}

	l.accept(DeleteConnector{c.ID})
	l.accept(put)
	if r := l.refuse(first); r.Reason != store.Superseded || l.state.PollCursors.Len() != 0 {
		t.Errorf("a recreated connector has %d cursors, and an old write gets %s", l.state.PollCursors.Len(), r.Reason)
	}
}

func TestPollCursorLimits(t *testing.T) {
	l, _, c := pollingLab(t)
	put := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "s", Position: text(MaxPollPositionRunes + 1)}
	if r := l.refuse(put); len(r.Fields) != 1 || r.Fields[0].Pointer != "/position" {
		t.Errorf("a position that is too long: %+v", r.Fields)
	}
	put.Position = text(MaxPollPositionRunes)
	for i := range MaxPollStreams {
		put.Stream = fmt.Sprint("s", i)
		l.accept(put)
	}
	put.Version = l.state.PollCursors.At(c.Handle, put.Stream).Version
	l.accept(put)
	put.Stream, put.Version = "one-more", 0
	if r := l.refuse(put); r.Reason != store.ListFull {
		t.Errorf("one stream too many: %s", r.Reason)
	}
}
