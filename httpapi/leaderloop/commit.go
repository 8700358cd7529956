package leaderloop

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	// commitTimeout is the total time that Commit spends on a proposal, and attemptTimeout the time per
	// attempt.
	commitTimeout  = 15 * time.Second
	attemptTimeout = 5 * time.Second
	retryDelay     = 250 * time.Millisecond
)

// A Cluster is the part of a node that a Job uses. It must be safe for concurrent use.
type Cluster interface {
	Node
	Proposer
}

// A Proposer reads and changes the state. It works on followers too.
type Proposer interface {
	// Latest returns this node's newest state, which is immutable.
	Latest() *store.State

	// Propose commits an item through the current leader and returns its outcome. It sets
	// NotAfterMs.
	Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error)
}

// Commit commits an item, retrying under the same idempotency key while the outcome is unknown. It
// returns context.Canceled if ctx ends.
func Commit(ctx context.Context, cluster Proposer, it fsm.Item) (*store.Rejection, error) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil, context.Canceled // the item may report the cancellation as a failure
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	for {
		tryCtx, done := context.WithTimeout(ctx, attemptTimeout)
		outcome, _, err := cluster.Propose(tryCtx, it)
		done()
		switch {
		case err == nil:
			return outcome.Rejection, nil
		case errors.Is(ctx.Err(), context.Canceled):
			return nil, context.Canceled
		case ctx.Err() != nil:
			return nil, fmt.Errorf("propose to the cluster: %w", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryDelay):
		}
	}
}
