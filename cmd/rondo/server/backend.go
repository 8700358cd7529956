package server

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

// backend adapts the node to httpapi.Cluster. Errors of package cluster already implement
// httpapi.Unavailable.
type backend struct {
	group        *cluster.Group
	certificates portCertificates
	hostWarnings *machineWarnings // nil: the host was not checked
	draining     atomic.Bool
	removals     *removal.Enforcer
	floating     *floatingAddress

	removalMonitor *removal.Monitor
}

var (
	_ httpapi.Cluster     = (*backend)(nil)
	_ httpapi.Unavailable = (*cluster.Error)(nil)
)

// Propose implements httpapi.Proposer.
func (b *backend) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	return b.group.Propose(withRequestPriority(ctx), it)
}

// ProposeInOrder implements httpapi.Proposer.
func (b *backend) ProposeInOrder(ctx context.Context, items []fsm.Item, onResult func(store.Outcome, uint64, error)) {
	b.group.ProposeInOrder(withRequestPriority(ctx), items, onResult)
}

// Read implements httpapi.Cluster.
func (b *backend) Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error) {
	index := minIndex
	if !stale {
		fence, err := b.group.Fence(withRequestPriority(ctx))
		if err != nil {
			return nil, err
		}
		index = max(index, fence)
	}
	if err := b.group.WaitApplied(ctx, index); err != nil {
		return nil, err
	}
	if stale && !b.group.CaughtUp() {
		return nil, notReadyError{}
	}
	return b.group.Latest(), nil
}

// withRequestPriority copies the request's operator priority, client and request id into the context, so that
// the cluster queues and logs the request as the API does.
func withRequestPriority(ctx context.Context) context.Context {
	ctx = cluster.WithClient(ctx, httpapi.ClientIDOf(ctx))
	if mark := httpapi.RequestMarkOf(ctx); mark != (httpapi.Mark{}) {
		ctx = cluster.WithRequestTrace(ctx, cluster.RequestTrace(mark))
	}
	if httpapi.IsOperatorRequest(ctx) {
		return cluster.WithOperator(ctx)
	}
	return ctx
}

// Upgrade implements httpapi.Cluster.
func (b *backend) Upgrade() httpapi.Upgrade {
	u := b.group.Upgrade()
	return httpapi.NewUpgradeStatus(u.Next == u.FeatureLevel && u.Behind == "", u.FeatureLevel, u.Behind, u.ClosesMs)
}

// ExplainUnfinishedUpgrade lets a dry run reject a write in the words of the real one.
func (b *backend) ExplainUnfinishedUpgrade() string { return b.group.ExplainUnfinishedUpgrade() }

// Applied implements httpapi.Cluster.
func (b *backend) Applied() uint64 { return b.group.AppliedIndex() }

// Await implements httpapi.Cluster.
func (b *backend) Await(ctx context.Context, index uint64) error {
	return b.group.WaitApplied(ctx, index)
}

// Age implements httpapi.Cluster.
func (b *backend) Age() time.Duration { return b.group.Staleness() }

// notReadyError rejects a stale read on a node that has not caught up since it started. Such a read
// could go back in time, and an empty response would look like an empty cluster.
type notReadyError struct{}

func (notReadyError) Error() string {
	return "this node is starting and has not caught up with the cluster yet"
}
func (notReadyError) Code() string              { return cluster.CodeNotReady }
func (notReadyError) Outcome() string           { return cluster.Rejected }
func (notReadyError) RetryAfter() time.Duration { return time.Second }

// View implements httpapi.Cluster. Index 0 returns the node's latest state, because on an idle
// node the cached view may be hours old.
func (b *backend) View(index uint64) *store.State {
	if index == 0 {
		return b.group.Latest()
	}
	return b.group.View(index)
}

// Borrow implements httpapi.Cluster.
func (b *backend) Borrow(index uint64) (*store.State, func()) { return b.group.Borrow(index) }

// Copy implements httpapi.Cluster.
func (b *backend) Copy() *store.State { return b.group.CloneState() }

// Changed implements httpapi.Cluster.
func (b *backend) Changed() <-chan struct{} { return b.group.Changed() }

