package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A leader reads the cluster time every leadershipCheckInterval. A gap of maxLeadershipCheckGap means that the
// process was paused. The leader must then initialise again, because it may have missed agents'
// heartbeats and would expire their presence leases.
const (
	leadershipCheckInterval = time.Second
	maxLeadershipCheckGap   = 5 * time.Second
)

// A leaderState tracks whether the leader is ready to timestamp and append entries. A leader
// elected by Raft becomes ready once the first entry of its term is applied, so that it has
// everything its predecessors acknowledged. After a process pause it must become ready again.
//
// Across regions it may append a round trip before it is ready; see leaderTerm.acceptWritesEarly.
type leaderState struct {
	mu           sync.Mutex
	held         bool // it may append entries
	caughtUp     bool // it has applied the first entry of its term
	term         uint64
	clock        clusterClock
	lastTimeRead time.Time // when the time was last read
}

func newLeaderState() *leaderState { return &leaderState{} }

func (o *leaderState) becomeReady(term uint64, c clusterClock) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.held, o.term, o.clock, o.lastTimeRead = true, term, c, time.Now()
	o.caughtUp = true
}

func (o *leaderState) acceptWrites(term uint64, c clusterClock) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.held, o.term, o.clock, o.lastTimeRead = true, term, c, time.Now()
	o.caughtUp = false
}

func (o *leaderState) isAcceptingWrites() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.held
}

func (o *leaderState) stepDown() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.held = false
}

func (o *leaderState) isReady() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.held && o.caughtUp
}

// clusterTime returns the cluster time if this node is the ready leader. Unlike stamp, it does not count
// as a sign that the leader is running.
func (o *leaderState) clusterTime() (ms int64, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.clock.nowMs(time.Now()), o.held && o.caughtUp
}

// timestampForTerm returns the cluster time if this node may append entries in term. The term is checked
// because the node may have lost and regained leadership without having been notified yet.
func (o *leaderState) timestampForTerm(term uint64) (ms int64, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	o.held = o.held && now.Sub(o.lastTimeRead) <= maxLeadershipCheckGap
	if !o.held || o.term != term {
		return 0, false
	}
	o.lastTimeRead = now
	return o.clock.nowMs(now), true
}

// A leaderChangeNotifier signals changes of the known leader. It is safe for concurrent use.
type leaderChangeNotifier struct {
	mu        sync.Mutex
	leaderCtx context.Context // cancelled at the next leader change
	cancel    context.CancelFunc
}

func newLeaderChangeNotifier() *leaderChangeNotifier {
	w := &leaderChangeNotifier{}
	w.leaderCtx, w.cancel = context.WithCancel(context.Background())
	return w
}

// observeRaft observes Raft until the group stops. The observer drops events instead of blocking
// Raft, which is harmless because changes coalesce.
func (w *leaderChangeNotifier) observeRaft(r *raft.Raft, tasks *taskGroup) {
	seen := make(chan raft.Observation, 16)
	observer := raft.NewObserver(seen, false, func(o *raft.Observation) bool {
		now, ok := o.Data.(raft.LeaderObservation)
		if ok && now.LeaderID != "" {
			countLeaderChange()
		}
		return ok
	})
	r.RegisterObserver(observer)
	tasks.running.Go(func() {
		defer r.DeregisterObserver(observer)
		for {
			select {
			case <-seen:
				w.notifyChange()
			case <-tasks.ctx.Done():
				return
			}
		}
	})
}

func (w *leaderChangeNotifier) notifyChange() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cancel()
	w.leaderCtx, w.cancel = context.WithCancel(context.Background())
}

// nextChange returns a channel that is closed at the next change.
func (w *leaderChangeNotifier) nextChange() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.leaderCtx.Done()
}

// contextUntilChange returns a context that also ends when the leader changes.
func (w *leaderChangeNotifier) contextUntilChange(ctx context.Context) (context.Context, context.CancelFunc) {
	w.mu.Lock()
	termCtx := w.leaderCtx
	w.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(termCtx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}
