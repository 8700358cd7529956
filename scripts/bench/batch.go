package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"text/tabwriter"
	"time"
)

// benchBatch compares the throughput of one batch stream with single requests over several
// connections, alternating on one cluster. It also measures how a batch affects a client that
// sends one request at a time.
func benchBatch(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("batch", flag.ContinueOnError)
	length := flags.Duration("round", 5*time.Second, "duration of each measurement")
	rounds := flags.Int("rounds", 3, "number of rounds; the median is reported")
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
	requests, lines := make([][]roundResult, len(clientMixes)), make([][]roundResult, len(clientMixes))
	for range *rounds {
		for i, m := range clientMixes {
			single, streamed, err := m.measure(ctx, nodes, roundDurations{warmUp: *length / 4, round: *length})
			if err != nil {
				return fmt.Errorf("%s: %w", m.name, err)
			}
			requests[i], lines[i] = append(requests[i], single), append(lines[i], streamed)
		}
	}
	return printClientMixResults(requests, lines)
}

// A clientMix is a combination of concurrent clients. A batch always goes to the leader.
type clientMix struct {
	name        string
	connections int // for single requests
	batch       bool
	viaFollower bool // single requests go to a follower
}

var clientMixes = []clientMix{
	{name: "a batch", batch: true},
	{name: "1 connection", connections: 1},
	{name: "16 connections", connections: 16},
	{name: "64 connections", connections: 64},
	{name: "1 connection during a batch", connections: 1, batch: true},
	{name: "1 connection to a follower", connections: 1, viaFollower: true},
	{name: "the same during a batch", connections: 1, batch: true, viaFollower: true},
}

// measure returns the results of the single requests and of the batch.
func (m clientMix) measure(ctx context.Context, nodes *rondoProduct, t roundDurations) (requests, lines roundResult, err error) {
	if err := nodes.prepare(ctx, 0, t); err != nil {
		return requests, lines, err
	}
	var streaming sync.WaitGroup
	var errStream error
	if m.batch {
		nodes.rounds++
		stream := batchStream{server: nodes.targets[0], prefix: fmt.Sprint("b", nodes.rounds), begin: time.Now().Add(t.warmUp)}
		streaming.Go(func() {
			lines.inTime, errStream = stream.run(ctx, stream.begin.Add(t.round))
			lines.perSecond = float64(lines.inTime) / t.round.Seconds()
		})
	}
	if m.viaFollower {
		nodes.targets = nodes.idleNodes()
	}
	requests, err = nodes.runRound(ctx, m.connections, t)
	streaming.Wait()
	return requests, lines, errors.Join(err, errStream, requireNoErrors(requests.errors))
}

// printClientMixResults prints each mix's round with the median throughput.
func printClientMixResults(requests, lines [][]roundResult) error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "\trequests/s\tp50 ms\tp99 ms\tlines/s\t")
	for i, m := range clientMixes {
		single, streamed := "-\t-\t-", "-"
		if r := medianRound(requests[i]); m.connections > 0 {
			single = fmt.Sprintf("%.0f\t%.1f\t%.1f", r.perSecond, milliseconds(r.p50), milliseconds(r.p99))
		}
		if m.batch {
			streamed = fmt.Sprintf("%.0f", medianRound(lines[i]).perSecond)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t\n", m.name, single, streamed)
	}
	return w.Flush()
}

func requireNoErrors(n int) error {
	if n > 0 {
		return fmt.Errorf("%d requests were rejected", n)
	}
	return nil
}

// A batchStream opens conversations over one connection.
type batchStream struct {
	server, prefix string
	begin          time.Time // earlier responses are not counted
}

// run sends lines until end, and returns the number of responses between begin and end.
func (s batchStream) run(ctx context.Context, end time.Time) (responses int, err error) {
	body, lines := io.Pipe()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+s.server+"/v1/batch", body)
	if err != nil {
		return 0, err
	}
	r.Header.Set("Content-Type", "application/x-ndjson")
	go func() {
		out := bufio.NewWriterSize(lines, 32<<10)
		var err error
		for i := 0; time.Now().Before(end) && err == nil; i++ {
			_, err = fmt.Fprintf(out, `{"method":"POST","path":"/v1/conversations","body":{"id":"%s-%d","inbox":"bench","from":{"address":"%s-%d"},"direction":"inbound"}}`+"\n", s.prefix, i, s.prefix, i)
		}
		_ = lines.CloseWithError(out.Flush()) // the response reports any error
	}()
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	rows := bufio.NewReaderSize(response.Body, 64<<10)
	for {
		row, err := rows.ReadSlice('\n')
		if errors.Is(err, io.EOF) {
			return responses, nil
		}
		if err != nil {
			return responses, err
		}
		if !bytes.Contains(row, []byte(`"consumed_turn":true`)) {
			return responses, fmt.Errorf("unexpected response to a line: %s", row)
		}
		if now := time.Now(); now.After(s.begin) && now.Before(end) {
			responses++
		}
	}
}
