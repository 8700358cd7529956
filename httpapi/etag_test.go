package httpapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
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
