package gossip

import (
	"maps"
	"slices"
	"sync"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/memberlist"
)

const maxMembers = 1024

// table holds the known members. Memberlist calls it with its own locks held, so it only records
// changes and wakes the publishing goroutine.
type table struct {
	silent
	self    string
	logger  hclog.Logger
	changed chan struct{}

	mu       sync.Mutex
	own      Meta
	address  map[string]string // by node id
	promised []byte
	nodes    map[string]Meta
}

func newTable(self string, logger hclog.Logger) *table {
	return &table{self: self, logger: logger, changed: make(chan struct{}, 1), nodes: map[string]Meta{}, address: map[string]string{}}
}

// setOwn sets this node's metadata after checking that it fits, including the hash.
func (t *table) setOwn(m Meta) error {
	m.ID = t.self
	m.SeenHash = make([]byte, seenHashBytes)
	if _, err := m.encode(); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	m.SeenHash = t.own.SeenHash
	t.own = m
	return nil
}

func (t *table) ownAddress() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.address[t.self]
}

// Addresses returns the gossip addresses of the live nodes, including this one, sorted.
func Addresses(g *Gossip) []string {
	g.table.mu.Lock()
	defer g.table.mu.Unlock()
	return slices.Sorted(maps.Values(g.table.address))
}

func (t *table) members() []Meta {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.sorted()
}

// sorted requires the mutex. For this node it returns the current metadata, which may not have
// propagated yet.
func (t *table) sorted() []Meta {
	metas := make([]Meta, 0, len(t.nodes))
	for id, m := range t.nodes {
		if id == t.self {
			m = t.own
		}
		metas = append(metas, m)
	}
	return sortedByID(metas)
}

// show stores the hash of the visible or promised list in this node's metadata, and returns the
// hash.
func (t *table) show() []byte {
	t.mu.Lock()
	t.own.SeenHash, t.promised = Show(t.promised, t.own.Expect, t.sorted())
	t.mu.Unlock()
	return t.NodeMeta(MaxMetaBytes)
}

func (t *table) tell() {
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

func (t *table) note(n *memberlist.Node) {
	m, err := decodeMeta(n.Meta)
	if err != nil || m.ID != n.Name {
		t.logger.Warn("cannot decode a node's gossip metadata; it may run another version", "node", n.Name, "error", err)
		// The node still counts as a member.
		m = Meta{ID: n.Name}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, known := t.nodes[n.Name]; !known && len(t.nodes) >= maxMembers {
		t.logger.Warn("too many gossip members; ignoring a node", "node", n.Name, "max", maxMembers)
		return
	}
	t.address[n.Name] = n.Address() // a memberlist.Node is safe to read only during this callback
	t.nodes[n.Name] = m
	t.tell()
}

// NotifyJoin is called by memberlist.
func (t *table) NotifyJoin(n *memberlist.Node) { t.note(n) }

// NotifyUpdate is called by memberlist.
func (t *table) NotifyUpdate(n *memberlist.Node) { t.note(n) }

// NotifyLeave is called by memberlist, for the dead as well.
func (t *table) NotifyLeave(n *memberlist.Node) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.nodes, n.Name)
	if n.Name != t.self {
		delete(t.address, n.Name)
	}
	t.tell()
}

// NotifyConflict is called by memberlist.
func (t *table) NotifyConflict(existing, other *memberlist.Node) {
	t.logger.Error("duplicate node id: stop one of the nodes and give it a unique id", "node", existing.Name, "address", existing.Address(), "other_address", other.Address())
}

// NodeMeta is called by memberlist.
func (t *table) NodeMeta(limit int) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	raw, err := t.own.encode()
	if err != nil || len(raw) > limit {
		// Unreachable: setOwn has validated the metadata.
		t.logger.Error("failed to publish gossip metadata", "error", err)
		return nil
	}
	return raw
}

// silent implements the unused methods of memberlist.Delegate.
type silent struct{}

func (silent) NotifyMsg([]byte)                {}
func (silent) GetBroadcasts(int, int) [][]byte { return nil }
func (silent) LocalState(bool) []byte          { return nil }
func (silent) MergeRemoteState([]byte, bool)   {}
