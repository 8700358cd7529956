package cluster

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

func TestCheckFailsOnUnequalSettings(t *testing.T) {
	node := func(id, hosts string) nodeStatus {
		return nodeStatus{ID: id, Role: "voter", Leader: id == "n1", Reachable: true, Healthy: true, SharedSettings: map[string]string{"webhook_hosts": hosts}}
	}
	nodes := []nodeStatus{node("n1", "a"), node("n2", "b"), node("n3", "a")}
	h := clusterHealth{State: clusterhealth.StateHealthy}
	if err := h.checkHealthy(nodes, 0); err == nil || !strings.Contains(err.Error(), "webhook_hosts differs between nodes (n1, n3 versus n2)") {
		t.Errorf("unequal settings: %v", err)
	}
	nodes[1].SharedSettings = nil
	if err := h.checkHealthy(nodes, 0); err != nil {
		t.Errorf("a node that reports no settings: %v", err)
	}
}

func TestReadReplicaMustShareOnlySignOnSettings(t *testing.T) {
	nodes := []nodeStatus{
		{ID: "n1", SharedSettings: map[string]string{"webhook_hosts": "a", "oidc": "a"}},
		{ID: "n2", SharedSettings: map[string]string{"webhook_hosts": "b", "oidc": "b"}},
	}
	nodes[1].ReadReplica = true
	got := mismatchedSettings(nodes)
	if len(got) != 1 || got[0] != "oidc differs between nodes (n1 versus n2)" {
		t.Error(got)
	}
}
