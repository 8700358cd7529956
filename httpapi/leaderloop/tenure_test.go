package leaderloop

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

func letTimePass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// startJob returns the context of the job's first pass.
func startJob(t *testing.T, node Node, job Job) context.Context {
	passes := make(chan context.Context, 1)
	job.RunPass = func(ctx context.Context) time.Duration {
		passes <- ctx
		return time.Hour
	}
	go Run(t.Context(), node, job)
	ctx := <-passes
	synctest.Wait()
	return ctx
}

func TestLapseOnlyDelaysPasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := onenode.New()
		node.SetContact(false)
		var passes, releases atomic.Int32
		go Run(t.Context(), node, Job{ReleaseState: func() { releases.Add(1) }, RunPass: func(context.Context) time.Duration {
			passes.Add(1)
			return time.Minute
		}})
		for _, step := range []struct {
			hasContact bool
			lasts      time.Duration
			wantPasses int32
		}{
			{false, time.Second, 0},
			{true, 2 * contactPollInterval, 1},
			{false, 10 * time.Second, 1},
			{true, 10 * time.Second, 1}, // the sleep continues
			{false, time.Minute, 1},
			{true, 2 * time.Second, 2},
		} {
			node.SetContact(step.hasContact)
			letTimePass(step.lasts)
			if got := passes.Load(); got != step.wantPasses {
				t.Fatalf("%+v: %d passes", step, got)
			}
		}
		if releases.Load() != 0 {
			t.Error("a lapse released the job's state")
		}
	})
}

func TestOnlyTheEndOfLeadershipCancels(t *testing.T) {
	for name, c := range map[string]struct {
		cause       func(*onenode.Cluster)
		isCancelled bool
	}{
		"deposed": {func(node *onenode.Cluster) { node.Depose() }, true},
		"elected again at once": {func(node *onenode.Cluster) {
			node.Depose()
			node.SetContact(true)
		}, true},
		"a lapse that does not end": {func(node *onenode.Cluster) {
			node.SetContact(false)
			letTimePass(maxLapse + 2*timeout)
		}, true},
		"many short lapses": {func(node *onenode.Cluster) {
			for range 20 {
				node.SetContact(false)
				letTimePass(maxLapse - time.Second)
				node.SetContact(true)
				letTimePass(3 * contactPollInterval)
			}
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := onenode.New()
				ending, finishing := startJob(t, node, Job{EndsWithLeadership: true}), startJob(t, node, Job{})
				c.cause(node)
				synctest.Wait()
				if got := ending.Err() != nil; got != c.isCancelled {
					t.Errorf("cancelled: got %t, want %t", got, c.isCancelled)
				}
				if finishing.Err() != nil || OutlastLeadership(ending).Err() != nil {
					t.Error("work that must finish was cancelled")
				}
			})
		})
	}
}
