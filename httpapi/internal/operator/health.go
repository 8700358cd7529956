package operator

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A healthView is the health of the cluster, as reported by the nodes that currently respond.
type healthView struct {
	// `well`: there is a leader and all nodes are healthy. `impaired`: there is a leader,
	// but the cluster has a problem; see `to_do`. `leaderless`: there is no leader; an election takes less than a
	// second. `stopped`: too few nodes are healthy for a quorum, so writes fail.
	State   string               `json:"state"`
	Says    string               `json:"says"`     // A human-readable summary, with the next step.
	Voters  int                  `json:"voters"`   // The number of voters.
	Healthy int                  `json:"healthy"`  // The number of healthy voters or, while there is no leader, of reachable voters.
	MayFail int                  `json:"may_fail"` // How many more voters can fail and leave a quorum that is healthy and connected.
	ToDo    []operatorActionView `json:"to_do"`    // Recommended actions, most urgent first.
	Nodes   []rest.NodeStatus    `json:"nodes"`    // The nodes, as in the node list.

	// Whether new conversations are accepted. False without a leader, and while full disks, full memory or
	// the idempotency key limit reject them.
	AcceptsWork bool `json:"accepts_work"`

	// How many more nodes can fail without losing quorum or the public URL, as checked by the nodes' requests to each other's
	// public port. It is 0 if the URL leads to one node only, and is otherwise omitted without a floating address.
	URLMayFail *int `json:"url_may_fail,omitempty"`

	PrimarySite string `json:"primary_site,omitempty"` // The site that should hold all voters. Omitted if there is none.

	// The region or zone that holds a quorum until the votes can be spread again, as while another is lost. Omitted if there is none.
	QuorumSite string `json:"quorum_site,omitempty"`

	Outgoing outgoingView         `json:"outgoing"` // The status of outgoing requests to other systems.
	Webhooks []webhookTroubleView `json:"webhooks"` // Webhooks that need attention.
	Limits   []limitWarningView   `json:"limits"`   // Limits that are reached, or will be within six hours.

	Connectors []connectorTroubleView `json:"connectors"` // Connectors that have failed items.

	// What deserves attention but does not affect `state`, such as the reason for a change of leader, or a
	// failing receiver and the node that sends to it. Omitted if there is nothing.
	Notices []string `json:"notices,omitempty"`
}

// An operatorActionView is a recommended operator action.
type operatorActionView struct {
	// `start_node`: the node does not respond. `mend_node`: the node needs repair; see its
	// `reason`. `make_room`: the node's disk is nearly full. `add_nodes`: all nodes are healthy,
	// but the cluster cannot tolerate a failure. `resolve`: the cluster has another problem, such
	// as a pending promotion, a cloned node or a wrong time; see `says`.
	Do   string  `json:"do"`
	Node *string `json:"node"` // The node's id; null if the action concerns the whole cluster.
	Says string  `json:"says"` // A human-readable description of the action.
}

func (h *Handlers) getHealth(a *rest.API, c *rest.Request) (rest.Response, error) {
	nodes, known, err := ReadNodeHealth(c.Ctx, a)
	if err != nil {
		return rest.Response{}, err
	}
	o := clusterhealth.AssessClusterHealth(known)
	v := a.Cluster.View(0)
	clusterhealth.MarkPrimarySite(known, v.Settings.Regions.PrimarySite)
	urlMayFail := findURLTolerance(a, nodes)
	if urlMayFail != nil {
		*urlMayFail = min(*urlMayFail, o.FailureTolerance)
		o.URLShortfall = o.FailureTolerance - *urlMayFail
	}
	view := healthView{State: o.State, Says: o.Summary(known), Voters: o.Voters, Healthy: o.Healthy, MayFail: o.FailureTolerance,
		ToDo: []operatorActionView{}, Nodes: render.OrEmpty(nodes),
		AcceptsWork: o.AcceptsWork, Outgoing: viewOutgoing(v), Webhooks: unhealthyWebhooks(v), Limits: limitWarnings(v)}
	view.URLMayFail = urlMayFail
	view.PrimarySite = v.Settings.Regions.PrimarySite
	view.QuorumSite = clusterhealth.TemporaryQuorumSite(known)
	view.Connectors = connectorsWithFailedItems(v)
	view.Notices = append(healthNotices(v, nodes), h.DescribeSetupProblems(a, v, c.Principal.Caller(v))...)
	for _, d := range o.Actions {
		view.ToDo = append(view.ToDo, operatorActionView{d.Kind, render.OrNull(d.Node), d.Describe(known)})
	}
	return rest.Response{Status: http.StatusOK, Body: view}, nil
}

