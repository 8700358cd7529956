package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	formatText = "text"
	formatJSON = "json"
)

// ErrUnhealthy is returned by `rondo cluster status --check` when the cluster has a problem, or
// tolerates fewer failures than required.
var ErrUnhealthy = errors.New("the cluster is not healthy")

// A nodeStatus is a row of GET /v1/cluster/nodes.
type nodeStatus struct {
	ID            string
	HTTP          string
	Role          string
	Leader        bool
	AppliedIndex  uint64 `json:"applied_index"`
	Version       string
	Reachable     bool
	OpenGossip    bool `json:"open_gossip"`
	AnyHost       bool `json:"any_host"`
	Healthy       bool
	Reason        string
	ReasonCode    string `json:"reason_code"`
	PromotionDue  bool   `json:"promotion_due"`
	LagEntries    uint64 `json:"lag_entries"`
	LastContactMs int64  `json:"last_contact_ms"`
	ClockSkewMs   int64  `json:"clock_skew_ms"`
	nodePlacement
	DiskFull       bool   `json:"disk_full"`
	IfRemoved      string `json:"if_removed"`
	TimeZoneData   string `json:"time_zone_data"`
	Memory         *memoryStatus
	Backups        *backupStatus
	SharedSettings map[string]string `json:"shared_settings"`
	CannotReach    []string          `json:"cannot_reach"`
	Failing        []struct{ Name, Detail string }
	Problems       []struct{ Code, Detail string }
}

func (o *options) statusCommand() *cobra.Command {
	var check, checksURL, checksRegions bool
	var mayFail uint
	var wait time.Duration
	cmd := &cobra.Command{
		Use:     "status",
		Short:   "Show the role, replication lag, clock skew and health of every node",
		Args:    cobra.NoArgs,
		Example: "  rondo cluster status --check --may-fail 1 --wait 2m    # wait until the next node may be stopped",
	}
	cmd.Flags().BoolVar(&check, "check", false, "fail unless the cluster accepts new work, all nodes are healthy and no problem or promotion is pending")
	cmd.Flags().UintVar(&mayFail, "may-fail", 0,
		"with --check: also fail unless the cluster tolerates this many node failures, and the primary site has its votes")
	cmd.Flags().BoolVar(&checksURL, "public-url", false,
		"with --check: also fail if the floating address has a problem, or the public URL may not survive the failures of --may-fail")
	cmd.Flags().BoolVar(&checksRegions, "region-may-fail", false,
		"with --check: also fail unless the cluster keeps its quorum without any one region")
	cmd.Flags().DurationVar(&wait, "wait", 0, "with --check: how long to wait for the cluster to become healthy")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if wait != 0 && !check {
			return cli.UsageErrorf("--wait requires --check")
		}
		if cmd.Flags().Changed("may-fail") && !check {
			return cli.UsageErrorf("--may-fail requires --check")
		}
		if checksURL && !check {
			return cli.UsageErrorf("--public-url requires --check")
		}
		if checksRegions && !check {
			return cli.UsageErrorf("--region-may-fail requires --check")
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), wait)
		defer cancel()
		for {
			report, err := fetchStatusReport(cmd.Context(), o, check)
			if err == nil && o.format == formatText {
				report.shortenRepeatedReasons()
			}
			if check && err == nil {
				err = report.health.checkHealthy(report.nodes, mayFail)
			}
			if checksURL && err == nil {
				err = report.health.checkPublicURL(report.nodes, mayFail)
			}
			if checksRegions && err == nil {
				err = checkRegionMayFail(report.nodes)
			}
			if usage := new(cli.UsageError); err == nil || ctx.Err() != nil || errors.As(err, &usage) {
				if report != nil {
					err = errors.Join(report.print(cmd.OutOrStdout(), o), err)
				}
				return err
			}
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
	}
	return cmd
}

// A statusReport holds the responses that the status output is built from.
type statusReport struct {
	raw    []byte // the list of nodes
	nodes  []nodeStatus
	info   clusterInfo
	health clusterHealth
	keys   secretsKeyStatuses
}

func fetchStatusReport(ctx context.Context, o *options, check bool) (*statusReport, error) {
	var report statusReport
	if err := o.withClient(ctx, func(ctx context.Context, c *client.Client) error {
		err := report.fetchNodes(ctx, c, check || o.format == formatText)
		if err == nil && o.format == formatText {
			_, err = c.Do(ctx, http.MethodGet, "/v1/cluster", nil, &report.info)
		}
		if err == nil && o.format == formatText {
			err = report.keys.fetch(ctx, c)
		}
		return err
	}); err != nil {
		return nil, addStoppedNodeHint(err, o.serverAddresses())
	}
	var list struct{ Items []nodeStatus }
	if err := json.Unmarshal(report.raw, &list); err != nil {
		return nil, fmt.Errorf("read the list of nodes: %w", err)
	}
	report.nodes = list.Items
	return &report, nil
}

