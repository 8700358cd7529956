package catalog

import (
	"strings"
	"testing"
)

func TestSplitAddressesKeepsPhoneNumbersWhole(t *testing.T) {
	for _, want := range []string{
		"", "+1 415 555 0701", "(415) 555-0102", "101|102|103", "+49 (0)151 234 567 89", "001|002|003",
		"a@x.com|b@x.com", "+14155550701|+14155550702", "4155550701|4155550702", "22395|22396", "1|2", "+14155550701|911",
		"a@x.com|+1 415 555 0701|+1 415 555 0702|4155550703|7@x.com",
	} {
		for _, separator := range []string{" ", ",", ", "} {
			text := strings.ReplaceAll(want, "|", separator)
			if got := strings.Join(splitAddresses(text), "|"); got != want {
				t.Errorf("%q: got %q, want %q", text, got, want)
			}
		}
	}
}
