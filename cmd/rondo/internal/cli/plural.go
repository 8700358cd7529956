package cli

import "strconv"

// FormatCount formats a number with its noun: 1 row, 2 rows.
func FormatCount(n int, noun string) string { return strconv.Itoa(n) + " " + Pluralize(n, noun) }

// Pluralize returns the singular or plural of noun for n. The plural defaults to noun + "s".
func Pluralize(n int, noun string, plural ...string) string {
	switch {
	case n == 1:
		return noun
	case len(plural) > 0:
		return plural[0]
	}
	return noun + "s"
}