// fetchNodes fetches the nodes. It prefers the list embedded in the health response, so that the two
// are consistent.
func (report *statusReport) fetchNodes(ctx context.Context, c *client.Client, withHealth bool) error {
	if withHealth {
		if err := report.health.fetch(ctx, c); err != nil {
			return err
		}
	}
	if len(report.health.Nodes) > 0 {
		report.raw = fmt.Appendf(nil, `{"items":%s,"next_page_token":null}`+"\n", report.health.Nodes)
		return nil
	}
	_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &report.raw)
	return err
}

func (report *statusReport) print(out io.Writer, o *options) error {
	if o.format != formatText {
		return o.printResponse(out, report.raw)
	}
	err := printNodeTable(out, report.nodes, isTerminal(out))
	advice := []string{
		report.health.Says, strings.Join(report.health.Notices, "\n"),
		memoryHint(report.nodes), timeZoneDataHint(report.nodes),
		preferredRegionsHint(report.info.Regions), report.health.Outgoing.statusHint(),
		report.health.Webhooks.warning(), report.health.Connectors.warning(), report.health.Limits.warning(), report.keys.missingKeyWarning(),
		report.info.Upgrade.upgradeHint(), backupsHint(report.nodes, time.Now()), report.info.openAccessWarning(report.nodes),
	}
	if !slices.ContainsFunc(report.nodes, func(n nodeStatus) bool { return n.Leader }) {
		advice = advice[:1] // the rest needs a leader, and may come from a state that is not loaded yet
	}
	for _, message := range append(advice, settingsWarning(report.nodes), gossipWarning(report.nodes), hostWarning(report.nodes)) {
		if err == nil && message != "" {
			_, err = fmt.Fprint(out, "\n", message, "\n")
		}
	}
	return err
}

// clusterInfo holds the cluster-wide fields of GET /v1/cluster.
type clusterInfo struct {
	Upgrade    *upgradeStatus
	Controlled *bool    `json:"access_controlled"` // nil: the release has no access control
	LocalOnly  bool     `json:"local_only"`
	Regions    []string `json:"preferred_regions"`
}

// openAccessWarning returns a warning if other machines can reach the cluster without access control.
func (c clusterInfo) openAccessWarning(nodes []nodeStatus) string {
	reached := slices.ContainsFunc(nodes, func(n nodeStatus) bool {
		address, err := netip.ParseAddrPort(n.HTTP)
		return n.HTTP != "" && !strings.HasPrefix(n.HTTP, "localhost:") && (err != nil || !address.Addr().IsLoopback())
	})
	if !reached || c.Controlled != nil && *c.Controlled {
		return ""
	}
	if c.LocalOnly {
		return "Access control is off, so this node serves only clients on its own machine. To admit others, run: rondo access start"
	}
	return "WARNING: access control is off and the cluster is reachable from other machines: every client has full access. To enable it, run: rondo access start"
}

// joinMatchingNodeIDs returns the ids of the matching nodes, separated by commas.
func joinMatchingNodeIDs(nodes []nodeStatus, matches func(nodeStatus) bool) string {
	var ids []string
	for _, n := range nodes {
		if matches(n) {
			ids = append(ids, n.ID)
		}
	}
	return strings.Join(ids, ", ")
}

// gossipWarning names the nodes that accept gossip without a key from other machines.
func gossipWarning(nodes []nodeStatus) string {
	open := joinMatchingNodeIDs(nodes, func(n nodeStatus) bool { return n.OpenGossip })
	if open == "" {
		return ""
	}
	return "WARNING: gossip without a key is accepted from other machines by " + open +
		". Anyone who reaches the gossip port can name wrong nodes. Set gossip.secret_key on all nodes, " +
		"and leave gossip.encrypt at \"required\" (/manual/security#enable-tls-on-a-running-cluster)."
}

// hostWarning names the nodes of an upgraded cluster that do not check the Host header.
func hostWarning(nodes []nodeStatus) string {
	open := joinMatchingNodeIDs(nodes, func(n nodeStatus) bool { return n.AnyHost })
	if open == "" {
		return ""
	}
	return "WARNING: any host name is accepted without access control by " + open +
		`. A web page can read and change data through DNS rebinding. Set http.allowed_hosts to the names that your clients use (the nodes log them), or to ["localhost"] if there are none, and restart the nodes.`
}

// An upgradeStatus is the upgrade status in GET /v1/cluster.
type upgradeStatus struct {
	Finished          bool
	WaitsFor          string `json:"waits_for"`
	DowngradeDeadline string `json:"way_back_closes"`
}

// upgradeHint describes an unfinished upgrade, or returns "".
func (u *upgradeStatus) upgradeHint() string {
	switch {
	case u == nil || u.Finished:
		return ""
	case u.WaitsFor != "":
		return "The rolling upgrade is not finished, so new features are disabled: " + u.WaitsFor + "."
	case u.DowngradeDeadline != "":
		return "Every node is upgraded. The downgrade window closes at " + u.DowngradeDeadline + ", which enables new features. To close it now, run: rondo cluster finish-upgrade."
	default:
		return "Every node is upgraded. New features are disabled until you close the downgrade window: rondo cluster finish-upgrade."
	}
}
