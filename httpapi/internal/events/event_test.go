package events

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestEventThatCannotBeShown checks that such an event panics in the stream that renders it, not in the feed.
func TestEventThatCannotBeShown(t *testing.T) {
	e := newFeedEvent(nil, store.Record{Conversation: 1}) // without a state
	e.prepare()
	defer func() {
		if recover() == nil {
			t.Error("the stream is not told")
		}
	}()
	e.text()
}
