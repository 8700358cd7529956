package fsm

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestSanitizedTextPassesValidation: whatever others write, a command takes what comes of it, and has all that fits.
func TestSanitizedTextPassesValidation(t *testing.T) {
	for text, want := range map[string]string{
		"Ann Lee": "Ann Lee", " Ann\r\n\tLee\x00 ": "Ann Lee", "caf\xc3": "caf", strings.Repeat("ü", 30): strings.Repeat("ü", 20), "\u0085": "",
	} {
		got := Fitting(text, 20)
		var check store.Checker
		check.Text("/name", got, 20)
		if err := check.Err(); got != want || err != nil {
			t.Errorf("%q becomes %q, want %q: %v", text, got, want, err)
		}
	}
}
