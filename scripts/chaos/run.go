package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/nemesis"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

const (
	writers = 64
	readers = 16

	// headroom caps the request rate at this multiple of plannedRate. Clients must make up for the
	// time lost to faults, but without a cap they would starve the servers of CPU.
	headroom = 3

	// minRate is the lowest rate, in operations per second, that headroom multiplies.
	minRate = 30

	// A run that lacks evidence continues for up to this multiple of --for.
	maxLengthFactor = 5

	recoveryTimeout  = 60 * time.Second // after the last fault is healed
	endTimeout       = 30 * time.Second // for operations still in flight after recovery
	dumpTimeout      = 5 * time.Minute  // includes the wait for webhook deliveries
	probeInterval    = 500 * time.Millisecond
	progressInterval = 5 * time.Second
)

// A chaosRun is a test run in progress.
type chaosRun struct {
	options
	dir     string
	testbed *testbed.Testbed
	config  history.Config
	writer  *history.Writer
	began   time.Time
	load    *workload.Workload
	leaders leaderTracker
	fault   atomic.Value // string: the current fault or phase, for the progress line

	api      apiClient
	receiver *workload.Receiver
}

// A runResult is the verdict of a run and its row in the --repeat table.
type runResult struct {
	verdict checker.Verdict
	row     string
}

func (c *chaosRun) elapsedUs() int64 { return time.Since(c.began).Microseconds() }

func (c *chaosRun) servers() (urls, names []string) {
	for at := range c.testbed.NodeCount() {
		urls, names = append(urls, c.testbed.URL(at)), append(names, testbed.MachineName(at))
	}
	return urls, names
}

// executeRun executes one run and checks its history. An error means that there is no verdict.
func executeRun(ctx context.Context, o options) (runResult, error) {
	fmt.Printf("seed %d: %s of %v against %d voters and %d read replicas %s\n", o.seed, o.length, o.nemeses, o.nodes, o.replicas, &o.regions)
	dir, err := os.MkdirTemp("", fmt.Sprintf("rondo-chaos-%d-", o.seed))
	if err != nil {
		return runResult{}, err
	}
	c := &chaosRun{options: o, dir: dir, writer: history.NewWriter(dir), began: time.Now()}
	c.config = history.Config{Seed: o.seed, DurationUs: o.length.Microseconds(), Nemeses: o.nemeses, Nodes: o.nodes + o.replicas, Rate: o.rate,
		Lines: slices.ContainsFunc(o.nemeses, func(kind string) bool { return slices.Contains(nemesis.LinkKinds, kind) })}
	if o.rate == 0 {
		c.config.MinOps = int(o.length.Seconds() * float64(o.plannedRate()))
	}
	c.config.Forms = o.forms
	c.config.Current = o.built && !slices.Contains(o.nemeses, nemesis.Binary)
	for at := range o.replicas {
		c.config.Replicas = append(c.config.Replicas, testbed.MachineName(o.nodes+at))
	}
	if err = errors.Join(c.execute(ctx), c.writer.Close()); err != nil {
		return runResult{}, fmt.Errorf("%w%s\nthe logs and the history are in %s", err, logTails(dir), dir)
	}
	run, verdict, err := checker.CheckSavedRun(dir)
	if err != nil {
		return runResult{}, err
	}
	if err := history.WriteJepsen(dir, run); err != nil {
		return runResult{}, err
	}
	if err := writeReport(dir, run, verdict, c.began); err != nil {
		return runResult{}, err
	}
	printSummary(run)
	printFindings(run, verdict)
	if verdict.Passed() && !o.keep {
		err = os.RemoveAll(dir)
		dir = ""
	} else {
		fmt.Printf("history and report.html kept in %s (to check it again: scripts/chaos/run --check %s)\n", dir, dir)
	}
	printVerdict(run, verdict, dir)
	return runResult{verdict, tableRow(run, verdict)}, err
}

