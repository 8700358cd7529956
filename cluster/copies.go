package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// copyEvery is how often a node looks for its original, and how often a copy reports itself.
const copyEvery = time.Second

// A copyWatch keeps cloned machines out of the cluster. A clone has its original's id, data and
// certificate, so on its own it looks exactly like a member that has moved. The difference is that
// the original still responds at the member's address in Raft's configuration, called its seat.
//
// Invariant: a process that has run while another one responded at its seat never takes part
// again. It has missed that node's votes and acknowledgements, so it could lose writes.
//
// Both sides enforce this, because either may be unable to reach the original. The copy marks its
// disk, which survives restarts. The other nodes reject its process.
type copyWatch struct {
	self        wire.Claim
	disk        *storage.Disk
	peers       *peerClient
	leaderState *leaderState
	where       *nodeAddresses
	logger      hclog.Logger

	looked chan struct{}           // closed once this node has looked for its original, if it has moved
	aside  atomic.Pointer[Refusal] // set if this node is a copy

	marked atomic.Bool // the node can find out from its original and from another node at once

	sightings
}

// A copyReport is the payload of a Stats request from a node that may be a copy. Older releases
// ignore it.
type copyReport struct {
	wire.Claim
	Certain bool `cbor:"4,keyasint,omitempty"`
}

func newCopyWatch(o GroupOptions, peers *peerClient, leaderState *leaderState) *copyWatch {
	w := &copyWatch{
		self: wire.Claim{NodeID: string(o.Self.ID), Address: o.Self.Cluster, Life: o.Self.life},
		disk: o.Disk, peers: peers, leaderState: leaderState, where: o.where, logger: o.Logger,
		looked: make(chan struct{}), sightings: sightings{log: o.Logger, seen: map[wire.Claim]time.Time{}, cleared: map[string]clearance{}},
	}
	if evidence := storage.CopyMark(o.Disk); evidence != "" {
		w.stepAside(evidence)
	}
	return w
}

// seat returns a member's address in Raft's configuration, or "".
func (w *copyWatch) seat(id string) string {
	for _, s := range w.peers.replica.servers() {
		if string(s.ID) == id {
			return string(s.Address)
		}
	}
	return ""
}

// displaced reports whether another process with the claimant's id and with data responds at its
// seat. A node of another cluster never counts, because the handshake rejects it.
func (w *copyWatch) displaced(ctx context.Context, c wire.Claim) bool {
	seat := w.seat(c.NodeID)
	if seat == "" {
		return false
	}
	holder, err := w.peers.whoIsAt(ctx, seat)
	return err == nil && holder.NodeID == c.NodeID && holder.More.Life != c.Life && holder.HasState && !holder.More.Copy
}

// run loops until ctx ends. A copy that advertises its original's address never hears a leader,
// unless it is the only voter, so a node in its seat looks only at the start and without a leader.
func (w *copyWatch) run(ctx context.Context, s *standing) {
	moved := func() bool { return w.seat(w.self.NodeID) != w.self.Address }
	if moved() {
		w.look(ctx)
	}
	close(w.looked)
	for first := true; ctx.Err() == nil; first = false {
		switch lost := s.lost.Load(); {
		case w.aside.Load() != nil, lost != nil && lost.code == CodeNodeWiped:
			w.report(ctx)
		case first || moved() || !w.peers.replica.hearsLeader():
			w.look(ctx)
			// A copy from before its original moved looks at the wrong seat. The others know the
			// right one, but screen only new connections.
			if w.seat(w.self.NodeID) != "" && moved() && !w.peers.replica.hearsLeader() {
				w.report(ctx)
			}
		}
		sleep(ctx, copyEvery)
	}
}

func (w *copyWatch) look(ctx context.Context) {
	if w.aside.Load() == nil && w.displaced(ctx, w.self) {
		w.mark("the original responded at " + w.seat(w.self.NodeID))
	}
}

// believe marks this node as a copy if another node says so. A node without a leader may have an
// outdated configuration, and is not believed.
func (w *copyWatch) believe(other Stats) {
	if !other.More.HearsLeader || w.aside.Load() != nil || !slices.Contains(other.More.Copies, w.self.Life) {
		return
	}
	evidence := other.NodeID + " saw both nodes running"
	if w.seat(w.self.NodeID) == w.self.Address {
		evidence += "; its address has not changed, so it is probably the original, and the cluster may have lost writes"
	}
	w.mark(evidence)
}

// mark takes this node out of the cluster permanently.
func (w *copyWatch) mark(evidence string) {
	if w.marked.Swap(true) {
		return
	}
	if err := storage.MarkCopy(w.disk, evidence); err != nil {
		w.logger.Error("failed to mark the data directory as a copy; do not start this node again", "error", err)
	}
	w.stepAside(evidence)
	w.leaderState.leave()
	_ = w.peers.replica.hangUp() // ends the Raft connections that were admitted earlier
}

// stepAside rejects all requests. The node that is kept out may be the original, which a clone has
// replaced, and so hold the last copy of writes that the clone lacks.
func (w *copyWatch) stepAside(evidence string) {
	no := refusal(CodeNotMember, "this node is a copy of %s (%s) and takes no part in the cluster: stop it, and %s", w.self.NodeID, evidence, storage.CopyAdvice)
	w.aside.Store(no)
	w.logger.Error("this node is a copy of another node", "detail", no.detail)
}

// report tells all known addresses about this process, so that they raise the alert.
func (w *copyWatch) report(ctx context.Context) {
	payload, err := frameEncoding.Marshal(copyReport{w.self, w.aside.Load() != nil})
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, copyEvery)
	defer cancel()
	var calling sync.WaitGroup
	for _, address := range slices.Concat(w.where.everywhere(), w.where.find(w.self.NodeID)) {
		calling.Go(func() {
			_, _ = w.peers.pool.Call(ctx, address, wire.Frame{Group: w.peers.group, Kind: wire.Stats, Payload: payload}) // repeated every second
		})
	}
	calling.Wait()
}

// hear handles the payload of a Stats request from node from.
func (w *copyWatch) hear(ctx context.Context, from string, payload []byte) {
	var r copyReport
	if len(payload) == 0 || frameDecoding.Unmarshal(payload, &r) != nil || r.NodeID != from || r.Life == w.self.Life {
		return
	}
	if r.Certain || w.displaced(ctx, r.Claim) {
		w.remember(r.Claim)
	}
}

// original waits until this node has looked for its original, and reports whether it found none.
func (w *copyWatch) original(ctx context.Context) bool {
	select {
	case <-w.looked:
		return w.aside.Load() == nil
	case <-ctx.Done():
		return false
	}
}

// screen rejects a connection if either end is a copy.
func (w *copyWatch) screen(ctx context.Context, peer wire.Claim) error {
	switch {
	case !w.original(ctx):
		return fmt.Errorf("%s at %s: %w", w.self.NodeID, w.self.Address, wire.ErrCopy)
	case peer.Life == 0 || peer.Address == w.seat(peer.NodeID):
		return nil
	case w.knows(peer.Life):
	case w.isCleared(peer):
		return nil
	case !w.displaced(ctx, peer): // it has moved
		w.markCleared(peer)
		return nil
	}
	w.remember(peer)
	return fmt.Errorf("%s at %s: %w", peer.NodeID, peer.Address, wire.ErrCopy)
}

func (w *copyWatch) note() (isClone bool, clones []uint64) { return w.aside.Load() != nil, w.lives() }
