// Package report implements `rondo report`, which prints the reports on fairness, waiting
// times and the current state of the teams.
//
// Start with command.go, then turns.go, my_turns.go, waiting.go and overview.go (the tables).
package report

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/httpapi/client"
)

// formatCSV is an output format that only reports support.
const formatCSV = "csv"

const (
	reportHelp = `Report on turns per agent, on waiting times and service levels, and on the current
state of the teams. Use -o csv to export a report for a spreadsheet.`
	reportExamples = `  rondo report turns --team sales --from 28d
  rondo report waiting --from 2026-12-01 --to 2026-12-31 --zone Europe/Berlin
  rondo report turns -o csv > turns.csv`

	turnsHelp = `Show what each agent received by turn, as owner, by hand and in other ways, what they
passed on, and what they kept. WHY compares that with their share of the team's work
while they were a member, and names the largest cause first.`
	turnsExamples = `  rondo report turns --from 7d
  rondo report turns --team sales,support --from 2026-12-01 --to 2026-12-31`

	waitingHelp = `Show the time until a conversation was assigned and until the first reply,
each as median, 95th percentile and maximum, followed by the median time to
later replies and to resolution, and the service level. Customers who are still
waiting count with their time so far. A second table shows what bots resolved,
closed unanswered and handed off, and the wait for a person's reply after that.`
	waitingExamples = `  rondo report waiting --from 7d
  rondo report waiting --team sales --by hour --zone Europe/Berlin
  rondo report waiting --from 7d --by agent --compare previous --hours inbox`

	overviewHelp = `Show each team's waiting customers, available agents, load and service level
today. Teams in trouble come first.`
	overviewExamples = `  rondo report overview
  rondo report overview --zone Europe/Berlin -o csv`
)

// Command returns `rondo report`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{Use: "report", Short: "Report on fairness and waiting times", Long: reportHelp + "\n\n" + cli.ExitHelp, Example: reportExamples}
	o.AddFlags(cmd)
	cmd.PersistentFlags().Lookup("output").Usage = "output format: table, json, yaml or csv"
	by := ""
	waiting := reportSubcommand(o, "waiting", func(p *cli.Printer, raw []byte) error { return showWaitingTimeReport(p, raw, by) }, commonFlags, periodFlags, waitingFlags)
	waiting.Short, waiting.Long, waiting.Example = "Show customer waiting times", waitingHelp, waitingExamples
	waiting.Flags().StringVar(&by, "by", "", "group by "+strings.Join(groupings, ", ")+" (default: team and inbox)")
	_ = waiting.RegisterFlagCompletionFunc("by", cobra.FixedCompletions(groupings, cobra.ShellCompDirectiveNoFileComp))
	cli.AcceptDuration(waiting.Flags().Lookup("within-seconds"), cli.Seconds)
	turns := reportSubcommand(o, "turns", showTurnsReport, commonFlags, periodFlags)
	turns.Short, turns.Long, turns.Example = "Show each agent's turns and fair share", turnsHelp, turnsExamples
	overview := reportSubcommand(o, "overview", showOverview, commonFlags)
	overview.Short, overview.Long, overview.Example = "Show the current state of every team", overviewHelp, overviewExamples
	problems := reportSubcommand(o, "problems", showProblems, commonFlags)
	problems.Short, problems.Example = "List what needs attention", "  rondo report problems --team sales"
	cmd.AddCommand(myTurnsCommand(o), overview, problems, settingsCommand(o), turns, waiting)
	o.AcceptAddresses(cmd)
	cli.UseClientExitCodes(cmd)
	return cmd
}

// A queryFlag sets the query parameter of the same name, with underscores for hyphens.
type queryFlag struct{ name, usage string }

var (
	teamFlag    = queryFlag{"team", "filter by teams, comma-separated"}
	zoneFlag    = queryFlag{"zone", "time zone for days and hours, such as Europe/Berlin (default: that of the office hours, or UTC)"}
	commonFlags = []queryFlag{teamFlag, {"inbox", "filter by inboxes, comma-separated"}, zoneFlag}
	periodFlags = []queryFlag{
		{"from", "start: a date, a timestamp, or an age such as 7d (default: the oldest retained data)"},
		{"to", "end: a date (inclusive), a timestamp or an age (default: now)"},
	}
	waitingFlags = []queryFlag{
		{"tag", "filter by the conversations' tags, comma-separated"},
		{"language", "filter by languages, such as de,fr"},
		{"hours", "time that counts: always, inbox (its office hours) or a schedule (default: always)"},
		{"within-seconds", "also count the replies within this time, such as 2m"},
		{"compare", "previous: also show the period before; requires --from"},
	}
)

// reportSubcommand returns the command of one report.
func reportSubcommand(o *cli.Options, name string, show func(*cli.Printer, []byte) error, flags ...[]queryFlag) *cobra.Command {
	cmd := &cobra.Command{Use: name, Args: cobra.NoArgs}
	filters := map[string]*string{}
	for _, f := range slices.Concat(flags...) {
		filters[strings.ReplaceAll(f.name, "-", "_")] = cmd.Flags().String(f.name, "", f.usage)
		if slices.Contains(periodFlags, f) {
			cli.SetFlagSyntax(cmd.Flags().Lookup(f.name), cli.TimeType, parsePeriodBound)
		}
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		query := url.Values{}
		for name, value := range filters {
			if *value != "" {
				query.Set(name, *value)
			}
		}
		table := o.Output == formatCSV
		switch {
		case table:
			query.Set("format", formatCSV)
			o.Output = cli.FormatTable
		case o.Output == cli.FormatName:
			return cli.UsageErrorf("--output is %q: use table, json, yaml or csv", o.Output)
		}
		var raw []byte
		if err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, "/v1/reports/"+name+"?"+query.Encode(), nil, &raw)
			return err
		}); err != nil {
			return err
		}
		p := o.Printer(cmd)
		if table {
			return p.Data(raw)
		}
		if done, err := p.PrintIfStructured(raw); done {
			return err
		}
		return show(p, raw)
	}
	return cmd
}

// parsePeriodBound leaves a date to the node, which knows the report's time zone and includes the last day.
func parsePeriodBound(text string) (string, error) {
	if _, err := time.Parse(time.DateOnly, text); err == nil {
		return text, nil
	}
	return cli.ParseTimeOrAge(text, time.Now())
}

// A period is the time range of a report.
type period struct {
	From, To  *time.Time
	Zone      string
	KeptSince *time.Time `json:"kept_since"`
	Truncated bool
}

// printHeading prints the report's heading and notes any data that is no longer retained.
func (p period) printHeading(out *cli.Printer, title string) error {
	if p.From != nil {
		title += " from " + p.formatInZone(*p.From)
	}
	if p.To != nil {
		title += " to " + p.formatInZone(*p.To)
	}
	if err := out.Line("%s (%s)", title, p.Zone); err != nil || !p.Truncated || p.KeptSince == nil {
		return err
	}
	return out.Line("Data before %s is no longer retained and is not included.", p.formatInZone(*p.KeptSince))
}

// formatInZone shows a time in the zone of the report.
func (p period) formatInZone(t time.Time) string {
	zone, err := hours.LoadZone(p.Zone)
	if err != nil {
		zone = time.UTC
	}
	return t.In(zone).Format(time.DateTime)
}

func decodeReport(raw []byte, into any) error {
	if err := json.Unmarshal(raw, into); err != nil {
		return fmt.Errorf("read the report: %w", err)
	}
	return nil
}
