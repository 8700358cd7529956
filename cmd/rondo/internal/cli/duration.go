package cli

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

// A Unit is the unit in which a flag, field or setting stores a duration, and in which it reads a bare number.
type Unit struct {
	name     string
	length   time.Duration
	examples string
}

// The units of the API's fields.
var (
	Seconds = Unit{"seconds", time.Second, "90s, 2m or 7d"}
	Days    = Unit{"days", day, "7d or 365d"}
)

var unitsBySuffix = map[string]Unit{
	"ms":      {"milliseconds", time.Millisecond, "300ms or 2s"},
	"seconds": Seconds,
	"minutes": {"minutes", time.Minute, "5m or 30m"},
	"hours":   {"hours", time.Hour, "6h or 1d"},
	"days":    Days,
}

// FindUnit returns the unit that ends the name of a numeric field or setting, as in wrap_up_seconds.
func FindUnit(name string) (Unit, bool) {
	unit, found := unitsBySuffix[name[strings.LastIndexAny(name, "_/")+1:]]
	return unit, found
}

// ParseCount returns the number of units in a duration or a bare number. It never rounds. The error says what to enter.
func (u Unit) ParseCount(text string) (uint32, error) {
	if count, err := strconv.ParseUint(text, 10, 32); err == nil {
		return uint32(count), nil
	}
	duration, ok := parseDurationWithUnit(text)
	switch {
	case !ok || duration < 0 || duration/u.length > math.MaxUint32:
		return 0, u.newSyntaxError()
	case duration%u.length != 0:
		return 0, fmt.Errorf("use a whole number of %s, such as %s", u.name, u.examples)
	}
	return uint32(duration / u.length), nil
}

// ConvertIfDuration returns a duration as a bare number of units. It returns other text unchanged, for the cluster to validate.
func (u Unit) ConvertIfDuration(text string) string {
	count, err := u.ParseCount(text)
	if err != nil {
		return text
	}
	return fmt.Sprint(count)
}

// FormatSeconds returns a number of seconds as a duration that flags accept, such as 1h30m. Zero and other values get no unit.
func FormatSeconds(value any) string {
	seconds, err := strconv.ParseUint(FormatValue(value), 10, 32)
	if err != nil || seconds == 0 {
		return FormatValue(value)
	}
	rest := time.Duration(seconds) * time.Second
	var text strings.Builder
	for _, suffix := range []string{"days", "hours", "minutes", "seconds"} {
		length := unitsBySuffix[suffix].length
		if rest >= length {
			fmt.Fprintf(&text, "%d%c", rest/length, suffix[0])
		}
		rest %= length
	}
	return text.String()
}

func (u Unit) newSyntaxError() error {
	return fmt.Errorf("use a duration such as %s, or a number of %s", u.examples, u.name)
}

// ParseDuration parses a duration of any precision and sign, or a bare number of seconds.
func ParseDuration(text string) (time.Duration, error) {
	if _, err := strconv.Atoi(text); err == nil {
		text += "s"
	}
	duration, ok := parseDurationWithUnit(text)
	if !ok {
		return 0, Seconds.newSyntaxError()
	}
	return duration, nil
}

var daysPattern = regexp.MustCompile(`^([0-9.]+)d([0-9].*)?$`)

// parseDurationWithUnit extends Go's syntax with days of 24 hours, as in 7d or 1d12h.
func parseDurationWithUnit(text string) (time.Duration, bool) {
	if parts := daysPattern.FindStringSubmatch(text); parts != nil {
		const hoursPerDay = 24
		// Go sums repeated units, so it also handles the fractions and detects an overflow.
		text = strings.Repeat(parts[1]+"h", hoursPerDay) + parts[2]
	}
	duration, err := time.ParseDuration(text)
	return duration, err == nil
}

// FormatDuration formats a duration for reading, with at most two units.
func FormatDuration(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%d s", d/time.Second)
	case d < time.Hour:
		return fmt.Sprintf("%d min %d s", d/time.Minute, d%time.Minute/time.Second)
	case d < day:
		return fmt.Sprintf("%d h %d min", d/time.Hour, d%time.Hour/time.Minute)
	default:
		return fmt.Sprintf("%d d %d h", d/day, d%day/time.Hour)
	}
}
