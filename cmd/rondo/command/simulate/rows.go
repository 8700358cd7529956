package simulate

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/rondohq/rondo/fsm/simulate"
)

// This file words a comparison for both the table and the page.

// A comparisonRow is one figure in the three columns.
type comparisonRow struct {
	Label  string
	Cells  []string
	Change int // of the draft: 1 is better, -1 is worse
}

// A metric is a number that is better if it is higher (sign 1) or lower (-1).
type metric struct {
	label string
	sign  int
	value func(simulate.Figures) (float64, string)
}

func comparedMetrics(c *simulate.Comparison) []metric {
	count := func(n int) (float64, string) { return float64(n), humanize.Comma(int64(n)) }
	wait := func(seconds int64) (float64, string) { return float64(seconds), formatDuration(seconds) }
	return []metric{
		{"Conversations", 0, func(f simulate.Figures) (float64, string) { return count(f.Conversations) }},
		{"Assigned within " + formatDuration(c.WithinSeconds), 1, func(f simulate.Figures) (float64, string) { return formatPercent(&f.WithinPercent) }},
		{"Service level", 1, func(f simulate.Figures) (float64, string) { return formatPercent(f.ServiceLevelPercent) }},
		{"Assigned after a wait", -1, func(f simulate.Figures) (float64, string) { return count(f.Waited) }},
		{"Mean wait (assigned)", -1, func(f simulate.Figures) (float64, string) { return wait(f.Wait.Mean) }},
		{"Median wait (assigned)", -1, func(f simulate.Figures) (float64, string) { return wait(f.Wait.Median) }},
		{"95th percentile (assigned)", -1, func(f simulate.Figures) (float64, string) { return wait(f.Wait.P95) }},
		{"Longest wait (assigned)", -1, func(f simulate.Figures) (float64, string) { return wait(f.Wait.Longest) }},
		{"Not assigned", -1, func(f simulate.Figures) (float64, string) { return count(f.Unassigned) }},
		{"Longest wait (not assigned)", -1, func(f simulate.Figures) (float64, string) {
			if f.LongestUnassignedSeconds == nil {
				return 0, emptyCell
			}
			return wait(*f.LongestUnassignedSeconds)
		}},
		{"Fallbacks", 0, func(f simulate.Figures) (float64, string) { return count(f.Fallbacks) }},
	}
}

func figuresByColumn(c simulate.Columns) []simulate.Figures {
	if c.Draft == nil {
		return []simulate.Figures{c.Actual, c.Unchanged}
	}
	return []simulate.Figures{c.Actual, c.Unchanged, *c.Draft}
}

func columnHeadings(c simulate.Columns) []string {
	return []string{"What happened", "Unchanged", "Draft"}[:len(figuresByColumn(c))]
}

// figureRows marks the draft's changes only if the simulation can be trusted.
func figureRows(c *simulate.Comparison, columns simulate.Columns) (rows []comparisonRow) {
	for _, f := range comparedMetrics(c) {
		r, values := comparisonRow{Label: f.label}, []float64{}
		for _, column := range figuresByColumn(columns) {
			value, text := f.value(column)
			r.Cells, values = append(r.Cells, text), append(values, value)
		}
		if columns.Draft != nil && c.Fidelity.Trusted && r.Cells[1] != r.Cells[2] && r.Cells[1] != emptyCell && r.Cells[2] != emptyCell {
			if r.Change = f.sign; values[2] < values[1] {
				r.Change = -f.sign
			}
		}
		rows = append(rows, r)
	}
	return rows
}

func agentRows(c *simulate.Comparison) (rows []comparisonRow) {
	for _, a := range c.Agents {
		r := comparisonRow{Label: a.Name}
		for i, column := range figuresByColumn(c.Columns) {
			n := []int{a.Actual, a.Unchanged, a.Draft}[i]
			r.Cells = append(r.Cells,
				fmt.Sprintf("%s (%.0f%%)", humanize.Comma(int64(n)), 100*float64(n)/float64(max(column.Conversations-column.Unassigned, 1))))
		}
		rows = append(rows, r)
	}
	return rows
}

