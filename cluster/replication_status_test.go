package cluster

import (
	"testing"
	"time"
)

// TestReplicationStatus checks that a lagging node counts as stuck only after half a minute without getting
// closer, whatever is written meanwhile.
func TestReplicationStatus(t *testing.T) {
	const mb = 1_000_000
	constant := func(int) uint64 { return 18 * mb }
	shrinks := func(perSecond uint64) func(int) uint64 {
		return func(s int) uint64 { return 18*mb - min(18*mb, perSecond*uint64(s)) }
	}
	for _, test := range []struct {
		name    string
		lacks   func(second int) uint64
		seconds int
		does    string
		left    time.Duration
	}{
		{"it has just come back", constant, 0, ReplicationCatchingUp, 0},
		{"it gets nothing, for a moment", constant, 29, ReplicationCatchingUp, 0},
		{"it gets nothing", constant, 30, ReplicationStuck, 0},
		{"it gets nothing for long", constant, 3000, ReplicationStuck, 0},
		{"it gets less than is written", func(s int) uint64 { return 18*mb + uint64(s)*mb }, 60, ReplicationStuck, 0},
		{"it catches up", shrinks(mb / 2), 12, ReplicationCatchingUp, 24 * time.Second},
		{"it catches up slowly, for long", shrinks(1000), 600, ReplicationCatchingUp, 17400 * time.Second},
		{"it has caught up", shrinks(mb), 18, ReplicationCurrent, 0},
		{"much is written, and then it catches up", func(s int) uint64 {
			return mb + uint64(min(s, 10))*2*mb - uint64(max(0, s-10))*mb/2
		}, 31, ReplicationCatchingUp, 21 * time.Second},
	} {
		var c lagSamples
		var got ReplicationStatus
		start := time.Now()
		for s := range test.seconds + 1 {
			lag := Lag{Bytes: test.lacks(s), Age: time.Minute}
			if lag.Bytes == 0 {
				lag = Lag{}
			}
			c.record(start.Add(time.Duration(s)*time.Second), lag)
			got = c.replicationStatus(lag)
		}
		if got.State != test.does || got.TimeToCatchUp().Round(time.Second) != test.left {
			t.Errorf("%s: %s, %s left; want %s, %s", test.name, got.State, got.TimeToCatchUp(), test.does, test.left)
		}
		if len(c.samples) > 32 {
			t.Errorf("%s: it remembers %d steps", test.name, len(c.samples))
		}
	}
}

// TestRemoteNodeCountsAsCurrent checks that a distant node may lack the very latest writes.
func TestRemoteNodeCountsAsCurrent(t *testing.T) {
	var c lagSamples
	lag := Lag{Entries: 900, Bytes: 9 << 20, Age: behindAfter - time.Millisecond}
	for s := range 100 {
		c.record(time.Now().Add(time.Duration(s)*time.Second), lag)
	}
	if got := c.replicationStatus(lag); got != (ReplicationStatus{State: ReplicationCurrent, Lag: lag}) {
		t.Errorf("%+v", got)
	}
}

// TestStaleReplicationReport covers a node that has caught up since the leader's report.
func TestStaleReplicationReport(t *testing.T) {
	note := ReplicationReport{ID: "n2", State: ReplicationStuck, Newest: 100, Bytes: 5000, AgeMs: 60_000}
	if got, want := note.statusAt(40), (ReplicationStatus{State: ReplicationStuck, Lag: Lag{60, 5000, time.Minute}}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got, want := note.statusAt(100), (ReplicationStatus{State: ReplicationCurrent}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got := (ReplicationReport{}).statusAt(40); got.State != "" {
		t.Errorf("a leader of an older version says nothing, and it is told that it %s", got.State)
	}
}

// TestDescribeReplicationLag checks that a lagging node is unhealthy and that a stuck one gets advice.
func TestDescribeReplicationLag(t *testing.T) {
	stuck := ReplicationStatus{State: ReplicationStuck, Lag: Lag{70, 18 << 20, time.Minute}}
	for want, test := range map[string]struct {
		pace   ReplicationStatus
		answer Stats
	}{
		"catching up: 12 MiB behind, about 20s left": {
			ReplicationStatus{ReplicationCatchingUp, Lag{9, 12 << 20, time.Minute}, 12 << 20 / 20}, Stats{},
		},
		"catching up: 700 B behind": {ReplicationStatus{ReplicationCatchingUp, Lag{9, 700, time.Minute}, 0}, Stats{}},
		"replication is stuck 18 MiB behind: the log arrives too slowly; give the node a faster network link to the leader": {
			stuck, Stats{LastIndex: 30},
		},
		"replication is stuck 18 MiB behind: the node has all entries but is not applying them; give it more CPU": {
			stuck, Stats{LastIndex: 100},
		},
		"replication is stuck 18 MiB behind: a disk sync takes 800ms; move the data directory to a faster disk": {stuck,
			Stats{LastIndex: 30, Member: memberStats{DiskUsage: DiskUsage{SyncUs: 800_000}}}},
		"": {ReplicationStatus{State: ReplicationCurrent, Lag: Lag{900, 9 << 20, time.Second}}, Stats{}},
	} {
		n := NodeStatus{NodeHealth: NodeHealth{Replication: test.pace}}
		test.answer.Applied, test.answer.HasState, test.answer.Member.HasLeaderContact = 30, true, true
		n.setHealth(&test.answer, true, 100)
		if n.Reason != want || n.Healthy != (want == "") {
			t.Errorf("%q, healthy: %v; want %q", n.Reason, n.Healthy, want)
		}
	}
}

func TestFallingLagIsNeverStuck(t *testing.T) {
	for name, test := range map[string]struct {
		lagAt func(second uint64) Lag
		want  string
	}{
		"the leader knows the size of only the newest entries": {
			func(s uint64) Lag { return Lag{Entries: 50_000 - 100*s, Bytes: 1000 * s} }, ReplicationCatchingUp},
		"many small entries follow the large ones": {
			func(s uint64) Lag { return Lag{Entries: 100 * s, Bytes: 50<<20 - 1000*s} }, ReplicationCatchingUp},
		"it has begun to gain slowly": {
			func(s uint64) Lag { return Lag{Entries: 1000*min(s, 48) - (s - min(s, 48))} }, ReplicationCatchingUp},
		"each response makes up for too little": {
			func(s uint64) Lag { return Lag{Entries: 1000 + 10*s - 20*(s/4)} }, ReplicationStuck},
	} {
		var c lagSamples
		start := time.Now()
		for s := range uint64(61) {
			lag := test.lagAt(s)
			lag.Age = time.Minute
			c.record(start.Add(time.Duration(s)*time.Second), lag)
		}
		if got := c.replicationStatus(Lag{}).State; got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}
