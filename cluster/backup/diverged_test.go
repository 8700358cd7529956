package backup

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A reportingCluster records the diverged backups. Its own node may lag behind the leader.
type reportingCluster struct {
	*stateFixture
	lagging    *store.State
	isAccepted bool
	reported   []string
}

func (c *reportingCluster) Latest() *store.State {
	if c.lagging != nil {
		return c.lagging
	}
	return c.stateFixture.Latest()
}

func (c *reportingCluster) ReportDiverged(_ context.Context, newest LocatedEntry) bool {
	c.reported = append(c.reported, newest.Name)
	return c.isAccepted
}

func (c *reportingCluster) beginTerms(count int) {
	for range count {
		c.apply(fsm.BeginTerm{Node: "n1", Term: c.Term + 1, ClusterID: c.ClusterID, Semantics: store.MaxFeatureLevel})
	}
}

// backUp returns the backups that remain after another one.
func (c *reportingCluster) backUp(k *Scheduler) []Entry {
	c.t.Helper()
	p := k.Destinations()[0]
	pending := PendingBackup{State: c.stateFixture.Latest(), At: timeOf(c.NowMs)}
	if err := k.backUpAndPrune(c.t.Context(), p, pending, func(BackupPhase, int64) {}); err != nil {
		c.t.Fatal(err)
	}
	list, err := p.List(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return list
}

func TestDivergedBackupIsKeptUntilAccepted(t *testing.T) {
	for name, c := range map[string]struct {
		isReverted, isRestored, lags, want bool
		laterEntries                       int
	}{
		"reverted":               {isReverted: true, want: true},
		"reverted and overtaken": {isReverted: true, laterEntries: 20, want: true},
		"restored":               {isReverted: true, isRestored: true},
		"new leaders":            {laterEntries: 20},
		"a slow follower":        {lags: true},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := &reportingCluster{stateFixture: newStateFixture(t, time.Date(2026, 12, 23, 9, 0, 0, 0, time.UTC))}
			k := newTestScheduler(t, cluster, t.TempDir())
			cluster.beginTerms(1)
			image := cluster.Latest()
			cluster.beginTerms(10)
			newer := cluster.backUp(k)[0]
			if c.isReverted {
				image.NowMs = cluster.NowMs
				cluster.State = image
			}
			if c.isRestored {
				fsm.ResetAsNewCluster(image, "restored")
			}
			if c.lags {
				cluster.lagging = image
			}
			cluster.beginTerms(c.laterEntries)
			var list []Entry
			for range 3 {
				cluster.beginTerms(1)
				list = cluster.backUp(k)
			}
			if got := slices.Compact(cluster.reported); len(got) > 0 != c.want || c.want && !slices.Equal(got, []string{newer.Name}) {
				t.Errorf("reported %v; want %s reported: %t", got, newer.Name, c.want)
			}
			if current, diverged := SplitDiverged(list); len(current) != 2 || len(diverged) == 1 != c.want {
				t.Errorf("the current backups are %v, and the diverged ones %v", current, diverged)
			}
			cluster.isAccepted = true
			cluster.beginTerms(1)
			if list := cluster.backUp(k); len(list) != 2 {
				t.Errorf("%d backups remain once the loss is accepted, want 2", len(list))
			}
		})
	}
}
