package catalog

import (
	"slices"
	"testing"
)

func TestSplitPairs(t *testing.T) {
	for text, want := range map[string][]string{
		"":                               nil,
		"a=1,b=2 c=, d=x=y,":             {"a=1", "b=2", "c=", "d=x=y"},
		"company=Acme, Inc.,size=1 to 9": {"company=Acme, Inc.", "size=1 to 9"},
		"plan pro=yes":                   {"plan", "pro=yes"},
	} {
		if got := splitPairs(text); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
