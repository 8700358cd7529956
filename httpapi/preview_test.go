package httpapi

import (
	"net/http"
	"sync"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestPreviewsAreBounded checks that few previews run at once, because each copies the state, and that
// excess requests get a retryable error.
func TestPreviewsAreBounded(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	for _, put := range [][2]string{{"/v1/inboxes/i", `{"name":"I"}`}, {"/v1/contacts/ben", `{"name":"Ben"}`}} {
		if r := doRequest(h, "PUT", put[0], put[1]); r.status != http.StatusCreated {
			t.Fatalf("%s: %d %s", put[0], r.status, r.body)
		}
	}
	preview := func() int { return doRequest(h, "POST", "/v1/inboxes/i/preview", `{"contact":"ben"}`).status }
	m.hold, m.waiting = make(chan struct{}), make(chan struct{})
	var under sync.WaitGroup
	for range rest.MaxPreviews {
		under.Go(func() {
			if status := preview(); status != http.StatusOK {
				t.Errorf("one of those that may be under way: %d", status)
			}
		})
		<-m.waiting
	}
	r := doRequest(h, "POST", "/v1/inboxes/i/preview", `{"contact":"ben"}`)
	if r.status != http.StatusTooManyRequests || r.header.Get("Retry-After") == "" {
		t.Errorf("one too many: %d %s", r.status, r.body)
	}
	close(m.hold)
	under.Wait()
	m.hold = nil
	if status := preview(); status != http.StatusOK {
		t.Errorf("after the others: %d", status)
	}
}
