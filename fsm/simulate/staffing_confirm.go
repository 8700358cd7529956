package simulate

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	// runsPerCount is how often an hour is simulated for each number of agents. Busy hours get fewer runs,
	// down to minRuns, so that each number costs at most conversationsPerCount.
	runsPerCount          = 100
	minRuns               = 20
	conversationsPerCount = 40_000
	// warmUpHours are simulated before the hour, so that it begins with a realistic queue.
	warmUpHours = 2
)

// A Confirmation is the result of simulating one hour many times.
type Confirmation struct {
	Day    string  `json:"day"`    // The day of the week.
	Hour   int     `json:"hour"`   // From 0 to 23.
	Runs   int     `json:"runs"`   // How often the hour was simulated for each number of agents.
	Trials []Trial `json:"trials"` // The estimate and the numbers next to it, in ascending order.
}

// A Trial is the result for one number of agents.
type Trial struct {
	Agents        int     `json:"agents"`         // The number of agents.
	Met           int     `json:"met"`            // The number of runs that met the goal.
	WithinPercent float64 `json:"within_percent"` // The share of the conversations of all runs that were assigned in time.
}

// A syntheticArrival is one generated conversation.
type syntheticArrival struct{ atMs, handlingMs, abandonAfterMs int64 }

// confirmBySimulation simulates an hour with the estimated number of agents, and with one fewer and one more. All
// numbers get the same customers, so that chance does not hide their difference.
func (p *staffingPlan) confirmBySimulation(ctx context.Context, hour, estimate int, progress ProgressFunc) (*Confirmation, error) {
	c := &Confirmation{Day: Weekdays[hour/24], Hour: hour % 24}
	expected := 0.0
	for before := range warmUpHours + 1 {
		expected += mean(p.arrivals[(hour+hoursPerWeek-before)%hoursPerWeek])
	}
	switch c.Runs = min(runsPerCount, int(conversationsPerCount/max(expected, 1))); {
	case estimate == 0:
		return nil, errorf("at", "too_little_history", "no conversation has arrived on %s between %02d:00 and %02d:00; choose another hour", c.Day, c.Hour, c.Hour+1)
	case c.Runs < minRuns || estimate >= store.MaxMembers:
		return nil, errorf("at", "too_much_history", "the hour is too busy to simulate (%.0f conversations in three hours); use the estimate, which is reliable at this size", expected)
	}
	const counts = 3
	for agents := max(estimate-1, 1); len(c.Trials) < counts; agents++ {
		desk, err := newStaffedState(agents, p.slots)
		if err != nil {
			return nil, err
		}
		trial, inTime, all := Trial{Agents: agents}, 0, 0
		for i := range c.Runs {
			served, arrived, err := p.simulateOnce(ctx, desk.Clone(), p.generateArrivals(hour, uint64(i)))
			if err == nil {
				err = progress(float64(len(c.Trials)*c.Runs+i) / float64(counts*c.Runs))
			}
			if err != nil {
				return nil, err
			}
			if inTime, all = inTime+served, all+arrived; 100*served >= p.Goal.Percent*arrived {
				trial.Met++
			}
		}
		trial.WithinPercent = percent(inTime, all)
		c.Trials = append(c.Trials, trial)
	}
	return c, nil
}

// deskEpochMs is when a generated run starts.
const deskEpochMs = 1_700_000_000_000

// newStaffedState returns a team of identical agents who are all available.
func newStaffedState(n, slots int) (*store.State, error) {
	agents := make([]LogAgent, n)
	for i := range agents {
		agents[i] = LogAgent{ID: fmt.Sprint("agent-", i), Name: fmt.Sprint("Agent ", i)}
	}
	s, err := newSingleTeamState(agents, uint32(slots), "round_robin", deskEpochMs)
	if err != nil {
		return nil, err
	}
	t := &timeline.Timeline{State: s, NowMs: s.NowMs}
	for _, a := range agents {
		t.MustApply(system, fsm.PutPresence{Agent: store.AgentID(a.ID), Status: "available"})
	}
	t.MustApply(system, fsm.PutContact{ID: "customer"})
	return s, t.Err()
}

