package hours

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits of a calendar file.
const (
	MaxEvents      = 20_000 // per file
	MaxEventDays   = 62     // per event; enough for a school holiday, but not for a mistyped year
	MaxHolidayName = 60     // in runes; longer names are truncated

	// MaxRuleTime bounds the time spent expanding a file's recurrence rules. Some rules never
	// produce a date, and detecting that means scanning every future year.
	MaxRuleTime = 5 * time.Second
)

// A HolidayOptions selects the events to import from a calendar file.
type HolidayOptions struct {
	Zone        *time.Location // the schedule's time zone, to which UTC times are converted
	First, Last int            // dates, in days since 1970-01-01
	Only        []string       // include only events containing one of these words; empty includes all
	Except      []string       // exclude events containing one of these words
}

// A Holiday is one whole day imported from a calendar file.
type Holiday struct {
	Date int // days since 1970-01-01
	Name string
	UID  string // UID of the event
}

// A SkippedEvent explains why an event, or one of its days, was not imported.
type SkippedEvent struct {
	Line   int // first line of the event, counted from 1
	Date   int // days since 1970-01-01; 0 if unknown
	Name   string
	Reason string
}

// Holidays is the result of reading a calendar file.
type Holidays struct {
	Days    []Holiday      // sorted, one per date
	Skipped []SkippedEvent // in file order
	UIDs    []string       // of all events, sorted
}

// A LineError reports a problem at a line of a calendar file.
type LineError struct {
	Line int
	Text string
}

// Error implements error.
func (e *LineError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Text) }

// ReadHolidays reads the all-day events of an iCalendar file (RFC 5545), applying recurrences,
// moves and cancellations. Timed events and endless daily or weekly recurrences are listed as
// skipped. Any error is a *LineError and means that nothing was read.
func ReadHolidays(file string, opts HolidayOptions) (found Holidays, err error) {
	lines, err := unfoldLines(file)
	if err != nil {
		return found, err
	}
	events, err := parseCalendarEvents(lines)
	if err != nil {
		return found, err
	}
	r := recurrenceExpander{until: time.Now().Add(MaxRuleTime), known: map[string][]int{}}
	for _, e := range latestEventVersions(events, opts.Zone) {
		if e.uid != "" {
			found.UIDs = append(found.UIDs, e.uid)
		}
		if time.Now().After(r.until) {
			return Holidays{}, &LineError{e.line, fmt.Sprintf("expanding the recurring events up to here took longer than %v; split the file, or fix recurrence rules that never match", MaxRuleTime)}
		}
		days, skipped := e.holidays(opts, &r)
		found.Days = append(found.Days, days...)
		found.Skipped = append(found.Skipped, skipped...)
	}
	slices.SortStableFunc(found.Days, func(a, b Holiday) int { return cmp.Compare(a.Date, b.Date) })
	found.Days = slices.CompactFunc(found.Days, func(a, b Holiday) bool { return a.Date == b.Date })
	slices.Sort(found.UIDs)
	found.UIDs = slices.Compact(found.UIDs)
	return found, nil
}

// latestEventVersions keeps the latest version of each event, and removes moved or cancelled occurrences from
// their series.
func latestEventVersions(events []calendarEvent, zone *time.Location) []*calendarEvent {
	type version struct {
		uid string
		of  int // the date of the occurrence it overrides; 0 if none
	}
	newest, series := map[version]int{}, map[string][]*calendarEvent{}
	at := func(e *calendarEvent) version { return version{e.uid, e.overriddenDate(zone)} }
	for i := range events {
		e := &events[i]
		newest[at(e)] = max(newest[at(e)], e.sequence)
	}
	var list []*calendarEvent
	for i := range events {
		e := &events[i]
		if e.uid != "" && e.sequence < newest[at(e)] {
			continue
		}
		if list = append(list, e); e.uid != "" && e.instance.value == "" {
			series[e.uid] = append(series[e.uid], e)
		}
	}
	for _, e := range list {
		if e.uid == "" || e.instance.value == "" {
			continue
		}
		for _, of := range series[e.uid] {
			of.excludedDates = append(of.excludedDates, e.instance)
		}
	}
	return list
}

// holidays returns the selected days of an event and the skipped ones.
func (e *calendarEvent) holidays(opts HolidayOptions, r *recurrenceExpander) (days []Holiday, skipped []SkippedEvent) {
	name := truncateTo(e.name, MaxHolidayName)
	skip := func(date int, reason string) []SkippedEvent { return []SkippedEvent{{e.line, date, name, reason}} }
	starts, n, err := e.occurrenceDates(opts, r)
	begins := e.startDate(opts.Zone)
	switch once := !e.isRecurring(); {
	case (e.cancelled || err != nil) && once && begins != 0 && (begins > opts.Last || begins < opts.First):
		return nil, nil // outside the selection
	case e.cancelled:
		return nil, skip(begins, "the event is cancelled")
	case err != nil:
		return nil, skip(begins, err.Error())
	}
	for _, start := range starts {
		for date := start; date < start+n; date++ {
			if opts.First <= date && date <= opts.Last {
				days = append(days, Holiday{date, name, e.uid})
			}
		}
	}
	if len(days) == 0 {
		return nil, nil
	}
	if word, out := e.matchingWord(opts.Except); out {
		return nil, skip(days[0].Date, fmt.Sprintf("excluded by %q", store.TruncateText(word)))
	}
	if _, in := e.matchingWord(opts.Only); !in && len(opts.Only) > 0 {
		return nil, skip(days[0].Date, "the event contains none of the required words")
	}
	return days, nil
}

// matchingWord returns the first of words that the event's text contains, ignoring case.
func (e *calendarEvent) matchingWord(words []string) (word string, ok bool) {
	text := strings.ToLower(e.name + "\n" + e.description)
	at := slices.IndexFunc(words, func(word string) bool { return strings.Contains(text, strings.ToLower(word)) })
	if at < 0 {
		return "", false
	}
	return words[at], true
}
