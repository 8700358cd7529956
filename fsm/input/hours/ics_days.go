package hours

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

var errNotAllDay = errors.New("the event has a time of day; only all-day events are imported")

// An icsTime is an iCalendar DATE or DATE-TIME value.
type icsTime struct {
	wallClock time.Time      // the wall-clock value, represented as UTC
	date      bool           // a DATE value
	zone      *time.Location // nil for a floating time
}

// parseICSTime parses one of a line's values.
func parseICSTime(l contentLine, value string) (s icsTime, err error) {
	value = strings.TrimSpace(value)
	if value == "" {
		return s, errors.New("missing")
	}
	s.date = !strings.Contains(value, "T")
	layout := localLayout
	if s.date {
		layout = "20060102"
	}
	text, utc := strings.CutSuffix(value, "Z")
	s.wallClock, err = time.Parse(layout, text)
	if err != nil || s.wallClock.Year() < 1900 {
		return s, fmt.Errorf("%q, not a date", store.TruncateText(value))
	}
	if utc && !s.date {
		s.zone = time.UTC
	} else if name := l.param("TZID"); name != "" && !s.date {
		s.zone, err = l.zones.load(name)
	}
	return s, err
}

// in returns the wall-clock time of s in zone. Only UTC stamps are converted.
func (s icsTime) in(zone *time.Location) time.Time {
	if s.zone != time.UTC || s.date {
		return s.wallClock
	}
	at := s.wallClock.In(zone)
	return time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), at.Second(), 0, time.UTC)
}

func isMidnight(at time.Time) bool { return at.Hour() == 0 && at.Minute() == 0 }

// dayOf returns the date of s in zone. Midnight UTC keeps its UTC date, because some
// applications write all-day events that way.
func (s icsTime) dayOf(zone *time.Location) int {
	if at := s.in(zone); isMidnight(at) || !isMidnight(s.wallClock) {
		return dayNumber(at)
	}
	return dayNumber(s.wallClock)
}

func dayNumber(at time.Time) int { return int(at.Truncate(24*time.Hour).Unix() / 86400) }

// startDate returns the event's start date or the date it overrides, or 0 if it has neither.
func (e *calendarEvent) startDate(zone *time.Location) int {
	s, err := parseICSTime(e.begin, e.begin.value)
	if err != nil {
		return e.overriddenDate(zone)
	}
	return s.dayOf(zone)
}

// overriddenDate returns the date of the occurrence that the event overrides, or 0.
func (e *calendarEvent) overriddenDate(zone *time.Location) int {
	if s, err := parseICSTime(e.instance, e.instance.value); err == nil {
		return s.dayOf(zone)
	}
	return 0
}

// daySpan returns the event's first date and its length in whole days.
func (e *calendarEvent) daySpan(zone *time.Location) (first, n int, err error) {
	begin, err := parseICSTime(e.begin, e.begin.value)
	if err != nil {
		return 0, 0, fmt.Errorf("DTSTART is %w", err)
	}
	end := begin
	if e.end.value != "" {
		if end, err = parseICSTime(e.end, e.end.value); err != nil {
			return 0, 0, fmt.Errorf("DTEND is %w", err)
		}
	}
	length, err := parseDuration(e.duration)
	if err != nil {
		return 0, 0, err
	}
	first, n, whole := wholeDays(begin, end, length, zone)
	switch {
	case whole:
	case begin.date:
		// RFC 5545 requires a date as the end too, but some published calendars have a time. The
		// event then includes the day on which it ends, as written.
		first = dayNumber(begin.wallClock)
		n = max(1, dayNumber(end.wallClock.Add(length))-first+1)
	default:
		return 0, 0, errNotAllDay
	}
	if n > MaxEventDays {
		return 0, 0, fmt.Errorf("the event lasts %d days, at most %d are allowed", n, MaxEventDays)
	}
	return first, n, nil
}

// wholeDays returns the first date and length of an event that runs from midnight to midnight. A
// UTC event may do so in the schedule's zone or in UTC.
func wholeDays(begin, end icsTime, length time.Duration, zone *time.Location) (first, n int, whole bool) {
	for _, at := range []*time.Location{zone, time.UTC} {
		from, to := begin.in(at), end.in(at).Add(length)
		if to.Hour() == 23 && to.Minute() == 59 {
			to = to.Truncate(24 * time.Hour).Add(24 * time.Hour)
		}
		if isMidnight(from) && isMidnight(to) {
			return dayNumber(from), max(1, int(to.Sub(from)/(24*time.Hour))), true // DTEND is exclusive
		}
	}
	return 0, 0, false
}

var duration = regexp.MustCompile(`^\+?P(?:(\d{1,4})W)?(?:(\d{1,5})D)?(?:T(?:(\d{1,6})H)?(?:(\d{1,8})M)?(?:(\d{1,9})S)?)?$`)

// parseDuration parses a DURATION.
func parseDuration(text string) (length time.Duration, err error) {
	if text == "" {
		return 0, nil
	}
	parts := duration.FindStringSubmatch(text)
	if parts == nil {
		return 0, fmt.Errorf("DURATION is %q, not a duration such as P3D", store.TruncateText(text))
	}
	for i, unit := range []time.Duration{7 * 24 * time.Hour, 24 * time.Hour, time.Hour, time.Minute, time.Second} {
		number, _ := strconv.Atoi(parts[1+i]) // an omitted part is 0
		length += time.Duration(number) * unit
	}
	return length, nil
}
