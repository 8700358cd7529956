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
	"slices"
	"text/tabwriter"
	"time"
)

// batch measures how many conversations one stream of lines opens in a second, against
// single calls over several connections, in turn on the same cluster; and what a client
// with one call at a time notices of such a stream.
func batch(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("batch", flag.ContinueOnError)
	length := flags.Duration("round", 5*time.Second, "how long to measure each way, each time")
	rounds := flags.Int("rounds", 3, "how often, in turn; the median counts")
	base := flags.Int("port-base", 14600, "first port of the cluster")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	nodes, err := startCluster(ctx, dir, *base, agents)
	if err != nil {
		return err
	}
	defer nodes.end()
	called := &rondo{cluster: nodes, through: "leader"}
	t := times{warmUp: time.Second, round: *length}
	ways := []string{"1 connection", "16 connections", "64 connections", "a batch", "1 connection beside a batch"}
	rates, p50 := map[string][]float64{}, map[string][]float64{}
	for range *rounds {
		if err := called.prepare(ctx, 0, t); err != nil {
			return err
		}
		for i, way := range ways {
			r, err := measureWay(ctx, called, i, t)
			if err != nil {
				return fmt.Errorf("%s: %w", way, err)
			}
			rates[way], p50[way] = append(rates[way], r.perSecond), append(p50[way], float64(r.p50.Microseconds())/1000)
		}
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "one client\tassignments/s\tp50 ms\tthe batch is so many times as fast\t")
	for _, way := range ways {
		slices.Sort(rates[way])
		slices.Sort(p50[way])
	}
	for _, way := range ways {
		fmt.Fprintf(w, "%s\t%.0f\t%.1f\t%.1f\t\n", way, rates[way][*rounds/2], p50[way][*rounds/2], rates["a batch"][*rounds/2]/rates[way][*rounds/2])
	}
	return w.Flush()
}

// measureWay opens conversations over 1, 16 or 64 connections, in a batch, or over one
// connection beside a batch.
func measureWay(ctx context.Context, called *rondo, way int, t times) (r round, err error) {
	if way < 3 {
		r, err = called.load(ctx, []int{1, 16, 64}[way], t)
		return r, errors.Join(err, noErrors(r.errors))
	}
	called.rounds++
	stream := batchStream{server: called.called[0], prefix: fmt.Sprint("b", called.rounds), begin: time.Now().Add(t.warmUp)}
	if way == 3 {
		n, err := stream.run(ctx, stream.begin.Add(t.round))
		return round{perSecond: float64(n) / t.round.Seconds()}, err
	}
	ended := make(chan error, 1)
	go func() {
		_, err := stream.run(ctx, stream.begin.Add(t.round))
		ended <- err
	}()
	r, err = called.load(ctx, 1, t)
	return r, errors.Join(err, <-ended, noErrors(r.errors))
}

func noErrors(n int) error {
	if n > 0 {
		return fmt.Errorf("%d calls were refused", n)
	}
	return nil
}

// A batchStream opens conversations over one connection.
type batchStream struct {
	server, prefix string
	begin          time.Time // answers before it do not count
}

// run sends until end, and returns how many answers came from begin to end.
func (s batchStream) run(ctx context.Context, end time.Time) (answers int, err error) {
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
		_ = lines.CloseWithError(out.Flush()) // the answer says what went wrong
	}()
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	rows := bufio.NewReaderSize(answer.Body, 64<<10)
	for {
		row, err := rows.ReadSlice('\n')
		if errors.Is(err, io.EOF) {
			return answers, nil
		}
		if err != nil {
			return answers, err
		}
		if !bytes.Contains(row, []byte(`"consumed_turn":true`)) {
			return answers, fmt.Errorf("a line is answered with %s", row)
		}
		if now := time.Now(); now.After(s.begin) && now.Before(end) {
			answers++
		}
	}
}
