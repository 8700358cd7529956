package hours

import (
	_ "embed" // the countries
	"slices"
	"strings"
)

// zoneCountries has a line for each country: its code, and the time zones that only it uses. scripts/refresh writes it.
//
//go:embed zone_countries.txt
var zoneCountries string

// CountryOfZone returns the ISO 3166 code of the country that a time zone names, or "" for a zone such as UTC or CET.
func CountryOfZone(zone string) string {
	for line := range strings.Lines(zoneCountries) {
		words := strings.Fields(line)
		if slices.Contains(words[1:], zone) {
			return words[0]
		}
	}
	return ""
}
