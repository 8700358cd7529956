package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/store"
)

// NodeStatus is the status of one server.
type NodeStatus struct {
	ID        string
	HTTP      string
	Cluster   string
	Voter     bool
	Leader    bool
	Applied   uint64
	PID       int
	Version   string
	Reachable bool // it responded to this poll, directly or through another node

	NodeHealth
}

// A NodeHealth is a node's health, from its own report and this node's observations.
type NodeHealth struct {
	Healthy      bool
	Reason       string        // why it is unhealthy
	Lag          uint64        // entries behind the newest that any node knows
	LastContact  time.Duration // since its last leader contact; 0 for the leader
	Skew         time.Duration // how far its clock is ahead
	Replication  ReplicationStatus
	Zone, Region string
	RoundTrip    time.Duration // from the reporting node; 0 if unknown or the same node
	ReadReplica  bool          // never a voter
	CannotReach  []string      // the running nodes that it cannot reach
	DiskUsage
	ProcessInfo
}

// The values of ProcessInfo.ReasonCode. They are part of the API.
const (
	reasonOtherCluster          = "other_cluster"
	reasonRecoveryInProgress    = "recovery_in_progress"
	reasonRecoveryNeedsOperator = "recovery_needs_operator"
)

// A Check is one readiness check.
type Check struct {
	Name   string `cbor:"1,keyasint"`
	OK     bool   `cbor:"2,keyasint,omitempty"`
	Detail string `cbor:"3,keyasint,omitempty"`
}

const (
	// staleContact is how long a follower stays ready without leader contact.
	staleContact = 2 * time.Second

	// maxLag is how many committed entries a ready node may have left to apply.
	maxLag = 1000
)

// A statusReporter reports the health of this node and of the others.
type statusReporter struct {
	self        Identity
	clusterID   func() string
	replica     *replica
	leaderState *leaderState
	peers       *peerClient
	announcer   *announcer
	clocks      *clockMonitor
	space       *spaceMonitor
	fitness     *fitnessMonitor
	writePath   *writePathMonitor
	reverts     *revertMonitor

	membership *membershipStatus
	sources    statusCallbacks
}

// statusCallbacks holds callbacks through which other components contribute to the status.
type statusCallbacks struct {
	checks      []func() Check
	backups     atomic.Pointer[func() BackupStatus]
	shared      atomic.Pointer[map[string]string]
	notices     atomic.Pointer[[]string]
	problems    atomic.Pointer[[]NodeProblem]
	gossipKeys  atomic.Pointer[[]string]
	urlService  atomic.Uint32
	isURLTarget atomic.Bool
	stop        atomic.Pointer[stopIntent]
	replication func() []ReplicationReport
	tailGuard   *lostTailGuard
	waiting     atomic.Pointer[string] // why bootstrap last waited; nil if it never did

	duePromotions func() []string
	maxVoters     int
}

// SetBackupStatusSource sets the source of the backup status that this node reports. It may be called at
// any time.
func (g *Group) SetBackupStatusSource(note func() BackupStatus) {
	g.overview.sources.backups.Store(&note)
}

// SetSharedSettingFingerprints sets the fingerprints that this node reports of the settings that must be equal
// on all nodes. It may be called at any time, and the map must not be modified afterwards.
func (g *Group) SetSharedSettingFingerprints(byName map[string]string) {
	g.overview.sources.shared.Store(&byName)
}

// SetNotices sets further sentences for the operator in this node's status. The slice must not be modified afterwards.
func (g *Group) SetNotices(notices []string) { g.overview.sources.notices.Store(&notices) }

// A NodeProblem is something that an admin must fix on a node. It fails no check.
type NodeProblem struct {
	Code    string `cbor:"1,keyasint"`
	Detail  string `cbor:"2,keyasint"`
	SinceMs int64  `cbor:"3,keyasint"`
}

// SetProblems sets the problems in this node's status. The slice must not be modified afterwards.
func (g *Group) SetProblems(problems []NodeProblem) { g.overview.sources.problems.Store(&problems) }

// A URLService says how well a node can serve the public URL. A greater value is better.
type URLService uint32

// The values of URLService, which nodes exchange.
const (
	URLServiceUnknown URLService = iota // it is up to a proxy, or the release is older
	URLServiceNone
	URLServicePrivate // with the node's own certificate
	URLServicePublic
)

// SetOnlyURLTarget sets in this node's status whether the public URL's host name resolves to this machine alone.
func (g *Group) SetOnlyURLTarget(isOnly bool) { g.overview.sources.isURLTarget.Store(isOnly) }

