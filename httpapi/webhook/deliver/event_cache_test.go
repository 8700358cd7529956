package deliver

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestRetryOmitsErasedText checks that a retry after an erasure does not reuse the first attempt's body.
func TestRetryOmitsErasedText(t *testing.T) {
	s := store.NewState()
	s.Contacts.Put(store.Contact{Handle: 1, ID: "kim"})
	e := &cachedEvent{Record: store.Record{Conversation: 2, Contact: 1, EventDetails: store.EventDetails{Reason: "Kim asked"}}}
	render := func(_ *store.State, rec store.Record) []byte { return []byte(rec.Reason) }
	if got := string(e.renderedBody(s, render)); got != "Kim asked" {
		t.Fatalf("before the erasure: %q", got)
	}
	s.Contacts.Put(store.Contact{Handle: 1, ID: "kim", ContactEnd: store.ContactEnd{ErasedMs: 1}})
	if got := string(e.renderedBody(s, render)); got != "" {
		t.Errorf("after the erasure: %q", got)
	}
}
