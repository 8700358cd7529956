package hours_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/scripts/tier"
)

func parseDay(text string) int {
	at, err := time.Parse(time.DateOnly, text)
	if err != nil {
		panic(err)
	}
	return int(at.Unix() / 86400)
}

func formatDay(day int) string { return time.Unix(int64(day)*86400, 0).UTC().Format(time.DateOnly) }

// buildCalendar wraps events in an iCalendar file. Within an event, a space stands for a line break and "_"
// for a space.
func buildCalendar(events ...string) string {
	var b strings.Builder
	b.WriteString("BEGIN:VCALENDAR\r\nVERSION:2.0\r\n")
	for _, e := range events {
		b.WriteString("BEGIN:VEVENT\r\n" + strings.NewReplacer(" ", "\r\n", "_", " ").Replace(e) + "\r\nEND:VEVENT\r\n")
	}
	return b.String() + "END:VCALENDAR\r\n"
}

func holidayOptionsIn(t *testing.T, zone string) hours.HolidayOptions {
	return hours.HolidayOptions{Zone: load(t, zone), First: parseDay("2026-12-01"), Last: parseDay("2028-12-31")}
}

// formatHolidays formats the holidays and the skipped events, each list on one line.
func formatHolidays(found hours.Holidays) (days, skipped string) {
	var list, left []string
	for _, h := range found.Days {
		list = append(list, formatDay(h.Date)+" "+h.Name)
	}
	for _, s := range found.Skipped {
		left = append(left, fmt.Sprintf("%s %s: %s", formatDay(s.Date), s.Name, s.Reason))
	}
	return strings.Join(list, ", "), strings.Join(left, ", ")
}

