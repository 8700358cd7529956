package simulate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/simulate"
)

const staffHelp = `Estimate how many agents a team needs in each hour of the week, from the last
eight weeks. The goal 80/120 means that 80% of conversations are assigned within
120 seconds. The estimate uses Erlang C, or Erlang A if customers give up.

--at confirms one hour by simulating it up to 100 times with the estimated number
of agents, one fewer and one more.

A conversation counts as work for as long as it is open. That needs a capacity,
and does not suit tickets that stay open for days: give --work for those.`

const staffExample = `  rondo staff support --goal 80/120
  rondo staff support --goal 80/120 --at "mon 10:00"
  rondo staff billing --goal 90/3600 --work 12m
  rondo staff support --log calls.csv`

// A staffing is the body of POST /v1/staffing.
type staffing struct {
	Team          string `json:"team"`
	Percent       uint64 `json:"percent"`
	WithinSeconds uint64 `json:"within_seconds"`
	WorkSeconds   int64  `json:"work_seconds"`
	At            string `json:"at,omitempty"`
	Zone          string `json:"zone,omitempty"`

	people
}

// Staff returns `rondo staff`.
func Staff(defaults []string) *cobra.Command {
	cmd := &cobra.Command{Use: "staff TEAM", Short: "Estimate how many agents a team needs in each hour of the week", Long: staffHelp, Example: staffExample, Args: cobra.ExactArgs(1)}
	src := newSource(cmd, defaults, "output format: table, json or yaml")
	var asked staffing
	var goal string
	var work time.Duration
	f := cmd.Flags()
	f.StringVar(&goal, "goal", "80/120", "share of conversations to assign within a time, as PERCENT/SECONDS")
	f.StringVar(&asked.At, "at", "", `hour to confirm by simulation, such as "mon 10:00"`)
	f.DurationVar(&work, "work", 0, "work per conversation, for agents who do one at a time (default: the time for which it is open)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		percent, seconds, _ := strings.Cut(goal, "/")
		var badPercent, badSeconds error
		asked.Percent, badPercent = strconv.ParseUint(percent, 10, 32)
		asked.WithinSeconds, badSeconds = strconv.ParseUint(seconds, 10, 32)
		switch {
		case badPercent != nil || badSeconds != nil:
			return cli.Usage("--goal is %q: use PERCENT/SECONDS, such as 80/120", goal)
		case f.Changed("work") && work < time.Second:
			return cli.Usage("--work is %s: use a duration such as 10m", work)
		}
		asked.Team, asked.Zone, asked.WorkSeconds = args[0], src.zone, int64(work/time.Second)
		return runStaffing(cmd, src, asked)
	}
	cli.Strict(cmd)
	return cmd
}

func runStaffing(cmd *cobra.Command, src *source, asked staffing) error {
	c, err := src.open(cmd, &asked.people, int64(asked.WithinSeconds))
	if err != nil {
		return err
	}
	defer c.Close()
	raw, err := src.await(cmd, c, "/v1/staffing", asked)
	if err != nil {
		return err
	}
	out := src.Printer(cmd)
	if done, err := out.Raw(raw); done {
		return err
	}
	var s simulate.Staffing
	if err := json.Unmarshal(raw, &s); err != nil {
		return fmt.Errorf("decode the response: %w", err)
	}
	w := &writer{Printer: out}
	if s.Check != nil {
		showConfirmation(w, &s)
	} else {
		showWeek(w, &s)
	}
	showWorkload(w, s.Workload)
	return w.err
}

func goalText(g simulate.Goal) string {
	return fmt.Sprintf("%d%% of conversations within %s", g.Percent, span(g.WithinSeconds))
}

func showWeek(w *writer, s *simulate.Staffing) {
	w.line("Agents that %s needs to assign %s (%s):", s.Team, goalText(s.Goal), s.Zone)
	w.line("")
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
	w.table(strings.Fields("HOUR MON TUE WED THU FRI SAT SUN"), rows)
	if s.Hours[0].Scheduled != nil {
		w.line("In brackets: how many agents are missing from the shifts of the coming week.")
	}
	if slices.ContainsFunc(s.Hours, func(h simulate.StaffingHour) bool { return h.Weeks == 0 }) {
		w.line("?: the history does not cover this hour.")
	}
}

func showConfirmation(w *writer, s *simulate.Staffing) {
	c := s.Check
	day := slices.Index(simulate.Weekdays, c.Day)
	h, name := s.Hours[24*day+c.Hour], time.Weekday((day+1)%7).String()
	w.line("%s at %02d:00 (%s): %.1f conversations on average, over %s.", name, c.Hour, s.Zone, h.Arrivals, cli.Count(h.Weeks, "week"))
	w.line("Erlang's formula needs %s to assign %s.", cli.Count(h.Needed, "agent"), goalText(s.Goal))
	w.line("")
	for _, t := range c.Trials {
		w.line("%d %s the goal on %d of %d %ss (%.1f%% in time overall).", t.Agents, cli.Noun(t.Agents, "meets", "meet"), t.Met, c.Runs, name, t.WithinPercent)
	}
	w.line("")
}

func showWorkload(w *writer, l simulate.Workload) {
	w.line("Assumptions:")
	w.line("- The future is like the %s conversations from %s to %s.", number(l.Conversations), instant(l.From), instant(l.To))
	w.line("- A conversation takes a slot for %s on average (wrap-up: %s), and an agent has %s.", span(l.HandlingSeconds), span(l.WrapUpSeconds), cli.Count(l.Slots, "slot"))
	if l.PatienceSeconds != nil {
		w.line("- Customers give up after %s on average (Erlang A).", span(*l.PatienceSeconds))
	} else {
		w.line("- Customers never give up (Erlang C).")
	}
	w.line("- Agents are available for the whole hour, take any conversation, and work for no other team. Add breaks and absences.")
}
