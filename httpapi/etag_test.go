package httpapi

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// A tag counts in all the forms in which proxies hand it back.
func TestParseETags(t *testing.T) {
	for list, want := range map[string][]uint64{
		`"17"`: {17}, `W/"17"`: {17}, `"17-gzip"`: {17}, `"17--gzip"`: {17}, `W/"17-br"`: {17}, ` "3" ,, W/"4",`: {3, 4},
		`17`: nil, `w/"17"`: nil, `"abc"`: nil, `""`: nil, `"3" "4"`: nil, ``: nil, `*`: nil, `"99999999999999999999"`: nil, `"18446744073709551616"`: nil,
		strings.Repeat(`"1",`, maxTags+1): nil,
	} {
		if got, err := parseETags(ifMatchHeader, list); !slices.Equal(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%s: %v, %v; want %v", list, got, err, want)
		}
	}
}

// One of several revisions is enough, whichever it is; the same wish under its key is
// answered as it was, although the thing has another revision since.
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