// serverFlags returns the flags for all servers. They promote new nodes quickly enough for a short
// run, and take a snapshot every few seconds. With the delay nemesis the first snapshot stays
// the only one, because the timeout for sending a snapshot grows with its size.
func (o *options) serverFlags() []string {
	flags := []string{"--cluster-stable-ms", "1000"}
	if !slices.Contains(o.nemeses, nemesis.Delay) {
		flags = append(flags, "--raft-snapshot-commands", strconv.Itoa(10*max(o.plannedRate(), minRate)))
	}
	return append(flags, o.regions.serverFlags()...)
}

// execute builds the cluster, runs the workload and the nemesis, and records the history.
func (c *chaosRun) execute(ctx context.Context) (err error) {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	linkOpts, err := c.regions.linkOptions(c.nodes, c.seed)
	if err != nil {
		return err
	}
	starting, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	watch := &startupExitWatcher{abort: abort, exits: map[string]int{}}
	c.testbed, err = testbed.New(testbed.Options{Dir: c.dir, Binary: c.binary, ServeDisk: []string{self, "disk"}, Nodes: c.nodes,
		Replicas: c.replicas, Spare: slices.Contains(c.nemeses, nemesis.Member), Stalls: slices.Contains(c.nemeses, nemesis.Delay),
		Settings: c.serverFlags(), Links: linkOpts, TLS: true,
		OnExit: func(node, exitReason, output string) {
			exit := history.Exit{Node: node, AtUs: c.elapsedUs(), How: exitReason, Output: output}
			c.writer.AppendExit(exit)
			watch.record(exit)
		}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.testbed.Close()) }()
	c.api = newAPIClient(c.testbed, "")
	c.receiver = workload.NewReceiver(c.seed, c.elapsedUs, c.writer.AppendDelivery)
	stopReceiver, err := serveReceiver(c.testbed, c.receiver)
	if err != nil {
		return err
	}
	defer stopReceiver()
	c.testbed.Regions.ScaleRoundTripTimes(0) // an earlier release may be unable to bootstrap with high latency
	if err := c.bootstrapCluster(starting); err != nil {
		return cmp.Or(context.Cause(starting), err)
	}
	c.testbed.Regions.ScaleRoundTripTimes(1)
	c.writer.WriteConfig(c.config)
	return c.runWorkload(ctx)
}

// bootstrapCluster starts the cluster and creates the teams, agents and inboxes. With the binary nemesis,
// the cluster is bootstrapped on the earlier release and then upgraded. A cluster bootstrapped
// on the new binary would start at a feature level that the release cannot read.
func (c *chaosRun) bootstrapCluster(ctx context.Context) error {
	all := make([]int, c.testbed.NodeCount())
	for at := range all {
		all[at] = at
	}
	if slices.Contains(c.nemeses, nemesis.Delay) { // a run is too short for a leader to truncate its log
		if err := c.testbed.BootstrapFromSnapshot(func() (string, error) { return c.operator().saveSnapshot(ctx, c.dir) }); err != nil {
			return err
		}
	}
	if slices.Contains(c.nemeses, nemesis.Binary) {
		if err := errors.Join(c.testbed.RestartWithBinary(c.older, all...), c.configureCluster(ctx)); err != nil {
			return err
		}
		return errors.Join(c.testbed.RestartWithBinary(c.binary, all...), c.operator().awaitMembers(ctx))
	}
	c.testbed.Start(all...)
	return c.configureCluster(ctx)
}

// configureCluster turns on access control, creates the workload's resources and the webhook, and waits for all members.
func (c *chaosRun) configureCluster(ctx context.Context) error {
	token, err := startAccessControl(ctx, c.testbed)
	if err != nil {
		return err
	}
	c.api = newAPIClient(c.testbed, token)
	if err := c.api.setUp(ctx, c.testbed.URL(0), &c.config); err != nil {
		return err
	}
	if err := c.operator().awaitMembers(ctx); err != nil {
		return err
	}
	resume := func() error {
		return c.api.send(ctx, http.MethodPost, c.testbed.URL(0)+"/v1/cluster/resume", []byte("{}"))
	}
	if err := retry(ctx, resume); err != nil { // a cluster that began at a snapshot is paused
		return err
	}
	c.config.Webhook, c.config.ReceiverFailurePercent = true, receiverFailurePercent
	return c.api.createWebhook(ctx, c.testbed, c.receiver)
}

