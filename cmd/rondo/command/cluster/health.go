package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

// A health is the response of GET /v1/cluster/health.
type health struct {
	State, Says string
	MayFail     uint            `json:"may_fail"`
	Nodes       json.RawMessage // the node list that State is based on
	Outgoing    outgoing
	Webhooks    troubledWebhooks
	Limits      limitWarnings
}

// ask fetches the cluster's health. It leaves h empty if the node's release lacks the endpoint.
func (h *health) ask(ctx context.Context, c *client.Client) error {
	_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/health", nil, h)
	var problem *client.Problem
	if errors.As(err, &problem) && problem.Status == http.StatusNotFound {
		return nil
	}
	return err
}

// complete computes the health locally if the node did not report it.
func (h *health) complete(nodes []nodeStatus) {
	if h.State == "" {
		known := judgedBy(nodes)
		o := clusterhealth.Of(known)
		h.State, h.Says, h.MayFail = o.State, o.Says(known), uint(o.MayFail)
	}
}

func judgedBy(nodes []nodeStatus) []clusterhealth.Node {
	known := make([]clusterhealth.Node, 0, len(nodes))
	for _, n := range nodes {
		known = append(known, clusterhealth.Node{
			ID: n.ID, Voter: n.Role == "voter", Leads: n.Leader, Answers: n.Reachable, Healthy: n.Healthy, Reason: n.Reason, DiskFull: n.DiskFull,
			Region: n.Region, ReadReplica: n.ReadReplica,
		})
		for _, c := range n.Failing {
			known[len(known)-1].Fails(c.Name, c.Detail)
		}
	}
	return known
}

// fault returns an ErrUnhealthy that lists the problems, or nil if the cluster is healthy and
// tolerates mayFail failures. It also judges the nodes itself, because an older release calls a
// cluster with full disks healthy.
func (h *health) fault(nodes []nodeStatus, mayFail uint) error {
	wrong := unequalSettings(nodes)
	leads := false
	for _, n := range judgedBy(nodes) {
		leads = leads || n.Leads
		if !n.Healthy {
			wrong = append(wrong, n.ID+": "+n.Reason)
		}
		if n.DiskFull {
			wrong = append(wrong, n.ID+": the disk is nearly full")
		}
		for _, problem := range n.Problems {
			if !slices.Contains(wrong, problem) {
				wrong = append(wrong, problem)
			}
		}
	}
	switch {
	case !leads:
		wrong = append(wrong, "no leader")
	case h.MayFail < mayFail:
		wrong = append(wrong, fmt.Sprintf("it tolerates %s, and --may-fail requires %d", cli.Count(int(h.MayFail), "node failure"), mayFail))
	case len(wrong) == 0 && h.State == clusterhealth.Well:
		return nil
	case len(wrong) == 0:
		wrong = append(wrong, h.Says)
	}
	return fmt.Errorf("%w: %s", ErrUnhealthy, strings.Join(wrong, "; "))
}
