// Package onenode is an in-memory, single-node cluster for testing leader tasks. The node is
// always the leader and applies proposals immediately, without Raft.
//
//	c := onenode.New()
//	err := c.Do("agent:boss", fsm.PutAgent{ID: "ana", Name: "Ana"})
//
// Elections, lost responses and replication lag are tested in package cluster.
package onenode

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A Cluster is a single-node cluster. It is safe for concurrent use.
type Cluster struct {
	Quorum

	mu            sync.Mutex
	state         *store.State
	changed       chan struct{}
	keysGenerated int
}

// New returns an empty cluster.
func New() *Cluster {
	c := &Cluster{state: store.NewState(), changed: make(chan struct{})}
	c.state.FeatureLevel = store.MaxFeatureLevel
	return c
}

// Leads implements leaderloop.Node.
func (c *Cluster) Leads() bool { return true }

// Changed implements leaderloop.Node.
func (c *Cluster) Changed() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.changed
}

// Latest returns the current state.
func (c *Cluster) Latest() *store.State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state.Clone()
}

// Restore replaces the state with an earlier result of Latest.
func (c *Cluster) Restore(state *store.State) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state = state.Clone()
}

// Propose applies an item.
func (c *Cluster) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	it.NotAfterMs = now.Add(time.Minute).UnixMilli()
	outcomes, err := fsm.Apply(c.state, c.state.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: now.UnixMilli(), Items: []fsm.Item{it}})
	if err != nil {
		return store.Outcome{}, 0, fmt.Errorf("apply: %w", err)
	}
	close(c.changed)
	c.changed = make(chan struct{})
	return outcomes[0], c.state.Index, nil
}

// Apply applies commands as the actor by, and returns the first rejection.
func (c *Cluster) Apply(actor string, commands ...fsm.Command) error {
	for _, command := range commands {
		c.mu.Lock()
		c.keysGenerated++
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("do", c.keysGenerated)}
		c.mu.Unlock()
		out, _, err := c.Propose(context.Background(), fsm.NewItem(command, actor, "", key))
		if err != nil {
			return fmt.Errorf("%+v: %w", command, err)
		}
		if out.Rejection != nil {
			return fmt.Errorf("%+v: %w", command, out.Rejection)
		}
	}
	return nil
}
