package clusterhealth

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// A Site is a region, or a zone if all nodes are in one region.
type Site struct {
	Name      string
	Voters    int
	IsPrimary bool
	MayVote   bool          // it has a node that is no read replica
	MayFail   bool          // the healthy voters in other sites are a connected quorum
	Reachable bool          // one of its nodes responded
	Lag       time.Duration // of its most current node, if Reachable
}

// Sites returns the sites by name, or nil if there are fewer than two.
func Sites(nodes []Node) (sites []Site) {
	bySite, spansRegions := map[string][]Node{}, spansRegions(nodes)
	for _, n := range nodes {
		if name := n.site(spansRegions); name != "" {
			bySite[name] = append(bySite[name], n)
		}
	}
	if len(bySite) < 2 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(bySite)) {
		voters, _ := countVoters(bySite[name])
		site := Site{Name: name, Voters: voters, MayFail: toleranceWithout(nodes, NodesInSite(nodes, name)...) >= 0}
		for _, n := range bySite[name] {
			site.IsPrimary = site.IsPrimary || n.InPrimarySite
			site.MayVote = site.MayVote || !n.ReadReplica
			if n.Reachable && (!site.Reachable || n.Lag < site.Lag) {
				site.Reachable, site.Lag = true, n.Lag
			}
		}
		sites = append(sites, site)
	}
	return sites
}

func spansRegions(nodes []Node) bool {
	named := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.Region == "" })
	return slices.ContainsFunc(named, func(n Node) bool { return n.Region != named[0].Region })
}

func (n Node) site(spansRegions bool) string {
	if spansRegions {
		return n.Region
	}
	return n.Zone
}

// describeSites says which site may fail, and how far each standby site is behind. It omits those that were named as lost.
func describeSites(sites []Site, isNamed func(Site) bool) string {
	var sentences []string
	for _, s := range sites {
		switch {
		case isNamed(s):
		case !s.Reachable:
			sentences = append(sentences, fmt.Sprintf("Site %s does not respond.", s.Name))
		case !s.MayFail:
			sentences = append(sentences, fmt.Sprintf("Losing site %s would stop writes.", s.Name))
		case s.IsPrimary:
			sentences = append(sentences, fmt.Sprintf("Primary site %s does not hold the quorum.", s.Name))
		case s.Voters == 0 || len(sites) == 2: // one of two sites holds the quorum, and need not wait for the other
			sentences = append(sentences, fmt.Sprintf("Standby site %s may fail, and is %s behind.", s.Name, s.Lag.Round(time.Millisecond)))
		default:
			sentences = append(sentences, fmt.Sprintf("Site %s may fail.", s.Name))
		}
	}
	return strings.Join(sentences, " ")
}
