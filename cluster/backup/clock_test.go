package backup

import (
	"testing"
	"time"
)

type clusterAtTime struct {
	Cluster
	at time.Time
}

func (c clusterAtTime) ClusterTime() time.Time { return c.at }

func TestFastClockDelaysNoLaterBackup(t *testing.T) {
	start := time.Now().Truncate(day).Add(-2*day + time.Hour) // so the local clock is about two days fast
	state := newStateFixture(t, start)
	folder := t.TempDir()
	for earlier, at := range []time.Time{start, start.Add(day)} {
		leader := newTestScheduler(t, clusterAtTime{state, at}, folder)
		if got, want := leader.TakeDueBackups(t.Context()).Round(time.Hour), 23*time.Hour; got != want {
			t.Errorf("the next backup is due in %s, want %s", got, want)
		}
		list, err := leader.Destinations()[0].List(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(list) != earlier+1 {
			t.Fatalf("got %d backups, want %d", len(list), earlier+1)
		}
		if got := list[earlier].Time; !got.Equal(at) {
			t.Errorf("the backup is dated %s, want %s", got, at)
		}
	}
}
