package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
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
	Reachable bool // it responded to this poll

	Condition
}

// A Condition is a node's health, from its own report and this node's observations.
type Condition struct {
	Healthy      bool
	Reason       string        // why it is unhealthy
	Lag          uint64        // entries behind the newest that any node knows
	LastContact  time.Duration // since its last leader contact; 0 for the leader
	Skew         time.Duration // how far its clock is ahead
	Pace         Pace
	Zone, Region string
	RoundTrip    time.Duration // from the reporting node; 0 if unknown or the same node
	ReadReplica  bool          // never a voter
	DiskRoom
	ProcessNote
}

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

// An overview reports the health of this node and of the others.
type overview struct {
	self        Identity
	cluster     func() string
	replica     *replica
	leaderState *leaderState
	peers       *peerClient
	arrival     *arrival
	clocks      *clockWatch
	space       *spaceWatch

	standing *standing
	notes    partNotes
}

// partNotes holds callbacks through which other components contribute to the status.
type partNotes struct {
	checks  []func() Check
	backups atomic.Pointer[func() BackupNote]
	shared  atomic.Pointer[map[string]string]
	paces   func() []PaceNote
	doubt   *doubtfulTail
	waiting atomic.Pointer[string] // why bootstrap last waited; nil if it never did
}

// ShowBackups sets the source of the backup status that this node reports. It may be called at
// any time.
func ShowBackups(g *Group, note func() BackupNote) { g.overview.notes.backups.Store(&note) }

// ShowSharedSettings sets the fingerprints that this node reports of the settings that must be equal
// on all nodes. It may be called at any time, and the map must not be modified afterwards.
func ShowSharedSettings(g *Group, byName map[string]string) { g.overview.notes.shared.Store(&byName) }

// stats describes this node.
func (o *overview) stats() Stats {
	last := o.replica.raft.LastIndex()
	return Stats{
		NodeID: string(o.self.ID), ClusterID: o.cluster(),
		Version: o.self.Version, PID: o.self.PID,
		ClockMs: o.clocks.wall().UnixMilli(),
		Applied: o.replica.machine.applied.now(), LastIndex: last,
		HasState: last > 0, Leader: o.leaderState.ready() && o.replica.leads(),
		More: o.moreStats(),
	}
}

func (o *overview) moreStats() moreStats {
	address, leader := o.replica.raft.LeaderWithID()
	more := moreStats{Life: o.self.life, Semantics: o.self.Semantics, HearsLeader: leader != "",
		Leader: string(leader), LeaderAddress: string(address), Paces: o.notes.paces(),
		SkewMs:      time.Duration(o.clocks.skew.Load()).Milliseconds(),
		DiskRoom:    o.space.room(),
		ProcessNote: ProcessNote{StartedMs: o.replica.began.UnixMilli(), LogEnd: logEndOf(o.replica.raft), OpenGossip: o.self.OpenGossip, DefaultHosts: o.self.DefaultHosts}}
	more.ReadReplica, more.GaveTo = o.self.ReadReplica, o.space.handover.given.lately()
	if newest := o.replica.newest.Load(); newest != nil {
		more.Snapshot = *newest
	}
	if mark := o.replica.purged.Load(); mark != nil {
		more.Purged = *mark
	}
	if shared := o.notes.shared.Load(); shared != nil {
		more.SharedSettings = *shared
	}
	if note := o.notes.backups.Load(); note != nil {
		more.Backups = (*note)()
	}
	for _, check := range o.health() {
		if !check.OK {
			more.Failing = append(more.Failing, check)
		}
	}
	if last := o.replica.lastContact(); !last.IsZero() && !o.replica.leads() {
		more.ContactMs = time.Since(last).Milliseconds()
	}
	if err := o.standing.reason(); err != nil {
		more.Standing = err.Error()
	}
	more.Copy, more.Copies = o.standing.copies.note()
	return more
}

