package replay

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const barMaxWidth = 16

// writeText writes the comparison as text, 100 columns wide for three strategies.
func (r *Comparison) writeText(w io.Writer) error {
	var b strings.Builder
	limit := "no capacity limit"
	if r.Capacity != nil {
		limit = fmt.Sprintf("at most %s open per agent", humanize.Comma(int64(*r.Capacity)))
	}
	fmt.Fprintf(&b, "\nReplay %s: %s of %s to %s, %s\n", r.Prefix, english.Plural(r.Log.Tickets, "conversation", ""),
		r.Log.First.Format(time.DateOnly), r.Log.Last.Format(time.DateOnly), limit)
	fmt.Fprintf(&b, "played in log order in %s; %s retried after a missing response\n\n",
		(time.Duration(r.Run.Seconds * float64(time.Second))).Round(100*time.Millisecond), english.Plural(int(r.Run.Retries), "request was",
			"requests were"))
	r.writeOutcomes(&b)
	b.WriteString("\nWaiting times are in log time, from arrival to assignment. Percentiles use the nearest rank.\n\n")
	r.writeHistogram(&b)
	b.WriteByte('\n')
	r.writeAgents(&b)
	b.WriteString("  (open: peak open conversations)\n")
	for _, s := range r.Strategies {
		fmt.Fprintf(&b, "\n%s\n", s.Strategy)
		for _, c := range s.Checks {
			writeCheck(&b, c)
		}
		writeVerified(&b, s.Verified)
	}
	if r.LeftOut != "" {
		fmt.Fprintf(&b, "\n%s\n", r.LeftOut)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// writeAlignedTable writes a table with the first column left-aligned and the others right-aligned.
func writeAlignedTable(b *strings.Builder, rows [][]string) {
	width := 0
	for _, row := range rows {
		width = max(width, utf8.RuneCountInString(row[0]))
	}
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, row := range rows {
		pad := strings.Repeat(" ", width-utf8.RuneCountInString(row[0]))
		fmt.Fprintf(table, "%s%s\t%s\t\n", row[0], pad, strings.Join(row[1:], "\t"))
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
}

func (r *Comparison) writeOutcomes(b *strings.Builder) {
	rows := [][]string{{""}}
	for _, s := range r.Strategies {
		rows[0] = append(rows[0], s.Strategy)
	}
	add := func(what string, of func(s StrategyReport) string) {
		row := []string{what}
		for _, s := range r.Strategies {
			row = append(row, of(s))
		}
		rows = append(rows, row)
	}
	number := func(what string, of func(s StrategyReport) int) {
		add(what, func(s StrategyReport) string { return humanize.Comma(int64(of(s))) })
	}
	times := func(what string, of func(s StrategyReport) WaitStats) {
		add(what+": median", func(s StrategyReport) string { return formatWait(of(s), of(s).MedianSeconds) })
		add("  95th percentile", func(s StrategyReport) string { return formatWait(of(s), of(s).P95Seconds) })
		add("  longest", func(s StrategyReport) string { return formatWait(of(s), of(s).LongestSeconds) })
	}
	spread := func(what string, of func(AgentWorkload) int) {
		add(what, func(s StrategyReport) string {
			x := minMedianMaxOf(s.Agents, of)
			return fmt.Sprintf("%s / %s / %s", humanize.Comma(x.min), humanize.Comma(x.median), humanize.Comma(x.max))
		})
	}
	number("conversations", func(s StrategyReport) int { return s.Conversations })
	number("assigned immediately", func(s StrategyReport) int { return s.AssignedAtOnce })
	number("waited, then assigned", func(s StrategyReport) int { return s.Waited })
	number("closed while waiting", func(s StrategyReport) int { return s.ClosedWaiting })
	number("still waiting at the end", func(s StrategyReport) int { return s.StillWaiting })
	number("all available agents at capacity", func(s StrategyReport) int { return s.FoundAllFull })
	times("wait, all assigned", func(s StrategyReport) WaitStats { return s.WaitOfAll })
	times("wait, queued only", func(s StrategyReport) WaitStats { return s.WaitOfWaited })
	if r.anyStrategy(func(s StrategyReport) bool { return s.NeverAssigned.Count > 0 }) {
		times("wait, never assigned", func(s StrategyReport) WaitStats { return s.NeverAssigned })
	}
	number("peak open per agent", func(s StrategyReport) int { return s.MostOpen })
	spread("  min / median / max over agents", func(a AgentWorkload) int { return a.MostOpen })
	spread("assigned: min / median / max", func(a AgentWorkload) int { return a.Assigned })
	writeAlignedTable(b, rows)
}

func (r *Comparison) anyStrategy(is func(StrategyReport) bool) bool {
	for _, s := range r.Strategies {
		if is(s) {
			return true
		}
	}
	return false
}

// writeHistogram draws a histogram of waiting times.
func (r *Comparison) writeHistogram(b *strings.Builder) {
	peak := 1
	for _, s := range r.Strategies {
		for _, bar := range s.Histogram {
			peak = max(peak, bar.Count)
		}
	}
	line := func(what string, cells []string) {
		b.WriteString(strings.TrimRight(fmt.Sprintf("%-16s%s", what, strings.Join(cells, "")), " ") + "\n")
	}
	var heads []string
	for _, s := range r.Strategies {
		heads = append(heads, fmt.Sprintf("%-28s", s.Strategy))
	}
	line("waited", heads)
	for i := range r.Strategies[0].Histogram {
		var cells []string
		for _, s := range r.Strategies {
			n := s.Histogram[i].Count
			// Round up, so that small counts stay visible.
			width := (n*barMaxWidth + peak - 1) / peak
			cells = append(cells, fmt.Sprintf("%-28s", strings.TrimLeft(strings.Repeat("█", width)+" "+humanize.Comma(int64(n)), " ")))
		}
		line(r.Strategies[0].Histogram[i].Waited, cells)
	}
}

// writeAgents writes each agent's assignments and peak of open conversations.
func (r *Comparison) writeAgents(b *strings.Builder) {
	rows, weighted := [][]string{{"agent", "took in the log"}}, -1
	for i, s := range r.Strategies {
		if s.Strategy == Weighted {
			weighted = i
			rows[0] = append(rows[0], "weight")
		}
	}
	for _, s := range r.Strategies {
		rows[0] = append(rows[0], s.Strategy, "open")
	}
	for i, a := range r.Strategies[0].Agents {
		duration := "-"
		if a.ReallyTaken != nil {
			duration = humanize.Comma(int64(*a.ReallyTaken))
		}
		row := []string{cli.Truncate(a.Name, nameMaxWidth), duration}
		if weighted >= 0 {
			row = append(row, humanize.Comma(int64(*r.Strategies[weighted].Agents[i].Weight)))
		}
		for _, s := range r.Strategies {
			row = append(row, humanize.Comma(int64(s.Agents[i].Assigned)), humanize.Comma(int64(s.Agents[i].MostOpen)))
		}
		rows = append(rows, row)
	}
	writeAlignedTable(b, rows)
}

// formatWait formats one statistic of w.
func formatWait(w WaitStats, seconds int64) string {
	switch {
	case w.Count == 0:
		return "-"
	case seconds > 0 && seconds < 60:
		return fmt.Sprintf("%ds", seconds)
	default:
		return formatHours(seconds)
	}
}
