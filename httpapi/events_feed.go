package httpapi

import (
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// feedPollInterval is the minimum interval between polls of the state. Each poll clones the state,
	// which slows later writes slightly, so there are at most 50 per second regardless of load.
	feedPollInterval = 20 * time.Millisecond

	// Streams are woken in groups of streamsPerGroup, wakePause apart. Waking thousands at once
	// would stall other requests. At the default stream limit, each event arrives within 200 ms.
	// With thousands of streams, each write carries about half a second of events.
	streamsPerGroup = 64
	wakePause       = 20 * time.Millisecond

	// With busyEvents or more in one poll, the pauses are up to doubled, provided that all
	// groups are still woken within busyRound. Halving the writes leaves more CPU for requests.
	busyEvents = 1000
	busyRound  = time.Second

	// maxSharedRecords limits the records that are read once for all streams. Beyond it, each stream
	// reads for itself. A busy cluster produces this many in two seconds, and waking thousands
	// of streams takes one.
	maxSharedRecords = 16384
)

// An eventFeed polls for new events for all of a node's streams, so that they share one view and
// one rendering. It is idle while there are no streams.
type eventFeed struct {
	cluster Cluster

	mu      sync.Mutex
	streams int
	groups  []*streamGroup
	screens map[store.AgentHandle]int // number of streams following each agent
	newest  *eventBatch               // nil while there is no stream
	stop    context.CancelFunc
}

// A streamGroup is a group of streams that are woken together.
type streamGroup struct {
	streams int
	newest  *eventBatch
	next    chan struct{} // closed when newest is replaced
}

// A eventBatch is the immutable result of one poll: a view and its new events. A stream holds it only
// while copying from it, so a slow client does not pin old views.
type eventBatch struct {
	view   *store.State
	after  store.RecordID              // events start after this record
	last   store.RecordID              // and end with this one, the view's newest
	events []*feedEvent                // nil: too many, so read from the view
	about  map[store.AgentHandle][]int // indexes into events, by agent
}

// candidatesFor yields the events that may match f. Most streams follow one agent and can skip the events
// of all others.
func (n *eventBatch) candidatesFor(f *eventFilter) iter.Seq[*feedEvent] {
	return func(yield func(*feedEvent) bool) {
		agent := f.followedAgent()
		if agent == 0 {
			for _, e := range n.events {
				if !yield(e) {
					return
				}
			}
			return
		}
		for _, i := range n.about[agent] {
			if !yield(n.events[i]) {
				return
			}
		}
	}
}

// add appends a record's event and indexes it.
func (n *eventBatch) add(rec store.Record) {
	at := len(n.events)
	n.events = append(n.events, newFeedEvent(n.view, rec))
	for agent := range agentsInRecord(rec) {
		if places := n.about[agent]; len(places) == 0 || places[len(places)-1] != at {
			n.about[agent] = append(places, at)
		}
	}
}

// join registers a stream that follows agent, or 0 for none. Call it before now, and call leave
// with the same agent afterwards.
func (f *eventFeed) join(agent store.AgentHandle) *streamGroup {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.streams++
	if f.streams == 1 {
		ctx, cancel := context.WithCancel(context.Background())
		v := f.cluster.View(0)
		f.newest, f.groups, f.stop = &eventBatch{view: v, after: v.Records.Newest(), last: v.Records.Newest()}, nil, cancel
		f.screens = map[store.AgentHandle]int{}
		go f.run(ctx)
	}
	f.screens[agent]++
	for _, c := range f.groups {
		if c.streams < streamsPerGroup {
			c.streams++
			return c
		}
	}
	c := &streamGroup{streams: 1, newest: f.newest, next: make(chan struct{})}
	f.groups = append(f.groups, c)
	return c
}

func (f *eventFeed) leave(c *streamGroup, agent store.AgentHandle) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c.streams--
	f.streams--
	if f.screens[agent]--; f.screens[agent] == 0 {
		delete(f.screens, agent)
	}
	if f.streams == 0 {
		f.stop()
		f.newest = nil
	}
}

// latest returns a group's latest news, and a channel that is closed when it is replaced.
func (f *eventFeed) latest(c *streamGroup) (*eventBatch, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return c.newest, c.next
}

// run polls until the last stream has left.
func (f *eventFeed) run(ctx context.Context) {
	for {
		changed := f.cluster.Changed()
		if !f.publishNewEvents(ctx, f.cluster.View(0)) {
			return
		}
		sleepUnlessCanceled(ctx, feedPollInterval)
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// publishNewEvents publishes any new events, and reports whether to continue.
func (f *eventFeed) publishNewEvents(ctx context.Context, v *store.State) bool {
	f.mu.Lock()
	before := f.newest
	f.mu.Unlock()
	if ctx.Err() != nil || before == nil {
		return false
	}
	newest := v.Records.Newest()
	if newest.Compare(before.last) <= 0 {
		return true
	}
	n := &eventBatch{view: v, after: before.last, last: newest, about: map[store.AgentHandle][]int{}}
	for rec := range v.Records.From(nextRecordID(before.last)) {
		if len(n.events) == maxSharedRecords {
			n.events = nil
			break
		}
		n.add(rec)
	}
	followed, groups := f.followedEvents(n)
	for _, at := range followed {
		n.events[at].prepare()
	}
	between := wakeDelay(groups, len(n.events))
	for i := 0; f.wakeGroup(ctx, n, i); i++ {
		sleepUnlessCanceled(ctx, between)
	}
	return ctx.Err() == nil
}

// followedEvents returns the sorted indexes of the events about followed agents, and the number of
// groups. The feed renders those events itself, in order, which improves memory locality and
// keeps the stacks of thousands of streams small.
func (f *eventFeed) followedEvents(n *eventBatch) (places []int, groups int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for agent, about := range n.about {
		if agent != 0 && f.screens[agent] > 0 && n.events != nil {
			places = append(places, about...)
		}
	}
	slices.Sort(places)
	return places, len(f.groups)
}

// wakeDelay returns the delay between waking two groups.
func wakeDelay(groups, events int) time.Duration {
	if events < busyEvents {
		return wakePause
	}
	return min(max(busyRound/time.Duration(max(groups, 1)), wakePause), 2*wakePause)
}

// wakeGroup wakes the group with the given number, and reports whether more groups follow.
func (f *eventFeed) wakeGroup(ctx context.Context, n *eventBatch, number int) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() != nil {
		return false
	}
	f.newest = n
	c := f.groups[number]
	close(c.next)
	c.newest, c.next = n, make(chan struct{})
	return number+1 < len(f.groups)
}

func sleepUnlessCanceled(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
