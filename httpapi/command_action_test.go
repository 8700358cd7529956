package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

// TestBodyMayRepeatPathAndQuery checks that the body may repeat path and query values but not contradict them.
func TestBodyMayRepeatPathAndQuery(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	const queried = "differs from the query parameter; omit it from the body"
	for _, test := range []struct{ method, path, body, pointer, detail string }{
		{"PUT", "/v1/agents/a", `{"id":"a","name":"A"}`, "", ""},
		{"PUT", "/v1/agents/a", `{"id":"b","name":"A"}`, "/id", `is \"b\" in the body but \"a\" in the path; omit it from the body`},
		{"PUT", "/v1/teams/t/members/a", `{"team":"x"}`, "/team", `is \"x\" in the body but \"t\" in the path; omit it from the body`},
		{"PUT", "/v1/teams/t/members/a", `{"agent":"x"}`, "/agent", `is \"x\" in the body but \"a\" in the path; omit it from the body`},
		{"PUT", "/v1/contacts/p?conversations=none", `{"name":"P","conversations":"none"}`, "", ""},
		{"PUT", "/v1/contacts/p?conversations=none", `{"name":"P","conversations":"all"}`, "/conversations", queried},
		{"DELETE", "/v1/conversations/c/assignee?if_assignee=", `{"if_assignee":"a"}`, "/if_assignee", queried},
		{"DELETE", "/v1/conversations/c/assignee?if_assignee=a", `{"if_assignee":null}`, "/if_assignee", queried},
		{"DELETE", "/v1/conversations/c/assignee?if_decision=1.0", `{"if_decision":"2.0"}`, "/if_decision", queried},
		{"DELETE", "/v1/conversations/c/team?if_team=t", `{"if_team":"x"}`, "/if_team", queried},
	} {
		r := doRequest(h, test.method, test.path, test.body, "Content-Type", "application/json")
		if test.pointer == "" {
			if r.status >= http.StatusBadRequest {
				t.Errorf("%s %s %s: %d %s", test.method, test.path, test.body, r.status, r.body)
			}
			continue
		}
		if r.status != http.StatusBadRequest || !strings.Contains(r.body, `"pointer":"`+test.pointer+`"`) || !strings.Contains(r.body, test.detail) {
			t.Errorf("%s %s %s: %d %s", test.method, test.path, test.body, r.status, r.body)
		}
	}
}
