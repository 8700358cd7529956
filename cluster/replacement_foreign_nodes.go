package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm/store"
)

// A foreignNode is a running node of another cluster.
type foreignNode struct {
	id, address string
	isReplaced  bool // this cluster has replaced its cluster
	outranks    bool // its cluster continues instead of this one, if it gets a leader
}

// A foreignNodeTracker has the nodes of predecessors and rivals that respond to the replacementMonitor. Gossip
// finds them only half a minute after a partition, and cannot tell which rival has given way.
type foreignNodeTracker struct {
	mu        sync.Mutex
	byAddress map[string]foreignNode
	responded []string // addresses, in the current poll
}

// recordStanding ignores unrelated clusters, because an old machine may have been put to another use.
func (t *foreignNodeTracker) recordStanding(address string, own, other recovery.Standing) {
	t.mu.Lock()
	defer t.mu.Unlock()
	isReplaced := own.HasReplaced(other)
	if own.ClusterID == other.ClusterID || !isReplaced && !own.IsRivalOf(other) {
		delete(t.byAddress, address)
		return
	}
	if t.byAddress == nil {
		t.byAddress = map[string]foreignNode{}
	}
	_, isOutranked := recovery.MaxOutrankedWork(own, other)
	outranks := isOutranked && !other.HasConceded && other.FindWaiting() == nil
	t.byAddress[address] = foreignNode{id: other.NodeID, address: address, isReplaced: isReplaced, outranks: outranks}
	t.responded = append(t.responded, address)
}

// finishPoll drops the nodes that have not responded since its last call.
func (t *foreignNodeTracker) finishPoll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.byAddress, func(address string, _ foreignNode) bool { return !slices.Contains(t.responded, address) })
	t.responded = nil
}

func (t *foreignNodeTracker) listNodes() []foreignNode {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Values(t.byAddress))
}

// listForeignNodes returns the nodes of other clusters that polls or gossip have found, sorted by id.
func (o *statusReporter) listForeignNodes() []foreignNode {
	guard, own := o.membership.replacement, o.clusterID()
	found := guard.foreignNodes.listNodes()
	for _, n := range o.membership.addresses.gossipHints.peerMetadata() {
		wasPolled := slices.ContainsFunc(found, func(known foreignNode) bool { return known.address == n.ClusterAddr })
		if wasPolled || own == "" || n.ClusterID == "" || n.ClusterID == own {
			continue
		}
		isReplaced := guard.lineage.Load().ReplacementOf(n.ClusterID) != nil
		found = append(found, foreignNode{id: n.ID, address: n.ClusterAddr, isReplaced: isReplaced})
	}
	slices.SortFunc(found, func(a, b foreignNode) int { return strings.Compare(a.id, b.id) })
	return found
}

// failBackNotices names, on the leader, the nodes that have neither returned nor been replaced since a recent failover.
func (o *statusReporter) failBackNotices() []string {
	guard := o.membership.replacement
	replacements := guard.lineage.Load().Replacements
	if len(replacements) == 0 || !o.replica.isLeader() || guard.requestError() != nil {
		return nil
	}
	state, servers := o.replica.machine.Latest(), o.replica.servers()
	for _, r := range replacements {
		if state.Settings.Regions.PrimarySite == "" || !isRecentRecovery(r) || len(servers) >= len(r.Members) {
			continue
		}
		absent := slices.DeleteFunc(slices.Sorted(maps.Keys(r.Members)), func(id string) bool {
			isMember := slices.ContainsFunc(servers, func(s raft.Server) bool { return string(s.ID) == id || string(s.Address) == r.Members[id] })
			return isMember || state.Nodes.IsRemoved(store.NodeID(id))
		})
		if len(absent) > 0 {
			notice := fmt.Sprintf("this node leads a new cluster that still lacks %s (/manual/two-sites#fail-back)", strings.Join(absent, ", "))
			if guard.lineage.Load().IsUnconfirmed(r) && len(guard.meetings.listRecent()) == 0 {
				notice += ". The failover is not confirmed. If the old site still serves, see /manual/two-sites#abandon-or-confirm-a-failover. " +
					"Only if it is powered off, run rondo recover --confirm --if-serving"
			}
			return []string{notice}
		}
	}
	return nil
}
