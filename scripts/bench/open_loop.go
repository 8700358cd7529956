package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

// An openLoopConfig configures the open-loop load generator, which sends at a fixed rate whether or not
// earlier requests have completed.
type openLoopConfig struct {
	Server           string
	Round            int // keeps the ids of rounds on one cluster apart
	Connections      int
	PerSecond        int
	WarmUp           time.Duration // lets rejected clients start backing off
	Length           time.Duration // duration of the measurement, after the warm-up
	IgnoreRetryAfter bool          // ignore Retry-After
}

// An openLoopResult holds the results of the load generator.
type openLoopResult struct {
	Assigned int
	Unknown  int

	// Counted during the measurement only.
	Offered  int
	Unsent   int // not sent, because no connection was free
	InTime   int // assigned
	Rejected int

	AssignedIn, RejectedIn latencyPercentiles

	CPU time.Duration // the nodes' CPU time per assignment; set by the parent process
}

// A latencyPercentiles holds latency percentiles.
type latencyPercentiles struct{ P50, P99 time.Duration }

// runOpenLoopProcess is the load generator process.
func runOpenLoopProcess(ctx context.Context, arguments []string) error {
	if len(arguments) != 1 {
		return errors.New("offer is started by overload")
	}
	var o openLoopConfig
	if err := json.Unmarshal([]byte(arguments[0]), &o); err != nil {
		return err
	}
	got, err := o.generateLoad(ctx)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(got)
}

// generateLoad sends each request on a connection that is free when the request is due.
func (o openLoopConfig) generateLoad(ctx context.Context) (all openLoopResult, _ error) {
	customers := make([]openLoopClient, o.Connections)
	for i := range customers {
		conn, err := net.Dial("tcp", o.Server)
		if err != nil {
			return all, fmt.Errorf("connection %d: %w", i+1, err)
		}
		defer conn.Close()
		customers[i].rondoConn = rondoConn{server: o.Server, prefix: fmt.Sprintf("o%dc%d", o.Round, i), conn: conn, in: bufio.NewReaderSize(conn, 4<<10)}
	}
	requests := &requestSchedule{interval: time.Second / time.Duration(o.PerSecond), counted: time.Now().Add(o.WarmUp)}
	requests.end = requests.counted.Add(o.Length)
	ongoing, cancel := context.WithDeadline(ctx, requests.end)
	defer cancel()
	var working sync.WaitGroup
	for i := range customers {
		working.Go(func() { customers[i].run(ongoing, requests, o.IgnoreRetryAfter) })
	}
	working.Wait()
	var assigned, rejected []time.Duration
	for _, c := range customers {
		assigned, rejected = append(assigned, c.assigned...), append(rejected, c.rejected...)
		all.Assigned += c.all
		all.Unknown += c.unknown
	}
	all.Offered = int(o.Length / requests.interval)
	all.Unsent = all.Offered - requests.sent
	all.InTime, all.Rejected = len(assigned), len(rejected)
	all.AssignedIn, all.RejectedIn = percentilesOf(assigned), percentilesOf(rejected)
	return all, ctx.Err()
}

// A requestSchedule schedules requests. It has no ticker, which would take CPU from the nodes a
// thousand times a second.
type requestSchedule struct {
	interval     time.Duration
	counted, end time.Time // the measurement interval

	mu   sync.Mutex
	last time.Time // due time of the last request taken
	sent int       // requests sent during the measurement
}

// claimNext claims the next request and returns its due time. Requests that fell due while no
// connection was free are dropped.
func (t *requestSchedule) claimNext(now time.Time) (due time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.last = t.last.Add(t.interval); t.last.Before(now) {
		t.last = now
	}
	if t.isMeasured(t.last) {
		t.sent++
	}
	return t.last
}

func (t *requestSchedule) isMeasured(at time.Time) bool {
	return !at.Before(t.counted) && at.Before(t.end)
}

func percentilesOf(all []time.Duration) latencyPercentiles {
	slices.Sort(all)
	r := roundResult{latencies: all}
	return latencyPercentiles{r.quantile(0.5), r.quantile(0.99)}
}

// An openLoopClient sends requests over one connection.
type openLoopClient struct {
	rondoConn
	assigned, rejected []time.Duration // latencies during the measurement
	all, unknown       int
}

// run sends requests until ctx is cancelled.
func (c *openLoopClient) run(ctx context.Context, requests *requestSchedule, ignoreRetryAfter bool) {
	for sleepIfActive(ctx, time.Until(requests.claimNext(time.Now()))) {
		began := time.Now()
		status, wait, err := c.sendRequest()
		took, counts := time.Since(began), requests.isMeasured(time.Now())
		switch {
		case err != nil:
			c.unknown++
			return
		case status == http.StatusCreated:
			c.all++
			if counts {
				c.assigned = append(c.assigned, took)
			}
		case status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable:
			if counts {
				c.rejected = append(c.rejected, took)
			}
		default:
			c.unknown++
		}
		if !ignoreRetryAfter && !sleepIfActive(ctx, wait) {
			return
		}
	}
}

// sleepIfActive waits for length, unless that is under a millisecond, and reports whether ctx is still
// active.
func sleepIfActive(ctx context.Context, length time.Duration) bool {
	if length < time.Millisecond {
		return ctx.Err() == nil
	}
	return sleep.For(ctx, length) == nil
}

// sendRequest sends one request. wait is the response's Retry-After.
func (c *openLoopClient) sendRequest() (status int, wait time.Duration, _ error) {
	if _, err := c.conn.Write(c.nextRequest()); err != nil {
		return 0, 0, err
	}
	response, err := http.ReadResponse(c.in, nil)
	if err != nil {
		return 0, 0, err
	}
	_, err = io.Copy(io.Discard, response.Body)
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
	if response.Header.Get("Rondo-Outcome") == "unknown" {
		return 0, 0, nil
	}
	return response.StatusCode, time.Duration(seconds) * time.Second, errors.Join(err, response.Body.Close())
}
