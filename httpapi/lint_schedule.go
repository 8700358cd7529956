package httpapi

import (
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
)

// lintHorizonMs is how far ahead lint looks for uncovered hours. Four weeks distinguishes weekly gaps
// from one-off gaps. It is less than the horizon, even a day after the last extension.
const lintHorizonMs = 28 * 24 * 3600 * 1000

// lintScheduleLookup returns a schedule lookup for lint. It uses the horizons stored in v, because
// those are what the cluster acts on. The function caches its results and is not safe for
// concurrent use.
func lintScheduleLookup(v *store.State) func(store.ScheduleID) (rulelint.Schedule, bool) {
	known := map[store.ScheduleID]rulelint.Schedule{}
	return func(id store.ScheduleID) (rulelint.Schedule, bool) {
		if s, ok := known[id]; ok {
			return s, true
		}
		row, ok := v.Schedules.ByID(id)
		if !ok {
			return rulelint.Schedule{}, false
		}
		known[id] = lintSchedule(v, row)
		return known[id], true
	}
}

func lintSchedule(v *store.State, row store.Schedule) rulelint.Schedule {
	s := rulelint.Schedule{Name: row.Zone, Open: rulelint.Span{FromMs: v.NowMs, ToMs: v.NowMs + lintHorizonMs}}
	if zone, err := hours.Load(row.Zone); err == nil { // an unknown zone becomes a finding
		s.Zone = zone
	}
	if row.Ahead.FromMs > s.Open.FromMs || row.Ahead.UntilMs < s.Open.ToMs {
		s.Open = rulelint.Span{}
	}
	s.Hours = horizonSpans(row.Ahead, 0, s.Open)
	for i, shift := range row.Hours.Shifts {
		on := rulelint.Shift{Name: shift.Name, Hours: horizonSpans(row.Ahead, 1+i, s.Open)}
		for _, agent := range shift.Agents.Expand(v) {
			on.Agents = append(on.Agents, agent.Handle)
		}
		s.Shifts = append(s.Shifts, on)
	}
	return s
}

// horizonSpans returns the spans in which a bit of the horizon is set. window must lie within the
// horizon.
func horizonSpans(ahead store.Horizon, bit int, window rulelint.Span) (list []rulelint.Span) {
	fromMs, on := window.FromMs, ahead.At(window.FromMs)
	until := func(ms int64) {
		if on>>bit&1 == 0 || fromMs >= ms {
			return
		}
		if n := len(list); n > 0 && list[n-1].ToMs == fromMs {
			list[n-1].ToMs = ms
			return
		}
		list = append(list, rulelint.Span{FromMs: fromMs, ToMs: ms})
	}
	for _, turn := range ahead.Flips {
		if turn.AtMs <= window.FromMs || turn.AtMs >= window.ToMs {
			continue
		}
		until(turn.AtMs)
		fromMs, on = turn.AtMs, turn.On
	}
	until(window.ToMs)
	return list
}
