// Package tier decides which tests run, and with how many seeds.
//
// Each tier includes the ones below it, and a test that does not call [Require] is in all of them.
// RONDO_TEST_TIER names the tier, and scripts/test sets it. Without it, go test runs the short
// tier, except that tests selected with -run and without -short run at full length.
package tier

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A Tier is a set of tests with a budget.
type Tier int

// The tiers, cheapest first.
const (
	Short Tier = iota // scripts/test; needs only Go
	CI                // scripts/test --ci
	All               // scripts/test --all
)

var names = []string{"short", "ci", "all"}

func (t Tier) String() string { return names[t] }

// LeftOut starts the message of a skip that is intended. scripts/testreport does not count it as a skip.
const LeftOut = "left out: "

// Current returns the tier of this run. The flags must have been parsed.
func Current() Tier {
	selected := flag.Lookup("test.run").Value.String() != ""
	current, err := tierFromSettings(os.Getenv("RONDO_TEST_TIER"), testing.Short(), selected)
	if err != nil {
		panic(err)
	}
	return current
}

func tierFromSettings(name string, short, selected bool) (Tier, error) {
	switch {
	case name != "" && !slices.Contains(names, name):
		return 0, fmt.Errorf("RONDO_TEST_TIER is %q: use short, ci or all", name)
	case short:
		return Short, nil
	case name != "":
		return Tier(slices.Index(names, name)), nil
	case selected:
		return All, nil
	default:
		return Short, nil
	}
}

// Require leaves the test out of the tiers below lowest.
func Require(t testing.TB, lowest Tier) {
	t.Helper()
	if Current() < lowest {
		t.Skipf("%sfor scripts/test --%s", LeftOut, lowest)
	}
}

// RequireByName leaves the test out unless -run has its whole name, as in -run '^TestRecord$'. It is for the tools
// that write fixtures.
func RequireByName(t testing.TB) {
	t.Helper()
	if !strings.Contains(flag.Lookup("test.run").Value.String(), "^"+t.Name()+"$") {
		t.Skip(LeftOut + "for making a release")
	}
}

// Pick returns the value for the current tier, such as a number of seeds.
func Pick[T any](short, ci, all T) T { return []T{short, ci, all}[Current()] }

// Seed returns the first seed of a campaign on new seeds, from RONDO_TEST_SEED. It is 0 in a run
// with fixed seeds.
func Seed() uint64 {
	text := os.Getenv("RONDO_TEST_SEED")
	if text == "" {
		return 0
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		panic(fmt.Errorf("RONDO_TEST_SEED must be a whole number: %w", err))
	}
	return seed
}

// Seeds returns the seeds of a campaign, starting at [Seed]: count in the tier All, and one below it. The race
// detector also gets one, because further seeds reach the same code several times slower.
func Seeds(count int) (seeds []uint64) {
	if Current() < All || hasRaceDetector() {
		count = min(count, 1)
	}
	for i := range uint64(count) {
		seeds = append(seeds, Seed()+i)
	}
	return seeds
}

// CoveringSeeds is [Seeds] plus the first count seeds, in every tier. It is for a test that asserts which cases its
// seeds reach, because new seeds or a single one can miss a case by chance.
func CoveringSeeds(count int) []uint64 {
	seeds := Seeds(count)
	for seed := range uint64(count) {
		seeds = append(seeds, seed)
	}
	slices.Sort(seeds)
	return slices.Compact(seeds)
}

func hasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// IsBenchmarking reports whether the run includes benchmarks. It works before the flags are parsed.
func IsBenchmarking() bool {
	return slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") })
}
