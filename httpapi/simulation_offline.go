package httpapi

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
)

// Offline is a history that is in no cluster: a backup, or the log of another product.
type Offline struct {
	State  *store.State      // a backup
	Backup *store.State      // optional: an older backup to start simulations from
	Log    *simulate.History // instead of both
}

// Handler returns a read-only API over the history, whose simulations have no limits. It does not check
// tokens, so it must not be served on a network. It takes ownership of the states.
func (o *Offline) Handler() (http.Handler, error) {
	state := o.State
	if o.Log != nil {
		state = o.Log.Current.Clone()
	}
	state.Settings.Access = false
	return New(Options{Cluster: &stillCluster{state: state}, Copies: Copies{offline: o}})
}

// history returns the history to simulate. o is nil on a node.
func (o *Offline) history(source simulate.Source, pace simulate.Pace) (*simulate.History, error) {
	if o != nil {
		if o.Log != nil {
			return o.Log, nil
		}
		source.Backup, source.MaxRecords = o.Backup, 0
	}
	return simulate.Recorded(source, pace)
}

// demand returns a team's demand. o is nil on a node.
func (o *Offline) demand(v *store.State, team store.Team, counts func(store.InboxHandle) bool, pace simulate.Pace) (*simulate.Demand, error) {
	if o != nil && o.Log != nil {
		return o.Log.Demand(), nil
	}
	return simulate.RecordedDemand(v, team, v.NowMs-staffingWeeks*7*daySeconds*1000, counts, pace)
}

var errOffline = errors.New("a backup or a log cannot be changed")

// A stillCluster is a Cluster whose state and clock never change.
type stillCluster struct {
	stillNode

	state   *store.State
	cloning sync.Mutex
}

// Propose implements Proposer.
func (stillNode) Propose(context.Context, fsm.Item) (store.Outcome, uint64, error) {
	return store.Outcome{}, 0, errOffline
}

// ProposeInOrder implements Proposer.
func (stillNode) ProposeInOrder(_ context.Context, items []fsm.Item, told func(store.Outcome, uint64, error)) {
	for range items {
		told(store.Outcome{}, 0, errOffline)
	}
}

// Read implements Cluster.
func (c *stillCluster) Read(context.Context, bool, uint64) (*store.State, error) { return c.state, nil }

// View implements Viewer.
func (c *stillCluster) View(uint64) *store.State { return c.state }

// Borrow implements Viewer.
func (c *stillCluster) Borrow(uint64) (*store.State, func()) { return c.state, func() {} }

// Copy implements Viewer.
func (c *stillCluster) Copy() *store.State {
	c.cloning.Lock()
	defer c.cloning.Unlock()
	return c.state.Clone()
}

// Applied implements Cluster.
func (c *stillCluster) Applied() uint64 { return c.state.Index }

// Now implements virtualClock.
func (c *stillCluster) Now() time.Time { return time.UnixMilli(c.state.NowMs) }

// A stillNode is the part of a stillCluster that does not depend on the state.
type stillNode struct{}

// Changed implements Cluster.
func (stillNode) Changed() <-chan struct{} { return nil }

// Await implements Cluster.
func (stillNode) Await(context.Context, uint64) error { return errOffline }

// Age implements Cluster.
func (stillNode) Age() time.Duration { return 0 }

// Nodes implements Cluster.
func (stillNode) Nodes(context.Context) ([]NodeStatus, error) { return nil, nil }

// Upgrade implements Cluster.
func (stillNode) Upgrade() Upgrade { return Upgrade{Finished: true} }

// Health implements Cluster.
func (stillNode) Health() []Check { return nil }

// Alive implements Cluster.
func (stillNode) Alive() error { return nil }
