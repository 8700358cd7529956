package httpapi

import (
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWakeDelayBetweenStreamGroups: only a busy cluster has its screens wait longer, and never so that
// this makes a round longer than busyRound.
func TestWakeDelayBetweenStreamGroups(t *testing.T) {
	for _, c := range []struct {
		groups, events int
		want           time.Duration
	}{
		{26, busyEvents - 1, wakePause},
		{8, busyEvents, 2 * wakePause},
		{40, busyEvents, busyRound / 40},
		{64, busyEvents, wakePause},
	} {
		if got := wakeDelay(c.groups, c.events); got != c.want {
			t.Errorf("%d groups and %d events: %s, want %s", c.groups, c.events, got, c.want)
		}
	}
}

// TestOnlyFollowedEventsArePrerendered, in their order, and no longer when the last screen has gone.
func TestOnlyFollowedEventsArePrerendered(t *testing.T) {
	feed := &eventFeed{cluster: newFakeCluster(t)}
	n := &eventBatch{about: map[store.AgentHandle][]int{}}
	for _, agent := range []store.AgentHandle{2, 0, 1, 3, 2} {
		n.add(store.Record{Agent: agent})
	}
	want := func(places ...int) {
		t.Helper()
		if got, _ := feed.followedEvents(n); !slices.Equal(got, places) {
			t.Errorf("events %v are made ahead, want %v", got, places)
		}
	}
	defer feed.leave(feed.join(0), 0)
	defer feed.leave(feed.join(1), 1)
	first, second := feed.join(2), feed.join(2)
	feed.leave(first, 2)
	want(0, 2, 4)
	feed.leave(second, 2)
	want(2)
}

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
