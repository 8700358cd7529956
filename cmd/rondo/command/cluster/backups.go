package cluster

import (
	"fmt"
	"strings"
	"time"
)

// A backupNote is a node's backup status. It is absent if the node neither takes nor needs
// backups, or runs an older release.
type backupNote struct {
	EverySeconds int64     `json:"every_seconds"` // 0: backups are disabled
	LastAt       time.Time `json:"last_at"`
	Problem      string
	Unkept       string `json:"retention_problem"`
}

// lateAfter is the number of backup intervals after which a backup is overdue.
const lateAfter = 2

// backupsSay reports the age of the last verified backup and any problems with backups or
// conversation archiving. It returns "" if neither is configured. A backup directory may be
// local to one node, so the newest backup that any node reports counts.
func backupsSay(nodes []nodeStatus, now time.Time) string {
	var newest time.Time
	var every time.Duration
	var without, problems, unkept []string
	for _, n := range nodes {
		b := n.Backups
		if b != nil && b.Unkept != "" {
			unkept = append(unkept, "\nConversation retention is blocked while "+n.ID+" is the leader: "+b.Unkept)
		}
		switch {
		case b == nil && n.Reachable, b != nil && b.EverySeconds == 0:
			without = append(without, n.ID)
		case b == nil:
		default:
			every = max(every, time.Duration(b.EverySeconds)*time.Second)
			if b.LastAt.After(newest) {
				newest = b.LastAt
			}
			if b.Problem != "" {
				problems = append(problems, n.ID+": "+b.Problem)
			}
		}
	}
	if every == 0 {
		return strings.TrimPrefix(strings.Join(unkept, ""), "\n")
	}
	says := "Not every destination has a verified backup yet."
	if age := now.Sub(newest); !newest.IsZero() {
		says = "The last verified backup is " + ageText(age) + " old."
		if age > lateAfter*every {
			says = "WARNING: the last verified backup is " + ageText(age) + " old, and one is due every " + ageText(every) + "."
		}
	}
	if len(without) > 0 {
		says += " No backups are taken while " + strings.Join(without, " or ") + " is the leader: set backup.to on every node."
	}
	if len(problems) > 0 {
		says += "\nBackups are failing on " + strings.Join(problems, "\n")
	}
	return says + strings.Join(unkept, "")
}

// ageText formats a duration in days, hours or minutes.
func ageText(d time.Duration) string {
	const day, days = 24 * time.Hour, 3
	switch {
	case d >= days*day:
		return fmt.Sprintf("%d days", d/day)
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	case d >= time.Hour:
		return "1 hour"
	case d >= 2*time.Minute:
		return fmt.Sprintf("%d minutes", d/time.Minute)
	}
	return "a minute"
}
