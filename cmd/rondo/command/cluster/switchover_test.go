package cluster

import (
	"fmt"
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
