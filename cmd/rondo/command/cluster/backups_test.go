package cluster

import (
	"testing"
	"time"
)

// TestBackupsHint checks that the hint gives the age of the last verified backup, and any problem.
func TestBackupsHint(t *testing.T) {
	now := time.Date(2026, 12, 23, 9, 0, 0, 0, time.UTC)
	node := func(id string, hoursAgo int, problem string) nodeStatus {
		n := nodeStatus{ID: id, Reachable: true}
		n.Backups = &backupStatus{EverySeconds: 6 * 3600, Problem: problem}
		if hoursAgo >= 0 {
			n.Backups.LastAt = now.Add(-time.Duration(hoursAgo) * time.Hour)
		}
		return n
	}
	without, dead := nodeStatus{ID: "n3", Reachable: true}, nodeStatus{ID: "n4"}
	withArchiveError := func(id string, interval int64) nodeStatus {
		n := nodeStatus{ID: id, Reachable: true}
		n.Backups = &backupStatus{EverySeconds: interval, LastAt: now, RetentionProblem: "no room"}
		return n
	}
	const stay = "Conversation retention is blocked while "
	for _, c := range []struct {
		want  string
		nodes []nodeStatus
	}{
		{"", []nodeStatus{without, dead}},
		{"Not every destination has a verified backup yet.", []nodeStatus{node("n1", -1, "")}},
		{"The last verified backup is 5 hours old.", []nodeStatus{node("n1", 30, ""), node("n2", 5, ""), dead}},
		{"WARNING: the last verified backup is 13 hours old, and one is due every 6 hours.\nBackups are failing on n1: /b: no space left", []nodeStatus{node("n1", 13, "/b: no space left")}},
		{"The last verified backup is 1 hour old.\nBackups are on hold on n1: run: rondo resume\nBackups are failing on n2: full",
			[]nodeStatus{node("n1", 1, "backups are on hold: run: rondo resume"), node("n2", 1, "full")}},
		{"The last verified backup is 1 hour old. No backups are taken while n3 is the leader: set backup.to on every node.", []nodeStatus{node("n1", 1, ""), without}},
		{stay + "n1 is the leader: no room\n" + stay + "n2 is the leader: no room", []nodeStatus{withArchiveError("n1", 0), withArchiveError("n2", 0)}},
		{"The last verified backup is a minute old. No backups are taken while n2 is the leader: set backup.to on every node.\n" + stay + "n1 is the leader: no room\n" + stay + "n2 is the leader: no room",
			[]nodeStatus{withArchiveError("n1", 3600), withArchiveError("n2", 0)}},
	} {
		if got := backupsHint(c.nodes, now); got != c.want {
			t.Errorf("said %q, want %q", got, c.want)
		}
	}
}