// SetURLService sets the URLService in this node's status.
func (g *Group) SetURLService(service URLService) {
	g.overview.sources.urlService.Store(uint32(service))
}

// stats describes this node.
func (o *statusReporter) stats() Stats {
	last := o.replica.raft.LastIndex()
	return Stats{
		NodeID: string(o.self.ID), ClusterID: o.clusterID(),
		Version: o.self.Version, PID: o.self.PID,
		ClockMs: o.clocks.wall().UnixMilli(),
		Applied: o.replica.machine.applied.current(), LastIndex: last,
		HasState: last > 0, Leader: o.leaderState.isReady() && o.replica.isLeader(),
		Member: o.memberStats(),
	}
}

func (o *statusReporter) memberStats() memberStats {
	address, leader := o.replica.raft.LeaderWithID()
	more := memberStats{Incarnation: o.self.incarnation, FeatureLevel: o.self.Semantics, HasLeaderContact: leader != "",
		Leader: string(leader), LeaderAddress: string(address), Replication: o.sources.replication(),
		SkewMs:      time.Duration(o.clocks.skew.Load()).Milliseconds(),
		DiskUsage:   o.space.diskUsage(),
		ProcessInfo: ProcessInfo{StartedMs: o.replica.startedAt.UnixMilli(), LogEnd: logEndOf(o.replica.raft), OpenGossip: o.self.OpenGossip, DefaultHosts: o.self.DefaultHosts}}
	more.ReadReplica, more.TransferredTo = o.self.ReadReplica, o.fitness.transfer.last.recentTarget()
	more.VotersWithoutLeader = o.replica.votersWithoutLeader()
	more.TimeZoneData = o.self.TimeZoneData
	_, hasOwnRow := o.replica.machine.Latest().Nodes.Get(o.self.ID)
	more.IsUnannounced = !hasOwnRow
	syncs := o.space.disk.SyncLatency()
	more.LogSyncUs, more.SlowSyncs = syncs.Latest.Microseconds(), syncs.IsSlow
	more.Unreachable, more.CutFromLeader = o.peers.unreachableNodes(), string(o.writePath.unreachableLeader())
	more.MainLoopBlocked = o.fitness.mainLoop.blocked.Load()
	more.HandedOverFor = o.fitness.recentHandover().reason
	more.Notices = append(o.peers.rollbacks.notices(), o.fitness.notices()...)
	more.Notices = append(more.Notices, o.space.memory.notices()...)
	more.Notices = append(more.Notices, o.failBackNotices()...)
	more.Memory = o.space.memory.usage()
	if newest := o.replica.newestSnapshot.Load(); newest != nil {
		more.Snapshot = *newest
	}
	if mark := o.replica.purged.Load(); mark != nil {
		more.Purged = *mark
	}
	if notices := o.sources.notices.Load(); notices != nil {
		more.Notices = append(more.Notices, *notices...)
	}
	if problems := o.sources.problems.Load(); problems != nil {
		more.Problems = *problems
	}
	if keys := o.sources.gossipKeys.Load(); keys != nil {
		more.GossipKeys = *keys
	}
	more.URLService = URLService(o.sources.urlService.Load())
	more.IsOnlyURLTarget = o.sources.isURLTarget.Load()
	if intent := o.sources.stop.Load(); intent != nil {
		more.Stop = *intent
		more.Notices = append(more.Notices, intent.notices(string(o.self.ID))...)
	}
	if shared := o.sources.shared.Load(); shared != nil {
		more.SharedSettings = *shared
	}
	if note := o.sources.backups.Load(); note != nil {
		more.Backups = (*note)()
	}
	for _, check := range o.healthChecks() {
		if !check.OK {
			more.Failing = append(more.Failing, check)
		}
	}
	if last := o.replica.lastContact(); !last.IsZero() && !o.replica.isLeader() {
		more.ContactMs = time.Since(last).Milliseconds()
	}
	if no, isRemoved := errors.AsType[*MembershipError](o.membership.removalError()); isRemoved {
		more.RemovalReason, more.ReasonCode = no.Error(), no.reasonCode
	}
	if more.ReasonCode == reasonRecoveryNeedsOperator {
		more.RemovalReason += o.membership.replacement.meetings.describeWorkOfWinner()
	}
	more.PromotionDue = len(o.sources.duePromotions()) > 0
	if o.replica.machine.applied.featureLevel.Load() >= o.self.Semantics { // a rollback would not return the votes
		more.MaxVoters = o.sources.maxVoters
	}
	more.IsClone, more.Clones = o.membership.clones.cloneStatus()
	return more
}

