package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// A product runs the benchmark workload: assign each conversation to the next agent, and store
// the assignment before responding.
type product interface {
	// prepare does the unmeasured set-up for load.
	prepare(ctx context.Context, n int, t roundDurations) error

	// runRound assigns conversations over n connections.
	runRound(ctx context.Context, n int, t roundDurations) (roundResult, error)

	// verify checks the stored data against given, the total number of acknowledged assignments.
	verify(ctx context.Context, assigned int) error

	// serverPIDs returns the pids whose CPU time is counted, including their descendants.
	serverPIDs() []int
}

// A namedProduct is a product in one run.
type namedProduct struct {
	product
	name       string
	durability string // where a conversation is synced before the response
}

// agents is the size of the rotation.
const agents = 20

// errVoidRun makes a run void.
var errVoidRun = errors.New("this run is void")

// verifyTurns checks that took, the stored assignees in turn order, is a strict round robin.
func verifyTurns(took []string, assigned int) error {
	if len(took) != assigned {
		return fmt.Errorf("%w: %d conversations were acknowledged, but %d are stored", errVoidRun, assigned, len(took))
	}
	if assigned < agents {
		return fmt.Errorf("%w: only %d conversations were assigned to %d agents: measure for longer (--round)", errVoidRun, assigned, agents)
	}
	first := slices.Clone(took[:agents])
	slices.Sort(first)
	if len(slices.Compact(first)) != agents {
		return fmt.Errorf("%w: an agent got two of the first %d conversations: %v", errVoidRun, agents, took[:agents])
	}
	for i := agents; i < assigned; i++ {
		if took[i] != took[i-agents] {
			return fmt.Errorf("%w: turn %d belonged to %s, but %s took it", errVoidRun, i+1, took[i-agents], took[i])
		}
	}
	return nil
}
