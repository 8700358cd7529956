package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// twoSiteNodes returns three voters in site a, of which a3 has the given fields, and a node in site b with a role.
func twoSiteNodes(fields, standbyRole string) string {
	const voter = `"region":"a","role":"voter","healthy":true,"reachable":true`
	return fmt.Sprintf(`[{"id":"a1","leader":true,%[1]s},{"id":"a2",%[1]s},{"id":"a3",%[1]s%[2]s},
		{"id":"b1","region":"b","role":%[3]q,"healthy":true,"reachable":true}]`, voter, fields, standbyRole)
}

func TestSwitchoverRejectsAFullSite(t *testing.T) {
	for fields, want := range map[string]string{`,"disk_full":true`: "the disk of a3", `,"failing":[{"name":"memory"}]`: "the memory of a3"} {
		response := `{"items":` + twoSiteNodes(fields, "nonvoter") + "}"
		_, writes, err := runCommand(t, 200, response, "switchover", "a")
		if err == nil || !strings.Contains(err.Error(), want) || len(writes) > 0 {
			t.Errorf("got %v after %q, want only an error about %s", err, writes, want)
		}
		if _, writes, err := runCommand(t, 200, response, "switchover", "a", "--force"); err != nil || len(writes) != 1 {
			t.Errorf("with --force: %v after %q", err, writes)
		}
	}
	if err := checkSiteHasRoom([]nodeStatus{{DiskFull: true, nodePlacement: nodePlacement{Region: "b"}}}, "a"); err != nil {
		t.Errorf("a full site cannot be left: %v", err)
	}
}

func TestOnlyMayFailWaitsForLentVotes(t *testing.T) {
	for role, waits := range map[string]bool{"voter": true, "nonvoter": false} {
		response := `{"state":"well","may_fail":1,"primary_site":"a","nodes":` + twoSiteNodes("", role) + "}"
		if _, _, err := runCommand(t, 200, response, "status", "--check"); err != nil {
			t.Errorf("b1 is a %s, and the plain check fails: %v", role, err)
		}
		if _, _, err := runCommand(t, 200, response, "status", "--check", "--may-fail", "1"); (err != nil) != waits {
			t.Errorf("b1 is a %s, and --may-fail returns %v", role, err)
		}
	}
}

func TestSwitchoverChangesNothingWithoutThreeHealthyNodes(t *testing.T) {
	for site, fields := range map[string]string{"a": `,"healthy":false`, "b": "", "mistyped": ""} {
		response := `{"items":` + twoSiteNodes(fields, "nonvoter") + "}"
		_, writes, err := runCommand(t, 200, response, "switchover", site, "--wait=0s")
		if err == nil || !strings.Contains(err.Error(), "healthy node") || len(writes) > 0 {
			t.Errorf("site %s: got %v after %q, want only an error about its nodes", site, err, writes)
		}
	}
}

// Nodes are voters (v), healthy non-voters (n) or unhealthy non-voters (x).
func TestSwitchoverWaitsForDueVotes(t *testing.T) {
	for _, c := range []struct {
		roles        string
		isDue, waits bool
	}{
		{"vnn", true, true},
		{"vvn", false, true},
		{"vvvnn", true, true},
		{"vvvnx", true, false},
		{"vnn", false, false}, // cluster.max_voters is 1
	} {
		nodes := make([]nodeStatus, len(c.roles))
		for i, role := range c.roles {
			nodes[i] = nodeStatus{Leader: i == 0, Healthy: role != 'x', nodePlacement: nodePlacement{Region: "a"}}
			if role == 'v' {
				nodes[i].Role = "voter"
			}
		}
		nodes[0].PromotionDue = c.isDue
		if err := checkSiteHasVoters(nodes, "a"); (err != nil) != c.waits {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestSwitchoverReadsFieldsWhateverTheWording(t *testing.T) {
	nodes := slices.Repeat([]nodeStatus{{Healthy: true, nodePlacement: nodePlacement{Region: "a"}}}, 3)
	nodes[0].Role = "voter"
	nodes[0].PromotionDue = true
	if err := checkNoVoteIsDue(nodes, "a"); err == nil {
		t.Error("the switchover is finished, want it to wait for the promotion")
	}
	for code, want := range map[string]bool{"recovery_needs_operator": true, "recovery_in_progress": false} {
		err := checkNoRecoveryStepIsDue([]nodeStatus{{ReasonCode: code, Reason: "reworded"}})
		if got := err != nil; got != want {
			t.Errorf("%s stops the switchover: got %t, want %t", code, got, want)
		}
	}
}
