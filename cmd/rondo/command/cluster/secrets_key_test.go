package cluster

import (
	"strings"
	"testing"
)

func TestMissingKeyWarning(t *testing.T) {
	for states, want := range map[string]string{
		"": "", "holds holds holds": "", "holds unreachable holds": "",
		"holds lacks lacks": "The secrets key is missing on n2, n3.", "lacks unreachable lacks": "No reachable node has the secrets key",
	} {
		var k secretsKeyStatuses
		for i, state := range strings.Fields(states) {
			k = append(k, struct{ Node, State string }{[]string{"n1", "n2", "n3"}[i], state})
		}
		if got := k.missingKeyWarning(); !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%q: %q, want %q", states, got, want)
		}
	}
}
