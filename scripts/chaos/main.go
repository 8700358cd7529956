package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/scripts/chaos/gray"
	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
	"github.com/rondohq/rondo/scripts/chaos/nemesis"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// options holds the flags of a run.
type options struct {
	length   time.Duration
	nemeses  []string
	seed     uint64
	nodes    int // voters
	replicas int
	rate     int
	binary   string
	older    string
	regions  regionOptions
	gray     []gray.Fault
	forms    bool
	atLeader bool

	// Common to a series of runs.
	repeat int
	deal   int
	keep   bool
	short  bool
	built  bool // the binary under test was built from this checkout
}

// The planned rate without --rate. Across regions it is much lower: a write takes one or two round trips,
// an election takes seconds, and clients in an isolated region complete nothing.
const (
	localRate       = 300
	multiRegionRate = 10
)

// plannedRate returns the operations per second that the run is sized for.
func (o *options) plannedRate() int {
	switch {
	case o.rate > 0:
		return o.rate
	case o.regions.regions > 0:
		return multiRegionRate
	case o.short:
		return shortRate
	default:
		return localRate
	}
}

func main() {
	if len(os.Args) == 3 && os.Args[1] == "disk" { // a disk server, started by package testbed
		signal.Ignore(os.Interrupt)
		if err := lossyfs.Serve(testbed.DiskPaths(os.Args[2]), os.Stdin, os.Stdout); err != nil {
			fmt.Fprintf(os.Stderr, "chaos disk: %v\n", err)
			os.Exit(1)
		}
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	benchmarks := map[string]func(context.Context, []string) error{
		"measure": measureRegions, "gray": benchmarkGrayFailures, "failover": benchmarkFailover,
	}
	if len(os.Args) > 1 && benchmarks[os.Args[1]] != nil {
		err := benchmarks[os.Args[1]](ctx, os.Args[2:])
		stop()
		if err != nil {
			fmt.Fprintf(os.Stderr, "chaos: %v\n", err)
			os.Exit(1)
		}
		return
	}
	good, err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "chaos: %v\n", err)
		fmt.Printf("verdict: void (the run did not finish: %s)\n", firstLine(err))
	}
	if err != nil || !good {
		os.Exit(1)
	}
}

// run parses the flags, executes the runs, and reports whether all of them passed.
func run(ctx context.Context) (bool, error) {
	var o options
	flag.DurationVar(&o.length, "for", 2*time.Minute, "how long to inject faults")
	kinds := flag.String("nemesis", "all", "comma-separated fault kinds, or all: "+strings.Join(nemesis.Kinds, ", "))
	grayNames := flag.String("gray", "all", "comma-separated faults of the kind gray, or all; gray --help lists them")
	flag.Uint64Var(&o.seed, "seed", 0, "random seed for the nemesis and the workload; 0 picks one")
	flag.IntVar(&o.nodes, "nodes", 3, "number of voters: 3 or 5")
	flag.IntVar(&o.replicas, "replicas", 1, "number of read replicas: 0 to 2")
	flag.IntVar(&o.deal, "deal", 1, "split the fault kinds among this many consecutive seeds")
	flag.IntVar(&o.rate, "rate", 0, "minimum average operations per second; a slower run is void (default: no minimum)")
	flag.IntVar(&o.repeat, "repeat", 1, "number of runs, with consecutive seeds; prints a summary table")
	flag.BoolVar(&o.short, "short", false, "inject every chosen fault kind at least once, in two short runs: one local and one across regions")
	onlyBuild := flag.Bool("build", false, "compile the binaries that the run needs, and exit")
	o.regions.registerFlags(flag.CommandLine, 0)
	flag.BoolVar(&o.forms, "forms", false, "also submit forms, which open leads")
	flag.BoolVar(&o.atLeader, "at-leader", false, "aim each fault that picks one node at the leader")
	flag.BoolVar(&o.keep, "keep", false, "keep the run's directory even if it passes")
	flag.StringVar(&o.binary, "binary", "", "rondo binary to test (default: built from this checkout)")
	flag.StringVar(&o.older, "older", "", "rondo binary that the binary nemesis downgrades a node to (default: the newest release)")
	saved := flag.String("check", "", "check the saved history in this directory instead of running a test")
	flag.Parse()
	if *saved != "" {
		return checkSavedRun(*saved)
	}
	if flag.NArg() > 0 {
		return false, fmt.Errorf("unexpected argument %q; see --help", flag.Arg(0))
	}
	var err error
	if o.nemeses, err = nemesis.ParseKinds(*kinds, o.regions.regions > 0 || o.short); err != nil {
		return false, fmt.Errorf("--nemesis: %w", err)
	}
	if o.gray, err = gray.Parse(*grayNames); err != nil {
		return false, fmt.Errorf("--gray: %w", err)
	}
	o.gray = nemesis.UsableGrayFaults(o.gray, o.nodes)
	if o.binary != "" && slices.Contains(o.nemeses, nemesis.Clock) {
		fmt.Println("SKIPPED: the clock nemesis needs a binary with a patched clock, so it cannot be used with --binary")
		o.nemeses = slices.DeleteFunc(slices.Clone(o.nemeses), func(kind string) bool { return kind == nemesis.Clock })
	}
	if err := o.validate(); err != nil {
		return false, err
	}
	if o.seed == 0 {
		o.seed = rand.Uint64N(1_000_000) + 1
	}
	if missing := testbed.MissingPrerequisite(); missing != "" && !*onlyBuild {
		return false, fmt.Errorf("this machine lacks %s", missing)
	}
	return buildAndRun(ctx, o, *onlyBuild)
}

