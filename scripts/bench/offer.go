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
)

// An offer configures the open-loop load generator, which sends at a fixed rate whether or not
// earlier requests have completed.
type offer struct {
	Server      string
	Round       int // keeps the ids of rounds on one cluster apart
	Connections int
	PerSecond   int
	WarmUp      time.Duration // lets rejected clients start backing off
	Length      time.Duration // duration of the measurement, after the warm-up
	Heedless    bool          // ignore Retry-After
}

// An offered holds the results of the load generator.
type offered struct {
	Given  int
	Unsure int

	// Counted during the measurement only.
	Offered int
	Kept    int // not sent, because no connection was free
	InTime  int // assigned
	Refused int

	GivenIn, RefusedIn took

	CPU time.Duration // the nodes' CPU time per assignment; set by the parent process
}

// A took holds latency percentiles.
type took struct{ P50, P99 time.Duration }

// offerer is the load generator process.
func offerer(ctx context.Context, arguments []string) error {
	if len(arguments) != 1 {
		return errors.New("offer is started by overload")
	}
	var o offer
	if err := json.Unmarshal([]byte(arguments[0]), &o); err != nil {
		return err
	}
	got, err := o.make(ctx)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(got)
}

// make sends each request on a connection that is free when the request is due.
func (o offer) make(ctx context.Context) (all offered, _ error) {
	customers := make([]customer, o.Connections)
	for i := range customers {
		conn, err := net.Dial("tcp", o.Server)
		if err != nil {
			return all, fmt.Errorf("connection %d: %w", i+1, err)
		}
		defer conn.Close()
		customers[i].connection = connection{server: o.Server, prefix: fmt.Sprintf("o%dc%d", o.Round, i), conn: conn, in: bufio.NewReaderSize(conn, 4<<10)}
	}
	calls := &timetable{apart: time.Second / time.Duration(o.PerSecond), counted: time.Now().Add(o.WarmUp)}
	calls.end = calls.counted.Add(o.Length)
	ongoing, cancel := context.WithDeadline(ctx, calls.end)
	defer cancel()
	var working sync.WaitGroup
	for i := range customers {
		working.Go(func() { customers[i].serve(ongoing, calls, o.Heedless) })
	}
	working.Wait()
	var given, refused []time.Duration
	for _, c := range customers {
		given, refused = append(given, c.given...), append(refused, c.refused...)
		all.Given += c.all
		all.Unsure += c.unsure
	}
	all.Offered = int(o.Length / calls.apart)
	all.Kept = all.Offered - calls.sent
	all.InTime, all.Refused = len(given), len(refused)
	all.GivenIn, all.RefusedIn = tookOf(given), tookOf(refused)
	return all, ctx.Err()
}

// A timetable schedules requests. It has no ticker, which would take CPU from the nodes a
// thousand times a second.
type timetable struct {
	apart        time.Duration
	counted, end time.Time // the measurement interval

	mu   sync.Mutex
	last time.Time // due time of the last request taken
	sent int       // requests sent during the measurement
}

// take claims the next request and returns its due time. Requests that fell due while no
// connection was free are dropped.
func (t *timetable) take(now time.Time) (due time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.last = t.last.Add(t.apart); t.last.Before(now) {
		t.last = now
	}
	if t.counts(t.last) {
		t.sent++
	}
	return t.last
}

func (t *timetable) counts(at time.Time) bool { return !at.Before(t.counted) && at.Before(t.end) }

func tookOf(all []time.Duration) took {
	slices.Sort(all)
	r := round{latencies: all}
	return took{r.at(0.5), r.at(0.99)}
}

// A customer sends requests over one connection.
type customer struct {
	connection
	given, refused []time.Duration // latencies during the measurement
	all, unsure    int
}

// serve sends requests until ctx is cancelled.
func (c *customer) serve(ctx context.Context, calls *timetable, heedless bool) {
	for await(ctx, time.Until(calls.take(time.Now()))) {
		began := time.Now()
		status, wait, err := c.ask()
		took, counts := time.Since(began), calls.counts(time.Now())
		switch {
		case err != nil:
			c.unsure++
			return
		case status == http.StatusCreated:
			c.all++
			if counts {
				c.given = append(c.given, took)
			}
		case status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable:
			if counts {
				c.refused = append(c.refused, took)
			}
		default:
			c.unsure++
		}
		if !heedless && !await(ctx, wait) {
			return
		}
	}
}

// await waits for length, unless that is under a millisecond, and reports whether ctx is still
// active.
func await(ctx context.Context, length time.Duration) bool {
	if length < time.Millisecond {
		return ctx.Err() == nil
	}
	return pause(ctx, length) == nil
}

// ask sends one request. wait is the response's Retry-After.
func (c *customer) ask() (status int, wait time.Duration, _ error) {
	if _, err := c.conn.Write(c.request()); err != nil {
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
