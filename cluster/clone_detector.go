package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// cloneCheckInterval is how often a node looks for its original, and how often a copy reports itself.
const cloneCheckInterval = time.Second

// A cloneDetector keeps cloned machines out of the cluster. A clone has its original's id, data and
// certificate, so on its own it looks exactly like a member that has moved. The difference is that
// the original still responds at the member's address in Raft's configuration, called its seat.
//
// Invariant: a process that has run while another one responded at its seat never takes part
// again. It has missed that node's votes and acknowledgements, so it could lose writes.
//
// Both sides enforce this, because either may be unable to reach the original. The copy marks its
// disk, which survives restarts. The other nodes reject its process.
type cloneDetector struct {
	self        wire.NodeClaim
	disk        *storage.Disk
	peers       *peerClient
	leaderState *leaderState
	addresses   *nodeAddresses
	logger      hclog.Logger

	firstCheckDone chan struct{}                   // closed once this node has looked for its original, if it has moved
	rejection      atomic.Pointer[MembershipError] // set if this node is a copy

	marked atomic.Bool // the node can find out from its original and from another node at once

	knownClones
}

// A cloneCheckPayload is the payload of a Stats request from a node that may be a copy. Older releases
// ignore it.
type cloneCheckPayload struct {
	wire.NodeClaim
	Certain bool `cbor:"4,keyasint,omitempty"`
}

func newCloneDetector(o GroupOptions, peers *peerClient, leaderState *leaderState) *cloneDetector {
	w := &cloneDetector{
		self: wire.NodeClaim{NodeID: string(o.Self.ID), Address: o.Self.Cluster, Incarnation: o.Self.incarnation},
		disk: o.Disk, peers: peers, leaderState: leaderState, addresses: o.addresses, logger: o.Logger,
		firstCheckDone: make(chan struct{}), knownClones: knownClones{log: o.Logger, seen: map[wire.NodeClaim]time.Time{}, cleared: map[string]verifiedAddressChange{}},
	}
	if evidence := o.Disk.CloneEvidence(); evidence != "" {
		w.rejectAllRequests(evidence)
	}
	return w
}

// configuredAddress returns a member's address in Raft's configuration, or "".
func (w *cloneDetector) configuredAddress(id string) string {
	for _, s := range w.peers.replica.servers() {
		if string(s.ID) == id {
			return string(s.Address)
		}
	}
	return ""
}

// isOriginalRunning reports whether another process with the claimant's id and with data responds at its
// seat. A node of another cluster never counts; with an older release, it can respond on a connection
// from before it had a cluster.
func (w *cloneDetector) isOriginalRunning(ctx context.Context, c wire.NodeClaim) bool {
	configuredAddress := w.configuredAddress(c.NodeID)
	if configuredAddress == "" {
		return false
	}
	holder, err := w.peers.fetchStatsAt(ctx, configuredAddress)
	if err != nil || holder.ClusterID != w.disk.ClusterID() {
		return false
	}
	return holder.NodeID == c.NodeID && holder.Member.Incarnation != c.Incarnation && holder.HasState && !holder.Member.IsClone
}

// run loops until ctx ends. A copy that advertises its original's address never hears a leader,
// unless it is the only voter, so a node in its seat looks only at the start and without a leader.
func (w *cloneDetector) run(ctx context.Context, s *membershipStatus) {
	moved := func() bool { return w.configuredAddress(w.self.NodeID) != w.self.Address }
	if moved() {
		w.checkForOriginal(ctx)
	}
	close(w.firstCheckDone)
	for first := true; ctx.Err() == nil; first = false {
		switch lost := s.removal.Load(); {
		case w.rejection.Load() != nil, lost != nil && lost.code == CodeNodeWiped:
			w.notifyPeers(ctx)
		case first || moved() || !w.peers.replica.hasLeaderContact():
			w.checkForOriginal(ctx)
			// A copy from before its original moved looks at the wrong seat. The others know the
			// right one, but screen only new connections.
			if w.configuredAddress(w.self.NodeID) != "" && moved() && !w.peers.replica.hasLeaderContact() {
				w.notifyPeers(ctx)
			}
		}
		sleep(ctx, cloneCheckInterval)
	}
}

func (w *cloneDetector) checkForOriginal(ctx context.Context) {
	if w.rejection.Load() == nil && w.isOriginalRunning(ctx, w.self) {
		w.markAsClone("the original responded at " + w.configuredAddress(w.self.NodeID))
	}
}

// acceptPeerVerdict marks this node as a copy if another node says so. A node without a leader may have an
// outdated configuration, and is not believed.
func (w *cloneDetector) acceptPeerVerdict(other Stats) {
	if !other.Member.HasLeaderContact || w.rejection.Load() != nil || !slices.Contains(other.Member.Clones, w.self.Incarnation) {
		return
	}
	evidence := other.NodeID + " saw both nodes running"
	if w.configuredAddress(w.self.NodeID) == w.self.Address {
		evidence += "; its address has not changed, so it is probably the original, and the cluster may have lost writes"
	}
	w.markAsClone(evidence)
}

// markAsClone takes this node out of the cluster permanently.
func (w *cloneDetector) markAsClone(evidence string) {
	if w.marked.Swap(true) {
		return
	}
	if err := w.disk.MarkAsClone(evidence); err != nil {
		w.logger.Error("failed to mark the data directory as a copy; do not start this node again", "error", err)
	}
	w.rejectAllRequests(evidence)
	w.leaderState.stepDown()
	_ = w.peers.replica.abortRPCs() // ends the Raft connections that were admitted earlier
}