// generateArrivals generates the warm-up and the hour from one of the past weeks: as many arrivals as there really
// were, at random times. With only a few weeks, the number is random too.
func (p *staffingPlan) generateArrivals(hour int, seed uint64) (list []syntheticArrival) {
	random := rand.New(rand.NewPCG(seed, uint64(hour)))
	week := random.Float64()
	for i := range int64(warmUpHours + 1) {
		counts, n := p.arrivals[(hour+hoursPerWeek-warmUpHours+int(i))%hoursPerWeek], 0
		if len(counts) >= minWeeksToResample {
			n = counts[int(week*float64(len(counts)))]
		} else {
			for t := random.ExpFloat64(); t < mean(counts); t += random.ExpFloat64() {
				n++
			}
		}
		for range n {
			c := syntheticArrival{atMs: deskEpochMs + i*hourMs + random.Int64N(hourMs), handlingMs: int64(random.ExpFloat64() * float64(p.WorkMs))}
			if p.handlingMs != nil {
				c.handlingMs = p.handlingMs[random.IntN(len(p.handlingMs))]
			}
			if c.handlingMs += p.Model.WrapUpMs; p.Model.PatienceMs > 0 {
				c.abandonAfterMs = 1 + int64(random.ExpFloat64()*float64(p.Model.PatienceMs))
			}
			list = append(list, c)
		}
	}
	return list
}

// minWeeksToResample is the number of weeks from which their own variation is used instead of Poisson's.
const minWeeksToResample = 4

// simulateOnce returns how many of the last hour's callers were assigned in time, and how many there were.
func (p *staffingPlan) simulateOnce(ctx context.Context, desk *store.State, callers []syntheticArrival) (inTime, arrived int, err error) {
	const fromMs = deskEpochMs + warmUpHours*hourMs
	waits, err := simulateWaits(ctx, desk, callers, fromMs+hourMs+p.Goal.WithinSeconds*secondMs)
	for i, wait := range waits {
		if callers[i].atMs >= fromMs {
			if arrived++; wait >= 0 && wait <= p.Goal.WithinSeconds*secondMs {
				inTime++
			}
		}
	}
	return inTime, arrived, err
}

// simulateWaits plays callers against a desk until endMs, and returns each one's wait, or -1 for no assignment.
func simulateWaits(ctx context.Context, desk *store.State, callers []syntheticArrival, endMs int64) ([]int64, error) {
	t := &timeline.Timeline{State: desk, NowMs: desk.NowMs}
	waits, index := make([]int64, len(callers)), map[store.ConversationID]int{}
	t.Observe = func(rec *store.Record) {
		if rec.Decision != nil && rec.Decision.Assignee != 0 {
			id := desk.Conversations.IDOf(rec.Conversation)
			i := index[id]
			waits[i] = rec.TimeMs - callers[i].atMs
			t.ScheduleAt(rec.TimeMs+callers[i].handlingMs, 0, func() { t.MustApply(system, fsm.CloseConversation{Conversation: id}) })
		}
	}
	for i, c := range callers {
		id := store.ConversationID(fmt.Sprint("call-", i))
		waits[i], index[id] = -1, i
		t.ScheduleAt(c.atMs, 1, func() { t.MustApply(system, fsm.OpenConversation{ID: id, Inbox: LogTeam, Contact: "customer"}) })
		if c.abandonAfterMs > 0 {
			t.ScheduleAt(c.atMs+c.abandonAfterMs, 1, func() {
				if waits[i] < 0 {
					t.MustApply(system, fsm.CloseConversation{Conversation: id})
				}
			})
		}
	}
	return waits, t.RunUntil(ctx, endMs)
}
