package cluster

import (
	"slices"
	"strings"
	"testing"
)

func TestRetentionCommand(t *testing.T) {
	const put, kept = "PUT /v1/cluster/retention ", `{"closed_days":null,"archive":null}`
	for _, c := range []struct{ args, answer, asked, says string }{
		{"keep 90 --archive none", `{"closed_days":90,"archive":"none"}`, put + `{"closed_days":90,"archive":"none"}`, "deleted 90 days after"},
		{"keep 90 --archive none", `{"closed_days":90,"archive":"none","forgotten":7,"due":10000}`, put + `{"closed_days":90,"archive":"none"}`, "They are not archived.\nDeleted so far: 7. Due for deletion: 10000 or more."},
		{"keep 90", `{"closed_days":90,"archive":"backups","due":3,"problem":"no room"}`, put + `{"closed_days":90,"archive":null}`, "Each is archived to the backup destinations first.\nDeleted so far: 0. Due for deletion: 3.\nDeletion is blocked: no room"},
		{"keep --forever", kept, put + kept, "kept indefinitely"},
		{"keep", kept, "", "kept indefinitely"},
		{"keep -o json", kept, "", kept},
		{"keep 0 --archive none", "", "", ""},
		{"keep x --archive none", "", "", ""},
		{"keep --archive none", "", "", ""},
		{"keep 90 --forever", "", "", ""},
	} {
		out, requests, err := runCommand(t, 200, c.answer, strings.Fields(c.args)...)
		if (err == nil) != (c.answer != "") || !strings.Contains(out, c.says) || !slices.Equal(requests, slices.DeleteFunc([]string{c.asked}, func(s string) bool { return s == "" })) {
			t.Errorf("%s: %q %q %v", c.args, out, requests, err)
		}
	}
}
