package replay

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// A Report is the result of a replay. Its JSON field names are stable.
type Report struct {
	Prefix   string         `json:"prefix"` // prefix of all created ids
	Team     string         `json:"team"`
	Inbox    string         `json:"inbox"`
	OK       bool           `json:"ok"` // all checks passed
	Log      LogReport      `json:"log"`
	Run      RunReport      `json:"run"`
	Agents   []AgentReport  `json:"agents"` // in turn order
	Totals   TotalReport    `json:"totals"`
	Checks   []*Check       `json:"checks"`
	Verified *verify.Report `json:"verify"` // as from `rondo verify -o json`

	// Tickets that were never assigned. They are not violations: each has a decision that gives the reason.
	Waiting       []string `json:"waiting"`
	ClosedWaiting []string `json:"closed_while_waiting"`
}

// A LogReport summarises the event log.
type LogReport struct {
	Events  int       `json:"events"`
	Tickets int       `json:"tickets"`
	First   time.Time `json:"first"` // earliest time in the log
	Last    time.Time `json:"last"`
}

// A RunReport holds the statistics of the run.
type RunReport struct {
	Servers          []string `json:"servers"`
	Seconds          float64  `json:"seconds"`
	Steps            int      `json:"steps"`
	PresenceChanges  int      `json:"presence_changes"`
	StepsPerSecond   float64  `json:"steps_per_second"`
	TicketsPerSecond float64  `json:"tickets_per_second"`
	Retries          int64    `json:"retries"`  // attempts beyond the first
	Replayed         int64    `json:"replayed"` // retries that had already been applied
}

// An AgentReport compares an agent's workload in the log with Rondo's assignments.
type AgentReport struct {
	ID              string  `json:"id"`
	Name            string  `json:"name"`
	ReallyTaken     *int    `json:"really_taken"` // tickets the agent took first in the log; null if none
	Assigned        int     `json:"assigned"`
	EligibleSeconds int64   `json:"eligible_seconds"` // in the log's time
	FairShare       float64 `json:"fair_share"`       // sum of 1/n over the turns at which the agent was one of n eligible
}

// A TotalReport holds the totals over all agents.
type TotalReport struct {
	ReallyTaken     int     `json:"really_taken"`
	Assigned        int     `json:"assigned"`
	EligibleSeconds int64   `json:"eligible_seconds"`
	FairShare       float64 `json:"fair_share"`
}

func newReport(log *Log, p *replayer, duration time.Duration, f *Findings) *Report {
	steps, tickets := len(p.plan.Steps), len(p.plan.Tickets)
	seconds := max(duration.Seconds(), 1e-3)
	r := &Report{
		Prefix: p.plan.Prefix, Team: p.team, Inbox: p.inbox, OK: f.OK(),
		Log: LogReport{Events: len(log.Events), Tickets: tickets, First: log.Events[0].At, Last: log.Events[len(log.Events)-1].At},
		Run: RunReport{
			Servers: p.client.Servers(), Seconds: round(seconds, 3), Steps: steps, PresenceChanges: len(p.presence),
			StepsPerSecond: round(float64(steps)/seconds, 1), TicketsPerSecond: round(float64(tickets)/seconds, 1),
			Retries: p.counters.retries.Load(), Replayed: p.counters.replayed.Load(),
		},
		Checks: f.Checks, Verified: f.Verified, Waiting: f.Waiting, ClosedWaiting: f.ClosedWaiting,
		Totals: TotalReport{ReallyTaken: p.plan.Taken},
	}
	for _, a := range p.plan.Agents {
		row := AgentReport{ID: a.ID, Name: a.Name, Assigned: f.Assigned[a.ID],
			EligibleSeconds: int64(a.Eligible / time.Second), FairShare: round(f.FairShare[a.ID], 3)}
		if a.Taken > 0 {
			row.ReallyTaken = new(a.Taken)
		}
		r.Agents = append(r.Agents, row)
		r.Totals.Assigned += row.Assigned
		r.Totals.EligibleSeconds += row.EligibleSeconds
		r.Totals.FairShare += f.FairShare[a.ID]
	}
	r.Totals.FairShare = round(r.Totals.FairShare, 3)
	return r
}

func round(x float64, digits int) float64 {
	scale := math.Pow10(digits)
	return math.Round(x*scale) / scale
}

// write writes the report to w as FormatText or FormatJSON.
func (r *Report) write(w io.Writer, format string) error {
	return writeInFormat(w, format, r, r.writeText)
}

// writeInFormat writes found as JSON, or calls text for the text format.
func writeInFormat(w io.Writer, format string, found any, text func(io.Writer) error) error {
	switch format {
	case FormatText:
		return text(w)
	case FormatJSON:
		encoder := json.NewEncoder(w)
		encoder.SetIndent("", "  ")
		return encoder.Encode(found)
	default:
		return fmt.Errorf("unknown format %q", format)
	}
}
