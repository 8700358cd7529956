package httpapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func TestIsolationCanBeTurnedOff(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	lists := []string{"agents", "groups", "teams", "inboxes", "rules", "schedules", "contacts", "accounts", "connectors"}
	for _, list := range lists {
		wantTexts(t, c.mustSend("south-boss", "GET /v1/"+list).body, "south", "!north")
	}
	wantTexts(t, c.mustSend("admin", `PUT /v1/access/settings {"isolate_inboxes":false}`).body, `"restrict_supervisors":true`)
	for _, list := range lists {
		wantTexts(t, c.mustSend("south-boss", "GET /v1/"+list).body, "south", "north")
	}
}

func TestIsolationHidesIneffectiveSettings(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	for _, client := range []string{"north", "south"} {
		c.mustSend("admin", "PATCH /v1/teams/"+client+`-team {"auto_assign":false,"rotation":{"max_catch_up":2}}`)
	}
	wantTexts(t, c.mustSend("admin", "GET /v1/ineffective-settings").body, "north-team", "north-inbox")
	wantTexts(t, c.mustSend("south-boss", "GET /v1/ineffective-settings").body, "south-team", "south-inbox", "!north")
}

func TestIsolationHidesOverridingRulesAndTheirInboxes(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.mustSend("admin", `PUT /v1/rules/north-all {"name":"All","on":{"on":"conversation_opened","inbox":"north-inbox"},
		"steps":[{"assign":{"team":"south-team","strategy":"round_robin"}}]}`)
	wantTexts(t, c.mustSend("admin", "POST /v1/rules/north-all/publish").body, "overridden_by_rule", "north-inbox")
	changed := c.mustSend("south-boss", `PATCH /v1/teams/south-team {"rotation":{"strategy":"least_open"}}`)
	wantTexts(t, changed.body, "overridden_by_rule", "!north")
}

func TestIsolatedCounts(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.mustSend("admin", `POST /v1/conversations {"inbox":"south-pool","contact":"shared"}`)
	workForNorth := func() {
		c.mustSend("admin", `PUT /v1/conversations/north-talk/assignee {"agent":"shared"}`,
			`POST /v1/conversations {"inbox":"north-pool","contact":"shared"}`)
	}
	c.wantCountsOnlyForAdmin("south-auditor", workForNorth, "teams/shared/rotation", "rotations", "agents/shared", "reports/overview")
	wantTexts(t, c.mustSend("south-auditor", "GET /v1/teams/shared/rotation").body, `"waiting":{"count":1,`)
}

func TestIsolatedCallersKeepWhatTheyCreate(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.mustSend("south-agent", `PUT /v1/contacts/new {"name":"New"}`, `GET /v1/contacts/new`)
	c.wantStatus("south-boss", `GET /v1/contacts/new`, http.StatusNotFound)
	c.mustSend("south-agent", `POST /v1/conversations {"inbox":"south-inbox","contact":"new"}`)
	c.mustSendFor("south", "south-boss", `GET /v1/contacts/new`, `PUT /v1/schedules/new `+clientSchedule, `GET /v1/schedules/new`,
		`PUT /v1/rules/new `+clientRule, `POST /v1/rules/new/publish`, `PUT /v1/accounts/new {"name":"New"}`, `GET /v1/accounts/new`)
	for _, collection := range []string{"contacts", "schedules", "rules", "accounts"} {
		c.wantStatus("north-boss", "GET /v1/"+collection+"/new", http.StatusNotFound)
	}
}

func TestIsolatedWritesCannotNameHiddenResources(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	for _, request := range []string{
		`PUT /v1/teams/north-team/members/south-boss`,
		`PUT /v1/teams/south-team/members/north-agent`,
		`PATCH /v1/teams/south-team {"rotation":{"fallback":{"to":"team","team":"north-team"}}}`,
		`PATCH /v1/teams/south-team {"service_level":{"within_seconds":60,"hours":"north-hours"}}`,
		`PATCH /v1/rules/south-rule {"steps":[{"assign":{"team":"north-team"}}]}`,
		`PUT /v1/agents/north-agent/presence {"status":"away"}`,
		`PUT /v1/contacts/north-imported {"name":"X"}`,
	} {
		c.wantStatus("south-boss", request, http.StatusNotFound)
	}
	wantTexts(t, c.send("south-boss", `PATCH /v1/rules/south-rule {"on":{"inbox":null}}`).body, "set on.inbox or on.team")
	c.mustSend("admin", `PUT /v1/contacts/shared/owner?conversations=none {"agent":"north-agent"}`)
	wantTexts(t, c.mustSend("south-agent", `PATCH /v1/contacts/shared {"name":"X"}`).body, `"owner":"north-agent"`)
}