// TestHolidays checks that a file closes the same days that a calendar program shows.
func TestHolidays(t *testing.T) {
	const yearly = "UID:1 DTSTART;VALUE=DATE:20210402 DTEND;VALUE=DATE:20210403 RRULE:FREQ=YEARLY SUMMARY:Friday"
	for _, test := range []struct {
		name, zone    string
		events        []string
		days, skipped string
	}{
		{"days and text", "Europe/Berlin", []string{`UID:1 DTSTART;VALUE=DATE:20261225 DTEND;VALUE=DATE:20261227 SUMMARY:Both\,_two_ __days BEGIN:VALARM SUMMARY:wrong END:VALARM`},
			"2026-12-25 Both, two days, 2026-12-26 Both, two days", ""},
		{"an instance that was moved", "UTC", []string{yearly + " EXDATE;VALUE=DATE:20280402", "UID:1 RECURRENCE-ID;VALUE=DATE:20270402 DTSTART;VALUE=DATE:20270326 SUMMARY:Friday"}, "2027-03-26 Friday", ""},
		{"one that was cancelled", "UTC", []string{yearly, "UID:1 RECURRENCE-ID;VALUE=DATE:20270402 DTSTART;VALUE=DATE:20270402 STATUS:CANCELLED SUMMARY:Friday"},
			"2028-04-02 Friday", "2027-04-02 Friday: the event is cancelled"},
		{"moved without its series", "UTC", []string{"UID:9 RECURRENCE-ID;VALUE=DATE:20270402 DTSTART;VALUE=DATE:20270326 SUMMARY:A"}, "2027-03-26 A", ""},
		{"two versions", "UTC", []string{"UID:1 SEQUENCE:1 DTSTART:20270310 SUMMARY:New", "UID:1 SEQUENCE:0 DTSTART:20270309 SUMMARY:Old"}, "2027-03-10 New", ""},
		{"one uid for all", "UTC", []string{"UID:1 DTSTART:20270310 SUMMARY:A", "UID:1 DTSTART:20270311 SUMMARY:B"}, "2027-03-10 A, 2027-03-11 B", ""},
		{"a duration", "UTC", []string{"DTSTART;VALUE=DATE:20270215 DURATION:P3D SUMMARY:C", "DTSTART;VALUE=DATE:20270301 DURATION:P1W SUMMARY:W"},
			"2027-02-15 C, 2027-02-16 C, 2027-02-17 C, 2027-03-01 W, 2027-03-02 W, 2027-03-03 W, 2027-03-04 W, 2027-03-05 W, 2027-03-06 W, 2027-03-07 W", ""},
		{"a date as the start and a time as the end", "America/Los_Angeles", []string{"DTSTART;VALUE=DATE:20220310 DTEND:20220310T060001Z RRULE:FREQ=YEARLY SUMMARY:F",
			"DTSTART;VALUE=DATE:20270401 DTEND:20270402T170000 SUMMARY:T", "DTSTART;VALUE=DATE:20270501 DURATION:PT8H SUMMARY:D"},
			"2027-03-10 F, 2027-04-01 T, 2027-04-02 T, 2027-05-01 D, 2028-03-10 F", ""},
		{"dates besides", "UTC", []string{"DTSTART;VALUE=DATE:20270105 RDATE;VALUE=DATE:20270112,20270119 EXDATE;VALUE=DATE:20270112 SUMMARY:R"}, "2027-01-05 R, 2027-01-19 R", ""},
		{"midnight to a minute before", "Europe/Berlin", []string{"DTSTART;TZID=Europe/Berlin:20270106T000000 DTEND;TZID=Europe/Berlin:20270106T235900 SUMMARY:M", "DTSTART:20270107T000000 DTEND:20270108T235959 SUMMARY:N"},
			"2027-01-06 M, 2027-01-07 N, 2027-01-08 N", ""},
		{"midnight in UTC and in the zone", "Europe/Berlin", []string{"DTSTART:20270105T230000Z DTEND:20270106T230000Z SUMMARY:Zone", "DTSTART:20270301T000000Z DTEND:20270302T000000Z SUMMARY:UTC"},
			"2027-01-06 Zone, 2027-03-01 UTC", ""},
		{"times of the day", "Europe/Berlin", []string{"DTSTART;TZID=Europe/Berlin:20270309T000000 DURATION:PT2H SUMMARY:Backup", "DTSTART:20270601T090000Z SUMMARY:Meeting", "DTSTART:20200601T090000Z SUMMARY:Past"},
			"", "2027-03-09 Backup: the event has a time of day; only all-day events are imported, 2027-06-01 Meeting: the event has a time of day; only all-day events are imported"},
		{"until in another zone, with it", "Europe/Berlin", []string{"DTSTART;TZID=Europe/Berlin:20250101T000000 RRULE:FREQ=YEARLY;UNTIL=20261231T230000Z SUMMARY:Y"}, "2027-01-01 Y", ""},
		{"until in another zone, without it", "America/New_York", []string{"DTSTART;VALUE=DATE:20250101 RRULE:FREQ=YEARLY;UNTIL=20270101T045959Z SUMMARY:Y"}, "", ""},
		{"until a date that is written as its midnight", "America/New_York", []string{"DTSTART;VALUE=DATE:20250101 RRULE:FREQ=YEARLY;UNTIL=20270101T000000Z SUMMARY:Y"}, "2027-01-01 Y", ""},
		{"what is not taken", "UTC", []string{"DTSTART:20260602 RRULE:FREQ=WEEKLY SUMMARY:W", "DTSTART:20270101 RRULE:FREQ=SOMETIMES SUMMARY:S", "DTSTART:20270101 RRULE:RSCALE=HEBREW;FREQ=YEARLY SUMMARY:H", "DTSTART:20270101 DTEND:20270601 SUMMARY:L", "SUMMARY:Never"},
			"", `2026-06-02 W: the recurrence rule "FREQ=WEEKLY" has no end; use the weekly hours for anything that repeats every week, 2027-01-01 S: the recurrence rule "FREQ=SOMETIMES" is not supported, ` +
				"2027-01-01 H: recurrence in the HEBREW calendar is not supported, 2027-01-01 L: the event lasts 151 days, at most 62 are allowed, 1970-01-01 Never: DTSTART is missing"},
	} {
		t.Run(test.name, func(t *testing.T) {
			found, err := hours.ReadHolidays(buildCalendar(test.events...), holidayOptionsIn(t, test.zone))
			if days, skipped := formatHolidays(found); err != nil || days != test.days || skipped != test.skipped {
				t.Errorf("%v\ngot  %s\nwant %s\nskipped %s\nwant    %s", err, days, test.days, skipped, test.skipped)
			}
		})
	}
}

