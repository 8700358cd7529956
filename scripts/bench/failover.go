package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/httpapi/client"
)

// A leaderFailure is a way to stop the leader.
type leaderFailure struct {
	name   string
	signal syscall.Signal
}

var leaderFailures = []leaderFailure{{"kill -9 of the leader", syscall.SIGKILL}, {"graceful stop of the leader", syscall.SIGTERM}}

// benchFailover measures the longest gap between assignments when the leader stops.
func benchFailover(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("failover", flag.ExitOnError)
	rounds := flags.Int("rounds", 10, "number of failovers of each kind")
	portBase := flags.Int("port-base", 14600, "first port of the cluster")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if *rounds < 1 || *rounds > 100 {
		return fmt.Errorf("--rounds: %d is not from 1 to 100", *rounds)
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	nodes, err := startCluster(ctx, dir, *portBase, agents, "--restart-after", "1s")
	if err != nil {
		return err
	}
	defer nodes.stop()
	servers := nodes.servers
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "longest time without an assignment\trounds\tmin ms\tmedian ms\tmax ms\t")
	for _, b := range leaderFailures {
		var gaps []time.Duration
		for range *rounds {
			gap, err := measureFailoverGap(ctx, servers, b)
			if err != nil {
				return fmt.Errorf("%s: %w", b.name, err)
			}
			gaps = append(gaps, gap)
		}
		slices.Sort(gaps)
		fmt.Fprintf(w, "%s\t%d\t%.0f\t%.0f\t%.0f\t\n", b.name, len(gaps), milliseconds(gaps[0]), milliseconds(gaps[len(gaps)/2]), milliseconds(gaps[len(gaps)-1]))
	}
	return w.Flush()
}

// nodeStatus holds the fields of a node that a round needs.
type nodeStatus struct {
	ID        string `json:"id"`
	HTTP      string `json:"http"`
	Leader    bool   `json:"leader"`
	PID       int    `json:"pid"`
	Reachable bool   `json:"reachable"`
	Applied   uint64 `json:"applied_index"`
}

// measureFailoverGap sends requests through all nodes concurrently, stops the leader, and returns the
// longest gap between successful responses.
func measureFailoverGap(ctx context.Context, servers []string, b leaderFailure) (time.Duration, error) {
	leader, err := awaitHealthyCluster(ctx, servers)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	var last, longest atomic.Int64 // nanoseconds since begin
	begin := time.Now()
	stop := make(chan struct{})
	var over atomic.Bool // set when the round ends; later responses from a restarted node are ignored
	var working sync.WaitGroup
	for i, server := range servers {
		c, err := client.New(client.Options{Servers: []string{"http://" + server}})
		if err != nil {
			return 0, err
		}
		working.Go(func() {
			defer c.Close()
			for n := 0; ; n++ {
				select {
				case <-stop:
					return
				default:
				}
				try, cancel := context.WithTimeout(ctx, time.Second)
				body := map[string]any{"id": fmt.Sprintf("f-%d-%d-%d", begin.UnixNano(), i, n), "inbox": "bench", "from": map[string]any{"address": "failover"}, "direction": "inbound"}
				_, err := c.Do(try, "POST", "/v1/conversations", body, nil)
				cancel()
				if err != nil || over.Load() {
					continue // retry with the next request
				}
				now := int64(time.Since(begin))
				before := last.Swap(now)
				for gap := now - before; ; {
					known := longest.Load()
					if gap <= known || longest.CompareAndSwap(known, gap) {
						break
					}
				}
			}
		})
	}
	finish := func() { over.Store(true); close(stop); working.Wait() }
	if err := sleep.For(ctx, time.Second); err != nil {
		finish()
		return 0, err
	}
	longest.Store(0) // discard the warm-up
	if err := syscall.Kill(leader.PID, b.signal); err != nil {
		finish()
		return 0, fmt.Errorf("signal %s: %w", leader.ID, err)
	}
	err = sleep.For(ctx, 2500*time.Millisecond) // longer than any election
	finish()
	return time.Duration(longest.Load()), err
}

// awaitHealthyCluster waits until all nodes respond and one is the leader.
func awaitHealthyCluster(ctx context.Context, servers []string) (leader nodeStatus, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c, err := client.New(client.Options{Servers: []string{"http://" + servers[0], "http://" + servers[1], "http://" + servers[2]}})
	if err != nil {
		return leader, err
	}
	defer c.Close()
	for ctx.Err() == nil {
		var list struct {
			Items []nodeStatus `json:"items"`
		}
		try, cancel := context.WithTimeout(ctx, 2*time.Second)
		_, err := c.Do(try, "GET", "/v1/cluster/nodes", nil, &list)
		cancel()
		up := 0
		leader = nodeStatus{}
		for _, n := range list.Items {
			if n.Reachable && n.Applied > 0 {
				up++
			}
			if n.Leader {
				leader = n
			}
		}
		if err == nil && up >= len(servers) && up == len(list.Items) && leader.PID > 0 {
			return leader, sleep.For(ctx, time.Second) // let the last node to start catch up
		}
		if err := sleep.For(ctx, 200*time.Millisecond); err != nil {
			break
		}
	}
	return leader, errors.New("the nodes were not all up within a minute")
}
