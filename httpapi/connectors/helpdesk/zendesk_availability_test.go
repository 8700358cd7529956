package helpdesk

import (
	"fmt"
	"maps"
	"net/http"
	"testing"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

func TestZendeskCustomStatusesOnEveryPage(t *testing.T) {
	const page = `{"meta":{"has_more":%t},"links":{"next":"https://example.zendesk.com/api/v2/agent_availabilities?page%%5Bafter%%5D=c2"},
		"data":[{"attributes":{"agent_id":%d,"agent_status":{"name":%q}},"relationships":{"channels":{"data":[{"id":"talk"},{"id":"tickets"}]}}}],
		"included":[{"type":"channels","id":"talk","attributes":{"name":"talk","status":"away"}},
			{"type":"channels","id":"tickets","attributes":{"name":"support","status":%q}}]}`
	api := newTestAPI(t, provider.Zendesk, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("page[after]") == "c2" {
			fmt.Fprintf(w, page, false, 8, "Email only", "online")
		} else {
			fmt.Fprintf(w, page, true, 7, "Lunch", "offline")
		}
	}))
	if got, err := (Zendesk{API: api}).fetchAvailabilities(t.Context()); err != nil || !maps.Equal(got, map[looseID]string{"7": Unavailable, "8": Available}) {
		t.Errorf("the statuses are %v, %v", got, err)
	}
}

func TestOnlyZendesksOwn404MeansNoStatuses(t *testing.T) {
	for _, c := range []struct {
		status int
		body   string
		fails  bool
	}{{404, `{"error":"InvalidEndpoint"}`, false}, {404, `<html>`, true}, {403, `{"error":"Forbidden"}`, true}} {
		api := newTestAPI(t, provider.Zendesk, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		if _, err := (Zendesk{API: api}).fetchAvailabilities(t.Context()); (err != nil) != c.fails {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