// buildAndRun builds the binaries once for all runs.
func buildAndRun(ctx context.Context, o options, onlyBuild bool) (bool, error) {
	built, err := os.MkdirTemp("", "rondo-chaos-build-")
	if err != nil {
		return false, err
	}
	defer os.RemoveAll(built)
	switch err := o.prepareBinaries(ctx, built); {
	case err != nil || onlyBuild:
		return err == nil, err
	case o.short:
		return runShortMode(ctx, o)
	default:
		return runSeries(ctx, o)
	}
}

func (o *options) validate() error {
	switch {
	case o.nodes != 3 && o.nodes != 5:
		return fmt.Errorf("--nodes %d: must be 3 or 5", o.nodes)
	case o.replicas < 0 || o.replicas > 2:
		return fmt.Errorf("--replicas %d: must be 0 to 2", o.replicas)
	case len(o.gray) == 0:
		return errors.New("--gray: these faults need --nodes 5, or are harmless and only part of the benchmark")
	case o.short && (o.repeat != 1 || o.deal != 1):
		return errors.New("--short cannot be combined with --repeat or --deal")
	case o.deal < 1 || o.deal > len(o.nemeses):
		return fmt.Errorf("--deal %d: must be 1 to %d, because each run needs at least one fault kind", o.deal, len(o.nemeses))
	}
	_, err := o.regions.linkOptions(o.nodes, o.seed)
	return err
}

func runSeries(ctx context.Context, o options) (bool, error) {
	good := true
	var rows []string
	for i := range o.repeat {
		one := o
		one.seed += uint64(i)
		one.nemeses = nemesis.KindsForSeed(o.nemeses, o.deal, one.seed)
		result, err := executeRun(ctx, one)
		if err != nil && (o.repeat == 1 || ctx.Err() != nil) {
			return false, fmt.Errorf("seed %d: %w", one.seed, err)
		}
		if err != nil { // continue with the remaining runs
			fmt.Fprintf(os.Stderr, "chaos: seed %d: %v\n", one.seed, err)
			good = false
			rows = append(rows, fmt.Sprintf("| %d | %s | void: the run did not finish: %s |", one.seed, strings.Join(one.nemeses, ", "), firstLine(err)))
			continue
		}
		good = good && result.verdict.Passed()
		rows = append(rows, result.row)
	}
	if o.repeat > 1 {
		fmt.Println()
		fmt.Println(tableHeader)
		for _, row := range rows {
			fmt.Println(row)
		}
		fmt.Printf("verdict: %s in %d runs\n", map[bool]string{true: "pass", false: "not all passed"}[good], o.repeat)
	}
	return good, nil
}

// checkSavedRun implements --check.
func checkSavedRun(dir string) (bool, error) {
	run, verdict, err := checker.CheckSavedRun(dir)
	if err != nil {
		return false, err
	}
	printFindings(run, verdict)
	printVerdict(run, verdict, dir)
	return verdict.Passed(), nil
}
