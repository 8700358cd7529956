package httpapi

import (
	"context"
	"strings"
	"testing"
)

func TestProbesFailOnTheirOwnChecks(t *testing.T) {
	m := newFakeCluster(t)
	h, err := New(Options{Cluster: m})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		check          Check
		ready, serving int
		line           string
	}{
		{Check{Name: "disk", OK: false, Detail: "nearly full", FailsProbes: NoProbe}, 200, 200, "[!]disk nearly full\n"},
		{Check{Name: "leader", OK: false, Detail: "none", FailsProbes: Readiness}, 503, 200, "[-]leader none\n"},
		{Check{Name: "draining", OK: false, Detail: "stopping", FailsProbes: AllProbes}, 503, 503, "[-]draining stopping\n"},
	} {
		m.checks = []Check{c.check}
		ready, serving := doRequest(h, "GET", "/readyz?verbose", ""), doRequest(h, "GET", "/servez", "")
		if ready.status != c.ready || serving.status != c.serving || !strings.HasPrefix(ready.body, c.line) {
			t.Errorf("%s: /readyz %d %q, /servez %d %q", c.check.Name, ready.status, ready.body, serving.status, serving.body)
		}
	}
	if r := doRequest(Starting(nil, nil), "GET", "/servez", ""); r.status != 503 || r.body != "not serving\n" {
		t.Errorf("/servez while starting: %d %q", r.status, r.body)
	}
}

type unpromotedCluster struct{ *fakeCluster }

func (unpromotedCluster) CheckPromotion(context.Context) Check { return Check{Name: "promotion"} }

func TestOnlyServezWaitsForAPromotion(t *testing.T) {
	h, err := New(Options{Cluster: unpromotedCluster{newFakeCluster(t)}})
	if err != nil {
		t.Fatal(err)
	}
	ready, serving := doRequest(h, "GET", "/readyz", ""), doRequest(h, "GET", "/servez", "")
	if ready.status != 200 || serving.status != 503 || !strings.Contains(serving.body, "[-]promotion") {
		t.Errorf("/readyz %d %q, /servez %d %q", ready.status, ready.body, serving.status, serving.body)
	}
}
