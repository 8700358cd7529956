package httpapi

import (
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/httpapi/clusterhealth"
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
	MayFail int                  `json:"may_fail"` // How many more voters can fail without losing quorum.
	ToDo    []operatorActionView `json:"to_do"`    // Recommended actions, most urgent first.
	Nodes   []NodeStatus         `json:"nodes"`    // The nodes, as in the node list.

	// Whether new conversations are accepted. False without a leader, and while full disks or
	// the idempotency key limit reject them.
	Accepts bool `json:"accepts_work"`

	Outgoing outgoingView         `json:"outgoing"` // The status of outgoing requests to other systems.
	Webhooks []webhookTroubleView `json:"webhooks"` // Webhooks that need attention.
	Limits   []limitWarningView   `json:"limits"`   // Limits that are reached, or will be within six hours.
}

// A operatorActionView is a recommended operator action.
type operatorActionView struct {
	// `start_node`: the node does not respond. `mend_node`: the node needs repair; see its
	// `reason`. `make_room`: the node's disk is nearly full. `add_nodes`: all nodes are healthy,
	// but the cluster cannot tolerate a failure. `resolve`: the cluster has another problem, such
	// as a pending promotion, a cloned node or a wrong time; see `says`.
	Do   string  `json:"do"`
	Node *string `json:"node"` // The node's id; null if the action concerns the whole cluster.
	Says string  `json:"says"` // A human-readable description of the action.
}

func getHealth(a *api, c *request) (response, error) {
	nodes, known, err := nodesWithLossImpact(a, c)
	if err != nil {
		return response{}, err
	}
	o := clusterhealth.Of(known)
	v := a.cluster.View(0)
	view := healthView{State: o.State, Says: o.Says(known), Voters: o.Voters, Healthy: o.Healthy, MayFail: o.MayFail, ToDo: []operatorActionView{}, Nodes: nodes,
		Accepts: o.Accepts, Outgoing: viewOutgoing(v), Webhooks: troubledWebhooks(v), Limits: limitWarnings(v)}
	for _, d := range o.ToDo {
		view.ToDo = append(view.ToDo, operatorActionView{d.Do, orNull(d.Node), d.Says(known)})
	}
	return response{status: http.StatusOK, body: view}, nil
}

// nodesWithLossImpact returns the status of each node and the impact of losing or removing it.
func nodesWithLossImpact(a *api, c *request) ([]NodeStatus, []clusterhealth.Node, error) {
	nodes, err := a.cluster.Nodes(c.ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("get node status: %w", err)
	}
	known := make([]clusterhealth.Node, 0, len(nodes))
	for _, n := range nodes {
		known = append(known, clusterhealth.Node{
			ID: n.ID, Voter: n.Role == "voter", Leads: n.Leader, Answers: n.Reachable, Healthy: n.Healthy, Reason: n.Reason, DiskFull: n.Full,
			Region: n.Region, ReadReplica: n.ReadReplica,
		})
		for _, c := range n.Failing {
			known[len(known)-1].Fails(c.Name, c.Detail)
		}
	}
	for i := range nodes {
		if nodes[i].Failing == nil {
			nodes[i].Failing = []NodeCheck{}
		}
		nodes[i].IfLost, nodes[i].IfRemoved = clusterhealth.IfLost(known, nodes[i].ID), clusterhealth.IfRemoved(known, nodes[i].ID)
	}
	return nodes, known, nil
}
