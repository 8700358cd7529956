package simulate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/simulate"
)

const staffHelp = `Estimate how many agents a team needs in each hour of the week, from the last
eight weeks. The goal 80/2m means that 80% of conversations are assigned within
120 seconds. The estimate uses Erlang C, or Erlang A if customers give up.

--at confirms one hour by simulating it up to 100 times with the estimated number
of agents, one fewer and one more.

A conversation counts as work for as long as it is open. That needs a capacity,
and does not suit tickets that stay open for days: give --work for those.`

const staffExample = `  rondo staff support --goal 80/2m
  rondo staff support --goal 80/2m --at "mon 10:00"
  rondo staff billing --goal 90/1h --work 12m
  rondo staff support --log calls.csv`

// A staffingRequest is the body of POST /v1/staffing.
type staffingRequest struct {
	Team          string `json:"team"`
	Percent       uint64 `json:"percent"`
	WithinSeconds uint64 `json:"within_seconds"`
	WorkSeconds   int64  `json:"work_seconds"`
	At            string `json:"at,omitempty"`
	Zone          string `json:"zone,omitempty"`

	behaviourAssumptions
}

// StaffingCommand returns `rondo staff`.
func StaffingCommand(defaults []string) *cobra.Command {
	cmd := &cobra.Command{Use: "staff TEAM", Short: "Estimate how many agents a team needs in each hour of the week", Long: staffHelp, Example: staffExample, Args: cobra.ExactArgs(1)}
	src := newSource(cmd, defaults, "output format: table, json or yaml")
	var request staffingRequest
	var goal string
	var work time.Duration
	f := cmd.Flags()
	f.StringVar(&goal, "goal", "80/120", "share of conversations to assign within a time, as PERCENT/DURATION")
	f.StringVar(&request.At, "at", "", `hour to confirm by simulation, such as "mon 10:00"`)
	f.DurationVar(&work, "work", 0, "work per conversation, for agents who do one at a time (default: the time for which it is open)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		percent, seconds, _ := strings.Cut(goal, "/")
		var badPercent, badSeconds error
		request.Percent, badPercent = strconv.ParseUint(percent, 10, 32)
		request.WithinSeconds, badSeconds = strconv.ParseUint(cli.Seconds.ConvertIfDuration(seconds), 10, 32)
		switch {
		case badPercent != nil || badSeconds != nil:
			return cli.UsageErrorf("--goal is %q: use PERCENT/DURATION, such as 80/2m; a bare number means seconds", goal)
		case f.Changed("work") && work < time.Second:
			return cli.UsageErrorf("--work is %s: use a duration such as 10m", work)
		}
		request.Team, request.Zone, request.WorkSeconds = args[0], src.zone, int64(work/time.Second)
		return runStaffing(cmd, src, request)
	}
	cli.UseClientExitCodes(cmd)
	return cmd
}

func runStaffing(cmd *cobra.Command, src *historySource, request staffingRequest) error {
	c, err := src.openClient(cmd, &request.behaviourAssumptions, int64(request.WithinSeconds))
	if err != nil {
		return err
	}
	defer c.Close()
	raw, err := src.pollForResult(cmd, c, "/v1/staffing", request)
	if err != nil {
		return err
	}
	out := src.Printer(cmd)
	if done, err := out.PrintIfStructured(raw); done {
		return err
	}
	var s simulate.Staffing
	if err := json.Unmarshal(raw, &s); err != nil {
		return fmt.Errorf("decode the response: %w", err)
	}
	w := &reportWriter{Printer: out}
	if s.Check != nil {
		w.showConfirmation(&s)
	} else {
		w.showWeek(&s)
	}
	w.showWorkload(s.Workload)
	return w.err
}

func staffingGoalText(g simulate.Goal) string {
	return fmt.Sprintf("%d%% of conversations within %s", g.Percent, formatDuration(g.WithinSeconds))
}

func (w *reportWriter) showWeek(s *simulate.Staffing) {
	w.printLine("Agents that %s needs to assign %s (%s):", s.Team, staffingGoalText(s.Goal), s.Zone)
	w.printLine("")
	var rows [][]cli.Cell
	for hour := range 24 {
		row, busy := []cli.Cell{{Text: fmt.Sprintf("%02d:00", hour), Colour: cli.Dim}}, false
		for day := range simulate.Weekdays {
			h := s.Hours[24*day+hour]
			cell := cli.Cell{Text: strconv.Itoa(h.Needed)}
			switch {
			case h.Weeks == 0:
				cell = cli.Cell{Text: "?", Colour: cli.Dim}
			case h.Needed == 0:
				cell = cli.Cell{Text: "-", Colour: cli.Dim}
			case h.Scheduled != nil && *h.Scheduled < h.Needed:
				cell = cli.Cell{Text: fmt.Sprintf("%d (%d)", h.Needed, *h.Scheduled-h.Needed), Colour: cli.Red}
			}
			row, busy = append(row, cell), busy || h.Needed > 0
		}
		if busy {
			rows = append(rows, row)
		}
	}
	w.printTable(strings.Fields("HOUR MON TUE WED THU FRI SAT SUN"), rows)
	if s.Hours[0].Scheduled != nil {
		w.printLine("In brackets: how many agents are missing from the shifts of the coming week.")
	}
	if slices.ContainsFunc(s.Hours, func(h simulate.StaffingHour) bool { return h.Weeks == 0 }) {
		w.printLine("?: the history does not cover this hour.")
	}
}

func (w *reportWriter) showConfirmation(s *simulate.Staffing) {
	c := s.Check
	day := slices.Index(simulate.Weekdays, c.Day)
	h, name := s.Hours[24*day+c.Hour], time.Weekday((day+1)%7).String()
	w.printLine("%s at %02d:00 (%s): %.1f conversations on average, over %s.", name, c.Hour, s.Zone, h.Arrivals, cli.FormatCount(h.Weeks, "week"))
	w.printLine("Erlang's formula needs %s to assign %s.", cli.FormatCount(h.Needed, "agent"), staffingGoalText(s.Goal))
	w.printLine("")
	for _, t := range c.Trials {
		w.printLine("%d %s the goal on %d of %d %ss (%.1f%% in time overall).", t.Agents, cli.Pluralize(t.Agents, "meets", "meet"), t.Met, c.Runs, name, t.WithinPercent)
	}
	w.printLine("")
}

func (w *reportWriter) showWorkload(l simulate.Workload) {
	w.printLine("Assumptions:")
	w.printLine("- The future is like the %s conversations from %s to %s.",
		humanize.Comma(int64(l.Conversations)), formatTimestamp(l.From), formatTimestamp(l.To))
	w.printLine("- A conversation takes a slot for %s on average (wrap-up: %s), and an agent has %s.", formatDuration(l.HandlingSeconds), formatDuration(l.WrapUpSeconds), cli.FormatCount(l.Slots, "slot"))
	if l.PatienceSeconds != nil {
		w.printLine("- Customers give up after %s on average (Erlang A).", formatDuration(*l.PatienceSeconds))
	} else {
		w.printLine("- Customers never give up (Erlang C).")
	}
	w.printLine("- Agents are available for the whole hour, take any conversation, and work for no other team. Add breaks and absences.")
}
