package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

// minSiteNodes is the number of nodes with which a site tolerates a failure by itself.
const minSiteNodes = 3

func (o *options) switchoverCommand() *cobra.Command {
	var none, force bool
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "switchover SITE",
		Short: "Move all voters and the leader to one site",
		Long: `Make a region or zone the primary site. Its nodes become the voters, and the other nodes
become the standby. The cluster keeps serving, and loses no write.

The site needs three healthy nodes that are not read replicas. The command changes nothing
if the memory or disk of one of them is nearly full, unless you pass --force.`,
		Example: `  rondo cluster switchover b
  rondo cluster switchover --none    # any site can have voters`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().BoolVar(&none, "none", false, "allow voters in any site")
	cmd.Flags().BoolVar(&force, "force", false, "switch over even if memory or disks in the site are nearly full")
	cmd.Flags().DurationVar(&wait, "wait", 2*time.Minute, "how long to wait for the site's nodes, and then for the move")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if none == (len(args) == 1) || slices.Contains(args, "") {
			return cli.UsageErrorf("pass either a site or --none")
		}
		if !none {
			return o.switchOver(cmd, args[0], wait, force)
		}
		response, err := o.setPrimarySite(cmd.Context(), "")
		if err != nil {
			return err
		}
		return o.printSwitchover(cmd, response, "There is no primary site: any site can have voters.")
	}
	return cmd
}

func (o *options) switchOver(cmd *cobra.Command, site string, wait time.Duration, force bool) error {
	nodes, err := o.awaitNodes(cmd, wait, func(nodes []nodeStatus) error { return checkSiteCanTakeOver(nodes, site) })
	if err == nil && !force {
		err = checkSiteHasRoom(nodes, site)
	}
	if err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	response, err := o.setPrimarySite(cmd.Context(), site)
	if err != nil {
		return err
	}
	nodes, err = o.awaitNodes(cmd, wait, func(nodes []nodeStatus) error { return checkSiteHasVoters(nodes, site) })
	if err != nil {
		return fmt.Errorf("the switchover is not finished, and continues in the background: %w; see rondo cluster status", err)
	}
	voters := joinMatchingNodeIDs(nodes, func(n nodeStatus) bool { return n.Role == "voter" })
	leader := joinMatchingNodeIDs(nodes, func(n nodeStatus) bool { return n.Leader })
	return o.printSwitchover(cmd, response, fmt.Sprintf("Site %s is the primary site. Voters: %s. Leader: %s.", site, voters, leader))
}

func (o *options) setPrimarySite(ctx context.Context, site string) (response []byte, err error) {
	err = o.withClient(ctx, func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodPost, "/v1/cluster/switchover", map[string]string{"site": site}, &response)
		return err
	})
	return response, err
}

func (o *options) printSwitchover(cmd *cobra.Command, response []byte, message string) error {
	if o.format != formatText {
		return o.printResponse(cmd.OutOrStdout(), response)
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), message)
	return err
}

// awaitNodes polls the node list until check accepts it, and says what it waits for.
func (o *options) awaitNodes(cmd *cobra.Command, wait time.Duration, check func([]nodeStatus) error) ([]nodeStatus, error) {
	deadline := time.Now().Add(wait)
	reported := ""
	for {
		var list struct{ Items []nodeStatus }
		if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &list)
			return err
		}); err != nil {
			return nil, err
		}
		if err := checkNoRecoveryStepIsDue(list.Items); err != nil {
			return nil, err
		}
		err := check(list.Items)
		if err == nil || time.Now().After(deadline) {
			return list.Items, err
		}
		if err.Error() != reported {
			reported = err.Error()
			fmt.Fprintf(cmd.ErrOrStderr(), "waiting: %s (--wait ends in %s)\n", reported, time.Until(deadline).Round(time.Second))
		}
		select {
		case <-cmd.Context().Done():
			return nil, err
		case <-time.After(500 * time.Millisecond):
		}
	}
}

