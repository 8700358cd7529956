package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

// A clusterHealth is the response of GET /v1/cluster/health.
type clusterHealth struct {
	State, Says string
	MayFail     uint            `json:"may_fail"`
	URLMayFail  *uint           `json:"url_may_fail"` // nil if unknown
	PrimarySite string          `json:"primary_site"`
	Nodes       json.RawMessage // the node list that State is based on
	Outgoing    outgoingRequestsStatus
	Webhooks    unhealthyWebhooks
	Connectors  unhealthyConnectors
	Limits      limitWarnings
	Notices     []string
}

// fetch fetches the cluster's health.
func (h *clusterHealth) fetch(ctx context.Context, c *client.Client) error {
	_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/health", nil, h)
	return err
}

func toHealthNodes(nodes []nodeStatus) []clusterhealth.Node {
	known := make([]clusterhealth.Node, 0, len(nodes))
	for _, n := range nodes {
		known = append(known, clusterhealth.Node{
			ID: n.ID, Voter: n.Role == "voter", IsLeader: n.Leader, Reachable: n.Reachable, Healthy: n.Healthy, Reason: n.Reason, DiskFull: n.DiskFull,
			Region: n.Region, Zone: n.Zone, ReadReplica: n.ReadReplica, ReasonCode: n.ReasonCode, CannotReach: n.CannotReach,
		})
		for _, c := range n.Failing {
			known[len(known)-1].RecordFailedCheck(c.Name, c.Detail)
		}
	}
	return known
}

// checkHealthy returns an ErrUnhealthy that lists the problems, or nil if the cluster is healthy and
// tolerates mayFail failures.
func (h *clusterHealth) checkHealthy(nodes []nodeStatus, mayFail uint) error {
	problems := mismatchedSettings(nodes)
	known := toHealthNodes(nodes)
	clusterhealth.MarkPrimarySite(known, h.PrimarySite)
	if lent := clusterhealth.DescribeLentVotes(known); lent != "" && mayFail > 0 {
		problems = append(problems, lent)
	}
	for _, n := range nodes {
		for _, p := range n.Problems {
			if p.Code == "removals_undecided" { // it continues a revert, which fails the check too
				problems = append(problems, p.Detail)
			}
		}
	}
	leads := false
	for _, n := range known {
		leads = leads || n.IsLeader
		if !n.Healthy {
			problems = append(problems, n.ID+": "+n.Reason)
		}
		if n.DiskFull {
			problems = append(problems, n.ID+": the disk is nearly full")
		}
		for _, problem := range slices.Concat(n.Problems, n.FailedLinks) {
			if !slices.Contains(problems, problem) {
				problems = append(problems, problem)
			}
		}
	}
	switch {
	case !leads:
		problems = append(problems, "no leader")
	case h.MayFail < mayFail:
		problems = append(problems, fmt.Sprintf("it tolerates %s, and --may-fail requires %d", cli.FormatCount(int(h.MayFail), "node failure"), mayFail))
	case len(problems) == 0 && h.State == clusterhealth.StateHealthy:
		return nil
	case len(problems) == 0:
		problems = append(problems, h.Says)
	}
	return fmt.Errorf("%w: %s", ErrUnhealthy, strings.Join(problems, "; "))
}

// checkPublicURL returns an ErrUnhealthy if the public URL has a problem, or may not survive mayFail node failures.
func (h *clusterHealth) checkPublicURL(nodes []nodeStatus, mayFail uint) error {
	var problems []string
	for _, n := range nodes {
		for _, p := range n.Problems {
			if p.Code == "floating_address_failing" || p.Code == "url_on_one_node" && mayFail > 0 {
				problems = append(problems, p.Detail)
			}
		}
	}
	if h.URLMayFail != nil && *h.URLMayFail < mayFail {
		survived := cli.FormatCount(int(*h.URLMayFail), "node failure")
		problems = append(problems, fmt.Sprintf("The public URL is known to survive %s, and --may-fail requires %d", survived, mayFail))
	}
	if len(problems) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrUnhealthy, strings.Join(problems, " "))
}

// checkRegionMayFail returns an ErrUnhealthy unless any one region may fail.
func checkRegionMayFail(nodes []nodeStatus) error {
	if risk := clusterhealth.DescribeRegionRisk(toHealthNodes(nodes)); risk != "" {
		return fmt.Errorf("%w: %s, and --region-may-fail requires that any one region may fail (/manual/operate#three-regions)",
			ErrUnhealthy, risk)
	}
	return nil
}
