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

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	nameMaxWidth   = 28
	detailMaxWidth = 200
)

// writeText writes the report as text, 100 columns wide.
func (r *Report) writeText(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "\nReplay %s: %s of %s to %s, played in %s (%s tickets/s, %s steps/s)\n",
		r.Prefix, english.Plural(r.Log.Tickets, "ticket", ""), r.Log.First.Format(time.DateOnly), r.Log.Last.Format(time.DateOnly),
		(time.Duration(r.Run.Seconds * float64(time.Second))).Round(100*time.Millisecond),
		humanize.Comma(int64(r.Run.TicketsPerSecond+0.5)), humanize.Comma(int64(r.Run.StepsPerSecond+0.5)))
	fmt.Fprintf(&b, "%s retried after a missing response; %s had already been applied\n\n",
		english.Plural(int(r.Run.Retries), "request was", "requests were"), humanize.Comma(r.Run.Replayed))
	r.writeTable(&b)
	b.WriteByte('\n')
	for _, c := range r.Checks {
		writeCheck(&b, c)
	}
	writeIDs(&b, "still waiting", r.Waiting)
	writeIDs(&b, "closed while waiting", r.ClosedWaiting)
	writeVerified(&b, r.Verified)
	_, err := io.WriteString(w, b.String())
	return err
}

func (r *Report) writeTable(b *strings.Builder) {
	width := len("total")
	for _, a := range r.Agents {
		width = max(width, utf8.RuneCountInString(cli.Truncate(a.Name, nameMaxWidth)))
	}
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	row := func(name string, cells ...string) {
		name = cli.Truncate(name, nameMaxWidth)
		name += strings.Repeat(" ", width-utf8.RuneCountInString(name))
		fmt.Fprintf(table, "%s\t%s\t\n", name, strings.Join(cells, "\t"))
	}
	row("agent", "took in the log", "Rondo assigned", "fair share", "eligible")
	for _, a := range r.Agents {
		duration := "-"
		if a.ReallyTaken != nil {
			duration = humanize.Comma(int64(*a.ReallyTaken))
		}
		row(a.Name, duration, humanize.Comma(int64(a.Assigned)), fmt.Sprintf("%.1f", a.FairShare), formatHours(a.EligibleSeconds))
	}
	row("total", humanize.Comma(int64(r.Totals.ReallyTaken)), humanize.Comma(int64(r.Totals.Assigned)),
		fmt.Sprintf("%.1f", r.Totals.FairShare), formatHours(r.Totals.EligibleSeconds))
	_ = table.Flush() // writing to a strings.Builder cannot fail
}

func writeVerified(b *strings.Builder, r *verify.Report) {
	if r != nil {
		fmt.Fprintf(b, "Decisions recomputed from the events: %s.\n", r.Summary())
	}
}

func writeCheck(b *strings.Builder, c *Check) {
	mark := "✓"
	switch {
	case !c.OK:
		mark = "✗"
	case c.NotCheckable != "":
		mark = "-"
	}
	fmt.Fprintf(b, "%s %-36s %s\n", mark, c.Promise, c.Examined)
	for _, v := range c.First {
		where := strings.Join(strings.Fields(v.Decision+" "+v.Ticket), ", ")
		if where != "" {
			where += ": "
		}
		fmt.Fprintf(b, "    %s\n", cli.Truncate(where+v.Detail, detailMaxWidth))
	}
	if more := c.Violations - len(c.First); more > 0 {
		fmt.Fprintf(b, "    and %s\n", english.Plural(more, "more violation", ""))
	}
}

// writeIDs lists a few tickets and counts the others.
func writeIDs(b *strings.Builder, what string, ids []string) {
	if len(ids) == 0 {
		return
	}
	shown := ids[:min(len(ids), ViolationsShown)]
	fmt.Fprintf(b, "  %s: %s", what, strings.Join(shown, " "))
	if more := len(ids) - len(shown); more > 0 {
		fmt.Fprintf(b, " and %s more", humanize.Comma(int64(more)))
	}
	b.WriteByte('\n')
}

func formatHours(seconds int64) string {
	minutes := seconds / 60
	switch {
	case seconds == 0:
		return "0"
	case minutes < 60:
		return fmt.Sprintf("%dm", minutes)
	case minutes < 24*60:
		return fmt.Sprintf("%dh %02dm", minutes/60, minutes%60)
	default:
		return fmt.Sprintf("%dd %02dh", minutes/60/24, minutes/60%24)
	}
}