func (c *chaosRun) operator() clusterOperator { return clusterOperator{c.testbed, &c.leaders, c.api} }

func (c *chaosRun) prober() workload.Prober {
	_, names := c.servers()
	return workload.Prober{
		Names:      names,
		Interval:   probeInterval,
		CheckReady: c.operator().checkReady,
		Write:      c.operator().write,
		Clock:      c.elapsedUs,
		Record:     c.writer.AppendProbe,
	}
}

// runWorkload runs the clients, the watchers and the nemesis concurrently, then waits for recovery and
// dumps the nodes.
func (c *chaosRun) runWorkload(ctx context.Context) error {
	urls, names := c.servers()
	c.load = workload.New(workload.Options{Servers: urls, Names: names, Seed: c.seed, Writers: writers, Readers: readers,
		Rate: headroom * max(c.plannedRate(), minRate), Config: c.config, Clock: c.elapsedUs, Record: c.writer,
		Locations: clientLocations(c.testbed.Regions), Credentials: c.api.credentials, OnSample: c.writer.AppendSample})
	background, endBackground := context.WithCancel(ctx)
	working, endWork := context.WithCancel(ctx)
	timeout, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var crowd, clients sync.WaitGroup
	crowd.Go(func() { c.leaders.poll(background, c.api, urls, c.elapsedUs, c.writer.AppendTerm) })
	crowd.Go(func() { c.printProgress(background) })
	for at := range urls {
		crowd.Go(func() {
			workload.WatchEvents(background, c.api.http, urls[at], func(e history.Event, _ []byte) {
				e.AtUs = c.elapsedUs()
				c.writer.AppendEvent(names[at], e)
			})
		})
	}
	clients.Go(func() { c.load.Run(working, timeout) })
	clients.Go(func() { c.prober().Run(working) })
	c.receiver.SetFailurePercent(c.config.ReceiverFailurePercent)
	end, err := c.runNemesis(ctx)
	c.receiver.SetFailurePercent(0)
	end.ReceiverFailures = c.receiver.Failures()
	if err == nil {
		c.awaitRecovery(ctx, &end)
	}
	endWork()
	late := time.AfterFunc(endTimeout, giveUp)
	clients.Wait()
	late.Stop()
	if err == nil && ctx.Err() == nil {
		err = c.recordDumps(ctx, &end)
	}
	endBackground()
	crowd.Wait()
	c.writer.WriteEnd(end)
	return errors.Join(err, ctx.Err())
}

// clientLocations returns one client location per region, or nil without regions.
func clientLocations(regions *testbed.Regions) (list []workload.ClientLocation) {
	if regions == nil {
		return nil
	}
	for region := range regions.Count() {
		list = append(list, workload.ClientLocation{Dial: regions.Dialer(region), Near: regions.Nodes(region)})
	}
	return list
}

// runNemesis runs the nemesis for the duration of --for, and longer while evidence is missing.
func (c *chaosRun) runNemesis(ctx context.Context) (history.RunSummary, error) {
	started := c.elapsedUs()
	before := c.load.Progress().Ended
	err := nemesis.Run(ctx, nemesis.Options{
		Testbed: c.testbed, Kinds: c.nemeses, Seed: c.seed, Length: c.length, Newer: c.binary, Older: c.older, Clock: c.elapsedUs,
		Cluster: c.operator(), GrayFaults: c.gray, AimsAtLeader: c.atLeader,
		OnBegin: func(f history.Fault) { c.fault.Store(fmt.Sprintf("%s %v", f.Description, f.Nodes)) },
		OnHeal:  c.writer.AppendFault,
		NeedsMoreTime: func() bool {
			run := c.writer.Activity()
			run.Config = c.config
			run.End.Ended = c.load.Progress().Ended - before
			run.End.ReceiverFailures = c.receiver.Failures()
			missing := checker.MissingEvidence(&run)
			if len(missing) == 0 || c.elapsedUs()-started >= maxLengthFactor*c.config.DurationUs {
				return false
			}
			fmt.Printf("continuing: %s\n", strings.Join(missing, "; "))
			return true
		},
	})
	end := history.RunSummary{WorkedUs: c.elapsedUs() - started, Ended: c.load.Progress().Ended - before, GapUs: c.load.Progress().GapUs}
	if errors.Is(err, nemesis.ErrStuck) && ctx.Err() == nil { // a violation, not a testbed failure
		end.Problems, err = []string{err.Error()}, nil
	}
	return end, err
}

