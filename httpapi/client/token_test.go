package client

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestReplacedTokenIsRetriedOnce(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer v" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer node.Close()
	// Each letter is the result of one call of TokenFor.
	for tokens, want := range map[string]struct{ status, attempts int }{"avv": {200, 2}, "aa": {401, 1}, "abc": {401, 2}} {
		var calls atomic.Int32
		c, err := New(Options{Servers: []string{node.URL}, TokenFor: func(string) string { return string(tokens[calls.Add(1)-1]) }})
		if err != nil {
			t.Fatal(err)
		}
		if meta, _ := c.Do(t.Context(), http.MethodGet, "/v1/me", nil, nil); meta.Status != want.status || meta.Attempts != want.attempts {
			t.Errorf("%s: status %d after %d attempts, want %+v", tokens, meta.Status, meta.Attempts, want)
		}
		c.Close()
	}
}
