package replay

import (
	"io"
	"slices"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// A Comparison is the result of a replay that compares strategies. Its JSON field names are
// stable.
type Comparison struct {
	Prefix      string           `json:"prefix"`   // prefix of all created ids
	OK          bool             `json:"ok"`       // all checks passed for all strategies
	Capacity    *int             `json:"capacity"` // maximum open conversations per agent; null is unlimited
	Percentiles string           `json:"percentiles"`
	LeftOut     string           `json:"left_out"` // which strategy was omitted and why, if any
	Log         LogReport        `json:"log"`
	Run         RunReport        `json:"run"`
	Strategies  []StrategyReport `json:"strategies"`
}

// A StrategyReport is the result for one strategy.
type StrategyReport struct {
	Strategy string  `json:"strategy"`
	OK       bool    `json:"ok"`
	Team     string  `json:"team"`
	Inbox    string  `json:"inbox"`
	Seconds  float64 `json:"seconds"` // wall-clock duration of the replay
	Outcome
	MostOpen int             `json:"most_open"` // peak open conversations of any agent
	Agents   []AgentWorkload `json:"agents"`    // in ring order
	Checks   []*Check        `json:"checks"`
	Verified *verify.Report  `json:"verify"` // as from `rondo verify -o json`
}

// An AgentWorkload is one agent's workload under one strategy.
type AgentWorkload struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	ReallyTaken *int   `json:"really_taken"` // tickets the agent took first in the log; null if none
	Weight      *int   `json:"weight"`       // null if the strategy has no weights
	Assigned    int    `json:"assigned"`
	MostOpen    int    `json:"most_open"` // peak open conversations
}

func newComparison(log *Log, list []*strategyRun, all *progressCounters, duration time.Duration, o Options) *Comparison {
	seconds := max(duration.Seconds(), 1e-3)
	r := &Comparison{Prefix: o.Prefix, OK: true, Percentiles: "nearest_rank",
		Log: LogReport{Events: len(log.Events), First: log.Events[0].At, Last: log.Events[len(log.Events)-1].At}}
	if o.Compare.Capacity > 0 {
		r.Capacity = &o.Compare.Capacity
	}
	tickets := 0
	for _, c := range list {
		s := newStrategyReport(c)
		r.OK = r.OK && s.OK
		r.Strategies = append(r.Strategies, s)
		r.Log.Tickets = s.Conversations
		r.Run.Servers = c.client.Servers()
		r.Run.PresenceChanges += len(c.presence)
		tickets += s.Conversations
	}
	r.Run.Seconds, r.Run.Steps = round(seconds, 3), all.total
	r.Run.StepsPerSecond, r.Run.TicketsPerSecond = round(float64(all.total)/seconds, 1), round(float64(tickets)/seconds, 1)
	r.Run.Retries, r.Run.Replayed = all.retries.Load(), all.replayed.Load()
	return r
}

func newStrategyReport(c *strategyRun) StrategyReport {
	list, findings := c.timeline.decisionsWithSteps(), CheckTimeline(c.timeline)
	s := StrategyReport{Strategy: c.strategy, OK: findings.OK(), Team: c.team, Inbox: c.inbox, Seconds: round(c.duration.Seconds(), 3),
		Outcome: measureWaits(c.timeline, list), Checks: findings.Checks, Verified: findings.Verified}
	intervals := holdIntervalsByAgent(c.timeline, list)
	for i, a := range c.plan.Agents {
		peak, _ := maxOverlap(intervals[a.ID])
		row := AgentWorkload{ID: a.ID, Name: a.Name, Assigned: len(intervals[a.ID]), MostOpen: peak}
		if a.Taken > 0 {
			row.ReallyTaken = new(a.Taken)
		}
		if c.weights != nil {
			row.Weight = new(c.weights[i])
		}
		s.MostOpen = max(s.MostOpen, peak)
		s.Agents = append(s.Agents, row)
	}
	return s
}

// A minMedianMax is the minimum, median (nearest rank) and maximum of a set of values.
type minMedianMax struct{ min, median, max int64 }

func minMedianMaxOf(agents []AgentWorkload, of func(AgentWorkload) int) minMedianMax {
	var list []int64
	for _, a := range agents {
		list = append(list, int64(of(a)))
	}
	slices.Sort(list)
	if len(list) == 0 {
		return minMedianMax{}
	}
	return minMedianMax{list[0], NearestRank(list, 50), list[len(list)-1]}
}

// write writes the comparison to w as FormatText or FormatJSON.
func (r *Comparison) write(w io.Writer, format string) error {
	return writeInFormat(w, format, r, r.writeText)
}
