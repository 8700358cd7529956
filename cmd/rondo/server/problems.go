package server

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/openid"
)

// Each node finds its own problems and puts them in its status. The list of problems reads them there.
//
// Invariant: a problem fails no health check, so it changes neither readiness nor rondo cluster status --check.

const anonymousRequestRetention = 24 * time.Hour

// A problemFinder finds the problems of this node. Only one goroutine may call report.
type problemFinder struct {
	group    *cluster.Group
	config   *reloader
	floating *floatingAddress
	issuer   *openid.Provider // nil without single sign-on
	removals *removal.Monitor
	dns      dnsWatcher
	disk     diskWatcher

	anonymousRequestMs atomic.Int64 // time of the latest anonymous request through a proxy
	reported           []cluster.NodeProblem
}

func (f *problemFinder) recordAnonymousRequest() { f.anonymousRequestMs.Store(time.Now().UnixMilli()) }

// report updates the node's status, and logs each new problem.
func (f *problemFinder) report(now time.Time) {
	v := f.group.Latest()
	statuses, _ := f.config.backups.scheduler.Statuses()
	problems := slices.DeleteFunc([]cluster.NodeProblem{
		{Code: "anonymous_proxy_requests", Detail: f.describeAnonymousRequests(v, now)},
		{Code: "removals_undecided", Detail: f.removals.DescribeOpenQuestion()},
		{Code: "client_secret_rejected", Detail: f.describeRejectedClient()},
		{Code: "certificate_not_renewing", Detail: f.describeCertificates(v, now)},
		{Code: "client_certificate_expiring", Detail: f.config.certificates.clients.describeExpiring(now)},
		{Code: "reload_rejected", Detail: f.describeRejectedReload()},
		f.findBackupProblem(v),
		{Code: "backups_not_deleted", Detail: describeFailedDeletion(statuses)},
		{Code: "floating_address_failing", Detail: f.floating.describeProblem()},
		{Code: "disk_filling", Detail: f.describeDisk(now)},
	}, func(p cluster.NodeProblem) bool { return p.Detail == "" })
	for i := range problems {
		p := &problems[i]
		p.Detail = "On " + f.config.initial.NodeID + ", " + strings.ReplaceAll(p.Detail, "\n", "; ")
		if at := slices.IndexFunc(f.reported, func(old cluster.NodeProblem) bool { return old.Code == p.Code }); at >= 0 {
			p.SinceMs = f.reported[at].SinceMs
			continue
		}
		p.SinceMs = now.UnixMilli()
		f.config.logger.Warn("this node needs attention", "code", p.Code, "detail", p.Detail)
	}
	f.reported = problems
	f.group.SetProblems(problems)
}

func (f *problemFinder) describeAnonymousRequests(v *store.State, now time.Time) string {
	if v.Settings.AccessControlOn || now.Sub(time.UnixMilli(f.anonymousRequestMs.Load())) > anonymousRequestRetention {
		return ""
	}
	return "requests arrive through a proxy while access control is off, so every visitor can read and change all data. " +
		"To require sign-in, run rondo access start."
}

func (f *problemFinder) describeRejectedClient() string {
	if f.issuer != nil && f.issuer.ReadClientSecret != nil {
		if _, err := f.issuer.ReadClientSecret(); err != nil {
			return fmt.Sprintf("single sign-on fails, because oidc.client_secret_file cannot be used: %v.", err)
		}
	}
	if !f.issuer.IsClientRejected() {
		return ""
	}
	return "single sign-on fails, because the issuer rejects the client secret (invalid_client). It has probably expired. " +
		"Create a new one at the issuer, and put it in oidc.client_secret_file on every node, which needs no restart. " +
		"If the secret is right, check oidc.client_id."
}

func (f *problemFinder) describeCertificates(v *store.State, now time.Time) string {
	certificates := f.config.certificates
	faults := certificates.public.listFaults(v, now)
	faults = append(faults, certificates.expiryWarnings(tlsfiles.WarningPeriod, now)...)
	if len(faults) == 0 {
		return ""
	}
	return strings.Join(faults, "; ") + ". See /manual/one-server#problems."
}

