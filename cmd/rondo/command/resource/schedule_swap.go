package resource

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/httpapi/client"
)

// An agentShift is one agent's shift on one date.
type agentShift struct{ agent, date string }

func swapShiftCommand(o *cli.Options) *cobra.Command {
	var shift string
	cmd := &cobra.Command{Use: "swap SCHEDULE AGENT DATE AGENT DATE", Short: "Swap two agents' shifts on two dates", Args: cobra.ExactArgs(5),
		Long: `Swap two agents' shifts: the second agent works the first date, and the first
agent works the second. Other agents are not affected. The swap is stored as two
exceptions in the schedule; remove them to undo it.`,
		Example: `  rondo schedule swap weekend ana 2027-01-09 ben 2027-01-16
  rondo schedule swap weekend ana 2027-01-09 ben 2027-01-16 --shift late`,
		ValidArgsFunction: completeArgs(o, catalog.Schedule.Plural, catalog.Agent.Plural, "", catalog.Agent.Plural)}
	cmd.Flags().StringVar(&shift, "shift", "", "`SHIFT` to swap; required if the schedule has several")
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		s := shiftSwap{cmd: cmd, o: o, path: catalog.Schedule.Path() + "/" + url.PathEscape(args[0]), shift: shift}
		exceptions, revision, err := s.exceptionsAfterSwap(agentShift{args[1], args[2]}, agentShift{args[3], args[4]})
		if err != nil {
			return err
		}
		show := func(p *cli.Printer, raw []byte) error {
			return showDocOrName(p, raw, func(cli.Doc) error {
				return p.Line("%s replaces %s on %s, and %s replaces %s on %s", args[3], args[1], args[2], args[1], args[3], args[4])
			})
		}
		return sendWrite(cmd, o, show, func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
			return c.Do(ctx, http.MethodPatch, s.path, cli.Doc{"exceptions": exceptions}, raw, append(o.IdempotencyOptions(), client.IfMatch(revision))...)
		})
	}
	return cmd
}

// A shiftSwap holds the schedule and shift of a shift swap.
type shiftSwap struct {
	cmd   *cobra.Command
	o     *cli.Options
	path  string
	shift string
	zone  *time.Location
	from  string // start of the shift, such as 09:00
}

// exceptionsAfterSwap returns the schedule's exceptions after the swap, and the revision they are based
// on.
func (s *shiftSwap) exceptionsAfterSwap(one, other agentShift) (exceptions []any, revision uint64, err error) {
	raw, err := getRaw(s.cmd, s.o, s.path)
	if err != nil {
		return nil, 0, err
	}
	schedule, err := cli.DecodeDoc(raw)
	if err != nil {
		return nil, 0, err
	}
	if err := s.resolveShiftAndZone(schedule); err != nil {
		return nil, 0, err
	}
	revision, err = strconv.ParseUint(cli.FormatValue(schedule["revision"]), 10, 64)
	if err != nil {
		return nil, 0, err
	}
	exceptions = listAt(schedule, "/exceptions")
	for _, part := range []struct {
		agentShift
		instead string
	}{{one, other.agent}, {other, one.agent}} {
		agents, err := s.agentsOnShift(part.agentShift)
		if err != nil {
			return nil, 0, err
		}
		if slices.Contains(agents, part.instead) {
			return nil, 0, cli.UsageErrorf("%s is already on shift %s on %s", part.instead, s.shift, part.date)
		}
		agents[slices.Index(agents, part.agent)] = part.instead
		exceptions = s.setShiftAgents(exceptions, part.date, agents)
	}
	return exceptions, revision, nil
}

// resolveShiftAndZone resolves the shift and the schedule's time zone.
func (s *shiftSwap) resolveShiftAndZone(schedule cli.Doc) (err error) {
	if s.zone, err = hours.LoadZone(cli.FormatValue(schedule["zone"])); err != nil {
		return err
	}
	var names []string
	for _, item := range listAt(schedule, "/shifts") {
		shift, _ := item.(cli.Doc)
		name := cli.FormatValue(shift["name"])
		if names = append(names, name); s.shift == name || s.shift == "" {
			s.from = cli.FormatValue(shift["from"])
		}
	}
	switch {
	case len(names) == 0:
		return cli.UsageErrorf("the schedule has no shifts to swap")
	case s.shift == "" && len(names) > 1:
		return cli.UsageErrorf("--shift is required: use one of %s", strings.Join(names, ", "))
	case s.shift != "" && !slices.Contains(names, s.shift):
		return cli.UsageErrorf("--shift is %q: use one of %s", s.shift, strings.Join(names, ", "))
	}
	s.shift = names[max(0, slices.Index(names, s.shift))]
	return nil
}

// agentsOnShift returns the agents on the shift on d.date. It fails if d.agent is not among them.
func (s *shiftSwap) agentsOnShift(d agentShift) (agents []string, err error) {
	begins, err := time.ParseInLocation(time.DateOnly+" 15:04", d.date+" "+s.from, s.zone)
	if err != nil {
		return nil, cli.UsageErrorf("invalid date %q: use the format 2027-01-09", d.date)
	}
	raw, err := getRaw(s.cmd, s.o, s.path+"/state?at="+url.QueryEscape(begins.UTC().Format(time.RFC3339)))
	if err != nil {
		return nil, err
	}
	state, err := cli.DecodeDoc(raw)
	if err != nil {
		return nil, err
	}
	for _, item := range listAt(state, "/shifts") {
		if on, _ := item.(cli.Doc); cli.FormatValue(on["name"]) == s.shift {
			for _, agent := range slices.Concat(listAt(on, "/agents"), listAt(on, "/suspended")) { // a suspended agent keeps their shifts
				agents = append(agents, cli.FormatValue(agent))
			}
		}
	}
	switch {
	case len(agents) == 0:
		return nil, cli.UsageErrorf("no agent is on shift %s on %s", s.shift, d.date)
	case !slices.Contains(agents, d.agent):
		return nil, cli.UsageErrorf("%s is not on shift %s on %s; the agents on shift are %s", d.agent, s.shift, d.date, strings.Join(agents, ", "))
	}
	return agents, nil
}

// setShiftAgents sets the agents who start the shift on date. It changes the cover that applies then, or adds one.
func (s *shiftSwap) setShiftAgents(exceptions []any, date string, agents []string) []any {
	list := make([]any, 0, len(agents))
	for _, agent := range agents {
		list = append(list, cli.Doc{"agent": agent})
	}
	var applies cli.Doc
	for _, item := range exceptions {
		one, _ := item.(cli.Doc)
		if cli.FormatValue(one["date"]) != date || one["shift"] != s.shift {
			continue
		}
		from, timed := one["from"].(string)
		if to := cli.FormatValue(one["to"]); timed && from <= s.from && (s.from < to || to <= from) || !timed && applies == nil {
			applies = one
		}
	}
	if applies == nil {
		return append(exceptions, cli.Doc{"date": date, "agents": list, "shift": s.shift})
	}
	applies["agents"] = list
	return exceptions
}
