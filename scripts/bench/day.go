package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/scripts/released"
)

// The benchmark of a busy day. day_site.go describes the sites, day_work.go their writes, and day_screen.go and
// day_console.go the open consoles. day_rows.go has the measurements.

type dayOptions struct {
	sites, rows, versions []string
	binary, older, keep   string
	round                 time.Duration
	portBase              int
	profile               bool
	summary               *daySummary
}

func parseDayOptions(arguments []string) (o dayOptions, err error) {
	flags := flag.NewFlagSet("day", flag.ExitOnError)
	addList := func(list *[]string, name string, known ...string) {
		*list = known
		flags.Func(name, "some of "+strings.Join(known, ","), func(text string) error {
			*list = strings.Split(text, ",")
			if slices.ContainsFunc(*list, func(item string) bool { return !slices.Contains(known, item) }) {
				return fmt.Errorf("use some of %s", strings.Join(known, ","))
			}
			return nil
		})
	}
	addList(&o.sites, "sites", "small", "usual", "large")
	addList(&o.rows, "rows", "agent", "overview", "backlog", "everyone", "failover")
	addList(&o.versions, "versions", baselineVersion, currentVersion)
	flags.StringVar(&o.binary, "binary", "", "the current binary; by default, the working tree is built")
	flags.StringVar(&o.older, "older", "", "the binary of the newest release; by default, it is built from the history")
	flags.StringVar(&o.keep, "keep", "", "a directory that keeps the sites for further runs on the same day, and the profiles")
	flags.BoolVar(&o.profile, "profile", false, "save a CPU profile of each round; needs --keep")
	flags.DurationVar(&o.round, "round", 10*time.Second, "duration of each round")
	flags.IntVar(&o.portBase, "port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return o, err
	}
	switch {
	case runtime.GOOS != "linux":
		return o, errors.New("day reads CPU times from /proc: run it on Linux")
	case flags.NArg() > 0:
		return o, fmt.Errorf("unexpected argument %q: see --help", flags.Arg(0))
	case o.profile && o.keep == "":
		return o, errors.New("--profile: name a directory for the profiles with --keep")
	}
	o.summary = &daySummary{cells: map[[2]string]string{}}
	return o, validateRounds(1, o.round)
}

// benchDay measures contact centres with all their consoles open.
func benchDay(ctx context.Context, arguments []string) error {
	o, err := parseDayOptions(arguments)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	o.keep = cmp.Or(o.keep, dir)
	if err := errors.Join(os.MkdirAll(o.keep, 0o700), o.buildMissingBinaries(ctx, dir)); err != nil {
		return err
	}
	fmt.Printf("%s; load average: %s\n\n", describeMachine(), loadAverage())
	printDayHeader()
	binaries := map[string]string{currentVersion: o.binary, baselineVersion: o.older}
	for _, measure := range o.listMeasurements(ctx) {
		for _, name := range o.versions {
			if err := measure(dayVersion{name, binaries[name]}); err != nil {
				return fmt.Errorf("version %s: %w", name, err)
			}
		}
	}
	return o.summary.print()
}

func (o *dayOptions) buildMissingBinaries(ctx context.Context, dir string) (err error) {
	if o.older == "" {
		if o.older, err = released.Build(".", released.Newest()); err != nil {
			return err
		}
	}
	if o.binary != "" {
		return nil
	}
	o.binary = filepath.Join(dir, "rondo")
	return buildRondo(ctx, dir)
}

func (o dayOptions) listMeasurements(ctx context.Context) (all []func(dayVersion) error) {
	for _, site := range daySites {
		run := dayRun{options: o, site: site}
		if slices.Contains(o.sites, site.name) && slices.ContainsFunc([]string{"agent", "overview", "backlog", "everyone"}, run.wants) {
			all = append(all, func(v dayVersion) error { return o.measureSite(ctx, v, site) })
		}
	}
	if slices.Contains(o.rows, "failover") && slices.Contains(o.sites, largeSite.name) {
		all = append(all, func(v dayVersion) error { return o.measureFailover(ctx, v) })
	}
	return all
}

// A daySummary puts the results of both versions side by side.
type daySummary struct {
	labels []string
	cells  map[[2]string]string // by label and version
}

func (s *daySummary) add(label, version, result string) {
	if !slices.Contains(s.labels, label) {
		s.labels = append(s.labels, label)
	}
	s.cells[[2]string{label, version}] = result
}

func (s *daySummary) print() error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "\n\t%s\t%s\n", baselineVersion, currentVersion)
	for _, label := range s.labels {
		fmt.Fprintf(w, "%s\t%s\t%s\n", label, s.cells[[2]string{label, baselineVersion}], s.cells[[2]string{label, currentVersion}])
	}
	return w.Flush()
}