// awaitRecovery waits until every node is ready and accepts writes. All faults must be healed.
func (c *chaosRun) awaitRecovery(ctx context.Context, end *history.RunSummary) {
	c.fault.Store("all faults healed, recovering")
	began := c.elapsedUs()
	ctx, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	urls, names := c.servers()
	end.RecoveredUs = -1
	for at := range urls {
		for {
			err := c.operator().CheckServing(ctx, at)
			if err == nil {
				break
			}
			select {
			case <-ctx.Done():
				end.Problems = append(end.Problems, fmt.Sprintf("%s did not recover within %s: %v", names[at], recoveryTimeout, err))
				return
			case <-time.After(pollInterval):
			}
		}
	}
	end.RecoveredUs = c.elapsedUs() - began
}

// recordDumps records the final state of every node, unless the cluster did not recover.
func (c *chaosRun) recordDumps(ctx context.Context, end *history.RunSummary) error {
	c.fault.Store("reading the final state of each node")
	if end.RecoveredUs < 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, dumpTimeout)
	defer cancel()
	urls, names := c.servers()
	if err := errors.Join(workload.QuiesceOffers(ctx, c.api.http, urls[0], c.config), c.load.ReadKeys(ctx)); err != nil {
		end.Problems = append(end.Problems, err.Error())
	}
	workload.AwaitSnoozes(ctx, func() bool {
		var page struct{ Items []struct{} }
		err := c.api.getJSON(ctx, urls[0]+"/v1/conversations?limit=1&status=snoozed", &page)
		return err != nil || len(page.Items) > 0
	})
	for {
		dumps, problems := c.dumpNodes(ctx)
		if c.config.Webhook {
			c.fault.Store("waiting for webhook deliveries")
			awaitDeliveries(ctx, c.receiver, checker.AssignmentIDs(dumps[names[0]].Events))
			c.api.awaitEmptyBacklog(ctx, urls[0])
		}
		// A timer may have fired during the dump. If there are new events, dump again.
		if len(problems) == 0 && ctx.Err() == nil {
			if now, err := workload.ReadEvents(ctx, c.api.http, urls[0]); err == nil && len(now) != len(dumps[names[0]].Events) {
				continue
			}
		}
		end.Problems = append(end.Problems, problems...)
		for name, d := range dumps {
			c.writer.WriteDump(name, d)
		}
		return nil
	}
}

// dumpNodes dumps all nodes concurrently, because distant nodes are slow to read.
func (c *chaosRun) dumpNodes(ctx context.Context) (dumps map[string]history.Dump, problems []string) {
	urls, names := c.servers()
	dumps = map[string]history.Dump{}
	var mu sync.Mutex
	var reading sync.WaitGroup
	for at := range urls {
		reading.Go(func() {
			d, err := workload.Dump(ctx, c.api.http, urls[at], c.config)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				problems = append(problems, fmt.Sprintf("%s could not be read: %v", names[at], err))
				return
			}
			dumps[names[at]] = d
		})
	}
	reading.Wait()
	return dumps, problems
}

func (c *chaosRun) printProgress(ctx context.Context) {
	last, lastAt := c.load.Progress(), time.Now()
	for tick := time.NewTicker(progressInterval); ; {
		select {
		case <-ctx.Done():
			tick.Stop()
			return
		case <-tick.C:
		}
		now := c.load.Progress()
		leader, term := c.leaders.latestTerm()
		fault, _ := c.fault.Load().(string)
		seconds := time.Since(lastAt).Seconds()
		fmt.Printf("%6.1fs  %6.0f op/s  %6.0f writes/s  term %d: leader %s  %s\n", time.Since(c.began).Seconds(),
			float64(now.Ended-last.Ended)/seconds, float64(now.Acked-last.Acked)/seconds, term, leader, fault)
		last, lastAt = now, time.Now()
	}
}
