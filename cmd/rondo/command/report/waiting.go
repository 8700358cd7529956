package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// groupings are the values of --by.
var groupings = []string{"team", "inbox", "agent", "hour", "day"}

type waitingTimeReport struct {
	period
	PerAgent                            bool `json:"per_agent"`
	All                                 waitingStats
	Teams, Inboxes, Agents, Hours, Days []waitingGroup
	Previous                            *waitingTimeReport
}

// A waitingGroup holds the figures of one team, inbox, agent, hour or day.
type waitingGroup struct {
	Team, Inbox, Agent, Day, Date string
	Hour                          int
	waitingStats
}

type waitingStats struct {
	Came, Waiting, Unanswered     int
	Waited, Resolution, Abandoned durationStats
	FirstReply                    durationStats `json:"first_reply"`
	NextReply                     durationStats `json:"next_reply"`
	Level                         serviceLevel  `json:"service_level"`
	SelfReported                  int           `json:"self_reported"`
	NotMeasured                   int           `json:"not_measured"`
	Bot                           *botStats     // nil if no bot has closed or handed off anything
}

type botStats struct {
	Resolved         int
	ClosedUnanswered int           `json:"closed_unanswered"`
	HandedOff        int           `json:"handed_off"`
	Wait             durationStats `json:"wait_after_handoff"`
}

type durationStats struct {
	Count, Ongoing int
	Within         *int
	Median         *int `json:"median_seconds"`
	P95            *int `json:"p95_seconds"`
	Longest        *int `json:"longest_seconds"`
}

const notMeasuredText = "not measured"

// A serviceLevel is a service level.
type serviceLevel struct {
	Percent     *float64
	Target      *float64 `json:"target_percent"`
	NotMeasured int      `json:"not_measured"`
}

func (l serviceLevel) String() string {
	switch {
	case l.Percent == nil && l.NotMeasured > 0:
		return notMeasuredText
	case l.Percent == nil:
		return "-"
	case l.Target == nil:
		return fmt.Sprintf("%g%%", *l.Percent)
	default:
		return fmt.Sprintf("%g%% (target %g%%)", *l.Percent, *l.Target)
	}
}

func showWaitingTimeReport(p *cli.Printer, raw []byte, by string) error {
	if by != "" && !slices.Contains(groupings, by) {
		return cli.UsageErrorf("--by is %q: use %s", by, strings.Join(groupings, ", "))
	}
	var r waitingTimeReport
	if err := decodeReport(raw, &r); err != nil {
		return err
	}
	if by == "agent" && !r.PerAgent {
		return p.Line(perAgentDisabledText)
	}
	if err := r.show(p, "Conversations", by); err != nil || r.Previous == nil {
		return err
	}
	return r.Previous.show(p, "Conversations in the previous period", by)
}

func (r waitingTimeReport) show(p *cli.Printer, title, by string) error {
	if err := r.printHeading(p, fmt.Sprintf("%s: %d", title, r.All.Came)); err != nil || len(r.Teams) == 0 && r.All.Came == 0 {
		return err
	}
	rows := [][]cli.Cell{r.All.tableRow("all")}
	botRows := r.All.Bot.appendRow(nil, "all")
	for i, groups := range [][]waitingGroup{r.Teams, r.Inboxes, r.Agents, r.Hours, r.Days} {
		if grouping := groupings[i]; by == grouping || by == "" && (grouping == "team" || grouping == "inbox") {
			for _, g := range groups {
				rows = append(rows, g.tableRow(g.label(grouping)))
				botRows = g.Bot.appendRow(botRows, g.label(grouping))
			}
		}
	}
	columns := []string{
		"GROUP", "CONVERSATIONS", "TIME TO ASSIGNMENT", "95%", "LONGEST", "FIRST RESPONSE TIME", "95%", "LONGEST", "WAITING", "UNANSWERED",
		"NEXT RESPONSE TIME", "RESOLUTION TIME", "SERVICE LEVEL",
	}
	if r.All.FirstReply.Within != nil {
		columns = append(columns, "REPLIED WITHIN")
	}
	err := p.Table(columns, rows)
	if err == nil && r.All.SelfReported > 0 {
		err = p.Line("Self-reported: %d of %d replies.", r.All.SelfReported, r.All.FirstReply.Count+r.All.NextReply.Count)
	}
	if err == nil && r.All.NotMeasured > 0 {
		err = p.Line("Not measured: %d, in inboxes whose replies are not reported.", r.All.NotMeasured)
	}
	if left := r.All.Abandoned; err == nil && left.Count > 0 {
		err = p.Line("Abandoned: %d, after a median wait of %s and at most %s.",
			left.Count, formatDuration(left.Median), formatDuration(left.Longest))
	}
	if err != nil || botRows == nil {
		return err
	}
	if err := p.Line("Bots:"); err != nil {
		return err
	}
	return p.Table([]string{"GROUP", "RESOLVED", "CLOSED UNANSWERED", "HANDED OFF", "WAIT AFTER HANDOFF", "95%", "LONGEST"}, botRows)
}

func (b *botStats) appendRow(rows [][]cli.Cell, label string) [][]cli.Cell {
	if b == nil {
		return rows
	}
	return append(rows, toCells(label, b.Resolved, b.ClosedUnanswered, b.HandedOff,
		formatDuration(b.Wait.Median), formatDuration(b.Wait.P95), formatDuration(b.Wait.Longest)))
}

func (g waitingGroup) label(grouping string) string {
	switch {
	case grouping == "hour":
		return fmt.Sprintf("%s %02d:00", g.Day, g.Hour)
	case grouping == "day":
		return g.Date
	case grouping == "team" && g.Team == "":
		return "no team"
	default:
		return grouping + " " + g.Team + g.Inbox + g.Agent
	}
}

func (f waitingStats) tableRow(label string) []cli.Cell {
	reply := f.FirstReply
	median := formatDuration(reply.Median)
	if reply.Median == nil && f.NotMeasured > 0 {
		median = notMeasuredText
	}
	row := toCells(label, f.Came, formatDuration(f.Waited.Median), formatDuration(f.Waited.P95), formatDuration(f.Waited.Longest),
		median, formatDuration(reply.P95), formatDuration(reply.Longest), f.Waiting, max(f.Unanswered, reply.Ongoing),
		formatDuration(f.NextReply.Median), formatDuration(f.Resolution.Median), f.Level)
	if reply.Within != nil {
		row = append(row, cli.Cell{Text: fmt.Sprintf("%d of %d", *reply.Within, reply.Count+reply.Ongoing)})
	}
	return row
}

func toCells(values ...any) (row []cli.Cell) {
	for _, value := range values {
		row = append(row, cli.Cell{Text: fmt.Sprint(value)})
	}
	return row
}

// formatDuration formats a figure in seconds, which can be missing.
func formatDuration(seconds *int) string {
	if seconds == nil {
		return "-"
	}
	return cli.FormatDuration(time.Duration(*seconds) * time.Second)
}
