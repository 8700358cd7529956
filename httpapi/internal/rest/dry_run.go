package rest

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A preview applies the real open command to a copy of the state, so it cannot differ from what
// would happen. Nothing is written to the log, and the copy is discarded.

// MaxPreviews limits a node's concurrent copies of the state.
const MaxPreviews = 4

// CopyStateForDryRun returns a copy of the state for a dry run, unless MaxPreviews is reached.
func (a *API) CopyStateForDryRun() (copied *store.State, leave func(), err error) {
	select {
	case a.previews <- struct{}{}:
		return a.Cluster.Copy(), func() { <-a.previews }, nil
	default:
		return nil, nil, TooBusyProblem(cap(a.previews), "previews")
	}
}

// ApplyDryRun applies a command to scratch as the next entry, without advancing time.
func ApplyDryRun(scratch *store.State, c *Request, command fsm.Command) (Applied, error) {
	item := fsm.NewItem(command, c.Principal.Name, c.Principal.Via, store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("rehearsal ", scratch.Index)})
	item.If = c.Precondition
	outcomes, err := fsm.DryRun(scratch, item)
	if err != nil {
		return Applied{}, fmt.Errorf("dry-run command: %w", err)
	}
	if r := outcomes[0].Rejection; r != nil {
		p := RejectionProblem(r, store.IdempotencyKey{})
		p.Body.RetryInfo, p.Index = nil, scratch.Index-1
		return Applied{}, p
	}
	return Applied{Outcome: outcomes[0], State: scratch}, nil
}
