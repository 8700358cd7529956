package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// ViolationsShown is the number of violations reported in detail per check. The rest are only
// counted.
const ViolationsShown = 10

// The machine-readable names of the checks. They are stable.
const (
	DecidedOnce    = "decided_once"
	StrictOrder    = "strict_order"
	RingOrder      = "ring_order"
	WindowFairness = "windowed_fairness"

	// A comparison has these instead of RingOrder.
	TurnOrder = "turn_order"
	QueueKept = "queue_kept"
	Capacity  = "capacity_kept"
)

// API enum values that the checks compare with.
const (
	kindWaiting  = "waiting"
	stateWaiting = "waiting"
	statusClosed = "closed"
	reasonFull   = "at_capacity"
)

// A Violation is one failure of a check.
type Violation struct {
	Decision string `json:"decision,omitempty"`
	Ticket   string `json:"ticket,omitempty"`
	Detail   string `json:"detail"`
}

// A Check is one guarantee and the result of verifying it.
type Check struct {
	Name       string      `json:"name"`
	Promise    string      `json:"promise"`
	OK         bool        `json:"ok"`
	Examined   string      `json:"examined"` // human-readable summary of the data checked
	Violations int         `json:"violations"`
	First      []Violation `json:"first"` // the first ViolationsShown

	// NotCheckable is why the check could not be made. Such a check does not fail the replay.
	NotCheckable string `json:"not_checkable,omitempty"`
}

func newCheck(name, promise string) *Check {
	return &Check{Name: name, Promise: promise, OK: true, First: []Violation{}}
}

func (c *Check) addViolation(decision, ticket, format string, args ...any) {
	c.OK = false
	c.Violations++
	if len(c.First) < ViolationsShown {
		c.First = append(c.First, Violation{decision, ticket, fmt.Sprintf(format, args...)})
	}
}

// Findings are the results of checking a history.
type Findings struct {
	Checks        []*Check
	Verified      *verify.Report
	NotCheckable  string             // why the events do not allow recomputing the turns; empty if they do
	Assigned      map[string]int     // turns by agent
	FairShare     map[string]float64 // by agent: the sum of 1/n over the turns at which the agent was one of n eligible
	Waiting       []string           // tickets still in the queue
	ClosedWaiting []string           // tickets closed before they were assigned
}

// OK reports whether all checks passed.
func (f *Findings) OK() bool {
	return !slices.ContainsFunc(f.Checks, func(c *Check) bool { return !c.OK })
}

// CheckHistory checks a history. It is a pure function and sends no requests.
func CheckHistory(h History) *Findings {
	f := &Findings{Assigned: map[string]int{}, FairShare: map[string]float64{}, Waiting: []string{}, ClosedWaiting: []string{}}
	ring := newCheck(RingOrder, "ring order obeyed at every step")
	rotationEvents := checkEvents(Timeline{History: h, Strategy: RoundRobin}, f, ring)
	f.Checks = []*Check{
		checkTicketsDecidedOnce(h, f).addVerifierViolations(f.Verified, verify.CheckOnce),
		checkDecisionOrder(h).addVerifierViolations(f.Verified, verify.CheckOrder),
		ring.addVerifierViolations(f.Verified, verify.CheckTurns, verify.CheckQueue, verify.CheckLimits, verify.CheckReturn, verify.CheckReasons).markIfNoEvents(f),
		checkFairness(h, rotationEvents, f),
	}
	return f
}

// checkTicketsDecidedOnce verifies that every ticket was decided exactly once and ended up with the chosen
// agent.
func checkTicketsDecidedOnce(h History, f *Findings) *Check {
	check := newCheck(DecidedOnce, "every ticket decided exactly once")
	known := make(map[string]bool, len(h.Tickets))
	for _, t := range h.Tickets {
		if known[t.ID] {
			check.addViolation("", t.ID, "the ticket appears twice in the history")
		}
		known[t.ID] = true
	}
	of := make(map[string][]Decision, len(h.Tickets))
	for _, d := range h.Decisions {
		if !known[d.Conversation] {
			check.addViolation(d.ID, d.Conversation, "the decision is for a ticket that the replay did not open")
		}
		of[d.Conversation] = append(of[d.Conversation], d)
	}
	for _, t := range h.Tickets {
		checkTicket(check, t, of[t.ID], f)
	}
	check.Examined = fmt.Sprintf("%s, %d still waiting, %d closed while waiting",
		english.Plural(len(h.Tickets), "ticket", ""), len(f.Waiting), len(f.ClosedWaiting))
	return check
}

