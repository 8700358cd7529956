package httpapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// TestOneOfSeveralRevisions checks that If-Match succeeds if any listed revision matches, and that a retry
// with the same idempotency key gets the original response although the revision has changed.
func TestOneOfSeveralRevisions(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	put := func(name, match, key string) (int, string, string) {
		r := httptest.NewRequest(http.MethodPut, "/v1/agents/a", strings.NewReader(`{"name":"`+name+`"}`))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", key)
		if match != "" {
			r.Header.Set("If-Match", match)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w.Code, w.Header().Get("ETag"), w.Header().Get("Idempotency-Replayed")
	}
	_, first, _ := put("A", "", "k1")
	list := `"1", ` + first + `, "2"`
	if code, tag, _ := put("B", list, "k2"); code != http.StatusOK || tag == first {
		t.Errorf("one of several: %d, ETag %s", code, tag)
	}
	if code, _, replayed := put("B", list, "k2"); code != http.StatusOK || replayed != "true" {
		t.Errorf("the same again: %d, replayed %q", code, replayed)
	}
	for range 2 {
		if code, _, _ := put("C", list, "k3"); code != http.StatusPreconditionFailed {
			t.Errorf("none of several: %d, want 412", code)
		}
	}
	if code, _, _ := put("C", list, "k2"); code != http.StatusUnprocessableEntity {
		t.Errorf("another wish under a key: %d, want 422", code)
	}
}

// TestRepeatedOpeningKeepsETag resends a conversation with its own id and no idempotency key, before and after other writes.
func TestRepeatedOpeningKeepsETag(t *testing.T) {
	const inbound = `{"id":"c1","inbox":"sms","contact":"ann"}`
	for name, c := range map[string]struct{ body, ruleSteps string }{
		"inbound":                 {body: inbound},
		"outbound":                {body: `{"id":"c1","inbox":"sms","contact":"ann","direction":"outbound"}`},
		"assigned by a rule":      {inbound, `{"assign":{"agent":"rival"}}`},
		"assigned after its wait": {inbound, `{"wait":{"seconds":5}},{"assign":{"agent":"rival"}}`},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFakeCluster(t)
			setUpInboxWithTeam(t, m)
			h := newHandler(t, m)
			write := func(method, path, body string, headers ...string) (etag string) {
				t.Helper()
				r := doRequest(h, method, path, body, headers...)
				if r.status >= 300 {
					t.Fatalf("%s %s: %d %s", method, path, r.status, r.body)
				}
				return r.header.Get("ETag")
			}
			resend := func() string { return write("POST", "/v1/conversations", c.body) }
			wantStale := func(etag string) {
				t.Helper()
				r := doRequest(h, "PUT", "/v1/conversations/c1/tags/mine", "", "If-Match", etag)
				if r.status != http.StatusPreconditionFailed {
					t.Errorf("a save with ETag %s: got %d, want 412", etag, r.status)
				}
			}
			write("PUT", "/v1/agents/rival", `{"name":"Rival"}`)
			if c.ruleSteps != "" {
				write("PUT", "/v1/rules/r", `{"name":"R","on":{"on":"conversation_opened"},"steps":[`+c.ruleSteps+`]}`)
				write("POST", "/v1/rules/r/publish", "")
			}
			original := resend()
			if got := resend(); got != original {
				t.Errorf("without a later write: got ETag %s, want %s", got, original)
			}
			m.advanceTime(10 * time.Second)
			write("PUT", "/v1/conversations/c1/tags/theirs", "")
			if got := resend(); got != original {
				t.Errorf("after a later write: got ETag %s, want %s", got, original)
			}
			wantStale(original)

			expireOldestRecords(t, m)
			wantStale(resend())
		})
	}
}
