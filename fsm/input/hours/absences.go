package hours

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/teambition/rrule-go"
)

// maxAbsence is the longest event accepted as an absence. A longer one is probably a mistake.
const maxAbsence = 400 * 24 * time.Hour

// An Absence is an out-of-office period.
type Absence struct{ From, To time.Time }

// Overlaps reports whether two periods have a moment in common.
func (a Absence) Overlaps(other Absence) bool {
	return a.From.Before(other.To) && other.From.Before(a.To)
}

// absences returns the event's occurrences between after and before.
func (e *calendarEvent) absences(zone *time.Location, after, before time.Time) (list []Absence, err error) {
	begin, err := parseICSTime(e.begin, e.begin.value)
	if err != nil {
		return nil, fmt.Errorf("DTSTART is %w", err)
	}
	own := zone // the time zone in which the event recurs
	if begin.zone != nil && !begin.date {
		own = begin.zone
	}
	length, err := e.wallDuration(begin, own, zone)
	if err != nil {
		return nil, err
	}
	starts, err := e.occurrenceStarts(begin, own, zone, Absence{after.Add(-length), before})
	if err != nil {
		return nil, err
	}
	for _, shown := range starts {
		if one := (Absence{wallTimeToInstant(shown, own), wallTimeToInstant(shown.Add(length), own)}); one.To.After(after) && one.From.Before(before) {
			list = append(list, one)
		}
	}
	return list, nil
}

// wallDuration returns the event's wall-clock duration.
func (e *calendarEvent) wallDuration(begin icsTime, own, zone *time.Location) (time.Duration, error) {
	length, err := parseDuration(e.duration)
	if err != nil {
		return 0, err
	}
	if e.end.value != "" {
		end, err := parseICSTime(e.end, e.end.value)
		if err != nil {
			return 0, fmt.Errorf("DTEND is %w", err)
		}
		length = end.wallTimeIn(own, zone).Sub(begin.wallClock)
	} else if length == 0 && begin.date {
		length = 24 * time.Hour
	}
	if length < 0 || length > maxAbsence {
		return 0, errors.New("the event ends before it starts, or lasts more than a year")
	}
	return length, nil
}

// occurrenceStarts returns the wall-clock start of each occurrence in the given period.
func (e *calendarEvent) occurrenceStarts(begin icsTime, own, zone *time.Location, within Absence) (starts []time.Time, err error) {
	if e.hasExclusionRule || strings.EqualFold(e.instance.param("RANGE"), "THISANDFUTURE") {
		return nil, errors.New("unsupported recurrence (EXRULE or THISANDFUTURE)")
	}
	if !e.isRecurring() || len(e.rules) == 0 {
		starts = []time.Time{begin.wallClock}
	}
	if e.isRecurring() {
		for _, rule := range e.rules {
			options, err := parseTimedRecurrence(rule, begin, own, zone, e.begin)
			if err != nil {
				return nil, err
			}
			repeats, err := rrule.NewRRule(*options)
			if err != nil {
				return nil, unsupportedRuleError(rule)
			}
			const day = 24 * time.Hour // larger than any zone offset
			starts = append(starts, repeats.Between(within.From.UTC().Add(-day), within.To.UTC().Add(day), true)...)
		}
		more, err := parseWallTimes("RDATE", e.extraDates, own, zone)
		if err != nil {
			return nil, err
		}
		starts = append(starts, more...)
	}
	without, err := parseWallTimes("EXDATE", e.excludedDates, own, zone)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(starts, func(at time.Time) bool {
		return slices.ContainsFunc(without, func(not time.Time) bool { return not.Equal(at) || isMidnight(not) && dayNumber(not) == dayNumber(at) })
	}), nil
}

// parseTimedRecurrence parses the recurrence rule of an event that may have a time of day.
func parseTimedRecurrence(rule string, begin icsTime, own, zone *time.Location, line contentLine) (*rrule.ROption, error) {
	var parts []string
	var until time.Time
	for part := range strings.SplitSeq(strings.TrimSuffix(rule, ";"), ";") {
		name, value, _ := strings.Cut(part, "=")
		if name != "UNTIL" {
			parts = append(parts, part)
			continue
		}
		s, err := parseICSTime(line, value)
		if err != nil {
			return nil, fmt.Errorf("UNTIL is %w", err)
		}
		if until = s.wallTimeIn(own, zone); s.date {
			until = until.Add(24*time.Hour - time.Second)
		}
	}
	options, err := rrule.StrToROption(strings.Join(parts, ";"))
	if err != nil || options.Freq > rrule.DAILY || options.Interval < 0 || options.Count < 0 {
		return nil, unsupportedRuleError(rule)
	}
	options.Dtstart, options.Until = begin.wallClock, until
	return options, nil
}

// parseWallTimes parses lists of times as wall-clock times in own.
func parseWallTimes(name string, lines []contentLine, own, zone *time.Location) (list []time.Time, err error) {
	for _, l := range lines {
		for text := range strings.SplitSeq(l.value, ",") {
			from, _, _ := strings.Cut(text, "/") // the start of a PERIOD
			s, err := parseICSTime(l, from)
			if err != nil {
				return nil, fmt.Errorf("%s is %w", name, err)
			}
			list = append(list, s.wallTimeIn(own, zone))
		}
	}
	return list, nil
}

// wallTimeIn returns the wall-clock time of s in own, represented as UTC. Floating times use zone.
func (s icsTime) wallTimeIn(own, zone *time.Location) time.Time {
	if s.date {
		return s.wallClock
	}
	written := s.zone
	if written == nil {
		written = zone
	}
	at := wallTimeToInstant(s.wallClock, written).In(own)
	return time.Date(at.Year(), at.Month(), at.Day(), at.Hour(), at.Minute(), at.Second(), 0, time.UTC)
}

// wallTimeToInstant converts a wall-clock time in zone to an instant.
func wallTimeToInstant(shown time.Time, zone *time.Location) time.Time {
	return time.Date(shown.Year(), shown.Month(), shown.Day(), shown.Hour(), shown.Minute(), shown.Second(), 0, zone)
}

// MergeAbsences sorts absences and merges those that overlap or touch.
func MergeAbsences(list []Absence) (whole []Absence) {
	slices.SortFunc(list, func(a, b Absence) int { return a.From.Compare(b.From) })
	for _, one := range list {
		last := len(whole) - 1
		switch {
		case !one.To.After(one.From):
		case last >= 0 && !one.From.After(whole[last].To):
			if one.To.After(whole[last].To) {
				whole[last].To = one.To
			}
		default:
			whole = append(whole, one)
		}
	}
	return whole
}