// nodeStatuses implements Group.Nodes.
func (o *statusReporter) nodeStatuses(ctx context.Context) []NodeStatus {
	survey := o.surveyServers(ctx)
	servers, leader := survey.servers, survey.leader
	list, responses := make([]NodeStatus, len(servers)), make([]*Stats, len(servers))
	for i, s := range servers {
		list[i] = NodeStatus{ID: string(s.ID), Voter: s.Suffrage == raft.Voter, Leader: s.ID == leader}
		if s.Address != placeholderAddress(s.ID) {
			list[i].Cluster = string(s.Address)
		}
		stats := survey.statsOf(i)
		if stats == nil {
			survey.explainSilence(i, &list[i])
			o.reverts.explainStoppedPeer(&list[i])
			continue
		}
		cannotReach, failedLinks := survey.failedLinksFrom(i)
		list[i].CannotReach = cannotReach
		stats.Member.Failing = append(stats.Member.Failing, failedLinks...)
		list[i].DiskUsage = stats.Member.DiskUsage
		list[i].Applied, list[i].PID, list[i].Version, list[i].Reachable = stats.Applied, stats.PID, stats.Version, true
		responses[i] = stats
	}
	reportUnfinishedDemotions(responses)
	newest, replication := summarizeStats(responses)
	state := o.replica.machine.Latest()
	for i := range list {
		row, announced := state.Nodes.Announced(store.NodeID(list[i].ID))
		list[i].HTTP, list[i].Zone, list[i].Region = row.HTTP, row.Zone, row.Region
		list[i].RoundTrip, list[i].ReadReplica = o.peers.rtts.rtt(list[i].ID), placementOf(state.Nodes, list[i].ID, responses[i]).readReplica
		if responses[i] != nil {
			list[i].Replication = replication[list[i].ID].statusAt(responses[i].Applied)
		}
		list[i].setHealth(responses[i], announced, newest)
		if a := responses[i]; a != nil && !a.HasState && o.replica.raft.LastIndex() > foundersIndex && (announced || leader == "") {
			list[i].markDiskEmpty()
		}
	}
	if !slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == o.replica.self }) {
		list = append(list, o.nonMemberStatus())
	}
	return list
}

// nonMemberStatus returns the status of this node while Raft's configuration does not list it.
func (o *statusReporter) nonMemberStatus() NodeStatus {
	own := o.stats()
	n := NodeStatus{ID: own.NodeID, HTTP: o.self.HTTP, Cluster: o.self.Cluster, Applied: own.Applied, PID: own.PID, Version: own.Version, Reachable: true}
	n.DiskUsage, n.ProcessInfo = own.Member.DiskUsage, own.Member.ProcessInfo
	n.Reason = cmp.Or(own.Member.RemovalReason, "not a cluster member yet")
	if why := o.sources.waiting.Load(); why != nil && !own.HasState && own.Member.RemovalReason == "" {
		n.Reason += ": " + *why
	}
	return n
}

// markDiskEmpty records that a member's disk is empty, which the member itself may not know to be a
// problem. It gives no vote (gate.supports), so it does not count towards a quorum.
func (n *NodeStatus) markDiskEmpty() {
	if !slices.ContainsFunc(n.Failing, func(c Check) bool { return c.Name == membershipCheck }) {
		n.Failing = append(n.Failing, Check{membershipCheck, false, "its data directory is empty"})
	}
}

// summarizeStats returns the highest applied index of any node, and the leader's view of replication
// progress.
func summarizeStats(responses []*Stats) (newest uint64, replication map[string]ReplicationReport) {
	replication = map[string]ReplicationReport{}
	for _, a := range responses {
		if a == nil {
			continue
		}
		newest = max(newest, a.Applied)
		for _, n := range a.Member.Replication {
			replication[n.ID] = n
		}
		if a.Leader {
			replication[a.NodeID] = ReplicationReport{State: ReplicationCurrent}
		}
	}
	return newest, replication
}

