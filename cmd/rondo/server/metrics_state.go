package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/query/usage"
	"github.com/rondohq/rondo/fsm/store"
)

// maxTeamSeries bounds the series with a team's id; further teams are added up
// under the id "other teams", which no team can have.
const maxTeamSeries = 200

// stateCollector collects metrics from the state and the group at each scrape. It is registered once
// per process.
type stateCollector struct{ group *cluster.Group }

func newMetricDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("rondo_"+name, help, labels, nil)
}

var (
	appliedIndex    = newMetricDesc("applied_index", "Raft index that this node has applied.")
	committedIndex  = newMetricDesc("committed_index", "Raft index that this node knows to be committed.")
	lastLogIndex    = newMetricDesc("last_log_index", "Raft index of the last entry of this node's log.")
	isLeader        = newMetricDesc("leader", "1 if this node is the leader.")
	termNumber      = newMetricDesc("term", "Raft term of the last leader that this node knows of.")
	sinceContact    = newMetricDesc("last_contact_seconds", "Time since this node last heard from a leader; 0 on the leader, absent before the first contact.")
	clockSkew       = newMetricDesc("clock_skew_seconds", "Offset of this node's clock from the median of all nodes; positive if it is ahead.")
	sinceSnapshot   = newMetricDesc("snapshot_pending_commands", "Commands applied since the last snapshot.")
	bytesToSnapshot = newMetricDesc("snapshot_pending_bytes", "Bytes of log applied since the last snapshot.")
	conversations   = newMetricDesc("conversations", "Conversations in the state.")
	contacts        = newMetricDesc("contacts", "Contacts in the state.")
	agents          = newMetricDesc("agents", "Agents in the state.")
	keys            = newMetricDesc("keys", "Idempotency keys stored.")
	maxKeys         = newMetricDesc("keys_limit", "Limit on idempotency keys; at the limit, new messages are rejected with too_many_keys.")
	recordBytes     = newMetricDesc("record_bytes", "Size of the event history.")
	maxRecordBytes  = newMetricDesc("record_bytes_limit", "Size limit of the event history.")
	limitReachedIn  = newMetricDesc("limit_reached_in_seconds", "Estimated time until a limit is reached, or 0 if it is; absent unless that is within six hours.", "limit")
	heapLive        = newMetricDesc("heap_live_bytes", "Live heap after the last garbage collection, which approximates the size of the state.")
	timers          = newMetricDesc("timers", "Pending timers.")
	outgoingPaused  = newMetricDesc("outgoing_paused", "1 while outgoing requests are paused until rondo resume.")
	waitingByTeam   = newMetricDesc("waiting_conversations", "Queued conversations, by team.", "team")
	oldestWaiting   = newMetricDesc("waiting_oldest_seconds", "Time since a team's queue was last empty, in cluster time, by team.", "team")
)

// Describe implements prometheus.Collector.
func (f *stateCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{appliedIndex, committedIndex, lastLogIndex, isLeader, termNumber, sinceContact, clockSkew, sinceSnapshot,
		bytesToSnapshot, conversations, contacts, agents, keys, maxKeys, recordBytes, maxRecordBytes, limitReachedIn, heapLive, timers, outgoingPaused, waitingByTeam, oldestWaiting} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (f *stateCollector) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	g, v := f.group.RaftMetrics(), f.group.Latest()
	gauge(appliedIndex, float64(g.Applied))
	gauge(committedIndex, float64(g.Committed))
	gauge(lastLogIndex, float64(g.LastLog))
	leads := 0.0
	if g.IsLeader {
		leads = 1
	}
	gauge(isLeader, leads)
	gauge(termNumber, float64(v.Term))
	if g.SinceContact >= 0 {
		gauge(sinceContact, g.SinceContact.Seconds())
	}
	gauge(clockSkew, g.ClockSkew.Seconds())
	gauge(sinceSnapshot, float64(g.CommandsSinceSnapshot))
	gauge(bytesToSnapshot, float64(g.BytesSinceSnapshot))
	gauge(conversations, float64(v.Conversations.Len()))
	gauge(contacts, float64(v.Contacts.Len()))
	gauge(agents, float64(v.Agents.Len()))
	gauge(keys, float64(v.Keys.Len()))
	gauge(maxKeys, float64(v.Settings.MaxKeys))
	gauge(recordBytes, float64(v.Records.Bytes()))
	gauge(maxRecordBytes, float64(v.Settings.HistoryLimit()))
	for _, w := range usage.Warnings(v) {
		gauge(limitReachedIn, w.In.Seconds(), w.Limit)
	}
	gauge(heapLive, float64(liveHeap()))
	gauge(timers, float64(v.Timers.Len()))
	paused := 0.0
	if v.Settings.Outgoing.IsPaused() {
		paused = 1
	}
	gauge(outgoingPaused, paused)
	collectQueueGauges(v, gauge)
}

// collectQueueGauges exports the queue metrics, with separate series for at most maxTeamSeries teams.
func collectQueueGauges(v *store.State, gauge func(d *prometheus.Desc, value float64, labels ...string)) {
	count, others := 0, uint64(0)
	for q := range v.Queues.All() {
		if count++; count > maxTeamSeries {
			others += uint64(q.Waiting)
			continue
		}
		team, _ := v.Teams.Get(q.Team)
		gauge(waitingByTeam, float64(q.Waiting), string(team.ID))
		gauge(oldestWaiting, float64(v.NowMs-q.SinceMs)/1000, string(team.ID))
	}
	if others > 0 {
		gauge(waitingByTeam, float64(others), "other teams")
	}
}
