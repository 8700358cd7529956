package events

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestEventThatCannotBeShown panics in the stream that shows it, and not in the feed.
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
