package gossip

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// Verdict is the bootstrap decision of a node without state.
type Verdict uint8

// The verdicts. Only Bootstrap lets a node write a first configuration.
const (
	// Wait means to decide again after the next change.
	Wait Verdict = iota
	// Bootstrap means that this node, and no other, writes the first configuration.
	Bootstrap
	// Reject means that the servers are misconfigured and an operator must fix that.
	Reject
)

func (v Verdict) String() string {
	switch v {
	case Bootstrap:
		return "bootstrap"
	case Reject:
		return "refuse"
	default:
		return "wait"
	}
}

// Decision is a verdict with an explanation for the operator.
type Decision struct {
	Verdict Verdict
	Reason  string
	Remedy  string // what to do if Reason persists; may be ""
	// Voters, sorted by id, is the first configuration; only for Bootstrap.
	Voters []Meta
}

const seenHashBytes = 16

// ServerListHash is the hash of a list of servers: of their ids, in any order.
func ServerListHash(metas []Meta) []byte {
	h := sha256.New()
	for _, m := range sortedByID(metas) {
		fmt.Fprintf(h, "%d:%s,", len(m.ID), m.ID)
	}
	return h.Sum(nil)[:seenHashBytes]
}

// HashToPublish returns the hash that a node must publish now, and its updated promise. promised starts
// as nil and lasts for the life of the process.
//
// Invariant: a node that sees a complete list (exactly expect servers, none with state) promises
// that list and never publishes another complete one. Bootstrapping needs the promise of every
// server in the list, so two overlapping lists cannot both be bootstrapped, however late gossip
// is. A restart withdraws the promise.
func HashToPublish(promised []byte, expect int, metas []Meta) (show, newPromise []byte) {
	servers, _ := splitFoundersFromJoiners(metas)
	hash := ServerListHash(servers)
	if len(servers) != expect || slices.ContainsFunc(metas, hasState) {
		return hash, promised
	}
	if promised == nil {
		promised = hash
	}
	return promised, promised
}

// Decide returns the verdict for node self, given the visible servers including itself. The node
// with the smallest id bootstraps when exactly expect servers are visible, all publish the same
// list, and none has state. With more servers than expected, all refuse. A node that sees state
// waits to be contacted by a leader. Joining nodes are not counted, so they may start at any time.
//
// Decide is a pure function. Two clusters can form only if at least twice expect servers exist
// and are partitioned; they then have different ids and reject each other.
func Decide(self string, expect int, metas []Meta) Decision {
	metas = sortedByID(metas)
	if d, wait := reasonsToDelayBootstrap(self, expect, metas); wait {
		return d
	}
	metas, joining := splitFoundersFromJoiners(metas)
	if reason := describeMisconfiguration(expect, metas); reason != "" {
		return Decision{Verdict: Reject, Reason: reason}
	}
	if len(metas) < expect {
		d := waitDecision("%d of the %d expected servers are visible (%s)", len(metas), expect, joinIDs(metas))
		if len(joining) > 0 {
			d.Reason += fmt.Sprintf("; nodes without bootstrap_expect are not counted (%s)", joinIDs(joining))
		}
		return d
	}
	hash := ServerListHash(metas)
	for _, m := range metas {
		switch {
		case m.ClusterAddr == "":
			return waitDecision("node %q has not published its cluster address yet", m.ID)
		case !bytes.Equal(m.SeenHash, hash):
			d := waitDecision("node %q has not seen all servers yet (%s)", m.ID, joinIDs(metas))
			behind := slices.DeleteFunc(slices.Clone(metas), func(m Meta) bool { return bytes.Equal(m.SeenHash, hash) })
			d.Remedy = fmt.Sprintf("restart %s: a node keeps the first complete server list that it sees, even if a server is gone", joinIDs(behind))
			return d
		}
	}
	if metas[0].ID != self {
		return waitDecision("waiting for node %q, the smallest id, to bootstrap", metas[0].ID)
	}
	return Decision{Verdict: Bootstrap, Reason: fmt.Sprintf("all %d expected servers agree on the list (%s)", expect, joinIDs(metas)), Voters: metas}
}

