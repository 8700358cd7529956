package simulate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/check/replay"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
)

// historyFromLog reads the log. For a call log, it fits the assumptions that no flag sets.
func (s *historySource) historyFromLog(cmd *cobra.Command, withinSeconds int64) (*simulate.History, error) {
	log, err := s.readLog()
	if err != nil {
		return nil, cli.UsageErrorf("%s: %w", s.log, err)
	}
	if log, err = limitLogToPeriod(log, s.since, s.until); err != nil {
		return nil, err
	}
	if fixed := cmd.Flags().Changed("wrap-up"); log.Calls && (!fixed || s.gap == 0) {
		wrapUps, gaps := simulate.WrapUpsMs, simulate.GapsMs
		if fixed {
			wrapUps = []int64{s.wrapUp.Milliseconds()}
		}
		if s.gap != 0 {
			gaps = []int64{s.gap.Milliseconds()}
		}
		meter := newProgressMeter(cmd.ErrOrStderr(), "Fitting")
		fit, err := log.FitModel(cmd.Context(), wrapUps, gaps, withinSeconds*1000, func(done float64) error { meter.show(done); return nil })
		if meter.clear(); err != nil {
			return nil, eventLogError(cmd, err)
		}
		s.wrapUp, s.gap = time.Duration(fit.WrapUpMs)*time.Millisecond, time.Duration(fit.GapMs)*time.Millisecond
		fmt.Fprintf(cmd.ErrOrStderr(), "Fitted to the first week, up to 10,000 calls: --wrap-up %s --absence-gap %s. A day's share in time is off by %.1f points on average.\n", s.wrapUp, s.gap, fit.Error)
	}
	h, err := log.History(s.gap.Milliseconds())
	if err != nil {
		return nil, eventLogError(cmd, err)
	}
	return h, nil
}

func eventLogError(cmd *cobra.Command, err error) error {
	if cmd.Context().Err() != nil {
		return errCancelled
	}
	return &cli.UsageError{Err: err}
}

// limitLogToPeriod returns a part of a log. Ages count back from its last arrival.
func limitLogToPeriod(log *simulate.ExternalLog, since, until string) (*simulate.ExternalLog, error) {
	bounds := [2]int64{math.MinInt64, math.MaxInt64}
	for i, text := range []string{since, until} {
		if text == "" {
			continue
		}
		at, err := filter.ParseTime(text, time.UnixMilli(log.Cases[len(log.Cases)-1].ArrivedMs))
		if err != nil {
			return nil, cli.UsageErrorf("%s: %w", []string{"--since", "--until"}[i], err)
		}
		bounds[i] = at.UnixMilli()
	}
	return log.Between(bounds[0], bounds[1]), nil
}

// readLog reads a call log if the file has its columns, and otherwise an event log.
func (o eventLogOptions) readLog() (*simulate.ExternalLog, error) {
	f, err := os.Open(o.log)
	if err != nil {
		return nil, fmt.Errorf("open the log: %w", errors.Unwrap(err))
	}
	defer f.Close()
	zone := time.UTC
	if o.zone != "" {
		if zone, err = hours.LoadZone(o.zone); err != nil {
			return nil, fmt.Errorf("--zone: %w", err)
		}
		o.format.Zone = zone
	}
	if rows, err := (sheet.Options{Encoding: o.format.Encoding, Sheet: o.format.Sheet}).Open(f, callColumns); err == nil {
		return readCallLog(rows, zone)
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("read the log again: %w", err)
	}
	events, err := replay.ReadLog(f, o.format)
	if err != nil {
		return nil, fmt.Errorf("%w\n(A call log needs the columns arrived, wait_seconds, handle_seconds and agent instead.)", err)
	}
	if _, err := events.CheckActivities(o.format); err != nil {
		return nil, err
	}
	return eventsToTickets(events)
}

