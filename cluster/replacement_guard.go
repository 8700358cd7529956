package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
)

// replacementCheckTimeout is how long a starting node waits for silent members before it may lead.
const replacementCheckTimeout = 2 * time.Second

// A replacementGuard stops a node whose cluster was replaced by a restore or recovery. Nodes of the
// successor, and nodes that have already stopped, say so in the handshake. No polling is needed: a
// leader calls every member, and so does a node without a leader. If the clusters count their work, the handshake only
// makes the replacementMonitor compare them. The guard also holds back a cluster that must not serve meanwhile.
//
// Invariant: a copy of production cannot stop production, whatever its data and certificates. A node
// believes only a member that it has dialled at the address in Raft's configuration, and only about
// a successor that was created on such a member, or that such a member has met as a rival.
type replacementGuard struct {
	disk   *storage.Disk
	gate   *peerGate
	logger hclog.Logger

	lineage   atomic.Pointer[recovery.Lineage]
	storing   chan struct{}                   // semaphore that orders the writes of lineage and decision
	rejection atomic.Pointer[MembershipError] // set if this node's cluster was replaced
	isPaused  atomic.Bool                     // see recovery.Pause and recovery.Concede

	foreignNodes foreignNodeTracker
	meetings     meetingTracker
	loggedWork   loggedWorkCounter

	mustReopen     chan struct{}
	requestReopen  func()        // closes mustReopen
	pollRequested  chan struct{} // another node has hinted at a lineage or a related cluster
	firstCheckDone chan struct{}
}

func newReplacementGuard(gate *peerGate, logger hclog.Logger) (*replacementGuard, error) {
	text, err := gate.disk.Lineage()
	if err != nil {
		return nil, err
	}
	lineage, err := recovery.ParseLineage(text)
	if err != nil {
		return nil, err
	}
	g := &replacementGuard{
		disk: gate.disk, gate: gate, logger: logger, storing: make(chan struct{}, 1),
		mustReopen: make(chan struct{}), pollRequested: make(chan struct{}, 1), firstCheckDone: make(chan struct{}),
	}
	g.requestReopen = sync.OnceFunc(func() { close(g.mustReopen) })
	g.lineage.Store(&lineage)
	if own := lineage.ReplacementOf(g.disk.ClusterID()); own != nil {
		g.rejectAllRequests(own, lineage.StayReason)
	}
	g.logIfWaiting()
	return g, nil
}

// rejectAllRequests reports whether this is its first call.
func (g *replacementGuard) rejectAllRequests(own *wire.Replacement, stayReason string) (first bool) {
	advice, reasonCode := "", reasonRecoveryInProgress
	if stayReason != "" {
		reasonCode = reasonRecoveryNeedsOperator
		advice = ". " + stayReason + " For details, see /manual/backup-and-restore#rejoin-the-other-nodes"
	}
	origin := "created on " + own.Founder
	if g.lineage.Load().DescendsFrom(own.Successor) {
		origin = "the old cluster, which has done far more work since the failover"
	}
	no := newRecoveryError(reasonCode, "its cluster was replaced by cluster %s, %s%s",
		own.Successor, origin, advice)
	first = g.rejection.CompareAndSwap(nil, no)
	if first {
		g.logger.Error("this node's cluster was replaced", "detail", no.detail)
	}
	return first
}

// newRecoveryError returns the error of a node that a recovery keeps from serving.
func newRecoveryError(reasonCode, format string, args ...any) *MembershipError {
	no := newMembershipError(CodeNotMember, "this node serves no requests, because "+format, args...)
	no.reasonCode = reasonCode
	return no
}

// requestError returns why this node serves no requests, or nil.
func (g *replacementGuard) requestError() *MembershipError {
	if no := g.rejection.Load(); no != nil {
		return no
	}
	return g.holdError()
}

// holdError is the part of requestError that can end. Raft keeps running meanwhile, so that the node
// learns of a client write that was in flight.
func (g *replacementGuard) holdError() *MembershipError {
	if waiting := g.lineage.Load().FindWaiting(); waiting != nil {
		return newRecoveryError(reasonRecoveryNeedsOperator, "the old cluster has continued since the failover "+
			"on %s, and has later writes. To keep the old cluster, which loses nothing, run rondo recover --abandon on this node "+
			"(/manual/two-sites#abandon-or-confirm-a-failover)", waiting.Founder)
	}
	if g.isPaused.Load() {
		return newRecoveryError(reasonRecoveryInProgress, "a recovery has left two clusters. "+
			"One of them continues within seconds, once all their nodes run (/manual/two-sites#failover-on-two-nodes)")
	}
	return nil
}

// errSuccessorHeld marks a batch that the leader has rejected because of holdError.
var errSuccessorHeld = errors.New("the cluster accepts no writes")

