package hours

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/teambition/rrule-go"

	"github.com/rondohq/rondo/fsm/store"
)

// isRecurring reports whether the event can have more than one occurrence.
func (e *calendarEvent) isRecurring() bool {
	return len(e.rules)+len(e.extraDates) > 0 && e.instance.value == ""
}

// occurrenceDates returns the start dates of the occurrences that overlap the wanted range, and their
// length in days.
func (e *calendarEvent) occurrenceDates(opts HolidayOptions, r *recurrenceExpander) (starts []int, n int, err error) {
	first, n, err := e.daySpan(opts.Zone)
	if err != nil {
		return nil, 0, err
	}
	if strings.EqualFold(e.instance.param("RANGE"), "THISANDFUTURE") {
		return nil, 0, errors.New("moving an occurrence and all later ones is not supported")
	}
	without, err := parseDates("EXDATE", e.excludedDates, opts.Zone)
	if err != nil {
		return nil, 0, err
	}
	if e.hasExclusionRule && e.isRecurring() {
		return nil, 0, errors.New("exclusion rules (EXRULE) are not supported")
	}
	rules, dates := e.rules, e.extraDates
	if !e.isRecurring() {
		rules, dates = nil, nil
	}
	if len(rules) == 0 {
		starts = []int{first}
	}
	for _, rule := range rules {
		list, err := r.expandDates(rule, e.begin, first, opts.First-n+1, opts)
		if err != nil {
			return nil, 0, err
		}
		starts = append(starts, list...)
	}
	more, err := parseDates("RDATE", dates, opts.Zone)
	if err != nil {
		return nil, 0, err
	}
	starts = slices.DeleteFunc(append(starts, more...), func(date int) bool { return slices.Contains(without, date) })
	return starts, n, nil
}

// parseDates parses lists of dates.
func parseDates(name string, lines []contentLine, zone *time.Location) (days []int, err error) {
	for _, l := range lines {
		for text := range strings.SplitSeq(l.value, ",") {
			from, _, _ := strings.Cut(text, "/") // the start of a PERIOD
			s, err := parseICSTime(l, from)
			if err != nil {
				return nil, fmt.Errorf("%s is %w", name, err)
			}
			days = append(days, s.dayOf(zone))
		}
	}
	return days, nil
}

// A recurrenceExpander expands recurrence rules. It caches results, because many events in a file share a
// rule.
type recurrenceExpander struct {
	until time.Time // deadline for expansion
	known map[string][]int
}

// expandDates returns the dates that rule produces on or after from. The event starts on the date
// first, given by the line begin.
func (r *recurrenceExpander) expandDates(rule string, begin contentLine, first, from int, opts HolidayOptions) ([]int, error) {
	key := fmt.Sprint(rule, " ", first, " ", from, " ", begin.params, " ", strings.HasSuffix(begin.value, "Z"), strings.Contains(begin.value, "T"))
	if list, ok := r.known[key]; ok {
		return list, nil
	}
	options, err := parseAllDayRecurrence(rule, begin, opts.Zone)
	if err != nil {
		return nil, err
	}
	options.Dtstart = dateAt(first)
	repeats, err := rrule.NewRRule(*options)
	if err != nil {
		return nil, unsupportedRuleError(rule)
	}
	list := []int{}
	for _, at := range repeats.Between(dateAt(from), dateAt(opts.Last), true) {
		list = append(list, dayNumber(at))
	}
	r.known[key] = list
	return list, nil
}

func dateAt(day int) time.Time { return time.Unix(int64(day)*86400, 0).UTC() }

func unsupportedRuleError(rule string) error {
	return fmt.Errorf("the recurrence rule %q is not supported", store.TruncateText(rule))
}

// parseAllDayRecurrence parses the recurrence rule of an all-day event.
func parseAllDayRecurrence(rule string, begin contentLine, zone *time.Location) (*rrule.ROption, error) {
	var parts []string
	var until *icsTime
	for part := range strings.SplitSeq(strings.TrimSuffix(rule, ";"), ";") {
		name, value, _ := strings.Cut(part, "=")
		switch name {
		case "UNTIL":
			s, err := parseICSTime(begin, value)
			if err != nil {
				return nil, fmt.Errorf("UNTIL is %w", err)
			}
			until = &s
		case "BYHOUR", "BYMINUTE", "BYSECOND", "SKIP": // all-day events have no time, and invalid dates are always skipped
		case "RSCALE":
			if value != "GREGORIAN" {
				return nil, fmt.Errorf("recurrence in the %s calendar is not supported", store.TruncateText(value))
			}
		default:
			parts = append(parts, part)
		}
	}
	options, err := rrule.StrToROption(strings.Join(parts, ";"))
	if err != nil || options.Freq > rrule.DAILY || options.Interval < 0 || options.Count < 0 {
		return nil, unsupportedRuleError(rule)
	}
	if until != nil {
		options.Until = dateAt(lastRecurrenceDay(*until, begin, zone))
	}
	if options.Freq >= rrule.WEEKLY && options.Count == 0 && until == nil {
		return nil, fmt.Errorf("the recurrence rule %q has no end; use the weekly hours for anything that repeats every week",
			store.TruncateText(rule))
	}
	return options, nil
}

// lastRecurrenceDay returns the last date that UNTIL allows. For timed events UNTIL is in UTC, so it is
// converted to the event's zone.
func lastRecurrenceDay(until icsTime, begin contentLine, zone *time.Location) int {
	if strings.Contains(begin.value, "T") {
		if own, err := begin.zones.load(begin.param("TZID")); err == nil {
			zone = own
		}
		return dayNumber(until.in(zone))
	}
	if until.zone == time.UTC && until.wallClock.Equal(until.wallClock.Truncate(24*time.Hour)) {
		return dayNumber(until.wallClock) // a date written as midnight
	}
	return dayNumber(until.in(zone))
}
