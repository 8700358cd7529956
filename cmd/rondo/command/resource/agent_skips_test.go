package resource

import (
	"strings"
	"testing"
)

const sampleSkips = `{"agent":"ana","since":null,"until":null,"total":12,"by_reason":{"in_break":2,"away":10},"by_team":{"sales":12},
"first":"2026-11-21T09:00:00.000Z","last":"2026-11-21T10:00:00.000Z","items":[{"decision":"42.0","at":"2026-11-21T10:00:00.000Z","reason":"away",
"conversation":"c9","team":"sales","inbox":"sms","assignee":"ben"}],"complete":false,"next_page_token":"dG9rZW4","truncated":true}`

// TestSkipReasonsAreShown checks that the commonest reason comes first, and that a partial list says so.
func TestSkipReasonsAreShown(t *testing.T) {
	out, requests, err := runCommand(t, 200, sampleSkips, "agent", "skipped", "ana", "--page-token", "YXQ")
	if err != nil || requests[0].line != "GET /v1/agents/ana/passed-over?page_token=YXQ" {
		t.Fatalf("%v %+v", err, requests)
	}
	for _, line := range []string{"times ana was skipped: 12\n", "by reason: away 10, in_break 2\n", "by team: sales 12\n", "older decisions are no longer retained\n",
		"more results exist; continue with --page-token dG9rZW4\n", "away    c9"} {
		if !strings.Contains(out, line) {
			t.Errorf("%q is missing in\n%s", line, out)
		}
	}
	if out, _, err := runCommand(t, 200, sampleSkips, "agent", "skipped", "ana", "-o", "name"); err != nil || out != "42.0\n" {
		t.Errorf("names: %q, %v", out, err)
	}
}
