package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// createToken creates a token with the given JSON fields, and makes it a caller of the fixture.
func (c *accessFixture) createToken(by, id, fields string) {
	c.secrets[id] = c.secretOf(c.t, c.mustSend(by, "PUT /v1/tokens/"+id+` {"name":"T",`+fields+"}"))
}

func TestTokenWithPermissionsUsesNoOtherRoute(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	for _, listed := range []string{"metrics.read", "owners.write"} {
		c.createToken("admin", listed, `"permissions":["`+listed+`"]`)
		for _, rt := range routes {
			if rt.RequiredPermission().IsPublic() {
				continue
			}
			want := slices.Contains([]string{listed, "contract.read", "operations.read", "self.read"}, rt.Permission)
			response := c.request(listed, cmp.Or(nonBlockingMethod(rt), rt.Method), examplePath(rt), "")
			if got := response.status != http.StatusForbidden; got != want {
				t.Errorf("%s admits to %s %s: got %v, want %v", listed, rt.Method, rt.Path, got, want)
			}
		}
	}
}

func TestOwnersTokenNeedsNoAccessList(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	c.createToken("admin", "crm", `"permissions":["owners.write"]`)
	c.expect("crm", `POST /v1/owners {"contact":"north@forms.example","agent":"north-boss"}`, http.StatusOK, `"owner":"north-boss"`, "!@")
	c.expect("crm", `DELETE /v1/contacts/north@forms.example/owner?conversations=none`, http.StatusOK, `"owner":null`)
}

func TestPermissionsReplaceARole(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	const patch = "PATCH /v1/tokens/operator "
	c.expect("admin", patch+`{"permissions":["metrics.read"]}`, http.StatusOK, `"role":null`)
	c.expect("admin", patch+`{"name":"Prometheus"}`, http.StatusOK, `["metrics.read"]`)
	c.expect("operator", `GET /v1/self`, http.StatusOK, `"role":null`, "metrics.read", "!cluster.")
	for body, want := range map[string]string{
		`{"permissions":[]}`:                            "a role is required",
		`{"permissions":["nodes"]}`:                     "is not a permission",
		`{"permissions":["teams.read","teams.read"]}`:   "listed twice",
		`{"permissions":["teams.read"],"role":"admin"}`: "only one of",
		`{"inboxes":["sms"]}`:                           "is cluster-wide",
	} {
		c.expect("admin", patch+body, http.StatusBadRequest, want)
	}
	c.expect("admin", patch+`{"role":"auditor"}`, http.StatusOK, `"permissions":[]`)
}

func TestMetricsTokenWorksAfterARestartWithoutQuorum(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.createToken("admin", "prometheus", `"permissions":["metrics.read"]`)
	want := c.send("prometheus", "GET /metrics").status
	record := MonitoringTokensOf(c.View(0))
	access := AccessOptions{StoredMonitoringTokens: func() MonitoringTokens { return record }}
	c.handler = store.Must(New(Options{Cluster: &clusterWithoutQuorum{newFakeCluster(t)}, Access: access}))
	c.wantStatus("prometheus", "GET /metrics", want)
	c.wantStatus("prometheus", "GET /v1/cluster", http.StatusServiceUnavailable)
}

func TestLeaversTokensAndWebhooksAreNamed(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.mustSend("admin", `PUT /v1/agents/leaver {"name":"L","role":"admin"}`)
	c.createToken("admin", "personal", `"agent":"leaver"`)
	c.createToken("personal", "laptop", `"role":"admin"`)
	c.expect("laptop", `PUT /v1/webhooks/sheet {"name":"S","url":"https://example.com/"}`, http.StatusCreated, `"created_by":"system:laptop"`)
	c.expect("admin", `PATCH /v1/tokens/laptop {"name":"Renamed"}`, http.StatusOK, `"created_by":"agent:leaver"`)
	c.expect("south-boss", `GET /v1/agents/leaver/holdings`, http.StatusOK, `"references":[]`)
	c.expect("admin", `DELETE /v1/agents/leaver`, http.StatusOK, "rondo token rotate laptop", "rondo webhook delete sheet", "!personal")
	c.mustSend("admin", `DELETE /v1/tokens/laptop`)
	c.expect("admin", `GET /v1/agents/leaver/holdings`, http.StatusOK, `"created_webhook","id":"sheet"`, "!_token")
}
