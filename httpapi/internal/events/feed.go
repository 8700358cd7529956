package events

import (
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const (
	// feedPollInterval is the minimum interval between polls of the state. Each poll clones the state,
	// which slows later writes slightly, so there are at most 50 per second regardless of load.
	feedPollInterval = 20 * time.Millisecond

	// Streams are woken in groups of StreamsPerGroup, wakePause apart. Waking thousands at once
	// would stall other requests. At the default stream limit, each event arrives within 200 ms.
	// With thousands of streams, each write carries about half a second of events.
	StreamsPerGroup = 64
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

// An EventFeed polls for new events for all of a node's streams, so that they share one view and
// one rendering. It is idle while there are no streams.
type EventFeed struct {
	Cluster rest.Cluster

	mu             sync.Mutex
	streams        int
	groups         []*streamGroup
	streamsByAgent map[store.AgentHandle]int             // number of streams following each agent
	subscriptions  map[string]map[*subscription]interest // by topic
	newest         *EventBatch                           // nil while there is no stream
	stop           context.CancelFunc
}

// A streamGroup is a group of streams that are woken together.
type streamGroup struct {
	streams int
	newest  *EventBatch
	next    chan struct{} // closed when newest is replaced
}

// An EventBatch is the immutable result of one poll: a view and its new events. A stream holds it
// only while copying from it, so a slow client does not pin old views.
type EventBatch struct {
	view           *store.State
	after          store.RecordID              // events start after this record
	last           store.RecordID              // and end with this one, the view's newest
	events         []*feedEvent                // nil: too many, so read from the view
	IndexesByAgent map[store.AgentHandle][]int // indexes into events, by agent
}

// candidatesFor yields the events that may match f. Most streams follow one agent and can skip the
// events of all others.
func (n *EventBatch) candidatesFor(f *eventFilter) iter.Seq[*feedEvent] {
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
		for _, i := range n.IndexesByAgent[agent] {
			if !yield(n.events[i]) {
				return
			}
		}
	}
}

// Add appends a record's event and indexes it.
func (n *EventBatch) Add(rec store.Record) {
	at := len(n.events)
	n.events = append(n.events, newFeedEvent(n.view, rec))
	for agent := range agentsInRecord(rec) {
		if indexes := n.IndexesByAgent[agent]; len(indexes) == 0 || indexes[len(indexes)-1] != at {
			n.IndexesByAgent[agent] = append(indexes, at)
		}
	}
}

// Join registers a stream that follows agent, or 0 for none. Call it before now, and call leave
// with the same agent afterwards.
func (f *EventFeed) Join(agent store.AgentHandle) *streamGroup {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.addStream()
	f.streamsByAgent[agent]++
	for _, c := range f.groups {
		if c.streams < StreamsPerGroup {
			c.streams++
			return c
		}
	}
	c := &streamGroup{streams: 1, newest: f.newest, next: make(chan struct{})}
	f.groups = append(f.groups, c)
	return c
}

// Leave unregisters a stream that Join registered.
func (f *EventFeed) Leave(c *streamGroup, agent store.AgentHandle) {
	f.mu.Lock()
	defer f.mu.Unlock()
	c.streams--
	if f.streamsByAgent[agent]--; f.streamsByAgent[agent] == 0 {
		delete(f.streamsByAgent, agent)
	}
	f.removeStream()
}

// addStream counts a stream, and starts polling for the first. The caller holds the mutex.
func (f *EventFeed) addStream() {
	f.streams++
	if f.streams == 1 {
		ctx, cancel := context.WithCancel(context.Background())
		v := f.Cluster.View(0)
		f.newest, f.groups, f.stop = &EventBatch{view: v, after: v.Records.NewestRecordID(), last: v.Records.NewestRecordID()}, nil, cancel
		f.streamsByAgent = map[store.AgentHandle]int{}
		f.subscriptions = map[string]map[*subscription]interest{}
		go f.run(ctx)
	}
}

// removeStream undoes addStream. The caller holds the mutex.
func (f *EventFeed) removeStream() {
	f.streams--
	if f.streams == 0 {
		f.stop()
		f.newest = nil
		f.groups = nil // their batches hold a view of the state
	}
}

// latest returns a group's latest news, and a channel that is closed when it is replaced.
func (f *EventFeed) latest(c *streamGroup) (*EventBatch, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return c.newest, c.next
}

// run polls until the last stream has left.
func (f *EventFeed) run(ctx context.Context) {
	for {
		changed := f.Cluster.Changed()
		if !f.publishNewEvents(ctx, f.Cluster.View(0)) {
			return
		}
		sleep.For(ctx, feedPollInterval)
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// publishNewEvents publishes any new events, and reports whether to continue.
func (f *EventFeed) publishNewEvents(ctx context.Context, v *store.State) bool {
	f.mu.Lock()
	before := f.newest
	f.mu.Unlock()
	if ctx.Err() != nil || before == nil {
		return false
	}
	newest := v.Records.NewestRecordID()
	if newest.Compare(before.last) <= 0 {
		f.replaceView(before, v)
		return true
	}
	n := &EventBatch{view: v, after: before.last, last: newest, IndexesByAgent: map[store.AgentHandle][]int{}}
	for rec := range v.Records.From(NextRecordID(before.last)) {
		if len(n.events) == maxSharedRecords {
			n.events = nil
			break
		}
		n.Add(rec)
	}
	f.setNewest(ctx, n)
	followed, groups := f.FollowedEvents(n)
	for _, at := range followed {
		n.events[at].prepare()
	}
	between := wakeDelay(groups, len(n.events))
	for i := 0; f.wakeGroup(ctx, n, i); i++ {
		sleep.For(ctx, between)
	}
	return ctx.Err() == nil
}

// setNewest moves the feed and its subscriptions to a batch in one step.
func (f *EventFeed) setNewest(ctx context.Context, n *EventBatch) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() == nil {
		f.newest = n
		f.enqueueBatch(n)
	}
}

// replaceView moves the feed to a view without new events, and wakes no stream. The old view would keep
// what retention has deleted in memory.
func (f *EventFeed) replaceView(published *EventBatch, v *store.State) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.newest != published || published.view == v {
		return
	}
	f.newest = &EventBatch{view: v, after: published.last, last: published.last}
	for _, group := range f.groups {
		group.newest = f.newest
	}
}

// FollowedEvents returns the sorted indexes of the events about followed agents, and the number of
// groups. The feed renders those events itself, in order, which improves memory locality and
// keeps the stacks of thousands of streams small.
func (f *EventFeed) FollowedEvents(n *EventBatch) (indexes []int, groups int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for agent, eventIndexes := range n.IndexesByAgent {
		if agent != 0 && f.streamsByAgent[agent] > 0 && n.events != nil {
			indexes = append(indexes, eventIndexes...)
		}
	}
	slices.Sort(indexes)
	return indexes, len(f.groups)
}

// wakeDelay returns the delay between waking two groups.
func wakeDelay(groups, events int) time.Duration {
	if events < busyEvents {
		return wakePause
	}
	return min(max(busyRound/time.Duration(max(groups, 1)), wakePause), 2*wakePause)
}

// wakeGroup wakes the group with the given number, and reports whether more groups follow.
func (f *EventFeed) wakeGroup(ctx context.Context, n *EventBatch, number int) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if ctx.Err() != nil || len(f.groups) == 0 {
		return false
	}
	c := f.groups[number]
	close(c.next)
	c.newest, c.next = n, make(chan struct{})
	return number+1 < len(f.groups)
}

// healthCacheTTL is how long a health check is cached, because thousands of streams ask for it.
const healthCacheTTL = time.Second

// A cachedHealth caches this node's readiness.
type cachedHealth struct {
	mu    sync.Mutex
	at    time.Time
	ready bool
}

// isReady reports whether this node is ready. On a node that is not, a client waiting for events
// would wrongly conclude that nothing is happening.
func (g *cachedHealth) isReady(c rest.Cluster) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if now := time.Now(); g.at.IsZero() || now.Sub(g.at) > healthCacheTTL {
		g.at, g.ready = now, !slices.ContainsFunc(c.Health(), rest.Check.FailsReadiness)
	}
	return g.ready
}
