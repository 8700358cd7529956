package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestPreferredRegions checks that a region without nodes may be preferred, with a warning, and that
// invalid names are rejected with a pointer to the field.
func TestPreferredRegions(t *testing.T) {
	m := newFakeCluster(t)
	m.apply(fsm.NewItem(fsm.AnnounceNode{ID: "n2", HTTP: "127.0.0.1:4610", Cluster: "127.0.0.1:4611", Region: "eu", Version: "test", Semantics: store.MaxFeatureLevel},
		"system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "announce n2"}))
	h := newHandler(t, m)
	for _, c := range []struct {
		method, body string
		status       int
		says, not    string
	}{
		{"GET", "", 200, `{"preferred":[],"revision":0}`, "warnings"},
		{"PUT", `{"preferred":["eu","mars"]}`, 201, `no node is in region \"mars\"`, `region \"eu\"`},
		{"PUT", `{"preferred":["eu","eu"]}`, 400, `"pointer":"/preferred/1"`, "unknown_region"},
		{"PUT", `{"preferred":[""]}`, 400, `"pointer":"/preferred/0"`, "unknown_region"},
		{"PUT", `{"preferred":"eu"}`, 400, `"pointer":"/preferred"`, "unknown_region"},
		{"GET", "", 200, `"preferred":["eu","mars"]`, "nothing"},
		{"PUT", `{}`, 200, `"preferred":[]`, "warnings"},
	} {
		r := doRequest(h, c.method, "/v1/cluster/regions", c.body)
		if r.status != c.status || !strings.Contains(r.body, c.says) || strings.Contains(r.body, c.not) {
			t.Errorf("%s %s: %d %s", c.method, c.body, r.status, r.body)
		}
	}
	if r := doRequest(h, "GET", "/v1/cluster", ""); !strings.Contains(r.body, `"preferred_regions":[]`) {
		t.Errorf("the cluster: %s", r.body)
	}
}
