package replay

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// maxWeight is the weight of the agent who took the most tickets in the log.
const maxWeight = 10

// CompareOptions selects the strategies to compare. The zero value disables the comparison.
type CompareOptions struct {
	Capacity   int      // maximum open conversations per agent, 1 to CapacityMax; 0 is unlimited
	Strategies []string // RoundRobin, LeastOpen, Weighted or "all" (the default if Capacity is set)
}

const allStrategies = "all"

// suffixes keep the ids of different strategies distinct.
var suffixes = map[string]string{RoundRobin: "-rr", LeastOpen: "-lo", Weighted: "-we"}

const suffixChars = 3

func (c CompareOptions) isEnabled() bool { return c.Capacity != 0 || len(c.Strategies) > 0 }

// validate validates the options before anything is created.
func (c CompareOptions) validate(o Options) error {
	if c.Capacity < 0 || c.Capacity > CapacityMax {
		return fmt.Errorf("capacity %d: choose 1 to %d open conversations for each agent", c.Capacity, CapacityMax)
	}
	for _, s := range c.Strategies {
		if suffixes[s] == "" && s != allStrategies {
			return fmt.Errorf("strategy %q: choose %s, %s, %s or %s", s, RoundRobin, LeastOpen, Weighted, allStrategies)
		}
	}
	if o.Parallel > 1 {
		return fmt.Errorf("%d parallel requests: a comparison replays one step at a time, so omit --parallel", o.Parallel)
	}
	if peak := PrefixMaxChars - suffixChars; len(o.Prefix) > peak {
		return fmt.Errorf("prefix %q: use at most %d characters in a comparison, because each strategy appends %d", o.Prefix, peak, suffixChars)
	}
	return nil
}

// selectStrategies returns the distinct strategies to compare. leftOut explains why "all" omits a strategy,
// if it does.
func (c CompareOptions) selectStrategies(plan *Plan) (list []string, leftOut string, err error) {
	all := len(c.Strategies) == 0 || slices.Contains(c.Strategies, allStrategies)
	for _, s := range []string{RoundRobin, LeastOpen, Weighted} {
		if all || slices.Contains(c.Strategies, s) {
			list = append(list, s)
		}
	}
	if !slices.Contains(list, Weighted) || hasDifferentValues(agentWeights(plan)) {
		return list, "", nil
	}
	leftOut = "weighted is left out: all weights would be the same, because all agents took about the same number of tickets in the log"
	if slices.Contains(c.Strategies, Weighted) {
		return nil, "", fmt.Errorf("strategy %s: all weights would be the same, which is equivalent to %s: omit the strategy, or set --taken-activity", Weighted, RoundRobin)
	}
	return slices.DeleteFunc(list, func(s string) bool { return s == Weighted }), leftOut, nil
}

// agentWeights returns a weight from 1 to maxWeight for each agent, proportional to the tickets the
// agent took in the log and rounded to the nearest integer.
func agentWeights(plan *Plan) []int {
	peak := 0
	for _, a := range plan.Agents {
		peak = max(peak, a.Taken)
	}
	list := make([]int, len(plan.Agents))
	for i, a := range plan.Agents {
		list[i] = 1
		if peak > 0 {
			list[i] = max(1, (2*maxWeight*a.Taken+peak)/(2*peak))
		}
	}
	return list
}

func hasDifferentValues(list []int) bool {
	return len(slices.Compact(slices.Sorted(slices.Values(list)))) > 1
}

// A strategyRun is one strategy of a comparison.
type strategyRun struct {
	strategy string
	*replayer
	completed []CompletedStep
	duration  time.Duration
	timeline  Timeline
}

