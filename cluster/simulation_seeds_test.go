package cluster

import (
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	simulateSeed  = flag.Uint64("seed", 0, "run the world of this seed instead of the ordinary ones; with -seeds or -simulate, the first seed")
	simulateSeeds = flag.Uint64("seeds", 0, "run the worlds of so many consecutive seeds")
	simulateFor   = flag.Duration("simulate", 0, "run the worlds of consecutive seeds for so long")
	simulateWith  = flag.String("with", "", "of a range of seeds, run only the worlds that have all these faults and kinds of weather, separated by commas")
)

// simulationTimeout is the real time after which a scenario counts as hung.
const simulationTimeout = 3 * time.Minute

// runRequestedSeeds runs the scenarios that the flags select, and reports whether there are any. Each seed of
// a range gets its own process, so that a panic or a hang fails only that seed.
func runRequestedSeeds(t *testing.T) bool {
	if *simulateSeeds == 0 && *simulateFor == 0 {
		if *simulateSeed > 0 {
			s := scenarioFromSeed(*simulateSeed)
			fmt.Printf("%s: faults %q, weather %q, extra node %q\n", s, s.Faults, s.LatencyFaults, s.ExtraNodeRole)
			s.runAndVerify(t)
		}
		return *simulateSeed > 0
	}
	first, count, start := max(*simulateSeed, 1), *simulateSeeds, time.Now()
	if count == 0 {
		count = math.MaxUint64
	}
	var failed []uint64
	var cpu time.Duration
	seed, passed := first, 0
	for ; seed-first < count && (*simulateFor == 0 || time.Since(start) < *simulateFor); seed++ {
		if len(failed) > 0 && flag.Lookup("test.failfast").Value.String() == "true" {
			break
		}
		if !scenarioFromSeed(seed).includesFaults(*simulateWith) {
			continue
		}
		took, err := runInProcess(seed)
		if cpu += took; err != nil {
			failed = append(failed, seed)
			fmt.Printf("seed %d, after %s of CPU: %v\n", seed, cpu.Round(time.Second), err) // t.Error prints only at the end
		} else if passed++; passed%100 == 0 {
			fmt.Printf("up to seed %d: %d passed, %d failed\n", seed, passed, len(failed))
		}
	}
	fmt.Printf("seeds %d to %d: %d passed, %d failed; %s of CPU in %s\n", first, seed-1, passed, len(failed),
		cpu.Round(time.Second), time.Since(start).Round(time.Second))
	switch {
	case len(failed) > 0:
		t.Errorf("these seeds failed: %v", failed)
	case passed == 0:
		t.Errorf("void: no world has %q", *simulateWith)
	}
	return true
}

// includesFaults reports whether the scenario uses every listed fault and latency condition.
func (s scenario) includesFaults(list string) bool {
	return list == "" || !slices.ContainsFunc(strings.Split(list, ","), func(name string) bool {
		return !slices.Contains(s.Faults, name) && !slices.Contains(s.LatencyFaults, name)
	})
}

// failurePattern matches the first failure in a scenario's output.
var failurePattern = regexp.MustCompile(`(?m)^(?:\s+\w+_test\.go:\d+: |panic: |fatal error: ).*`)

// runInProcess runs one scenario in a new process of this test binary and returns its CPU time. On failure,
// the output is kept in a file that the error names.
func runInProcess(seed uint64) (cpu time.Duration, err error) {
	world := exec.Command(os.Args[0], "-test.run=^TestSimulation$", "-test.v", "-test.timeout="+simulationTimeout.String(),
		fmt.Sprint("-seed=", seed), fmt.Sprint("-log-lines=", *logLines))
	world.Env = append(os.Environ(), "GOMAXPROCS=1") // a second thread mostly spins in virtual time
	out, err := world.CombinedOutput()
	if world.ProcessState == nil {
		return 0, fmt.Errorf("start the world: %w", err)
	}
	cpu = world.ProcessState.UserTime() + world.ProcessState.SystemTime()
	if err == nil {
		return cpu, nil
	}
	why := strings.TrimSpace(string(failurePattern.Find(out)))
	file, saveErr := os.CreateTemp("", fmt.Sprintf("rondo-seed-%d-*.log", seed))
	if saveErr == nil {
		defer file.Close()
		_, saveErr = file.Write(out)
	}
	if saveErr != nil {
		return cpu, fmt.Errorf("%s (%w); save its output: %w", why, err, saveErr)
	}
	return cpu, fmt.Errorf("%s (%w, output in %s)", why, err, file.Name())
}
