package resource

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/hours"
)

const (
	weekDays = 7

	// maxStateRequests limits the state requests for one week. Each response contains only a few
	// transitions; a week with more is drawn partially.
	maxStateRequests = 64

	slotMinutes = 30
	slots       = hours.DayMinutes / slotMinutes
	nameColumn  = 10
)

// A scheduleWeek is a schedule's state for seven days from the start of today, in the schedule's time
// zone.
type scheduleWeek struct {
	zone   *time.Location
	note   string // caveat to print above the chart
	from   time.Time
	until  time.Time // the state after this time is unknown
	spans  map[string][]timeSpan
	shifts []string // in the schedule's order
}

// A timeSpan is a time interval and, for a shift, the agents who work it.
type timeSpan struct {
	from, to time.Time
	agents   string
}

// An activeShift is an active shift with its agents, or openKey.
type activeShift struct{ name, agents string }

// openKey is the key of the office hours in week.spans. It is not a valid shift name.
const openKey = ""

// fetchScheduleWeek fetches the coming week. The node computes the transitions, because its time zone data
// is authoritative and may differ from the CLI's.
func fetchScheduleWeek(cmd *cobra.Command, o *cli.Options, path string, schedule cli.Doc) (scheduleWeek, error) {
	w := scheduleWeek{spans: map[string][]timeSpan{}, zone: time.UTC}
	zone, err := hours.LoadZone(cli.FormatValue(schedule["zone"]))
	if err == nil {
		w.zone = zone
	} else {
		w.note = "times are in UTC because this binary does not know the schedule's time zone"
	}
	for _, item := range listAt(schedule, "/shifts") {
		shift, _ := item.(cli.Doc)
		w.shifts = append(w.shifts, cli.FormatValue(shift["name"]))
	}
	now, err := fetchScheduleState(cmd, o, path, time.Time{})
	if err != nil {
		return w, err
	}
	year, month, day := now.at.In(w.zone).Date()
	w.from = time.Date(year, month, day, 0, 0, 0, 0, w.zone)
	w.until = time.Date(year, month, day+weekDays, 0, 0, 0, 0, w.zone)
	end := w.until
	for at, scanned := w.from, 0; at.Before(end); scanned++ {
		if scanned == maxStateRequests {
			w.until = at
			w.note = "too many transitions to show the whole week"
			break
		}
		state, err := fetchScheduleState(cmd, o, path, at)
		if err != nil {
			return w, err
		}
		at = w.addState(state, end)
	}
	return w, nil
}

// addState adds a state response to w and returns the time to query next.
func (w *scheduleWeek) addState(s scheduleState, end time.Time) time.Time {
	at, on := s.at, s.active
	for _, t := range s.transitions {
		if !t.at.Before(end) {
			break
		}
		w.addSpans(on, at, t.at)
		at, on = t.at, t.active
	}
	if len(s.transitions) > 0 && s.transitions[len(s.transitions)-1].at.Before(end) && at.After(s.at) {
		return at // the next response repeats the state from the last transition
	}
	w.addSpans(on, at, end)
	return end
}

func (w *scheduleWeek) addSpans(on []activeShift, from, to time.Time) {
	for _, shift := range on {
		list := w.spans[shift.name]
		if n := len(list); n > 0 && list[n-1].to.Equal(from) && list[n-1].agents == shift.agents {
			list[n-1].to = to
			continue
		}
		w.spans[shift.name] = append(list, timeSpan{from, to, shift.agents})
	}
}

// draw writes one line per day for the office hours and one for each shift and its agents.
func (w *scheduleWeek) draw(b *strings.Builder) {
	if w.note != "" {
		b.WriteString(w.note + "\n")
	}
	const step = 3
	fmt.Fprintf(b, "%-*s ", nameColumn, "")
	for hour := 0; hour < 24; hour += step {
		fmt.Fprintf(b, "%-*s", step*60/slotMinutes, fmt.Sprintf("%02d", hour))
	}
	b.WriteString("24\n")
	for day := range weekDays {
		midnight := time.Date(w.from.Year(), w.from.Month(), w.from.Day()+day, 0, 0, 0, 0, w.zone)
		next := time.Date(w.from.Year(), w.from.Month(), w.from.Day()+day+1, 0, 0, 0, 0, w.zone)
		if midnight.Before(w.until) {
			w.drawDay(b, midnight, next)
		}
	}
}

