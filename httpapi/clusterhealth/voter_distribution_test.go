package clusterhealth

import (
	"strings"
	"testing"
)

// TestVoterDistributionAdvice describes nodes by their regions. A dot marks a non-voter, and an r marks a
// read replica.
func TestVoterDistributionAdvice(t *testing.T) {
	for regions, want := range map[string]string{
		"eu eu us":         "Region eu has 2 of 3 voters: losing it would lose the quorum. Add a node in another region.",
		"eu eu eu us asia": "Region eu has 3 of 5 voters",
		"eu eu us us":      "Region eu has 2 of 4 voters",
		"eu us asia":       "",
		"eu eu us us asia": "",
		"eu eu eu":         "", // in one region by choice
		"- - -":            "",
		"eu eu -":          "",
		"eu eu us asia.":   "Region eu has 2 of 3 voters: losing it would lose the quorum. The votes are spread again",
		"eu eu us asia.r":  "Region eu has 2 of 3 voters",
		"eu eu eu us.r":    "",
		"eu us asiar":      "n3 is configured as a read replica but remains a voter until another node can replace it.",
	} {
		list := parseNodes(strings.Repeat("+", len(strings.Fields(regions))))
		for i, word := range strings.Fields(regions) {
			where := strings.TrimRight(word, ".r-")
			list[i].Region = where
			list[i].Voter, list[i].ReadReplica = !strings.Contains(word, "."), strings.HasSuffix(word, "r")
		}
		if got := voterDistribution(list).advice(); want == "" && got != "" || !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", regions, got, want)
		}
		if want != "" && !strings.HasSuffix(AssessClusterHealth(list).Summary(list), voterDistribution(list).advice()) {
			t.Errorf("%s: it is not said: %s", regions, AssessClusterHealth(list).Summary(list))
		}
	}
}
