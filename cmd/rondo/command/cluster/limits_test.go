package cluster

import (
	"fmt"
	"strings"
	"testing"
)

func TestWordingOfLimitsAndPurge(t *testing.T) {
	const limits = `{"idempotency_keys":10000000,"history_mib":64,"used":{"idempotency_keys":3,"history_mib":0}}`
	// One response serves as the purge point and as the list of nodes.
	const purge = `{"index":5,"at":"noon","items":[{"id":"n3","reachable":%t,"purged":{"index":5}}]}`
	for _, c := range []struct {
		args, response, says string
		fails                bool
	}{
		{"limits", limits, "Idempotency keys: 3 of 10000000\nEvent history:    0 of 64 MiB", false},
		{"finish-upgrade", `{}`, "the upgrade is finished", false},
		{"purge", fmt.Sprintf(purge, true), "Every node has purged", false},
		{"purge", fmt.Sprintf(purge, false), "not confirmed on n3", true},
	} {
		t.Run(c.args, func(t *testing.T) {
			t.Parallel()
			out, _, err := runCommand(t, 200, c.response, strings.Fields(c.args)...)
			if (err != nil) != c.fails || !strings.Contains(fmt.Sprint(out, err), c.says) {
				t.Errorf("got %q and %v, want %q", out, err, c.says)
			}
		})
	}
}
