package main

import (
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"runtime"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
)

// benchReports measures the duration of a report over one year, and whether it delays decisions.
func benchReports(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("reports", flag.ExitOnError)
	n := flags.Int("conversations", 1_000_000, "conversations in the year")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if *n < perEntry || *n > 2_000_000 {
		return fmt.Errorf("--conversations: %d is not a number from %d to 2,000,000 (more would exceed the event history limit)", *n, perEntry)
	}
	f, err := newStateWithYearOfData(ctx, *n)
	if err != nil {
		return fmt.Errorf("fill the state: %w", err)
	}
	runtime.GC()
	fmt.Printf("%d CPUs, %s, %s/%s. %d conversations in a year, each assigned, answered and closed: %.0f MiB of events.\n\n",
		runtime.NumCPU(), runtime.Version(), runtime.GOOS, runtime.GOARCH, *n, float64(f.state.Records.Bytes())/(1<<20))
	out := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	all := report.Period{ToMs: math.MaxInt64, Counts: func(store.InboxHandle, store.TeamHandle) bool { return true }}
	ledger := new(report.EventLedger)
	var quiet, busy time.Duration
	for _, step := range []struct {
		name string
		do   func(s *store.State) int
	}{
		{"the first report, which reads the event history", func(s *store.State) int { return ledger.TurnReport(s, all).Turns }},
		{"turns", func(s *store.State) int { return ledger.TurnReport(s, all).Turns }},
		{"waiting times", func(s *store.State) int {
			return ledger.WaitReport(s, report.WaitQuery{Period: all, Zone: time.UTC, NowMs: s.NowMs, PerAgent: true}).All.Arrived
		}},
	} {
		if quiet, err = f.slowestApply(nil); err != nil {
			return err
		}
		view, done := f.state.Clone(), make(chan struct{})
		var took time.Duration
		counted := 0
		go func() {
			defer close(done)
			began := time.Now()
			counted = step.do(view)
			took = time.Since(began)
		}()
		if busy, err = f.slowestApply(done); err != nil {
			return err
		}
		if counted < *n {
			return fmt.Errorf("%s: %d were counted, want %d", step.name, counted, *n)
		}
		fmt.Fprintf(out, "%s\t%.2f s\tdecisions took up to %.1f ms meanwhile, %.1f ms before\n", step.name, took.Seconds(), milliseconds(busy), milliseconds(quiet))
	}
	with := liveHeapBytes()
	runtime.KeepAlive(ledger)
	ledger = nil
	fmt.Fprintf(out, "memory held by reports\t%s\t\n", formatMiB(with-liveHeapBytes()))
	runtime.KeepAlive(f)
	return out.Flush()
}

// newStateWithYearOfData returns a state with n conversations over the last year, each assigned by rotation,
// answered and closed.
func newStateWithYearOfData(ctx context.Context, n int) (*stateBuilder, error) {
	const year = 365 * 24 * time.Hour
	f := &stateBuilder{state: store.NewState(), nowMs: time.Now().Add(-year).UnixMilli()}
	if err := f.createTeam(20); err != nil {
		return nil, err
	}
	step := year.Milliseconds() / int64(n/perEntry+1)
	for opened := 0; opened < n; opened += perEntry {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		var opens, responses, closes []fsm.Command
		for i := opened; i < opened+perEntry; i++ {
			if i%contactShare == 0 {
				opens = append(opens, fsm.PutContact{ID: contactID(i), Name: "Ann Example", Addresses: []string{fmt.Sprintf("+1555%08d", i)}})
			}
			open := openCommand(i, contactID(i)).(fsm.OpenConversation)
			opens = append(opens, open)
			responses = append(responses, fsm.AddMessage{Conversation: open.ID, ID: fmt.Sprint("m", i), Direction: store.Outbound.String(), MintedID: open.ID + "-next"})
			closes = append(closes, fsm.CloseConversation{Conversation: open.ID})
		}
		for _, commands := range [][]fsm.Command{opens, responses, closes} {
			if err := f.apply(commands...); err != nil {
				return nil, err
			}
			f.nowMs += step / 3
		}
	}
	return f, nil
}

// slowestApply applies single-decision entries until done is closed or a time limit passes, and
// returns the longest duration.
func (f *stateBuilder) slowestApply(done <-chan struct{}) (longest time.Duration, err error) {
	pace := time.NewTicker(time.Millisecond)
	defer pace.Stop()
	enough := time.After(time.Second)
	for {
		select {
		case <-done:
			return longest, nil
		case <-enough:
			if done == nil {
				return longest, nil
			}
		case <-pace.C:
		}
		at := time.Now()
		f.nowMs++
		if err := f.apply(openCommand(f.next+100_000_000, contactID(0))); err != nil {
			return longest, err
		}
		longest = max(longest, time.Since(at))
	}
}
