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

// Handler returns a read-only API over the history, whose simulations have no limits. It does not
// check tokens, so it must not be served on a network. It takes ownership of the states.
func (o *Offline) Handler() (http.Handler, error) {
	state := o.State
	if o.Log != nil {
		state = o.Log.Current.Clone()
	}
	state.Settings.AccessControlOn = false
	return New(Options{Cluster: &frozenCluster{state: state}, Copies: Copies{offline: o}})
}

var errOffline = errors.New("a backup or a log cannot be changed")

// A frozenCluster is a Cluster whose state and clock never change.
type frozenCluster struct {
	frozenNode

	state   *store.State
	cloning sync.Mutex
}

// Propose implements Proposer.
func (frozenNode) Propose(context.Context, fsm.Item) (store.Outcome, uint64, error) {
	return store.Outcome{}, 0, errOffline
}

// ProposeInOrder implements Proposer.
func (frozenNode) ProposeInOrder(_ context.Context, items []fsm.Item, reported func(store.Outcome, uint64, error)) {
	for range items {
		reported(store.Outcome{}, 0, errOffline)
	}
}

// Read implements Cluster.
func (c *frozenCluster) Read(context.Context, bool, uint64) (*store.State, error) {
	return c.state, nil
}

// View implements Viewer.
func (c *frozenCluster) View(uint64) *store.State { return c.state }

// Borrow implements Viewer.
func (c *frozenCluster) Borrow(uint64) (*store.State, func()) { return c.state, func() {} }

// Copy implements Viewer.
func (c *frozenCluster) Copy() *store.State {
	c.cloning.Lock()
	defer c.cloning.Unlock()
	return c.state.Clone()
}

// Applied implements Cluster.
func (c *frozenCluster) Applied() uint64 { return c.state.Index }

// Now implements virtualClock.
func (c *frozenCluster) Now() time.Time { return time.UnixMilli(c.state.NowMs) }

// A frozenNode is the part of a frozenCluster that does not depend on the state.
type frozenNode struct{}

// Changed implements Cluster.
func (frozenNode) Changed() <-chan struct{} { return nil }

// Await implements Cluster.
func (frozenNode) Await(context.Context, uint64) error { return errOffline }

// Age implements Cluster.
func (frozenNode) Age() time.Duration { return 0 }

// Nodes implements Cluster.
func (frozenNode) Nodes(context.Context) ([]NodeStatus, error) { return nil, nil }

// Upgrade implements Cluster.
func (frozenNode) Upgrade() Upgrade { return Upgrade{Finished: true} }

// Health implements Cluster.
func (frozenNode) Health() []Check { return nil }

// Alive implements Cluster.
func (frozenNode) Alive() error { return nil }
