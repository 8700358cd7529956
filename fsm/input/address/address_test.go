package address

import (
	"fmt"
	"strconv"
	"testing"
	"unicode/utf8"

	"github.com/nyaruka/phonenumbers/v2"
)

// TestNormalize pins the normal forms. If a library update changes one, raise Version, because stored
// contacts have the old form.
func TestNormalize(t *testing.T) {
	nowhere, germany, whatsApp := Normalizer{}, Normalizer{Region: "DE"}, Normalizer{International: true}
	for _, c := range []struct {
		reading       Normalizer
		written, form string
	}{
		{nowhere, "ann.smith@example.com", "ann.smith@example.com"},
		{nowhere, "Ann.Smith@Example.COM", "ann.smith@example.com"},
		{nowhere, " mailto:Ann.Smith@example.com ", "ann.smith@example.com"},
		{nowhere, `"Smith, Ann" <Ann.Smith@example.com>`, "ann.smith@example.com"},
		{nowhere, "ＡＮＮ@example.com", "ann@example.com"},
		{nowhere, "ju\u0308rgen@example.com", "j\u00fcrgen@example.com"},
		{nowhere, "J\u00dcRGEN@XN--MNCHEN-3YA.de", "j\u00fcrgen@m\u00fcnchen.de"},
		{nowhere, "\u039f\u0394\u039f\u03a3@example.com", "\u03bf\u03b4\u03bf\u03c3@example.com"},
		{nowhere, "\u03bf\u03b4\u03bf\u03c2@example.com", "\u03bf\u03b4\u03bf\u03c3@example.com"},
		{nowhere, "ann@example.com.", "ann@example.com"},
		{nowhere, "ann+tag@example.com", "ann+tag@example.com"}, // may be another person's address

		{nowhere, "+4915123456789", "+4915123456789"},
		{nowhere, "+49 151 234 56789", "+4915123456789"},
		{nowhere, "+49\u00a0151\u00a023456789", "+4915123456789"},
		{nowhere, "+49 (0)151 / 234-567.89", "+4915123456789"},
		{nowhere, "(+49) 151 23456789", "+4915123456789"},
		{nowhere, "004915123456789", "+4915123456789"},
		{nowhere, "\uff0b\uff14\uff19\uff11\uff15\uff11\uff12\uff13\uff14\uff15\uff16\uff17\uff18\uff19", "+4915123456789"},
		{nowhere, "+\u0664\u0669\u0661\u0665\u0661\u0662\u0663\u0664\u0665\u0666\u0667\u0668\u0669", "+4915123456789"},
		{nowhere, "TEL:+49-151-23456789", "+4915123456789"},
		{nowhere, "whatsapp:+4915123456789", "+4915123456789"},
		{nowhere, "whatsapp:4915123456789", "+4915123456789"},
		{nowhere, "4915123456789@s.whatsapp.net", "+4915123456789"},
		{nowhere, "4915123456789:12@s.whatsapp.net", "+4915123456789"},
		{nowhere, "\u202a+4915123456789\u202c", "+4915123456789"},
		{nowhere, "+15550111", "+15550111"},
		{nowhere, "+39 06 1234 5678", "+390612345678"}, // Italian numbers keep the leading 0

		{nowhere, "0151 23456789", "0151 23456789"},
		{germany, "0151 23456789", "+4915123456789"},
		{germany, "4915123456789", "+4915123456789"},
		{germany, "+1 555 012 0111", "+15550120111"},
		{Normalizer{Region: "US"}, "(555) 012-0111", "+15550120111"},
		{Normalizer{Region: "US"}, "011 49 151 23456789", "+4915123456789"},
		{nowhere, "4915123456789", "4915123456789"},
		{whatsApp, "4915123456789", "+4915123456789"},

		{germany, "22222", "22222"}, // a short code
		{germany, "+", "+"},
		{germany, "+49", "+49"},
		{germany, "+1 2", "+1 2"},
		{germany, "+999 123456789", "+999 123456789"},
		{germany, "24820734567890123", "24820734567890123"}, // a Messenger id
		{germany, "+49 151 23456789 ext. 5", "+49 151 23456789 ext. 5"},
		{germany, "DHL", "DHL"},
		{nowhere, "@Ann", "@Ann"},
		{nowhere, "Ann\u200b", "Ann"},
		{whatsApp, "US.13491208655302741918", "US.13491208655302741918"},
		{whatsApp, "whatsapp:US.13491208655302741918", "US.13491208655302741918"},
		{germany, "telegram:30123456789", "telegram:30123456789"},
		{nowhere, "\u200b", "\u200b"},
		{nowhere, "\xff", "\xff"},
	} {
		if form := c.reading.Normalize(c.written); form != c.form {
			t.Errorf("%+v: %q has the form %q, want %q", c.reading, c.written, form, c.form)
		}
		if again := c.reading.Normalize(c.form); again != c.form {
			t.Errorf("%+v: the form %q has the form %q", c.reading, c.form, again)
		}
	}
}

