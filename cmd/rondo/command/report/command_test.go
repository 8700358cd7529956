package report

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// runCommand runs a command line against a server that gives every request the same response.
func runCommand(t *testing.T, response string, args ...string) (out, request string, err error) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request = r.URL.RequestURI()
		_, _ = io.WriteString(w, response)
	}))
	defer s.Close()
	cmd := Command([]string{s.URL})
	var stdout bytes.Buffer
	cmd.SetOut(&stdout)
	cmd.SetErr(&stdout)
	cmd.SetArgs(args)
	err = cmd.ExecuteContext(t.Context())
	return stdout.String(), request, err
}

const (
	sampleTurns = `{"from":"2026-11-30T23:00:00.000Z","to":null,"zone":"Europe/Berlin","kept_since":"2026-12-02T23:00:00.000Z","truncated":true,"turns":12,
"per_agent":true,"agents":[{"agent":"ana","work":{"kept":3,"share":6,"difference":-3},
"text":"3 turns fewer than the fair share: 3 on a break"}]}`
	sampleOwn = `{"zone":"Europe/Berlin","teams":["sales"],"hidden_teams":["vip"],"summary":"1 turn; 2 were due.","other_causes":["1 more from refunds"],"share":{"agent":"ana"},"list":"missed","entry_count":3,
"without_turn":[{"kind":"owner","to_others":4,"to_agent":1}],"entries":[{"at":"2026-12-01T08:00:00.000Z","team":"sales","conversation":null,"reason":"no_access","lost":0.5}]}`
	sampleTeams = `{"teams":[{"team":"sales","waiting":3,"longest_wait_seconds":840,"overdue":1,"members":5,"available":2,"open":9,"load_percent":75,
"service_level":{"percent":50},"trouble":["overdue"]}]}`
	sampleAgents = `{"all":{"came":4,"first_reply":{"within":2}},"agents":[{"agent":"ana","came":4,"first_reply":{"count":3,"ongoing":1,"within":2},
"service_level":{"percent":87.5,"target_percent":80}}],"previous":{},"per_agent":true}`
	sampleWaiting = `{"from":null,"to":null,"zone":"UTC","truncated":false,"all":{"came":7,"waited":{"median_seconds":75,"p95_seconds":7500,"longest_seconds":180000},
"first_reply":{"median_seconds":null,"p95_seconds":null,"longest_seconds":null},"waiting":2,"unanswered":7},"teams":[],"inboxes":[],"hours":[{"day":"mon","hour":9,"came":7,"waited":{},"first_reply":{}}],"days":[]}`
)

var padding = regexp.MustCompile(` {2,}`)

func TestReportsAreShown(t *testing.T) {
	for _, c := range []struct{ args, answer, asked, want string }{
		{"turns --team sales --from 2026-12-01", sampleTurns, "/v1/reports/turns?from=2026-12-01&team=sales", "3  6  -3  3 turns fewer"},
		{"turns", sampleTurns, "/v1/reports/turns?", "Turns: 12 from 2026-12-01 00:00:00 (Europe/Berlin)\nData before 2026-12-03 00:00:00 is no longer retained"},
		{"turns", `{"per_agent":false,"relaxed":1,"relaxations":2,"requirements":[{"requirement":"skill=tax","turns":3,"queued":4,"skipped":5}]}`, "/v1/reports/turns?",
			"relaxed skills: 1 (steps: 2)\nREQUIREMENT  TURNS  QUEUED  AGENTS SKIPPED\nskill=tax    3      4       5"},
		{"my-turns --from 7d", sampleOwn, "/v1/reports/my-turns?from=7d", "Turns of ana in sales (Europe/Berlin)\n1 turn; 2 were due.\nNot counted, because show_turns is off: vip.\n"},
		{"my-turns --agent ana", sampleOwn, "/v1/reports/my-turns?agent=ana", "OTHER CAUSES\n1 more from refunds\n\nWITHOUT A TURN          TO OTHERS  TO YOU\nto the contact's owner  4          1\n"},
		{"my-turns --limit 1", sampleOwn, "/v1/reports/my-turns?limit=1", "2026-12-01 09:00:00  sales  (hidden)      without inbox access  0.50\nThese are the newest 1 of 3."},
		{"my-turns --list received", `{"share":{"agent":"ana"}}`, "/v1/reports/my-turns?list=received", "ana was in none of the selected teams"},
		{"waiting", sampleWaiting, "/v1/reports/waiting?", "all    7         1 min 15 s  2 h 5 min  2 d 2 h  -      -    -        2        7"},
		{"waiting --tag invoice --language de",
			`{"all":{"came":9,"bot":{"resolved":5,"closed_unanswered":1,"handed_off":3,"wait_after_handoff":{"median_seconds":40}}}}`,
			"/v1/reports/waiting?language=de&tag=invoice", "all    5         1                  3           40 s"},
		{"waiting --by hour", sampleWaiting, "/v1/reports/waiting?", "mon 09:00  7"},
		{"waiting --by agent --from 7d --compare previous --within-seconds 60", sampleAgents, "/v1/reports/waiting?compare=previous&from=7d&within_seconds=60",
			"87.5% (target 80%)  2 of 4\nConversations in the previous period: 0"},
		{"waiting --by agent", `{"per_agent":false}`, "/v1/reports/waiting?", perAgentDisabledText},
		{"overview", sampleTeams, "/v1/reports/overview?", "sales  3        14 min 0 s  1        2 of 5     9     75%   50%            overdue"},
		{"settings --per-agent=false", `{"per_agent":false}`, "/v1/reports/settings", perAgentDisabledText},
		{"waiting -o csv", "by,key\r\n", "/v1/reports/waiting?format=csv", "by,key\r\n"},
		{"turns -o csv", "ana,Ana\u200f\r\n", "/v1/reports/turns?format=csv", "ana,Ana\u200f\r\n"},
	} {
		out, request, err := runCommand(t, c.answer, strings.Fields(c.args)...)
		isShown := strings.Contains(padding.ReplaceAllString(out, "  "), padding.ReplaceAllString(c.want, "  "))
		if err != nil || request != c.asked || !isShown {
			t.Errorf("%s asked %s, %v:\n%s", c.args, request, err, out)
		}
	}
	for _, args := range []string{"waiting --by week", "turns -o xls"} {
		if out, request, err := runCommand(t, sampleWaiting, strings.Fields(args)...); err == nil {
			t.Errorf("%s asked %s: %s", args, request, out)
		}
	}
}
