package resource

import (
	"strings"
	"testing"
)

func TestRefundsAndSkillsOutput(t *testing.T) {
	for _, c := range []struct{ args, response, want string }{
		{"decision refund 9.1", `{"conversation":{"id":"c1"},"decision":{"id":"9.1","assignee":"ana"}}`, "refunded the turn of decision 9.1 to ana\n"},
		{"conversation show c1", `{"id":"c1","requires":{"skills":[{"skill":"tax","level":1},{"skill":"billing","level":4,` +
			`"relax":[{"after_seconds":60,"level":2},{"after_seconds":300,"level":0}]}]}}`, " tax=1, billing=4/2@60s/0@300s\n"},
	} {
		if out, _, err := runCommand(t, 200, c.response, strings.Fields(c.args)...); err != nil || !strings.HasSuffix(out, c.want) {
			t.Errorf("%s: %v %q, want %q", c.args, err, out, c.want)
		}
	}
}
