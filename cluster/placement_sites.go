package cluster

import "slices"

// A siteByServer gives the failure domain of each server, by id: its region, or its zone if all
// servers are in one region.
type siteByServer map[string]string

// sitesOf returns nil unless every server that may vote has a site, and there are enough sites to
// survive the loss of one.
func sitesOf(servers []serverStatus) siteByServer {
	servers = filterServers(servers, func(s serverStatus) bool { return !s.readReplica && (s.announced || s.voter) })
	spansRegions := slices.ContainsFunc(servers, func(s serverStatus) bool { return s.region != servers[0].region })
	sites := siteByServer{}
	for _, s := range servers {
		sites[s.id] = s.zone
		if spansRegions {
			sites[s.id] = s.region
		}
	}
	counts := sites.countBySite(servers)
	if counts[""] > 0 || len(counts) < minSitesToSpread {
		return nil
	}
	return sites
}

func (sites siteByServer) countBySite(servers []serverStatus) map[string]int {
	counts := map[string]int{}
	for _, s := range servers {
		counts[sites[s.id]]++
	}
	return counts
}

// canSpread reports whether so many voters can be picked from the candidates that any one site may fail.
func (sites siteByServer) canSpread(candidates []serverStatus, voters int) bool {
	places := 0
	for _, n := range sites.countBySite(candidates) {
		places += min(n, failureTolerance(voters))
	}
	return places >= voters
}

// limitVoters lowers a number of voters until any one site may fail. Servers that are down count too: the number never
// shrinks by itself, and the spread must be able to return with them.
func (sites siteByServer) limitVoters(possible, current int, servers, living []serverStatus) int {
	members := filterServers(servers, func(s serverStatus) bool { return sites[s.id] != "" })
	count := possible
	for sites != nil && count > minVotersKept && !sites.canSpread(members, count) {
		count -= 2
	}
	if current%2 == 0 && !sites.canSpread(living, count) { // a dead voter has just gone, and fewer votes would not help the spread
		return max(count, min(current+1, possible))
	}
	return count
}

func (p placement) isInSite(site string) bool {
	return site != "" && (p.region == site || p.zone == site)
}

func (p placement) sharesRegionWith(other serverStatus) bool { return p.region == other.region }

func (p placement) sharesZoneWith(other serverStatus) bool {
	return p.region == other.region && p.zone == other.zone
}
