package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// closingRequestInterval gives as many assignments as the large site of a busy day has writes.
const closingRequestInterval = time.Second / 120

// benchClosing measures the latency of assignments on one node, while an inbox with many old leads turns on automatic closing.
func benchClosing(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("closing", flag.ExitOnError)
	leads := flags.Int("leads", 200_000, "number of old leads")
	round := flags.Duration("round", 20*time.Second, "duration of each round except the closing")
	base := flags.Int("port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if err := validateRounds(1, *round); err != nil {
		return err
	}
	if *leads < 1 {
		return errors.New("--leads must be at least 1")
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	snapshot := filepath.Join(dir, "snapshot")
	if err := errors.Join(buildRondo(ctx, dir), writeSnapshotWithOldLeads(snapshot, *leads)); err != nil {
		return err
	}
	debug.FreeOSMemory() // so that this process collects no garbage of that state during a round
	c, err := startDayCluster(ctx, filepath.Join(dir, "rondo"), *base, 1, snapshot)
	if err != nil {
		return err
	}
	defer c.stop()
	awaitIdle(c.pid())
	fmt.Printf("%s; load average: %s\n", describeMachine(), loadAverage())
	return c.measureClosing(ctx, *leads, *round)
}

func (c *dayCluster) measureClosing(ctx context.Context, leads int, round time.Duration) error {
	wait := func() error { return sleep(ctx, round) }
	turnOn := func() error {
		request := newDayRequest(`PATCH /inboxes/web {"assignment":{"unanswered_waits":"ignore","close_inactive_days":7}}`)
		if _, err := c.admin.call(ctx, request, nil); err != nil {
			return err
		}
		return wait()
	}
	for _, phase := range []struct {
		name string
		run  func() error
	}{
		{"before", wait},
		{"turning on", turnOn},
		{"closing", func() error { return c.sweepUntilClosed(ctx, leads) }},
		{"afterwards", wait},
	} {
		began := time.Now()
		latency, err := c.timeAssignmentsDuring(ctx, phase.run)
		if err != nil {
			return fmt.Errorf("%s: %w", phase.name, err)
		}
		fmt.Printf("%-10s %8s   p50 %5.1f ms   p99 %5.1f ms\n",
			phase.name, formatSeconds(time.Since(began)), latency.P50.Seconds()*1e3, latency.P99.Seconds()*1e3)
	}
	return nil
}

// sweepUntilClosed skips the ten minutes before the first sweep, because any change of inactive retention starts one at once.
func (c *dayCluster) sweepUntilClosed(ctx context.Context, leads int) error {
	request := newDayRequest(`PUT /cluster/inactive-retention {"conversation_days":null,"contact_days":36500}`)
	var sweep struct {
		Closed int `json:"closed_conversations"`
	}
	for lastProgress := time.Now(); sweep.Closed < leads; {
		before := sweep.Closed
		if _, err := c.admin.call(ctx, request, &sweep); err != nil {
			return err
		}
		if sweep.Closed > before {
			lastProgress = time.Now()
		}
		if time.Since(lastProgress) > time.Minute {
			return fmt.Errorf("only %d of %d leads were closed", sweep.Closed, leads)
		}
		if err := sleep(ctx, time.Second); err != nil {
			return err
		}
		request = newDayRequest("GET /cluster/inactive-retention")
	}
	return nil
}

// timeAssignmentsDuring opens conversations at a fixed rate until run returns. Latency counts from when a request was due.
func (c *dayCluster) timeAssignmentsDuring(ctx context.Context, run func() error) (latencyPercentiles, error) {
	var (
		running   sync.WaitGroup
		mu        sync.Mutex
		latencies []time.Duration
		failure   error
		runErr    error
	)
	ongoing, stop := context.WithCancel(ctx)
	running.Go(func() {
		defer stop()
		runErr = run()
	})
	for next := time.Now(); sleep(ongoing, time.Until(next)) == nil; next = next.Add(closingRequestInterval) {
		due := next
		running.Go(func() {
			request := newDayRequest(`POST /conversations {"id":"c%[1]d","inbox":"bench","from":{"address":"c%[1]d"}}`, due.UnixMicro())
			_, err := c.admin.call(ctx, request, nil)
			mu.Lock()
			defer mu.Unlock()
			latencies = append(latencies, time.Since(due))
			if err != nil {
				failure = err
			}
		})
	}
	running.Wait()
	if err := errors.Join(runErr, failure); err != nil {
		return latencyPercentiles{}, err
	}
	return percentilesOf(latencies), nil
}

// writeSnapshotWithOldLeads writes a state whose inbox web has leads that were assigned three months ago, and never touched.
func writeSnapshotWithOldLeads(path string, leads int) error {
	f := &stateBuilder{state: store.NewState(), nowMs: time.Now().AddDate(0, -3, 0).UnixMilli()}
	f.state.FeatureLevel = store.MaxFeatureLevel
	if err := f.createTeam(agents); err != nil {
		return err
	}
	inbox := fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "bench", Forms: "assign"}}
	if err := f.apply(inbox); err != nil {
		return err
	}
	for first := 0; first < leads; first += perEntry {
		var forms []fsm.Command
		for i := first; i < min(first+perEntry, leads); i++ {
			id := fmt.Sprint("lead-", i)
			from := store.Sender{Address: id + "@example.com"}
			forms = append(forms, fsm.SubmitForm{Inbox: "web", ID: id, Form: "quote", From: from, MintedContact: store.ContactID(id)})
		}
		f.nowMs += time.Minute.Milliseconds()
		if err := f.apply(forms...); err != nil {
			return err
		}
	}
	f.nowMs = time.Now().UnixMilli()
	for {
		if err := f.apply(); err != nil {
			return err
		}
		if dueMs, hasWork := f.state.NextDueTime(); !hasWork || dueMs > f.nowMs {
			return writeSnapshot(path, f.state)
		}
	}
}
