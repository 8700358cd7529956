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
	if testing.Short() {
		t.Skip(LeftOut + "with -short, which overrides the tier")
	}
	for _, c := range []struct {
		tier, first string
		want        []uint64
	}{
		{"all", "", []uint64{0, 1}},
		{"all", "700", []uint64{700, 701}},
		{"ci", "", []uint64{0}},
		{"short", "700", []uint64{700}},
	} {
		t.Setenv("RONDO_TEST_TIER", c.tier)
		t.Setenv("RONDO_TEST_SEED", c.first)
		if hasRaceDetector() {
			c.want = c.want[:1]
		}
		if got := Seeds(2); !slices.Equal(got, c.want) {
			t.Errorf("tier %s from %q: got %v, want %v", c.tier, c.first, got, c.want)
		}
	}
}
