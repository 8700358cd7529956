package httpapi

import (
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
)

const (
	// newsPause is the least time between two looks. Each costs a clone of the state, which
	// makes the writes behind it a little dearer; so there are at most fifty a second,
	// however many streams and writes there are.
	newsPause = 20 * time.Millisecond

	// Streams are woken in groups of so many, with a pause between two. Thousands that woke
	// at once would hold up the calls of a node until all had written. As many streams as a
	// node serves by default have each event within a fifth of a second; where there are
	// thousands, one write carries what half a second has brought.
	listenersAtOnce = 64
	wakePause       = 20 * time.Millisecond

	// So many events in one look say that the cluster is busy. The pauses are up to twice as long
	// then, while all groups still have their turn within busyRound: half as many writes leave
	// more of the processors to those who wait for an answer.
	busyEvents = 1000
	busyRound  = time.Second

	// sharedMost bounds the records that are read once for all streams; where more have come
	// at once, each stream reads for itself. A busy cluster has so many in two seconds, and
	// thousands of streams are shown news in one.
	sharedMost = 16384
)

// An eventFeed looks for new events on behalf of all streams of a node, so that one view and
// one rendering serve them all. It does nothing while there is no stream.
type eventFeed struct {
	cluster Cluster

	mu      sync.Mutex
	streams int
	groups  []*listeners
	screens map[fsm.AgentHandle]int // how many streams follow an agent
	newest  *news                   // nil while there is no stream
	stop    context.CancelFunc
}

// Listeners are some streams that are shown news at the same time.
type listeners struct {
	streams int
	newest  *news
	next    chan struct{} // closed when there are others
}

// News are what one look has found: a view, and the events that are new in it. They never
// change. A stream holds them only while it copies from them, so that a slow client keeps no
// old ones.
type news struct {
	view   *fsm.State
	after  fsm.RecordID              // events are the records behind it
	last   fsm.RecordID              // and up to this one, the newest of the view
	events []*event                  // nil: read the view
	about  map[fsm.AgentHandle][]int // places in events, by the agents that a filter may name
}

// of yields the events that a filter may want: most streams are the screens of one agent, and
// need not look at what happens to thousands of others.
func (n *news) of(f *eventFilter) iter.Seq[*event] {
	return func(yield func(*event) bool) {
		agent := f.follows()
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

// add makes a record into one of the events.
func (n *news) add(rec fsm.Record) {
	at := len(n.events)
	n.events = append(n.events, newEvent(n.view, rec))
	for agent := range agentsNamed(rec) {
		if places := n.about[agent]; len(places) == 0 || places[len(places)-1] != at {
			n.about[agent] = append(places, at)
		}
	}
}

// join is called before now, and leave after it. Both are told which agent the stream follows;
// 0 is none.
func (f *eventFeed) join(agent fsm.AgentHandle) *listeners {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.streams++
	if f.streams == 1 {
		ctx, cancel := context.WithCancel(context.Background())
		v := f.cluster.View(0)
		f.newest, f.groups, f.stop = &news{view: v, after: v.Records.Newest(), last: v.Records.Newest()}, nil, cancel
		f.screens = map[fsm.AgentHandle]int{}
		go f.run(ctx)
	}
	f.screens[agent]++
	for _, c := range f.groups {
		if c.streams < listenersAtOnce {
			c.streams++
			return c
		}
	}
	c := &listeners{streams: 1, newest: f.newest, next: make(chan struct{})}
	f.groups = append(f.groups, c)
	return c
}

func (f *eventFeed) leave(c *listeners, agent fsm.AgentHandle) {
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

// now returns the newest news for some listeners, and what is closed when there are others.
func (f *eventFeed) now(c *listeners) (*news, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return c.newest, c.next
}

// run looks for news until the last stream has gone.
func (f *eventFeed) run(ctx context.Context) {
	for {
		changed := f.cluster.Changed()
		if !f.look(ctx, f.cluster.View(0)) {
			return
		}
		pause(ctx, newsPause)
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// look shows what is new, if anything is, and says whether to go on.
func (f *eventFeed) look(ctx context.Context, v *fsm.State) bool {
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
	n := &news{view: v, after: before.last, last: newest, about: map[fsm.AgentHandle][]int{}}
	for rec := range v.Records.From(behind(before.last)) {
		if len(n.events) == sharedMost {
			n.events = nil
			break
		}
		n.add(rec)
	}
	followed, groups := f.followed(n)
	for _, at := range followed {
		n.events[at].prepare()
	}
	between := pauseBetween(groups, len(n.events))
	for i := 0; f.show(ctx, n, i); i++ {
		pause(ctx, between)
	}
	return ctx.Err() == nil
}

// followed returns the places of the events about agents whom streams follow, and how many groups
// of listeners there are. The feed makes their texts, in this order: what one needs of the state
// stands beside what the one before needed, and the stacks of thousands of streams stay small.
func (f *eventFeed) followed(n *news) (places []int, groups int) {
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

// pauseBetween returns how long after one group of listeners the next is woken.
func pauseBetween(groups, events int) time.Duration {
	if events < busyEvents {
		return wakePause
	}
	return min(max(busyRound/time.Duration(max(groups, 1)), wakePause), 2*wakePause)
}

// show wakes the listeners with this number, and says whether there are more.
func (f *eventFeed) show(ctx context.Context, n *news, number int) bool {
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

func pause(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