func TestIsolatedSupervisorsAreNotNotifiedOfOtherQueues(t *testing.T) {
	for _, isolated := range []bool{false, true} {
		c := newClientsFixture(t, "rules", isolated)
		notices := c.mustSend("admin", "GET /v1/agents/south-boss/notifications").body
		wantTexts(t, notices, `"team":"shared"`)
		if strings.Contains(notices, "north-experts") == isolated {
			t.Errorf("isolated is %t, and south's supervisor has %s", isolated, notices)
		}
	}
}

func TestIsolatedNotificationsOfASharedAgent(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	const list, readAll = `GET /v1/agents/shared/notifications?unread=true`, `POST /v1/agents/shared/notifications/read {"up_to":"99999.0"}`
	c.mustSend("admin", readAll, `PUT /v1/conversations/north-talk/assignee {"agent":"shared"}`)
	c.expect("south-boss", list, http.StatusOK, `"items":[]`, `"unread":0`)
	c.mustSend("admin", `PUT /v1/conversations/south-talk/assignee {"agent":"shared"}`)
	c.expect("south-boss", list, http.StatusOK, "south-talk", `"unread":1`)
	c.expect("south-boss", readAll, http.StatusOK, `"unread":0`)
	c.expect("admin", list, http.StatusOK, "north-talk", `"unread":1`)
}

func TestPublisherKeepsRuleFromBeforeIsolation(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.publishRule("south-boss", onHotTag+`,"steps":[{"assign":{"team":"north-team"}}]`)
	c.mustSend("admin", `PUT /v1/access/settings {"isolate_inboxes":true}`)
	c.expect("south-boss", `GET /v1/rules`, http.StatusOK, `"id":"r"`)
	c.wantStatus("north-boss", `GET /v1/rules/r`, http.StatusNotFound)
	c.wantStatus("south-boss", `GET /v1/teams/north-team`, http.StatusNotFound)
	c.wantStatus("south-boss", `POST /v1/rules/r/publish`, http.StatusNotFound)
	c.mustSend("south-boss", `POST /v1/rules/r/pause`)
	c.publishRule("south-boss", onSouthForm+`,"steps":`+toSouthTeam)
}

func TestWarningOfInboxThatIsNotIsolated(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.expect("admin", `GET /v1/access`, http.StatusOK, "!south")
	c.expect("admin", `PUT /v1/inboxes/lobby {"name":"L"}`, http.StatusCreated, "inbox_not_isolated")
	c.expect("admin", `GET /v1/access`, http.StatusOK, "lobby")
	c.expect("admin", `PUT /v1/access/settings {"isolate_inboxes":false}`, http.StatusOK, "!warnings")
	c.expect("admin", `PUT /v1/access/settings {"isolate_inboxes":true}`, http.StatusOK, "lobby")
}

func TestIsolatedDecisionNamesNoHiddenAccount(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.mustSend("admin", `PATCH /v1/inboxes/south-inbox {"assignment":{"same_company":{"by":"domain"}}}`,
		`PUT /v1/agents/shared/presence {"status":"available"}`,
		`PUT /v1/accounts/north-big {"domains":["big.example"]}`,
		`PUT /v1/contacts/north-buyer {"name":"B","addresses":["b@big.example"],"owner":"shared"}`,
		`POST /v1/conversations {"id":"new","inbox":"south-inbox","from":{"address":"kim@big.example"}}`)
	c.expect("south-boss", `PUT /v1/accounts/big {"domains":["big.example"]}`, http.StatusConflict, "someone with access", "!north")
	server := httptest.NewServer(c.handler)
	t.Cleanup(server.Close)
	t.Cleanup(server.CloseClientConnections)
	for by, want := range map[string]string{"admin": `"colleague":"north-buyer"`, "south-boss": "!north"} {
		stream := openStream(t, server.URL+"/v1/events?after=0", rest.SecretHeader, "Bearer "+c.secrets[by])
		c.mustSend("admin", `POST /v1/conversations/south-talk/notes {"id":"`+by+`"}`)
		stream.readUntil(c.newestEventID())
		wantTexts(t, stream.raw.String(), "account_owner", want)
	}
}