// Nodes implements httpapi.Cluster.
func (b *backend) Nodes(ctx context.Context) ([]httpapi.NodeStatus, error) {
	var list []httpapi.NodeStatus
	for _, n := range addSoleServerProblem(b.group.Nodes(ctx), b.group.Latest().Has(feature.PublicSite)) {
		role := "nonvoter"
		if n.Voter {
			role = "voter"
		}
		list = append(list, httpapi.NodeStatus{
			ID: n.ID, HTTP: n.HTTP, Cluster: n.Cluster, Role: role, Leader: n.Leader,
			AppliedIndex: n.Applied, PID: n.PID, Version: n.Version, Reachable: n.Reachable,
			NodeCondition: httpapi.NodeCondition{
				Healthy: n.Healthy, Reason: n.Reason, LagEntries: n.Lag, LastContactMs: n.LastContact.Milliseconds(),
				ClockSkewMs:  n.Skew.Milliseconds(),
				ReasonCode:   n.ReasonCode,
				PromotionDue: n.PromotionDue,
				CannotReach:  n.CannotReach,
				NodeLocation: httpapi.NodeLocation{Zone: n.Zone, Region: n.Region, RoundTripUs: n.RoundTrip.Microseconds(), ReadReplica: n.ReadReplica},
				NodePace:     replicationPace(n),
				DiskRoom:     httpapi.DiskRoom{Full: n.DiskFull, Free: n.DiskFree, Total: n.DiskTotal, SyncUs: n.SyncUs},
				NodeProcess: httpapi.NewNodeProcess(n.StartedMs,
					httpapi.NewSnapshotNote(n.Snapshot.AtMs, n.Snapshot.Index, n.Snapshot.Bytes), failingChecks(n.Failing)).
					WithBackups(n.Backups.EverySeconds, n.Backups.AtMs, n.Backups.Problem, n.Backups.RetentionBlocked),
			},
		})
		list[len(list)-1].OpenGossip, list[len(list)-1].SharedSettings = n.OpenGossip, n.SharedSettings
		list[len(list)-1].Notices = n.Notices
		list[len(list)-1].IsOnlyURLTarget = n.IsOnlyURLTarget
		for _, problem := range n.Problems {
			list[len(list)-1].AddProblem(problem.Code, problem.Detail, problem.SinceMs)
		}
		list[len(list)-1].Memory = viewMemory(n.Memory)
		list[len(list)-1].Purged = httpapi.NewPurgeNote(n.Purged.Index, n.Purged.AtMs)
		list[len(list)-1].TimeZoneData = n.TimeZoneData
		list[len(list)-1].AnyHost = n.DefaultHosts && httpapi.AcceptsAnyHost(b.group.Latest())
	}
	return list, nil
}

func replicationPace(n cluster.NodeStatus) httpapi.NodePace {
	pace := httpapi.NodePace{
		LagBytes: n.Replication.Lag.Bytes, LagMs: n.Replication.Lag.Age.Milliseconds(),
		BytesPerSecond: n.Replication.PerSecond, CaughtUpInMs: n.Replication.TimeToCatchUp().Milliseconds(),
	}
	if n.Replication.State != "" {
		pace.Pace = &n.Replication.State
	}
	return pace
}

func failingChecks(checks []cluster.Check) []httpapi.NodeCheck {
	list := []httpapi.NodeCheck{}
	for _, c := range checks {
		list = append(list, httpapi.NodeCheck{Name: c.Name, Detail: c.Detail})
	}
	return list
}

// Health implements httpapi.Cluster.
func (b *backend) Health() []httpapi.Check {
	var list []httpapi.Check
	for _, c := range b.group.Health() {
		list = append(list, httpapi.Check{Name: c.Name, OK: c.OK, Detail: c.Detail, FailsProbes: probesFailedBy(c)})
	}
	draining := httpapi.Check{Name: "draining", OK: !b.draining.Load(), Detail: "not shutting down", FailsProbes: httpapi.AllProbes}
	if !draining.OK {
		draining.Detail = "this node is shutting down"
	}
	security := httpapi.Check{Name: "security", OK: true, Detail: b.certificates.securitySummary(time.Now(), b.group.Latest().Settings.AccessControlOn)}
	list = append(list, draining, security)
	list = append(list, b.checkRemovals()...)
	if message := b.hostWarnings.summary(); message != "" {
		list = append(list, httpapi.Check{Name: "machine", OK: true, Detail: message})
	}
	return list
}

func (b *backend) isReady() bool {
	return !slices.ContainsFunc(b.Health(), httpapi.Check.FailsReadiness)
}

// URLTolerance returns how many node failures the public URL survives, if this node has the floating address.
func (b *backend) URLTolerance() (failures int, isKnown bool) {
	return b.floating.countToleratedFailures()
}

// CheckPromotion is the check that only /servez runs.
func (b *backend) CheckPromotion(ctx context.Context) httpapi.Check {
	c := b.group.CheckPromotion(ctx)
	return httpapi.Check{Name: c.Name, OK: c.OK, Detail: c.Detail}
}

// probesFailedBy returns the probes that a check fails. A state that differs from the other nodes' must
// not be served even as stale.
func probesFailedBy(c cluster.Check) httpapi.Probes {
	switch {
	case c.IsAdvisory():
		return httpapi.NoProbe
	case c.Name == "membership", c.Name == "checkpoint":
		return httpapi.AllProbes
	}
	return httpapi.Readiness
}

// Alive implements httpapi.Cluster.
func (b *backend) Alive() error {
	if b.group == nil {
		return errors.New("the node has not started")
	}
	return nil
}