// eventsToTickets converts an event log with the plan of `rondo replay`, so that both commands agree.
func eventsToTickets(events *replay.Log) (*simulate.ExternalLog, error) {
	const prefix = "x"
	plan, err := replay.NewPlan(events, prefix)
	if err != nil {
		return nil, err
	}
	log := &simulate.ExternalLog{}
	agents, cases := map[string]string{}, map[string]int{}
	for _, a := range plan.Agents {
		agents[a.Name] = strings.TrimPrefix(a.ID, prefix+"-")
		log.Agents = append(log.Agents, simulate.LogAgent{ID: agents[a.Name], Name: a.Name})
	}
	for i, t := range plan.Tickets {
		cases[t.Case] = i
		log.Cases = append(log.Cases, simulate.LoggedCase{ID: strings.TrimPrefix(t.ID, prefix+"-"), Attributes: t.Attributes})
	}
	for _, step := range plan.Steps {
		switch ms := step.At.UnixMilli(); step.Kind {
		case replay.Available:
			log.Agents[step.SubjectIndex].Present = append(log.Agents[step.SubjectIndex].Present, simulate.Span{FromMs: ms})
		case replay.Unavailable:
			present := log.Agents[step.SubjectIndex].Present
			present[len(present)-1].ToMs = ms
		case replay.Arrive:
			log.Cases[step.SubjectIndex].ArrivedMs = ms
		case replay.Close:
			log.Cases[step.SubjectIndex].ClosedMs = ms
		}
	}
	for _, e := range events.Events {
		if c := &log.Cases[cases[e.Case]]; e.Activity == events.Format.Taken && c.TakenMs == 0 && e.Resource != "" {
			c.TakenMs, c.Agent = e.At.UnixMilli(), agents[e.Resource]
		}
	}
	return log, nil
}

var callColumns = []sheet.Column{{Name: "arrived"}, {Name: "wait_seconds"}, {Name: "handle_seconds"}, {Name: "agent"}, {Name: "priority", Optional: true}}

// readCallLog reads a log with one row per call. A call without an agent was abandoned after its wait.
func readCallLog(rows *sheet.Reader, zone *time.Location) (*simulate.ExternalLog, error) {
	log, ids := &simulate.ExternalLog{Calls: true}, map[string]string{}
	for {
		row, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		cell := func(column int) string {
			if rows.ColumnIndexes[column] < 0 {
				return ""
			}
			return strings.TrimSpace(row.Cells[rows.ColumnIndexes[column]])
		}
		c, err := parseCallRow(cell, zone)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", row.Line, err)
		}
		if name := c.Agent; name != "" && ids[name] == "" {
			ids[name] = agentID(name, len(ids))
			log.Agents = append(log.Agents, simulate.LogAgent{ID: ids[name], Name: name})
		}
		c.ID, c.Agent = "line-"+strconv.Itoa(row.Line), ids[c.Agent]
		if log.Cases = append(log.Cases, c); len(log.Cases) > replay.EventsMax || len(log.Agents) > replay.AgentsMax {
			return nil, fmt.Errorf("line %d: the log has more than %d calls or %d agents: split it", row.Line, replay.EventsMax, replay.AgentsMax)
		}
	}
	if len(log.Cases) == 0 {
		return nil, errors.New("the log has a header but no calls")
	}
	slices.SortStableFunc(log.Cases, func(a, b simulate.LoggedCase) int { return cmp.Compare(a.ArrivedMs, b.ArrivedMs) })
	return log, nil
}

// agentID returns the name if it is a valid id, so that a draft can refer to it.
func agentID(name string, n int) string {
	if (fsm.DeleteAgent{ID: store.AgentID(name)}).Validate() == nil {
		return name
	}
	return "agent." + strconv.Itoa(n+1)
}

func parseCallRow(cell func(column int) string, zone *time.Location) (c simulate.LoggedCase, err error) {
	arrived, err := time.Parse(time.RFC3339, cell(0))
	if err != nil {
		arrived, err = time.ParseInLocation(time.DateTime, strings.Replace(cell(0), "T", " ", 1), zone)
	}
	if err != nil {
		return c, fmt.Errorf("arrived is %q: use the form 2026-03-14T09:20:00", cell(0))
	}
	if year := arrived.Year(); year <= 1970 || year >= 2100 {
		return c, fmt.Errorf("arrived is %q: use a year from 1971 to 2099", cell(0))
	}
	if cell(3) != "" && cell(2) == "" {
		return c, errors.New("handle_seconds is empty, but the call has an agent: state how long it lasted")
	}
	var numbers [5]float64
	for column, limit := range []float64{1: 24 * 3600, 2: 24 * 3600, 4: store.MaxPriority} {
		if limit == 0 {
			continue
		}
		if numbers[column], err = strconv.ParseFloat(cmp.Or(cell(column), "0"), 64); err != nil || !(numbers[column] >= 0 && numbers[column] <= limit) {
			return c, fmt.Errorf("%s is %q: use a number from 0 to %.0f", callColumns[column].Name, cell(column), limit)
		}
	}
	c = simulate.LoggedCase{ArrivedMs: arrived.UnixMilli(), Priority: uint8(numbers[4]), Agent: cell(3)}
	if c.ClosedMs = c.ArrivedMs + int64(1000*numbers[1]); c.Agent != "" {
		c.TakenMs, c.ClosedMs = c.ClosedMs, c.ClosedMs+int64(1000*numbers[2])
	}
	return c, nil
}
