package cluster

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm/store"
)

// nodeAddresses collects candidate addresses of the other nodes. Any of them may be stale, so a
// connection counts only if the expected node responds (wire.Options.Find).
type nodeAddresses struct {
	self        Voter   // no other node can be at this node's address
	configured  []Voter // from the configuration
	gossipHints gossipHints
	replica     atomic.Pointer[replica] // nil while Raft is being started

	mu       sync.Mutex
	reported map[string]string // by id: addresses learned from vote requests and from other nodes' reports of their leader
}

func newNodeAddresses(self Voter, configured []Voter) *nodeAddresses {
	return &nodeAddresses{self: self, configured: configured, reported: map[string]string{}}
}

// recordReported records an address that a member reported for itself or for its leader.
func (w *nodeAddresses) recordReported(id, address string) {
	r := w.replica.Load()
	if r == nil || !slices.ContainsFunc(r.servers(), func(s raft.Server) bool { return string(s.ID) == id }) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reported[id] = address
}

func (w *nodeAddresses) reportedAddress(id string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.reported[id]
}

// addressesOf implements wire.Options.Find. The replicated address comes first.
func (w *nodeAddresses) addressesOf(id string) []string {
	var found []string
	add := func(address string) {
		if address != "" && address != w.self.Address && !slices.Contains(found, address) {
			found = append(found, address)
		}
	}
	r := w.replica.Load()
	if r != nil {
		for _, s := range r.servers() {
			if string(s.ID) == id && s.Address != placeholderAddress(s.ID) {
				add(string(s.Address))
			}
		}
		if address, leader := r.raft.LeaderWithID(); string(leader) == id {
			add(string(address))
		}
	}
	add(w.reportedAddress(id))
	for _, hint := range w.gossipHints.list() {
		if hint.id == id {
			add(hint.address)
		}
	}
	if r != nil {
		if row, ok := r.machine.Latest().Nodes.Announced(store.NodeID(id)); ok {
			add(row.Cluster)
		}
	}
	for _, v := range w.configured {
		if v.ID == id {
			add(v.Address)
		}
	}
	return found
}

// allAddresses returns the candidate addresses of all nodes.
func (w *nodeAddresses) allAddresses() []string {
	ids := map[string]bool{}
	for _, v := range w.configured {
		ids[v.ID] = true
	}
	for _, hint := range w.gossipHints.list() {
		ids[hint.id] = true
	}
	if r := w.replica.Load(); r != nil {
		for _, s := range r.servers() {
			ids[string(s.ID)] = true
		}
		for row := range r.machine.Latest().Nodes.All() {
			ids[string(row.ID)] = !row.Removed
		}
	}
	var all []string
	for id, included := range ids {
		if included && id != w.self.ID {
			all = append(all, w.addressesOf(id)...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// placeholderAddress returns a placeholder address for a server whose address was taken over by another
// server. Raft requires a unique address for each server. The placeholder has no port, so
// dialling it fails.
func placeholderAddress(id raft.ServerID) raft.ServerAddress {
	return raft.ServerAddress("unknown/" + id)
}
