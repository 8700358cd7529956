package cluster

import (
	"fmt"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
)

// A backupStatus is a node's backup status. It is absent if the node neither takes nor needs
// backups.
type backupStatus struct {
	EverySeconds     int64     `json:"every_seconds"` // 0: backups are disabled
	LastAt           time.Time `json:"last_at"`
	Problem          string
	RetentionProblem string `json:"retention_problem"`
}

// backupLateFactor is the number of backup intervals after which a backup is overdue.
const backupLateFactor = 2

// backupsHint reports the age of the last verified backup and any problems with backups or
// conversation archiving. It returns "" if neither is configured. A backup directory may be
// local to one node, so the newest backup that any node reports counts.
func backupsHint(nodes []nodeStatus, now time.Time) string {
	var newest time.Time
	var interval time.Duration
	var without, held, problems, retentionProblems []string
	for _, n := range nodes {
		b := n.Backups
		if b != nil && b.RetentionProblem != "" {
			retentionProblems = append(retentionProblems, "\nConversation retention is blocked while "+n.ID+" is the leader: "+b.RetentionProblem)
		}
		switch {
		case b == nil && n.Reachable, b != nil && b.EverySeconds == 0:
			without = append(without, n.ID)
		case b == nil:
		default:
			interval = max(interval, time.Duration(b.EverySeconds)*time.Second)
			if b.LastAt.After(newest) {
				newest = b.LastAt
			}
			if why, onHold := strings.CutPrefix(b.Problem, backup.ErrPaused.Error()+": "); onHold {
				held = append(held, n.ID+": "+why)
			} else if b.Problem != "" {
				problems = append(problems, n.ID+": "+b.Problem)
			}
		}
	}
	if interval == 0 {
		return strings.TrimPrefix(strings.Join(retentionProblems, ""), "\n")
	}
	message := "Not every destination has a verified backup yet."
	if age := now.Sub(newest); !newest.IsZero() {
		message = "The last verified backup is " + formatAge(age) + " old."
		if age > backupLateFactor*interval {
			message = "WARNING: the last verified backup is " + formatAge(age) + " old, and one is due every " + formatAge(interval) + "."
		}
	}
	if len(without) > 0 {
		message += " No backups are taken while " + strings.Join(without, " or ") + " is the leader: set backup.to on every node."
	}
	if len(held) > 0 {
		message += "\nBackups are on hold on " + strings.Join(held, "\n")
	}
	if len(problems) > 0 {
		message += "\nBackups are failing on " + strings.Join(problems, "\n")
	}
	return message + strings.Join(retentionProblems, "")
}

// formatAge formats a duration in days, hours or minutes.
func formatAge(d time.Duration) string {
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
