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

func newPollingHarness(t *testing.T) (*harness, PutConnector, store.Connector) {
	l := newConnectorHarness(t)
	put := PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "support"}
	l.mustApply(put)
	row, _ := l.state.Connectors.ByID("sms")
	return l, put, row
}

func TestPollCursorRejectsStaleWrites(t *testing.T) {
	l, put, c := newPollingHarness(t)
	cursor := func() store.PollCursor { return l.state.PollCursors.At(c.Handle, "inbox") }
	first := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Position: "1"}
	l.mustApply(first)
	if r := l.mustReject(first); r.Reason != store.Superseded {
		t.Errorf("a write from an old version: %s", r.Reason)
	}

	moved := cursor().MovedMs
	l.nowMs += 1000
	l.mustApply(PutPollCursor{c.ID, c.Revision, "inbox", cursor().Version, "1", "connection", "no route"})
	if got := cursor(); got.MovedMs != moved || got.FailedMs != l.nowMs || got.Detail != "no route" {
		t.Errorf("after a failure the cursor is %+v", got)
	}
	read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state)))
	if err != nil || read.PollCursors.At(c.Handle, "inbox") != cursor() {
		t.Errorf("the snapshot lost the cursor: %v", err)
	}

	put.Name = "Texts"
	l.mustApply(put)
	if r := l.mustReject(PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Version: cursor().Version}); r.Reason != store.Superseded {
		t.Errorf("a write with old settings: %s", r.Reason)
	}
	if cursor().Position != "1" {
		t.Errorf("changing the connector moved its cursor to %q", cursor().Position)
	}

	l.mustApply(DeleteConnector{c.ID})
	l.mustApply(put)
	if r := l.mustReject(first); r.Reason != store.Superseded || l.state.PollCursors.Len() != 0 {
		t.Errorf("a recreated connector has %d cursors, and an old write gets %s", l.state.PollCursors.Len(), r.Reason)
	}
}

func TestPollCursorLimits(t *testing.T) {
	l, _, c := newPollingHarness(t)
	put := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "s", Position: asciiText(MaxPollPositionRunes + 1)}
	if r := l.mustReject(put); len(r.Fields) != 1 || r.Fields[0].Pointer != "/position" {
		t.Errorf("a position that is too long: %+v", r.Fields)
	}
	put.Position = asciiText(MaxPollPositionRunes)
	for i := range MaxPollStreams {
		put.Stream = fmt.Sprint("s", i)
		l.mustApply(put)
	}
	put.Version = l.state.PollCursors.At(c.Handle, put.Stream).Version
	l.mustApply(put)
	put.Stream, put.Version = "one-more", 0
	if r := l.mustReject(put); r.Reason != store.ListFull {
		t.Errorf("one stream too many: %s", r.Reason)
	}
}
