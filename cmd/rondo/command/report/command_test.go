package report

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// run runs a command line against a server that answers everything alike.
func run(t *testing.T, answer string, args ...string) (out, asked string, err error) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = r.URL.RequestURI()
		_, _ = io.WriteString(w, answer)
	}))
	defer s.Close()
	cmd := Command([]string{s.URL})
	var stdout bytes.Buffer
	cmd.SetOut(&stdout)
	cmd.SetErr(&stdout)
	cmd.SetArgs(args)
	err = cmd.ExecuteContext(t.Context())
	return stdout.String(), asked, err
}

const (
	someTurns = `{"from":"2026-11-30T23:00:00.000Z","to":null,"zone":"Europe/Berlin","kept_since":"2026-12-02T23:00:00.000Z","truncated":true,"turns":12,
"agents":[{"agent":"ana","turns":3,"fair_share":6,"difference":-3,"text":"3 turns fewer than the fair share: 3 on a break"}]}`
	someTeams = `{"teams":[{"team":"sales","waiting":3,"longest_wait_seconds":840,"overdue":1,"members":5,"available":2,"open":9,"load_percent":75,
"service_level":{"percent":50},"trouble":["overdue"]}]}`
	someAgents = `{"all":{"came":4,"first_reply":{"within":2}},"agents":[{"agent":"ana","came":4,"first_reply":{"count":3,"ongoing":1,"within":2},
"service_level":{"percent":87.5,"target_percent":80}}],"previous":{}}`
	someWaiting = `{"from":null,"to":null,"zone":"UTC","truncated":false,"all":{"came":7,"waited":{"median_seconds":75,"p95_seconds":7500,"longest_seconds":180000},
"first_reply":{"median_seconds":null,"p95_seconds":null,"longest_seconds":null},"waiting":2,"unanswered":7},"teams":[],"inboxes":[],"hours":[{"day":"mon","hour":9,"came":7,"waited":{},"first_reply":{}}],"days":[]}`
)

func TestReportsAreShown(t *testing.T) {
	for _, c := range []struct{ args, answer, asked, want string }{
		{"turns --team sales --from 2026-12-01", someTurns, "/v1/reports/turns?from=2026-12-01&team=sales", "ana    3      6.0         -3.0        3 turns fewer"},
		{"turns", someTurns, "/v1/reports/turns?", "Turns: 12 from 2026-12-01 00:00:00 (Europe/Berlin)\nData before 2026-12-03 00:00:00 is no longer retained"},
		{"turns", `{"per_agent":false,"relaxed":1,"relaxations":2,"requirements":[{"requirement":"skill=tax","turns":3,"queued":4,"skipped":5}]}`, "/v1/reports/turns?",
			"relaxed skills: 1 (steps: 2)\nREQUIREMENT  TURNS  QUEUED  AGENTS SKIPPED\nskill=tax    3      4       5"},
		{"waiting", someWaiting, "/v1/reports/waiting?", "all    7         1 min 15 s  2 h 5 min  2 d 2 h  -      -    -        2        7"},
		{"waiting --by hour", someWaiting, "/v1/reports/waiting?", "mon 09:00  7"},
		{"waiting --by agent --from 7d --compare previous --within-seconds 60", someAgents, "/v1/reports/waiting?compare=previous&from=7d&within_seconds=60",
			"87.5% (target 80%)  2 of 4\nConversations in the previous period: 0"},
		{"waiting --by agent", `{"per_agent":false}`, "/v1/reports/waiting?", agentsOff},
		{"overview", someTeams, "/v1/reports/overview?", "sales  3        14 min 0 s  1        2 of 5     9     75%   50%            overdue"},
		{"settings --per-agent=false", `{"per_agent":false}`, "/v1/reports/settings", agentsOff},
		{"waiting -o csv", "by,key\r\n", "/v1/reports/waiting?format=csv", "by,key\r\n"},
		{"turns -o csv", "ana,Ana\u200f\r\n", "/v1/reports/turns?format=csv", "ana,Ana\u200f\r\n"},
	} {
		out, asked, err := run(t, c.answer, strings.Fields(c.args)...)
		if err != nil || asked != c.asked || !strings.Contains(out, c.want) {
			t.Errorf("%s asked %s, %v:\n%s", c.args, asked, err, out)
		}
	}
	for _, args := range []string{"waiting --by week", "turns -o xls"} {
		if out, asked, err := run(t, someWaiting, strings.Fields(args)...); err == nil {
			t.Errorf("%s asked %s: %s", args, asked, out)
		}
	}
}
