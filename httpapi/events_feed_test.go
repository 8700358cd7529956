package httpapi

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
)

// TestOnlyFollowedEventsArePrerendered also checks their order, and that it stops with the last follower.
func TestOnlyFollowedEventsArePrerendered(t *testing.T) {
	feed := &events.EventFeed{Cluster: newFakeCluster(t)}
	n := &events.EventBatch{IndexesByAgent: map[store.AgentHandle][]int{}}
	for _, agent := range []store.AgentHandle{2, 0, 1, 3, 2} {
		n.Add(store.Record{Agent: agent})
	}
	want := func(indexes ...int) {
		t.Helper()
		if got, _ := feed.FollowedEvents(n); !slices.Equal(got, indexes) {
			t.Errorf("events %v are made ahead, want %v", got, indexes)
		}
	}
	defer feed.Leave(feed.Join(0), 0)
	defer feed.Leave(feed.Join(1), 1)
	first, second := feed.Join(2), feed.Join(2)
	feed.Leave(first, 2)
	want(0, 2, 4)
	feed.Leave(second, 2)
	want(2)
}
