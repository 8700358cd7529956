package clusterhealth

import (
	"strings"
	"testing"
	"time"
)

func TestSummaryNeverAdvisesRecoveryWhileAQuorumMayWork(t *testing.T) {
	for _, c := range []struct {
		check, state, says string
		hearsLeader        bool
	}{
		{"", StateStopped, "rondo recover", false}, // their machines refuse the connection
		{"response", StateStopped, "n1 cannot reach n2, n3. Writes through this node fail.", false},
		{"response", StateImpaired, "the cluster has a quorum", true},
		{"certificate", StateStopped, "n2: its reason.", false},
	} {
		nodes := []Node{
			{ID: "n1", Voter: true, Reachable: true},
			{ID: "n2", Voter: true, IsLeader: c.hearsLeader, Reason: "its reason"},
			{ID: "n3", Voter: true},
		}
		nodes[1].RecordFailedCheck(c.check, "")
		nodes[2].RecordFailedCheck(c.check, "")
		health := AssessClusterHealth(nodes)
		says := health.Summary(nodes)
		if health.State != c.state || !strings.Contains(says, c.says) || c.check != "" && strings.Contains(says, "rondo recover") {
			t.Errorf("%+v: %s: %s", c, health.State, says)
		}
	}
}

func TestSummarySaysWhichSiteMayFail(t *testing.T) {
	nodes := []Node{
		{ID: "a1", Region: "a", Voter: true, IsLeader: true, Reachable: true, Healthy: true},
		{ID: "b1", Region: "b", Reachable: true, Healthy: true, Lag: time.Second},
		{ID: "b2", Region: "b", Reachable: true, Healthy: true, Lag: 40 * time.Millisecond},
		{ID: "c1", Region: "c"},
	}
	const want = "Losing site a would stop writes. Standby site b may fail, and is 40ms behind."
	if says := AssessClusterHealth(nodes).Summary(nodes); !strings.HasSuffix(says, want) {
		t.Error(says)
	}
}

func TestCutLinksLowerTheTolerance(t *testing.T) {
	nodes := placeNodes("+++++", "aabbc")
	nodes[3].CannotReach, nodes[4].CannotReach = []string{"n2", "n3"}, []string{"n2", "n3", "n4"}
	if got := AssessClusterHealth(nodes).FailureTolerance; got != 0 {
		t.Errorf("two voters reach only the leader, and %d failures are tolerated", got)
	}
	for id, want := range map[string]string{"n1": EffectQuorumLost, "n2": EffectContinues} {
		if got := EffectOfNodeLoss(nodes, id); got != want {
			t.Errorf("losing %s: got %s, want %s", id, got, want)
		}
	}
	if got := EffectOfNodeRemoval(nodes, "n5"); got != EffectNoSpare {
		t.Errorf("removing n5: got %s, want %s", got, EffectNoSpare)
	}
	if got, want := DescribeRegionRisk(nodes), "losing region a or b would stop writes"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTemporaryQuorumSite(t *testing.T) {
	for _, c := range []struct{ nodes, sites, primary, want string }{
		{"+++.", "aabc", "", "a"}, {"+++..", "aaabc", "", "a"}, {"+++.", "abca", "", ""}, {"+++", "aab", "", ""}, {"+++..", "aaabc", "a", ""},
	} {
		nodes := placeNodes(c.nodes, c.sites)
		MarkPrimarySite(nodes, c.primary)
		if got := TemporaryQuorumSite(nodes); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestSharedAdviceIsGivenOnce(t *testing.T) {
	actions := []Action{{Detail: "n1 is full (9 MiB): add memory"}, {Detail: "n2 is full (8 MiB): add memory"}}
	dropRepeatedAdvice(actions)
	if actions[0].Detail != "n1 is full (9 MiB): add memory" || actions[1].Detail != "n2 is full (8 MiB)" {
		t.Errorf("%+v", actions)
	}
}
