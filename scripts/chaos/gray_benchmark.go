package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/gray"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A grayBenchmark is one run of "chaos gray": each gray failure on a new cluster of each product.
type grayBenchmark struct {
	faults   []gray.Fault
	length   time.Duration
	parallel int
	binary   string
	etcd     string // empty to measure only Rondo
	keep     bool
}

// minGrayLength is long enough to tell whether a cluster has met gray.SlowLeaderTarget.
const minGrayLength = gray.SlowLeaderTarget + stableTime

// benchmarkGrayFailures implements "chaos gray". It fails if Rondo misses a target.
func benchmarkGrayFailures(ctx context.Context, arguments []string) (err error) {
	var b grayBenchmark
	flags := flag.NewFlagSet("gray", flag.ExitOnError)
	names := flags.String("fault", "all", "comma-separated faults, or all: "+gray.Names())
	flags.DurationVar(&b.length, "for", 25*time.Second, "duration of each fault")
	flags.IntVar(&b.parallel, "parallel", 5, "number of clusters that run at the same time")
	flags.StringVar(&b.binary, "binary", "", "rondo binary to measure (default: built from this checkout)")
	flags.StringVar(&b.etcd, "etcd", "", "etcd binary to compare with (default: measure only Rondo)")
	flags.BoolVar(&b.keep, "keep", false, "keep all logs, not only those of missed targets")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	b.faults, err = gray.Parse(*names)
	switch missing := testbed.MissingPrerequisite(); {
	case err != nil:
		return fmt.Errorf("--fault: %w", err)
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q; see gray --help", flags.Arg(0))
	case b.length < minGrayLength:
		return fmt.Errorf("--for %s: must be at least %s", b.length, minGrayLength)
	case b.parallel < 1 || b.parallel > 32:
		return fmt.Errorf("--parallel %d: must be 1 to 32", b.parallel)
	case missing != "":
		return fmt.Errorf("this machine lacks %s", missing)
	}
	return b.run(ctx)
}

func (b *grayBenchmark) run(ctx context.Context) error {
	built, err := os.MkdirTemp("", "rondo-chaos-build-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(built)
	if b.binary == "" {
		if b.binary, err = buildBinary(ctx, built, false); err != nil {
			return err
		}
	}
	setting := fmt.Sprintf("%d CPUs%s", runtime.NumCPU(), cpuModel())
	if b.etcd != "" {
		version, err := exec.CommandContext(ctx, b.etcd, "--version").Output()
		if err != nil {
			return fmt.Errorf("--etcd %s: %w", b.etcd, err)
		}
		first, _, _ := strings.Cut(string(version), "\n")
		setting += "; " + first
	}
	fmt.Fprintln(os.Stderr, timelineLegend)
	rows, err := b.runTrials(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	fmt.Printf("\n%s\n\n%s\n%s", setting, formatFaultTable(rows), formatTargetTable(rows))
	for _, row := range rows {
		if row.rondo != nil && !row.rondo.meetsTarget(row.fault) {
			err = errors.Join(err, fmt.Errorf("%s: Rondo missed the target", row.fault.Name))
		}
	}
	return err
}

// runTrials measures every fault. A trial that fails leaves its result nil.
func (b *grayBenchmark) runTrials(ctx context.Context) ([]grayRow, error) {
	type job struct {
		fault   gray.Fault
		product grayProduct
		result  **grayResult
	}
	rows := make([]grayRow, len(b.faults))
	var jobs []job
	for at, fault := range b.faults {
		rows[at].fault = fault
		rondo := job{fault, &rondoProduct{binary: b.binary}, &rows[at].rondo}
		switch {
		case fault.BlocksWebhooks: // the longest trial starts first
			jobs = slices.Insert(jobs, 0, rondo)
		case b.etcd == "":
			jobs = append(jobs, rondo)
		default:
			jobs = append(jobs, rondo, job{fault, &etcdProduct{binary: b.etcd}, &rows[at].etcd})
		}
	}
	errs := make([]error, len(jobs))
	slots := make(chan struct{}, b.parallel)
	var trials sync.WaitGroup
	for at, j := range jobs {
		slots <- struct{}{}
		trials.Go(func() {
			*j.result, errs[at] = b.runTrial(ctx, j.product, j.fault)
			<-slots
		})
		if sleep.For(ctx, 2*time.Second) != nil { // clusters that start together would take the CPU from running trials
			break
		}
	}
	trials.Wait()
	return rows, errors.Join(errs...)
}

// runTrial measures one product under one fault, and prints its timeline.
func (b *grayBenchmark) runTrial(ctx context.Context, product grayProduct, fault gray.Fault) (*grayResult, error) {
	dir, err := os.MkdirTemp("", "rondo-gray-"+fault.Name+"-")
	if err != nil {
		return nil, err
	}
	trial := &grayTrial{product: product, fault: fault, length: b.length, began: time.Now()}
	result, err := trial.run(ctx, dir)
	if ctx.Err() != nil {
		return nil, os.RemoveAll(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("%s, %s: %w (logs are in %s)", fault.Name, product, err, dir)
	}
	report := fmt.Sprintf("%s, %s: %s\n%s", fault.Name, product, result, result.timeline)
	if _, isRondo := product.(*rondoProduct); b.keep || isRondo && !result.meetsTarget(fault) {
		report += fmt.Sprintf("  the fault began at %s; logs and probes are in %s\n", trial.injectedAt.Format("15:04:05.000"), dir)
	} else {
		err = os.RemoveAll(dir)
	}
	fmt.Fprint(os.Stderr, report)
	return result, err
}