// rejectAllRequests rejects all requests. The node that is kept out may be the original, which a clone has
// replaced, and so hold the last copy of writes that the clone lacks.
func (w *cloneDetector) rejectAllRequests(evidence string) {
	no := newMembershipError(CodeNotMember, "this node is a copy of %s (%s) and takes no part in the cluster: stop it, and %s", w.self.NodeID, evidence, storage.CopyAdvice)
	w.rejection.Store(no)
	w.logger.Error("this node is a copy of another node", "detail", no.detail)
}

// notifyPeers tells all known addresses about this process, so that they raise the alert.
func (w *cloneDetector) notifyPeers(ctx context.Context) {
	payload, err := frameEncoding.Marshal(cloneCheckPayload{w.self, w.rejection.Load() != nil})
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, cloneCheckInterval)
	defer cancel()
	var wg sync.WaitGroup
	for _, address := range slices.Concat(w.addresses.allAddresses(), w.addresses.addressesOf(w.self.NodeID)) {
		wg.Go(func() {
			_, _ = w.peers.pool.Call(ctx, address, wire.Frame{Group: w.peers.group, Kind: wire.Stats, Payload: payload}) // repeated every second
		})
	}
	wg.Wait()
}

// handleReport handles the payload of a Stats request from node from.
func (w *cloneDetector) handleReport(ctx context.Context, from string, payload []byte) {
	var r cloneCheckPayload
	if len(payload) == 0 || frameDecoding.Unmarshal(payload, &r) != nil || r.NodeID != from || r.Incarnation == w.self.Incarnation {
		return
	}
	if r.Certain || w.isOriginalRunning(ctx, r.NodeClaim) {
		w.recordClone(r.NodeClaim)
	}
}

// awaitIsOriginal waits until this node has looked for its original, and reports whether it found none.
func (w *cloneDetector) awaitIsOriginal(ctx context.Context) bool {
	select {
	case <-w.firstCheckDone:
		return w.rejection.Load() == nil
	case <-ctx.Done():
		return false
	}
}

// rejectClones rejects a connection if either end is a copy.
func (w *cloneDetector) rejectClones(ctx context.Context, peer wire.NodeClaim) error {
	switch {
	case !w.awaitIsOriginal(ctx):
		return fmt.Errorf("%s at %s: %w", w.self.NodeID, w.self.Address, wire.ErrClone)
	case peer.Incarnation == 0 || peer.Address == w.configuredAddress(peer.NodeID):
		return nil
	case w.isKnownClone(peer.Incarnation):
	case w.isVerifiedOriginal(peer):
		return nil
	case !w.isOriginalRunning(ctx, peer): // it has moved
		w.markVerifiedOriginal(peer)
		return nil
	}
	w.recordClone(peer)
	return fmt.Errorf("%s at %s: %w", peer.NodeID, peer.Address, wire.ErrClone)
}

func (w *cloneDetector) cloneStatus() (isClone bool, clones []uint64) {
	return w.rejection.Load() != nil, w.incarnations()
}

const (
	// cloneReportTTL is how long after its last sign of life a copy is still reported.
	cloneReportTTL = 5 * time.Second

	// maxClones limits the copies that a node remembers.
	maxClones = 64
)

// knownClones is what a node has found out about processes outside their seats; see cloneDetector. It is
// safe for concurrent use.
type knownClones struct {
	log hclog.Logger

	mu      sync.Mutex
	seen    map[wire.NodeClaim]time.Time     // other nodes' copies, and their last sign of life
	cleared map[string]verifiedAddressChange // by node id
}

// A verifiedAddressChange caches that nobody else responded at the seat of a process that has moved. Without
// it, every connection would wait for the old address to time out.
type verifiedAddressChange struct {
	incarnation uint64
	until       time.Time
}

func (s *knownClones) isVerifiedOriginal(c wire.NodeClaim) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.cleared[c.NodeID]
	return last.incarnation == c.Incarnation && time.Now().Before(last.until)
}

func (s *knownClones) markVerifiedOriginal(c wire.NodeClaim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.cleared) >= maxClones {
		clear(s.cleared)
	}
	s.cleared[c.NodeID] = verifiedAddressChange{c.Incarnation, time.Now().Add(cloneReportTTL)}
}

// recordClone records a sign of life of a copy.
func (s *knownClones) recordClone(c wire.NodeClaim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.seen[c]; !known {
		s.log.Warn("two running nodes have the same id; the copy is kept out", "id", c.NodeID, "copy", c.Address,
			"detail", "acknowledged writes may be lost if the two ever took turns as the member; stop the copy, and "+storage.CopyAdvice)
		if len(s.seen) >= maxClones {
			delete(s.seen, slices.MinFunc(slices.Collect(maps.Keys(s.seen)), func(a, b wire.NodeClaim) int { return s.seen[a].Compare(s.seen[b]) }))
		}
	}
	s.seen[c] = time.Now()
}

// isKnownClone reports whether the process with the given Incarnation was found to be a copy.
func (s *knownClones) isKnownClone(incarnation uint64) bool {
	return slices.Contains(s.incarnations(), incarnation)
}

func (s *knownClones) incarnations() (incarnations []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.seen {
		incarnations = append(incarnations, c.Incarnation)
	}
	return incarnations
}

// healthCheck fails while a copy of any node is running.
func (s *knownClones) healthCheck() Check {
	s.mu.Lock()
	defer s.mu.Unlock()
	var running []string
	for c, at := range s.seen {
		if time.Since(at) < cloneReportTTL {
			running = append(running, c.NodeID+" at "+c.Address)
		}
	}
	if len(running) == 0 {
		return Check{identityCheck, true, "no copy of a node is running"}
	}
	slices.Sort(running)
	return Check{identityCheck, false, fmt.Sprintf("a second node is running with the id of a member (%s), and is kept out: "+
		"stop it, and %s", strings.Join(slices.Compact(running), ", "), storage.CopyAdvice)}
}
