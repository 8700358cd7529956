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

	// maxLooks limits the state requests for one week. Each response contains only a few
	// transitions; a week with more is drawn partially.
	maxLooks = 64

	slotMinutes = 30
	slots       = hours.DayMinutes / slotMinutes
	nameColumn  = 10
)

// A week is a schedule's state for seven days from the start of today, in the schedule's time
// zone.
type week struct {
	zone   *time.Location
	note   string // caveat to print above the chart
	from   time.Time
	until  time.Time // the state after this time is unknown
	spans  map[string][]span
	shifts []string // in the schedule's order
}

// A span is a time interval and, for a shift, the agents who work it.
type span struct {
	from, to time.Time
	agents   string
}

// A shiftOn is an active shift with its agents, or openKey.
type shiftOn struct{ name, agents string }

// openKey is the key of the office hours in week.spans. It is not a valid shift name.
const openKey = ""

// weekOf fetches the coming week. The node computes the transitions, because its time zone data
// is authoritative and may differ from the CLI's.
func weekOf(cmd *cobra.Command, o *cli.Options, path string, schedule cli.Doc) (week, error) {
	w := week{spans: map[string][]span{}, zone: time.UTC}
	zone, err := hours.Load(cli.Text(schedule["zone"]))
	if err == nil {
		w.zone = zone
	} else {
		w.note = "times are in UTC because this binary does not know the schedule's time zone"
	}
	for _, item := range listOf(schedule, "/shifts") {
		shift, _ := item.(cli.Doc)
		w.shifts = append(w.shifts, cli.Text(shift["name"]))
	}
	now, err := scheduleState(cmd, o, path, time.Time{})
	if err != nil {
		return w, err
	}
	year, month, day := now.at.In(w.zone).Date()
	w.from = time.Date(year, month, day, 0, 0, 0, 0, w.zone)
	w.until = time.Date(year, month, day+weekDays, 0, 0, 0, 0, w.zone)
	end := w.until
	for at, looks := w.from, 0; at.Before(end); looks++ {
		if looks == maxLooks {
			w.until = at
			w.note = "too many transitions to show the whole week"
			break
		}
		state, err := scheduleState(cmd, o, path, at)
		if err != nil {
			return w, err
		}
		at = w.take(state, end)
	}
	return w, nil
}

// take adds a state response to w and returns the time to query next.
func (w *week) take(s stateTold, end time.Time) time.Time {
	at, on := s.at, s.on
	for _, t := range s.turns {
		if !t.at.Before(end) {
			break
		}
		w.add(on, at, t.at)
		at, on = t.at, t.on
	}
	if len(s.turns) > 0 && s.turns[len(s.turns)-1].at.Before(end) && at.After(s.at) {
		return at // the next response repeats the state from the last transition
	}
	w.add(on, at, end)
	return end
}

func (w *week) add(on []shiftOn, from, to time.Time) {
	for _, shift := range on {
		list := w.spans[shift.name]
		if n := len(list); n > 0 && list[n-1].to.Equal(from) && list[n-1].agents == shift.agents {
			list[n-1].to = to
			continue
		}
		w.spans[shift.name] = append(list, span{from, to, shift.agents})
	}
}

// draw writes one line per day for the office hours and one for each shift and its agents.
func (w *week) draw(b *strings.Builder) {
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

func (w *week) drawDay(b *strings.Builder, midnight, next time.Time) {
	row := func(name string, list []span, says string) {
		fmt.Fprintf(b, "%-*s %s  %s\n", nameColumn, name, bar(list, midnight, next), says)
	}
	open, says := within(w.spans[openKey], midnight, next), "closed"
	if len(open) > 0 {
		says = "open " + times(open, next)
	}
	row(midnight.Format("Mon Jan 02"), open, says)
	for _, shift := range w.shifts {
		for _, on := range within(w.spans[shift], midnight, next) {
			row("", []span{on}, shift+" "+times([]span{on}, next)+": "+on.agents)
		}
	}
}

// within clips spans to the interval from from to to.
func within(list []span, from, to time.Time) (day []span) {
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

// bar draws a day in local time, marking each half hour that overlaps a span.
func bar(list []span, midnight, next time.Time) string {
	marks := slices.Repeat([]byte{'.'}, slots)
	for _, s := range list {
		first, behind := minuteOf(s.from.In(midnight.Location()))/slotMinutes, slots
		if s.to.Before(next) {
			behind = (minuteOf(s.to.In(midnight.Location())) + slotMinutes - 1) / slotMinutes
		}
		for i := first; i < behind; i++ {
			marks[i] = '#'
		}
	}
	return string(marks)
}

func minuteOf(t time.Time) int { return t.Hour()*60 + t.Minute() }

// times formats a day's spans: 09:00-12:00, 13:00-24:00.
func times(list []span, next time.Time) string {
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

// A stateTold is a schedule's state at one time, with the transitions that follow.
type stateTold struct {
	at    time.Time
	on    []shiftOn // active shifts, plus openKey if the schedule is open
	turns []turnTold
}

type turnTold struct {
	at time.Time
	on []shiftOn
}

// scheduleState fetches the schedule's state at the given time, or now if at is zero.
func scheduleState(cmd *cobra.Command, o *cli.Options, path string, at time.Time) (told stateTold, err error) {
	path += "/state"
	if !at.IsZero() {
		path += "?" + url.Values{"at": {at.UTC().Format(time.RFC3339Nano)}}.Encode()
	}
	raw, err := get(cmd, o, path)
	if err != nil {
		return told, err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return told, err
	}
	if told.at, err = momentOf(doc, "at"); err != nil {
		return told, err
	}
	told.on = onAt(doc, "/shifts")
	for _, item := range listOf(doc, "/transitions") {
		turn, _ := item.(cli.Doc)
		moment, err := momentOf(turn, "at")
		if err != nil {
			return told, err
		}
		told.turns = append(told.turns, turnTold{moment, onAt(turn, "/people")})
	}
	return told, nil
}

// onAt returns the state in doc, whose active shifts are at pointer.
func onAt(doc cli.Doc, pointer string) (on []shiftOn) {
	if doc["open"] == true {
		on = append(on, shiftOn{name: openKey})
	}
	for _, item := range listOf(doc, pointer) {
		shift, _ := item.(cli.Doc)
		var agents []string
		for _, agent := range listOf(shift, "/agents") {
			agents = append(agents, cli.Text(agent))
		}
		on = append(on, shiftOn{cli.Text(shift["name"]), cmp.Or(strings.Join(agents, ", "), "nobody")})
	}
	return on
}

func momentOf(doc cli.Doc, name string) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, cli.Text(doc[name]))
	if err != nil {
		return at, fmt.Errorf("read the state of a %s: %w", catalog.Schedule.Name, err)
	}
	return at, nil
}
