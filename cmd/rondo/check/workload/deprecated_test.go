package workload

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestReadEventsUntilAcceptsBothReleasedSignatures(t *testing.T) {
	const stream = "id: 1.0\ndata: {\"data\":{\"actor\":\"op\"}}\n\nid: 2.0\ndata: {\"data\":{\"actor\":\"marker\"}}\n\n"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, stream) }))
	defer server.Close()
	type namedCallback func(history.Record, []byte)
	count := 0
	countEvent := func(history.Record, []byte) { count++ }
	results := map[string]error{
		"callback":         ReadEventsUntil(t.Context(), server.Client(), server.URL, nil, "marker", countEvent),
		"named callback":   ReadEventsUntil(t.Context(), server.Client(), server.URL, nil, "marker", namedCallback(countEvent)),
		"timeout":          ReadEventsUntil(t.Context(), server.Client(), server.URL, nil, "marker", time.Minute, countEvent),
		"constant timeout": ReadEventsUntil(t.Context(), server.Client(), server.URL, nil, "marker", 60e9, countEvent),
	}
	for name, err := range results {
		if err != nil {
			t.Errorf("with a %s: %v", name, err)
		}
	}
	if count != len(results) {
		t.Errorf("got %d events, want %d", count, len(results))
	}
	if err := ReadEventsUntil(t.Context(), server.Client(), server.URL, nil, "marker", time.Minute); err == nil {
		t.Error("a timeout without a callback was accepted")
	}
}
