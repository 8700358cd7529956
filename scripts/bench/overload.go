package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"text/tabwriter"
	"time"
)

// An overloadOptions holds the options of the overload command.
type overloadOptions struct {
	openLoopConfig
	times, rounds, portBase int
	growing                 bool // all rounds share one cluster
}

// An overloadRound measures a cluster at peak throughput, under overload, and at peak again.
// The machine's speed varies and the state grows, so overload is compared with the mean of the
// two peaks.
type overloadRound struct {
	before, after  roundResult
	result         openLoopResult
	fractionOfPeak float64 // fraction of peak throughput
	changes        int     // leader changes
}

// peakConnections is the number of requests that a node handles concurrently. More would only
// queue.
const peakConnections = 256

// peakDurations is the duration of a peak throughput measurement.
var peakDurations = roundDurations{time.Second, 4 * time.Second}

// benchOverload measures peak throughput, then offers a multiple of it.
func benchOverload(ctx context.Context, arguments []string) error {
	o, err := parseOverloadOptions(arguments)
	if err != nil {
		return err
	}
	fmt.Printf("%s; load average: %s\n\n", describeMachine(), loadAverage())
	each := 1
	if o.growing {
		each = o.rounds
	}
	var rounds []overloadRound
	for len(rounds) < o.rounds {
		if rounds, err = o.measureCluster(ctx, rounds, each); err != nil {
			return err
		}
	}
	return o.print(rounds)
}

func parseOverloadOptions(arguments []string) (o overloadOptions, err error) {
	o.WarmUp = 4 * time.Second
	flags := flag.NewFlagSet("overload", flag.ExitOnError)
	flags.IntVar(&o.times, "times", 10, "offered load as a multiple of peak throughput, 1 to 100")
	flags.IntVar(&o.Connections, "connections", 4000, "connections that carry the offered load, 1 to 9000")
	flags.DurationVar(&o.Length, "length", 8*time.Second, "duration of each round, after a 4s warm-up")
	flags.IntVar(&o.rounds, "rounds", 7, "number of rounds, each with a new cluster unless --growing is set")
	flags.BoolVar(&o.growing, "growing", false, "run all rounds on one cluster, whose state grows")
	flags.BoolVar(&o.IgnoreRetryAfter, "heedless", false, "ignore Retry-After")
	flags.IntVar(&o.portBase, "port-base", 14600, "first port of the cluster")
	err = flags.Parse(arguments)
	switch {
	case err != nil:
	case o.times < 1 || o.times > 100:
		err = fmt.Errorf("--times: %d is not from 1 to 100", o.times)
	case o.Connections < 1 || o.Connections > 9000:
		err = fmt.Errorf("--connections: %d is not from 1 to 9000", o.Connections)
	case o.Length < time.Second:
		err = fmt.Errorf("--length: %s is less than 1s", o.Length)
	default:
		err = validateRounds(o.rounds, o.Length)
	}
	return o, err
}

// measureCluster appends n rounds on a new cluster to rounds, and verifies the stored data.
func (o overloadOptions) measureCluster(ctx context.Context, rounds []overloadRound, n int) ([]overloadRound, error) {
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	nodes, err := startCluster(ctx, dir, o.portBase, agents)
	if err != nil {
		return nil, err
	}
	defer nodes.stop()
	r, assigned := &rondoProduct{devCluster: nodes, through: "leader"}, 0
	for range n {
		o.Round = len(rounds)
		m, err := o.measure(ctx, r)
		if err != nil {
			return nil, err
		}
		rounds, assigned = append(rounds, m), assigned+m.before.assigned+m.result.Assigned+m.after.assigned
		fmt.Fprintf(os.Stderr, "round %d of %d: %.0f %%, with %d conversations stored\n", len(rounds), o.rounds, 100*m.fractionOfPeak, assigned)
	}
	return rounds, r.verify(ctx, assigned)
}

