package workload

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

// Only accepted intake ends an outage, but all clients may be waiting for one frozen node while the others serve.
// So while intake is stalled, one further client for each node opens conversations there, without retries.
const (
	intakeStallUs       = 300e3
	intakePollInterval  = 50 * time.Millisecond
	intakeProbeInterval = 500 * time.Millisecond
)

// startIntakeProbes starts those clients. stop waits for their requests, which end with timeout at the latest.
func (l *Workload) startIntakeProbes(timeout context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(timeout)
	var clients sync.WaitGroup
	started := map[int]bool{}
	clients.Go(func() {
		runAtInterval(ctx, intakePollInterval, func() {
			for _, at := range l.servers.currentIndexes() {
				if !started[at] {
					started[at] = true
					clients.Go(func() { l.newClient(timeout, l.o.Writers+l.o.Readers+at, 0).probeIntake(ctx, at) })
				}
			}
		})
	})
	return func() {
		cancel()
		clients.Wait()
	}
}

func (c *client) probeIntake(ctx context.Context, at int) {
	runAtInterval(ctx, intakePollInterval, func() {
		if c.load.isIntakeStalled() && slices.Contains(c.load.servers.currentIndexes(), at) {
			c.openConversationOnce(at)
			sleep.For(ctx, intakeProbeInterval)
		}
	})
}

func (l *Workload) isIntakeStalled() bool {
	sinceUs := l.intakeWaitingSinceUs.Load()
	return sinceUs > 0 && l.o.Clock()-sinceUs > intakeStallUs
}

func (c *client) openConversationOnce(at int) {
	op, r := c.beginOpen()
	body, _ := r.encode() // cannot fail: it consists of strings
	op.Outcome = c.sendOnce(c.timeout, op, at, r, body)
	c.load.endOp(op)
	c.trackOpened(op)
}
