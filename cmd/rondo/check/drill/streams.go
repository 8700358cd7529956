package drill

import (
	"context"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
)

// A streamWatcher follows the events of the drill's inbox through the faults. It begins at one endpoint, and
// resumes at the next whenever its stream breaks.
type streamWatcher struct {
	name    string
	events  []history.Event // of the drill's conversations, as received
	index   atomic.Uint64   // the highest log index of any event, including the markers
	resumed int             // how often the stream broke and continued
}

// streamWatchers holds one watcher for each endpoint with which the drill began.
type streamWatchers struct {
	list    []*streamWatcher
	cancel  context.CancelFunc
	running sync.WaitGroup
}

func (d *drill) startWatchers(ctx context.Context) *streamWatchers {
	all := &streamWatchers{}
	ctx, all.cancel = context.WithCancel(ctx)
	streams := d.credentials.NewHTTPClient(nil)
	query := url.Values{"inbox": {d.id}, "after": {strconv.FormatUint(d.startIndex, 10)}}
	for at, e := range d.endpoints.current() {
		w := &streamWatcher{name: e.name}
		all.list = append(all.list, w)
		record := func(event history.Event, line []byte) { d.recordEvent(w, event, line) }
		pickServer := func(attempt int) string {
			endpoints := d.endpoints.current()
			return endpoints[(at+attempt)%len(endpoints)].url
		}
		all.running.Go(func() { workload.FollowEventsAt(ctx, streams, pickServer, query, record) })
	}
	return all
}

func (d *drill) recordEvent(w *streamWatcher, event history.Event, line []byte) {
	event.AtUs = d.elapsedUs()
	event.Sum = checker.DigestEvent(line)
	if event.Resumed {
		w.resumed++
	}
	var parsed struct{ Data history.Record }
	if err := json.Unmarshal(line, &parsed); err != nil || event.Reset || d.isOwnConversation(parsed.Data) {
		w.events = append(w.events, event)
	}
	w.index.Store(max(w.index.Load(), parsePosition(event.ID).index))
}

// awaitEventAfter waits until a stream has passed a log index, as it does with the final state's marker. If none does, it says so.
func (s *streamWatchers) awaitEventAfter(ctx context.Context, index uint64, timeout time.Duration) (backlog string) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for !slices.ContainsFunc(s.list, func(w *streamWatcher) bool { return w.index.Load() > index }) {
		if ctx.Err() != nil {
			return "no event stream caught up within --timeout; if they pass through a proxy, turn off response buffering for /v1/events"
		}
		sleep.For(ctx, pollInterval)
	}
	return ""
}

// stopAndCollect ends the streams, and returns what each has received up to the final state's log index.
// It also returns how often they were resumed.
func (s *streamWatchers) stopAndCollect(index uint64) (watches map[string][]history.Event, resumed int) {
	s.cancel()
	s.running.Wait()
	watches = map[string][]history.Event{}
	for _, w := range s.list {
		events := w.events
		for len(events) > 0 && parsePosition(events[len(events)-1].ID).index > index {
			events = events[:len(events)-1]
		}
		watches[w.name] = events
		resumed += w.resumed
	}
	return watches, resumed
}
