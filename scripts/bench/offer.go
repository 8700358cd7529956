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

// An offer is what the process that offers is told: so many calls a second, whether earlier
// ones were answered or not.
type offer struct {
	Server      string
	Connections int
	PerSecond   int
	WarmUp      time.Duration // in which those who are too many learn to wait
	Length      time.Duration // after it
	Heedless    bool          // a connection that was refused is used again at once
}

// An offered is what became of all calls.
type offered struct {
	Given  int
	Unsure int

	// After the warm-up, and before the end.
	Offered int
	Kept    int // no connection was free to send them
	InTime  int // were given
	Refused int

	GivenIn, RefusedIn took

	CPU time.Duration // of the nodes, for each that was given; who started the process knows it
}

// A took is how long calls took.
type took struct{ P50, P99 time.Duration }

// offerer is the process that offers.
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

// make offers each call to a connection that is free when it is due.
func (o offer) make(ctx context.Context) (all offered, _ error) {
	customers := make([]customer, o.Connections)
	for i := range customers {
		conn, err := net.Dial("tcp", o.Server)
		if err != nil {
			return all, fmt.Errorf("connection %d: %w", i+1, err)
		}
		defer conn.Close()
		customers[i].connection = connection{server: o.Server, prefix: fmt.Sprint("o", i), conn: conn, in: bufio.NewReaderSize(conn, 4<<10)}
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

// A timetable says when calls are due. Nobody ticks for it: that would take processor time from
// the nodes, a thousand times a second.
type timetable struct {
	apart        time.Duration
	counted, end time.Time // what is between them counts

	mu   sync.Mutex
	last time.Time // when the call is due that was taken last
	sent int       // of those that count
}

// take returns when the next call is due that no other connection has taken. Those that were due
// while none was free are not sent.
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

// A customer sends calls over one connection.
type customer struct {
	connection
	given, refused []time.Duration // that count
	all, unsure    int
}

// serve sends calls until ctx ends.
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

// await waits, unless it is for less than a millisecond, and says whether ctx goes on.
func await(ctx context.Context, length time.Duration) bool {
	if length < time.Millisecond {
		return ctx.Err() == nil
	}
	return pause(ctx, length) == nil
}

// ask sends one call. wait is how long the answer says to wait before the next.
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
