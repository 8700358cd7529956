package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

// supervisorRoutes are the routes whose permission agents have, but whose command also needs a supervisor.
var supervisorRoutes = []struct{ who, routes string }{
	{"the role supervisor or admin", "PUT /v1/accounts/{id}, PATCH /v1/accounts/{id}, DELETE /v1/accounts/{id}"},
	{"one of those roles, or a supervisor of the decision's team", "POST /v1/decisions/{id}/undo"},
}

// describeSupervisorRoutes returns the paragraph of permissions.md about supervisorRoutes.
func describeSupervisorRoutes() string {
	text := "\nAlthough agents have the permission, these routes respond to them with 403:\n\n| Routes | Also need |\n|---|---|\n"
	for _, row := range supervisorRoutes {
		text += "| `" + strings.ReplaceAll(row.routes, ", ", "`, `") + "` | " + row.who + " |\n"
	}
	return text
}

func TestSupervisorRoutesRejectAgents(t *testing.T) {
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler { return atNewestLevel(t, m) })
	const account = `{"name":"Acme","domains":["acme.example"]}`
	g.mustRequest(t, "admin", "PUT", "/v1/accounts/1.0", account)
	for _, row := range supervisorRoutes {
		for route := range strings.SplitSeq(row.routes, ", ") {
			method, path, _ := strings.Cut(strings.ReplaceAll(route, "{id}", "1.0"), " ")
			body := map[string]string{"PUT": account, "PATCH": `{"name":"Other"}`, "POST": "{}"}[method]
			if r := g.request("agent", method, path, body); r.status != http.StatusForbidden {
				t.Errorf("%s as an agent: %d %s", route, r.status, r.body)
			}
			if r := g.request("supervisor", method, path, body); r.status == http.StatusForbidden {
				t.Errorf("%s as a supervisor: %s", route, r.body)
			}
		}
	}
}