// A urlJudge is a cluster whose nodes may have a floating address.
type urlJudge interface {
	// URLTolerance returns how many node failures the public URL survives, if this node has the floating address.
	URLTolerance() (failures int, isKnown bool)
}

// findURLTolerance returns nil if nothing is known about the public URL's failover.
func findURLTolerance(a *rest.API, nodes []rest.NodeStatus) *int {
	if len(nodes) > 1 && slices.ContainsFunc(nodes, isNeededForURL) {
		return new(0)
	}
	if judge, ok := a.Cluster.(urlJudge); ok {
		if failures, isKnown := judge.URLTolerance(); isKnown {
			return &failures
		}
	}
	for _, n := range nodes { // this node is in another subnet
		if slices.ContainsFunc(n.Problems, func(p rest.NodeProblem) bool { return p.Code == "floating_address_failing" }) {
			return new(0)
		}
	}
	return nil
}

func isNeededForURL(n rest.NodeStatus) bool {
	return n.IsOnlyURLTarget || slices.ContainsFunc(n.Problems, func(p rest.NodeProblem) bool { return p.Code == "url_on_one_node" })
}

// nodesWithLossImpact returns the status of each node and the impact of losing or removing it.
func nodesWithLossImpact(a *rest.API, c *rest.Request) ([]rest.NodeStatus, []clusterhealth.Node, error) {
	nodes, err := a.Cluster.Nodes(c.Ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("get node status: %w", err)
	}
	known := make([]clusterhealth.Node, 0, len(nodes))
	for _, n := range nodes {
		known = append(known, clusterhealth.Node{
			ID: n.ID, Voter: n.Role == "voter", IsLeader: n.Leader, Reachable: n.Reachable, Healthy: n.Healthy, Reason: n.Reason, DiskFull: n.Full,
			Region: n.Region, ReadReplica: n.ReadReplica, Zone: n.Zone, Lag: time.Duration(n.LagMs) * time.Millisecond,
			ReasonCode: n.ReasonCode, CannotReach: n.CannotReach,
		})
		for _, c := range n.Failing {
			known[len(known)-1].RecordFailedCheck(c.Name, c.Detail)
		}
	}
	for i := range nodes {
		if nodes[i].Failing == nil {
			nodes[i].Failing = []rest.NodeCheck{}
		}
		nodes[i].IfLost, nodes[i].IfRemoved = clusterhealth.EffectOfNodeLoss(known, nodes[i].ID), clusterhealth.EffectOfNodeRemoval(known, nodes[i].ID)
	}
	return nodes, known, nil
}

// webhookLateAfterMs is how long deliveries must fail before a webhook is reported as late.
const webhookLateAfterMs = int64(10 * time.Minute / time.Millisecond)

// A webhookTroubleView is a webhook that needs attention.
type webhookTroubleView struct {
	Webhook store.WebhookID `json:"webhook"` // The webhook's id.
	// `gone`: disabled because its server responded with 410. `failing`: disabled because
	// deliveries failed for three days. `late`: deliveries have failed for more than ten
	// minutes. `missed`: within the last day, events expired before they could be delivered.
	// `given_up`: the webhook has dead letters; it can also be listed with another trouble.
	Trouble string           `json:"trouble"`
	Since   render.Timestamp `json:"since"` // When deliveries began to fail or, for `missed`, when the latest event was missed.

	GivenUp int `json:"given_up,omitempty"` // For `given_up`, the number of dead letters.
}

// unhealthyWebhooks returns the webhooks that need attention, sorted by id.
func unhealthyWebhooks(v *store.State) []webhookTroubleView {
	list := []webhookTroubleView{}
	for row := range v.Webhooks.AscendByID("") {
		isListed := false
		for _, d := range classifyWebhook(v, row) {
			if d.Reason == "late" && v.NowMs-d.sinceMs < webhookLateAfterMs || d.Reason == "missed" && isListed {
				continue
			}
			list = append(list, webhookTroubleView{row.ID, d.Reason, render.FormatTimestamp(d.sinceMs), d.count})
			isListed = true
		}
	}
	return list
}

// A connectorTroubleView is a connector that has failed items.
type connectorTroubleView struct {
	Connector   store.ConnectorID `json:"connector"`    // The connector's id.
	FailedItems int               `json:"failed_items"` // The number of its failed items.
}

func connectorsWithFailedItems(v *store.State) []connectorTroubleView {
	list := []connectorTroubleView{}
	for c := range v.Connectors.Active() {
		for _, d := range classifyConnector(v, c) {
			if d.Kind == "connector_failed_items" {
				list = append(list, connectorTroubleView{c.ID, d.count})
			}
		}
	}
	return list
}
