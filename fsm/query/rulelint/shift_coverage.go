package rulelint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A Schedule is a schedule's hours and shifts for some weeks from the state's current time.
type Schedule struct {
	Zone   *time.Location // nil if this node does not know the time zone
	Name   string         // name of the time zone
	Open   Span           // the period covered; empty if unknown
	Hours  []Span         // open periods, in order
	Shifts []Shift
}

// A Shift holds the agents and periods of one shift.
type Shift struct {
	Name   string
	Agents []store.AgentHandle
	Hours  []Span
}

// A Span is a period in Unix milliseconds.
type Span struct{ FromMs, ToMs int64 }

func (r Schedule) hasShift(shift string) bool {
	return slices.ContainsFunc(r.Shifts, func(s Shift) bool { return s.Name == shift })
}

// checkTimeZones finds schedules whose time zone this node does not know. Their hours come from other
// nodes and cannot be checked here.
func checkTimeZones(j *linter) {
	judgeZone := func(pointer string, id store.ScheduleID) {
		if row, ok := j.scheduleOf(id); ok && row.Zone == nil {
			j.addError(UnknownZone, pointer, "schedule %q uses time zone %q, which this node does not know: use an IANA time zone such as Europe/Berlin", id, row.Name)
		}
	}
	judgeZone("/on/schedule", j.body.On.Schedule)
	j.eachStep(func(s store.Step, at stepLocation) {
		switch {
		case s.Assign != nil:
			judgeZone(at.pointer+"/assign/on_shift", s.Assign.Schedule)
		case s.Wait != nil:
			judgeZone(at.pointer+"/wait/schedule", s.Wait.Schedule)
		}
	})
	j.eachCondition(func(c *store.Condition, pointer string) {
		eachComparison(c, pointer, func(c *store.Condition, pointer string) {
			if resource, _, _ := cutField(c.Field); resource == "schedule" {
				judgeZone(pointer+"/of", store.ScheduleID(c.Of))
			}
		})
	})
}

// checkShiftCoverage finds hours in which a step that assigns by shift has no agent on shift. Conversations
// then wait for the next shift. That may be intended, so it is a warning.
func checkShiftCoverage(rule *linter) {
	j := assigneeChecker{rule}
	j.eachStep(func(s store.Step, at stepLocation) {
		if s.Assign == nil || s.Assign.Schedule == "" || s.Assign.Team == "" {
			return
		}
		row, ok := j.scheduleOf(s.Assign.Schedule)
		if !ok || row.Zone == nil || row.Open == (Span{}) {
			return
		}
		covered, all := j.coveredPeriods(at, *s.Assign, row.Open)
		if all {
			return
		}
		if len(covered) == 0 {
			j.addError(NobodyOnShift, at.pointer+"/assign/on_shift", "no eligible member of team %q is on a shift of schedule %q in the coming weeks: add members to its shifts, or choose another schedule", s.Assign.Team, s.Assign.Schedule)
			return
		}
		if gaps := dropTruncatedGaps(subtractSpans(j.reachablePeriods(at, row.Open), covered), row.Open); len(gaps) > 0 {
			j.addWarning(NoCover, at.pointer+"/assign/on_shift", "%s no agent is eligible for %s: extend a shift of schedule %q, or add otherwise steps for those hours", describeGaps(gaps, row), j.ruleName(), s.Assign.Schedule)
		}
	})
}

// ruleName returns the rule's display name.
func (j assigneeChecker) ruleName() string {
	if row, ok := j.state.Rules.ByID(j.id); ok && row.Name != "" {
		return row.Name
	}
	return string(j.id)
}

// reachablePeriods returns the periods in which a conversation can reach a step, as far as the rule
// restricts them.
func (j assigneeChecker) reachablePeriods(at stepLocation, all Span) []Span {
	for _, c := range at.knownTrue {
		row, ok := j.scheduleOf(store.ScheduleID(c.Of))
		if c.Field != fieldOpen || c.Op != store.OpIs || !ok || row.Open == (Span{}) {
			continue
		}
		if c.Value == yes {
			return subtractSpans(row.Hours, []Span{{row.Open.FromMs, all.FromMs}, {all.ToMs, row.Open.ToMs}})
		}
		return subtractSpans([]Span{all}, row.Hours)
	}
	return []Span{all}
}