// TestRecurrenceRules expects the dates that Python's dateutil.rrule gives for each rule.
func TestRecurrenceRules(t *testing.T) {
	for _, test := range []struct{ start, rule, want string }{
		{"20211125", "FREQ=YEARLY;BYMONTH=11;BYDAY=4TH", "2027-11-25 2028-11-23"},
		{"20000501", "FREQ=YEARLY", "2027-05-01 2028-05-01"},
		{"20240229", "FREQ=YEARLY", "2028-02-29"},
		{"20200525", "FREQ=YEARLY;BYMONTH=5;BYDAY=-1MO", "2027-05-31 2028-05-29"},
		{"20201116", "FREQ=YEARLY;BYMONTH=11;BYDAY=WE;BYMONTHDAY=16,17,18,19,20,21,22", "2027-11-17 2028-11-22"},
		{"20200101", "FREQ=YEARLY;BYYEARDAY=-1", "2026-12-31 2027-12-31 2028-12-31"},
		{"20200106", "FREQ=YEARLY;BYWEEKNO=2;BYDAY=MO", "2027-01-11 2028-01-10"},
		{"20200131", "FREQ=YEARLY;BYMONTH=1;BYDAY=MO,TU,WE,TH,FR;BYSETPOS=-1", "2027-01-29 2028-01-31"},
		{"20230704", "FREQ=YEARLY;INTERVAL=2;COUNT=3", "2027-07-04"},
		{"20200104", "FREQ=MONTHLY;INTERVAL=6;BYDAY=1SA", "2027-01-02 2027-07-03 2028-01-01 2028-07-01"},
		{"20270215", "FREQ=DAILY;COUNT=3", "2027-02-15 2027-02-16 2027-02-17"},
		{"20261224", "FREQ=WEEKLY;UNTIL=20270107", "2026-12-24 2026-12-31 2027-01-07"},
		{"20270103", "FREQ=WEEKLY;INTERVAL=2;COUNT=4;BYDAY=SU,MO;WKST=SU", "2027-01-03 2027-01-04 2027-01-17 2027-01-18"},
		{"20270103", "FREQ=WEEKLY;INTERVAL=2;COUNT=4;BYDAY=SU,MO;WKST=MO", "2027-01-03 2027-01-11 2027-01-17 2027-01-25"},
		{"20200229", "FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=-1", "2027-02-28 2028-02-29"},
	} {
		found, err := hours.ReadHolidays(buildCalendar("DTSTART;VALUE=DATE:"+test.start+" RRULE:"+test.rule), holidayOptionsIn(t, "UTC"))
		var got []string
		for _, h := range found.Days {
			got = append(got, formatDay(h.Date))
		}
		if strings.Join(got, " ") != test.want || err != nil || len(found.Skipped) > 0 {
			t.Errorf("%s: got %v, %v, %v, want %s", test.rule, got, err, found.Skipped, test.want)
		}
	}
}

func TestOnlyAndExcept(t *testing.T) {
	file := buildCalendar(`UID:a DTSTART:20270214 SUMMARY:Valentine's_Day DESCRIPTION:Observance\nTo_hide_a_public_holiday`,
		"UID:b DTSTART:20270704 SUMMARY:Independence_Day DESCRIPTION:Public_holiday", "UID:c DTSTART:20270401 SUMMARY:Fools CATEGORIES:Fun")
	for _, test := range []struct {
		only, except []string
		want         string
	}{
		{nil, nil, "a c b"}, {nil, []string{"OBSERVANCE", "fun"}, "b"}, {[]string{"public holiday"}, nil, "b"}, {[]string{"day"}, []string{"valentine"}, "b"},
	} {
		opts := holidayOptionsIn(t, "UTC")
		opts.Only, opts.Except = test.only, test.except
		found, err := hours.ReadHolidays(file, opts)
		var got []string
		for _, h := range found.Days {
			got = append(got, h.UID)
		}
		if strings.Join(got, " ") != test.want || err != nil || len(found.Days)+len(found.Skipped) != 3 || !slices.Equal(found.UIDs, []string{"a", "b", "c"}) {
			t.Errorf("only %q, except %q: %v, %+v, want %s", test.only, test.except, err, found, test.want)
		}
	}
}

