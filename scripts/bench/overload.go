package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"text/tabwriter"
	"time"
)

// overload finds how much the cluster can do, and then offers it many times as much.
func overload(ctx context.Context, arguments []string) error {
	o, times10, portBase, err := overloadOptions(arguments)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	nodes, err := startCluster(ctx, dir, portBase, agents)
	if err != nil {
		return err
	}
	defer nodes.end()
	fmt.Printf("%s; load before: %s\n\n", machine(), loadAverage())
	r := &rondo{cluster: nodes, through: "leader"}
	best, given, err := findBest(ctx, r)
	if err != nil {
		return err
	}
	term, err := termOf(ctx, nodes.servers)
	if err != nil {
		return err
	}
	o.Server, o.PerSecond = r.called[0], int(best.perSecond)*times10
	before := cpuOf(r.servers()...)
	got, err := o.start(ctx)
	if err != nil {
		return err
	}
	got.CPU = (cpuOf(r.servers()...) - before) / time.Duration(max(got.Given, 1))
	after, err := termOf(ctx, nodes.servers)
	if err != nil {
		return err
	}
	// The state has grown meanwhile, and the machine's speed changes.
	again, givenAgain, err := findBest(ctx, r)
	if err != nil {
		return err
	}
	if err := printOverload(best, again, o, got, after-term); err != nil {
		return err
	}
	if got.Unsure > 0 {
		return fmt.Errorf("%d calls have no answer, or one that leaves open what happened", got.Unsure)
	}
	return r.verify(ctx, given+got.Given+givenAgain)
}

func overloadOptions(arguments []string) (o offer, times10, portBase int, err error) {
	o.WarmUp = 4 * time.Second
	flags := flag.NewFlagSet("overload", flag.ExitOnError)
	flags.IntVar(&times10, "times", 10, "how many times the best throughput is offered; 1 to 100")
	flags.IntVar(&o.Connections, "connections", 4000, "over which it is offered; 1 to 9000")
	flags.DurationVar(&o.Length, "length", 10*time.Second, "how long it is measured, after 4s")
	flags.BoolVar(&o.Heedless, "heedless", false, "the clients do not heed Retry-After")
	flags.IntVar(&portBase, "port-base", 14600, "first port of the cluster")
	err = flags.Parse(arguments)
	switch {
	case err != nil:
	case times10 < 1 || times10 > 100:
		err = fmt.Errorf("--times: %d is not from 1 to 100", times10)
	case o.Connections < 1 || o.Connections > 9000:
		err = fmt.Errorf("--connections: %d is not from 1 to 9000", o.Connections)
	case o.Length < time.Second:
		err = fmt.Errorf("--length: %s is less than 1s", o.Length)
	}
	return o, times10, portBase, err
}

// findBest returns the round with the best throughput, and how many conversations were given
// in all.
func findBest(ctx context.Context, r *rondo) (best round, given int, _ error) {
	for _, n := range []int{64, 256, 512} {
		t := times{time.Second, 4 * time.Second}
		if err := r.prepare(ctx, n, t); err != nil {
			return best, given, err
		}
		before := cpuOf(r.servers()...)
		found, err := r.load(ctx, n, t)
		if err != nil {
			return best, given, err
		}
		found.cpu = (cpuOf(r.servers()...) - before) / time.Duration(max(found.given, 1))
		given += found.given
		if found.perSecond > best.perSecond {
			best = found
		}
	}
	if best.perSecond < 1 {
		return best, given, errors.New("the cluster gives less than one conversation a second")
	}
	return best, given, nil
}

func printOverload(best, again round, o offer, got offered, changes int) error {
	each := func(n int) float64 { return float64(n) / o.Length.Seconds() }
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "best throughput\t%.0f a second\tp50 %.0f ms, p99 %.0f ms\n", best.perSecond, ms(best.p50), ms(best.p99))
	fmt.Fprintf(w, "offered\t%.0f a second\tover %d connections\n", each(got.Offered), o.Connections)
	fmt.Fprintf(w, "given\t%.0f a second\t%.0f %% of the best; p50 %.0f ms, p99 %.0f ms\n", each(got.InTime), 100*each(got.InTime)/best.perSecond, ms(got.GivenIn.P50), ms(got.GivenIn.P99))
	fmt.Fprintf(w, "best throughput afterwards\t%.0f a second\t%.0f %% of that was given\n", again.perSecond, 100*each(got.InTime)/again.perSecond)
	fmt.Fprintf(w, "refused with 429 or 503\t%.0f a second\tp50 %.1f ms, p99 %.1f ms\n", each(got.Refused), ms(got.RefusedIn.P50), ms(got.RefusedIn.P99))
	fmt.Fprintf(w, "not sent\t%.0f a second\tevery connection was busy, or told to come again later\n", each(got.Kept))
	fmt.Fprintf(w, "processor time of all nodes\t%d us for each that was given\t%d us at the best throughput\n", got.CPU.Microseconds(), best.cpu.Microseconds())
	fmt.Fprintf(w, "changes of leader\t%d\t\n", changes)
	return w.Flush()
}

// start makes the offer from a process of its own, so that it is not held up by who measures.
func (o offer) start(ctx context.Context) (got offered, err error) {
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
		return got, fmt.Errorf("the process that offers: %w", err)
	}
	return got, json.Unmarshal(out, &got)
}