// checkMayAppend rejects the writes that were queued or forwarded before the leader began to hold back. One
// of them would make a waiting successor final.
func (g *replacementGuard) checkMayAppend(items []fsm.Item) error {
	no := g.holdError()
	if no != nil && slices.ContainsFunc(items, func(it fsm.Item) bool { return it.Principal != principalNode || it.Via != "" }) {
		return fmt.Errorf("%w: %w", errSuccessorHeld, no)
	}
	return nil
}

func (g *replacementGuard) isWaiting() bool { return g.lineage.Load().FindWaiting() != nil }

// entryTime returns the timestamp of a new entry. Time stands still in a waiting successor, so that no timer fires.
func (g *replacementGuard) entryTime(nowMs int64, machine *stateMachine) int64 {
	if g.isWaiting() {
		return machine.Latest().NowMs
	}
	return nowMs
}

func (g *replacementGuard) requestPoll() {
	select {
	case g.pollRequested <- struct{}{}:
	default:
	}
}

func (g *replacementGuard) logIfWaiting() {
	if g.isWaiting() {
		g.logger.Error("the failover waits for an operator", "detail", g.requestError().detail)
	}
}

// updateLineage reports whether the changed lineage is stored. It takes effect in any case.
func (g *replacementGuard) updateLineage(change func(recovery.Lineage) recovery.Lineage) (isStored bool) {
	g.storing <- struct{}{}
	defer func() { <-g.storing }()
	before := g.lineage.Load()
	after := change(*before)
	text := after.Encode()
	if text == before.Encode() {
		return true
	}
	g.lineage.Store(&after)
	if before.FindWaiting() == nil {
		g.logIfWaiting()
	}
	err := g.disk.SetLineage(text)
	if err != nil {
		g.logger.Error("failed to record a recovery in the data directory; do not start this node again", "error", err)
	}
	return err == nil
}

// refreshStanding records the cluster's first client write in the lineage, and returns this node's Standing.
func (g *replacementGuard) refreshStanding(group *Group) recovery.Standing {
	hasLeader := hasCommittingLeader(group) // first, so that the state is at least as new
	state := group.Latest()
	if g.lineage.Load().LacksWork() {
		g.updateLineage(func(l recovery.Lineage) recovery.Lineage { return l.WithWorkOf(state) })
	}
	lineage := g.lineage.Load()
	own := recovery.Standing{
		NodeID:      g.gate.self.NodeID,
		ClusterID:   g.disk.ClusterID(),
		Lineage:     *lineage,
		CanLead:     group.replica.hasLeaderContact() || len(group.replica.servers()) == 1,
		HasConceded: lineage.HasConceded(state),
		HasLeader:   hasLeader,
		IsPaused:    g.isPaused.Load(),
		Work:        state.Work,
		ClockMs:     group.replica.machine.nowMs(),
	}
	if !hasLeader {
		own.Work = g.loggedWork.countWork(state, g.disk.Logs())
		own.ClockMs = group.overview.clocks.wall().UnixMilli()
	}
	own.IsOffering = own.ClockMs < state.Concession.OfferedUntilMs
	return own
}

// replacementOf implements wire.Options.ReplacementOf. A successor keeps a tentative replacement to itself
// until it has polled the predecessor, and while it waits: a lagging node or an older release would obey it.
func (g *replacementGuard) replacementOf(clusterID string) *wire.Replacement {
	lineage := g.lineage.Load()
	if own := lineage.ReplacementOf(g.disk.ClusterID()); own != nil {
		lineage = new(lineage.With(*own))
	}
	found := lineage.ReplacementOf(clusterID)
	if found == nil || !found.Tentative || clusterID == g.disk.ClusterID() {
		return found
	}
	if group := g.gate.group.Load(); group != nil && !g.refreshStanding(group).IsTentative() {
		found.Tentative = false
		found.IsConfirmedUnused = g.lineage.Load().CanBeAbandoned()
	}
	if found.Tentative && (!g.isFirstCheckDone() || lineage.FindWaiting() != nil) {
		return nil
	}
	return found
}

// stopIfCredible implements wire.Options.OnReplaced.
func (g *replacementGuard) stopIfCredible(claim *wire.ReplacedError) {
	group := g.gate.group.Load()
	if group == nil || claim.Predecessor != g.disk.ClusterID() {
		return
	}
	if !g.isCredible(group.replica.servers(), claim) {
		return
	}
	if claim.CanBeAbandoned() && slices.Contains(g.lineage.Load().Abandoned, claim.Successor) {
		return
	}
	if claim.Tentative && !claim.IsCounted && g.hasContinued(group, claim.Replacement) {
		return
	}
	if claim.IsCounted && !g.mayStopWithoutComparing(group, claim.Replacement) {
		g.requestPoll()
		return
	}
	g.stopForGood(group, claim.Replacement)
}

