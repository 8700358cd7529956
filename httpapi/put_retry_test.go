package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A putRetryCase is a PUT, the steps before it and before its retry, and a different request.
type putRetryCase struct {
	path, body, other string
	before, between   string
	headers           []string
}

const (
	// statedAssignment omits no field that the node always keeps.
	statedAssignment = `"assignment":{"mode":"manual","forms":"assign","outside_hours":"assign","reply_goes_to":"inbox",` +
		`"allow_unassigned_forms":false}`
	restrictedInbox = `PUT inboxes/web {"name":"Web","access":[{"agent":"a"}]}`
	blockedContact  = `PUT contacts/kim {"name":"Kim","blocked":true}`
	escalatingTeam  = `{"name":"U","escalations":[{"when":"no_reply","after_seconds":60,"do":"next"%s}]}`
)

var putRetryCases = map[string]putRetryCase{
	"new inbox": {path: "inboxes/web", body: `{"name":"Web","assignment":{"team":"t"}}`, other: `{"name":"Web"}`},
	"kept access": {
		path: "inboxes/web", body: `{"name":"Web",` + statedAssignment + `}`, other: `{"name":"Web",` + statedAssignment + `,"access":[]}`,
		before: restrictedInbox, between: `PATCH inboxes/web {"assignment":{"close_inactive_days":3}}`,
	},
	"kept value is reset": {
		path: "agents/n", body: `{"name":"N"}`, other: `{"name":"N","standing_deputy":"b"}`,
		before: `PUT agents/n {"name":"N","standing_deputy":"a"}`, between: `PATCH agents/n {"standing_deputy":null}`,
	},
	"kept block": {
		path: "contacts/kim", body: `{"name":"Kim"}`, other: `{"name":"Kim","blocked":false}`,
		before: blockedContact, between: `PATCH contacts/kim {"blocked":false}`,
	},
	"default in a list": {path: "teams/u", body: fmt.Sprintf(escalatingTeam, ""), other: fmt.Sprintf(escalatingTeam, `,"hours":"always"`)},
	"deleted since":     {path: "views/v", body: `{"name":"V"}`, other: `{"name":"W"}`, between: "DELETE views/v"},
	"new notifier":      {path: "connectors/n", body: `{"name":"N","kind":"slack"}`, other: `{"name":"N","kind":"smtp"}`},
	"only a new notifier": {
		path: "connectors/n", body: `{"name":"N","kind":"slack"}`, other: `{"name":"M","kind":"slack"}`, headers: []string{"If-None-Match", "*"},
	},
}

func TestPutIsRecognisedAcrossLevels(t *testing.T) {
	newest := feature.ClientHashes.Level()
	for name, tc := range putRetryCases {
		for _, levels := range [][2]uint32{{newest - 1, newest - 1}, {newest - 1, newest}, {newest, newest}} {
			t.Run(fmt.Sprint(name, levels), func(t *testing.T) {
				run := startEffectRun(t)
				put := func(body string) testResponse {
					return run.send(http.MethodPut, tc.path, body, append([]string{"Idempotency-Key", "k"}, tc.headers...)...)
				}
				run.cluster.state.FeatureLevel = levels[0]
				run.runSteps(tc.before)
				first := put(tc.body)
				run.runSteps(tc.between)
				run.cluster.state.FeatureLevel = levels[1]
				wantReplayOf(t, first.status, put(strings.ReplaceAll(tc.body, ",", ", ")))
				wantTexts(t, put(tc.other).body, string(store.KeyReused))
			})
		}
	}
}

func wantReplayOf(t *testing.T, status int, got testResponse) {
	t.Helper()
	isReplay := got.header.Get("Idempotency-Replayed") == "true" && got.status == status
	if !isReplay || status >= http.StatusMultipleChoices {
		t.Errorf("got %d, want the replay of a successful %d: %s", got.status, status, got.body)
	}
}

func TestRetryMatchesACommandThatLacksANewerDefault(t *testing.T) {
	run := startEffectRun(t)
	key := store.IdempotencyKey{Source: store.KeyClient, Scope: "system:program", Text: "k"}
	run.cluster.apply(fsm.NewItem(fsm.PutConnector{ID: "n", Name: "N", Kind: "slack"}, key.Scope, "asserted", key))
	for _, between := range []string{"", "DELETE connectors/n"} {
		run.runSteps(between)
		retry := run.send(http.MethodPut, "connectors/n", `{"name":"N","kind":"slack"}`, "Idempotency-Key", key.Text, "Rondo-Actor", key.Scope)
		wantReplayOf(t, http.StatusCreated, retry)
	}
}

func TestPutIsIdentifiedByWhatWasSent(t *testing.T) {
	const notifier = `{"name":"N","kind":"slack","secrets":{"bot_token":"xoxb-%d"}}`
	for _, tc := range []struct{ path, body, otherPath, otherBody string }{
		{"teams/u", fmt.Sprintf(escalatingTeam, ""), "teams/u", fmt.Sprintf(escalatingTeam, `,"hours":"inbox"`)},
		{"teams/u", `{"name":"U"}`, "teams/v", `{"name":"U"}`},
		{"teams/u", `{"name":"U"}`, "groups/u", `{"name":"U"}`},
		{"contacts/kim", `{"name":"Kim"}`, "contacts/kim?conversations=none", `{"name":"Kim"}`},
		{"connectors/n", fmt.Sprintf(notifier, 1), "connectors/n", fmt.Sprintf(notifier, 2)},
	} {
		run := startEffectRun(t)
		wantTexts(t, run.send(http.MethodPut, tc.path, tc.body, "Idempotency-Key", "k").body, `"revision"`)
		wantTexts(t, run.send(http.MethodPut, tc.otherPath, tc.otherBody, "Idempotency-Key", "k").body, string(store.KeyReused))
	}
}

// After a full stop, a cluster can run at a level at which no command keeps an access list or a block.
func TestNodeKeepsWhatTheCommandCannotYet(t *testing.T) {
	run := startEffectRun(t)
	run.cluster.state.FeatureLevel = feature.OmissionsKeep.Level() - 1
	wantTexts(t, run.runSteps(restrictedInbox+`; PUT inboxes/web {"name":"Renamed"}`), `"agent":"a"`)
	wantTexts(t, run.runSteps(blockedContact+`; PUT contacts/kim {"name":"Renamed"}`), `"blocked":true`)
}
