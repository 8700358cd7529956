package server

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

// healthCollector collects the metrics that alerts use: node and disk health, and the leader's
// view of the other nodes. It is registered once per process.
type healthCollector struct {
	group     *cluster.Group
	version   string
	manualURL string
	started   time.Time
}

var (
	buildInfo           = newMetricDesc("build_info", "Always 1; the label is the version of this node.", "version")
	manualInfo          = newMetricDesc("manual_info", "Always 1; the label is the URL of the manual on this node, which the alerts link to.", "url")
	checkOK             = newMetricDesc("check_ok", "1 if the node passes a health check, by check; /readyz?verbose gives the reason.", "check")
	failureTolerance    = newMetricDesc("nodes_may_fail", "Further node failures that the cluster tolerates before it loses its quorum. Exported by the leader only.")
	voterCount          = newMetricDesc("voters", "Number of voters. Exported by the leader only.")
	memberCount         = newMetricDesc("nodes", "Number of nodes, including non-voters. Exported by the leader only.")
	followerLag         = newMetricDesc("follower_lag_entries", "Replication lag of a node in entries, at its last response. Exported by the leader only, and not after a minute without a response.", "node")
	followerBytes       = newMetricDesc("follower_lag_bytes", "Replication lag of a node in bytes. Exported by the leader only.", "node")
	followerAge         = newMetricDesc("follower_lag_seconds", "Replication lag of a node, as the age of the oldest entry that it has not applied. Exported by the leader only.", "node")
	roundTrip           = newMetricDesc("node_round_trip_seconds", "Minimum recent round-trip time from the leader to a node. Exported by the leader only.", "node")
	clusterReplaced     = newMetricDesc("cluster_replaced", "1 if the node serves nothing, because its cluster was replaced.")
	diskFree            = newMetricDesc("disk_free_bytes", "Free space on the volume of the data directory.")
	diskSize            = newMetricDesc("disk_size_bytes", "Size of the volume of the data directory.")
	diskNeeded          = newMetricDesc("disk_needed_bytes", "Free space below which new work is rejected, unless a quorum of nodes has enough space.")
	checkpointAge       = newMetricDesc("states_compared_age_seconds", "Time since the last state comparison (checkpoint) began; 0 if there is nothing new to compare.")
	timeOffset          = newMetricDesc("cluster_time_offset_seconds", "How far cluster time is ahead of the nodes' clocks; negative if it is behind. Exported by the leader only.")
	upgradeUnfinished   = newMetricDesc("upgrade_unfinished", "1 while a rolling upgrade waits for a node with an older version, or for the downgrade window to close.")
	longestWait         = newMetricDesc("longest_wait_seconds", "Longest current wait of a queued conversation, across all teams; 0 if none is waiting.")
	longestAttendedWait = newMetricDesc("longest_attended_wait_seconds", "Longest current wait of a queued conversation, across teams with an agent on duty.")

	siteMayFail = newMetricDesc("site_may_fail",
		"1 if the cluster keeps its quorum without a region or zone. Exported by the leader only.", "site")
	votingSites = newMetricDesc("voting_sites",
		"Sites that have a node that may vote; 1 with a primary site. Exported by the leader only, if there are several sites.")
	siteLag = newMetricDesc("site_lag_seconds",
		"Replication lag of a site's most current node, including the time since its last response. Exported by the leader only.", "site")
	lostEntries = newMetricDesc("node_lost_entries",
		"Entries that a node acknowledged and then lost. Exported for an hour, by the nodes that noticed.", "node")
)

// Describe implements prometheus.Collector.
func (f *healthCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{buildInfo, manualInfo, checkOK, failureTolerance, voterCount, followerLag, followerBytes, followerAge, roundTrip, diskFree, diskSize, diskNeeded, checkpointAge,
		timeOffset, upgradeUnfinished, longestWait, longestAttendedWait, siteMayFail, votingSites, siteLag, lostEntries, clusterReplaced,
		memberCount} {
		ch <- d
	}
	describeMemoryMetrics(ch)
}