func differenceRows(c *simulate.Comparison) (rows []comparisonRow) {
	formatOutcome := func(f simulate.Fate) string {
		switch {
		case f.WaitSeconds == nil:
			return "not assigned"
		case f.Agent == nil:
			return "after " + formatDuration(*f.WaitSeconds)
		}
		name := string(*f.Agent)
		for _, a := range c.Agents {
			if a.Agent == *f.Agent {
				name = a.Name
			}
		}
		if *f.WaitSeconds == 0 {
			return name + ", at once"
		}
		return name + ", after " + formatDuration(*f.WaitSeconds)
	}
	for _, d := range c.Differences.Examples {
		rows = append(rows, comparisonRow{Label: string(d.Conversation), Cells: []string{formatTimestamp(d.Arrived), formatOutcome(d.Unchanged), formatOutcome(d.Draft)}})
	}
	return rows
}

func fidelityText(f simulate.Fidelity) string {
	// Rounded down, so that it never shows the threshold without reaching it.
	return fmt.Sprintf("The unchanged simulation reproduces %s of %s real decisions (%.1f%%).",
		humanize.Comma(int64(f.Reproduced)), humanize.Comma(int64(f.Decisions)), float64(1000*f.Reproduced/max(f.Decisions, 1))/10)
}

func verdictText(c *simulate.Comparison) string {
	switch {
	case c.Fidelity.Trusted:
	case c.Start == simulate.StartLog:
		return "No verdict: the log's product assigned differently. The figures are an estimate of what Rondo would have done."
	default:
		return fmt.Sprintf("No verdict: that is less than %d%%. Treat the figures as a rough guide.", simulate.TrustedPercent)
	}
	return map[string]string{
		simulate.VerdictNone:    "There is no draft to compare; add one with --with.",
		simulate.VerdictBetter:  "With the draft, customers wait less.",
		simulate.VerdictWorse:   "With the draft, customers wait longer.",
		simulate.VerdictSame:    "With the draft, customers wait about as long.",
		simulate.VerdictMixed:   "With the draft, some figures are better and others are worse.",
		simulate.VerdictDepends: "The effect of the draft depends on when conversations close. Both answers follow.",
	}[c.Verdict]
}

const alternativeText = "If conversations close when they really did, instead of lasting as long as they did"

func periodText(c *simulate.Comparison) string {
	return formatTimestamp(c.From) + " to " + formatTimestamp(c.To) + " UTC"
}

func differencesText(c *simulate.Comparison) string {
	return fmt.Sprintf("Assigned to another agent or at another time: %s of %s conversations.",
		humanize.Comma(int64(c.Differences.Count)), humanize.Comma(int64(c.Columns.Actual.Conversations)))
}

const emptyCell = "-"

func formatPercent(percent *float64) (float64, string) {
	if percent == nil {
		return 0, emptyCell
	}
	return *percent, fmt.Sprintf("%.1f%%", *percent)
}

// formatDuration formats a duration in its two largest units.
func formatDuration(seconds int64) string {
	for _, u := range []struct {
		large, small int64
		names        string
	}{{86400, 3600, "dh"}, {3600, 60, "hm"}, {60, 1, "ms"}} {
		switch rest := seconds % u.large / u.small; {
		case seconds < u.large:
		case rest == 0:
			return fmt.Sprintf("%d%c", seconds/u.large, u.names[0])
		default:
			return fmt.Sprintf("%d%c %d%c", seconds/u.large, u.names[0], rest, u.names[1])
		}
	}
	return fmt.Sprintf("%ds", seconds)
}

func formatTimestamp(text string) string {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return text
	}
	return at.Format("2006-01-02 15:04")
}
