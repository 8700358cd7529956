package address

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/nyaruka/phonenumbers/v2"
	"golang.org/x/text/unicode/norm"
)

const (
	// minNational is the minimum length of a national number. Shorter numbers are short codes,
	// whose meaning differs by country.
	minNational = 7

	// separators are the formatting characters allowed between digits.
	separators = "-.‐‑‒–—―−·/()[]~"
)

// normalizePhone returns a possible phone number in E.164 format, or "".
func (r Normalizer) normalizePhone(text string) string {
	digits, plus := phoneDigits(text)
	if digits == "" {
		return ""
	}
	if plus {
		if full := "+" + digits; full == text && isNormalized(full) {
			return full
		}
		return formatIfPossible("+"+digits, "")
	}
	if rest, dialled := strings.CutPrefix(digits, "00"); dialled {
		if form := formatIfPossible("+"+rest, ""); form != "" {
			return form
		}
	}
	if r.International {
		if form := formatIfPossible("+"+digits, ""); form != "" {
			return form
		}
	}
	if r.Region == "" || len(digits) < minNational {
		return ""
	}
	return r.normalizeNational(digits)
}

// normalizeNational normalises a number without a leading plus. The digits may still start with the
// region's own country code.
func (r Normalizer) normalizeNational(digits string) string {
	if form := formatIfPossible("+"+digits, ""); form != "" {
		abroad, err := phonenumbers.Parse(form, "")
		if err == nil && phonenumbers.IsValidNumberForRegion(abroad, r.Region) {
			return form
		}
	}
	return formatIfPossible(digits, r.Region)
}

// phoneDigits returns the digits of text, in any script, if it is only a phone number, and whether
// it starts with a plus.
func phoneDigits(text string) (digits string, plus bool) {
	var b strings.Builder
	for _, r := range text {
		switch {
		case r >= '0' && r <= '9':
			b.WriteRune(r)
		case r == '+' && b.Len() == 0 && !plus:
			plus = true
		case unicode.Is(unicode.Nd, r):
			b.WriteByte(asciiDigit(r))
		case unicode.IsSpace(r), strings.ContainsRune(separators, r):
		default:
			return "", false
		}
	}
	return b.String(), plus
}

// asciiDigit converts a decimal digit of any script to ASCII. Unicode encodes each script's digits
// consecutively.
func asciiDigit(r rune) byte {
	zero := r
	for unicode.Is(unicode.Nd, zero-1) {
		zero--
	}
	return '0' + byte((r-zero)%10)
}

// formatIfPossible returns a possible number in E.164 format, or "". A number that would change if
// parsed again is rejected, to keep Normalize idempotent.
func formatIfPossible(text, region string) string {
	form := parsePhone(text, region)
	if form != text && form != parsePhone(form, "") {
		return ""
	}
	return form
}

func parsePhone(text, region string) string {
	number, err := phonenumbers.Parse(text, region)
	if err != nil || !phonenumbers.IsPossibleNumber(number) {
		return ""
	}
	return phonenumbers.Format(number, phonenumbers.E164)
}

// IsKnownRegion reports whether an ISO 3166 country code, such as DE, has a numbering plan.
func IsKnownRegion(region string) bool {
	return phonenumbers.GetCountryCodeForRegion(region) != 0
}

// phoneChannels are the channel kinds that identify people by phone number.
var phoneChannels = []string{"", "sms", "mms", "rcs", "imessage", "whatsapp", "signal", "viber", "phone", "voice", "call", "form"}

// NormalizerForChannel returns the Normalizer for a channel kind, given the cluster's region. On channels
// without phone numbers, digits are opaque ids.
func NormalizerForChannel(kind, region string) Normalizer {
	kind = strings.ToLower(kind)
	if !slices.Contains(phoneChannels, kind) {
		region = ""
	}
	return Normalizer{Region: region, International: kind == "whatsapp"}
}

// NormalizedPrefixes returns the normal-form prefixes that a partly typed number may have. In Germany,
// 0151 23 gives +4915123.
func (r Normalizer) NormalizedPrefixes(text string) []string {
	const least = 3
	digits, plus := phoneDigits(norm.NFKC.String(stripInvisible(text)))
	if len(digits) < least {
		return nil
	}
	if plus {
		return []string{"+" + digits}
	}
	if rest, dialled := strings.CutPrefix(digits, "00"); dialled {
		return []string{"+" + rest}
	}
	list := []string{"+" + digits}
	if code := phonenumbers.GetCountryCodeForRegion(r.Region); code != 0 {
		home := strings.TrimPrefix(digits, phonenumbers.GetNddPrefixForRegion(r.Region, true))
		list = append(list, "+"+strconv.Itoa(code)+home)
	}
	return list
}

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
