package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// The benchmark of growth. growth.txt has its steps, growth_script.go reads them, and growth_company.go runs them.

const growthFactor = 10

// benchGrowth times every route and command in a company and in one ten times as large.
func benchGrowth(ctx context.Context, arguments []string) error {
	const fewestAgents, mostAgents = 20, store.MaxMembers/growthFactor - 1 // the script adds a few members by name
	flags := flag.NewFlagSet("growth", flag.ExitOnError)
	binary := flags.String("binary", "", "the binary to measure; by default, the working tree is built")
	script := flags.String("script", "scripts/bench/growth.txt", "the file with the steps")
	agents := flags.Int("agents", 100, "members of the smaller company's main team; everything else is in proportion")
	laps := flags.Int("laps", 3, "runs of each step that can be repeated; the median is reported")
	portBase := flags.Int("port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	switch {
	case runtime.GOOS != "linux":
		return errors.New("growth reads the CPU clocks of other processes: run it on Linux")
	case *agents < fewestAgents || *agents > mostAgents:
		return fmt.Errorf("--agents: %d is not from %d to %d", *agents, fewestAgents, mostAgents)
	}
	sections, _, err := readGrowthScript(*script, "httpapi/openapi.yaml")
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if *binary == "" {
		*binary = filepath.Join(dir, "rondo")
		if err := buildRondo(ctx, dir); err != nil {
			return err
		}
	}
	fmt.Printf("%s; load average: %s\n", describeMachine(), loadAverage())
	small, large := &company{agents: *agents}, &company{agents: growthFactor * *agents}
	results := make(chan error)
	for i, c := range []*company{small, large} {
		go func() { results <- c.measure(ctx, *binary, *portBase+10*i, sections, *laps) }()
	}
	failures := errors.Join(<-results, <-results)
	return errors.Join(failures, printGrowth(small, large))
}

// A stepCost is the CPU time of a step. A request has no client time, because the benchmark sends it.
type stepCost struct{ node, client time.Duration }

func (c stepCost) total() time.Duration { return c.node + c.client }

func medianCost(costs []stepCost) stepCost {
	slices.SortFunc(costs, func(a, b stepCost) int { return cmp.Compare(a.total(), b.total()) })
	return costs[(len(costs)-1)/2]
}

// printGrowth prints the steps that have succeeded in both companies, the worst growth first.
func printGrowth(small, large *company) error {
	type row struct {
		step         *growthStep
		small, large stepCost
		growth       float64
	}
	var rows []row
	for step, costs := range large.costs {
		if len(small.costs[step]) > 0 {
			few, many := medianCost(small.costs[step]), medianCost(costs)
			rows = append(rows, row{step, few, many, float64(many.total()) / float64(few.total())})
		}
	}
	slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(b.growth, a.growth) })
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "growth\tnode ms, %d agents\tclient\tnode ms, %d agents\tclient\tline\t\n", small.agents, large.agents)
	for _, r := range rows {
		fmt.Fprintf(w, "%.1f\t%.1f\t%.0f\t%.1f\t%.0f\t%d\t  %.90s\n", r.growth, milliseconds(r.small.node), milliseconds(r.small.client),
			milliseconds(r.large.node), milliseconds(r.large.client), r.step.line, r.step.text)
	}
	return w.Flush()
}
