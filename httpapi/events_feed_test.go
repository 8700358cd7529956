package httpapi

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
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

// A stalledFeedCluster does not tell the event feed about changes until resume is closed.
type stalledFeedCluster struct {
	*fakeCluster
	resume chan struct{}
}

func (c stalledFeedCluster) Changed() <-chan struct{} { return c.resume }

// TestStreamOpenedAfterErasureHidesErasedData opens a stream while the feed still has the state from before an erasure.
func TestStreamOpenedAfterErasureHidesErasedData(t *testing.T) {
	const reason = "asked for by Ann"
	c := stalledFeedCluster{newFakeCluster(t), make(chan struct{})}
	setUpInboxWithTeam(t, c.fakeCluster)
	c.mustApply(t, openCommand("c1"), fsm.AssignConversation{Conversation: "c1", Agent: "uk", Reason: reason})
	url, last := startEventServer(t, c, EventOptions{}).URL+"/v1/events?after=0", c.newestEventID()
	before := openStream(t, url)
	if before.readUntil(last); !strings.Contains(before.raw.String(), reason) {
		t.Fatalf("void: the events have nothing to erase: %s", &before.raw)
	}
	c.mustApply(t, fsm.EraseContact{Contact: "ann"})
	after := openStream(t, url)
	time.AfterFunc(100*time.Millisecond, func() { close(c.resume) })
	if after.readUntil(last); strings.Contains(after.raw.String(), reason) {
		t.Errorf("the stream shows erased data: %s", &after.raw)
	}
}
