package replay

import (
	"time"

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
	Steps    []Played
}

// A Played is a completed step.
type Played struct {
	At   time.Time // log time
	Kind Kind
	Of   string // id of the agent or of the ticket
	By   uint64 // index of the response
}

// A caused is a decision and the index of the step that caused it. A decision after the last
// response has the index len(Steps).
type caused struct {
	placed
	step int
}

// causes returns the decisions in order, each with the step that caused it.
func (c *Timeline) causes() []caused {
	list := make([]caused, 0, len(c.Decisions))
	step := 0
	for _, d := range ordered(c.Decisions) {
		for step < len(c.Steps) && c.Steps[step].By < d.index {
			step++
		}
		list = append(list, caused{d, step})
	}
	return list
}

// ExamineTimeline checks a Timeline. Like Examine, it is a pure function.
func ExamineTimeline(c Timeline) *Findings {
	f := &Findings{Assigned: map[string]int{}, FairShare: map[string]float64{}, Waiting: []string{}, ClosedWaiting: []string{}}
	turns, queue := newCheck(TurnOrder, "turns follow the strategy"), newCheck(QueueKept, "queue in order, no idle capacity")
	moments := checkEvents(c, f, turns)
	queue.Examined = count(f.Verified.Check(verify.CheckQueue).Checked, "turn")
	f.Checks = []*Check{
		checkDecided(c.History, f).include(f.Verified, verify.CheckOnce),
		checkOrder(c.History).include(f.Verified, verify.CheckOrder),
		turns.include(f.Verified, verify.CheckTurns, verify.CheckReturn).needsEvents(f),
		queue.include(f.Verified, verify.CheckQueue).needsEvents(f),
		checkCapacity(c, c.causes()).include(f.Verified, verify.CheckLimits),
	}
	fair := checkFairness(c.History, moments, f)
	if c.Strategy == RoundRobin { // the other strategies do not guarantee equal turns
		f.Checks = append(f.Checks, fair)
	}
	return f
}
