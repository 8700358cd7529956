package workload

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestReadEventsUntilNeedsTheWholeHistory(t *testing.T) {
	const event = "id: 1.0\ndata: {\"data\":{\"actor\":\"op\"}}\n\n"
	const marker = "id: 2.0\ndata: {\"data\":{\"actor\":\"marker\"}}\n\n"
	for stream, want := range map[string]error{
		event + marker + event: nil,
		event:                  io.EOF,
		event + "event: reset\ndata: {\"reason\":\"too_old\"}\n\n" + marker: ErrHistoryExpired,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, stream) }))
		count := 0
		countEvent := func(history.Record, []byte) { count++ }
		err := ReadEventsUntilActor(t.Context(), server.Client(), server.URL, nil, "marker", streamIdleTimeout, countEvent)
		server.Close()
		if !errors.Is(err, want) || count != 1 {
			t.Errorf("%q: %d events and %v, want 1 and %v", stream, count, err, want)
		}
	}
}

func TestOnlyTheClusterRejectsDefinitely(t *testing.T) {
	for _, c := range []struct {
		status     int
		code, want string
	}{
		{http.StatusConflict, "already_closed", history.Rejected},
		{http.StatusUnauthorized, "invalid_token", history.Unsent},
		{http.StatusNotFound, "", history.Unknown},
	} {
		if got := classifyDrillRejection(&history.Op{Response: history.Response{Status: c.status, Code: c.code}}); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestReaderWaitsForTheNextAcknowledgedWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := New(Options{})
		announce := func(outcome, id string) {
			load.announceWrite(&history.Op{Outcome: outcome, Response: history.Response{Conversation: id}})
		}
		announce(history.OK, "earlier")
		result := make(chan string)
		go func() { result <- load.awaitWrite() }()
		synctest.Wait()
		announce(history.Unknown, "unknown")
		announce(history.OK, "acknowledged")
		if id := <-result; id != "acknowledged" {
			t.Errorf("got %q, want the acknowledged write", id)
		}
		if id := load.awaitWrite(); id != "" {
			t.Errorf("got %q without a write", id)
		}
	})
}

func TestReadEventsUntilGivesUpOnAStalledStream(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer server.Close()
	ctx, cancel := context.WithTimeout(t.Context(), streamIdleTimeout/2)
	defer cancel()
	if err := ReadEventsUntilActor(ctx, server.Client(), server.URL, nil, "marker", time.Millisecond, nil); !errors.Is(err, errStreamIdle) {
		t.Errorf("got %v", err)
	}
}

func TestWatcherRecordsNamesAndResumptions(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "event: first\ndata: {}\n\ndata: {}\n\n")
	}))
	defer server.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	want := []history.Event{{Name: "first"}, {Name: "message"}, {Name: "first", Resumed: true}, {Name: "message"}}
	var got []history.Event
	WatchEvents(ctx, server.Client(), server.URL, func(e history.Event, _ []byte) {
		got = append(got, history.Event{Name: e.Name, Resumed: e.Resumed})
		if len(got) == len(want) {
			cancel()
		}
	})
	if !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}
