package fsm

import (
	"flag"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

var randomSeeds = flag.Bool("random-seeds", false, "run the property tests with random seeds instead of fixed ones")

// checkUntilCovered checks a property in rounds, until missing reports no case that the draws have
// not covered. Each round has a fixed seed, unless -rapid.seed or -random-seeds is given. Under
// the race detector, or with few draws, it runs one round and does not require coverage.
func checkUntilCovered(t *testing.T, missing func() []string, property func(*rapid.T)) {
	t.Helper()
	draws := 0
	counted := func(t *rapid.T) {
		draws++
		property(t)
	}
	var left []string
	seed := flag.Lookup("rapid.seed").Value
	given := seed.String()
	defer func() { _ = seed.Set(given) }() // it was valid before
	for round := range 10 {
		if given == "0" && !*randomSeeds {
			if err := seed.Set(strconv.Itoa(1 + round*1_000_000)); err != nil {
				t.Fatal(err)
			}
		}
		rapid.Check(t, counted)
		if t.Failed() || underRace || draws < 20 {
			return
		}
		if left = missing(); len(left) == 0 {
			return
		}
	}
	t.Errorf("after %d draws it has never met, or not often enough, and so proves nothing about: %q", draws, left)
}

// uncoveredCases returns those of the names that were never counted.
func uncoveredCases(met map[string]int, names ...string) func() []string {
	return func() (left []string) {
		for _, name := range names {
			if met[name] == 0 {
				left = append(left, name)
			}
		}
		return left
	}
}
