package drill

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	progressInterval = 5 * time.Second
	drainTimeout     = 10 * time.Second // for the operations in flight when the load ends
	gcPercent        = 30               // the drill may share its machine with a node
)

// A drill is one run of the command.
type drill struct {
	*options
	id     string // of its team, inbox, webhook and temporary token
	config history.Config
	log    io.Writer

	api         *client.Client // for requests that any endpoint can serve
	endpoints   *endpointSet
	credentials workload.Credentials
	startIndex  uint64 // a log index before the drill's first event

	clientsMu sync.Mutex
	clients   map[endpoint]*client.Client

	began    time.Time
	recorder recorder
	webhooks *workload.Receiver
	labels   *os.File
	notes    []string
}

func newDrill(o *options, id string, log io.Writer) *drill {
	team := history.Team{ID: id, Inboxes: []string{id}}
	for n := range teamSize {
		team.Members = append(team.Members, fmt.Sprintf("%s-a%d", id, n+1))
	}
	config := history.Config{
		Prefix:      id + "-",
		Teams:       []history.Team{team},
		DurationUs:  o.length.Microseconds(),
		MaxOutageUs: o.maxOutage.Microseconds(),
		Webhook:     o.receiver != "",
		Patches:     true,
		Snoozes:     true,
		Forms:       slices.Contains(o.workloads, formsWorkload),
		Registers:   slices.Contains(o.workloads, history.RegisterWorkload),
		Lists:       slices.Contains(o.workloads, history.AppendWorkload),
	}
	config.ChainedSaves = config.Registers || config.Lists
	return &drill{options: o, id: id, config: config, log: log, began: time.Now(), clients: map[endpoint]*client.Client{}}
}

func (d *drill) elapsedUs() int64 { return time.Since(d.began).Microseconds() }

func (d *drill) logf(format string, args ...any) {
	fmt.Fprintln(d.log, cli.SanitizeForTerminal(fmt.Sprintf(format, args...)))
}

func (d *drill) addNote(format string, args ...any) {
	d.notes = append(d.notes, fmt.Sprintf(format, args...))
}

func run(cmd *cobra.Command, o *options) error {
	// A fault may end the operator's SSH session, and Ctrl-C also ends the reader of a pipe.
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	debug.SetGCPercent(gcPercent)
	ctx := cmd.Context()
	lasting, stop := untilSecondInterrupt(ctx)
	defer stop()
	d := newDrill(o, "drill-"+strings.ToLower(rand.Text()[:8]), cmd.ErrOrStderr())
	d.dir = cmp.Or(d.dir, d.id)
	if err := d.preflight(ctx, cmd.InOrStdin()); err != nil {
		return cli.UsageErrorf("the drill did not start: %w", err)
	}
	if err := d.setUp(ctx, lasting); err != nil {
		if _, cleanErr := d.clean(lasting); cleanErr != nil {
			d.logf("%v", cleanErr)
		}
		_ = os.Remove(d.dir) // only if it is empty
		return cli.UsageErrorf("the drill did not start: %w", err)
	}
	defer d.labels.Close()
	d.logf("Started %s: %s a second for %s, through %s.",
		d.id, cli.FormatCount(d.rate, "operation"), d.length, strings.Join(endpointNames(d.endpoints.current()), ", "))
	d.logf("Cause your faults now, and name them with: rondo drill label TEXT --out %s\nCtrl-C ends the drill early.",
		shellword.Quote(d.dir))
	watchers := d.startWatchers(lasting)
	load := d.runLoad(ctx, lasting)
	d.logf("Checking the result.")
	recorded := d.completeHistory(lasting, load, watchers)
	saveErr := errors.Join(history.Save(d.dir, recorded), history.WriteJepsen(d.dir, recorded))
	report := newReport(recorded, checker.CheckDrill(recorded, recorded.End.Digests))
	if recorded.End.DeniedUs > 0 {
		if err := d.connect(); err != nil { // unlike the temporary token, a node's owner key may still work
			d.logf("%v", err)
		}
	}
	remains, err := d.clean(lasting)
	if err != nil {
		remains = err.Error()
	}
	d.addNote("%s", remains)
	report.Notes = d.notes
	return d.publish(cmd.OutOrStdout(), report, saveErr)
}

// untilSecondInterrupt returns a context that outlasts the interrupt which ends ctx.
func untilSecondInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() {
		sleep.For(lasting, time.Second) // sudo and timeout can deliver one signal twice
		again, stop := signal.NotifyContext(lasting, os.Interrupt, syscall.SIGTERM)
		defer stop()
		<-again.Done()
		cancel()
	})
	return lasting, cancel
}

