package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

// supervisorRoutes are the routes that reject a role although it has their permission.
var supervisorRoutes = []struct{ rejected, allowed, who, routes string }{
	{"agent", "supervisor", "the role supervisor or admin", "PUT /v1/accounts/{id}, PATCH /v1/accounts/{id}, DELETE /v1/accounts/{id}"},
	{"agent", "supervisor", "one of those roles, a supervisor of the decision's team, or for a minute the agent who asked for it",
		"POST /v1/decisions/{id}/undo"},
	{"supervisor", "admin", "the role admin, to create a team or change its supervisors", "PUT /v1/teams/{id}"},
	{"supervisor", "admin", "the role admin", "DELETE /v1/teams/{id}"},
	{"supervisor", "auditor", "an unscoped admin or auditor token, as does `GET /v1/events?signed=true`", "POST /v1/checkpoints"},
}

// describeSupervisorRoutes returns the paragraph of permissions.md about supervisorRoutes.
func describeSupervisorRoutes() string {
	text := "\nThese routes need more than their permission, and otherwise respond with 403:\n\n| Routes | Also need |\n|---|---|\n"
	for _, row := range supervisorRoutes {
		text += "| `" + strings.ReplaceAll(row.routes, ", ", "`, `") + "` | " + row.who + " |\n"
	}
	return text
}

func TestRoutesThatNeedMoreThanTheirPermission(t *testing.T) {
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler { return atNewestLevel(t, m) })
	const account = `{"name":"Acme","domains":["acme.example"]}`
	g.mustRequest(t, "admin", "PUT", "/v1/accounts/1.0", account)
	for _, row := range supervisorRoutes {
		for route := range strings.SplitSeq(row.routes, ", ") {
			method, path, _ := strings.Cut(strings.ReplaceAll(route, "{id}", "1.0"), " ")
			body := map[string]string{"PUT": account, "PATCH": `{"name":"Other"}`, "POST": "{}"}[method]
			if method == "PUT" && strings.HasPrefix(path, "/v1/teams") {
				body = `{"name":"Sales"}`
			}
			if r := g.request(row.rejected, method, path, body); r.status != http.StatusForbidden {
				t.Errorf("%s as %s: %d %s", route, row.rejected, r.status, r.body)
			}
			if r := g.request(row.allowed, method, path, body); r.status == http.StatusForbidden {
				t.Errorf("%s as %s: %s", route, row.allowed, r.body)
			}
		}
	}
}