// setHealth sets a node's health from its response a, which is nil if it did not respond.
func (n *NodeStatus) setHealth(a *Stats, announced bool, newest uint64) {
	if a != nil {
		n.Lag = newest - min(newest, a.Applied)
		n.LastContact = time.Duration(a.Member.ContactMs) * time.Millisecond
		n.Skew = time.Duration(a.Member.SkewMs) * time.Millisecond
		n.ProcessInfo = a.Member.ProcessInfo
	}
	doubt := slices.IndexFunc(n.Failing, func(c Check) bool { return c.Name == logCheck || c.Name == "checkpoint" })
	blocked := slices.IndexFunc(n.Failing, func(c Check) bool { return c.Name == commitCheck })
	switch {
	case a == nil:
		n.Reason = cmp.Or(n.Reason, "unreachable")
	case a.Member.RemovalReason != "":
		n.Reason = a.Member.RemovalReason
	case announced && !a.HasState:
		n.Reason = wipedNodeError(n.ID).detail
	case doubt >= 0:
		n.Reason = n.Failing[doubt].Detail
	case a.Member.MainLoopBlocked && blocked >= 0:
		n.Reason = n.Failing[blocked].Detail
	case !a.Member.HasLeaderContact:
		n.Reason = "no known leader"
	case n.Leader && !a.Leader:
		n.Reason = "elected as leader, but not accepting writes yet"
	case n.LastContact >= staleContact:
		n.Reason = fmt.Sprintf("no contact with the leader for %s", n.LastContact.Round(time.Millisecond))
	case n.Replication.State != "" && n.Replication.State != ReplicationCurrent:
		n.Reason = n.Replication.describeLag(a, newest)
	case n.Lag > maxLag:
		n.Reason = fmt.Sprintf("replication lag of %d entries", n.Lag)
	case blocked >= 0:
		n.Reason = n.Failing[blocked].Detail
	case n.Skew.Abs() > skewLimit:
		n.Reason = fmt.Sprintf("clock skew of %s: synchronise the clock (NTP)", n.Skew)
	}
	n.Healthy = n.Reason == ""
}

// healthChecks implements Group.Health.
func (o *statusReporter) healthChecks() []Check {
	list := []Check{
		o.membership.healthCheck(), o.checkLeaderKnown(), o.checkLeaderContact(), o.checkCaughtUp(), o.clocks.healthCheck(), o.space.healthCheck(), o.checkEventHistory(),
		o.keyLimitCheck(), o.clocks.timeCheck(), o.membership.clones.healthCheck(), o.gossipHealthCheck(), o.writePath.healthCheck(),
		o.space.memory.healthCheck(), o.space.intakeCheck(),
	}
	for _, check := range o.sources.checks {
		list = append(list, check())
	}
	return slices.Concat(list, o.sources.tailGuard.healthChecks(), o.reverts.healthChecks())
}

func (o *statusReporter) checkLeaderKnown() Check {
	_, leader := o.replica.raft.LeaderWithID()
	if leader == "" {
		return Check{"leader", false, errNoLeader.Error() + o.membership.missingVoters.hint()}
	}
	return Check{"leader", true, "leader is " + string(leader)}
}

func (o *statusReporter) checkLeaderContact() Check {
	switch last := o.replica.lastContact(); {
	case o.replica.isLeader() && o.leaderState.isReady():
		return Check{"contact", true, "this node is the leader"}
	case o.replica.isLeader():
		return Check{"contact", false, errNotReady.Error()}
	case last.IsZero():
		return Check{"contact", false, "has not heard from a leader yet"}
	default:
		since := time.Since(last).Round(time.Millisecond)
		return Check{"contact", since < staleContact, fmt.Sprintf("heard from the leader %s ago", since)}
	}
}

// checkEventHistory never fails. Its detail warns when the event history is shorter than the one day
// that clients may rely on.
func (o *statusReporter) checkEventHistory() Check {
	s := o.replica.machine.Latest()
	c := Check{"records", true, fmt.Sprintf("%d KiB", s.Records.Bytes()>>10)}
	if s.Deleted.HasAny() && !s.Records.OldestRecordID().IsZero() {
		c.Detail += ", from " + s.Records.OldestRecordID().String() + " onwards"
	}
	if s.Deleted.Early > 0 {
		c.Detail += fmt.Sprintf("; %d KiB were deleted before they were a day old: the write rate exceeds the size limit of the event history",
			s.Deleted.Early*store.SegmentBytes>>10)
	}
	return c
}

func (o *statusReporter) checkCaughtUp() Check {
	commit, applied := o.replica.raft.CommitIndex(), o.replica.machine.applied.current()
	c := Check{"applied", commit <= applied+maxLag, fmt.Sprintf("applied %d of %d entries", applied, commit)}
	if !o.announcer.caughtUp.Load() {
		c.OK = false
		c.Detail += "; has not caught up with the leader yet"
	}
	return c
}