func (w *scheduleWeek) drawDay(b *strings.Builder, midnight, next time.Time) {
	row := func(name string, list []timeSpan, message string) {
		fmt.Fprintf(b, "%-*s %s  %s\n", nameColumn, name, drawDayBar(list, midnight, next), message)
	}
	open, message := clipSpans(w.spans[openKey], midnight, next), "closed"
	if len(open) > 0 {
		message = "open " + formatSpans(open, next)
	}
	row(midnight.Format("Mon Jan 02"), open, message)
	for _, shift := range w.shifts {
		for _, on := range clipSpans(w.spans[shift], midnight, next) {
			row("", []timeSpan{on}, shift+" "+formatSpans([]timeSpan{on}, next)+": "+on.agents)
		}
	}
}

// clipSpans clips spans to the interval from from to to.
func clipSpans(list []timeSpan, from, to time.Time) (day []timeSpan) {
	for _, s := range list {
		if s.from.Before(from) {
			s.from = from
		}
		if s.to.After(to) {
			s.to = to
		}
		if s.from.Before(s.to) {
			day = append(day, s)
		}
	}
	return day
}

// drawDayBar draws a day in local time, marking each half hour that overlaps a span.
func drawDayBar(list []timeSpan, midnight, next time.Time) string {
	marks := slices.Repeat([]byte{'.'}, slots)
	for _, s := range list {
		first, behind := minuteOfDay(s.from.In(midnight.Location()))/slotMinutes, slots
		if s.to.Before(next) {
			behind = (minuteOfDay(s.to.In(midnight.Location())) + slotMinutes - 1) / slotMinutes
		}
		for i := first; i < behind; i++ {
			marks[i] = '#'
		}
	}
	return string(marks)
}

func minuteOfDay(t time.Time) int { return t.Hour()*60 + t.Minute() }

// formatSpans formats a day's spans: 09:00-12:00, 13:00-24:00.
func formatSpans(list []timeSpan, next time.Time) string {
	texts := make([]string, 0, len(list))
	for _, s := range list {
		to := s.to.In(next.Location()).Format("15:04")
		if s.to.Equal(next) {
			to = "24:00"
		}
		texts = append(texts, s.from.In(next.Location()).Format("15:04")+"-"+to)
	}
	return strings.Join(texts, ", ")
}

// A scheduleState is a schedule's state at one time, with the transitions that follow.
type scheduleState struct {
	at          time.Time
	active      []activeShift // active shifts, plus openKey if the schedule is open
	transitions []scheduleTransition
}

type scheduleTransition struct {
	at     time.Time
	active []activeShift
}

// fetchScheduleState fetches the schedule's state at the given time, or now if at is zero.
func fetchScheduleState(cmd *cobra.Command, o *cli.Options, path string, at time.Time) (state scheduleState, err error) {
	path += "/state"
	if !at.IsZero() {
		path += "?" + url.Values{"at": {at.UTC().Format(time.RFC3339Nano)}}.Encode()
	}
	raw, err := getRaw(cmd, o, path)
	if err != nil {
		return state, err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return state, err
	}
	if state.at, err = parseTimestampField(doc, "at"); err != nil {
		return state, err
	}
	state.active = activeShiftsAt(doc, "/shifts")
	for _, item := range listAt(doc, "/transitions") {
		turn, _ := item.(cli.Doc)
		timestamp, err := parseTimestampField(turn, "at")
		if err != nil {
			return state, err
		}
		state.transitions = append(state.transitions, scheduleTransition{timestamp, activeShiftsAt(turn, "/people")})
	}
	return state, nil
}

// activeShiftsAt returns the state in doc, whose active shifts are at pointer.
func activeShiftsAt(doc cli.Doc, pointer string) (on []activeShift) {
	if doc["open"] == true {
		on = append(on, activeShift{name: openKey})
	}
	for _, item := range listAt(doc, pointer) {
		shift, _ := item.(cli.Doc)
		var agents []string
		for _, agent := range listAt(shift, "/agents") {
			agents = append(agents, cli.FormatValue(agent))
		}
		on = append(on, activeShift{cli.FormatValue(shift["name"]), cmp.Or(strings.Join(agents, ", "), "nobody")})
	}
	return on
}

func parseTimestampField(doc cli.Doc, name string) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, cli.FormatValue(doc[name]))
	if err != nil {
		return at, fmt.Errorf("read the state of a %s: %w", catalog.Schedule.Name, err)
	}
	return at, nil
}
