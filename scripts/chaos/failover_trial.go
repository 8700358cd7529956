package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/links"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

const (
	failoverWriteInterval = 25 * time.Millisecond
	failoverSettleTime    = 3 * time.Second
	failoverWarmUp        = time.Second
	failoverTimeout       = 20 * time.Second
)

// A failoverTrial is a series of failovers on one cluster.
type failoverTrial struct{ *grayTrial }

// measureRound cuts off the leader, and returns each survivor's longest gap between acknowledged writes,
// and the number of terms that the election used.
func (t failoverTrial) measureRound(ctx context.Context) (gaps []time.Duration, terms uint64, err error) {
	nodes, err := t.restoreCluster(ctx)
	if err != nil {
		return nil, 0, err
	}
	_, termBefore := t.readLeadership(ctx)
	ctx, cancel := context.WithTimeout(ctx, failoverTimeout)
	defer cancel()
	survivors := t.listSurvivors(nodes)
	gaps = make([]time.Duration, len(survivors))
	injected := make(chan struct{})
	var writers sync.WaitGroup
	for i, at := range survivors {
		writers.Go(func() { gaps[i] = t.writeUntilRecovered(ctx, at, injected) })
	}
	_ = sleep.For(ctx, failoverWarmUp) // reported below
	heal, err := t.cutOffLeader(nodes)
	close(injected)
	writers.Wait()
	if ctx.Err() != nil {
		err = fmt.Errorf("wait for writes to resume: %w", ctx.Err())
	}
	_, termAfter, termErr := t.product.readRaftState(ctx, survivors[0])
	return gaps, termAfter - termBefore, errors.Join(err, termErr, heal())
}

// restoreCluster waits for all nodes, with the leader in the first region, and returns them with the leader first.
func (t failoverTrial) restoreCluster(ctx context.Context) ([]int, error) {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	if err := t.awaitAllServing(ctx); err != nil {
		return nil, err
	}
	if rondo, ok := t.product.(*rondoProduct); ok && t.bed.Regions != nil {
		target := map[string]string{"to": t.bed.ID(0)}
		if err := rondo.api.sendWithRetries(ctx, http.MethodPost, t.bed.URL(0)+"/v1/cluster/transfer", target); err != nil {
			return nil, err
		}
	}
	_ = sleep.For(ctx, failoverSettleTime) // a cancelled run finds no leader
	nodes, _ := t.readLeadership(ctx)
	if nodes == nil {
		return nil, errors.New("the cluster has no leader before the fault")
	}
	return nodes, nil
}

func (t failoverTrial) listSurvivors(nodes []int) (survivors []int) {
	regions := t.bed.Regions
	for _, at := range nodes[1:] {
		if regions == nil || regions.RegionOf(at) != regions.RegionOf(nodes[0]) {
			survivors = append(survivors, at)
		}
	}
	return survivors
}

func (t failoverTrial) cutOffLeader(nodes []int) (heal func() error, err error) {
	if regions := t.bed.Regions; regions != nil {
		reconnect := regions.DegradeLink(regions.RegionOf(nodes[0]), links.LinkFault{DropInbound: true, DropOutbound: true})
		return func() error {
			reconnect()
			return nil
		}, nil
	}
	// A frozen process falls silent on all links at once, which packet filters cannot do.
	t.bed.Pause(nodes[0])
	filters := []testbed.PacketFilter{{To: nodes[0], From: nodes[1:]}}
	return func() error {
		t.bed.Resume(nodes[0])
		return t.bed.ClearFilters()
	}, t.bed.AddFilters(filters...)
}

// writeUntilRecovered writes to a node at a fixed rate, until a write succeeds that was sent after injected was closed.
func (t failoverTrial) writeUntilRecovered(ctx context.Context, at int, injected <-chan struct{}) (longestGap time.Duration) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	acknowledged := make(chan bool) // true for a write that was sent after the fault
	sendWrite := func(afterFault bool) {
		if t.write(ctx, at) != nil {
			return
		}
		select {
		case acknowledged <- afterFault:
		case <-ctx.Done():
		}
	}
	ticker := time.NewTicker(failoverWriteInterval)
	defer ticker.Stop()
	previous := time.Now()
	for recovered := false; !recovered && ctx.Err() == nil; {
		select {
		case <-injected:
			injected = nil
		case <-ticker.C:
			go sendWrite(injected == nil)
		case recovered = <-acknowledged:
			longestGap = max(longestGap, time.Since(previous))
			previous = time.Now()
		}
	}
	return longestGap
}
