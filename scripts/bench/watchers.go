package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"
)

// streamsPerNode is the most that http.max_event_streams allows.
const streamsPerNode = 4096

type watchOptions struct {
	roundDurations
	watchers, agents, connections, rounds, portBase int
	replicas                                        bool
}

func parseWatchOptions(arguments []string) (o watchOptions, err error) {
	flags := flag.NewFlagSet("watchers", flag.ExitOnError)
	flags.IntVar(&o.watchers, "watchers", 5000, "open event streams, over all nodes")
	flags.IntVar(&o.agents, "agents", 1000, "agents in the rotation; streams are spread evenly over them")
	flags.IntVar(&o.connections, "connections", 64, "connections that open conversations")
	flags.IntVar(&o.rounds, "rounds", 3, "pairs of rounds, without and with watchers")
	flags.DurationVar(&o.round, "round", 8*time.Second, "duration of each round")
	flags.IntVar(&o.portBase, "port-base", 14600, "first port of the cluster")
	flags.BoolVar(&o.replicas, "replicas", false, "serve the streams from read replicas on half of the CPUs; voters and writers use the other half")
	o.warmUp = time.Second
	err = flags.Parse(arguments)
	switch {
	case o.watchers < 1 || o.watchers > 12_000:
		return o, fmt.Errorf("--watchers: %d is not from 1 to 12000", o.watchers)
	case o.agents < 1 || o.agents > 2000:
		return o, fmt.Errorf("--agents: %d is not from 1 to 2000", o.agents)
	case o.connections < 1 || o.connections > 1000:
		return o, fmt.Errorf("--connections: %d is not from 1 to 1000", o.connections)
	}
	return o, errors.Join(err, validateRounds(o.rounds, o.round))
}

// benchEventStreamCost measures the cost of event streams to writers. Each stream follows one agent, as the
// console does.
func benchEventStreamCost(ctx context.Context, arguments []string) error {
	o, err := parseWatchOptions(arguments)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	// The nodes inherit it.
	if err := os.Setenv("RONDO_HTTP_MAX_EVENT_STREAMS", strconv.Itoa(streamsPerNode)); err != nil {
		return err
	}
	c, err := startCluster(ctx, dir, o.portBase, o.agents)
	if err != nil {
		return err
	}
	defer c.stop()
	s := eventStreams{n: o.watchers, agents: o.agents, servers: c.servers}
	if o.replicas {
		var r replicas
		defer r.kill()
		if err := r.start(ctx, c, dir, o); err != nil {
			return err
		}
		s.servers, s.cpus = r.addresses, r.cpus
	}
	return measureWithAndWithoutStreams(ctx, &rondoProduct{devCluster: c, through: "leader"}, s, o)
}

// measureWithAndWithoutStreams alternates rounds without and with the streams.
func measureWithAndWithoutStreams(ctx context.Context, nodes *rondoProduct, s eventStreams, o watchOptions) error {
	var without, with []roundResult
	var behind time.Duration
	turns := 0
	for range o.rounds {
		if err := nodes.prepare(ctx, 0, o.roundDurations); err != nil {
			return err
		}
		alone, err := runRoundWithCPU(ctx, nodes, o.connections, o.roundDurations)
		if err != nil {
			return err
		}
		turns += alone.assigned
		var watched roundResult
		late, err := s.keepOpenDuring(ctx, func() (events int, err error) {
			watched, err = runRoundWithCPU(ctx, nodes, o.connections, o.roundDurations)
			return s.expectedEvents(turns+watched.assigned) - s.expectedEvents(turns), err
		})
		if err != nil {
			return err
		}
		turns += watched.assigned
		without, with, behind = append(without, alone), append(with, watched), max(behind, late)
	}
	return printWatcherResults(s.n, behind, without, with)
}

// runRoundWithCPU runs a round and measures its CPU time.
func runRoundWithCPU(ctx context.Context, nodes *rondoProduct, connections int, t roundDurations) (roundResult, error) {
	before := cpuTimeOf(nodes.serverPIDs()...)
	r, err := nodes.runRound(ctx, connections, t)
	r.cpu = (cpuTimeOf(nodes.serverPIDs()...) - before) / time.Duration(max(r.assigned, 1))
	return r, err
}

func printWatcherResults(n int, behind time.Duration, without, with []roundResult) error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "watchers\tassignments/s\tp50 ms\tp99 ms\tvoter CPU us each\terrors\t")
	left := medianThroughputRatio(with, without)
	before, after := medianRound(without), medianRound(with)
	fmt.Fprintf(w, "none\t%.0f\t%.1f\t%.1f\t%d\t%d\t\n", before.perSecond, milliseconds(before.p50), milliseconds(before.p99), before.cpu.Microseconds(), before.errors)
	fmt.Fprintf(w, "%d\t%.0f\t%.1f\t%.1f\t%d\t%d\t\n", n, after.perSecond, milliseconds(after.p50), milliseconds(after.p99), after.cpu.Microseconds(), after.errors)
	if err := w.Flush(); err != nil {
		return err
	}
	fmt.Printf("\n%.0f%% of the throughput remains with watchers: the median of %d pairs of rounds.\nThey received every "+
		"assignment, the last of each round at most %s after its response.\n",
		100*left, len(with), formatSeconds(behind))
	return nil
}

// medianRound returns the round with the median rate.
func medianRound(rounds []roundResult) roundResult {
	slices.SortFunc(rounds, func(a, b roundResult) int { return int(a.perSecond - b.perSecond) })
	return rounds[len(rounds)/2]
}