// TestDigitsAreIDsOnNonPhoneChannels checks that a Telegram id is not mistaken for a phone number with the
// same digits.
func TestDigitsAreIDsOnNonPhoneChannels(t *testing.T) {
	for kind, form := range map[string]string{"": "+4930123456789", "SMS": "+4930123456789", "telegram": "030123456789", "email": "030123456789"} {
		if got := NormalizerForChannel(kind, "DE").Normalize("030123456789"); got != form {
			t.Errorf("on %q: %q, want %q", kind, got, form)
		}
	}
}

// TestNormalizedFastPathMatchesLibrary checks that numbers that skip the library get the library's result.
func TestNormalizedFastPathMatchesLibrary(t *testing.T) {
	settledOnes := 0
	for region := range phonenumbers.GetSupportedRegions() {
		for _, kind := range []phonenumbers.PhoneNumberType{phonenumbers.MOBILE, phonenumbers.FIXED_LINE} {
			example := phonenumbers.GetExampleNumberForTypeInRegion(region, kind)
			if example == nil {
				continue
			}
			whole := phonenumbers.Format(example, phonenumbers.E164)
			code := len("+") + len(strconv.Itoa(int(example.GetCountryCode())))
			for _, between := range []string{"", "0", "1", "8", "9", "15"} {
				number := whole[:code] + between + whole[code:]
				if !isNormalized(number) {
					continue
				}
				settledOnes++
				if want := formatIfPossible(number, ""); want != "" && want != number {
					t.Errorf("%s is %s to the library", number, want)
				}
			}
		}
	}
	if settledOnes < 1000 {
		t.Errorf("only %d were settled", settledOnes)
	}
}

// TestRenormalize checks that a new region changes only the numbers parsed with the previous region.
func TestRenormalize(t *testing.T) {
	for _, c := range []struct{ written, known, before, now, form string }{
		{"Ann@Example.com", "Ann@Example.com", "", "", "ann@example.com"},
		{"+49 151 23456789", "+49 151 23456789", "", "AT", "+4915123456789"},
		{"0151 23456789", "0151 23456789", "", "DE", "+4915123456789"},
		{"0664 1234567", "+496641234567", "DE", "AT", "+436641234567"},
		{"0664 1234567", "+496641234567", "DE", "", "0664 1234567"},
		{"06 12 34 56 78", "+33612345678", "DE", "AT", "+33612345678"}, // it arrived at an inbox in France
		{"DHL", "DHL", "DE", "AT", "DHL"},
	} {
		if form := Renormalize(c.written, c.known, Normalizer{Region: c.before}, Normalizer{Region: c.now}); form != c.form {
			t.Errorf("%+v: %q", c, form)
		}
	}
}

func TestNormalizedPrefixes(t *testing.T) {
	for text, want := range map[string]string{
		"+49 (151) 2": "[+491512]", "0049 151": "[+49151]", "0151 23": "[+015123 +4915123]", "4915": "[+4915 +494915]", "12": "[]", "ann": "[]", "": "[]",
	} {
		if got := fmt.Sprint(Normalizer{Region: "DE"}.NormalizedPrefixes(text)); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

func TestKnownRegion(t *testing.T) {
	for region, known := range map[string]bool{"DE": true, "US": true, "GB": true, "UK": false, "de": false, "": false, "ZZ": false, "001": false} {
		if IsKnownRegion(region) != known {
			t.Errorf("%q: %t", region, !known)
		}
	}
}

// FuzzNormalize checks that normalizing is idempotent, and leaves invalid UTF-8 unchanged.
func FuzzNormalize(f *testing.F) {
	for _, text := range []string{"+49 (0)151 234", "Ann <a@b>", "whatsapp:US.1", "a@b:c", "tel:\u0661", "\xff", "İ@x", "a:b:+1"} {
		f.Add(text, "DE", true)
	}
	f.Fuzz(func(t *testing.T, text, region string, international bool) {
		r := Normalizer{region, international}
		form := r.Normalize(text)
		if again := r.Normalize(form); again != form {
			t.Errorf("%q has the form %q, and that has %q", text, form, again)
		}
		if utf8.ValidString(text) != utf8.ValidString(form) || text != "" && form == "" {
			t.Errorf("%q has the form %q", text, form)
		}
	})
}

func BenchmarkNormalize(b *testing.B) {
	for name, text := range map[string]string{"plain": "+4915123456789", "spelled": "+49 (0)151 234-56789", "mail": "Ann.Smith@example.com"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				Normalizer{Region: "DE"}.Normalize(text)
			}
		})
	}
}
