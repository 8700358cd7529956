package workload

import (
	"context"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// readinessTimeout is how long a readiness check may take, as for a load balancer.
const readinessTimeout = 2 * time.Second

// A Prober compares what each node's readiness check says with what the node does. Its functions are called concurrently.
type Prober struct {
	Names      []string // of the nodes
	Interval   time.Duration
	CheckReady func(ctx context.Context, at int) error
	Write      func(ctx context.Context, at int) error // must not retry
	Clock      func() int64
	Record     func(history.Probe)
}

// Run probes every node once per interval, however slowly it responds, until ctx is done. It then waits for the open probes.
func (p Prober) Run(ctx context.Context) {
	var probes sync.WaitGroup
	runAtInterval(ctx, p.Interval, func() {
		beginUs := p.Clock()
		for at := range p.Names {
			probes.Go(func() { p.Record(p.probe(context.WithoutCancel(ctx), at, beginUs)) })
		}
	})
	probes.Wait()
}

func (p Prober) probe(ctx context.Context, at int, beginUs int64) history.Probe {
	ctx, cancel := context.WithTimeout(ctx, history.ProbeTimeout)
	defer cancel()
	probe := history.Probe{Node: p.Names[at], BeginUs: beginUs}
	var readiness sync.WaitGroup
	readiness.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, readinessTimeout)
		defer cancel()
		probe.Ready = p.CheckReady(ctx, at) == nil
		probe.ReadyUs = p.Clock()
	})
	if err := p.Write(ctx, at); err != nil {
		probe.Error = err.Error()
	}
	probe.EndUs = p.Clock()
	readiness.Wait()
	return probe
}
