package main

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"
)

// A loadClient assigns conversations sequentially over one connection.
type loadClient interface {
	// assignNext assigns one conversation. It returns errRejected if the server rejected the request.
	// Any other error ends the round, because the outcome is unknown.
	assignNext(ctx context.Context) error
	close()
}

var errRejected = errors.New("refused")

// A roundResult is one measurement at one connection count.
type roundResult struct {
	perSecond float64
	errors    int             // rejections, including the warm-up
	assigned  int             // assigned conversations, including the warm-up; all must be stored
	cpu       time.Duration   // CPU time of all servers per conversation
	inTime    int             // responses received during the measurement
	latencies []time.Duration // of requests sent during the measurement
	p50, p99  time.Duration
}

// quantile returns a quantile of the latencies, which are sorted.
func (r roundResult) quantile(q float64) time.Duration {
	if len(r.latencies) == 0 {
		return 0
	}
	return r.latencies[int(math.Ceil(q*float64(len(r.latencies))))-1]
}

// runClients runs all callers for one round, and waits for requests still in flight at the end.
func runClients(ctx context.Context, clients []loadClient, t roundDurations) (roundResult, error) {
	begin := time.Now().Add(t.warmUp)
	end := begin.Add(t.round)
	var mu sync.Mutex
	var all roundResult
	var first error
	var working sync.WaitGroup
	for _, c := range clients {
		working.Go(func() {
			mine, err := runClient(ctx, c, begin, end)
			mu.Lock()
			defer mu.Unlock()
			all.latencies = append(all.latencies, mine.latencies...)
			all.errors += mine.errors
			all.assigned += mine.assigned
			all.inTime += mine.inTime
			if first == nil {
				first = err
			}
		})
	}
	working.Wait()
	slices.Sort(all.latencies)
	all.p50, all.p99 = all.quantile(0.5), all.quantile(0.99)
	all.perSecond = float64(all.inTime) / t.round.Seconds()
	return all, errors.Join(first, ctx.Err())
}

func runClient(ctx context.Context, c loadClient, begin, end time.Time) (r roundResult, err error) {
	for now := time.Now(); now.Before(end) && ctx.Err() == nil; now = time.Now() {
		err := c.assignNext(ctx)
		switch {
		case errors.Is(err, errRejected):
			r.errors++
			continue
		case err != nil:
			return r, err
		}
		r.assigned++
		answered := time.Now()
		if answered.After(begin) && answered.Before(end) {
			r.inTime++
		}
		if now.After(begin) {
			r.latencies = append(r.latencies, answered.Sub(now))
		}
	}
	return r, nil
}

func closeAll(clients []loadClient) {
	for _, c := range clients {
		c.close()
	}
}
