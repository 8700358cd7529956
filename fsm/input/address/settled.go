package address

import (
	"regexp"
	"strconv"
	"sync"

	"github.com/nyaruka/phonenumbers"
)

// A fast path for numbers that are already in E.164 format, as nearly all are. Parsing one with
// the library takes longer than processing the message. Such a number needs parsing only if a
// national prefix follows the country code, like the 0 in +49 0151.

// homePrefixes maps each country calling code to the pattern of its national prefix, or to nil
// if it has none.
var homePrefixes = sync.OnceValue(func() map[string]*regexp.Regexp {
	known := map[string]*regexp.Regexp{}
	all, err := phonenumbers.MetadataCollection()
	if err != nil {
		return known // no fast path: the library parses every number
	}
	for _, country := range all.GetMetadata() {
		code := int(country.GetCountryCode())
		if main := phonenumbers.GetRegionCodeForCountryCode(code); country.GetId() != main {
			continue // shares its code with a main region, whose rules apply
		}
		var prefix *regexp.Regexp
		if digits := country.GetNationalPrefixForParsing(); digits != "" {
			if prefix, err = regexp.Compile("^(?:" + digits + ")"); err != nil {
				continue
			}
		}
		known[strconv.Itoa(code)] = prefix
	}
	return known
})

// isNormalized reports whether number, a plus followed by digits, is already in normal form.
func isNormalized(number string) bool {
	const longestCode = 3
	digits := number[1:]
	for n := 1; n <= min(longestCode, len(digits)); n++ {
		if prefix, known := homePrefixes()[digits[:n]]; known {
			return prefix == nil || !prefix.MatchString(digits[n:])
		}
	}
	return false
}
