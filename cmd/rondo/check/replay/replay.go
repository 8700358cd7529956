package replay

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// ErrChecksFailed is returned by Run when the replay completed but a check failed. The report
// has the details.
var ErrChecksFailed = errors.New("the checks failed: see the report for the violations")

// Defaults and limits of Options.
const (
	DefaultParallel    = 32
	ParallelMax        = 1024
	DefaultGiveUpAfter = 2 * time.Minute
	attemptTimeout     = 5 * time.Second
)

// The report formats.
const (
	FormatText = "text"
	FormatJSON = "json"
)

// Options configure Run.
type Options struct {
	Path         string         // path of the event log, or SamplePath
	Log          Format         // format of the event log; zero fields are detected
	Servers      []string       // nodes of one cluster; arrivals are spread over them
	Actor        string         // value of Rondo-Actor; may be empty
	Prefix       string         // prefix of all ids, generated if empty; usable once per cluster
	Speed        float64        // multiple of the log's speed; 0 is as fast as possible
	Parallel     int            // concurrent arrivals and closings, 1 to ParallelMax; 0 is DefaultParallel; a comparison uses one
	GiveUpAfter  time.Duration  // how long a request is retried; 0 is DefaultGiveUpAfter
	OutputFormat string         // report format: FormatText (the default) or FormatJSON
	Compare      CompareOptions // strategies to compare; zero verifies a round robin without a capacity
}

// Run replays an event log against a cluster, verifies the decisions, and writes the report to
// stdout and progress to stderr. It returns early when a request is rejected or times out, or
// when ctx is cancelled, and leaves no goroutines running. The error is ErrChecksFailed if and
// only if the whole log was played and a check failed.
func Run(ctx context.Context, o Options, stdout, stderr io.Writer) error {
	o, err := o.withDefaults()
	if err != nil {
		return &cli.UsageError{Err: err}
	}
	if o.Compare.isEnabled() {
		return compareStrategies(ctx, o, stdout, stderr)
	}
	log, plan, err := loadLogAndPlan(o)
	if err != nil {
		return err
	}
	c, err := credentials.New(client.Options{Servers: o.Servers, Actor: o.Actor, Timeout: attemptTimeout})
	if err != nil {
		return cli.UsageErrorf("connect to the cluster: %w", err)
	}
	defer c.Close()

	p := newReplayer(plan, c, o)
	log.printDetectedFormat(stderr)
	fmt.Fprintf(stderr, "replay: %s, %s, %s; ids begin with %s-\n",
		english.Plural(len(log.Events), "event",
			""), english.Plural(len(plan.Tickets), "ticket", ""), english.Plural(len(plan.Agents), "agent", ""), plan.Prefix)
	if err := p.setUp(ctx); err != nil {
		return fmt.Errorf("set up the replay: %w", err)
	}
	started := time.Now()
	progress := startProgress(stderr, p.counters)
	err = p.play(ctx)
	progress.stop()
	if err != nil {
		return fmt.Errorf("the replay ended after %d of %d steps (created objects stay in the cluster, under ids that begin with %s-): %w",
			p.counters.done.Load(), len(plan.Steps), plan.Prefix, err)
	}
	duration := time.Since(started)
	fmt.Fprintf(stderr, "replay: played in %s; fetching the decisions\n", duration.Round(time.Millisecond))
	history, err := p.fetchHistory(ctx)
	if err != nil {
		return fmt.Errorf("fetch the decisions: %w", err)
	}
	findings := CheckHistory(history)
	if err := newReport(log, p, duration, findings).write(stdout, o.OutputFormat); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	if !findings.OK() {
		return ErrChecksFailed
	}
	return nil
}

func (o Options) withDefaults() (Options, error) {
	if o.Compare.isEnabled() {
		if err := o.Compare.validate(o); err != nil {
			return o, err
		}
	}
	if o.Parallel == 0 {
		o.Parallel = DefaultParallel
	}
	if o.GiveUpAfter == 0 {
		o.GiveUpAfter = DefaultGiveUpAfter
	}
	if o.OutputFormat == "" {
		o.OutputFormat = FormatText
	}
	if o.Prefix == "" {
		o.Prefix = "r" + strings.ToLower(rand.Text()[:6])
	}
	switch {
	case o.Parallel < 1 || o.Parallel > ParallelMax:
		return o, fmt.Errorf("%d parallel requests: choose 1 to %d", o.Parallel, ParallelMax)
	case o.GiveUpAfter < 0:
		return o, fmt.Errorf("give up after %v: choose a duration above 0", o.GiveUpAfter)
	case !(o.Speed >= 0): // also rejects NaN
		return o, fmt.Errorf("speed %v: choose a number above 0, or 0 for as fast as possible", o.Speed)
	case o.OutputFormat != FormatText && o.OutputFormat != FormatJSON:
		return o, fmt.Errorf("format %q: choose %s or %s", o.OutputFormat, FormatText, FormatJSON)
	}
	return o, nil
}

// loadLogAndPlan reads the log and plans the replay. It returns usage errors.
func loadLogAndPlan(o Options) (*Log, *Plan, error) {
	var file io.Reader = strings.NewReader(sample)
	if o.Path != SamplePath {
		opened, err := os.Open(o.Path)
		if err != nil {
			return nil, nil, cli.UsageErrorf("open the event log: %w", err)
		}
		defer opened.Close()
		file = opened
	}
	log, err := ReadLog(file, o.Log)
	if err != nil {
		return nil, nil, cli.UsageErrorf("%s: %w", o.Path, err)
	}
	activities, err := log.CheckActivities(o.Log)
	if err != nil {
		return nil, nil, cli.UsageErrorf("%s: %w", o.Path, err)
	}
	log.Description += "\n" + activities
	plan, err := NewPlan(log, o.Prefix)
	if err != nil {
		return nil, nil, cli.UsageErrorf("plan the replay of %s: %w", o.Path, err)
	}
	return log, plan, nil
}
