package httpapi

import (
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

var clusterRoutes = []route{
	{operates, "GET", "/v1/cluster", "cluster.read", nil, shows[clusterView](getCluster), doc{
		id: "getCluster", summary: "Get the cluster",
		about: "Returns the responding node's local view of the cluster. It works even if the other nodes are unreachable.",
		call:  "/v1/cluster",
	}},
	{operates, "GET", "/v1/cluster/nodes", "cluster.read", nil, lists[NodeStatus](listNodes), doc{
		id: "listNodes", summary: "List nodes",
		about: "Queries every node, with a timeout of half a second, and returns them all on a single page.",
		call:  "/v1/cluster/nodes",
	}},
	{operates, "GET", "/v1/cluster/health", "cluster.read", nil, shows[healthView](getHealth), doc{
		id: "getClusterHealth", summary: "Get cluster health",
		about: "Queries every node and reports whether the cluster is healthy, how many failures it can tolerate, and what to " +
			"do. `rondo cluster status` shows the same information.",
		call: "/v1/cluster/health",
	}},
	{operates, "GET", "/v1/cluster/snapshot", "cluster.snapshot", snapshotParameters, shows[download](getSnapshot), doc{
		id: "getSnapshot", summary: "Download a snapshot",
		about: "Returns a snapshot of every write acknowledged before the request. Keep it as a backup and restore it with " +
			"`rondo snapshot restore`. With `consistency=stale`, it returns this node's local state, which is the only " +
			"option after quorum is lost. Each node serves one download at a time.",
	}},
	{administers, "POST", "/v1/cluster/nodes", "cluster.write", nil, takes[addNodeBody, nodeChangeView](addNode), doc{
		id: "addNode", summary: "Add a node",
		about:    "The node must be running with an empty data directory. It becomes a voter after it has been healthy for a while. " + repeatText,
		refusals: []store.Reason{"address_taken", "id_taken", "membership_moved", "node_has_state", "node_removed", "node_unreachable", "node_wiped", "not_member", "other_cluster", "too_many_nodes"},
		call:     "/v1/cluster/nodes", sent: `{"address":"10.0.0.4:4601","id":"n4"}`,
	}},
	{administers, "DELETE", "/v1/cluster/nodes/{id}", "cluster.write", nil, takes[emptyBody, nodeChangeView](removeNode), doc{
		id: "removeNode", summary: "Remove a node",
		about:    "Removes the node permanently; its id cannot be reused. Fails if too few healthy voters would remain. " + repeatText,
		refusals: []store.Reason{"last_voter", "membership_moved", "no_quorum", "no_successor", "not_member"},
		call:     "/v1/cluster/nodes/n4",
	}},
	{administers, "POST", "/v1/cluster/leave", "cluster.write", nil, takes[emptyBody, nodeChangeView](leaveCluster), doc{
		id: "leaveCluster", summary: "Leave the cluster",
		about:    "The responding node transfers leadership if it is the leader, is removed permanently, responds and stops. " + repeatText,
		refusals: []store.Reason{"last_voter", "membership_moved", "no_quorum", "no_successor", "not_found", "not_member"},
		call:     "/v1/cluster/leave",
	}},
	{administers, "POST", "/v1/cluster/transfer", "cluster.write", nil, takes[transferBody, transferView](transferLeadership), doc{
		id: "transferLeadership", summary: "Transfer leadership",
		about:    "Transfers leadership to the given node, or to the best candidate. Responds when that node is the leader.",
		refusals: []store.Reason{"membership_moved", "no_successor", "not_found", "not_member"},
		call:     "/v1/cluster/transfer", sent: `{"to":"n2"}`,
	}},
	{administers, "POST", "/v1/cluster/finish-upgrade", "cluster.write", nil, takes[emptyBody, Upgrade](finishUpgrade), doc{
		id: "finishUpgrade", summary: "Finish a rolling upgrade",
		about: "Enables the new version's features. Afterwards you cannot downgrade, and nodes of older versions cannot take " +
			"part. This happens automatically one day after the last node is upgraded. Fails while any node runs an older " +
			"version or does not respond. " + repeatText,
		refusals: []store.Reason{"not_member", "upgrade_unfinished"},
		call:     "/v1/cluster/finish-upgrade",
	}},
	{administers, "POST", "/v1/cluster/accept-time", "cluster.write", nil, takes[emptyBody, acceptedTimeView](acceptTime), doc{
		id: "acceptTime", summary: "Accept a leap in time",
		about: "Advances cluster time to the nodes' clocks after a leap of more than `cluster.max_leap_days`, for example " +
			"after a long shutdown. This cannot be undone: tokens expire, and data past its retention is deleted. " + repeatText,
		refusals: []store.Reason{"not_member", "time_ahead"},
		call:     "/v1/cluster/accept-time",
	}},
	{operates, "GET", "/metrics", "metrics.read", anyParameter, shows[string](nil), doc{
		id: "getMetrics", summary: "Get Prometheus metrics",
	}},
	{probes, "GET", "/openapi.yaml", "contract.read", anyParameter, shows[document](getOpenAPI), doc{
		id: "getOpenAPI", summary: "Get the OpenAPI document",
	}},
	{probes, "GET", "/livez", "health.read", anyParameter, shows[string](getLivez), doc{
		id: "getLivez", summary: "Check liveness", answers: []int{200, 503},
	}},
	{probes, "GET", "/readyz", "health.read", anyParameter, shows[string](getReadyz), doc{
		id: "getReadyz", summary: "Check readiness", answers: []int{200, 503},
		about: "Reports whether this node should receive traffic. Lists the failing checks, or all checks with `?verbose`. " +
			"Checks marked `[!]`, such as low disk space, report a problem but do not fail the probe.",
	}},
	{probes, "GET", "/servez", "health.read", anyParameter, shows[string](getServez), doc{
		id: "getServez", summary: "Check for stale reads", answers: []int{200, 503},
		about: "Reports whether this node can serve stale reads and the console. Unlike `/readyz`, it needs no quorum. It fails " +
			"until the node has caught up once since it started, while it shuts down and, under access control, after a " +
			"minute without a quorum, when the node stops accepting tokens for data.",
	}},
}

const repeatText = "The request is idempotent: repeating it succeeds."

// Operator routes use the node's local state, because they matter most when the other nodes are
// unreachable.

// A clusterView is the responding node's view of the cluster.
type clusterView struct {
	ClusterID *string `json:"cluster_id"` // The id generated when the cluster was created. It never changes.
	Leader    *string `json:"leader"`     // The leader of the latest term that this node knows of.
	Term      uint64  `json:"term"`       // The latest Raft term.
	Index     uint64  `json:"index"`      // The Raft index that this node has applied.
	// The number of commands, timers and background jobs applied, including rejected ones.
	Seq     uint64  `json:"seq"`
	Now     moment  `json:"now"`     // The cluster time.
	Nodes   int     `json:"nodes"`   // The number of nodes that have registered.
	Version string  `json:"version"` // The responding node's version.
	Upgrade Upgrade `json:"upgrade"`
	// Whether access control is on. If not, anyone who can reach a node has full access.
	Controlled bool `json:"access_controlled"`
	// Whether the responding node rejects clients on other machines until access control is on.
	LocalOnly bool `json:"local_only"`
	// The preferred regions for the leader, best first. Empty means no preference.
	Regions []string `json:"preferred_regions"`
}

func getCluster(a *api, _ *call) (answer, error) {
	_, recalled := a.authState.known()
	v := a.cluster.View(0)
	controlled := v.Settings.Access || recalled != nil
	return show(v, clusterView{
		ClusterID: orNull(v.ClusterID), Leader: orNull(v.Leader), Term: v.Term, Index: v.Index, Seq: v.Seq,
		Now: momentOf(v.NowMs), Nodes: v.Nodes.CountKnown(), Version: a.version, Upgrade: a.cluster.Upgrade(),
		Controlled: controlled, LocalOnly: a.authState.NearbyOnly && !controlled, Regions: preferredRegions(v),
	})
}

func listNodes(a *api, c *call) (answer, error) {
	nodes, _, err := judgedNodes(a, c)
	if err != nil {
		return answer{}, err
	}
	list := listView{Items: make([]any, 0, len(nodes))}
	for _, n := range nodes {
		list.Items = append(list.Items, n)
	}
	return answer{status: http.StatusOK, body: list}, nil
}
