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
			list = slices.DeleteFunc(list, func(e Entry) bool { return !e.IsOfCluster(cluster.ClusterID) })
			if current, diverged := SplitDiverged(list); len(current) != 2 || len(diverged) == 1 != c.want {
				t.Errorf("the current backups are %v, and the diverged ones %v", current, diverged)
			}
			cluster.isAccepted = true
			cluster.NowMs += stoppedAfter.Milliseconds()
			cluster.beginTerms(1)
			if list := cluster.backUp(k); len(list) != 2 {
				t.Errorf("%d backups remain once the loss is accepted, want 2", len(list))
			}
		})
	}
}

// The clone has had less to do, so only its last event shows that its backups are not the original's.
func TestBackupsOfAQuietClone(t *testing.T) {
	original := &reportingCluster{stateFixture: newStateFixture(t, time.Now().Truncate(day))}
	k := newTestScheduler(t, original, t.TempDir())
	p := k.Destinations()[0]
	original.beginTerms(1)
	clone := &reportingCluster{stateFixture: &stateFixture{State: original.Latest(), t: t}}
	original.beginTerms(10)
	clone.NowMs = original.NowMs
	for range 3 {
		clone.beginTerms(1)
		if _, err := p.Write(t.Context(), PendingBackup{State: clone.Latest(), At: clone.now().Add(time.Minute)}); err != nil {
			t.Fatal(err)
		}
	}
	k.refreshDestination(t.Context(), p)
	if statuses, _ := k.Statuses(); statuses[0].Newest.Name != "" {
		t.Errorf("the status counts %s", statuses[0].Newest.Name)
	}
	k.TakeDueBackups(t.Context())
	if len(original.reported) == 0 {
		t.Fatal("no backup is reported")
	}
	original.isAccepted = true
	original.beginTerms(1)
	own := slices.DeleteFunc(original.backUp(k), func(e Entry) bool { return e.Diverged })
	if len(own) != 2 {
		t.Errorf("the original's backups are %v, want the scheduled one and the last", own)
	}
}
