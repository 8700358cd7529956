package replay

import (
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// The strategies that are compared, as the API names them.
const (
	RoundRobin = "round_robin"
	LeastOpen  = "least_open"
	Weighted   = "weighted"
)

// CapacityMax is the largest capacity that the server accepts.
const CapacityMax = 100_000

// A Timeline is the history of a log replayed in order, one step at a time, to a team that may
// have a capacity.
//
// Invariant: each step's response arrived before the next step was sent. A decision between two
// responses was therefore caused by the later step, and takes that step's time in the log.
type Timeline struct {
	History
	Strategy string
	Capacity int   // maximum open conversations per agent; 0 is unlimited
	Weights  []int // agent weights in Ring order; used only for Weighted
	Steps    []CompletedStep
}

// A CompletedStep is a completed step.
type CompletedStep struct {
	At   time.Time // log time
	Kind StepKind
	Of   string // id of the agent or of the ticket
	By   uint64 // index of the response
}

// A decisionWithStep is a decision and the index of the step that caused it. A decision after the last
// response has the index len(Steps).
type decisionWithStep struct {
	positionedDecision
	step int
}

// decisionsWithSteps returns the decisions in order, each with the step that caused it.
func (c *Timeline) decisionsWithSteps() []decisionWithStep {
	list := make([]decisionWithStep, 0, len(c.Decisions))
	step := 0
	for _, d := range sortDecisions(c.Decisions) {
		for step < len(c.Steps) && c.Steps[step].By < d.index {
			step++
		}
		list = append(list, decisionWithStep{d, step})
	}
	return list
}

// CheckTimeline checks a Timeline. Like CheckHistory, it is a pure function.
func CheckTimeline(c Timeline) *Findings {
	f := &Findings{Assigned: map[string]int{}, FairShare: map[string]float64{}, Waiting: []string{}, ClosedWaiting: []string{}}
	turns, queue := newCheck(TurnOrder, "turns follow the strategy"), newCheck(QueueKept, "queue in order, no idle capacity")
	rotationEvents := checkEvents(c, f, turns)
	queue.Examined = english.Plural(f.Verified.Check(verify.CheckQueue).Checked, "turn", "")
	f.Checks = []*Check{
		checkTicketsDecidedOnce(c.History, f).addVerifierViolations(f.Verified, verify.CheckOnce),
		checkDecisionOrder(c.History).addVerifierViolations(f.Verified, verify.CheckOrder),
		turns.addVerifierViolations(f.Verified, verify.CheckTurns, verify.CheckReturn, verify.CheckReasons).markIfNoEvents(f),
		queue.addVerifierViolations(f.Verified, verify.CheckQueue).markIfNoEvents(f),
		checkCapacity(c, c.decisionsWithSteps()).addVerifierViolations(f.Verified, verify.CheckLimits),
	}
	fair := checkFairness(c.History, rotationEvents, f)
	if c.Strategy == RoundRobin { // the other strategies do not guarantee equal turns
		f.Checks = append(f.Checks, fair)
	}
	return f
}
