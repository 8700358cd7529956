package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
)

// benchScale measures the memory, snapshot time and start-up time of a large state.
func benchScale(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("scale", flag.ExitOnError)
	n := flags.Int("conversations", 1_000_000, "total number of conversations")
	open := flags.Int("open", 10_000, "number of open conversations; the rest are closed")
	portBase := flags.Int("port-base", 14600, "first port of the server")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if *n < 1 || *n > 5_000_000 {
		return fmt.Errorf("--conversations: %d is not a number from 1 to 5,000,000 (more would exceed the event history limit)", *n)
	}
	if *open < 0 {
		return fmt.Errorf("--open: %d is less than 0", *open)
	}
	dir, err := os.MkdirTemp("", "rondo-scale-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	fmt.Printf("%d CPUs, %s, %s/%s. The state is filled by fsm.State.Apply, %d conversations per entry, without a log or a "+
		"cluster:\n%d assigned conversations of %d contacts, all but %d closed, all from the last 23 hours, so that "+
		"their idempotency keys are retained.\n\n",
		runtime.NumCPU(), runtime.Version(), runtime.GOOS, runtime.GOARCH, perEntry, *n, (*n+contactShare-1)/contactShare, min(*open, *n))

	out := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	path := filepath.Join(dir, "big.snapshot")
	if err := measureState(ctx, out, *n, *open, path); err != nil {
		return err
	}
	debug.FreeOSMemory() // leave the memory to the server
	if err := measureStartupTime(ctx, out, dir, path, *portBase, *n); err != nil {
		return err
	}
	return out.Flush()
}

// measureState fills a state, measures its memory, and writes and reads its snapshot.
func measureState(ctx context.Context, out io.Writer, n, open int, path string) error {
	before, began := liveHeapBytes(), time.Now()
	f, err := newStateWithConversations(ctx, n, open)
	if err != nil {
		return fmt.Errorf("fill the state: %w", err)
	}
	fmt.Fprintf(out, "filled in\t%s\t%.1f us a conversation\n", formatSeconds(time.Since(began)), time.Since(began).Seconds()*1e6/float64(n))
	if err := measureSnapshotWrite(out, f, n, path); err != nil {
		return err
	}
	full, keys, all := liveHeapBytes()-before, f.state.Keys.Len(), f.state.Conversations.Len()
	fmt.Fprintf(out, "memory, with %d idempotency keys\t%s\t%.0f bytes a conversation\n", keys, formatMiB(full), float64(full)/float64(all))
	if err := f.expireIdempotencyKeys(); err != nil {
		return err
	}
	bare := liveHeapBytes() - before
	fmt.Fprintf(out, "memory, keys expired\t%s\t%.0f bytes a conversation, so %.0f a key\n", formatMiB(bare), float64(bare)/float64(all), float64(full-bare)/float64(keys))
	ledger := new(report.EventLedger)
	ledger.TurnReport(f.state, report.Period{}) // reads the whole history
	reports := liveHeapBytes() - before - bare
	fmt.Fprintf(out, "memory of the report index\t%s\t%.0f bytes a conversation\n", formatMiB(reports), float64(reports)/float64(all))
	runtime.KeepAlive(ledger)
	runtime.KeepAlive(f)
	f.state = nil
	return measureSnapshotRead(out, n, path)
}

// measureSnapshotWrite writes a snapshot while entries are being applied, as a node does.
func measureSnapshotWrite(out io.Writer, f *stateBuilder, n int, path string) error {
	const decisions = 2000
	quiet, err := f.timeDecisions(decisions, n, n)
	if err != nil {
		return err
	}
	began := time.Now()
	clone := f.state.Clone()
	pause := time.Since(began)
	written := make(chan error, 1)
	began = time.Now()
	var took time.Duration
	go func() {
		err := writeSnapshot(path, clone)
		took = time.Since(began)
		written <- err
	}()
	busy, err := f.timeDecisions(decisions, n+decisions, n)
	if err != nil {
		return err
	}
	if err := <-written; err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "Apply paused by a snapshot\t%.3f ms\tthe clone that Raft waits for\n", milliseconds(pause))
	fmt.Fprintf(out, "one decision, idle\tp50 %.3f ms\tp99 %.3f ms, max %.3f ms\n", milliseconds(quantile(quiet, 0.5)), milliseconds(quantile(quiet, 0.99)), milliseconds(quantile(quiet, 1)))
	fmt.Fprintf(out, "one decision, during a snapshot\tp50 %.3f ms\tp99 %.3f ms, max %.3f ms\n", milliseconds(quantile(busy, 0.5)), milliseconds(quantile(busy, 0.99)), milliseconds(quantile(busy, 1)))
	fmt.Fprintf(out, "snapshot\t%s\t%.0f bytes a conversation, its key included\n", formatMiB(info.Size()), float64(info.Size())/float64(n))
	fmt.Fprintf(out, "snapshot written and synced in\t%s\t\n", formatSeconds(took))
	return nil
}

// timeDecisions opens count conversations for existing contacts, one per entry and a millisecond apart.
// It returns the sorted durations of Apply.
func (f *stateBuilder) timeDecisions(count, first, n int) ([]time.Duration, error) {
	took := make([]time.Duration, 0, count)
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for i := range count {
		<-tick.C
		f.nowMs++
		began := time.Now()
		if err := f.apply(openCommand(first+i, contactID(i%n))); err != nil {
			return nil, err
		}
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	return took, nil
}

func quantile(sorted []time.Duration, q float64) time.Duration {
	return sorted[min(int(q*float64(len(sorted))), len(sorted)-1)]
}

func writeSnapshot(path string, s *store.State) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := archive.Write(file, s); err != nil {
		return err
	}
	return file.Sync()
}

func measureSnapshotRead(out io.Writer, n int, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	began := time.Now()
	s, err := archive.Read(file)
	if err != nil {
		return err
	}
	took := time.Since(began)
	if s.Conversations.Len() < n {
		return fmt.Errorf("%d conversations were restored, want %d", s.Conversations.Len(), n)
	}
	fmt.Fprintf(out, "snapshot restored and verified in\t%s\t\n", formatSeconds(took))
	return nil
}

func formatSeconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

func formatMiB(bytes int64) string { return fmt.Sprintf("%.0f MiB", float64(bytes)/(1<<20)) }
