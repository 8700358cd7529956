package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/scripts/chaos/measure"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A measureOptions holds the flags of "chaos measure".
type measureOptions struct {
	regionOptions
	nodes  int
	length time.Duration
	rate   float64
	fault  string
	binary string
}

// A measurement is one run of "chaos measure": a constant request rate from all regions, with an
// optional fault.
type measurement struct {
	measureOptions
	testbed  *testbed.Testbed
	api      apiClient
	leaders  leaderTracker
	phases   []phase
	findings []string // results of the fault, for the report
}

// A phase is an interval of the run that gets its own table in the report.
type phase struct {
	name     string
	from, to time.Duration
}

// measureRegions implements "chaos measure".
func measureRegions(ctx context.Context, arguments []string) error {
	m := &measurement{}
	flags := flag.NewFlagSet("measure", flag.ExitOnError)
	m.registerFlags(flags, 3)
	flags.IntVar(&m.nodes, "nodes", 5, "number of voters: 3 or 5")
	flags.DurationVar(&m.length, "for", 30*time.Second, "duration of each phase: before, during and after the fault")
	flags.Float64Var(&m.rate, "calls", 60, "requests per second from all regions together, in equal parts writes, linearizable reads and bounded-staleness reads")
	flags.StringVar(&m.fault, "fault", "", strings.Join(faultNames(), " or ")+" (default: no fault)")
	flags.StringVar(&m.binary, "binary", "", "rondo binary to measure (default: built from this checkout)")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	switch {
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q; see measure --help", flags.Arg(0))
	case m.nodes != 3 && m.nodes != 5:
		return fmt.Errorf("--nodes %d: must be 3 or 5", m.nodes)
	case m.regions == 0:
		return errors.New("--regions 0: must be 2 or more; use scripts/bench to measure a local network")
	case !(m.rate >= 1 && m.rate <= 1000):
		return fmt.Errorf("--calls %v: must be 1 to 1000 requests per second", m.rate)
	case m.length < time.Second:
		return fmt.Errorf("--for %s: must be at least 1s", m.length)
	case m.fault != "" && regionFaults[m.fault] == nil:
		return fmt.Errorf("--fault %s: must be %s", m.fault, strings.Join(faultNames(), " or "))
	}
	if missing := testbed.MissingPrerequisite(); missing != "" {
		return fmt.Errorf("this machine lacks %s", missing)
	}
	dir, err := os.MkdirTemp("", "rondo-measure-")
	if err != nil {
		return err
	}
	if err := m.run(ctx, dir); err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w (logs are in %s)", err, dir)
	}
	return errors.Join(ctx.Err(), os.RemoveAll(dir))
}

// run builds the testbed, measures, and prints the report.
func (m *measurement) run(ctx context.Context, dir string) (err error) {
	if m.binary == "" {
		if m.binary, err = buildBinary(ctx, dir, false); err != nil {
			return err
		}
	}
	linkOpts, err := m.linkOptions(m.nodes, 1)
	if err != nil {
		return err
	}
	m.testbed, err = testbed.New(testbed.Options{Dir: dir, Binary: m.binary, Nodes: m.nodes, Settings: m.serverFlags(), Links: linkOpts,
		OnExit: func(node, exitReason, _ string) { fmt.Printf("%s exited unexpectedly: %s\n", node, exitReason) }})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.testbed.Close()) }()
	m.api = newAPIClient(m.testbed, "")
	var urls []string
	for at := range m.nodes {
		m.testbed.Start(at)
		urls = append(urls, m.testbed.URL(at))
	}
	if err := m.setUp(ctx, urls[0]); err != nil {
		return err
	}
	following, enough := context.WithCancel(ctx)
	defer enough()
	began := time.Now()
	go m.leaders.poll(following, m.api, urls, func() int64 { return time.Since(began).Microseconds() }, func(t history.Term) {
		fmt.Printf("%6.1fs term %d: leader %s\n", float64(t.AtUs)/microseconds, t.Term, t.Leader)
	})
	requests, err := m.runPhases(ctx)
	if err != nil {
		return err
	}
	m.print(requests)
	return ctx.Err()
}

// setUp creates a team and an inbox, and transfers leadership to the first region.
func (m *measurement) setUp(ctx context.Context, server string) error {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	if err := m.api.createMeasuredInbox(ctx, server); err != nil {
		return err
	}
	return m.api.sendWithRetries(ctx, http.MethodPost, server+"/v1/cluster/transfer", map[string]string{"to": m.testbed.ID(0)})
}

