package rest

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// An Applied is a command that was applied, either now or, for a replay, earlier.
type Applied struct {
	store.Outcome
	State     *store.State // at least as new as the outcome; borrowed until the response is sent
	eventless bool         // the command is known to have emitted no event
}

// A sandbox replaces the cluster for a request that is part of a change set.
type sandbox interface {
	CurrentState() *store.State
	Propose(a *API, c *Request, command fsm.Command) (Applied, error)
}

// A sequencer keeps a request in order with the other lines of its batch.
type sequencer interface {
	AwaitEarlierLines() error
	Propose(ctx context.Context, item fsm.Item) (store.Outcome, uint64, error)

	// IsStateConfirmed reports whether a line of the batch has called MarkStateConfirmed, after a linearizable read.
	IsStateConfirmed() bool
	MarkStateConfirmed()
}

// Propose submits a command to the cluster. Any result other than success is an error, usually a
// *Problem.
func (a *API) Propose(c *Request, command fsm.Command) (Applied, error) {
	if c.Sandbox != nil {
		return c.Sandbox.Propose(a, c, command)
	}
	if err := a.AwaitFirstLeaderContact(c); err != nil {
		return Applied{}, err
	}
	command = a.NormalizeCommandAddresses(command)
	item, err := c.WithPrecondition(fsm.NewItem(command, c.Principal.Name, c.Principal.Via, c.Key), command)
	if err != nil {
		return Applied{}, err
	}
	item.ClientHash = c.hashOfSentPut(a)
	preconditions, err := a.resolvePreconditions(c, command)
	if err != nil {
		return Applied{}, err
	}
	defer a.InFlightKeys.enter(c.Key)()
	var out store.Outcome
	var index uint64
	c.Proposed = true
	for _, item.If = range preconditions {
		switch {
		case c.looksUpKey:
			index = c.renderedFrom.Index
			out, err = fsm.LookUpOutcome(c.renderedFrom, item)
		case c.Sequencer != nil:
			out, index, err = c.Sequencer.Propose(c.Ctx, item)
		default:
			out, index, err = a.Cluster.Propose(c.Ctx, item)
		}
		if err != nil {
			return Applied{}, fmt.Errorf("propose command: %w", err)
		}
		if out.Rejection == nil || out.Rejection.Reason != store.KeyReused {
			break
		}
	}
	if slices.Contains([]string{"access.write", "agents.write", "sessions.end"}, c.Route.Permission) {
		a.Auth.Invalidate() // a revocation takes effect immediately on this node
	}
	view := c.Borrowed.borrow(a.Cluster, index)
	c.renderedFrom = view
	if out.Rejection != nil {
		p := RejectionProblem(out.Rejection, c.Key)
		p.Index, p.replayed = view.Index, out.Replayed
		return Applied{}, p
	}
	c.writtenSeq = out.Seq
	return Applied{out, view, c.Route.Kind == KindWrite && c.Sequencer == nil && causedNoEvent(view, out)}, nil
}

// MarkRepetitionOf says that the proposed command only repeated the write with this Seq, although its
// idempotency key was new. The response then has the ETag of that write.
func (c *Request) MarkRepetitionOf(seq uint64) { c.writtenSeq = seq }

// AwaitFirstLeaderContact waits until a node that has just started has reached a leader once.
// Before that its state may be empty and at feature level 1, and a command prepared from it would
// get the oldest behaviour.
func (a *API) AwaitFirstLeaderContact(c *Request) error {
	if a.Cluster.Age() < math.MaxInt64 {
		return nil
	}
	_, err := a.ReadState(c)
	return err
}

// borrowedStates holds the functions that release the states that a request has borrowed.
type borrowedStates []func()

func (l *borrowedStates) borrow(from Viewer, index uint64) *store.State {
	v, release := from.Borrow(index)
	*l = append(*l, release)
	return v
}

// ReleaseAll must be called once, after the response is written.
func (l *borrowedStates) ReleaseAll() {
	for _, release := range *l {
		release()
	}
}

// Response returns the standard response to a command: 201 if it created its subject, and
// otherwise 200. A replay has the original status and the current resource.
func (d Applied) Response(body any) Response {
	return d.ResponseWithStatus(SuccessStatus(d.Outcome), body)
}

// SuccessStatus returns the status of a successful outcome.
func SuccessStatus(out store.Outcome) int {
	if out.Created {
		return http.StatusCreated
	}
	return http.StatusOK
}

// ResponseWithStatus is like Response, with the given status.
func (d Applied) ResponseWithStatus(status int, body any) Response {
	return Response{Status: status, Body: body, Index: d.State.Index, Outcome: OutcomeCommitted, Replayed: d.Replayed, eventless: d.eventless}
}

// causedNoEvent reports whether the history proves that a command emitted no event. The most
// frequent writes create something or make a decision, and need no lookup.
func causedNoEvent(v *store.State, out store.Outcome) bool {
	if out.Created || out.Decision != (store.RecordID{}) || len(out.Each) > 0 || out.Replayed && v.Records.OldestRecordID().Index > out.Index {
		return false
	}
	return !v.Records.HasItem(out.Index, out.Seq)
}

// MissingSubjectError reports a command's subject that is missing from the view, which is a bug.
func MissingSubjectError(s store.ResourceRef) error {
	return fmt.Errorf("command subject (noun %d, handle %d) is missing from the view", s.Kind, s.Handle)
}

// warnOfRuleReferences returns the warning that published rules refer to a deleted resource, with the
// ids of the rules that still do. A replay may find other rules, or none, in which case the
// generic warning is used.
func warnOfRuleReferences(d Applied, resourceKind store.ResourceKind, id string) []render.WarningView {
	if d.Warnings&store.WarnNamedByRules == 0 {
		return nil
	}
	rules := fsm.RulesReferringTo(d.State, resourceKind, id)
	if len(rules) == 0 {
		return nil
	}
	const shown = 10
	names, more := make([]string, 0, shown), ""
	for _, rule := range rules[:min(len(rules), shown)] {
		names = append(names, mention.ID(rule))
	}
	if n := len(rules) - shown; n > 0 {
		more = fmt.Sprintf(" and %d more", n)
	}
	return []render.WarningView{render.Warningf("named_by_rules", "published rules refer to this %s: %s%s; "+
		"remove the references and publish the rules again (GET /v1/rules/{id}/lint?of=live shows where)",
		resourceKind, strings.Join(names, ", "), more)}
}
