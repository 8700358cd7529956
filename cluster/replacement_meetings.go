package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
)

// meetingRetention outlasts one poll of a node that waits for an operator.
const meetingRetention = 2 * (recentRecoveryPollPause + replacementCheckTimeout)

// A meeting is the latest exchange of Standings with a node of a related cluster.
type meeting struct {
	nodeID    string
	work      recovery.WorkComparison
	hasLeader bool
	nextStep  recovery.Decision // what an operator must run on that node, or ""
	at        time.Time
}

// A meetingTracker lets both sides of a recovery show the same counts and the same next step. It also reads
// requests, because a stopped node accepts no connection.
//
// Invariant: it serves only the status, and advises no command that could stop this node's cluster.
type meetingTracker struct {
	mu     sync.Mutex
	byNode map[string]meeting
}

func (t *meetingTracker) record(own, other recovery.Standing) {
	t.mu.Lock()
	defer t.mu.Unlock()
	work, isRelated := recovery.CompareWork(own, other)
	if !isRelated {
		delete(t.byNode, other.NodeID)
		return
	}
	met := meeting{nodeID: other.NodeID, work: work, hasLeader: other.HasLeader, at: time.Now()}
	if other.StayReason != "" {
		met.nextStep = recovery.Rejoin
	} else if other.FindWaiting() != nil {
		met.nextStep = recovery.Abandon
	}
	if t.byNode == nil {
		t.byNode = map[string]meeting{}
	}
	t.byNode[other.NodeID] = met
}

// listRecent returns the meetings sorted by node id.
func (t *meetingTracker) listRecent() []meeting {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.byNode, func(_ string, met meeting) bool { return time.Since(met.at) > meetingRetention })
	return slices.SortedFunc(maps.Values(t.byNode), func(a, b meeting) int { return strings.Compare(a.nodeID, b.nodeID) })
}

func describeWork(serving, stopped uint64) string {
	return fmt.Sprintf("Writes since the clusters parted: %d in the serving cluster, and %d in the stopped one", serving, stopped)
}

// describeWorkOfWinner returns a further sentence for the status of a node that waits for an operator, or "".
func (t *meetingTracker) describeWorkOfWinner() string {
	for _, met := range t.listRecent() {
		if met.hasLeader && met.nextStep == "" {
			return ". " + describeWork(met.work.Other, met.work.Own)
		}
	}
	return ""
}

// stoppedNodesCheck fails while nodes of a related cluster wait for an operator. It names one step at a time, and
// only on the leader, because the followers' counts would differ. found is false if there are no such nodes.
func (o *statusReporter) stoppedNodesCheck() (c Check, found bool) {
	var ids []string
	var busiest meeting
	for _, met := range o.membership.replacement.meetings.listRecent() {
		if met.nextStep == "" || len(ids) > 0 && met.nextStep != busiest.nextStep || o.peers.hasRespondedSince(met.nodeID, met.at) {
			continue
		}
		ids = append(ids, met.nodeID)
		if met.work.Other >= busiest.work.Other {
			busiest = met
		}
	}
	if len(ids) == 0 || !o.replica.isLeader() {
		return Check{gossipCheck, true, "checked by the leader"}, len(ids) > 0 && o.replica.hasLeaderContact()
	}
	return Check{gossipCheck, false, fmt.Sprintf("this cluster continues, and the other one has stopped: run rondo recover --%s on %s "+
		"(/manual/two-sites#which-cluster-continues). %s",
		busiest.nextStep, strings.Join(ids, ", "), describeWork(busiest.work.Own, busiest.work.Other))}, true
}