// createMeasuredInbox creates measure.Inbox, which assigns to a team of available agents.
func (a apiClient) createMeasuredInbox(ctx context.Context, server string) error {
	type body = map[string]any
	var members []body
	for _, id := range []string{"a", "b", "c", "d", "e", "f"} {
		if err := errors.Join(a.put(ctx, server+"/v1/agents/"+id, body{"name": id}),
			a.put(ctx, server+"/v1/agents/"+id+"/presence", body{"status": "available"})); err != nil {
			return err
		}
		members = append(members, body{"agent": id})
	}
	return errors.Join(
		a.put(ctx, server+"/v1/teams/"+measure.Team, body{"name": "Measured", "members": members}),
		a.put(ctx, server+"/v1/inboxes/"+measure.Inbox, body{"name": "Measured", "assignment": body{"mode": "rotation", "team": measure.Team}}))
}

// settleTime is the unmeasured gap at the start and before a fault. It keeps warm-up and the fault
// out of the steady phase.
const settleTime = 2 * time.Second

// runPhases sends requests through the steady phase and then through the fault, if any.
func (m *measurement) runPhases(ctx context.Context) (*measure.RequestLog, error) {
	var places []measure.ClientLocation
	for region := range m.testbed.Regions.Count() {
		location := measure.ClientLocation{Name: testbed.RegionName(region), Dial: m.testbed.Regions.Dialer(region)}
		for _, at := range m.testbed.Regions.Nodes(region) {
			location.Nodes = append(location.Nodes, m.testbed.URL(at))
		}
		places = append(places, location)
	}
	sending, enough := context.WithCancel(ctx)
	defer enough()
	requests, wait := measure.StartRequests(sending, places, m.rate)
	_ = sleep.For(ctx, settleTime) // the next sleep reports cancellation
	err := m.runPhase(requests, "steady", func() error { return sleep.For(ctx, m.length) })
	if fault := regionFaults[m.fault]; err == nil && fault != nil {
		err = errors.Join(sleep.For(ctx, settleTime), fault(ctx, m, requests))
	}
	enough()
	wait()
	return requests, err
}

// runPhase runs act and records its start and end as a phase.
func (m *measurement) runPhase(requests *measure.RequestLog, name string, act func() error) error {
	from := requests.Elapsed()
	err := act()
	m.phases = append(m.phases, phase{name, from, requests.Elapsed()})
	return err
}

// print prints the results, with the command line and the hardware.
func (m *measurement) print(requests *measure.RequestLog) {
	fmt.Printf("\nscripts/chaos/run %s\n%d CPUs%s, %s/%s; %d nodes %s, %v requests per second\n", strings.Join(os.Args[1:], " "),
		runtime.NumCPU(), cpuModel(), runtime.GOOS, runtime.GOARCH, m.nodes, &m.regionOptions, m.rate)
	for _, phase := range m.phases {
		fmt.Printf("\n%s, %.0f s:\n", phase.name, (phase.to - phase.from).Seconds())
		w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
		fmt.Fprintln(w, "from\trequest\tsucceeded\tp50 ms\tp90 ms\tp99 ms\tlongest gap ms\treplication lag p50 ms\tp99 ms\tunseen\tfailed\t")
		for region := range m.testbed.Regions.Count() {
			for _, kind := range measure.Kinds {
				f := requests.StatsFor(region, kind, phase.from, phase.to)
				fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\t%s\t", testbed.RegionName(region), kind, f.Succeeded, formatPercentile(f.Latencies, 0.5), formatPercentile(f.Latencies, 0.9), formatPercentile(f.Latencies, 0.99), formatMs(f.Gap))
				if kind == measure.Write {
					fmt.Fprintf(w, "%s\t%s\t%d\t", formatPercentile(f.Seen, 0.5), formatPercentile(f.Seen, 0.99), f.Unseen)
				} else {
					fmt.Fprint(w, "\t\t\t")
				}
				fmt.Fprintf(w, "%s\t\n", f.FormatFailures())
			}
		}
		_ = w.Flush() // standard output
	}
	leader, terms := m.leaders.leader()
	fmt.Println()
	for _, finding := range m.findings {
		fmt.Println(finding)
	}
	fmt.Printf("leader changes: %d; final leader: %s\n", terms-1, leader)
}

func formatMs(d time.Duration) string { return fmt.Sprintf("%.1f", float64(d.Microseconds())/1000) }

// formatPercentile formats a percentile of t, or "-" if t is empty.
func formatPercentile(t measure.SortedDurations, part float64) string {
	if len(t) == 0 {
		return "-"
	}
	return formatMs(t.Quantile(part))
}

// cpuModel returns the CPU model in parentheses, or "" if it is unknown.
func cpuModel() string {
	data, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(data)) {
		if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
			return " (" + strings.TrimSpace(value) + ")"
		}
	}
	return ""
}
