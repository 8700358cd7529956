package replay

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// The ways to read an ambiguous date such as 03/04/2024.
const (
	DayFirst   = "day-first"
	MonthFirst = "month-first"
)

// A clock parses the timestamps of one column. It accepts ISO 8601 and similar forms, dates with
// the year last or a month name, Unix times and spreadsheet serial dates. Times without a zone
// are UTC.
type clock struct {
	layout  string // if set, the only accepted layout
	dates   string // DayFirst, MonthFirst, or "" to detect
	example string // a timestamp from the file

	sure    [2]witness // a date that proves day-first, and one that proves month-first
	unsure  witness    // the first ambiguous date
	halfDay bool       // the column uses AM and PM, which suggests month-first
}

// A witness is a date used as evidence for the date order.
type witness struct {
	line int
	text string
}

// errDayFirst means that dates were parsed as month-first before one proved the column to be
// day-first.
var errDayFirst = errors.New("the day comes first")

var errNoTime = errors.New("not a recognised time format")

func (c *clock) read(text string, line int) (time.Time, error) {
	c.example = cmp.Or(c.example, text)
	if c.layout != "" {
		return time.Parse(c.layout, text)
	}
	if at, ok := asNumber(text); ok {
		return at, nil
	}
	plain := text
	if strings.ContainsAny(text, "\u00a0\u202f") { // non-breaking spaces
		plain = strings.Join(strings.Fields(text), " ")
	}
	if at, ok := c.numeric(&scanner{rest: plain}, witness{line, text}); ok {
		return at, nil
	}
	for _, layout := range inWords {
		if at, err := time.Parse(layout, plain); err == nil {
			return at, nil
		}
	}
	return time.Time{}, errNoTime
}

// inWords are the common layouts with a month name.
var inWords = []string{
	"2 Jan 2006 15:04:05", "2 Jan 2006 15:04", "2 January 2006 15:04:05", "2 January 2006 15:04", "2-Jan-2006 15:04:05", "2-Jan-2006 15:04", "2-Jan-06 15:04",
	"Jan 2, 2006 3:04:05 PM", "Jan 2, 2006, 3:04:05 PM", "Jan 2, 2006 3:04 PM", "Jan 2, 2006, 3:04 PM", "January 2, 2006 3:04 PM", "Jan 2, 2006 15:04:05", "Jan 2, 2006 15:04",
	time.RFC1123Z, time.ANSIC, "2/Jan/2006:15:04:05 -0700",
}

// settle validates the date order after the whole column has been read.
func (c *clock) settle() error {
	day, month := c.sure[0], c.sure[1]
	switch {
	case c.dates != "" || day.line == 0 && month.line == 0 && (c.unsure.line == 0 || c.halfDay):
		return nil
	case day.line > 0 && month.line > 0:
		return fmt.Errorf("line %d has the date %q, with the day first, and line %d has %q, with the month first: use one order throughout", day.line, day.text, month.line, month.text)
	case day.line > 0 && c.unsure.line > 0:
		return errDayFirst
	case day.line == 0 && month.line == 0:
		return fmt.Errorf("line %d: the order of day and month in %q is ambiguous, and no other date resolves it: use --dates %s or --dates %s", c.unsure.line, c.unsure.text, DayFirst, MonthFirst)
	}
	return nil
}

// found describes the detected time format for the user.
func (c *clock) found() string {
	says := fmt.Sprintf("times like %q", c.example)
	switch {
	case c.layout != "" || c.unsure.line == 0 && c.sure == [2]witness{}:
	case c.dates == DayFirst || c.dates == "" && c.sure[0].line > 0:
		says += ", the day first"
	default:
		says += ", the month first"
	}
	return says
}

// Ranges of numeric timestamps. Spreadsheets count days from the end of 1899.
const (
	sheetDayMin, sheetDayMax = 20_000, 80_000 // 1954 to 2119
	epochSecondsMin          = 100_000_000    // 1973
	epochMin                 = 1e11           // larger values are milliseconds, microseconds or nanoseconds
)

// asNumber parses a timestamp that is a single number.
func asNumber(text string) (time.Time, bool) {
	if len(text) < 5 || text[0] < '0' || text[0] > '9' || strings.ContainsAny(text, ":/-T ") {
		return time.Time{}, false
	}
	whole, fraction, _ := strings.Cut(strings.Replace(text, ",", ".", 1), ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return time.Time{}, false
	}
	if fraction == "" {
		for _, layout := range []string{"20060102", "20060102150405"} {
			if at, err := time.Parse(layout, whole); err == nil && at.Year() >= 1970 && at.Year() < 2100 {
				return at, true
			}
		}
	}
	part, err := strconv.ParseFloat("0."+fraction+"0", 64)
	switch {
	case err != nil:
		return time.Time{}, false
	case n >= sheetDayMin && n < sheetDayMax:
		ms := math.Round(part * 24 * 3600 * 1000)
		return time.Date(1899, 12, 30+int(n), 0, 0, 0, 0, time.UTC).Add(time.Duration(ms) * time.Millisecond), true
	case n < epochSecondsMin:
		return time.Time{}, false
	}
	unit := time.Second
	for limit := int64(epochMin); n >= limit && unit > time.Nanosecond; limit *= 1000 {
		unit /= 1000
	}
	per := int64(time.Second / unit)
	return time.Unix(n/per, n%per*int64(unit)+int64(math.Round(part*float64(unit)))).UTC(), true
}

// numeric parses a date of three numbers and the time after it.
func (c *clock) numeric(s *scanner, from witness) (time.Time, bool) {
	first, wide := s.number()
	separator := s.one("-/.")
	second, _ := s.number()
	if separator == 0 || s.one(string(separator)) == 0 {
		return time.Time{}, false
	}
	third, thirdWide := s.number()
	year, month, day := first, second, third
	if wide != 4 {
		if year = third; thirdWide == 2 {
			year += 2000
		} else if thirdWide != 4 {
			return time.Time{}, false
		}
		if day, month = second, first; c.dayFirst(first, second, separator, from) {
			day, month = first, second
		}
	}
	at, ok := s.clock(year, month, day)
	c.halfDay = c.halfDay || s.halfDay
	return at, ok
}

// dayFirst reports whether first is the day, and records the evidence.
func (c *clock) dayFirst(first, second int, separator byte, from witness) bool {
	switch {
	case separator == '.': // dotted dates are always day-first
		return true
	case first == second:
		return false
	case first > 12:
		if c.sure[0].line == 0 {
			c.sure[0] = from
		}
		return c.dates != MonthFirst
	case second > 12:
		if c.sure[1].line == 0 {
			c.sure[1] = from
		}
		return c.dates == DayFirst
	}
	if c.unsure.line == 0 {
		c.unsure = from
	}
	return c.dates == DayFirst
}
