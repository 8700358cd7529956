package e2e

import (
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/conformance"
	"github.com/rondohq/rondo/scripts/tier"
)

// A conformanceReport is the output of rondo conformance -o json.
type conformanceReport struct {
	Passed, Failed int
	Cases          []struct {
		ID, Outcome string
		Prefix      *string
		Failure     json.RawMessage
		Left        []string `json:"left_behind"`
	}
}

// TestConformance runs the whole shipped suite against three nodes, several cases at a time, and checks
// what it leaves behind.
func TestConformance(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	report := runConformance(t, c, "--parallel", "4")
	catalogue, err := conformance.Catalogue()
	if err != nil || len(report.Cases) != len(catalogue) {
		t.Fatalf("%d cases reported of %d (%v)", len(report.Cases), len(catalogue), err)
	}
	for i, k := range report.Cases {
		t.Run(k.ID, func(t *testing.T) {
			if catalogue[i].ID != k.ID {
				t.Fatalf("reported where %s should be", catalogue[i].ID)
			}
			want := string(conformance.Passed)
			if !catalogue[i].IsRunnable() {
				want = string(conformance.NotRun)
			}
			if k.Outcome != want {
				t.Errorf("%s, want %s: %s", k.Outcome, want, k.Failure)
			}
			if len(k.Left) > 0 {
				t.Errorf("left behind: %s", strings.Join(k.Left, "\n"))
			}
		})
	}
	wantConformanceCleanedUp(t, c)
}

// wantConformanceCleanedUp checks that the suite left no available agent and no open conversation.
func wantConformanceCleanedUp(t *testing.T, c *testCluster) {
	t.Helper()
	for _, path := range []string{"/v1/conversations?status=open", "/v1/conversations?state=waiting"} {
		if left := c.nodeAt(0).listAll(t, path); len(left) > 0 {
			t.Errorf("GET %s still lists %v", path, fieldOfEach(left, "id"))
		}
	}
	for _, agent := range c.nodeAt(1).listAll(t, "/v1/agents") {
		if status := fieldOfEach([]any{agent}, "presence.status")[0]; status != "unavailable" {
			t.Errorf("%s is still %s", fieldOfEach([]any{agent}, "id")[0], status)
		}
	}
}

// TestConformanceKeepFlag checks that --keep leaves a case's resources, under the reported prefix.
func TestConformanceKeepFlag(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t, "--nodes", "1")
	report := runConformance(t, c, "--case", "K7", "--keep")
	if report.Passed != 1 || len(report.Cases) != 1 || report.Cases[0].Prefix == nil {
		t.Fatalf("reported %+v, want K7, passed, with its prefix", report)
	}
	var given []string
	for _, one := range c.nodeAt(0).listAll(t, "/v1/conversations?status=open&inbox="+*report.Cases[0].Prefix+"phone") {
		given = append(given, strings.TrimPrefix(fieldOfEach([]any{one}, "assignee")[0], *report.Cases[0].Prefix))
	}
	if want := strings.Fields("a b c d a"); !slices.Equal(given, want) {
		t.Errorf("the conversations that stay are with %v, want %v", given, want)
	}
}

// runConformance runs the command, which must exit with 0 if and only if nothing failed.
func runConformance(t *testing.T, c *testCluster, args ...string) conformanceReport {
	t.Helper()
	args = append([]string{"conformance", "-o", "json"}, args...)
	for _, n := range c.nodes {
		args = append(args, "--addr", n.url)
	}
	cmd := exec.Command(rondoBinary, args...)
	cmd.Env = cleanEnv()
	var output strings.Builder
	cmd.Stderr = &output
	out, err := cmd.Output()
	var report conformanceReport
	if decodeErr := json.Unmarshal(out, &report); decodeErr != nil {
		t.Fatalf("rondo %v: %v, %v\n%s\n%s", args, err, decodeErr, out, output.String())
	}
	if (err != nil) != (report.Failed > 0) {
		t.Errorf("rondo %v ended with %v where %d cases failed", args, err, report.Failed)
	}
	return report
}
