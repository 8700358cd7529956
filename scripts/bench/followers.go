package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"text/tabwriter"
	"time"
)

// benchFollowerLatency compares latency through a follower with latency at the leader, alternating on one
// cluster.
func benchFollowerLatency(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("followers", flag.ExitOnError)
	length := flags.Duration("round", 2*time.Second, "duration of each measurement")
	rounds := flags.Int("rounds", 5, "number of rounds; the median is reported")
	base := flags.Int("port-base", 14600, "first port of the cluster")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if err := validateRounds(*rounds, *length); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := startCluster(ctx, dir, *base, agents)
	if err != nil {
		return err
	}
	defer c.stop()
	nodes := &rondoProduct{devCluster: c, through: "leader"}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "connections\tp50 ms at the leader\tthrough followers\tratio\t")
	for _, n := range []int{1, 16, 64, 256} {
		direct, forwarded, err := measureLeaderAndFollowers(ctx, nodes, n, *rounds, roundDurations{*length / 10, *length})
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "%d\t%.1f\t%.1f\t%.2f\t\n", n, milliseconds(direct), milliseconds(forwarded), milliseconds(forwarded)/milliseconds(direct))
	}
	return w.Flush()
}

// measureLeaderAndFollowers returns the median p50 latency at the leader and through the followers.
func measureLeaderAndFollowers(ctx context.Context, nodes *rondoProduct, connections, rounds int, t roundDurations) (direct, forwarded time.Duration, err error) {
	var p50 [2][]time.Duration
	for range rounds {
		if err := nodes.prepare(ctx, 0, t); err != nil {
			return 0, 0, err
		}
		for way, called := range [][]string{nodes.targets, nodes.idleNodes()} {
			nodes.targets = called
			r, err := nodes.runRound(ctx, connections, t)
			if err := errors.Join(err, requireNoErrors(r.errors)); err != nil {
				return 0, 0, err
			}
			p50[way] = append(p50[way], r.p50)
		}
	}
	slices.Sort(p50[0])
	slices.Sort(p50[1])
	return p50[0][rounds/2], p50[1][rounds/2], nil
}
