package store

import (
	"cmp"
	"strconv"
	"strings"
	"time"
)

// Custom fields and attributes are text. The ordering operators read that text as a number or a
// date, and are false if it is neither. Invariant: the accepted formats never change, so they are
// parsed here and not by a library.

// A decimal is an exact number of any size.
type decimal struct {
	negative        bool
	whole, fraction string // digits, without leading and trailing zeros respectively
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// parseDecimal reads a number such as 500, -3 or 19.99. It accepts no thousands separators, because
// "1,500" means different numbers in different countries.
func parseDecimal(text string) (d decimal, ok bool) {
	text, negative := strings.CutPrefix(strings.Trim(text, " "), "-")
	if !negative {
		text = strings.TrimPrefix(text, "+")
	}
	whole, fraction, point := strings.Cut(text, ".")
	d = decimal{whole: strings.TrimLeft(whole, "0"), fraction: strings.TrimRight(fraction, "0")}
	d.negative = negative && d != decimal{}
	return d, isDigits(whole) && (!point || isDigits(fraction))
}

func (d decimal) compare(other decimal) int {
	order := cmp.Or(cmp.Compare(len(d.whole), len(other.whole)), strings.Compare(d.whole, other.whole), strings.Compare(d.fraction, other.fraction))
	if d.negative != other.negative {
		order = 1
	}
	if d.negative {
		return -order
	}
	return order
}

func (c *Condition) matchesDecimal(text string) bool {
	number, isNumber := parseDecimal(text)
	wanted, valid := parseDecimal(c.Value)
	return isNumber && valid && matchesOrdering(c.Op, number.compare(wanted))
}

// A timeRange is a day or a second, in Unix seconds. to is exclusive.
type timeRange struct{ from, to int64 }

const secondsPerDay = 24 * 3600

// parseDigitGroups returns the numbers in text if it has the shape of layout, in which 0 stands for a digit.
func parseDigitGroups(text, layout string) (list []int, ok bool) {
	if len(text) != len(layout) {
		return nil, false
	}
	list = []int{0}
	for i := range len(layout) {
		switch {
		case layout[i] == '0' && text[i] >= '0' && text[i] <= '9':
			list[len(list)-1] = 10*list[len(list)-1] + int(text[i]-'0')
		case layout[i] != '0' && layout[i] == text[i]:
			list = append(list, 0)
		default:
			return nil, false
		}
	}
	return list, true
}

// parseDate reads a day in UTC, such as 2026-12-31, or a time, such as 2026-12-31T09:30:00+01:00.
// A time can have a space for the T, and can omit the seconds and the offset (UTC).
func parseDate(text string) (timeRange, bool) {
	day, clock, timed := strings.Cut(strings.Replace(strings.Trim(text, " "), " ", "T", 1), "T")
	n, ok := parseDigitGroups(day, "0000-00-00")
	if !ok {
		return timeRange{}, false
	}
	date := time.Date(n[0], time.Month(n[1]), n[2], 0, 0, 0, 0, time.UTC)
	start, exists := date.Unix(), int(date.Month()) == n[1] && date.Day() == n[2]
	if !timed {
		return timeRange{start, start + secondsPerDay}, exists
	}
	seconds, ok := parseTimeOfDay(clock)
	return timeRange{start + seconds, start + seconds + 1}, exists && ok
}

// parseTimeOfDay returns the seconds from midnight in UTC.
func parseTimeOfDay(text string) (seconds int64, ok bool) {
	if at := strings.IndexAny(text, "+-"); at >= 0 {
		n, ok := parseDigitGroups(text[at+1:], "00:00")
		if !ok || n[0] > 23 || n[1] > 59 {
			return 0, false
		}
		if seconds = int64(n[0]*3600 + n[1]*60); text[at] == '+' {
			seconds = -seconds
		}
		text = text[:at]
	} else {
		text = strings.TrimSuffix(text, "Z")
	}
	text, fraction, point := strings.Cut(text, ".")
	if len(text) == len("00:00") && !point {
		text += ":00"
	}
	n, ok := parseDigitGroups(text, "00:00:00")
	if !ok || n[0] > 23 || n[1] > 59 || n[2] > 59 || point && !isDigits(fraction) {
		return 0, false
	}
	return seconds + int64(n[0]*3600+n[1]*60+n[2]), true
}

// parseDateValue reads a condition's value: a date, or "today" or "now" with an optional offset in
// days, hours or minutes, such as today+30d or now-2h.
func parseDateValue(text string, nowMs int64) (timeRange, bool) {
	now, length := nowMs/1000, int64(1)
	offset, relative := strings.CutPrefix(text, "now")
	if !relative {
		if offset, relative = strings.CutPrefix(text, "today"); !relative {
			return parseDate(text)
		}
		now, length = now-now%secondsPerDay, secondsPerDay
	}
	if offset == "" {
		return timeRange{now, now + length}, true
	}
	unit := strings.IndexByte("mhd", offset[len(offset)-1])
	n, err := strconv.ParseInt(offset[:len(offset)-1], 10, 24)
	if err != nil || unit < 0 || offset[0] != '+' && offset[0] != '-' {
		return timeRange{}, false
	}
	step := [...]int64{60, 3600, secondsPerDay}[unit]
	return timeRange{now + n*step, now + n*step + length}, step >= length
}

// matchesDate compares the start of the date in text with the whole period of the value, so that
// any time on a day is neither before nor after that day.
func (c *Condition) matchesDate(text string, nowMs int64) bool {
	date, isDate := parseDate(text)
	wanted, valid := parseDateValue(c.Value, nowMs)
	order := 0
	if date.from < wanted.from {
		order = -1
	} else if date.from >= wanted.to {
		order = 1
	}
	return isDate && valid && matchesOrdering(c.Op, order)
}

// matchesOrdering reports whether an operator accepts the result of comparing a field with the value.
func matchesOrdering(op string, order int) bool {
	switch op {
	case OpIs:
		return order == 0
	case OpAtLeast, OpOnOrAfter:
		return order >= 0
	case OpAtMost, OpOnOrBefore:
		return order <= 0
	case OpMoreThan, OpAfter:
		return order > 0
	case OpLessThan, OpBefore:
		return order < 0
	default:
		return false
	}
}