func (f *problemFinder) describeRejectedReload() string {
	rejection := f.config.rejection.Load()
	if rejection == nil {
		return ""
	}
	return fmt.Sprintf("the configuration reload was rejected, and the next start will fail (%v). Correct the file, and reload.", *rejection)
}

func (f *problemFinder) findBackupProblem(v *store.State) cluster.NodeProblem {
	if v.Settings.Outgoing.RestoredMs != 0 { // backups are on hold, and this may be a rehearsal
		return cluster.NodeProblem{}
	}
	isLeader := f.group.RaftMetrics().IsLeader
	if detail := describeMissingBackups(f.config.current.Load(), v.Settings.Egress.Leader.BackupTo); isLeader && detail != "" {
		return cluster.NodeProblem{Code: "backups_lost", Detail: detail}
	}
	statuses, interval := f.config.backups.scheduler.Statuses()
	return findDestinationProblem(statuses, interval, isLeader, f.group.ClusterTime())
}

// describeMissingBackups returns "" unless a node lacks backup.to by mistake: its cluster had backups, or it was set up by rondo init
// or rondo join, which is what gives it the CA's key.
func describeMissingBackups(c *Config, former []string) string {
	const advice = ". Set backup.to, or set it to [] if you want no backups, and reload."
	switch {
	case c.Backup.To != nil:
		return ""
	case len(former) > 0:
		return "no backups are taken, although this cluster was backed up to " + strings.Join(former, ", ") + advice
	case c.Cluster.CAKey != "":
		return "no backups are taken" + advice
	}
	return ""
}

// findDestinationProblem judges age only on the leader, because a directory may be local to each node.
func findDestinationProblem(statuses []backup.DestinationStatus, interval time.Duration, isLeader bool, now time.Time) cluster.NodeProblem {
	for _, s := range statuses {
		if failure := cmp.Or(s.Problem, s.RemovalListProblem); failure != "" {
			return cluster.NodeProblem{Code: "backups_failing", Detail: "backups are failing: " + failure}
		}
		if isLeader && !s.Newest.Time.IsZero() && s.IsOverdue(interval, now) {
			detail := fmt.Sprintf("a backup is overdue: the last one in %s is from %s UTC. To see why, run: rondo backup create",
				s.Destination, s.Newest.Time.UTC().Format(time.DateTime))
			return cluster.NodeProblem{Code: "backups_overdue", Detail: detail}
		}
	}
	return cluster.NodeProblem{}
}

func describeFailedDeletion(statuses []backup.DestinationStatus) string {
	for _, s := range statuses {
		if s.DeletionProblem != "" {
			return s.DeletionProblem + ". Allow deletions there (/manual/backup-and-restore#schedule-and-retention)."
		}
	}
	return ""
}

// listNotices returns the risks that an operator may have chosen, and that are therefore no problems.
func (f *problemFinder) listNotices(v *store.State) (notices []string) {
	statuses, _ := f.config.backups.scheduler.Statuses()
	for _, s := range statuses {
		if s.SharesDataDisk {
			notices = append(notices, fmt.Sprintf("On %s, the backups in %s are on the same disk as the data. "+
				"Copy them and the encryption key to another machine (/manual/one-server#backups).", f.config.initial.NodeID, s.Destination))
		}
	}
	wantsNotifications := v.Settings.Public.URL != "" && f.config.current.Load().Problems.NotifyAfterSeconds > 0
	if wantsNotifications && !httpapi.HasNotifier(v) {
		notices = append(notices, "Nobody is notified of the server's problems. That needs an smtp or slack connector, "+
			"and an admin with an email address (/manual/one-server#problems).")
	}
	dns := f.dns.listNotices(len(f.group.OtherNodes()) > 0)
	return slices.Concat(notices, f.config.certificates.public.listNotices(), dns, f.floating.listNotices())
}
