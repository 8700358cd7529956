package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"
)

// A productResult holds the medians for one product at one connection count.
type productResult struct {
	namedProduct
	connections int
	perSecond   float64
	p50, p99    time.Duration
	cpu         time.Duration // CPU time of all servers per conversation
	errors      int           // total over all rounds
	ratio       float64       // Rondo's throughput divided by this product's; see medianThroughputRatio
}

// alternateRounds alternates rounds between the products, then verifies what each has stored. all[0]
// is Rondo.
func alternateRounds(ctx context.Context, o compareOptions, all []namedProduct) ([]productResult, error) {
	found := make([]productResult, 0, len(all)*len(o.connections))
	assigned := make([]int, len(all))
	for _, n := range o.connections {
		rounds := make([][]roundResult, len(all))
		for i := range o.rounds * len(all) {
			at := (i + i/len(all)) % len(all) // rotate which product goes first
			r, err := measureRound(ctx, all[at], n, o.roundDurations)
			if err != nil {
				return nil, fmt.Errorf("%s, %d connections: %w", all[at].name, n, err)
			}
			assigned[at] += r.assigned
			rounds[at] = append(rounds[at], r)
		}
		for i, c := range all {
			f := medianResult(c, n, rounds[i])
			f.ratio = medianThroughputRatio(rounds[0], rounds[i])
			found = append(found, f)
		}
	}
	for i, c := range all {
		if err := c.verify(ctx, assigned[i]); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return found, nil
}

func measureRound(ctx context.Context, c namedProduct, n int, t roundDurations) (roundResult, error) {
	if err := c.prepare(ctx, n, t); err != nil {
		return roundResult{}, err
	}
	before := cpuTimeOf(c.serverPIDs()...)
	r, err := c.runRound(ctx, n, t)
	if err == nil && r.inTime == 0 {
		err = fmt.Errorf("%w: nothing was assigned within %s, and %d requests were rejected", errVoidRun, t.round, r.errors)
	}
	if r.assigned > 0 {
		r.cpu = (cpuTimeOf(c.serverPIDs()...) - before) / time.Duration(r.assigned)
	}
	return r, err
}

func medianResult(c namedProduct, n int, rounds []roundResult) productResult {
	f := productResult{namedProduct: c, connections: n,
		perSecond: median(rounds, func(r roundResult) float64 { return r.perSecond }),
		p50:       median(rounds, func(r roundResult) time.Duration { return r.p50 }),
		p99:       median(rounds, func(r roundResult) time.Duration { return r.p99 }),
		cpu:       median(rounds, func(r roundResult) time.Duration { return r.cpu }),
	}
	for _, r := range rounds {
		f.errors += r.errors
	}
	return f
}

// medianThroughputRatio returns the median throughput ratio of adjacent rounds. Pairing rounds cancels out
// changes in the machine's speed.
func medianThroughputRatio(ours, theirs []roundResult) float64 {
	ratios := make([]float64, len(ours))
	for i := range ours {
		ratios[i] = ours[i].perSecond / theirs[i].perSecond
	}
	return medianOf(ratios)
}

func median[T cmp.Ordered](rounds []roundResult, of func(roundResult) T) T {
	all := make([]T, 0, len(rounds))
	for _, r := range rounds {
		all = append(all, of(r))
	}
	return medianOf(all)
}

// medianOf sorts values and returns their median.
func medianOf[T cmp.Ordered](all []T) T {
	slices.Sort(all)
	return all[(len(all)-1)/2]
}

func printResults(out io.Writer, found []productResult) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "connections\tproduct\ta second\tRondo / this\tp50 ms\tp99 ms\tCPU us each\terrors\tsynced to")
	for _, f := range found {
		fmt.Fprintf(w, "%d\t%s\t%.0f\t%.2f\t%.1f\t%.1f\t%d\t%d\t%s\n", f.connections, f.name, f.perSecond, f.ratio, milliseconds(f.p50), milliseconds(f.p99), f.cpu.Microseconds(), f.errors, f.durability)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "\nThe stored data was verified: every acknowledged conversation is stored exactly once, and turns followed a strict round robin.\n")
	return err
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// printRuns prints the median and range of each figure over separate runs, which all have the
// same products and connection counts.
func printRuns(out io.Writer, runs [][]productResult) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "median and range of %d runs\n\nconnections\tproduct\ta second\tRondo / this\n", len(runs))
	for i, f := range runs[0] {
		var rates, ratios []float64
		for _, run := range runs {
			rates, ratios = append(rates, run[i].perSecond), append(ratios, run[i].ratio)
		}
		fmt.Fprintf(w, "%d\t%s\t%.0f (%.0f to %.0f)\t%.2f (%.2f to %.2f)\n", f.connections, f.name,
			medianOf(rates), slices.Min(rates), slices.Max(rates), medianOf(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	return w.Flush()
}
