package httpapi

import (
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A done is a command that was applied, either now or, for a replay, earlier.
type done struct {
	store.Outcome
	view      *store.State // at least as new as the outcome; borrowed until the response is sent
	eventless bool         // the command is known to have emitted no event
}

// propose submits a command to the cluster. Any result other than success is an error, usually a
// *problem.
func (a *api) propose(c *call, command fsm.Command) (done, error) {
	if c.part != nil {
		return c.part.propose(a, c, command)
	}
	if err := catchUp(a, c); err != nil {
		return done{}, err
	}
	command = readAddresses(a, command)
	item, err := c.conditional(fsm.NewItem(command, c.principal.Name, c.principal.Via, c.key), command)
	if err != nil {
		return done{}, err
	}
	demands, err := settle(a, c, command)
	if err != nil {
		return done{}, err
	}
	defer a.underWay.enter(c.key)()
	var out store.Outcome
	var index uint64
	c.proposed = true
	for _, item.If = range demands {
		if c.line != nil {
			out, index, err = c.line.carry(c.ctx, item)
		} else {
			out, index, err = a.cluster.Propose(c.ctx, item)
		}
		if err != nil {
			return done{}, fmt.Errorf("propose command: %w", err)
		}
		if out.Rejection == nil || out.Rejection.Reason != store.KeyReused {
			break
		}
	}
	if slices.Contains([]string{"access.write", "agents.write", "sessions.end"}, c.route.permission) {
		a.authState.forget() // a revocation takes effect immediately on this node
	}
	view := c.loans.borrow(a.cluster, index)
	c.shown = view
	if out.Rejection != nil {
		p := refused(out.Rejection, c.key)
		p.index, p.replayed = view.Index, out.Replayed
		return done{}, p
	}
	return done{out, view, c.route.kind == writes && c.line == nil && causedNoEvent(view, out)}, nil
}

// catchUp waits until a node that has just started has reached a leader once. Before that its
// state may be empty and at feature level 1, and a command prepared from it would get the
// oldest behaviour.
func catchUp(a *api, c *call) error {
	if a.cluster.Age() < math.MaxInt64 {
		return nil
	}
	_, err := a.view(c)
	return err
}

// loans holds the giveBack functions of the states that a request has borrowed.
type loans []func()

func (l *loans) borrow(from Viewer, index uint64) *store.State {
	v, giveBack := from.Borrow(index)
	*l = append(*l, giveBack)
	return v
}

// giveBack must be called once, after the response is written.
func (l *loans) giveBack() {
	for _, giveBack := range *l {
		giveBack()
	}
}

// answer returns the standard response to a command: 201 if it created its subject, and
// otherwise 200. A replay has the original status and the current resource.
func (d done) answer(body any) answer {
	return d.answerAs(statusOf(d.Outcome), body)
}

// statusOf returns the status of a successful outcome.
func statusOf(out store.Outcome) int {
	if out.Created {
		return http.StatusCreated
	}
	return http.StatusOK
}

func (d done) answerAs(status int, body any) answer {
	return answer{status: status, body: body, index: d.view.Index, outcome: outcomeCommitted, replayed: d.Replayed, eventless: d.eventless}
}

// causedNoEvent reports whether the history proves that a command emitted no event. The most
// frequent writes create something or make a decision, and need no lookup.
func causedNoEvent(v *store.State, out store.Outcome) bool {
	if out.Created || out.Decision != (store.RecordID{}) || len(out.Each) > 0 || out.Replayed && v.Records.Oldest().Index > out.Index {
		return false
	}
	return !store.Emitted(&v.Records, out.Index, out.Seq)
}

// errLost reports a command's subject that is missing from the view, which is a bug.
func errLost(s store.Subject) error {
	return fmt.Errorf("command subject (noun %d, handle %d) is missing from the view", s.Noun, s.Handle)
}
