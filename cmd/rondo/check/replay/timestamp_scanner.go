package replay

import (
	"strings"
	"time"
)

// A timeScanner parses a timestamp from left to right.
type timeScanner struct {
	rest       string
	twelveHour bool // AM or PM was seen
}

// scanNumber consumes digits and returns their value and count.
func (s *timeScanner) scanNumber() (n, width int) {
	for width < len(s.rest) && width < 9 && s.rest[width] >= '0' && s.rest[width] <= '9' {
		n = n*10 + int(s.rest[width]-'0')
		width++
	}
	s.rest = s.rest[width:]
	return n, width
}

// scanOneOf consumes and returns the next character if it is in of. Otherwise it returns 0.
func (s *timeScanner) scanOneOf(of string) byte {
	if s.rest == "" || strings.IndexByte(of, s.rest[0]) < 0 {
		return 0
	}
	c := s.rest[0]
	s.rest = s.rest[1:]
	return c
}

func (s *timeScanner) skipSpaces() { s.rest = strings.TrimLeft(s.rest, " ") }

// scanWord consumes one of words, ignoring case.
func (s *timeScanner) scanWord(words ...string) string {
	for _, w := range words {
		if len(s.rest) >= len(w) && strings.EqualFold(s.rest[:len(w)], w) {
			s.rest = s.rest[len(w):]
			return w
		}
	}
	return ""
}

// scanTimeOfDay consumes the time of day and zone after a date. ok is false if input remains or a value
// is out of range.
func (s *timeScanner) scanTimeOfDay(year, month, day int) (at time.Time, ok bool) {
	s.scanOneOf("Tt,")
	s.skipSpaces()
	var hour, minute, second, nanos int
	if s.rest != "" {
		var wide int
		if hour, wide = s.scanNumber(); wide == 0 || wide > 2 || s.scanOneOf(":") == 0 {
			return at, false
		}
		if minute, wide = s.scanNumber(); wide != 2 {
			return at, false
		}
		if s.scanOneOf(":") != 0 {
			if second, wide = s.scanNumber(); wide != 2 {
				return at, false
			}
			if s.scanOneOf(".,") != 0 {
				if nanos, ok = s.scanFraction(); !ok {
					return at, false
				}
			}
		}
	}
	if hour, ok = s.scanAMPM(hour); !ok {
		return at, false
	}
	zone, ok := s.scanZone()
	at = time.Date(year, time.Month(month), day, hour, minute, second, nanos, zone)
	fits := month >= 1 && month <= 12 && day >= 1 && at.Day() == day && hour < 24 && minute < 60 && second < 60
	return at, ok && fits && s.rest == ""
}

func (s *timeScanner) scanFraction() (nanos int, ok bool) {
	nanos, width := s.scanNumber()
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

// scanAMPM consumes AM or PM and returns the 24-hour value of hour.
func (s *timeScanner) scanAMPM(hour int) (int, bool) {
	s.skipSpaces()
	switch word := s.scanWord("AM", "PM", "a.m.", "p.m."); {
	case word == "":
		return hour, true
	case hour < 1 || hour > 12:
		return 0, false
	default:
		s.twelveHour = true
		hour %= 12
		if word[0]|0x20 == 'p' {
			hour += 12
		}
		return hour, true
	}
}

// scanZone consumes Z, UTC or an offset. Names such as EST are ambiguous and not accepted.
func (s *timeScanner) scanZone() (*time.Location, bool) {
	s.skipSpaces()
	if s.scanWord("Z", "UTC", "GMT"); s.rest == "" {
		return time.UTC, true
	}
	sign := s.scanOneOf("+-")
	hours, wide := s.scanNumber()
	minutes := 0
	switch {
	case sign == 0 || wide != 2 && wide != 4:
		return time.UTC, false
	case wide == 4:
		hours, minutes = hours/100, hours%100
	case s.scanOneOf(":") != 0:
		if minutes, wide = s.scanNumber(); wide != 2 {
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
