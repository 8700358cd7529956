package cluster

import (
	"bytes"
	"strings"
	"testing"
	"time"
)

func renderNodeTable(t *testing.T, nodes ...nodeStatus) string {
	t.Helper()
	var out bytes.Buffer
	if err := printNodeTable(&out, nodes, false); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// voterInRegion returns the status of a voter that keeps up with the leader.
func voterInRegion(id, region, zone string, away time.Duration) nodeStatus {
	n := nodeStatus{ID: id, HTTP: "10.0.0.1:4600", Role: "voter", AppliedIndex: 1234567, Version: "v1.12.3", Reachable: true}
	n.Healthy, n.Region, n.Zone, n.RoundTripUs, n.Pace = true, region, zone, away.Microseconds(), "keeps_up"
	return n
}

// TestNodeTableShowsRegions checks that the table shows each node's location and lag, and that its lines
// are at most 100 columns wide, not counting the reason of an unhealthy node.
func TestNodeTableShowsRegions(t *testing.T) {
	leader, distant, stuck := voterInRegion("n1", "eu-west-1", "a", 0), voterInRegion("n2", "ap-southeast-2", "b", 161*time.Millisecond), voterInRegion("n3", "eu-west-1", "b", 1234*time.Microsecond)
	leader.Leader, distant.LagEntries = true, 3
	stuck.Healthy, stuck.Reason, stuck.Pace, stuck.LagEntries, stuck.LagBytes, stuck.LagMs = false, "it is stuck", "stuck", 70, 18<<20, 95_000
	got := renderNodeTable(t, leader, distant, stuck)
	want := strings.Join([]string{
		"NODE  ROLE    REGION            AWAY   LAG                  CLOCK  ADDRESS        VERSION  HEALTH",
		"n2    voter   ap-southeast-2/b  161ms  3                    +0s    10.0.0.1:4600  v1.12.3  healthy",
		"n1    leader  eu-west-1/a       here   0                    +0s    10.0.0.1:4600  v1.12.3  healthy",
		"n3    voter   eu-west-1/b       1.2ms  70, 18.0 MiB, 1m35s  +0s    10.0.0.1:4600  v1.12.3  it is stuck", "",
	}, "\n")
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	for line := range strings.Lines(got) {
		if before, _, _ := strings.Cut(line, "it is stuck"); len(strings.TrimSpace(before)) > 100 {
			t.Errorf("%d columns: %s", len(before), line)
		}
	}
}

func TestNodeTableOmitsUniformColumns(t *testing.T) {
	for _, test := range []struct {
		nodes []nodeStatus
		head  string
	}{
		{[]nodeStatus{voterInRegion("n1", "", "", 0), voterInRegion("n2", "", "", time.Millisecond)}, "NODE  ROLE   APPLIED  LAG  CONTACT  CLOCK"},
		{[]nodeStatus{voterInRegion("n1", "eu", "a", 0), voterInRegion("n2", "eu", "a", time.Millisecond)}, "NODE  ROLE   APPLIED  LAG  CONTACT  CLOCK"},
		{[]nodeStatus{voterInRegion("n1", "eu", "a", 0), voterInRegion("n2", "eu", "b", time.Millisecond)}, "NODE  ROLE   REGION  APPLIED  LAG  CONTACT  CLOCK"},
		{[]nodeStatus{voterInRegion("n1", "", "", 0), voterInRegion("n2", "", "", 80*time.Millisecond)}, "NODE  ROLE   AWAY  LAG  CLOCK"},
		{nil, "NODE  ROLE  APPLIED"},
	} {
		if got := renderNodeTable(t, test.nodes...); !strings.HasPrefix(got, test.head+"  ") {
			t.Errorf("got\n%swant %s", got, test.head)
		}
	}
}

func TestUnreachableNodeHasNoFigures(t *testing.T) {
	for region, want := range map[string]string{"eu": "n2 voter - - - - h:1 - unreachable", "us": "n2 voter us - - - h:1 - unreachable"} {
		down := nodeStatus{ID: "n2", Role: "voter", HTTP: "h:1", Reason: "unreachable", nodePlacement: nodePlacement{Region: region}}
		got := renderNodeTable(t, voterInRegion("n1", "eu", "", 0), down)
		if !strings.HasSuffix(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("got\n%swant %s", got, want)
		}
	}
}
