package server

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/httpapi/auth/audit"
)

// AuditConfig sets the retention of the audit log, which is always enabled.
type AuditConfig struct {
	KeepDays   int    `toml:"keep_days"`   // 0: keep indefinitely
	ArchiveDir string `toml:"archive_dir"` // see audit.Retention
}

// maxAuditDays is a hundred years.
const maxAuditDays = 36_500

// auditDir returns the directory of the audit log.
func auditDir(dataDir string) string { return filepath.Join(dataDir, "audit") }

func (a AuditConfig) check(dataDir string) (errs []error) {
	if a.KeepDays < 0 || a.KeepDays > maxAuditDays {
		errs = append(errs, fmt.Errorf("audit.keep_days is %d: use 1 to %d, or 0 to keep files indefinitely", a.KeepDays, maxAuditDays))
	}
	switch own := auditDir(dataDir) + "/"; {
	case a.ArchiveDir == "":
	case !filepath.IsAbs(a.ArchiveDir):
		errs = append(errs, fmt.Errorf("audit.archive_dir is %q: use an absolute path, such as /var/archive/rondo", a.ArchiveDir))
	case strings.HasPrefix(filepath.Clean(a.ArchiveDir)+"/", own):
		errs = append(errs, fmt.Errorf("audit.archive_dir is %q, which is inside the audit log directory: use another directory", a.ArchiveDir))
	}
	return errs
}

// openAudit opens the audit log. On a nearly full disk it stops writing, to leave the remaining
// space to the Raft log, without which the node must stop.
func openAudit(reload *reloader, group *cluster.Group, registry *prometheus.Registry, logger hclog.Logger) (*audit.Log, error) {
	log, err := audit.Open(audit.Options{
		Dir: auditDir(reload.initial.DataDir), Node: reload.initial.NodeID, Logger: logger, Registry: registry,
		HasDiskSpace: func() bool { return !group.IsLogSpaceLow() },
		Retention: func() audit.RetentionPolicy {
			now := reload.current.Load().Audit
			if !group.IsClockTrusted() {
				now.KeepDays = 0 // a wrong clock must not expire the log
			}
			return audit.RetentionPolicy{Days: now.KeepDays, ArchiveDir: now.ArchiveDir}
		},
	})
	if err != nil {
		return nil, fmt.Errorf("open the audit log: %w", err)
	}
	return log, nil
}
