package cluster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// The names of the advisory checks. They are labels of a metric and appear in the API.
const (
	diskCheck     = "disk"
	memoryCheck   = "memory"
	intakeCheck   = "intake"
	keysCheck     = "keys"
	votersCheck   = "voters"
	gossipCheck   = "gossip"
	timeCheck     = "time"
	identityCheck = "identity"
	historyCheck  = "history"

	// TLSCheck comes from the host, which has the certificates.
	TLSCheck = "tls"
)

// IsAdvisory reports whether a check concerns the cluster rather than this node's ability to serve.
// Such a check fails on all nodes at once, or on a node that works, so failing readiness would
// only take working nodes out of the load balancer.
func (c Check) IsAdvisory() bool {
	advisory := []string{
		diskCheck, memoryCheck, intakeCheck, keysCheck, votersCheck, gossipCheck, timeCheck, identityCheck, historyCheck, TLSCheck,
	}
	return slices.Contains(advisory, c.Name)
}

// keyLimitCheck fails on the leader while the idempotency key limit rejects new work.
func (o *statusReporter) keyLimitCheck() Check {
	s := o.replica.machine.Latest()
	c := Check{keysCheck, true, fmt.Sprintf("%d of %d idempotency keys", s.Keys.Len(), s.Settings.MaxKeys)}
	if o.replica.isLeader() && uint64(s.Keys.Len()) >= s.Settings.MaxKeys {
		c.OK = false
		c.Detail = fmt.Sprintf("the limit of %d idempotency keys is reached, so new messages are rejected: raise it with rondo cluster limits, "+
			"or wait until older keys expire (/manual/runbook#idempotency-key-limit-reached)", s.Settings.MaxKeys)
	}
	return c
}

// pendingPromotionCheck fails on the leader while a node waits to be added, promoted or upgraded. Until then the
// cluster tolerates fewer failures than its number of nodes suggests.
func (p *autopilot) pendingPromotionCheck() Check {
	if !p.members.isLeader() {
		return Check{votersCheck, true, "checked by the leader"}
	}
	if older := filterServers(p.members.health.lastPoll(), func(s serverStatus) bool { return s.isOlderRelease }); len(older) > 0 {
		return olderReleaseCheck(older[0].id)
	}
	servers, nodes := p.members.replica.servers(), p.members.replica.machine.Latest().Nodes
	if len(p.listDuePromotions()) > 0 {
		return Check{votersCheck, false, describeDuePromotions(p.members.health.configuredServers(servers, nodes), p.policy, p.primarySite())}
	}
	for _, n := range p.gossipHints.peerMetadata() {
		member := slices.ContainsFunc(servers, func(s raft.Server) bool { return string(s.ID) == n.ID })
		mayJoin := n.ClusterID == "" || n.ClusterID == p.members.disk.ClusterID()
		if !member && !n.HasState && mayJoin && !nodes.IsRemoved(store.NodeID(n.ID)) {
			return notJoinedCheck(n.ID, n.ClusterAddr)
		}
	}
	return Check{votersCheck, true, "no promotion is due"}
}

// describeDuePromotions names only nodes that respond, because waiting makes no voter of the others.
func describeDuePromotions(servers []serverStatus, p MembershipPolicy, primarySite string) string {
	responding := filterServers(servers, func(s serverStatus) bool { return s.voter || s.silentFor == 0 })
	due, role := votersDueForPromotion(responding, p, primarySite), "a voter"
	switch {
	case len(due) == 0:
		return "a vote cannot be placed until more nodes are reachable"
	case len(due) > 1:
		role = "voters"
	}
	return fmt.Sprintf("waiting for %s to become %s, which takes %s of good health and links to the other voters",
		strings.Join(due, " and "), role, p.StableFor)
}

// listDuePromotions returns the nodes that wait to become voters. Only the leader knows them.
func (p *autopilot) listDuePromotions() []string {
	if !p.members.isLeader() {
		return nil
	}
	servers := p.members.health.configuredServers(p.members.replica.servers(), p.members.replica.machine.Latest().Nodes)
	return votersDueForPromotion(servers, p.policy, p.primarySite())
}

// notJoinedCheck reports a node that gossip shows and that is not a member yet.
func notJoinedCheck(id, address string) Check {
	return Check{votersCheck, false, fmt.Sprintf("waiting for %s to join; if it does not, run rondo cluster add %s to see why",
		id, shellword.Quote(address))}
}

