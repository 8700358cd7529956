package tier

import (
	"slices"
	"testing"
)

func TestTierFromSettings(t *testing.T) {
	for _, c := range []struct {
		name            string
		short, selected bool
		want            Tier
	}{
		{want: Short},
		{selected: true, want: All},
		{selected: true, short: true, want: Short},
		{name: "short", selected: true, want: Short},
		{name: "ci", selected: true, want: CI},
		{name: "all", want: All},
		{name: "all", short: true, want: Short},
	} {
		got, err := tierFromSettings(c.name, c.short, c.selected)
		if err != nil || got != c.want {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
	if _, err := tierFromSettings("nightly", false, false); err == nil {
		t.Error("an unknown tier is accepted")
	}
}

func TestSeeds(t *testing.T) {
	for first, want := range map[string][]uint64{"": {0, 1}, "700": {700, 701}} {
		t.Setenv("RONDO_TEST_SEED", first)
		if hasRaceDetector() {
			want = want[:1]
		}
		if got := Seeds(2); !slices.Equal(got, want) {
			t.Errorf("from %q: got %v, want %v", first, got, want)
		}
	}
}