// nodes implements Group.Nodes.
func (o *overview) nodes(ctx context.Context) []NodeStatus {
	servers := o.replica.servers()
	_, leader := o.replica.raft.LeaderWithID()
	list, answers := make([]NodeStatus, len(servers)), make([]*Stats, len(servers))
	var asking sync.WaitGroup
	for i, s := range servers {
		list[i] = NodeStatus{ID: string(s.ID), Voter: s.Suffrage == raft.Voter, Leader: s.ID == leader}
		if s.Address != nowhere(s.ID) {
			list[i].Cluster = string(s.Address)
		}
		asking.Go(func() {
			stats, err := o.stats(), error(nil)
			if s.ID != o.replica.self {
				stats, err = o.peers.stats(ctx, s.ID)
			}
			switch {
			case errors.Is(err, wire.ErrOtherNode):
				list[i].Reason = "another node responds at its address"
			case errors.Is(err, wire.ErrOtherCluster):
				list[i].Reason = "a node of another cluster responds at its address"
			}
			if err == nil {
				list[i].DiskRoom = stats.More.DiskRoom
				list[i].Applied, list[i].PID, list[i].Version, list[i].Reachable = stats.Applied, stats.PID, stats.Version, true
				answers[i] = &stats
			}
		})
	}
	asking.Wait()
	newest, paces := heard(answers)
	state := o.replica.machine.Latest()
	for i := range list {
		row, announced := state.Nodes.Known(store.NodeID(list[i].ID))
		list[i].HTTP, list[i].Zone, list[i].Region = row.HTTP, row.Zone, row.Region
		list[i].RoundTrip, list[i].ReadReplica = o.peers.distances.of(list[i].ID), placementOf(state.Nodes, list[i].ID, answers[i]).readReplica
		if answers[i] != nil {
			list[i].Pace = paces[list[i].ID].since(answers[i].Applied)
		}
		list[i].judge(answers[i], announced, newest)
		if a := answers[i]; a != nil && !a.HasState && o.replica.raft.LastIndex() > foundersIndex && (announced || leader == "") {
			list[i].cannotVote()
		}
	}
	if !slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == o.replica.self }) {
		list = append(list, o.outsider())
	}
	return list
}

// outsider returns the status of this node while Raft's configuration does not list it.
func (o *overview) outsider() NodeStatus {
	own := o.stats()
	n := NodeStatus{ID: own.NodeID, HTTP: o.self.HTTP, Cluster: o.self.Cluster, Applied: own.Applied, PID: own.PID, Version: own.Version, Reachable: true}
	n.DiskRoom, n.ProcessNote = own.More.DiskRoom, own.More.ProcessNote
	n.Reason = cmp.Or(own.More.Standing, "not a cluster member yet")
	if why := o.notes.waiting.Load(); why != nil && !own.HasState && own.More.Standing == "" {
		n.Reason += ": " + *why
	}
	return n
}

// cannotVote records that a member's disk is empty, which the member itself may not know to be a
// problem. It gives no vote (gate.supports), so it does not count towards a quorum.
func (n *NodeStatus) cannotVote() {
	if !slices.ContainsFunc(n.Failing, func(c Check) bool { return c.Name == membershipCheck }) {
		n.Failing = append(n.Failing, Check{membershipCheck, false, "its data directory is empty"})
	}
}

// heard returns the highest applied index of any node, and the leader's view of replication
// progress.
func heard(answers []*Stats) (newest uint64, paces map[string]PaceNote) {
	paces = map[string]PaceNote{}
	for _, a := range answers {
		if a == nil {
			continue
		}
		newest = max(newest, a.Applied)
		for _, n := range a.More.Paces {
			paces[n.ID] = n
		}
		if a.Leader {
			paces[a.NodeID] = PaceNote{Does: KeepsUp}
		}
	}
	return newest, paces
}

