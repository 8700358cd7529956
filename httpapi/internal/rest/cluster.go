package rest

import (
	"context"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// Cluster is the interface that the API needs from its node. It must be safe for concurrent use.
type Cluster interface {
	Proposer
	Viewer

	// Read returns an immutable view that is at least as new as minIndex. The read is
	// linearizable, using a read fence, unless stale is true, in which case it uses this node's
	// local state.
	Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error)

	// Changed returns a channel that is closed when this node next applies an entry. Call it
	// before View(0) so that no change is missed.
	Changed() <-chan struct{}

	// Applied returns the Raft index that this node has applied. Await blocks until that index
	// is at least index, or returns an error when ctx ends.
	Applied() uint64
	Await(ctx context.Context, index uint64) error

	// Age bounds the staleness of this node's views: they contain every write that any node
	// acknowledged longer ago. It is math.MaxInt64 until this process first reaches a leader.
	Age() time.Duration

	// Nodes describes the cluster's nodes, sorted by id.
	Nodes(ctx context.Context) ([]NodeStatus, error)

	// Upgrade reports the progress of a rolling upgrade.
	Upgrade() Upgrade

	// Health returns this node's readiness checks.
	Health() []Check

	// Alive is the liveness check. It returns the reason to kill this process, or nil.
	Alive() error
}

// A Viewer provides this node's local state without contacting other nodes.
type Viewer interface {
	// View returns a view at least as new as index, which this node must have applied.
	View(index uint64) *store.State

	// Borrow is like View, but the caller calls release exactly once when done. This saves a
	// lightly loaded node one clone per write. After releaseAll the state, its tables and its
	// iterators may change, but rows already read do not. Never calling releaseAll costs one
	// clone.
	Borrow(index uint64) (s *store.State, release func())

	// Copy returns a private, mutable copy of View(0). Changes to it do not affect the cluster.
	Copy() *store.State
}

// A Proposer submits commands to the cluster.
type Proposer interface {
	// Propose sets NotAfterMs, sends the item to the leader and returns its outcome. It also
	// returns a Raft index that this node has applied and that is at or after the item's entry.
	// An Unavailable error means that there is no outcome. Propose returns no later than the end
	// of ctx.
	Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error)

	// ProposeInOrder proposes several items of one caller, which take effect in order. It calls
	// report for each item, also in order. A rejection does not stop later items. If an item has
	// no outcome, later items take effect only if they were sent together with it.
	ProposeInOrder(ctx context.Context, items []fsm.Item, report func(store.Outcome, uint64, error))
}

// Unavailable is implemented by the errors of Propose and Read.
type Unavailable interface {
	error
	Code() string              // problem code: no_leader, deadline, too_busy, ...
	Outcome() string           // "rejected": the command was not and will not be applied; "unknown": it may be
	RetryAfter() time.Duration // how long the client should wait before retrying
}

// An Upgrade is the status of a rolling upgrade. Until the upgrade is finished, new features are
// rejected and any node can be downgraded.
type Upgrade struct {
	Finished          bool             `json:"finished"`        // Whether all nodes run the newer version and its features can be used.
	Semantics         uint32           `json:"semantics"`       // The active feature level, which every node can read.
	WaitsFor          *string          `json:"waits_for"`       // The nodes that still run an older version, and what to do; null if there are none.
	DowngradeDeadline render.Timestamp `json:"way_back_closes"` // When the upgrade finishes automatically, ruling out a downgrade; null if it must be finished manually.
}

// NewUpgradeStatus builds an Upgrade. An empty waitsFor and a zero closesMs become null.
func NewUpgradeStatus(finished bool, featureLevel uint32, waitsFor string, closesMs int64) Upgrade {
	return Upgrade{finished, featureLevel, render.OrNull(waitsFor), render.FormatTimestamp(closesMs)}
}

// A Check is one readiness check, shown as a line of /readyz.
type Check struct {
	Name        string
	OK          bool
	Detail      string
	FailsProbes Probes // the probes that fail if the check does
}

// Probes is a set of probes.
type Probes uint8

// The probes that a check can fail.
const (
	Readiness Probes = iota // /readyz
	NoProbe                 // the problem concerns the cluster, and this node still works
	AllProbes               // /readyz and /servez
)

// FailsReadiness reports whether the check fails readiness.
func (c Check) FailsReadiness() bool { return !c.OK && c.FailsProbes != NoProbe }

// FormatLine formats a check for a probe.
func (c Check) FormatLine() string {
	mark, word := "[+]", " ok"
	switch {
	case c.FailsReadiness():
		mark, word = "[-]", ""
	case !c.OK:
		mark, word = "[!]", ""
	}
	return strings.TrimRight(mark+c.Name+word+" "+c.Detail, " ") + "\n"
}

// A virtualClock is a Cluster that does not run on the system's time.
type virtualClock interface{ Now() time.Time }

// ClusterNowMs returns the end of ongoing waits. The state's own clock stands still between entries.
func ClusterNowMs(cluster Cluster, v *store.State) int64 {
	now := time.Now
	if virtual, ok := cluster.(virtualClock); ok {
		now = virtual.Now
	}
	return max(v.NowMs, now().UnixMilli())
}

// NowMs is ClusterNowMs for the node that serves the request. Within a batch, a change set or a dry run, it is v's time.
func (c *Request) NowMs(v *store.State) int64 {
	if c.servedBy == nil {
		return v.NowMs
	}
	return ClusterNowMs(c.servedBy.Cluster, v)
}