// coveredPeriods returns the periods in which an eligible agent is on shift for step. all is true if
// schedules impose no gaps.
func (j assigneeChecker) coveredPeriods(at stepLocation, step store.AssignStep, window Span) (list []Span, all bool) {
	if step.Team == "" || step.Schedule == "" {
		return nil, !step.Nobody
	}
	row, ok := j.scheduleOf(step.Schedule)
	if !ok || row.Zone == nil || row.Open != window {
		return nil, true // reported elsewhere, or cannot be checked
	}
	team, _ := j.state.Teams.ByID(step.Team)
	inbox := j.inboxAt(at)
	for _, shift := range row.Shifts {
		if slices.ContainsFunc(shift.Agents, func(agent store.AgentHandle) bool {
			_, member := j.state.Members.Lookup(team.Handle, agent)
			return member && j.mayTake(at, step, inbox, agent)
		}) {
			list = append(list, shift.Hours...)
		}
	}
	for _, next := range step.Otherwise {
		if next.Assign == nil {
			continue
		}
		more, always := j.coveredPeriods(at, *next.Assign, window)
		if always {
			return nil, true
		}
		list = append(list, more...)
	}
	return list, false
}

// subtractSpans subtracts others from spans, which must be sorted.
func subtractSpans(spans, others []Span) (rest []Span) {
	others = slices.SortedFunc(slices.Values(others), func(a, b Span) int { return cmp.Compare(a.FromMs, b.FromMs) })
	for _, s := range spans {
		for _, o := range others {
			if o.ToMs <= o.FromMs || o.ToMs <= s.FromMs || o.FromMs >= s.ToMs {
				continue
			}
			if o.FromMs > s.FromMs {
				rest = append(rest, Span{s.FromMs, o.FromMs})
			}
			s.FromMs = o.ToMs
		}
		if s.FromMs < s.ToMs {
			rest = append(rest, s)
		}
	}
	return rest
}

// dropTruncatedGaps drops gaps that the window cuts off, if other gaps remain. Such gaps recur within the
// window.
func dropTruncatedGaps(gaps []Span, window Span) []Span {
	list := slices.DeleteFunc(slices.Clone(gaps), func(g Span) bool { return g.FromMs == window.FromMs || g.ToMs == window.ToMs })
	if len(list) == 0 {
		return gaps
	}
	return list
}

// describeGaps describes the first few gaps: weekly ones by weekday, others by date.
func describeGaps(gaps []Span, row Schedule) string {
	const enough = 4
	const weeks = 2 // occurrences after which a gap counts as weekly
	seen := map[string]int{}
	var parts []string
	for _, g := range gaps {
		seen[describeGap(g, row, weekly)]++
	}
	for _, g := range gaps {
		description := describeGap(g, row, weekly)
		if seen[description] < weeks {
			description = describeGap(g, row, dated)
		}
		if !slices.Contains(parts, description) {
			parts = append(parts, description)
		}
	}
	if len(parts) > enough {
		parts = append(parts[:enough], fmt.Sprintf("%d more times", len(parts)-enough))
	}
	return strings.Join(parts, ", ") + " (" + row.Name + ")"
}

// Layouts for the day of a gap.
const (
	weekly = "Monday"
	dated  = "Monday, January 2"
)

func describeGap(g Span, row Schedule, layout string) string {
	from, to := time.UnixMilli(g.FromMs).In(row.Zone), time.UnixMilli(g.ToMs).In(row.Zone)
	end := to.Format("15:04")
	switch {
	case from.YearDay() == to.YearDay() && from.Year() == to.Year():
	case end == "00:00" && to.Sub(from) <= 25*time.Hour:
		end = "24:00"
	default:
		end = to.Format(layout) + " " + end
	}
	return from.Format(layout) + " " + from.Format("15:04") + " to " + end
}