func (o overloadOptions) measure(ctx context.Context, r *rondoProduct) (m overloadRound, _ error) {
	nodes := r.devCluster
	first, err := highestRaftTerm(ctx, nodes.servers)
	if err != nil {
		return m, err
	}
	if m.before, err = measurePeakThroughput(ctx, r); err != nil {
		return m, err
	}
	o.Server, o.PerSecond = r.targets[0], int(m.before.perSecond)*o.times
	before := cpuTimeOf(r.serverPIDs()...)
	if m.result, err = o.runInSubprocess(ctx); err != nil {
		return m, err
	}
	if m.result.Unknown > 0 {
		return m, fmt.Errorf("%d requests got no response or have an unknown outcome", m.result.Unknown)
	}
	m.result.CPU = (cpuTimeOf(r.serverPIDs()...) - before) / time.Duration(max(m.result.Assigned, 1))
	if m.after, err = measurePeakThroughput(ctx, r); err != nil {
		return m, err
	}
	last, err := highestRaftTerm(ctx, nodes.servers)
	if err != nil {
		return m, err
	}
	m.fractionOfPeak, m.changes = 2*o.perSecond(m.result.InTime)/(m.before.perSecond+m.after.perSecond), last-first
	return m, nil
}

func measurePeakThroughput(ctx context.Context, r *rondoProduct) (roundResult, error) {
	if err := r.prepare(ctx, peakConnections, peakDurations); err != nil {
		return roundResult{}, err
	}
	found, err := runRoundWithCPU(ctx, r, peakConnections, peakDurations)
	if err == nil && found.perSecond < 1 {
		err = errors.New("the cluster assigns less than one conversation a second")
	}
	return found, err
}

// perSecond converts a count to a rate per second.
func (o openLoopConfig) perSecond(n int) float64 { return float64(n) / o.Length.Seconds() }

// print prints the round with the median fraction of peak throughput.
func (o overloadOptions) print(rounds []overloadRound) error {
	changes := 0
	for _, m := range rounds {
		changes += m.changes
	}
	slices.SortFunc(rounds, func(a, b overloadRound) int { return cmp.Compare(a.fractionOfPeak, b.fractionOfPeak) })
	shown := rounds[(len(rounds)-1)/2]
	got := shown.result
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "share of peak throughput\t%.0f %%, the median of %d rounds\tfrom %.0f to %.0f %%; the median round follows\n", 100*shown.fractionOfPeak, len(rounds), 100*rounds[0].fractionOfPeak, 100*rounds[len(rounds)-1].fractionOfPeak)
	fmt.Fprintf(w, "peak throughput\t%.0f a second before, %.0f after\tover %d connections; p50 %.0f ms, p99 %.0f ms\n",
		shown.before.perSecond, shown.after.perSecond, peakConnections, milliseconds(shown.before.p50), milliseconds(shown.before.p99))
	fmt.Fprintf(w, "offered\t%.0f a second\tover %d connections\n", o.perSecond(got.Offered), o.Connections)
	fmt.Fprintf(w, "assigned\t%.0f a second\tp50 %.0f ms, p99 %.0f ms\n", o.perSecond(got.InTime), milliseconds(got.AssignedIn.P50), milliseconds(got.AssignedIn.P99))
	fmt.Fprintf(w, "rejected with 429 or 503\t%.0f a second\tp50 %.1f ms, p99 %.1f ms\n", o.perSecond(got.Rejected), milliseconds(got.RejectedIn.P50), milliseconds(got.RejectedIn.P99))
	fmt.Fprintf(w, "not sent\t%.0f a second\tevery connection was busy or backing off\n", o.perSecond(got.Unsent))
	fmt.Fprintf(w, "CPU time of all nodes\t%d us per assignment\t%d us at peak throughput\n", got.CPU.Microseconds(), ((shown.before.cpu + shown.after.cpu) / 2).Microseconds())
	fmt.Fprintf(w, "leader changes\t%d\tin all rounds\n", changes)
	return w.Flush()
}

// runInSubprocess runs the load generator in a separate process, so that the measuring process cannot slow
// it down.
func (o openLoopConfig) runInSubprocess(ctx context.Context) (got openLoopResult, err error) {
	self, err := os.Executable()
	if err != nil {
		return got, err
	}
	text, err := json.Marshal(o)
	if err != nil {
		return got, err
	}
	cmd := exec.CommandContext(ctx, self, "offer", string(text))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return got, fmt.Errorf("load generator: %w", err)
	}
	return got, json.Unmarshal(out, &got)
}
