package replay

import (
	"strings"
	"time"
)

// A scanner parses a timestamp from left to right.
type scanner struct {
	rest    string
	halfDay bool // AM or PM was seen
}

// number consumes digits and returns their value and count.
func (s *scanner) number() (n, width int) {
	for width < len(s.rest) && width < 9 && s.rest[width] >= '0' && s.rest[width] <= '9' {
		n = n*10 + int(s.rest[width]-'0')
		width++
	}
	s.rest = s.rest[width:]
	return n, width
}

// one consumes and returns the next character if it is in of. Otherwise it returns 0.
func (s *scanner) one(of string) byte {
	if s.rest == "" || strings.IndexByte(of, s.rest[0]) < 0 {
		return 0
	}
	c := s.rest[0]
	s.rest = s.rest[1:]
	return c
}

func (s *scanner) blanks() { s.rest = strings.TrimLeft(s.rest, " ") }

// word consumes one of words, ignoring case.
func (s *scanner) word(words ...string) string {
	for _, w := range words {
		if len(s.rest) >= len(w) && strings.EqualFold(s.rest[:len(w)], w) {
			s.rest = s.rest[len(w):]
			return w
		}
	}
	return ""
}

// clock consumes the time of day and zone after a date. ok is false if input remains or a value
// is out of range.
func (s *scanner) clock(year, month, day int) (at time.Time, ok bool) {
	s.one("Tt,")
	s.blanks()
	var hour, minute, second, nanos int
	if s.rest != "" {
		var wide int
		if hour, wide = s.number(); wide == 0 || wide > 2 || s.one(":") == 0 {
			return at, false
		}
		if minute, wide = s.number(); wide != 2 {
			return at, false
		}
		if s.one(":") != 0 {
			if second, wide = s.number(); wide != 2 {
				return at, false
			}
			if s.one(".,") != 0 {
				if nanos, ok = s.fraction(); !ok {
					return at, false
				}
			}
		}
	}
	if hour, ok = s.half(hour); !ok {
		return at, false
	}
	zone, ok := s.zone()
	at = time.Date(year, time.Month(month), day, hour, minute, second, nanos, zone)
	fits := month >= 1 && month <= 12 && day >= 1 && at.Day() == day && hour < 24 && minute < 60 && second < 60
	return at, ok && fits && s.rest == ""
}

func (s *scanner) fraction() (nanos int, ok bool) {
	nanos, width := s.number()
	if width == 0 {
		return 0, false
	}
	for range 9 - width {
		nanos *= 10
	}
	for s.rest != "" && s.rest[0] >= '0' && s.rest[0] <= '9' { // finer than a nanosecond
		s.rest = s.rest[1:]
	}
	return nanos, true
}

// half consumes AM or PM and returns the 24-hour value of hour.
func (s *scanner) half(hour int) (int, bool) {
	s.blanks()
	switch word := s.word("AM", "PM", "a.m.", "p.m."); {
	case word == "":
		return hour, true
	case hour < 1 || hour > 12:
		return 0, false
	default:
		s.halfDay = true
		hour %= 12
		if word[0]|0x20 == 'p' {
			hour += 12
		}
		return hour, true
	}
}

// zone consumes Z, UTC or an offset. Names such as EST are ambiguous and not accepted.
func (s *scanner) zone() (*time.Location, bool) {
	s.blanks()
	if s.word("Z", "UTC", "GMT"); s.rest == "" {
		return time.UTC, true
	}
	sign := s.one("+-")
	hours, wide := s.number()
	minutes := 0
	switch {
	case sign == 0 || wide != 2 && wide != 4:
		return time.UTC, false
	case wide == 4:
		hours, minutes = hours/100, hours%100
	case s.one(":") != 0:
		if minutes, wide = s.number(); wide != 2 {
			return time.UTC, false
		}
	}
	offset := hours*3600 + minutes*60
	if sign == '-' {
		offset = -offset
	}
	if offset == 0 {
		return time.UTC, hours == 0
	}
	return time.FixedZone("", offset), hours < 15 && minutes < 60
}