// configuredServers returns the servers of Raft's configuration with their placement. It includes those
// added since the last survey.
func (b *healthTracker) configuredServers(servers []raft.Server, nodes store.Nodes) []serverStatus {
	surveyed := b.lastPoll()
	list := make([]serverStatus, len(servers))
	for i, s := range servers {
		list[i] = serverStatus{id: string(s.ID), voter: s.Suffrage == raft.Voter, placement: placementOf(nodes, string(s.ID), nil)}
		if at := slices.IndexFunc(surveyed, func(known serverStatus) bool { return known.id == list[i].id }); at >= 0 {
			list[i].readReplica = surveyed[at].readReplica
			list[i].maxVoters, list[i].silentFor = surveyed[at].maxVoters, surveyed[at].silentFor
			list[i].isVoteDelayed = surveyed[at].outages > 0 // a spare votes in its place, so no fault tolerance is missing
		}
	}
	return list
}

// votersDueForPromotion returns the non-voters that would be promoted if all servers were stable.
func votersDueForPromotion(servers []serverStatus, p MembershipPolicy, primarySite string) (due []string) {
	servers = slices.Clone(servers)
	for i := range servers {
		servers[i].healthy, servers[i].healthyFor, servers[i].announced = true, p.StableFor, true
	}
	for _, s := range wantedVoters(servers, p, primarySite, "") {
		if !s.voter {
			due = append(due, s.id)
		}
	}
	return due
}

// singleClusterCheck fails while this node sees nodes of another cluster. Behind one load balancer, two
// clusters would each keep their own order of turns.
func (o *statusReporter) singleClusterCheck() Check {
	guard := o.membership.replacement
	if guard.requestError() != nil {
		return Check{gossipCheck, true, "not checked, because this node serves no requests"}
	}
	if check, found := o.stoppedNodesCheck(); found {
		return check
	}
	var others, replaced, members []string
	lineage, servers := guard.lineage.Load(), o.replica.servers()
	for _, n := range o.listForeignNodes() {
		switch {
		case hasMemberAt(servers, n.id, n.address) && !o.mayHaveLeftCluster(n.id):
		case n.outranks:
			return Check{gossipCheck, false, fmt.Sprintf("there are nodes of a cluster that will replace this one when it has a quorum (%s): "+
				"start its other nodes. If they are lost, see /manual/two-sites#which-cluster-continues", n.id)}
		case n.isReplaced:
			replaced = append(replaced, n.id)
		case hasMemberAt(servers, n.id, n.address), slices.Contains(lineage.RelatedAddresses(), n.address):
			members = append(members, n.id)
		default:
			others = append(others, n.id)
		}
	}
	if len(others) == 0 && len(members) > 0 { // emptying them could discard the cluster that must continue
		return Check{gossipCheck, false, fmt.Sprintf("there are nodes of another cluster on this cluster's machines (%s), "+
			"as after a recovery or restore there: keep their data, run rondo cluster status on them to see whether they must rejoin, "+
			"and see /manual/runbook#duplicate-node-or-second-cluster",
			strings.Join(members, ", "))}
	}
	if len(others) == 0 && len(replaced) > 0 {
		return Check{gossipCheck, false, fmt.Sprintf("there are nodes of a cluster that this one replaced (%s): run rondo recover --rejoin "+
			"on those that stay out, and see /manual/backup-and-restore#rejoin-the-other-nodes", strings.Join(replaced, ", "))}
	}
	return otherClusterCheck(others)
}

// mayHaveLeftCluster reports whether to believe gossip, which can be half a minute old, that a member is in another cluster.
// A response to a poll disproves that. Only the leader polls every member, so its followers leave the question to it.
func (o *statusReporter) mayHaveLeftCluster(member string) bool {
	if o.replica.isLeader() {
		return slices.Contains(o.peers.unreachableNodes(), member)
	}
	return !o.replica.hasLeaderContact()
}

// otherClusterCheck fails if others, the ids of another cluster's nodes, is not empty.
func otherClusterCheck(others []string) Check {
	if len(others) == 0 {
		return Check{gossipCheck, true, "no other cluster is visible"}
	}
	slices.Sort(others)
	return Check{gossipCheck, false, fmt.Sprintf("gossip shows nodes of another cluster (%s). If they should belong to this one, move their "+
		"data directories aside, because they may hold writes of their own, and start them without cluster.bootstrap_expect; otherwise give them their own gossip.label", strings.Join(others, ", "))}
}
