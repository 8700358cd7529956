package clusterhealth

import (
	"fmt"
	"slices"
	"strings"
)

// NodesInSite returns the ids of a site's nodes.
func NodesInSite(nodes []Node, site string) (ids []string) {
	byRegion := spansRegions(nodes)
	for _, n := range nodes {
		if site != "" && n.site(byRegion) == site {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// SiteKind returns what the cluster's sites are: "region" or "zone".
func SiteKind(nodes []Node) string {
	if spansRegions(nodes) {
		return "region"
	}
	return "zone"
}

// DescribeLostSite says in a few words that a site does not respond.
func DescribeLostSite(nodes []Node, site string) string {
	if spansRegions(nodes) {
		return "Region " + site + " does not respond"
	}
	return "Zone " + site + " does not respond"
}

// mergeLostSites replaces the advice to start or remove each node of a silent site with one action, which comes first. A site
// usually returns with its data, and a removed node cannot. Without a leader, the nodes are needed now, so their actions stay.
func mergeLostSites(actions []Action, nodes []Node) []Action {
	if !hasLeader(nodes) {
		return actions
	}
	isJustDown := func(n Node) bool {
		return slices.Contains(actions, Action{Kind: ActionStartNode, Node: n.ID}) && !isInOtherCluster(n)
	}
	var lost []Action
	for _, site := range Sites(nodes) {
		ids := NodesInSite(nodes, site.Name)
		hasOtherCause := slices.ContainsFunc(nodes, func(n Node) bool { return slices.Contains(ids, n.ID) && !isJustDown(n) })
		isOneMachine := len(ids) == 1 && !spansRegions(nodes) // which fails far more often than its zone
		if hasOtherCause || isOneMachine {
			continue
		}
		actions = slices.DeleteFunc(actions, func(a Action) bool { return slices.Contains(ids, a.Node) })
		detail := fmt.Sprintf("%s (%s). Start its nodes if they are only stopped. Otherwise wait for it to return before you remove "+
			"any node: they catch up by themselves (/manual/runbook#region-lost)", DescribeLostSite(nodes, site.Name), strings.Join(ids, ", "))
		lost = append(lost, Action{Kind: ActionResolve, Detail: detail, Site: site.Name})
	}
	return append(lost, actions...)
}

// DescribeRegionRisk says why the loss of one region could stop writes, or returns "" if any one region may fail.
func DescribeRegionRisk(nodes []Node) string {
	if at := slices.IndexFunc(nodes, func(n Node) bool { return n.Voter && n.Region == "" }); at >= 0 {
		return "the voter " + nodes[at].ID + " has no region setting"
	}
	if !spansRegions(nodes) {
		return "all nodes are in one region"
	}
	var needed []string
	for _, site := range Sites(nodes) {
		if !site.MayFail {
			needed = append(needed, site.Name)
		}
	}
	if len(needed) == 0 {
		return ""
	}
	return "losing region " + strings.Join(needed, " or ") + " would stop writes"
}
