package operator

import (
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func (h *Handlers) clusterRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindOperator, Method: "GET", Path: "/v1/cluster", Permission: "cluster.read",
			Action: rest.ReadAction[clusterView](getCluster), RouteDoc: rest.RouteDoc{
				ID: "getCluster", Summary: "Get the cluster",
				Description: "Returns the responding node's local view of the cluster. It works even if the other nodes are unreachable.",
				ExamplePath: "/v1/cluster",
			}},
		{Kind: rest.KindOperator, Method: "GET", Path: "/v1/cluster/nodes", Permission: "cluster.read",
			Action: rest.ListAction[rest.NodeStatus](listNodes), RouteDoc: rest.RouteDoc{
				ID: "listNodes", Summary: "List nodes",
				Description: "Queries every node, with a timeout of half a second, and returns them all on a single page.",
				ExamplePath: "/v1/cluster/nodes",
			}},
		{Kind: rest.KindOperator, Method: "GET", Path: "/v1/cluster/health", Permission: "cluster.read",
			Action: rest.ReadAction[healthView](h.getHealth), RouteDoc: rest.RouteDoc{
				ID: "getClusterHealth", Summary: "Get cluster health",
				Description: "Queries every node and reports whether the cluster is healthy, how many failures it can tolerate, and what to " +
					"do. `rondo cluster status` shows the same information.",
				ExamplePath: "/v1/cluster/health",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/disruptions", Permission: "connectors.read",
			Action: rest.ReadAction[disruptionsView](listDisruptions), RouteDoc: rest.RouteDoc{
				ID: "listDisruptions", Summary: "List current disruptions", Tag: "cluster",
				Description: "Returns what is failing in the cluster, its connectors and its webhooks, without addresses or error texts, " +
					"so that supervisors can see it too. A caller without `cluster.read` learns only of cluster problems that stop work.",
				ExamplePath: "/v1/disruptions",
			}},
		{Kind: rest.KindOperator, Method: "GET", Path: "/v1/cluster/snapshot", Permission: "cluster.snapshot", Query: rest.SnapshotParameters,
			Action: rest.ReadAction[SnapshotDownload](h.getSnapshot), RouteDoc: rest.RouteDoc{
				ID: "getSnapshot", Summary: "Download a snapshot",
				Description: "Returns a snapshot of every write acknowledged before the request. Keep it as a backup and restore it with " +
					"`rondo restore`. With `consistency=stale`, it returns this node's local state, which is the only " +
					"option after quorum is lost. Each node serves one download at a time.",
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/cluster/nodes", Permission: "cluster.write",
			Action: rest.BodyAction[addNodeBody, nodeChangeView](h.addNode), RouteDoc: rest.RouteDoc{
				ID: "addNode", Summary: "Add a node",
				Description: "The node must be running with an empty data directory. It becomes a voter after it has been healthy for a " +
					"while. " + idempotentText,
				Rejections: []store.RejectionReason{"address_taken", "id_taken", "membership_moved", "node_has_state", "node_removed",
					"node_unreachable", "node_wiped", "not_member", "other_cluster", "too_many_nodes"},
				ExamplePath: "/v1/cluster/nodes", ExampleBody: `{"address":"10.0.0.4:4601","id":"n4"}`,
			}},
		{Kind: rest.KindAdmin, Method: "DELETE", Path: "/v1/cluster/nodes/{id}", Permission: "cluster.write",
			Action: rest.BodyAction[rest.EmptyBody, nodeChangeView](h.removeNode), RouteDoc: rest.RouteDoc{
				ID: "removeNode", Summary: "Remove a node",
				Description: "Removes the node permanently; its id cannot be reused. Fails if too few healthy voters would remain. " + idempotentText,
				Rejections:  []store.RejectionReason{"last_voter", "membership_moved", "no_quorum", "no_successor", "not_member"},
				ExamplePath: "/v1/cluster/nodes/n4",
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/cluster/leave", Permission: "cluster.write",
			Action: rest.BodyAction[rest.EmptyBody, nodeChangeView](h.leaveCluster), RouteDoc: rest.RouteDoc{
				ID: "leaveCluster", Summary: "Leave the cluster",
				Description: "The responding node transfers leadership if it is the leader, is removed permanently, responds and stops. " +
					idempotentText,
				Rejections:  []store.RejectionReason{"last_voter", "membership_moved", "no_quorum", "no_successor", "not_found", "not_member"},
				ExamplePath: "/v1/cluster/leave",
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/cluster/transfer", Permission: "cluster.write",
			Action: rest.BodyAction[transferBody, transferView](h.transferLeadership), RouteDoc: rest.RouteDoc{
				ID: "transferLeadership", Summary: "Transfer leadership",
				Description: "Transfers leadership to the given node, or to the best candidate. Responds when that node is the leader.",
				Rejections:  []store.RejectionReason{"membership_moved", "no_successor", "not_found", "not_member"},
				ExamplePath: "/v1/cluster/transfer", ExampleBody: `{"to":"n2"}`,
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/cluster/finish-upgrade", Permission: "cluster.write",
			Action: rest.BodyAction[rest.EmptyBody, rest.Upgrade](h.finishUpgrade), RouteDoc: rest.RouteDoc{
				ID: "finishUpgrade", Summary: "Finish a rolling upgrade",
				Description: "Enables the new version's features. Afterwards you cannot downgrade, and nodes of older versions cannot take " +
					"part. This happens automatically one day after the last node is upgraded. Fails while any node runs an older " +
					"version or does not respond. " + idempotentText,
				Rejections:  []store.RejectionReason{"not_member", "upgrade_unfinished"},
				ExamplePath: "/v1/cluster/finish-upgrade",
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/cluster/accept-time", Permission: "cluster.write",
			Action: rest.BodyAction[rest.EmptyBody, acceptedTimeView](h.acceptTime), RouteDoc: rest.RouteDoc{
				ID: "acceptTime", Summary: "Accept a leap in time",
				Description: "Advances cluster time to the nodes' clocks after a leap of more than `cluster.max_leap_days`, for example " +
					"after a long shutdown. This cannot be undone: tokens expire, and data past its retention is deleted. " + idempotentText,
				Rejections:  []store.RejectionReason{"not_member", "time_ahead"},
				ExamplePath: "/v1/cluster/accept-time",
			}},
		{Kind: rest.KindOperator, Method: "GET", Path: "/metrics", Permission: "metrics.read", Query: rest.AnyParameter,
			Action: rest.ReadAction[string](nil), RouteDoc: rest.RouteDoc{
				ID: "getMetrics", Summary: "Get Prometheus metrics",
			}},
		{Kind: rest.KindProbe, Method: "GET", Path: "/openapi.yaml", Permission: "contract.read", Query: rest.AnyParameter,
			Action: rest.ReadAction[rest.RawBody](h.getOpenAPI), RouteDoc: rest.RouteDoc{
				ID: "getOpenAPI", Summary: "Get the OpenAPI document",
			}},
		{Kind: rest.KindProbe, Method: "GET", Path: "/livez", Permission: "health.read", Query: rest.AnyParameter,
			Action: rest.ReadAction[string](getLivez), RouteDoc: rest.RouteDoc{
				ID: "getLivez", Summary: "Check liveness", Statuses: []int{200, 503},
			}},
		{Kind: rest.KindProbe, Method: "GET", Path: "/readyz", Permission: "health.read", Query: rest.AnyParameter,
			Action: rest.ReadAction[string](getReadyz), RouteDoc: rest.RouteDoc{
				ID: "getReadyz", Summary: "Check readiness", Statuses: []int{200, 503},
				Description: "Reports whether this node should receive traffic. Lists the failing checks, or all checks with `?verbose`. " +
					"Checks marked `[!]`, such as low disk space, report a problem but do not fail the probe.",
			}},
		{Kind: rest.KindProbe, Method: "GET", Path: "/servez", Permission: "health.read", Query: rest.AnyParameter,
			Action: rest.ReadAction[string](getServez), RouteDoc: rest.RouteDoc{
				ID: "getServez", Summary: "Check for stale reads", Statuses: []int{200, 503},
				Description: "Reports whether this node can serve stale reads and the console. Unlike `/readyz`, it needs no quorum. It fails " +
					"until the node has caught up once since it started, while it shuts down and, under access control, after a " +
					"minute without a quorum, when the node stops accepting tokens for data.",
			}},
	}
}

const idempotentText = "The request is idempotent: repeating it succeeds."

// Operator routes use the node's local state, because they matter most when the other nodes are
// unreachable.

// A clusterView is the responding node's view of the cluster.
type clusterView struct {
	ClusterID *string `json:"cluster_id"` // The id generated when the cluster was created. It never changes.
	Leader    *string `json:"leader"`     // The leader of the latest term that this node knows of.
	Term      uint64  `json:"term"`       // The latest Raft term.
	Index     uint64  `json:"index"`      // The Raft index that this node has applied.
	// The number of commands, timers and background jobs applied, including rejected ones.
	Seq     uint64           `json:"seq"`
	Now     render.Timestamp `json:"now"`     // The cluster time.
	Nodes   int              `json:"nodes"`   // The number of nodes that have registered.
	Version string           `json:"version"` // The responding node's version.
	Upgrade rest.Upgrade     `json:"upgrade"`
	// Whether access control is on. If not, anyone who can reach a node has full access.
	Controlled bool `json:"access_controlled"`
	// Whether the responding node rejects clients on other machines until access control is on.
	LocalOnly bool `json:"local_only"`
	// The preferred regions for the leader, best first. Empty means no preference.
	Regions []string `json:"preferred_regions"`
}

func getCluster(a *rest.API, _ *rest.Request) (rest.Response, error) {
	_, monitoringTokens := a.Auth.ViewAndMonitors()
	v := a.Cluster.View(0)
	controlled := v.Settings.AccessControlOn || monitoringTokens != nil
	return rest.OKResponse(v, clusterView{
		ClusterID: render.OrNull(v.ClusterID), Leader: render.OrNull(v.Leader), Term: v.Term, Index: v.Index, Seq: v.Seq,
		Now: render.FormatTimestamp(v.NowMs), Nodes: v.Nodes.CountAnnounced(), Version: a.Version, Upgrade: a.Cluster.Upgrade(),
		Controlled: controlled, LocalOnly: a.Auth.LocalOnly && !controlled, Regions: preferredRegions(v),
	})
}

func listNodes(a *rest.API, c *rest.Request) (rest.Response, error) {
	nodes, _, err := nodesWithLossImpact(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	list := render.ListView{Items: make([]any, 0, len(nodes))}
	for _, n := range nodes {
		list.Items = append(list.Items, n)
	}
	return rest.Response{Status: http.StatusOK, Body: list}, nil
}

func (h *Handlers) getOpenAPI(a *rest.API, _ *rest.Request) (rest.Response, error) {
	return rest.Response{Status: http.StatusOK, Body: rest.RawBody{ContentType: "application/yaml", Text: h.OpenAPI}}, nil
}