// runLoad runs the clients and the observers until the time is up, the token stops working or ctx is done.
func (d *drill) runLoad(ctx, lasting context.Context) *workload.Workload {
	d.config.Proxied = d.recorder.proxied
	d.config.StartedAt = d.began
	load := workload.New(workload.Options{
		Servers:     d.api.Servers(),
		Names:       endpointNames(d.endpoints.current()),
		Seed:        mathrand.Uint64(),
		Writers:     max(3, d.rate*3/10),
		Readers:     max(1, d.rate/10),
		Rate:        d.rate,
		Config:      d.config,
		Clock:       d.elapsedUs,
		Record:      &d.recorder,
		OnSample:    d.recorder.appendSample,
		Credentials: d.credentials,
	})
	working, endWork := context.WithTimeout(ctx, d.length)
	defer endWork()
	draining, endDrain := context.WithCancel(lasting)
	defer endDrain()
	var running sync.WaitGroup
	running.Go(func() {
		load.Run(working, draining)
		endDrain()
	})
	running.Go(func() { d.followEndpoints(draining, load) })
	running.Go(func() {
		for draining.Err() == nil && !d.hasLostToken() {
			sleep.For(draining, pollInterval)
		}
		endWork()
		endDrain()
	})
	d.printProgress(working, load)
	sleep.For(draining, drainTimeout)
	endDrain()
	running.Wait()
	return load
}

func (d *drill) printProgress(ctx context.Context, load *workload.Workload) {
	for {
		sleep.For(ctx, progressInterval)
		if ctx.Err() != nil {
			return
		}
		nowUs := d.elapsedUs()
		d.logf("%6s  %s acknowledged, %s", runreport.FormatTime(nowUs), cli.FormatCount(load.Progress().Acked, "write"),
			d.recorder.takeProgress(nowUs))
	}
}

// completeHistory adds the labels, the final state, the streams and the last deliveries to the recorded history.
func (d *drill) completeHistory(ctx context.Context, load *workload.Workload, watchers *streamWatchers) *history.Run {
	faults, err := closeLabels(d.dir, d.began)
	if err != nil {
		d.addNote("Labels are missing: %v.", err)
	}
	var end history.RunSummary
	nodes := map[string]history.Dump{}
	lostToken := d.hasLostToken() // which has then ended the load
	state, err := d.awaitFinalState(ctx)
	if err := d.useCurrentEndpoints(); err != nil {
		d.logf("%v", err)
	}
	if err == nil {
		nodes[d.id] = state.dump
		end.Digests = state.digests
		end.Unread = state.unread
		end.Problems = d.readKeys(ctx, load)
		end.WebhookBacklog = d.awaitDeliveries(ctx, checker.AssignmentIDs(state.dump.Events))
		end.StreamBacklog = watchers.awaitEventAfter(ctx, state.index, d.Timeout)
	} else {
		end.Problems = []string{fmt.Sprintf("the final state could not be read: %v", err)}
	}
	if denial, _ := d.recorder.currentDenial(); lostToken || err != nil && denial.IsDenied() {
		end.DeniedUs = denial.EndUs
		end.Problems = []string{fmt.Sprintf("the drill's token was rejected from %s (%s), so nothing after that was measured; "+
			"it has expired, was revoked, or is missing from a restored backup", runreport.FormatTime(denial.EndUs), denial.Error)}
	}
	recorded := d.recorder.snapshot()
	recorded.Watches, end.StreamsResumed = watchers.stopAndCollect(state.index)
	recorded.Config = d.config
	recorded.Faults = faults
	recorded.Nodes = nodes
	recorded.End = end
	return &recorded
}

// readKeys reads the drill's contacts a last time. It returns the reason if it cannot.
func (d *drill) readKeys(ctx context.Context, load *workload.Workload) (problems []string) {
	const timeForAllKeys = time.Minute // in addition to the wait for the cluster
	ctx, cancel := context.WithTimeout(ctx, d.Timeout+timeForAllKeys)
	defer cancel()
	if err := load.ReadKeys(ctx); err != nil {
		return []string{err.Error()}
	}
	return nil
}

// publish prints the report and writes its files. It returns an error unless the drill has passed.
func (d *drill) publish(out io.Writer, report *runreport.Report, saveErr error) error {
	err := errors.Join(saveErr, report.WriteFiles(d.dir))
	fmt.Fprint(out, "\n", cli.SanitizeForTerminal(report.Text()))
	if err == nil {
		fmt.Fprintf(out, "Report: %s\n", filepath.Join(d.dir, runreport.PageFile))
	}
	switch {
	case report.Verdict != runreport.Pass:
		return errors.Join(err, verdictError(report.Verdict))
	case err != nil:
		return errors.Join(err, verdictError(runreport.Inconclusive))
	}
	return nil
}
