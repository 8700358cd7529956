// Package address normalises contact addresses, so that +49 (0)151 234-56789 equals
// tel:+4915123456789 and Ann@Example.com equals ann@example.com.
//
// The phone number tables change between library versions, so the state machine never calls this
// package. The receiving node normalises an address and puts the result in the command. Normal
// forms are only for comparison; users see the address as written.
//
// Start with Normalizer.Form. phone.go handles phone numbers.
package address

import (
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"
)

// Version identifies the normalisation rules. Increase it whenever the expected forms in the
// tests change, including through a library upgrade. The leader then renormalises all contacts.
const Version = 2

// maxBytes is the maximum length of a normal form. An address with a longer one is left as
// written.
const maxBytes = 200

// A Normalizer is the context for interpreting phone numbers without a country code.
type Normalizer struct {
	// Region is the default country, such as DE. If it is empty, national numbers are left as
	// written.
	Region string

	// International means that a digits-only number starts with a country code, as on WhatsApp.
	International bool
}

// Renormalize renormalises an address whose current form is known, after the default Normalizer changed
// from before to now. An address that was normalised in a more specific context, such as an
// inbox in another country, keeps its form.
func Renormalize(written, known string, before, now Normalizer) string {
	withoutRegion := Normalizer{}.Normalize(written)
	if isSelfContained := strings.HasPrefix(withoutRegion, "+") || strings.Contains(withoutRegion, "@"); isSelfContained {
		return withoutRegion
	}
	if known != written && known != withoutRegion && known != before.Normalize(written) {
		return known
	}
	return now.Normalize(written)
}

// whatsAppUser matches the id of a WhatsApp user whose phone number is hidden.
var whatsAppUser = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[A-Z]{2}\.(ENT\.)?[A-Za-z0-9]{1,128}$`) })

// Normalize returns the normal form of an address. It is idempotent. Text that is neither an email
// address nor a possible phone number only loses its invisible characters.
func (r Normalizer) Normalize(written string) string {
	if !utf8.ValidString(written) {
		return written
	}
	text := stripInvisible(written)
	form := foldSpelling(r.normalizeAddress(norm.NFKC.String(text)))
	if form == "" {
		form = norm.NFC.String(text)
	}
	if form == "" || len(form) > maxBytes {
		return written
	}
	return form
}

// normalizeAddress normalises an email address, a phone number or a WhatsApp user id. It returns "" for
// anything else.
func (r Normalizer) normalizeAddress(text string) string {
	scheme, rest, schemed := strings.Cut(text, ":")
	if !schemed {
		return r.normalizeBare(text)
	}
	rest = strings.TrimLeft(strings.TrimSpace(rest), "/")
	switch strings.ToLower(strings.TrimSpace(scheme)) {
	case "mailto":
		return normalizeEmail(rest)
	case "tel", "sms", "callto":
		return r.normalizePhone(rest)
	case "whatsapp":
		if whatsAppUser().MatchString(rest) {
			return rest
		}
		r.International = true
		return r.normalizePhone(rest)
	default:
		return r.normalizeBare(text) // such as a device address, or ann@[IPv6:::1]
	}
}

func (r Normalizer) normalizeBare(text string) string {
	if !strings.Contains(text, "@") {
		return r.normalizePhone(text)
	}
	if number, isPhone := phoneFromWhatsAppAddress(text); isPhone {
		r.International = true
		return r.normalizePhone(number)
	}
	return normalizeEmail(text)
}

// phoneFromWhatsAppAddress extracts the number from a WhatsApp address such as
// 4915123456789:12@s.whatsapp.net, where 12 is the device.
func phoneFromWhatsAppAddress(text string) (number string, ok bool) {
	number, host, _ := strings.Cut(text, "@")
	if host != "s.whatsapp.net" && host != "c.us" {
		return "", false
	}
	number, _, _ = strings.Cut(number, ":")
	return number, true
}

// normalizeEmail normalises an email address, bare or in header form: Ann <ann@example.com>.
func normalizeEmail(text string) string {
	if begin := strings.LastIndexByte(text, '<'); begin >= 0 && strings.HasSuffix(text, ">") {
		text = strings.TrimSpace(text[begin+1 : len(text)-1])
	}
	at := strings.LastIndexByte(text, '@')
	if at <= 0 || at == len(text)-1 || strings.ContainsFunc(text, unicode.IsSpace) {
		return ""
	}
	domain := strings.TrimRight(text[at+1:], ".")
	if domain == "" {
		return ""
	}
	if unicoded, err := idna.Punycode.ToUnicode(strings.ToLower(domain)); err == nil {
		domain = unicoded
	}
	return norm.NFC.String(strings.Map(foldCase, text[:at]+"@"+domain))
}

// foldCase folds the case of r, including letters with three forms such as the Greek sigma.
func foldCase(r rune) rune {
	if r < utf8.RuneSelf {
		return unicode.ToLower(r)
	}
	smallest := r
	for next := unicode.SimpleFold(r); next != r; next = unicode.SimpleFold(next) {
		smallest = min(smallest, next)
	}
	return unicode.ToLower(smallest)
}

// stripInvisible removes directional marks, zero-width characters and surrounding whitespace.
func stripInvisible(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cf, unicode.Cc, unicode.Variation_Selector) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, text))
}
