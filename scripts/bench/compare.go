package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

// roundDurations are the durations of one round.
type roundDurations struct{ warmUp, round time.Duration }

// validateRounds validates --rounds and --round.
func validateRounds(rounds int, length time.Duration) error {
	switch {
	case rounds < 1 || rounds > 100:
		return fmt.Errorf("--rounds: %d is not from 1 to 100", rounds)
	case length < 100*time.Millisecond:
		return fmt.Errorf("--round: %s is less than 100ms", length)
	}
	return nil
}

type compareOptions struct {
	roundDurations
	connections []int
	rounds      int
	runs        int
	portBase    int
	through     string // leader or all
	with        []string
	plot        string // a file
}

// benchCompare runs the same workload on Rondo and on other products, alternating between them.
func benchCompare(ctx context.Context, arguments []string) error {
	o, err := parseCompareOptions(arguments)
	if err != nil {
		return err
	}
	runs := make([][]productResult, o.runs)
	for i := range runs {
		if runs[i], err = compareOnce(ctx, o); err != nil {
			return err
		}
	}
	if o.runs > 1 {
		err = printRuns(os.Stdout, runs)
	}
	if err == nil && o.plot != "" {
		err = os.WriteFile(o.plot, []byte(plotSVG(runs[o.runs-1])), 0o644)
	}
	return err
}

// compareOnce starts new servers, and measures and prints one run.
func compareOnce(ctx context.Context, o compareOptions) ([]productResult, error) {
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	var f productSet
	defer f.stop()
	if err := f.start(ctx, dir, o); err != nil {
		return nil, err
	}
	syncs, err := syncsPerSecond(dir, time.Second)
	if err != nil {
		return nil, err
	}
	fmt.Printf("%s; the disk appends and syncs 512 bytes %.0f times a second; load average: %s\n", describeMachine(), syncs, loadAverage())
	fmt.Printf("medians of %d alternating rounds of %s per row\n\n", o.rounds, o.round)
	found, err := alternateRounds(ctx, o, f.all)
	if err != nil {
		return nil, err
	}
	return found, printResults(os.Stdout, found)
}

// describeMachine describes the machine that all servers and clients share.
func describeMachine() string {
	return fmt.Sprintf("all servers and clients on one machine with %d CPUs, %s, %s/%s", runtime.NumCPU(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

func parseCompareOptions(arguments []string) (o compareOptions, err error) {
	flags := flag.NewFlagSet("bench", flag.ExitOnError)
	list := flags.String("connections", "1,16,64,256", "connection counts, comma-separated")
	flags.IntVar(&o.rounds, "rounds", 3, "rounds per product and connection count")
	flags.IntVar(&o.runs, "runs", 1, "separate runs, each with new servers; their median and range are reported")
	flags.DurationVar(&o.round, "round", 4*time.Second, "duration of each round")
	flags.DurationVar(&o.warmUp, "warm-up", time.Second, "unmeasured time before each round")
	flags.IntVar(&o.portBase, "port-base", 14600, "first of 100 ports")
	flags.StringVar(&o.through, "through", "leader", "Rondo and etcd nodes to send requests to: leader (no forwarding) or all")
	flags.StringVar(&o.plot, "plot", "", "SVG file to plot the last run in")
	with := flags.String("with", strings.Join(peers, ","), "products to compare with, comma-separated")
	quick := flags.Bool("quick", false, "default to one short round at 1 and 64 connections")
	if err := flags.Parse(arguments); err != nil {
		return o, err
	}
	if *quick {
		assigned := map[string]bool{}
		flags.Visit(func(f *flag.Flag) { assigned[f.Name] = true })
		for name, value := range map[string]string{"connections": "1,64", "rounds": "1", "round": "2s", "warm-up": "500ms"} {
			if !assigned[name] {
				err = errors.Join(err, flags.Set(name, value))
			}
		}
	}
	for _, name := range strings.Split(*with, ",") {
		if !slices.Contains(peers, name) {
			return o, fmt.Errorf("--with: %q is not one of %s", name, strings.Join(peers, ", "))
		}
		o.with = append(o.with, name)
	}
	switch {
	case flags.NArg() > 0:
		return o, fmt.Errorf("unexpected argument %q: see --help", flags.Arg(0))
	case o.through != "leader" && o.through != "all":
		return o, fmt.Errorf("--through: %q is neither leader nor all", o.through)
	case o.runs < 1 || o.runs > 100:
		return o, fmt.Errorf("--runs: %d is not from 1 to 100", o.runs)
	case o.warmUp < 0:
		return o, fmt.Errorf("--warm-up: %s is less than 0s", o.warmUp)
	}
	connections, listErr := parseConnections(*list)
	o.connections = connections
	return o, errors.Join(err, listErr, validateRounds(o.rounds, o.round))
}

func parseConnections(list string) (counts []int, err error) {
	for _, word := range strings.Split(list, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n < 1 || n > 1000 {
			return nil, fmt.Errorf("--connections: %q is not a number from 1 to 1000", word)
		}
		counts = append(counts, n)
	}
	return counts, nil
}

// syncsPerSecond measures how many small records per second the disk can append and sync.
func syncsPerSecond(dir string, length time.Duration) (float64, error) {
	f, err := os.Create(filepath.Join(dir, "syncs"))
	if err != nil {
		return 0, fmt.Errorf("measure the disk: %w", err)
	}
	defer f.Close()
	record := make([]byte, 512)
	n, begin := 0, time.Now()
	for time.Since(begin) < length {
		if _, err := f.Write(record); err != nil {
			return 0, fmt.Errorf("measure the disk: %w", err)
		}
		if err := f.Sync(); err != nil {
			return 0, fmt.Errorf("measure the disk: %w", err)
		}
		n++
	}
	return float64(n) / time.Since(begin).Seconds(), nil
}
