package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A failoverBenchmark is one run of "chaos failover": the leader's machine or region vanishes without closing its ports.
type failoverBenchmark struct {
	regionOptions
	rounds              int
	binary, older, etcd string
}

// benchmarkFailover implements "chaos failover".
func benchmarkFailover(ctx context.Context, arguments []string) error {
	var b failoverBenchmark
	flags := flag.NewFlagSet("failover", flag.ExitOnError)
	b.registerFlags(flags, 0)
	flags.IntVar(&b.rounds, "rounds", 10, "number of failovers of each product")
	flags.StringVar(&b.binary, "binary", "", "rondo binary to measure (default: built from this checkout)")
	flags.StringVar(&b.older, "older", "", "older rondo binary to compare with")
	flags.StringVar(&b.etcd, "etcd", "", "etcd binary to compare with, on a local network")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	switch missing := testbed.MissingPrerequisite(); {
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q; see failover --help", flags.Arg(0))
	case b.rounds < 1 || b.rounds > 100:
		return fmt.Errorf("--rounds %d: must be 1 to 100", b.rounds)
	case b.regions == 2:
		return errors.New("--regions 2: no quorum would survive; use 0, or 3 to 5")
	case b.regions > 0 && b.etcd != "":
		return errors.New("--etcd: its default timeouts are for one site; leave out --regions")
	case missing != "":
		return fmt.Errorf("this machine lacks %s", missing)
	}
	dir, err := os.MkdirTemp("", "rondo-failover-")
	if err != nil {
		return err
	}
	if err := b.compareProducts(ctx, dir); err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w (logs are in %s)", err, dir)
	}
	return errors.Join(ctx.Err(), os.RemoveAll(dir))
}

func (b *failoverBenchmark) compareProducts(ctx context.Context, dir string) (err error) {
	if b.binary == "" {
		if b.binary, err = buildBinary(ctx, dir, false); err != nil {
			return err
		}
	}
	fmt.Printf("%d CPUs%s; %d rounds %s\n", runtime.NumCPU(), cpuModel(), b.rounds, &b.regionOptions)
	fmt.Println("Longest gap between a survivor's acknowledged writes, in ms: median (minimum to maximum)")
	err = b.measureProduct(ctx, dir, "rondo", &rondoProduct{binary: b.binary})
	if err == nil && b.older != "" {
		err = b.measureProduct(ctx, dir, "older", &rondoProduct{binary: b.older})
	}
	if err == nil && b.etcd != "" {
		err = b.measureProduct(ctx, dir, "etcd", &etcdProduct{binary: b.etcd})
	}
	return err
}

func (b *failoverBenchmark) measureProduct(ctx context.Context, parent, name string, product grayProduct) (err error) {
	options := testbed.Options{Nodes: 3, Settings: b.serverFlags()}
	if b.regions > 0 {
		options.Nodes = 5
	}
	if options.Links, err = b.linkOptions(options.Nodes, 1); err != nil {
		return err
	}
	if options.Dir, err = os.MkdirTemp(parent, name); err != nil {
		return err
	}
	trial := failoverTrial{&grayTrial{product: product, began: time.Now()}}
	return trial.withCluster(ctx, options, func() error {
		var first, last []time.Duration
		singleTerms := 0
		for round := range b.rounds {
			if err := trial.runMaintenance(ctx, round); err != nil {
				return fmt.Errorf("%s: prepare round %d: %w", name, round+1, err)
			}
			gaps, terms, err := trial.measureRound(ctx)
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			if terms == 1 {
				singleTerms++
			}
			first = append(first, slices.Min(gaps))
			last = append(last, slices.Max(gaps))
		}
		fmt.Printf("%-5s  best survivor %s, worst survivor %s; %d of %d rounds used one term\n",
			name, formatMedianAndRange(first), formatMedianAndRange(last), singleTerms, b.rounds)
		return nil
	})
}

func formatMedianAndRange(gaps []time.Duration) string {
	slices.Sort(gaps)
	median := (gaps[(len(gaps)-1)/2] + gaps[len(gaps)/2]) / 2
	return fmt.Sprintf("%d (%d to %d)", median.Milliseconds(), gaps[0].Milliseconds(), gaps[len(gaps)-1].Milliseconds())
}
