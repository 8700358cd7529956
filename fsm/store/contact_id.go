package store

import (
	"slices"
	"strings"
)

// The lengths of a phone number.
const (
	minPhoneDigits = 7
	maxPhoneDigits = 15
)

const phoneSeparators = "-.()/ "

// startsWithYear reports whether a number is a date, or a serial number such as 2026-000123.
func startsWithYear(number string) bool {
	return strings.IndexAny(number, phoneSeparators) == len("2026") && (number[:2] == "19" || number[:2] == "20")
}

// IsEmailOrPhone reports whether an id is an email address or a phone number. Plain digits, which
// providers use as ids, count only if they are one of addresses, with or without the country code.
func IsEmailOrPhone(id string, addresses []string) bool {
	if local, domain, _ := strings.Cut(id, "@"); local != "" && strings.Contains(domain, ".") {
		return true
	}
	digits := phoneDigits(id)
	if len(digits) < minPhoneDigits {
		return false
	}
	grouped := strings.ContainsAny(strings.TrimPrefix(id, "-"), phoneSeparators) && len(digits) <= maxPhoneDigits && !startsWithYear(id)
	return grouped || strings.Contains(id, "+") || slices.ContainsFunc(addresses, func(address string) bool {
		other := phoneDigits(address)
		return len(other) >= minPhoneDigits && (strings.HasSuffix(other, digits) || strings.HasSuffix(digits, other))
	})
}

// phoneDigits returns the digits of a phone number without leading zeros, or "" if text is not one.
// It ignores a scheme such as whatsapp: before a plus.
func phoneDigits(text string) string {
	if _, number, found := strings.Cut(text, ":+"); found {
		text = number
	}
	var digits []byte
	for _, b := range []byte(text) {
		if b >= '0' && b <= '9' {
			digits = append(digits, b)
		} else if strings.IndexByte("+"+phoneSeparators, b) < 0 {
			return ""
		}
	}
	return strings.TrimLeft(string(digits), "0")
}
