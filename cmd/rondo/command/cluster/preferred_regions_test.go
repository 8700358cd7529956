package cluster

import (
	"slices"
	"strings"
	"testing"
)

func TestPreferRegionsCommand(t *testing.T) {
	const put = "PUT /v1/cluster/regions "
	for _, c := range []struct{ args, answer, asked, says string }{
		{"prefer eu mars", `{"preferred":["eu","mars"],"warnings":[{"code":"unknown_region","detail":"no node stands in region \"mars\""}]}`,
			put + `{"preferred":["eu","mars"]}`, "warning: no node stands in region \"mars\"\nThe leader stays in the first of these regions that has a healthy voter: eu, mars.\n"},
		{"prefer eu", `{"preferred":["eu"]}`, put + `{"preferred":["eu"]}`, "The leader stays in region eu while"},
		{"prefer --none", `{"preferred":[]}`, put + `{"preferred":[]}`, "in any region"},
		{"prefer", `{"preferred":["eu"]}`, "", "region eu"},
		{"prefer eu --none", "", "", ""},
		{"prefer eu -o json", `{"preferred":["eu"]}`, put + `{"preferred":["eu"]}`, `{"preferred":["eu"]}`},
	} {
		out, requests, err := runCommand(t, 200, c.answer, strings.Fields(c.args)...)
		if (err == nil) != (c.answer != "") || !strings.Contains(out, c.says) || !slices.Equal(requests, slices.DeleteFunc([]string{c.asked}, func(s string) bool { return s == "" })) {
			t.Errorf("%s: %q %q %v", c.args, out, requests, err)
		}
	}
}
