package replay

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// DevServers are the nodes of `rondo dev`.
var DevServers = []string{"http://127.0.0.1:4600", "http://127.0.0.1:4610", "http://127.0.0.1:4620"}

const commandHelp = `Replay a help desk's event log against a cluster, then verify that every
ticket was decided exactly once, in one strict order, by the rotation, and fairly.

The log is a CSV file with one line per event: case, activity, resource and time. The
encoding, delimiter and columns are detected and printed. Resources become agents,
available from their first to their last event of each day. Cases become conversations,
opened at their first event and closed at their last "Closed" event. The replay creates
its own team and inbox under an id prefix, and everything stays in the cluster
afterwards. "rondo replay sample" plays a small fictional log.

--capacity limits the open conversations per agent. When all agents are at capacity,
conversations wait in the queue until others are closed. The log is then played one
step at a time, once for each --strategy, and the report compares customer waiting
times in log time. In the weighted rotation, an agent's weight (1 to 10) is
proportional to the number of tickets that the agent took in the log.

The exit status is 0 if all checks pass. Otherwise stderr gives the reason.`

const commandExamples = `  # start three nodes, then replay a fictional week in another terminal
  rondo dev
  rondo replay sample

  # a log with UTC timestamps, from a team in Los Angeles
  rondo replay helpdesk.csv --zone America/Los_Angeles

  # compare waiting times with at most 40 open conversations per agent
  rondo replay helpdesk.csv --capacity 40

  # compare two strategies, treating resolved tickets as closed
  rondo replay helpdesk.csv --capacity 5 --closed-activity "Resolve ticket" --strategy round_robin --strategy least_open

  # another cluster, at 1000 times the original speed, with JSON output
  rondo replay helpdesk.csv --server http://10.0.0.1:4600 --server http://10.0.0.2:4600 --speed 1000x --format json

  # a log with custom column and activity names
  rondo replay log.csv --case-column ref --resource-column who --closed-activity Completed --taken-activity Accepted`

// Command returns `rondo replay`. The command returns ErrChecksFailed or another error for the
// caller to print. zoneNamed looks up a time zone.
func Command(zoneNamed func(string) (*time.Location, error)) *cobra.Command {
	var o Options
	cmd := &cobra.Command{
		Use:           "replay FILE.csv|sample",
		Short:         "Replay a help desk's event log against a cluster and verify every decision",
		Long:          commandHelp,
		Example:       commandExamples,
		Args:          cobra.ExactArgs(1),
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	f := cmd.Flags()
	var attributes []string
	f.StringArrayVar(&o.Servers, "server", DevServers, "HTTP address of a node; repeat for each node ("+cli.ServersEnv+", comma-separated)")
	f.StringVar(&o.Actor, "actor", "system:replay", "actor to send the requests as")
	f.StringVar(&o.Prefix, "prefix", "", fmt.Sprintf("prefix for all created ids, at most %d characters (default: generated)", PrefixMaxChars))
	f.Var((*speedFlag)(&o.Speed), "speed", `speed relative to the log, such as "1000x", or "max"`)
	f.IntVar(&o.Parallel, "parallel", DefaultParallel, fmt.Sprintf("concurrent requests that open or close conversations, 1 to %d", ParallelMax))
	f.DurationVar(&o.GiveUpAfter, "give-up-after", DefaultGiveUpAfter, "how long to retry a request before the replay fails")
	f.StringVarP(&o.OutputFormat, "format", "o", FormatText, "report format: text or json")
	f.IntVar(&o.Compare.Capacity, "capacity", 0, "maximum open conversations per agent; compares strategies by customer waiting time")
	f.StringArrayVar(&o.Compare.Strategies, "strategy", nil, "strategy to compare: round_robin, least_open, weighted or all (default with --capacity); repeatable")
	AddLogFlags(f, &o.Log)
	var zone string
	f.StringVar(&zone, "zone", "", "time zone for day boundaries, such as America/New_York (default: the zone of the log's timestamps, or UTC)")
	f.StringArrayVar(&attributes, "attribute-column", nil, "column to store as an attribute; repeatable (default: seriousness, customer and product, if present)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o.Path = args[0]
		if zone != "" {
			var err error
			if o.Log.Zone, err = zoneNamed(zone); err != nil {
				return cli.UsageErrorf("--zone: %w", err)
			}
		}
		if d := o.Log.Dates; d != "" && d != DayFirst && d != MonthFirst {
			return cli.UsageErrorf("--dates is %q: use %s or %s", d, DayFirst, MonthFirst)
		}
		if !f.Changed("server") {
			o.Servers = cli.Addresses(nil, DevServers)
		}
		if f.Changed("attribute-column") {
			o.Log.Attributes = attributes
		}
		if f.Changed("capacity") && o.Compare.Capacity == 0 {
			return cli.UsageErrorf("--capacity 0 would assign nothing: use 1 to %d", CapacityMax)
		}
		if o.Compare.isEnabled() && !f.Changed("parallel") {
			o.Parallel = 0
		}
		return Run(cmd.Context(), o, cli.NewEscapingWriter(cmd.OutOrStdout()), cmd.ErrOrStderr())
	}
	return cmd
}

// AddLogFlags adds the flags that describe the log's format. Unset values are detected.
func AddLogFlags(f *pflag.FlagSet, log *Format) {
	d := DefaultFormat()
	for _, flag := range []struct {
		to                  *string
		name, help, usually string
	}{
		{&log.Case, "case-column", "column with the case id", d.Case},
		{&log.Activity, "activity-column", "column with the activity", d.Activity},
		{&log.Resource, "resource-column", "column with the person who performed the activity", d.Resource},
		{&log.Time, "time-column", "column with the timestamp", d.Time},
		{&log.TimeLayout, "time-layout", "timestamp format, as a Go time layout", ""},
		{&log.Closed, "closed-activity", "activity that closes a case, or none", d.Closed},
		{&log.Taken, "taken-activity", "activity by which a person takes a case, or none", d.Taken},
		{&log.Dates, "dates", "order of dates such as 03/04/2024: " + DayFirst + " or " + MonthFirst, ""},
		{&log.Sheet, "sheet", "sheet of an Excel workbook", ""},
		{&log.Encoding, "encoding", "file encoding, such as windows-1250 or shift_jis", ""},
	} {
		f.StringVar(flag.to, flag.name, "", flag.help)
		f.Lookup(flag.name).DefValue = flag.usually
	}
}

// speedFlag is the value of --speed: "max" (stored as 0), or a number with an optional "x" suffix.
type speedFlag float64

func (s *speedFlag) String() string {
	if *s == 0 {
		return "max"
	}
	return strconv.FormatFloat(float64(*s), 'g', -1, 64) + "x"
}

func (s *speedFlag) Type() string { return "speed" }

func (s *speedFlag) Set(text string) error {
	if text == "max" {
		*s = 0
		return nil
	}
	n, err := strconv.ParseFloat(strings.TrimSuffix(text, "x"), 64)
	if err != nil || !(n > 0) || math.IsInf(n, 0) {
		return fmt.Errorf(`%q: use a number above 0 such as 1000x, or "max"`, text)
	}
	*s = speedFlag(n)
	return nil
}