// DecideSingleNodeBootstrap returns the verdict for a node whose initial_voters lists only itself, given the other
// visible nodes. The node bootstraps unless one of them has a cluster or is about to create one.
func DecideSingleNodeBootstrap(peers []Meta) Decision {
	peers = sortedByID(peers)
	if i := slices.IndexFunc(peers, hasState); i >= 0 {
		return waitDecision("node %q has state: waiting to be contacted by its cluster", peers[i].ID)
	}
	if i := slices.IndexFunc(peers, func(m Meta) bool { return m.Founder || m.Expect == 1 }); i >= 0 {
		return Decision{Verdict: Reject, Reason: fmt.Sprintf("node %q would create a cluster too: "+
			"list the same cluster.initial_voters on all nodes, or keep the bootstrap setting on only one", peers[i].ID)}
	}
	return Decision{Verdict: Bootstrap, Reason: "no other node creates a cluster"}
}

// reasonsToDelayBootstrap returns the reasons to wait that do not depend on the number of servers.
func reasonsToDelayBootstrap(self string, expect int, metas []Meta) (Decision, bool) {
	if expect <= 0 {
		return waitDecision("bootstrap_expect is not set: waiting to be contacted by a cluster"), true
	}
	if i := slices.IndexFunc(metas, hasState); i >= 0 {
		if metas[i].ID == self {
			return waitDecision("this node has state and never bootstraps"), true
		}
		return waitDecision("node %q has state: waiting to be contacted by its cluster", metas[i].ID), true
	}
	if !slices.ContainsFunc(metas, func(m Meta) bool { return m.ID == self }) {
		return waitDecision("this node does not see itself in gossip yet"), true
	}
	return Decision{}, false
}

// describeMisconfiguration describes a configuration error, or returns "". metas must be sorted.
func describeMisconfiguration(expect int, metas []Meta) string {
	addresses := map[string]string{}
	for i, m := range metas {
		switch {
		case i > 0 && metas[i-1].ID == m.ID:
			return fmt.Sprintf("two servers have the id %q: give each a unique id", m.ID)
		// A Meta without a hash was not decoded or not published yet.
		case m.Expect == 0 && m.SeenHash != nil:
			return fmt.Sprintf("node %q has initial_voters, or is a joining node of an older release: use bootstrap_expect there instead, or stop it until the cluster exists", m.ID)
		case m.Expect != expect && m.SeenHash != nil:
			return fmt.Sprintf("node %q expects %d servers and this node %d: set the same bootstrap_expect everywhere", m.ID, m.Expect, expect)
		case m.ClusterAddr != "" && addresses[m.ClusterAddr] != "":
			return fmt.Sprintf("nodes %q and %q advertise the same cluster address %s: give each a unique address", addresses[m.ClusterAddr], m.ID, m.ClusterAddr)
		}
		addresses[m.ClusterAddr] = m.ID
	}
	if len(metas) > expect {
		return fmt.Sprintf("%d servers are visible and %d expected (%s): stop the extra servers and restart the others, or set bootstrap_expect to %d everywhere", len(metas), expect, joinIDs(metas), len(metas))
	}
	return ""
}

// splitFoundersFromJoiners separates the servers of a new cluster from the nodes that wait to be added to it.
func splitFoundersFromJoiners(metas []Meta) (servers, joining []Meta) {
	for _, m := range metas {
		if m.Joining {
			joining = append(joining, m)
		} else {
			servers = append(servers, m)
		}
	}
	return servers, joining
}

func hasState(m Meta) bool { return m.HasState || m.ClusterID != "" }

func waitDecision(format string, args ...any) Decision {
	return Decision{Verdict: Wait, Reason: fmt.Sprintf(format, args...)}
}

func sortedByID(metas []Meta) []Meta {
	return slices.SortedFunc(slices.Values(metas), func(a, b Meta) int { return strings.Compare(a.ID, b.ID) })
}

func joinIDs(metas []Meta) string {
	var names []string
	for _, m := range metas {
		names = append(names, m.ID)
	}
	return strings.Join(names, ", ")
}
