package httpapi

import (
	"encoding/json"
	"net/http"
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
