package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/gray"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

const (
	grayProbeInterval = time.Second / 3
	grayWarmUp        = 3 * time.Second
)

// A grayTrial is one fault on a new cluster of one product.
type grayTrial struct {
	product    grayProduct
	fault      gray.Fault
	length     time.Duration
	began      time.Time
	injectedAt time.Time
	bed        *testbed.Testbed
	writer     *history.Writer
}

func (t *grayTrial) elapsedUs() int64 { return time.Since(t.began).Microseconds() }

func (t *grayTrial) run(ctx context.Context, dir string) (result *grayResult, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	options := testbed.Options{Dir: dir, ServeDisk: []string{self, "disk"}, Nodes: 3}
	if t.fault.FiveVoters {
		options.Nodes = 5
	}
	err = t.withCluster(ctx, options, func() (err error) {
		result, err = t.measure(ctx)
		return err
	})
	return result, err
}

// withCluster calls use while a new cluster of the product runs.
func (t *grayTrial) withCluster(ctx context.Context, options testbed.Options, use func() error) (err error) {
	t.writer = history.NewWriter(options.Dir)
	options.OnExit = func(node, exitReason, output string) {
		t.writer.AppendExit(history.Exit{Node: node, AtUs: t.elapsedUs(), How: exitReason, Output: output})
	}
	t.product.configure(&options)
	if t.bed, err = testbed.New(options); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.bed.Close(), t.writer.Close()) }()
	receiver := workload.NewReceiver(0, t.elapsedUs, t.writer.AppendDelivery)
	stopReceiver, err := serveReceiver(t.bed, receiver)
	if err != nil {
		return err
	}
	defer stopReceiver()
	if err := t.startCluster(ctx, receiver); err != nil {
		return err
	}
	return use()
}

func (t *grayTrial) startCluster(ctx context.Context, receiver *workload.Receiver) error {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	for at := range t.bed.NodeCount() {
		t.bed.Start(at)
	}
	if err := t.product.setUp(ctx, t.bed, receiver); err != nil {
		return err
	}
	return t.awaitAllServing(ctx)
}

func (t *grayTrial) awaitAllServing(ctx context.Context) error {
	for at := range t.bed.NodeCount() {
		if err := retry(ctx, func() error { return errors.Join(t.product.checkReady(ctx, at), t.write(ctx, at)) }); err != nil {
			return err
		}
	}
	return nil
}

func (t *grayTrial) write(ctx context.Context, at int) error {
	return t.product.write(ctx, at, t.fault.LargeWrites)
}

// startProbes probes all nodes until stop is called, which waits for the open probes.
func (t *grayTrial) startProbes(ctx context.Context) (stop func()) {
	prober := workload.Prober{
		Interval:   grayProbeInterval,
		CheckReady: t.product.checkReady,
		Write:      t.write,
		Clock:      t.elapsedUs,
		Record:     t.writer.AppendProbe,
	}
	for at := range t.bed.NodeCount() {
		prober.Names = append(prober.Names, testbed.MachineName(at))
	}
	ctx, cancel := context.WithCancel(ctx)
	var probing sync.WaitGroup
	probing.Go(func() { prober.Run(ctx) })
	return func() {
		cancel()
		probing.Wait()
	}
}

// measure injects the fault under load. The fault lasts until every write has ended, so healing rescues none.
func (t *grayTrial) measure(ctx context.Context) (_ *grayResult, err error) {
	stopProbes := t.startProbes(ctx)
	defer stopProbes()
	_ = sleep.For(ctx, grayWarmUp) // the caller notices cancellation
	nodes, firstTerm := t.readLeadership(ctx)
	if nodes == nil {
		return nil, errors.New("the cluster has no leader before the fault")
	}
	heal, err := t.fault.Inject(t.bed, nodes)
	defer func() { err = errors.Join(err, heal()) }()
	if err != nil {
		return nil, fmt.Errorf("inject the fault: %w", err)
	}
	t.injectedAt = time.Now()
	fromUs := t.elapsedUs()
	_ = sleep.For(ctx, t.length)
	var deliveryDelay time.Duration
	if t.fault.BlocksWebhooks {
		deliveryDelay = t.awaitDelivery(ctx, fromUs)
	}
	toUs := t.elapsedUs()
	stopProbes()
	rounds := checker.ProbeRounds(t.writer.Activity().Probes, fromUs, toUs)
	_, lastTerm := t.readLeadership(ctx)
	return &grayResult{
		recovery:  max(deliveryDelay, recoveryTime(rounds, fromUs, toUs, t.fault.Flaps)),
		gap:       longestGap(rounds, fromUs, toUs),
		elections: max(lastTerm, firstTerm) - firstTerm,
		timeline:  formatTimeline(rounds, nodes),
	}, nil
}

// readLeadership returns the highest term of any node, and all nodes with the leader first, or nil without a leader.
func (t *grayTrial) readLeadership(ctx context.Context) (nodes []int, highestTerm uint64) {
	count := t.bed.NodeCount()
	for at := range count {
		isLeader, term, err := t.product.readRaftState(ctx, at)
		if err != nil || term < highestTerm {
			continue
		}
		highestTerm = term
		if isLeader {
			nodes = make([]int, count)
			for i := range nodes {
				nodes[i] = (at + i) % count
			}
		}
	}
	return nodes, highestTerm
}

// awaitDelivery returns how long after fromUs webhook delivery resumed, or notRecovered.
func (t *grayTrial) awaitDelivery(ctx context.Context, fromUs int64) time.Duration {
	const inFlightUs = 1e6 // a request sent before the fault may be recorded this much later
	for time.Since(t.injectedAt) < gray.DeliveryTarget*4/3 && sleep.For(ctx, pollInterval) == nil {
		deliveries := t.writer.Activity().Deliveries
		if at := slices.IndexFunc(deliveries, func(d history.Delivery) bool { return d.AtUs > fromUs+inFlightUs }); at >= 0 {
			_ = sleep.For(ctx, 2*stableTime) // writes must also recover from the leader change
			return time.Duration(deliveries[at].AtUs-fromUs) * time.Microsecond
		}
	}
	return notRecovered
}