// checkNoRecoveryStepIsDue fails if a node serves no requests until an operator runs the command in its reason.
func checkNoRecoveryStepIsDue(nodes []nodeStatus) error {
	for _, n := range nodes {
		if n.ReasonCode == clusterhealth.ReasonRecoveryNeedsOperator {
			return fmt.Errorf("%s: %s", n.ID, n.Reason)
		}
	}
	return nil
}

// adviseOnMissingNodes prefers a failing gossip check, which names nodes that run outside the cluster.
func adviseOnMissingNodes(nodes []nodeStatus) string {
	for _, n := range nodes {
		if detail := n.failureDetail("gossip"); detail != "" {
			return detail
		}
	}
	return "start its nodes, or check their region, zone and read_replica settings; after a failover, run rondo recover --rejoin on them"
}

func (n nodeStatus) isInSite(site string) bool { return n.Region == site || n.Zone == site }

// failureDetail returns why the node fails a check, or "".
func (n nodeStatus) failureDetail(name string) string {
	for _, check := range n.Failing {
		if check.Name == name {
			return check.Detail
		}
	}
	return ""
}

func countNodes(nodes []nodeStatus, matches func(nodeStatus) bool) (count int) {
	for _, n := range nodes {
		if matches(n) {
			count++
		}
	}
	return count
}

func countHealthyCandidates(nodes []nodeStatus, site string) int {
	return countNodes(nodes, func(n nodeStatus) bool { return n.isInSite(site) && n.Healthy && !n.ReadReplica })
}

func checkSiteCanTakeOver(nodes []nodeStatus, site string) error {
	if !slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.Leader }) {
		return errors.New("the cluster has no leader, and a switchover needs one; if the primary site is lost, see /manual/two-sites#failover")
	}
	if healthy := countHealthyCandidates(nodes, site); healthy < minSiteNodes {
		return fmt.Errorf("site %q has %s that may vote, and needs %d; %s",
			site, cli.FormatCount(healthy, "healthy node"), minSiteNodes, adviseOnMissingNodes(nodes))
	}
	return nil
}

// checkSiteHasRoom looks at every node that may vote, because voter placement can pick any of them.
func checkSiteHasRoom(nodes []nodeStatus, site string) error {
	var full []string
	for _, n := range nodes {
		if !n.isInSite(site) || n.ReadReplica {
			continue
		}
		if n.DiskFull {
			full = append(full, "the disk of "+n.ID)
		}
		for _, check := range n.Failing {
			if check.Name == "memory" {
				full = append(full, "the memory of "+n.ID)
			}
		}
	}
	if len(full) == 0 {
		return nil
	}
	return fmt.Errorf("site %q is nearly full (%s), so it could reject new work; add memory or disk space there, or pass --force",
		site, strings.Join(full, ", "))
}

func checkSiteHasVoters(nodes []nodeStatus, site string) error {
	if others := joinMatchingNodeIDs(nodes, func(n nodeStatus) bool { return n.Role == "voter" && !n.isInSite(site) }); others != "" {
		return fmt.Errorf("voters outside site %s: %s", site, others)
	}
	if !slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.Leader && n.Healthy && n.isInSite(site) }) {
		return fmt.Errorf("site %s has no healthy leader", site)
	}
	return checkNoVoteIsDue(nodes, site)
}

// checkNoVoteIsDue relies on the leader's check, because cluster.max_voters may allow no further voter. That check also
// counts unhealthy nodes, so it matters only if the healthy ones suffice for the next odd number of voters.
func checkNoVoteIsDue(nodes []nodeStatus, site string) error {
	voters := countNodes(nodes, func(n nodeStatus) bool { return n.Role == "voter" })
	nextOdd := voters + 1 + voters%2
	isBetweenPromotions := voters%2 == 0
	isDue := slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.PromotionDue })
	if (isDue || isBetweenPromotions) && countHealthyCandidates(nodes, site) >= nextOdd {
		return fmt.Errorf("site %s has %s, and more are due", site, cli.FormatCount(voters, "voter"))
	}
	return nil
}
