package teams

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

const (
	maxTransitions = 10

	// lookAheadMs limits the search for transitions. It is long enough for a schedule that opens
	// once a year.
	lookAheadMs = 400 * 24 * 3600 * 1000
)

// A scheduleStateView is the state of a schedule at a point in time.
type scheduleStateView struct {
	Schedule    store.ScheduleID `json:"schedule"`    // The schedule's id.
	At          render.Timestamp `json:"at"`          // The point in time.
	Open        bool             `json:"open"`        // Whether the schedule is open at that time.
	Shifts      []OnShiftView    `json:"shifts"`      // The shifts that are active at that time.
	NextChange  render.Timestamp `json:"next_change"` // The time of the next transition; null if there is none within 400 days.
	Transitions []transitionView `json:"transitions"` // Up to ten next transitions.
}

// An OnShiftView is an active shift.
type OnShiftView struct {
	Name   string          `json:"name"`
	Agents []store.AgentID `json:"agents"` // The ids of the agents who work the shift, with groups expanded.

	Suspended []store.AgentID `json:"suspended,omitempty"` // The ids of the agents who would work it if they were not suspended.
}

// A transitionView is a change in a schedule's state.
type transitionView struct {
	At     render.Timestamp `json:"at"`     // When the change happens.
	Open   bool             `json:"open"`   // Whether the schedule is open afterwards.
	Shifts []string         `json:"shifts"` // The shifts that are active afterwards.

	People []OnShiftView `json:"people"` // The agents on each of those shifts.
}

// scheduleCovering returns row with a horizon that covers ms. It keeps the stored horizon if that
// does.
func scheduleCovering(row store.Schedule, ms int64) (store.Schedule, error) {
	if row.Horizon.FromMs <= ms && ms < row.Horizon.UntilMs {
		return row, nil
	}
	zone, err := hours.LoadZone(row.Zone)
	if err != nil {
		return row, fmt.Errorf("evaluate schedule: %w", err)
	}
	row.Horizon = horizon.Expand(zone, row.Hours, ms)
	return row, nil
}

func getScheduleState(a *rest.API, c *rest.Request) (rest.Response, error) {
	requested, err := parseAtParameter(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, row, err := scheduleFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	if requested == 0 {
		requested = v.NowMs
	}
	on, turns, err := transitionsFrom(row, requested)
	if err != nil {
		return rest.Response{}, err
	}
	view := scheduleStateView{Schedule: row.ID, At: render.FormatTimestamp(requested), Open: on&1 == 1, Shifts: []OnShiftView{}, Transitions: []transitionView{}}
	people, err := scheduleCovering(row, requested)
	if err != nil {
		return rest.Response{}, err
	}
	for shift := range people.ActiveShifts(requested) {
		view.Shifts = append(view.Shifts, viewOnShift(v, shift.Name, shift.Agents))
	}
	for _, t := range turns[:min(maxTransitions, len(turns))] {
		item := transitionView{At: render.FormatTimestamp(t.AtMs), Open: t.On&1 == 1, Shifts: []string{}, People: []OnShiftView{}}
		for i, shift := range row.Hours.Shifts {
			if t.On>>(1+i)&1 == 1 {
				item.Shifts = append(item.Shifts, shift.Name)
			}
		}
		if t.AtMs >= people.Horizon.UntilMs {
			if people, err = scheduleCovering(row, t.AtMs); err != nil {
				return rest.Response{}, err
			}
		}
		for shift := range people.ActiveShifts(t.AtMs) {
			item.People = append(item.People, viewOnShift(v, shift.Name, shift.Agents))
		}
		view.Transitions = append(view.Transitions, item)
	}
	if len(turns) > 0 {
		view.NextChange = render.FormatTimestamp(turns[0].AtMs)
	}
	return rest.OKResponse(v, view)
}

// parseAtParameter parses the at parameter. It returns 0 for now.
func parseAtParameter(c *rest.Request) (ms int64, err error) {
	text, given := c.Query["at"]
	if !given {
		return 0, nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.Year() < 1990 || at.Year() >= 2100 {
		return 0, rest.ValidationProblem(strictjson.QueryError("at", "format", fmt.Sprintf("%q is not an RFC 3339 timestamp from 1990 to 2099, such as 2026-11-21T09:14:02Z", strictjson.TruncateInput(text))))
	}
	return at.UnixMilli(), nil
}

// transitionsFrom returns the state at ms and the next transitions. It uses the stored horizon as far
// as that reaches, because the cluster acts on it, and computes the rest from the current
// definition.
func transitionsFrom(row store.Schedule, ms int64) (on uint32, turns []store.ScheduleTransition, err error) {
	zone, err := hours.LoadZone(row.Zone)
	if err != nil {
		return 0, nil, fmt.Errorf("evaluate schedule: %w", err)
	}
	from := ms
	var last uint32
	if row.Horizon.FromMs <= ms && ms < row.Horizon.UntilMs {
		on, from = row.Horizon.StateAt(ms), row.Horizon.UntilMs
		for _, t := range row.Horizon.Transitions {
			if t.AtMs > ms {
				turns = append(turns, t)
			}
		}
		last = row.Horizon.StateAt(from)
	} else {
		on = horizon.Expand(zone, row.Hours, ms).On
		last = on
	}
	for until := from; len(turns) < maxTransitions && until < ms+lookAheadMs; from = until {
		ahead := horizon.Expand(zone, row.Hours, from)
		until = ahead.UntilMs
		if ahead.On != last { // a transition exactly at the boundary
			turns = append(turns, store.ScheduleTransition{AtMs: from, On: ahead.On})
		}
		turns = append(turns, ahead.Transitions...)
		last = ahead.StateAt(until)
	}
	return on, turns, nil
}

func viewOnShift(v *store.State, name string, roster store.Roster) OnShiftView {
	view := OnShiftView{Name: name, Agents: []store.AgentID{}}
	for _, id := range rosterAgentIDs(v, roster) {
		if agent, _ := v.Agents.ByID(id); agent.Suspended {
			view.Suspended = append(view.Suspended, id)
		} else {
			view.Agents = append(view.Agents, id)
		}
	}
	return view
}

// rosterAgentIDs expands a roster to sorted agent ids.
func rosterAgentIDs(v *store.State, roster store.Roster) []store.AgentID {
	list := []store.AgentID{}
	add := func(h store.AgentHandle) {
		if agent, ok := v.Agents.Get(h); ok && !agent.Removed {
			list = append(list, agent.ID)
		}
	}
	for _, p := range roster {
		add(p.Agent)
		group, _ := v.Groups.Get(p.Group)
		for _, h := range group.Members {
			add(h)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}