func checkTicket(check *Check, t Ticket, decisions []Decision, f *Findings) {
	var chosen *Decision
	turns, waits, answered := 0, 0, false
	for i, d := range decisions {
		if d.ID == t.Response.Decision {
			answered = true
			if d.Assignee != t.Response.Assignee {
				check.addViolation(d.ID, t.ID, "the response to its creation named %s, but the stored decision names %s", agentOrNobody(t.Response.Assignee), agentOrNobody(d.Assignee))
			}
		}
		switch {
		case d.ConsumedTurn && d.Assignee != "":
			turns++
			chosen = &decisions[i]
		case d.Kind == kindWaiting:
			if waits++; waits > 1 {
				check.addViolation(d.ID, t.ID, "the ticket was queued a second time")
			} else if turns > 0 {
				check.addViolation(d.ID, t.ID, "the ticket was queued after it had been assigned")
			}
		default:
			check.addViolation(d.ID, t.ID, "unexpected decision of kind %q for %s without a turn: a replay never requests one", d.Kind, agentOrNobody(d.Assignee))
		}
	}
	if !answered {
		check.addViolation(t.Response.Decision, t.ID, "the decision named in the response to its creation is not in the event history")
	}
	if turns > 1 {
		check.addViolation(chosen.ID, t.ID, "the ticket was decided %d times", turns)
	}
	if t.Final == nil {
		check.addViolation("", t.ID, "the ticket is lost: the cluster cannot find it")
		return
	}
	switch {
	case chosen != nil && t.Final.Assignee != chosen.Assignee:
		check.addViolation(chosen.ID, t.ID, "%s was chosen, but the final assignee is %s", agentOrNobody(chosen.Assignee), agentOrNobody(t.Final.Assignee))
	case chosen != nil:
	case t.Final.Assignee != "":
		check.addViolation("", t.ID, "the final assignee is %s, but no decision assigned the ticket", agentOrNobody(t.Final.Assignee))
	case waits > 0 && t.Closed == nil && t.Final.State == stateWaiting:
		f.Waiting = append(f.Waiting, t.ID)
	case waits > 0 && t.Closed != nil && t.Final.Status == statusClosed:
		f.ClosedWaiting = append(f.ClosedWaiting, t.ID)
	default:
		check.addViolation("", t.ID, "the ticket is lost: it is neither assigned nor queued (status %q, assignment %q)", t.Final.Status, t.Final.State)
	}
	if closed := t.Closed != nil; closed != (t.Final.Status == statusClosed) {
		check.addViolation("", t.ID, "unexpected final status %q (closed by the replay: %v)", t.Final.Status, closed)
	}
}

// checkDecisionOrder verifies that decisions are strictly ordered, and that each falls between its
// request and its response.
func checkDecisionOrder(h History) *Check {
	check := newCheck(StrictOrder, "strictly increasing order")
	var last decisionPosition
	for i, d := range h.Decisions {
		p, ok := parseDecisionPosition(d.ID)
		switch {
		case !ok:
			check.addViolation(d.ID, d.Conversation, "the id is not INDEX.N")
			continue
		case i > 0 && !last.before(p):
			check.addViolation(d.ID, d.Conversation, "the decision is listed after %d.%d, but its id is not greater", last.index, last.n)
		}
		last = p
	}
	opened := make(map[string]bool, len(h.Tickets))
	spans := make(map[string]IndexRange, len(h.Tickets))
	for _, t := range h.Tickets {
		spans[t.ID] = t.Opened
	}
	for _, d := range h.Decisions {
		span, ok := spans[d.Conversation]
		p, parsed := parseDecisionPosition(d.ID)
		if !ok || !parsed || opened[d.Conversation] {
			continue
		}
		opened[d.Conversation] = true
		if !span.isPossiblyBefore(p.index) {
			check.addViolation(d.ID, d.Conversation, "decided at index %d, but the request was sent after a response at index %d", p.index, span.After)
		}
		if span.isCertainlyBefore(p.index) {
			check.addViolation(d.ID, d.Conversation, "first decided at index %d, but the response reported index %d", p.index, span.By)
		}
	}
	check.Examined = english.Plural(len(h.Decisions), "decision", "")
	return check
}

// sortDecisions returns the decisions with a valid id, sorted by id.
func sortDecisions(decisions []Decision) []positionedDecision {
	list := make([]positionedDecision, 0, len(decisions))
	for _, d := range decisions {
		if p, ok := parseDecisionPosition(d.ID); ok {
			list = append(list, positionedDecision{d, p})
		}
	}
	slices.SortStableFunc(list, func(a, b positionedDecision) int {
		return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.n, b.n))
	})
	return list
}

type positionedDecision struct {
	Decision
	decisionPosition
}

// agentOrNobody formats an agent id, which may be empty.
func agentOrNobody(agent string) string {
	if agent == "" {
		return "nobody"
	}
	return agent
}
