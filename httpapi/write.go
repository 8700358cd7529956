package httpapi

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A applied is a command that was applied, either now or, for a replay, earlier.
type applied struct {
	store.Outcome
	state     *store.State // at least as new as the outcome; borrowed until the response is sent
	eventless bool         // the command is known to have emitted no event
}

// A sandbox replaces the cluster for a request that is part of a change set.
type sandbox interface {
	currentState() *store.State
	propose(a *api, c *request, command fsm.Command) (applied, error)
}

// A sequencer keeps a request in order with the other lines of its batch.
type sequencer interface {
	awaitEarlierLines() error
	propose(ctx context.Context, item fsm.Item) (store.Outcome, uint64, error)
}

// propose submits a command to the cluster. Any result other than success is an error, usually a
// *problem.
func (a *api) propose(c *request, command fsm.Command) (applied, error) {
	if c.sandbox != nil {
		return c.sandbox.propose(a, c, command)
	}
	if err := awaitFirstLeaderContact(a, c); err != nil {
		return applied{}, err
	}
	command = normalizeCommandAddresses(a, command)
	item, err := c.withPrecondition(fsm.NewItem(command, c.principal.Name, c.principal.Via, c.key), command)
	if err != nil {
		return applied{}, err
	}
	demands, err := resolvePreconditions(a, c, command)
	if err != nil {
		return applied{}, err
	}
	defer a.inFlightKeys.enter(c.key)()
	var out store.Outcome
	var index uint64
	c.proposed = true
	for _, item.If = range demands {
		if c.sequencer != nil {
			out, index, err = c.sequencer.propose(c.ctx, item)
		} else {
			out, index, err = a.cluster.Propose(c.ctx, item)
		}
		if err != nil {
			return applied{}, fmt.Errorf("propose command: %w", err)
		}
		if out.Rejection == nil || out.Rejection.Reason != store.KeyReused {
			break
		}
	}
	if slices.Contains([]string{"access.write", "agents.write", "sessions.end"}, c.route.permission) {
		a.auth.invalidate() // a revocation takes effect immediately on this node
	}
	view := c.borrowed.borrow(a.cluster, index)
	c.renderedFrom = view
	if out.Rejection != nil {
		p := rejectionProblem(out.Rejection, c.key)
		p.index, p.replayed = view.Index, out.Replayed
		return applied{}, p
	}
	return applied{out, view, c.route.kind == kindWrite && c.sequencer == nil && causedNoEvent(view, out)}, nil
}

// awaitFirstLeaderContact waits until a node that has just started has reached a leader once. Before that its
// state may be empty and at feature level 1, and a command prepared from it would get the
// oldest behaviour.
func awaitFirstLeaderContact(a *api, c *request) error {
	if a.cluster.Age() < math.MaxInt64 {
		return nil
	}
	_, err := a.readState(c)
	return err
}

// borrowedStates holds the releaseAll functions of the states that a request has borrowed.
type borrowedStates []func()

func (l *borrowedStates) borrow(from Viewer, index uint64) *store.State {
	v, release := from.Borrow(index)
	*l = append(*l, release)
	return v
}

// releaseAll must be called once, after the response is written.
func (l *borrowedStates) releaseAll() {
	for _, release := range *l {
		release()
	}
}

// response returns the standard response to a command: 201 if it created its subject, and
// otherwise 200. A replay has the original status and the current resource.
func (d applied) response(body any) response {
	return d.responseWithStatus(successStatus(d.Outcome), body)
}

// successStatus returns the status of a successful outcome.
func successStatus(out store.Outcome) int {
	if out.Created {
		return http.StatusCreated
	}
	return http.StatusOK
}

func (d applied) responseWithStatus(status int, body any) response {
	return response{status: status, body: body, index: d.state.Index, outcome: outcomeCommitted, replayed: d.Replayed, eventless: d.eventless}
}

// causedNoEvent reports whether the history proves that a command emitted no event. The most
// frequent writes create something or make a decision, and need no lookup.
func causedNoEvent(v *store.State, out store.Outcome) bool {
	if out.Created || out.Decision != (store.RecordID{}) || len(out.Each) > 0 || out.Replayed && v.Records.Oldest().Index > out.Index {
		return false
	}
	return !store.Emitted(&v.Records, out.Index, out.Seq)
}

// missingSubjectError reports a command's subject that is missing from the view, which is a bug.
func missingSubjectError(s store.Subject) error {
	return fmt.Errorf("command subject (noun %d, handle %d) is missing from the view", s.Noun, s.Handle)
}