// compareStrategies replays the log once per strategy, concurrently, each with its own agents, team and
// inbox, and writes the report. It has the same contract as Run.
func compareStrategies(ctx context.Context, o Options, stdout, stderr io.Writer) error {
	log, plan, err := loadLogAndPlan(o)
	if err != nil {
		return err
	}
	strategies, leftOut, err := o.Compare.selectStrategies(plan)
	if err != nil {
		return err
	}
	c, err := credentials.New(client.Options{Servers: o.Servers, Actor: o.Actor, Timeout: attemptTimeout})
	if err != nil {
		return fmt.Errorf("connect to the cluster: %w", err)
	}
	defer c.Close()
	runs, all, err := newStrategyRuns(log, c, o, strategies)
	if err != nil {
		return err
	}
	log.printDetectedFormat(stderr)
	fmt.Fprintf(stderr, "replay: %s, %s, %s, comparing %s; ids begin with %s-\n", english.Plural(len(log.Events), "event", ""),
		english.Plural(len(plan.Tickets), "ticket", ""), english.Plural(len(plan.Agents), "agent", ""), strings.Join(strategies, ", "), o.Prefix)
	if leftOut != "" {
		fmt.Fprintln(stderr, "replay: "+leftOut)
	}
	started := time.Now()
	progress := startProgress(stderr, all)
	err = forEachStrategyRun(ctx, runs, (*strategyRun).run)
	progress.stop()
	if err != nil {
		return fmt.Errorf("the replay ended after %d of %d steps (created objects stay in the cluster, under ids that begin with %s-): %w",
			all.done.Load(), all.total, o.Prefix, err)
	}
	duration := time.Since(started)
	fmt.Fprintf(stderr, "replay: played in %s; fetching the decisions\n", duration.Round(time.Millisecond))
	if err := forEachStrategyRun(ctx, runs, (*strategyRun).fetchTimeline); err != nil {
		return fmt.Errorf("fetch the decisions: %w", err)
	}
	r := newComparison(log, runs, all, duration, o)
	r.LeftOut = leftOut
	if err := r.write(stdout, o.OutputFormat); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	if !r.OK {
		return ErrChecksFailed
	}
	return nil
}

// newStrategyRuns creates one player per strategy, with shared counters.
func newStrategyRuns(log *Log, c *client.Client, o Options, strategies []string) ([]*strategyRun, *progressCounters, error) {
	var list []*strategyRun
	var all *progressCounters
	for i, strategy := range strategies {
		plan, err := NewPlan(log, o.Prefix+suffixes[strategy])
		if err != nil {
			return nil, nil, fmt.Errorf("plan the replay of %s: %w", o.Path, err)
		}
		p := newReplayer(plan, c.StartAt(i), o)
		p.strategy, p.capacity = strategy, o.Compare.Capacity
		if strategy == Weighted {
			p.weights = agentWeights(plan)
		}
		if all == nil {
			all = p.counters
			all.total *= len(strategies)
		}
		p.counters = all
		list = append(list, &strategyRun{strategy: strategy, replayer: p})
	}
	return list, all, nil
}

// forEachStrategyRun calls do for all contestants concurrently. It returns the first error, which cancels the
// other calls.
func forEachStrategyRun(ctx context.Context, list []*strategyRun, do func(*strategyRun, context.Context) error) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var workers sync.WaitGroup
	for _, c := range list {
		workers.Go(func() {
			if err := do(c, ctx); err != nil {
				stop(fmt.Errorf("%s: %w", c.strategy, err))
			}
		})
	}
	workers.Wait()
	return context.Cause(ctx)
}

func (c *strategyRun) run(ctx context.Context) error {
	if err := c.setUp(ctx); err != nil {
		return fmt.Errorf("set up the replay: %w", err)
	}
	started := time.Now()
	completed, err := c.playInOrder(ctx)
	c.completed, c.duration = completed, time.Since(started)
	return err
}

func (c *strategyRun) fetchTimeline(ctx context.Context) error {
	history, err := c.fetchHistory(ctx)
	c.timeline = Timeline{History: history, Strategy: c.strategy, Capacity: c.capacity, Weights: c.weights, Steps: c.completed}
	return err
}
