package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/reports"
)

func TestReportsLeaveOutDrillsUnlessNamed(t *testing.T) {
	const drill, lookalike = "drill-k3x7q2ma", "drill-supplies"
	h := newHandler(t, newFakeCluster(t))
	send := func(method, path, body string) string {
		t.Helper()
		r := doRequest(h, method, path, body)
		if r.status >= http.StatusMultipleChoices {
			t.Fatal(method, path, r.status, r.body)
		}
		return r.body
	}
	send("PUT", "/v1/agents/"+drill+"-probe", `{"name":"Probe"}`)
	for id, count := range map[string]int{drill: 3, lookalike: 2} {
		send("PUT", "/v1/agents/"+id, `{"name":"A"}`)
		send("PUT", "/v1/agents/"+id+"/presence", `{"status":"available"}`)
		send("PUT", "/v1/teams/"+id, fmt.Sprintf(`{"name":%q,"members":[{"agent":%q}]}`, id, id))
		send("PUT", "/v1/inboxes/"+id, fmt.Sprintf(`{"name":%q,"assignment":{"mode":"rotation","team":%q}}`, id, id))
		for n := range count {
			send("POST", "/v1/conversations", fmt.Sprintf(`{"id":"%s%d","inbox":%q,"direction":"inbound","from":{"address":"x"}}`, id, n, id))
			send("POST", fmt.Sprintf("/v1/conversations/%s%d/close", id, n), `{}`)
		}
	}
	checkReports := func() {
		t.Helper()
		for query, want := range map[string]int{"": 2, "?inbox=" + drill: 3, "?team=" + drill + "," + lookalike: 5} {
			turns := getReport[reports.TurnsReport](t, h, "/v1/reports/turns"+query).Turns
			came := getReport[struct{ All struct{ Came int } }](t, h, "/v1/reports/waiting"+query).All.Came
			if turns != want || came != want {
				t.Errorf("%q: %d turns and %d conversations, want %d", query, turns, came, want)
			}
		}
		for _, name := range []string{"turns", "waiting", "overview"} {
			if body := send("GET", "/v1/reports/"+name, ""); strings.Contains(body, drill) || !strings.Contains(body, lookalike) {
				t.Errorf("%s should list only the real team: %s", name, body)
			}
		}
	}
	checkReports()
	for _, path := range []string{"inboxes/" + drill, "teams/" + drill, "agents/" + drill, "agents/" + drill + "-probe"} {
		send("DELETE", "/v1/"+path, "")
	}
	checkReports()
}
