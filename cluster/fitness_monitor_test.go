package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestHandoverBounds checks the times that the manual guarantees, in virtual time. The faults start at
// different points between two periodic checks.
func TestHandoverBounds(t *testing.T) {
	for _, fault := range []struct {
		name   string
		bound  time.Duration
		inject func(leader *simNode)
	}{
		{"full disk", 5 * time.Second, func(leader *simNode) { leader.disk.SetSpace(fullDisk) }},
		{"wrong clock", 10 * time.Second, func(leader *simNode) { leader.skew.Store(int64(11 * time.Second)) }},
		{"full memory", 10 * time.Second, func(leader *simNode) {
			leader.memory.missingGiB.Store(20)
			leader.memory.live.Store(57)
			leader.memory.reading.Store(57)
		}},
	} {
		t.Run(fault.name, func(t *testing.T) {
			for phase := range tier.Pick(1, 2, 8) {
				withCluster(t, tier.Seed(), func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
					sleep(ctx, time.Duration(phase)*700*time.Millisecond)
					fault.inject(leader)
					start := time.Now()
					w.awaitLeader(ctx, leader)
					if took := time.Since(start); took > fault.bound {
						t.Errorf("the handover took %s, want at most %s", took, fault.bound)
					}
				})
			}
		})
	}
}
