package httpapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const sampleTraceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

// TestRequestID checks that each response and each error body has the request id, which is the client's own
// if that is valid.
func TestRequestID(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for _, c := range []struct {
		sent string
		kept bool
	}{
		{"abc-1", true}, {"Root=1-67891233-abcdef012345678912345678", true}, {strings.Repeat("a", 128), true},
		{"", false}, {strings.Repeat("a", 129), false}, {"a b", false}, {"a\"b", false}, {"ä", false},
		{"ann@example.org", false}, {"+15550111", false}, {"rondo_" + strings.Repeat("a", 52), false},
	} {
		r := httptest.NewRequest("GET", "/v1/agents/nobody", nil)
		r.Header.Set("x-request-id", c.sent)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		got := w.Header().Get("X-Request-Id")
		if (got == c.sent) != c.kept || got == "" {
			t.Errorf("sent %q, got %q", c.sent, got)
		}
		var p struct{ Request string }
		if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil || p.Request != got {
			t.Errorf("the problem names %q, the header %q, %v", p.Request, got, err)
		}
	}
	a, b := rest.NewRequestID(), rest.NewRequestID()
	if a == b || !rest.IsRequestID(a) {
		t.Errorf("minted %s and %s", a, b)
	}
}

func TestTraceparent(t *testing.T) {
	for sent, want := range map[string]string{
		sampleTraceparent:                                         sampleTraceparent,
		"01" + sampleTraceparent[2:] + "-more":                    sampleTraceparent, // a later version
		sampleTraceparent + "-more":                               "",
		"ff" + sampleTraceparent[2:]:                              "",
		strings.ToUpper(sampleTraceparent):                        "",
		"00-00000000000000000000000000000000-00f067aa0ba902b7-01": "",
		"00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01": "",
		"00_4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01": "",
		"": "",
	} {
		if got := rest.NormalizeTraceparent(sent); got != want {
			t.Errorf("of %q %q is passed on, want %q", sent, got, want)
		}
	}
}

// captureRequestLog sends a request with its tracing headers and returns the resulting log lines.
func captureRequestLog(t *testing.T, level hclog.Level, m *fakeCluster, method, path, body string) (lines []map[string]any) {
	t.Helper()
	var log bytes.Buffer
	h, err := New(Options{Cluster: m, Logger: hclog.New(&hclog.LoggerOptions{Level: level, Output: &log, JSONFormat: true}), Timeout: 5 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	doRequest(h, method, path, body, "Content-Type", "application/json", "X-Request-Id", "r1", "Traceparent", sampleTraceparent)
	for line := range strings.Lines(log.String()) {
		fields := map[string]any{}
		if err := json.Unmarshal([]byte(line), &fields); err != nil {
			t.Fatalf("%v in %s", err, line)
		}
		lines = append(lines, fields)
	}
	return lines
}

// TestRequestLog checks that a failed request logs one line without personal data, and that a successful
// request logs one at debug level.
func TestRequestLog(t *testing.T) {
	m := newFakeCluster(t)
	m.fail = unavailableError{"no_leader", "unknown", time.Second}
	lines := captureRequestLog(t, hclog.Info, m, "PUT", "/v1/agents/ann?x=secret", `{"name":"Ann Smith"}`)
	if len(lines) != 0 {
		t.Errorf("a mistake of the client is logged: %v", lines)
	}
	lines = captureRequestLog(t, hclog.Info, m, "PUT", "/v1/agents/ann", `{"name":"Ann Smith"}`)
	if len(lines) != 1 {
		t.Fatalf("a call that fails has %d lines: %v", len(lines), lines)
	}
	for field, want := range map[string]any{
		"@level": "warn", "@message": "request failed", "request": "r1", "traceparent": sampleTraceparent,
		"method": "PUT", "route": "/v1/agents/{id}", "status": float64(http.StatusServiceUnavailable), "code": "no_leader",
	} {
		if lines[0][field] != want {
			t.Errorf("%s is %v, want %v", field, lines[0][field], want)
		}
	}
	for _, field := range []string{"duration_ms", "leader"} {
		if _, ok := lines[0][field]; !ok {
			t.Errorf("%s is missing", field)
		}
	}
	if text := strings.ToLower(toJSON(t, lines)); strings.Contains(text, "ann") || strings.Contains(text, "192.0.2") {
		t.Errorf("the log tells of people: %s", text)
	}
	m.fail = nil
	if lines = captureRequestLog(t, hclog.Info, m, "GET", "/v1/agents", ""); len(lines) != 0 {
		t.Errorf("a call that is well is logged: %v", lines)
	}
	if lines = captureRequestLog(t, hclog.Debug, m, "GET", "/v1/agents", ""); len(lines) != 1 || lines[0]["@message"] != "request completed" {
		t.Errorf("at debug the log says %v", lines)
	}
}

func toJSON(t *testing.T, v any) string {
	t.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