// mayStopWithoutComparing reports whether the cluster has conceded, or this node knows too little of it to compare.
func (g *replacementGuard) mayStopWithoutComparing(group *Group, claim wire.Replacement) bool {
	lineage := g.lineage.Load()
	if hasCommittingLeader(group) {
		return claim.IsConceded && lineage.HasConceded(group.Latest())
	}
	return claim.IsConceded || lineage.LacksDescent() || len(group.replica.servers()) == 0
}

func (g *replacementGuard) isCredible(members []raft.Server, claim *wire.ReplacedError) bool {
	if len(members) == 0 { // a follower that has no state yet
		return slices.Contains(g.lineage.Load().Peers, claim.Address)
	}
	hasSource := hasMemberAt(members, claim.Founder, claim.FounderAddress) || hasMemberAt(members, claim.Witness, claim.WitnessAddress)
	return hasSource && hasMemberAt(members, claim.NodeID, claim.Address)
}

// hasCommittingLeader counts only a leader that has committed an entry, because Raft may elect one during askMembers.
func hasCommittingLeader(group *Group) bool {
	return group.replica.hasLeaderContact() && group.proposer.knowsTime.Load()
}

func (g *replacementGuard) hasContinued(group *Group, r wire.Replacement) bool {
	return recovery.HasContinued(r, group.Latest(), g.disk.Logs(), hasCommittingLeader(group))
}

func (g *replacementGuard) stopForGood(group *Group, r wire.Replacement) {
	if !g.rejectAllRequests(&r, "") {
		return
	}
	group.overview.leaderState.stepDown()
	isStored := g.updateLineage(func(l recovery.Lineage) recovery.Lineage {
		l.Replacements = append([]wire.Replacement{r}, l.Replacements...)
		return l
	})
	_ = group.replica.abortRPCs() // ends the Raft connections that were admitted earlier
	if isStored {
		g.requestReopen()
	}
}

// requestReturn abandons the failover on this node too. It does not repeat an attempt that has failed.
func (g *replacementGuard) requestReturn() {
	g.storing <- struct{}{}
	defer func() { <-g.storing }()
	if stored, err := g.disk.Decision(); err != nil || stored != "" {
		return
	}
	if err := g.disk.SetDecision(string(recovery.Abandon)); err != nil {
		g.logger.Error("failed to return to the old cluster; run rondo recover --abandon", "error", err)
		return
	}
	g.logger.Info("returning to the old cluster, because the failover was abandoned")
	g.requestReopen()
}

func hasMemberAt(members []raft.Server, id, address string) bool {
	return slices.ContainsFunc(members, func(s raft.Server) bool { return string(s.ID) == id && string(s.Address) == address })
}

// askMembers calls every member once. Otherwise the voters of a site whose power returns could
// elect a leader, and assign, before they have called the other site.
func (g *replacementGuard) askMembers(ctx context.Context, pool FrameSender) {
	ctx, cancel := context.WithTimeout(ctx, replacementCheckTimeout)
	defer cancel()
	group := g.gate.group.Load()
	var calls sync.WaitGroup
	for _, member := range group.replica.servers() {
		if member.ID == group.replica.self {
			continue
		}
		calls.Go(func() {
			_, err := pool.Call(ctx, string(member.Address), wire.Frame{Group: group.id, Kind: wire.Stats})
			if claim, ok := errors.AsType[*wire.ReplacedError](err); ok {
				g.stopIfCredible(claim) // the call may have shared a handshake from before the group was open
			}
		})
	}
	calls.Wait()
}

// awaitMayLead waits for the first poll, and reports whether the cluster is still in service.
func (g *replacementGuard) awaitMayLead(ctx context.Context) bool {
	select {
	case <-g.firstCheckDone:
		return g.rejection.Load() == nil
	case <-ctx.Done():
		return false
	}
}

func (g *replacementGuard) isFirstCheckDone() bool {
	select {
	case <-g.firstCheckDone:
		return true
	default:
		return false
	}
}

// MaySendOutgoing reports whether this node, if it leads, may call other systems.
func (g *Group) MaySendOutgoing() bool {
	return g.Members.status.replacement.isFirstCheckDone() && g.Members.CheckStillMember() == nil
}

// IsReplaced reports whether a restore or recovery has replaced this node's cluster.
func (g *Group) IsReplaced() bool { return g.Members.status.replacement.rejection.Load() != nil }

// Replaced returns a channel that is closed when the running node learns that its cluster was replaced, or gets
// a recovery.Decision. The caller should then close the node, call recovery.PrepareDirectory, and open the node again.
func (n *Node) Replaced() <-chan struct{} { return n.replacement.mustReopen }
