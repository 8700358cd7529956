// Command etcd is the benchmark's client for three etcd servers. It is a separate module, to
// keep the etcd client and its dependencies out of Rondo.
//
// Its arguments are the server addresses. It prints "ready" once there is a leader, then
// responds to each input line with a line of JSON:
//
//	puts leader 64 1s 4s   sequential puts on each of 64 connections
//	turns all 64 1s 4s     the same, but each takes a turn in a round robin
//	verify puts 0 0s 0s    the number of stored puts
//	verify turns 0 0s 0s   the stored assignees, in turn order
//
// Read main.go, work.go, stored.go.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "etcd: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, endpoints []string) error {
	if len(endpoints) == 0 {
		return errors.New("missing etcd server addresses: this program is started by the benchmark")
	}
	leader, err := findLeader(ctx, endpoints)
	if err != nil {
		return err
	}
	fmt.Println("ready")
	lines := bufio.NewScanner(os.Stdin)
	for rounds := 1; lines.Scan(); rounds++ {
		var o request
		var warmUp, length string
		if _, err := fmt.Sscan(lines.Text(), &o.work, &o.through, &o.connections, &warmUp, &length); err != nil {
			return fmt.Errorf("read %q: %w", lines.Text(), err)
		}
		var err1, err2 error
		o.warmUp, err1 = time.ParseDuration(warmUp)
		o.length, err2 = time.ParseDuration(length)
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		o.prefix = fmt.Sprint("r", rounds)
		called := endpoints
		if o.through == "leader" {
			called = []string{leader}
		}
		var answer any
		if o.work == "verify" {
			answer, err = readStored(ctx, endpoints, o.through)
		} else {
			answer, err = runRound(ctx, called, o)
		}
		if err := errors.Join(err, json.NewEncoder(os.Stdout).Encode(answer)); err != nil {
			return err
		}
	}
	return lines.Err()
}

func connect(endpoints ...string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
}

// findLeader waits for a leader and returns its address. The leader serves puts without
// forwarding.
func findLeader(ctx context.Context, endpoints []string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	c, err := connect(endpoints...)
	if err != nil {
		return "", err
	}
	defer c.Close()
	for {
		for _, e := range endpoints {
			s, err := c.Status(ctx, e)
			if err == nil && s.Leader != 0 && s.Leader == s.Header.MemberId {
				return e, nil
			}
		}
		select {
		case <-ctx.Done():
			return "", errors.New("no leader within 30 s")
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// A request is a line of the input.
type request struct {
	work, through  string
	connections    int
	warmUp, length time.Duration
	prefix         string // of ids
}

// A round is one measurement.
type round struct {
	Given    int // including the warm-up
	Errors   int
	InTime   int           // responses received during the measurement
	P50, P99 time.Duration // of requests sent during the measurement
}

func runRound(ctx context.Context, endpoints []string, o request) (all round, _ error) {
	clients := make([]*clientv3.Client, o.connections)
	for i := range clients {
		c, err := connect(endpoints[i%len(endpoints)])
		if err != nil {
			return all, err
		}
		defer c.Close()
		clients[i] = c
	}
	give := put
	if o.work == "turns" {
		give = takeTurn
	}
	begin := time.Now().Add(o.warmUp)
	end := begin.Add(o.length)
	var latencies []time.Duration
	var mu sync.Mutex
	var working sync.WaitGroup
	for i, c := range clients {
		working.Go(func() {
			var mine round
			var took []time.Duration
			for k := 0; ; k++ {
				now := time.Now()
				if now.After(end) {
					break
				}
				if give(ctx, c, fmt.Sprintf("%sc%d-%d", o.prefix, i, k)) != nil {
					mine.Errors++
					continue
				}
				mine.Given++
				answered := time.Now()
				if answered.After(begin) && answered.Before(end) {
					mine.InTime++
				}
				if now.After(begin) {
					took = append(took, answered.Sub(now))
				}
			}
			mu.Lock()
			defer mu.Unlock()
			latencies = append(latencies, took...)
			all.Errors += mine.Errors
			all.Given += mine.Given
			all.InTime += mine.InTime
		})
	}
	working.Wait()
	if slices.Sort(latencies); len(latencies) > 0 {
		all.P50, all.P99 = latencies[len(latencies)/2], latencies[len(latencies)*99/100]
	}
	return all, nil
}
