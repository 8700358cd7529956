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

// A timestampParser parses the timestamps of one column. It accepts ISO 8601 and similar forms, dates with
// the year last or a month name, Unix times and spreadsheet serial dates. Times without a zone
// are UTC.
type timestampParser struct {
	layout  string // if set, the only accepted layout
	dates   string // DayFirst, MonthFirst, or "" to detect
	example string // a timestamp from the file

	unambiguous [2]dateSample // a date that proves day-first, and one that proves month-first
	ambiguous   dateSample    // the first ambiguous date
	twelveHour  bool          // the column uses AM and PM, which suggests month-first
}

// A dateSample is a date used as evidence for the date order.
type dateSample struct {
	line int
	text string
}

// errDayFirst means that dates were parsed as month-first before one proved the column to be
// day-first.
var errDayFirst = errors.New("the day comes first")

var errNoTime = errors.New("not a recognised time format")

func (c *timestampParser) parse(text string, line int) (time.Time, error) {
	c.example = cmp.Or(c.example, text)
	if c.layout != "" {
		return time.Parse(c.layout, text)
	}
	if at, ok := parseNumericTimestamp(text); ok {
		return at, nil
	}
	plain := text
	if strings.ContainsAny(text, "\u00a0\u202f") { // non-breaking spaces
		plain = strings.Join(strings.Fields(text), " ")
	}
	if at, ok := c.parseNumericDate(&timeScanner{rest: plain}, dateSample{line, text}); ok {
		return at, nil
	}
	for _, layout := range monthNameLayouts {
		if at, err := time.Parse(layout, plain); err == nil {
			return at, nil
		}
	}
	return time.Time{}, errNoTime
}

// monthNameLayouts are the common layouts with a month name.
var monthNameLayouts = []string{
	"2 Jan 2006 15:04:05", "2 Jan 2006 15:04", "2 January 2006 15:04:05", "2 January 2006 15:04", "2-Jan-2006 15:04:05", "2-Jan-2006 15:04", "2-Jan-06 15:04",
	"Jan 2, 2006 3:04:05 PM", "Jan 2, 2006, 3:04:05 PM", "Jan 2, 2006 3:04 PM", "Jan 2, 2006, 3:04 PM", "January 2, 2006 3:04 PM", "Jan 2, 2006 15:04:05", "Jan 2, 2006 15:04",
	time.RFC1123Z, time.ANSIC, "2/Jan/2006:15:04:05 -0700",
}

// validateDateOrder validates the date order after the whole column has been read.
func (c *timestampParser) validateDateOrder() error {
	day, month := c.unambiguous[0], c.unambiguous[1]
	switch {
	case c.dates != "" || day.line == 0 && month.line == 0 && (c.ambiguous.line == 0 || c.twelveHour):
		return nil
	case day.line > 0 && month.line > 0:
		return fmt.Errorf("line %d has the date %q, with the day first, and line %d has %q, with the month first: use one order throughout", day.line, day.text, month.line, month.text)
	case day.line > 0 && c.ambiguous.line > 0:
		return errDayFirst
	case day.line == 0 && month.line == 0:
		return fmt.Errorf("line %d: the order of day and month in %q is ambiguous, and no other date resolves it: use --dates %s or --dates %s", c.ambiguous.line, c.ambiguous.text, DayFirst, MonthFirst)
	}
	return nil
}

// describeFormat describes the detected time format for the user.
func (c *timestampParser) describeFormat() string {
	message := fmt.Sprintf("times like %q", c.example)
	switch {
	case c.layout != "" || c.ambiguous.line == 0 && c.unambiguous == [2]dateSample{}:
	case c.dates == DayFirst || c.dates == "" && c.unambiguous[0].line > 0:
		message += ", the day first"
	default:
		message += ", the month first"
	}
	return message
}

// Ranges of numeric timestamps. Spreadsheets count days from the end of 1899.
const (
	sheetDayMin, sheetDayMax = 20_000, 80_000 // 1954 to 2119
	epochSecondsMin          = 100_000_000    // 1973
	epochMin                 = 1e11           // larger values are milliseconds, microseconds or nanoseconds
)

// parseNumericTimestamp parses a timestamp that is a single number.
func parseNumericTimestamp(text string) (time.Time, bool) {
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
	unitsPerSecond := int64(time.Second / unit)
	return time.Unix(n/unitsPerSecond, n%unitsPerSecond*int64(unit)+int64(math.Round(part*float64(unit)))).UTC(), true
}

// parseNumericDate parses a date of three numbers and the time after it.
func (c *timestampParser) parseNumericDate(s *timeScanner, from dateSample) (time.Time, bool) {
	first, wide := s.scanNumber()
	separator := s.scanOneOf("-/.")
	second, _ := s.scanNumber()
	if separator == 0 || s.scanOneOf(string(separator)) == 0 {
		return time.Time{}, false
	}
	third, thirdWide := s.scanNumber()
	year, month, day := first, second, third
	if wide != 4 {
		if year = third; thirdWide == 2 {
			year += 2000
		} else if thirdWide != 4 {
			return time.Time{}, false
		}
		if day, month = second, first; c.isDayFirst(first, second, separator, from) {
			day, month = first, second
		}
	}
	at, ok := s.scanTimeOfDay(year, month, day)
	c.twelveHour = c.twelveHour || s.twelveHour
	return at, ok
}

// isDayFirst reports whether first is the day, and records the evidence.
func (c *timestampParser) isDayFirst(first, second int, separator byte, from dateSample) bool {
	switch {
	case separator == '.': // dotted dates are always day-first
		return true
	case first == second:
		return false
	case first > 12:
		if c.unambiguous[0].line == 0 {
			c.unambiguous[0] = from
		}
		return c.dates != MonthFirst
	case second > 12:
		if c.unambiguous[1].line == 0 {
			c.unambiguous[1] = from
		}
		return c.dates == DayFirst
	}
	if c.ambiguous.line == 0 {
		c.ambiguous = from
	}
	return c.dates == DayFirst
}