// judge sets a node's health from its response a, which is nil if it did not respond.
func (n *NodeStatus) judge(a *Stats, announced bool, newest uint64) {
	if a != nil {
		n.Lag = newest - min(newest, a.Applied)
		n.LastContact = time.Duration(a.More.ContactMs) * time.Millisecond
		n.Skew = time.Duration(a.More.SkewMs) * time.Millisecond
		n.ProcessNote = a.More.ProcessNote
	}
	doubt := slices.IndexFunc(n.Failing, func(c Check) bool { return c.Name == logCheck || c.Name == "checkpoint" })
	switch {
	case a == nil:
		n.Reason = cmp.Or(n.Reason, "unreachable")
	case a.More.Standing != "":
		n.Reason = a.More.Standing
	case announced && !a.HasState:
		n.Reason = wiped(n.ID).detail
	case doubt >= 0:
		n.Reason = n.Failing[doubt].Detail
	case !a.More.HearsLeader:
		n.Reason = "no known leader"
	case n.Leader && !a.Leader:
		n.Reason = "elected as leader, but not accepting writes yet"
	case n.LastContact >= staleContact:
		n.Reason = fmt.Sprintf("no contact with the leader for %s", n.LastContact.Round(time.Millisecond))
	case n.Pace.Does != "" && n.Pace.Does != KeepsUp:
		n.Reason = n.Pace.says(a, newest)
	case n.Lag > maxLag:
		n.Reason = fmt.Sprintf("replication lag of %d entries", n.Lag)
	case n.Skew.Abs() > skewLimit:
		n.Reason = fmt.Sprintf("clock skew of %s: synchronise the clock (NTP)", n.Skew)
	}
	n.Healthy = n.Reason == ""
}

// health implements Group.Health.
func (o *overview) health() []Check {
	list := []Check{
		o.standing.check(), o.knowsLeader(), o.hasContact(), o.hasCaughtUp(), o.clocks.check(), o.space.check(), o.keepsRecords(),
		o.hasKeyRoom(), o.clocks.timeCheck(), o.standing.copies.check(), o.oneCluster(),
	}
	for _, check := range o.notes.checks {
		list = append(list, check())
	}
	return append(list, o.notes.doubt.checks()...)
}

func (o *overview) knowsLeader() Check {
	_, leader := o.replica.raft.LeaderWithID()
	if leader == "" {
		return Check{"leader", false, errNoLeader.Error() + o.standing.absent.hint()}
	}
	return Check{"leader", true, "leader is " + string(leader)}
}

func (o *overview) hasContact() Check {
	switch last := o.replica.lastContact(); {
	case o.replica.leads() && o.leaderState.ready():
		return Check{"contact", true, "this node is the leader"}
	case o.replica.leads():
		return Check{"contact", false, errNotReady.Error()}
	case last.IsZero():
		return Check{"contact", false, "has not heard from a leader yet"}
	default:
		since := time.Since(last).Round(time.Millisecond)
		return Check{"contact", since < staleContact, fmt.Sprintf("heard from the leader %s ago", since)}
	}
}

// keepsRecords never fails. Its detail warns when the event history is shorter than the one day
// that clients may rely on.
func (o *overview) keepsRecords() Check {
	s := o.replica.machine.Latest()
	c := Check{"records", true, fmt.Sprintf("%d KiB", s.Records.Bytes()>>10)}
	if s.Forgotten.Any() && !s.Records.Oldest().IsZero() {
		c.Detail += ", from " + s.Records.Oldest().String() + " onwards"
	}
	if s.Forgotten.Early > 0 {
		c.Detail += fmt.Sprintf("; %d KiB were deleted before they were a day old: the write rate exceeds the size limit of the event history",
			s.Forgotten.Early*store.SegmentBytes>>10)
	}
	return c
}

func (o *overview) hasCaughtUp() Check {
	commit, applied := o.replica.raft.CommitIndex(), o.replica.machine.applied.now()
	c := Check{"applied", commit <= applied+maxLag, fmt.Sprintf("applied %d of %d entries", applied, commit)}
	if !o.arrival.caughtUp.Load() {
		c.OK = false
		c.Detail += "; has not caught up with the leader yet"
	}
	return c
}
