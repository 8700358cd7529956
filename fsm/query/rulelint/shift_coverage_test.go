package rulelint

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

type schedules map[store.ScheduleID]Schedule

func (s schedules) get(id store.ScheduleID) (Schedule, bool) {
	row, ok := s[id]
	return row, ok
}

// window is four weeks from a Saturday morning.
var window = Span{start.UnixMilli(), start.AddDate(0, 0, 28).UnixMilli()}

func schedule(shifts ...Shift) Schedule {
	return Schedule{Zone: time.UTC, Name: "UTC", Open: window, Hours: []Span{window}, Shifts: shifts}
}

func shift(name string, hours ...Span) Shift { return Shift{Name: name, Hours: hours} }

// weeklySpans returns the span between two hours of the week, for each week. Hour 0 is Monday 00:00.
func weeklySpans(from, to int) (list []Span) {
	monday := time.Date(2026, 11, 16, 0, 0, 0, 0, time.UTC)
	for range 6 {
		s := Span{max(window.FromMs, monday.Add(time.Duration(from)*time.Hour).UnixMilli()), min(window.ToMs, monday.Add(time.Duration(to)*time.Hour).UnixMilli())}
		if s.FromMs < s.ToMs {
			list = append(list, s)
		}
		monday = monday.AddDate(0, 0, 7)
	}
	return list
}

const sunday = 6 * 24

func (l *fixture) shiftWithAgents(s Shift, ids ...store.AgentID) Shift {
	for _, id := range ids {
		row, ok := l.state.Agents.ByID(id)
		if !ok {
			l.t.Fatalf("there is no agent %s", id)
		}
		s.Agents = append(s.Agents, row.Handle)
	}
	return s
}

const byShift = `{"assign":{"team":"sales","on_shift":"office"}}`

// findingDetail expects exactly one finding, with the given code, and returns its detail.
func (l *fixture) findingDetail(code Code, text string) string {
	l.t.Helper()
	found := CheckRule(l.state, "vip", parseBody(l.t, text), l.env)
	if len(found) != 1 || found[0].Code != code {
		l.t.Fatalf("found %+v, not one %s", found, code)
	}
	return found[0].Detail
}

func (l *fixture) wantDetail(code Code, text, want string) {
	l.t.Helper()
	if got := l.findingDetail(code, text); !strings.HasPrefix(got, want) {
		l.t.Errorf("%q does not begin with %q", got, want)
	}
}

func TestHoursWithoutCover(t *testing.T) {
	l := newFixture(t)
	l.apply(fsm.PutInbox{ID: "mail", Name: "Mail", Assignment: fsm.InboxAssignment{Mode: "manual", Team: "sales"}}) // no takeover
	l.draft("vip", onOpenedRule(byShift))
	put := func(shifts ...Shift) { l.env.Schedule = schedules{"office": schedule(shifts...)}.get }

	put(l.shiftWithAgents(shift("week", weeklySpans(0, sunday+2)...), "ana"), l.shiftWithAgents(shift("sunday", weeklySpans(sunday+6, 7*24)...), "ben"))
	l.wantDetail(NoCover, onOpenedRule(byShift), "Sunday 02:00 to 06:00 (UTC) no agent is eligible for VIP: ")

	// An agent who is not in the team, or is not eligible, provides no coverage.
	put(l.shiftWithAgents(shift("week", window), "cleo"), l.shiftWithAgents(shift("noon", weeklySpans(12, 14)...), "ana"))
	l.wantDetail(NoCover, onOpenedRule(byShift), "Monday 14:00 to Monday 12:00 (UTC)")
	put(l.shiftWithAgents(shift("all", window), "ben"))
	l.wantFindings(onOpenedRule(byShift))
	l.wantFindings(onOpenedRule(strings.Replace(byShift, `"on_shift"`, `"requires":{"language":"de"},"on_shift"`, 1)), "error nobody_on_shift /steps/0/assign/on_shift")
	put(l.shiftWithAgents(shift("all", window), "cleo"))
	l.wantFindings(onOpenedRule(byShift), "error nobody_on_shift /steps/0/assign/on_shift")

	// A day off is reported by its date.
	off := time.Date(2026, 12, 8, 0, 0, 0, 0, time.UTC)
	put(l.shiftWithAgents(shift("all", Span{window.FromMs, off.UnixMilli()}, Span{off.AddDate(0, 0, 1).UnixMilli(), window.ToMs}), "ana"))
	l.wantDetail(NoCover, onOpenedRule(byShift), "Tuesday, December 8 00:00 to 24:00 (UTC)")
}

// Coverage takes account of "otherwise" steps, and of hours in which no conversation arrives.
func TestCoverageCountsOtherwiseSteps(t *testing.T) {
	l := newFixture(t)
	office := schedule(l.shiftWithAgents(shift("day", weeklySpans(8, 18)...), "ana"))
	night := schedule(l.shiftWithAgents(shift("night", weeklySpans(18, 7*24)...), "ben"), l.shiftWithAgents(shift("early", weeklySpans(0, 8)...), "ben"))
	office.Hours = weeklySpans(9, 17)
	l.env.Schedule = schedules{"office": office, "night": night}.get
	with := func(otherwise string) string {
		return onOpenedRule(`{"assign":{"team":"sales","on_shift":"office","within_seconds":5,"otherwise":[` + otherwise + `]}}`)
	}
	const gap = "warning no_cover /steps/0/assign/on_shift"
	l.wantFindings(onOpenedRule(byShift), gap)
	l.wantFindings(with(`{"assign":{"nobody":true}}`), gap)
	l.wantFindings(with(`{"assign":{"team":"sales"}}`))
	l.wantFindings(with(`{"assign":{"agent":"ana"}}`))
	l.wantFindings(with(`{"assign":{"team":"sales","on_shift":"night"}}`), "warning no_cover /steps/0/assign/otherwise/0/assign/on_shift")

	asked := func(value string) string {
		return `{"on":{"on":"conversation_opened"},"when":{"field":"schedule.open","of":"office","op":"is","value":"` + value + `"},"steps":[` + byShift + `]}`
	}
	l.wantFindings(asked("true"))
	l.wantFindings(asked("false"), gap)
}

func TestUnknownZone(t *testing.T) {
	l := newFixture(t)
	l.env.Schedule = schedules{"moon": {Name: "Moon/Tycho"}}.get
	l.wantFindings(`{"on":{"on":"schedule_opened","schedule":"moon"},"steps":[{"close":{}}]}`, "error unknown_zone /on/schedule")
	l.wantFindings(onOpenedRule(`{"wait":{"schedule":"moon"}},{"assign":{"team":"sales","on_shift":"moon"}}`),
		"error unknown_zone /steps/0/wait/schedule", "error unknown_zone /steps/1/assign/on_shift")
	l.wantFindings(ruleWithCondition(`{"field":"schedule.open","of":"moon","op":"is","value":"true"}`), "error unknown_zone /when/of")
}
