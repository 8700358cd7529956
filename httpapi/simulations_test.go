package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func TestSimulationCoversWhatTheCallerSees(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	doRequest(h, "PUT", "/v1/inboxes/private", `{"name":"Private","access":[{"agent":"a"}],"assignment":{"mode":"rotation","team":"t"}}`)
	sendCustomerMessages(t, h, "i", 0, 10)
	sendCustomerMessages(t, h, "private", 10, 15)
	runSimulation := func(actor, body string) (got reports.SimulationView, r testResponse) {
		for !got.Done {
			if r = doRequest(h, "POST", "/v1/simulations", body, rest.ActorHeader, actor); r.status != http.StatusOK || json.Unmarshal([]byte(r.body), &got) != nil {
				break
			}
		}
		return got, r
	}
	before := doRequest(h, "GET", "/v1/teams/t", "").body
	const draft = `{"changes":[{"method":"PATCH","path":"/v1/teams/t","body":{"capacity":{"open":1}}}]}`
	if got, r := runSimulation("system:boss", draft); !got.Done || got.Result.Columns.Draft.Conversations != 15 || got.Result.Verdict != simulate.VerdictWorse {
		t.Errorf("without limits: %d %s", r.status, r.body)
	}
	if got, r := runSimulation("agent:b", `{}`); !got.Done || got.Result.Columns.Actual.Conversations != 10 || got.Result.Fidelity.Decisions != 10 {
		t.Errorf("without access to an inbox: %d %s", r.status, r.body)
	}
	if _, r := runSimulation("agent:b", draft); r.status != http.StatusForbidden {
		t.Errorf("a change that the caller may not make: %d %s", r.status, r.body)
	}
	if after := doRequest(h, "GET", "/v1/teams/t", "").body; after != before {
		t.Errorf("the team changed: %s", after)
	}
}

// newSimulatedDesk adds the inbox desk, whose 12 conversations go to x and y in turn, and a supervisor's
// token for it, which is named scoped.
func newSimulatedDesk(t *testing.T) *accessFixture {
	c := newAccessFixture(t)
	c.mustSend("admin", `PUT /v1/agents/x {"name":"X"}`, `PUT /v1/agents/x/presence {"status":"available"}`,
		`PUT /v1/agents/y {"name":"Y"}`, `PUT /v1/agents/y/presence {"status":"available"}`,
		`PUT /v1/teams/desk {"name":"Desk","members":[{"agent":"x"},{"agent":"y"}]}`,
		`PUT /v1/inboxes/desk {"name":"Desk","assignment":{"mode":"rotation","team":"desk"}}`)
	c.secrets["scoped"] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/scoped {"name":"T","role":"supervisor","teams":["desk"],"inboxes":["desk"]}`))
	for i := range 12 {
		c.mustSend("admin", fmt.Sprintf(`POST /v1/conversations {"id":"c%d","inbox":"desk","from":{"address":"+1555%04d"}}`, i, i))
	}
	return c
}

// simulateAssumptions returns the assumptions of a simulation with the changes, by code.
func (c *accessFixture) simulateAssumptions(by, changes string) map[string]simulate.Assumption {
	c.t.Helper()
	var got reports.SimulationView
	for !got.Done {
		if err := json.Unmarshal([]byte(c.mustSend(by, `POST /v1/simulations {"changes":[`+changes+`]}`).body), &got); err != nil {
			c.t.Fatal(err)
		}
	}
	byCode := map[string]simulate.Assumption{}
	for _, a := range got.Result.Assumptions {
		byCode[a.Code] = a
	}
	return byCode
}

func TestSupervisorsGetTheAssumptionsThatAppliedWithoutCounts(t *testing.T) {
	c := newSimulatedDesk(t)
	c.mustSend("admin", `PUT /v1/conversations/c0/assignee {"agent":"y"}`)
	const withoutX = `{"method":"DELETE","path":"/v1/teams/desk/members/x"}`
	for changes, dropped := range map[string]int64{"": 0, withoutX: 1} {
		all, scoped := c.simulateAssumptions("admin", changes), c.simulateAssumptions("scoped", changes)
		_, counted := scoped["dropped"]
		uncounted, listed := scoped["dropped_uncounted"]
		if len(scoped) != len(all) || all["dropped"].Value != dropped || counted || listed != (dropped > 0) || strings.ContainsAny(uncounted.Text, "0123456789") {
			t.Errorf("changes %q: the supervisor gets\n%v, and the admin\n%v", changes, scoped, all)
		}
	}
}

func TestSimulationListsIgnoredRuleScopes(t *testing.T) {
	c := newSimulatedDesk(t)
	wantListed := func(when, by, changes string, want bool) {
		t.Helper()
		if _, listed := c.simulateAssumptions(by, changes)["rule_scope"]; listed != want {
			t.Errorf("%s: listed is %t, want %t", when, listed, want)
		}
	}
	c.mustSend("admin", `PUT /v1/rules/r {"name":"R","on":{"on":"conversation_opened","inbox":"desk"},"steps":[{"assign":{"team":"desk"}}]}`)
	const publish = `{"method":"POST","path":"/v1/rules/r/publish"}`
	wantListed("an admin's draft", "admin", publish, false)
	wantListed("a scoped token's draft", "scoped", publish, true)
	c.mustSend("scoped", `POST /v1/rules/r/publish`)
	wantListed("published in the period", "admin", "", true)
	c.mustSend("admin", `DELETE /v1/rules/r`)
	wantListed("deleted since", "admin", "", true)
}
