package httpapi

import (
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

var clusterRoutes = []route{
	{kindOperator, "GET", "/v1/cluster", "cluster.read", nil, readAction[clusterView](getCluster), routeDoc{
		id: "getCluster", summary: "Get the cluster",
		description: "Returns the responding node's local view of the cluster. It works even if the other nodes are unreachable.",
		examplePath: "/v1/cluster",
	}},
	{kindOperator, "GET", "/v1/cluster/nodes", "cluster.read", nil, listAction[NodeStatus](listNodes), routeDoc{
		id: "listNodes", summary: "List nodes",
		description: "Queries every node, with a timeout of half a second, and returns them all on a single page.",
		examplePath: "/v1/cluster/nodes",
	}},
	{kindOperator, "GET", "/v1/cluster/health", "cluster.read", nil, readAction[healthView](getHealth), routeDoc{
		id: "getClusterHealth", summary: "Get cluster health",
		description: "Queries every node and reports whether the cluster is healthy, how many failures it can tolerate, and what to " +
			"do. `rondo cluster status` shows the same information.",
		examplePath: "/v1/cluster/health",
	}},
	{kindOperator, "GET", "/v1/cluster/snapshot", "cluster.snapshot", snapshotParameters, readAction[snapshotDownload](getSnapshot), routeDoc{
		id: "getSnapshot", summary: "Download a snapshot",
		description: "Returns a snapshot of every write acknowledged before the request. Keep it as a backup and restore it with " +
			"`rondo snapshot restore`. With `consistency=stale`, it returns this node's local state, which is the only " +
			"option after quorum is lost. Each node serves one download at a time.",
	}},
	{kindAdmin, "POST", "/v1/cluster/nodes", "cluster.write", nil, bodyAction[addNodeBody, nodeChangeView](addNode), routeDoc{
		id: "addNode", summary: "Add a node",
		description: "The node must be running with an empty data directory. It becomes a voter after it has been healthy for a while. " + repeatText,
		rejections:  []store.Reason{"address_taken", "id_taken", "membership_moved", "node_has_state", "node_removed", "node_unreachable", "node_wiped", "not_member", "other_cluster", "too_many_nodes"},
		examplePath: "/v1/cluster/nodes", exampleBody: `{"address":"10.0.0.4:4601","id":"n4"}`,
	}},
	{kindAdmin, "DELETE", "/v1/cluster/nodes/{id}", "cluster.write", nil, bodyAction[emptyBody, nodeChangeView](removeNode), routeDoc{
		id: "removeNode", summary: "Remove a node",
		description: "Removes the node permanently; its id cannot be reused. Fails if too few healthy voters would remain. " + repeatText,
		rejections:  []store.Reason{"last_voter", "membership_moved", "no_quorum", "no_successor", "not_member"},
		examplePath: "/v1/cluster/nodes/n4",
	}},
	{kindAdmin, "POST", "/v1/cluster/leave", "cluster.write", nil, bodyAction[emptyBody, nodeChangeView](leaveCluster), routeDoc{
		id: "leaveCluster", summary: "Leave the cluster",
		description: "The responding node transfers leadership if it is the leader, is removed permanently, responds and stops. " + repeatText,
		rejections:  []store.Reason{"last_voter", "membership_moved", "no_quorum", "no_successor", "not_found", "not_member"},
		examplePath: "/v1/cluster/leave",
	}},
	{kindAdmin, "POST", "/v1/cluster/transfer", "cluster.write", nil, bodyAction[transferBody, transferView](transferLeadership), routeDoc{
		id: "transferLeadership", summary: "Transfer leadership",
		description: "Transfers leadership to the given node, or to the best candidate. Responds when that node is the leader.",
		rejections:  []store.Reason{"membership_moved", "no_successor", "not_found", "not_member"},
		examplePath: "/v1/cluster/transfer", exampleBody: `{"to":"n2"}`,
	}},
	{kindAdmin, "POST", "/v1/cluster/finish-upgrade", "cluster.write", nil, bodyAction[emptyBody, Upgrade](finishUpgrade), routeDoc{
		id: "finishUpgrade", summary: "Finish a rolling upgrade",
		description: "Enables the new version's features. Afterwards you cannot downgrade, and nodes of older versions cannot take " +
			"part. This happens automatically one day after the last node is upgraded. Fails while any node runs an older " +
			"version or does not respond. " + repeatText,
		rejections:  []store.Reason{"not_member", "upgrade_unfinished"},
		examplePath: "/v1/cluster/finish-upgrade",
	}},
	{kindAdmin, "POST", "/v1/cluster/accept-time", "cluster.write", nil, bodyAction[emptyBody, acceptedTimeView](acceptTime), routeDoc{
		id: "acceptTime", summary: "Accept a leap in time",
		description: "Advances cluster time to the nodes' clocks after a leap of more than `cluster.max_leap_days`, for example " +
			"after a long shutdown. This cannot be undone: tokens expire, and data past its retention is deleted. " + repeatText,
		rejections:  []store.Reason{"not_member", "time_ahead"},
		examplePath: "/v1/cluster/accept-time",
	}},
	{kindOperator, "GET", "/metrics", "metrics.read", anyParameter, readAction[string](nil), routeDoc{
		id: "getMetrics", summary: "Get Prometheus metrics",
	}},
	{kindProbe, "GET", "/openapi.yaml", "contract.read", anyParameter, readAction[rawBody](getOpenAPI), routeDoc{
		id: "getOpenAPI", summary: "Get the OpenAPI document",
	}},
	{kindProbe, "GET", "/livez", "health.read", anyParameter, readAction[string](getLivez), routeDoc{
		id: "getLivez", summary: "Check liveness", statuses: []int{200, 503},
	}},
	{kindProbe, "GET", "/readyz", "health.read", anyParameter, readAction[string](getReadyz), routeDoc{
		id: "getReadyz", summary: "Check readiness", statuses: []int{200, 503},
		description: "Reports whether this node should receive traffic. Lists the failing checks, or all checks with `?verbose`. " +
			"Checks marked `[!]`, such as low disk space, report a problem but do not fail the probe.",
	}},
	{kindProbe, "GET", "/servez", "health.read", anyParameter, readAction[string](getServez), routeDoc{
		id: "getServez", summary: "Check for stale reads", statuses: []int{200, 503},
		description: "Reports whether this node can serve stale reads and the console. Unlike `/readyz`, it needs no quorum. It fails " +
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
	Seq     uint64    `json:"seq"`
	Now     timestamp `json:"now"`     // The cluster time.
	Nodes   int       `json:"nodes"`   // The number of nodes that have registered.
	Version string    `json:"version"` // The responding node's version.
	Upgrade Upgrade   `json:"upgrade"`
	// Whether access control is on. If not, anyone who can reach a node has full access.
	Controlled bool `json:"access_controlled"`
	// Whether the responding node rejects clients on other machines until access control is on.
	LocalOnly bool `json:"local_only"`
	// The preferred regions for the leader, best first. Empty means no preference.
	Regions []string `json:"preferred_regions"`
}

func getCluster(a *api, _ *request) (response, error) {
	_, recalled := a.auth.viewAndMonitors()
	v := a.cluster.View(0)
	controlled := v.Settings.Access || recalled != nil
	return okResponse(v, clusterView{
		ClusterID: orNull(v.ClusterID), Leader: orNull(v.Leader), Term: v.Term, Index: v.Index, Seq: v.Seq,
		Now: formatTimestamp(v.NowMs), Nodes: v.Nodes.CountKnown(), Version: a.version, Upgrade: a.cluster.Upgrade(),
		Controlled: controlled, LocalOnly: a.auth.NearbyOnly && !controlled, Regions: preferredRegions(v),
	})
}

func listNodes(a *api, c *request) (response, error) {
	nodes, _, err := nodesWithLossImpact(a, c)
	if err != nil {
		return response{}, err
	}
	list := listView{Items: make([]any, 0, len(nodes))}
	for _, n := range nodes {
		list.Items = append(list.Items, n)
	}
	return response{status: http.StatusOK, body: list}, nil
}