func TestLineFoldedInsideCharacter(t *testing.T) {
	for _, name := range []string{"Drei Könige", "元日", "🎄x"} {
		for cut := range len(name) {
			for _, fold := range []string{"\r\n ", "\n\t"} {
				event := "BEGIN:VEVENT\nDTSTART:20270106\nSUMMARY:" + name[:cut] + fold + name[cut:] + "\nEND:VEVENT\n"
				found, err := hours.ReadHolidays("BEGIN:VCALENDAR\n"+event+"END:VCALENDAR", holidayOptionsIn(t, "UTC"))
				if err != nil || len(found.Days) != 1 || found.Days[0].Name != name {
					t.Errorf("%q, cut at %d: got %+v, %v", name, cut, found.Days, err)
				}
			}
		}
	}
}

func TestBadCalendars(t *testing.T) {
	event := "BEGIN:VEVENT\nDTSTART:20260101\nEND:VEVENT\n"
	for file, wantText := range map[string]string{
		"":                                     "empty",
		"<html>":                               "line 1: the line has no colon",
		"hello: world":                         "BEGIN:VCALENDAR",
		"BEGIN:VCALENDAR\n":                    "ends before END:VCALENDAR",
		"BEGIN:VCALENDAR\nEND:VEVENT\n":        "line 2: found END:VEVENT, but VCALENDAR is still open",
		"BEGIN:VCALENDAR\n\xff\n":              "line 2: the file is not UTF-8",
		strings.Repeat("BEGIN:VCALENDAR\n", 9): "nested",
		"BEGIN:VCALENDAR\n" + strings.Repeat(event, hours.MaxEvents+1) + "END:VCALENDAR": "split it",
	} {
		_, err := hours.ReadHolidays(file, hours.HolidayOptions{Zone: time.UTC, Last: parseDay("2100-01-01")})
		var line *hours.LineError
		if !errors.As(err, &line) || !strings.Contains(err.Error(), wantText) {
			t.Errorf("%.40q: %v does not say %q", file, err, wantText)
		}
	}
}

// TestRecurrenceWithoutOccurrencesIsBounded checks the limit on rules that scan all years in vain.
func TestRecurrenceWithoutOccurrencesIsBounded(t *testing.T) {
	tier.Require(t, tier.All)
	var events []string
	for i := range 1000 {
		events = append(events, fmt.Sprintf("DTSTART:20260101 RRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30;COUNT=%d", i+1))
	}
	began := time.Now()
	_, err := hours.ReadHolidays(buildCalendar(events...), holidayOptionsIn(t, "UTC"))
	var line *hours.LineError
	if took := time.Since(began); !errors.As(err, &line) || !strings.Contains(err.Error(), "split the file") || took > 10*hours.MaxRuleTime {
		t.Errorf("after %v: %v", took, err)
	}
}

// FuzzHolidays checks that reading any file terminates, and returns only dates in the requested range, each
// once and with a name within the length limit.
func FuzzHolidays(f *testing.F) {
	f.Add(buildCalendar("UID:1 DTSTART;VALUE=DATE:20261225 RRULE:FREQ=YEARLY", "UID:1 RECURRENCE-ID:20271225 DTSTART:20271226 DURATION:P2D"))
	f.Add("BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:20200101\nRRULE:FREQ=YEARLY;INTERVAL=0;COUNT=-1\nEND:VEVENT\nEND:VCALENDAR")
	first, last := parseDay("2026-01-01"), parseDay("2030-12-31")
	f.Fuzz(func(t *testing.T, file string) {
		found, err := hours.ReadHolidays(file, hours.HolidayOptions{Zone: time.UTC, First: first, Last: last})
		if err != nil && len(found.Days) > 0 {
			t.Error("days beside an error")
		}
		before := first - 1
		for _, h := range found.Days {
			if h.Date <= before || h.Date > last || len([]rune(h.Name)) > hours.MaxHolidayName || strings.ContainsAny(h.Name, "\r\n\t") {
				t.Errorf("%+v behind %d", h, before)
			}
			before = h.Date
		}
	})
}
