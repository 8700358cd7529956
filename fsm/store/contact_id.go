package store

import (
	"slices"
	"strings"
)

// minPhoneDigits is the length from which a number can be a phone number.
const minPhoneDigits = 7

// IsAddress reports whether an id is an email address or a phone number. A number without a plus
// counts only if it is one of addresses, with or without the country code.
func IsAddress(id string, addresses []string) bool {
	if local, domain, _ := strings.Cut(id, "@"); local != "" && strings.Contains(domain, ".") {
		return true
	}
	digits := phoneDigits(id)
	if len(digits) < minPhoneDigits {
		return false
	}
	return strings.Contains(id, "+") || slices.ContainsFunc(addresses, func(address string) bool {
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
		} else if strings.IndexByte("+-.()/ ", b) < 0 {
			return ""
		}
	}
	return strings.TrimLeft(string(digits), "0")
}