// Collect implements prometheus.Collector.
func (f *healthCollector) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	g, v := f.group.EarlyWarningMetrics(), f.group.Latest()
	gauge(buildInfo, 1, f.version)
	gauge(clusterReplaced, boolToFloat(f.group.IsReplaced()))
	gauge(manualInfo, 1, f.manualURL)
	for _, check := range f.group.Health() {
		gauge(checkOK, boolToFloat(check.OK), check.Name)
	}
	nodes := toHealthNodes(g.Members, v)
	collectMemberGauges(g, clusterhealth.AssessClusterHealth(nodes), gauge)
	collectMemoryMetrics(g, ch)
	sites := clusterhealth.Sites(nodes)
	if len(sites) > 0 {
		gauge(votingSites, float64(countVotingSites(sites, v)))
	}
	for _, site := range sites {
		gauge(siteMayFail, boolToFloat(site.MayFail), site.Name)
		gauge(siteLag, site.Lag.Seconds(), site.Name)
	}
	for id, lost := range g.LostEntries {
		gauge(lostEntries, float64(lost), id)
	}
	if offset, leads := f.group.ClusterTimeOffset(); leads {
		gauge(timeOffset, offset.Seconds())
	}
	if g.Disk.DiskTotal > 0 {
		gauge(diskFree, float64(g.Disk.DiskFree))
		gauge(diskSize, float64(g.Disk.DiskTotal))
		gauge(diskNeeded, float64(g.DiskNeeded))
	}
	gauge(checkpointAge, f.timeSinceCheckpoint(v, g.NowMs).Seconds())
	gauge(upgradeUnfinished, boolToFloat(g.Upgrade.Behind != "" || g.Upgrade.Next > g.Upgrade.FeatureLevel))
	for d, onDutyOnly := range map[*prometheus.Desc]bool{longestWait: false, longestAttendedWait: true} {
		waited := 0.0
		if sinceMs, waits := fsm.OldestQueuedSince(v, onDutyOnly); waits {
			waited = max(0, float64(g.NowMs-sinceMs)/1000)
		}
		gauge(d, waited)
	}
}

// collectMemberGauges exports the leader's view of the nodes.
func collectMemberGauges(g cluster.EarlyWarningMetrics, health clusterhealth.Health, gauge func(*prometheus.Desc, float64, ...string)) {
	if len(g.Members) == 0 {
		return
	}
	gauge(failureTolerance, float64(health.FailureTolerance))
	gauge(voterCount, float64(health.Voters))
	gauge(memberCount, float64(len(g.Members)))
	for _, m := range g.Members {
		if m.Responds {
			gauge(followerLag, float64(m.Behind), m.ID)
			gauge(followerBytes, float64(m.Lag.Bytes), m.ID)
			gauge(followerAge, m.Lag.Age.Seconds(), m.ID)
		}
		if m.RoundTrip > 0 {
			gauge(roundTrip, m.RoundTrip.Seconds(), m.ID)
		}
	}
}

// toHealthNodes counts a node's silence as lag, so that a lost standby does not look current.
func toHealthNodes(members []cluster.MemberMetrics, v *store.State) (nodes []clusterhealth.Node) {
	for _, m := range members {
		row, _ := v.Nodes.Announced(store.NodeID(m.ID))
		nodes = append(nodes, clusterhealth.Node{
			Voter: m.Voter, Healthy: m.Healthy, Reachable: true, Region: row.Region, Zone: row.Zone, Lag: m.Lag.Age + m.SilentFor,
			ID: m.ID, IsLeader: m.Leader, ReadReplica: row.ReadReplica, CannotReach: m.CannotReach,
		})
	}
	return nodes
}

// countVotingSites tells the alerts whether the cluster is meant to survive the loss of any site.
func countVotingSites(sites []clusterhealth.Site, v *store.State) (count int) {
	if v.Settings.Regions.PrimarySite != "" {
		return 1
	}
	for _, site := range sites {
		if site.MayVote {
			count++
		}
	}
	return count
}

// timeSinceCheckpoint returns the time since the last checkpoint, or since process start if there was
// none. It returns 0 if there is nothing new to compare or the nodes run different versions.
func (f *healthCollector) timeSinceCheckpoint(v *store.State, nowMs int64) time.Duration {
	switch {
	case !fsm.DigestsAreComparable(v) || v.Records.NewestRecordID().Index <= v.Checkpoint.Index:
		return 0
	case v.Checkpoint.Index == 0:
		return time.Since(f.started)
	default:
		return max(0, time.Duration(nowMs-v.Checkpoint.StartedMs)*time.Millisecond)
	}
}

func boolToFloat(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}
