package address

import (
	"regexp"
	"strings"
)

// In three countries, WhatsApp and the telephone networks write one mobile number differently.
var secondSpellings = []struct {
	region, code string
	pattern      *regexp.Regexp
	normal       string
}{
	{"BR", "+55", regexp.MustCompile(`^\+55([1-9]{2})([6-9]\d{7})$`), "+55${1}9${2}"}, // without the ninth digit; landlines begin with 2 to 5
	{"MX", "+52", regexp.MustCompile(`^\+521([2-9]\d{9})$`), "+52${1}"},               // with the former prefix for mobiles
	{"AR", "+54", regexp.MustCompile(`^\+549([1-3]\d{9})$`), "+54${1}"},               // with the prefix for mobiles
}

// foldSpelling returns the one form that both spellings of a number share.
func foldSpelling(number string) string {
	for _, s := range secondSpellings {
		if strings.HasPrefix(number, s.code) {
			return s.pattern.ReplaceAllString(number, s.normal)
		}
	}
	return number
}

// AsDialed returns the number to call or message for an address and its normal form. That is the
// written spelling if there are two, because only it is known to work. Otherwise it is the normal form.
func AsDialed(written, normalized string) string {
	for _, s := range secondSpellings {
		if !strings.HasPrefix(normalized, s.code) {
			continue
		}
		if number := (Normalizer{Region: s.region}).normalizeAddress(written); foldSpelling(number) == normalized {
			return number
		}
	}
	return normalized
}
