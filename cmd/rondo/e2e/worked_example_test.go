package e2e

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestWorkedExample checks that the worked example, the API's first contract, holds exactly, whichever node
// of a new cluster it starts on.
func TestWorkedExample(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for i, name := range []string{"n1", "n2", "n3"} {
		t.Run(name, func(t *testing.T) {
			if i > 0 {
				tier.Require(t, tier.CI)
			}
			t.Parallel()
			c := startDevCluster(t)
			x := workedExample{c.nodeAt(i), c.nodeAt(i + 1), c.nodeAt(i + 2)}
			x.setUp(t)
			x.checkRoundRobin(t)
			x.checkAwayAgent(t)
			x.checkManualAssignment(t)
			x.checkClosing(t)
			x.checkReads(t)
			x.checkLists(t)
			x.checkRotation(t)
			x.checkDecisions(t)
			x.checkOperatorEndpoints(t)
		})
	}
}

// A workedExample sends requests to one node, and to the other two where that matters.
type workedExample struct{ on, second, third nodeClient }

// conversationJSON returns a conversation as JSON, with the given changes.
func conversationJSON(changes ...string) string {
	return objectJSON(map[string]string{
		"id": `"c1"`, "inbox": `"sms"`, "contact": `"p1"`, "direction": `"inbound"`, "status": `"open"`, "team": `"sales"`,
		"assignee": `"mallory"`, "opened_at": `"<time>"`, "closed_at": `null`, "attributes": `{}`, "priority": `0`, "tags": `[]`,
		"followers": `[]`, "revision": `"<number>"`, "assignment": `{"state":"assigned","reason":null,"since":"<time>"}`,
	}, changes)
}

// decisionJSON returns a decision as JSON, with the given changes.
func decisionJSON(changes ...string) string {
	return objectJSON(map[string]string{
		"id": `"<record>"`, "at": `"<time>"`, "actor": `"system:anonymous"`, "conversation": `"c1"`, "trigger": `"conversation.opened"`,
		"kind": `"rotation"`, "rule": `null`, "team": `"sales"`, "inbox": `"sms"`, "assignee": `"mallory"`, "cursor_before": `"chris"`,
		"cursor_after": `"mallory"`, "consumed_turn": `true`, "passed_over": `[]`, "passed_over_counts": `{}`, "fallback_step": `null`,
		"notes": `[]`,
	}, changes)
}

// objectJSON writes fields as JSON, after changes of the form name=JSON.
func objectJSON(fields map[string]string, changes []string) string {
	for _, change := range changes {
		name, value, _ := strings.Cut(change, "=")
		fields[name] = value
	}
	var b strings.Builder
	for name, value := range fields {
		b.WriteString(`,"` + name + `":` + value)
	}
	return "{" + b.String()[1:] + "}"
}

func actionResultJSON(conversation, decision string) string {
	return `{"conversation":` + conversation + `,"decision":` + decision + `}`
}

func (x workedExample) setUp(t *testing.T) {
	t.Helper()
	agent := func(id, name, kind, status string, revision string) string {
		return `{"id":"` + id + `","name":"` + name + `","kind":"` + kind + `","presence":{"status":"` + status +
			`","reason":null,"since":` + revision + `,"by":"<any>"},"teams":[],"open":0,"revision":"<number>"}`
	}
	for _, a := range []struct{ id, name, kind, body string }{
		{"chris", "Chris Alder", "person", `{"name":"Chris Alder"}`},
		{"mallory", "Mallory Quinn", "person", `{"name":"Mallory Quinn"}`},
		{"uk", "UK Team", "shared", `{"name":"UK Team","kind":"shared"}`},
	} {
		path := "/v1/agents/" + a.id
		x.on.requestWithRetry(t, "PUT", path, a.body).want(t, http.StatusCreated, agent(a.id, a.name, a.kind, "unavailable", `"<any>"`))
		x.on.requestWithRetry(t, "PUT", path, a.body).want(t, http.StatusOK, agent(a.id, a.name, a.kind, "unavailable", `"<any>"`))
		x.on.requestWithRetry(t, "PUT", path+"/presence", `{"status":"available"}`).
			want(t, http.StatusOK, agent(a.id, a.name, a.kind, "available", `"<time>"`))
	}
	const rotation = `{"strategy":"round_robin","order":"name","assign_to":"available","per":"team","fallback":{"to":"wait"}`
	x.on.requestWithRetry(t, "PUT", "/v1/teams/sales", `{"name":"Sales","members":[{"agent":"chris"},{"agent":"mallory"},{"agent":"uk"}],"rotation":`+rotation+`}}`).
		want(t, http.StatusCreated, teamJSON("sales", "Sales", `[{"agent":"chris"},{"agent":"mallory"},{"agent":"uk"}]`))
	// The rotation may be left out: these are its defaults.
	x.on.requestWithRetry(t, "PUT", "/v1/teams/empty", `{"name":"Empty","members":[]}`).want(t, http.StatusCreated, teamJSON("empty", "Empty", `[]`))
	x.on.requestWithRetry(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS","channel":{"kind":"sms","address":"+15550100"},"assignment":{"mode":"rotation","team":"sales"}}`).
		want(t, http.StatusCreated, inboxJSON)
	x.on.requestWithRetry(t, "PUT", "/v1/contacts/p1", `{"name":"Bob","addresses":["+15550112"]}`).want(t, http.StatusCreated, contactJSON)
}

func teamJSON(id, name, members string) string {
	return `{"id":"` + id + `","name":"` + name + `","members":` + members + `,"rotation":{"strategy":"round_robin","order":"name",
		"assign_to":"available","per":"team","fallback":{"to":"wait","agent":null},"drain_burst":3,"drain_interval_seconds":60,
		"alert_after_seconds":300},"revision":"<number>"}`
}

const (
	inboxJSON = `{"id":"sms","name":"SMS","channel":{"kind":"sms","address":"+15550100"},
		"assignment":{"mode":"rotation","team":"sales"},"revision":"<number>"}`
	contactJSON = `{"id":"p1","name":"Bob","addresses":["+15550112"],"owner":null,"known":true,"tags":[],"fields":{},"revision":"<number>"}`
)

// checkRoundRobin expects chris, mallory, uk and chris, each through a different node.
func (x workedExample) checkRoundRobin(t *testing.T) {
	t.Helper()
	got := x.on.requestWithRetry(t, "POST", "/v1/inboxes/sms/messages", `{"id":"SM1","direction":"inbound","from":{"address":"+15550111","name":"Ann"}}`).
		want(t, http.StatusCreated, `{"opened":true,"conversation":`+conversationJSON(`id="<id>"`, `contact="<id>"`, `assignee="chris"`)+
			`,"decision":`+decisionJSON(`conversation="<id>"`, `assignee="chris"`, `cursor_before=null`, `cursor_after="chris"`)+`}`)
	if outcome := got.header.Get("Rondo-Outcome"); outcome != "committed" {
		t.Errorf("Rondo-Outcome is %q, want committed", outcome)
	}
	opened, decided := got.textAt(t, "conversation.id"), got.textAt(t, "decision.conversation")
	if opened != decided {
		t.Errorf("the decision is about %q, want %q", decided, opened)
	}
	// A follower's response has an index that a read on the same node sees.
	got = x.second.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","contact":"p1","direction":"inbound"}`).
		want(t, http.StatusCreated, actionResultJSON(conversationJSON(), decisionJSON()))
	read := x.second.requestWithRetry(t, "GET", "/v1/conversations/c1?consistency=stale", "").want(t, http.StatusOK, conversationJSON())
	if read.raftIndex(t) < got.raftIndex(t) {
		t.Errorf("a stale read on the same node was answered at %d, before %d", read.raftIndex(t), got.raftIndex(t))
	}
	x.third.requestWithRetry(t, "POST", "/v1/conversations", `{"inbox":"sms","from":{"address":"+15550113"},"direction":"inbound"}`).
		want(t, http.StatusCreated, actionResultJSON(conversationJSON(`id="<id>"`, `contact="<id>"`, `assignee="uk"`),
			decisionJSON(`conversation="<id>"`, `assignee="uk"`, `cursor_before="mallory"`, `cursor_after="uk"`)))
	x.on.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"c4","inbox":"sms","contact":"p1","direction":"inbound"}`).
		want(t, http.StatusCreated, actionResultJSON(conversationJSON(`id="c4"`, `assignee="chris"`),
			decisionJSON(`conversation="c4"`, `assignee="chris"`, `cursor_before="uk"`, `cursor_after="chris"`)))
}

func (x workedExample) checkAwayAgent(t *testing.T) {
	t.Helper()
	x.on.requestWithRetry(t, "PUT", "/v1/agents/mallory/presence", `{"status":"away","reason":"lunch"}`, "Rondo-Actor: agent:mallory").
		want(t, http.StatusOK, `{"id":"mallory","presence":{"status":"away","reason":"lunch","since":"<time>","by":"agent:mallory"},"teams":["sales"],"open":1}`)
	x.on.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"c5","inbox":"sms","contact":"p1","direction":"inbound"}`).
		want(t, http.StatusCreated, actionResultJSON(conversationJSON(`id="c5"`, `assignee="uk"`), decisionJSON(`conversation="c5"`, `assignee="uk"`,
			`cursor_before="chris"`, `cursor_after="uk"`, `passed_over=[{"agent":"mallory","reason":"away"}]`, `passed_over_counts={"away":1}`)))
	x.on.requestWithRetry(t, "PUT", "/v1/agents/mallory/presence", `{"status":"available"}`).want(t, http.StatusOK, `{"presence":{"status":"available"}}`)
}

// checkManualAssignment checks that manual assignments take no turn.
func (x workedExample) checkManualAssignment(t *testing.T) {
	t.Helper()
	const byHand = `cursor_before=null`
	x.on.requestWithRetry(t, "PUT", "/v1/conversations/c1/assignee", `{"agent":"uk","if_assignee":"mallory"}`).
		want(t, http.StatusOK, actionResultJSON(conversationJSON(`assignee="uk"`), decisionJSON(`trigger="conversation.assigned"`, `kind="manual"`,
			`assignee="uk"`, byHand, `cursor_after=null`, `consumed_turn=false`)))
	x.second.requestWithRetry(t, "PUT", "/v1/conversations/c1/assignee", `{"agent":"chris","if_assignee":"mallory"}`).
		want(t, http.StatusConflict, `{"type":"/errors/assignee_changed","status":409,"code":"assignee_changed","title":"<any>","detail":"<any>","assignee":"uk","decision":"<record>","since":"<time>"}`)
	x.on.requestWithRetry(t, "DELETE", "/v1/conversations/c1/assignee", "").
		want(t, http.StatusOK, actionResultJSON(conversationJSON(`assignee=null`, `assignment={"state":"held","reason":"unassigned","since":"<time>"}`),
			decisionJSON(`trigger="<any>"`, `kind="unassign"`, `assignee=null`, byHand, `cursor_after=null`, `consumed_turn=false`)))
	x.on.requestWithRetry(t, "POST", "/v1/conversations/c1/claim", `{"agent":"uk"}`, "Rondo-Actor: agent:uk").
		want(t, http.StatusOK, actionResultJSON(conversationJSON(`assignee="uk"`), decisionJSON(`actor="agent:uk"`, `trigger="<any>"`, `kind="claim"`,
			`assignee="uk"`, byHand, `cursor_after=null`, `consumed_turn=false`)))
	x.third.requestWithRetry(t, "POST", "/v1/conversations/c1/claim", `{"agent":"chris"}`).
		want(t, http.StatusConflict, `{"code":"already_assigned","assignee":"uk","decision":"<record>"}`)
	// The cursor was at uk, so chris is next.
	x.on.requestWithRetry(t, "POST", "/v1/conversations/c1/requeue", `{"if_assignee":"uk"}`).
		want(t, http.StatusOK, actionResultJSON(conversationJSON(`assignee="chris"`), decisionJSON(`trigger="conversation.requeued"`, `assignee="chris"`,
			`cursor_before="uk"`, `cursor_after="chris"`)))
}

func (x workedExample) checkClosing(t *testing.T) {
	t.Helper()
	x.on.requestWithRetry(t, "POST", "/v1/conversations/c1/close", `{}`).want(t, http.StatusOK,
		`{"conversation":`+conversationJSON(`status="closed"`, `closed_at="<time>"`, `assignee="chris"`)+`,"decision":null}`)
	x.second.requestWithRetry(t, "POST", "/v1/conversations/c1/close", "").want(t, http.StatusConflict, `{"code":"already_closed"}`)
	x.on.requestWithRetry(t, "POST", "/v1/conversations/c1/reopen", `{}`).want(t, http.StatusOK,
		actionResultJSON(conversationJSON(`assignee="chris"`), decisionJSON(`trigger="conversation.reopened"`, `kind="last_assignee"`, `assignee="chris"`,
			`cursor_before=null`, `cursor_after=null`, `consumed_turn=false`)))
}

// checkReads reads every kind of resource on every node.
func (x workedExample) checkReads(t *testing.T) {
	t.Helper()
	for _, n := range []nodeClient{x.on, x.second, x.third} {
		for path, want := range map[string]string{
			"/v1/agents/uk":                `{"id":"uk","name":"UK Team","kind":"shared","presence":{"status":"available"},"teams":["sales"],"open":2,"revision":"<number>"}`,
			"/v1/teams/sales":              teamJSON("sales", "Sales", `[{"agent":"chris"},{"agent":"mallory"},{"agent":"uk"}]`),
			"/v1/inboxes/sms":              inboxJSON,
			"/v1/contacts/p1":              contactJSON,
			"/v1/conversations/c1":         conversationJSON(`assignee="chris"`),
			"/v1/conversations/c5":         conversationJSON(`id="c5"`, `assignee="uk"`),
			"/v1/teams/sales/members/uk":   `{"agent":"uk","eligible":true}`,
			"/v1/agents/chris?min_index=1": `{"id":"chris","open":3}`,
		} {
			n.requestWithRetry(t, "GET", path, "").want(t, http.StatusOK, want).raftIndex(t)
		}
		n.requestWithRetry(t, "GET", "/v1/conversations/nobody", "").want(t, http.StatusNotFound, `{"type":"/errors/not_found","status":404,"code":"not_found"}`)
	}
}

func (x workedExample) checkLists(t *testing.T) {
	t.Helper()
	for path, want := range map[string]string{
		"/v1/agents":                   "chris mallory uk",
		"/v1/teams":                    "empty sales",
		"/v1/inboxes":                  "sms",
		"/v1/conversations?contact=p1": "c1 c4 c5",
		"/v1/conversations?contact=p1&assignee=uk":       "c5",
		"/v1/conversations?team=sales&state=waiting":     "",
		"/v1/conversations?inbox=sms&status=closed":      "",
		"/v1/conversations?contact=p1&team=sales":        "c1 c4 c5",
		"/v1/conversations?contact=p1&state=assigned":    "c1 c4 c5",
		"/v1/conversations?contact=p1&status=open":       "c1 c4 c5",
		"/v1/conversations?contact=p1&consistency=stale": "c1 c4 c5",
	} {
		if got := strings.Join(fieldOfEach(x.on.listAll(t, path), "id"), " "); got != want {
			t.Errorf("GET %s lists %q, want %q", path, got, want)
		}
	}
	if got := len(x.second.listAll(t, "/v1/contacts")); got != 3 {
		t.Errorf("%d contacts, want three: Bob and the two who wrote", got)
	}
	first := x.on.requestWithRetry(t, "GET", "/v1/agents?limit=2", "").want(t, http.StatusOK, `{"items":[{"id":"chris"},{"id":"mallory"}],"next_page_token":"<any>"}`)
	x.third.requestWithRetry(t, "GET", "/v1/agents?limit=2&page_token="+first.textAt(t, "next_page_token"), "").
		want(t, http.StatusOK, `{"items":[{"id":"uk"}],"next_page_token":null}`)
	x.on.requestWithRetry(t, "GET", "/v1/agents?nmae=x", "").want(t, http.StatusBadRequest, `{"code":"invalid","errors":[{"parameter":"nmae"}]}`)
}

func (x workedExample) checkRotation(t *testing.T) {
	t.Helper()
	x.on.requestWithRetry(t, "GET", "/v1/teams/sales/rotation", "").want(t, http.StatusOK, `{"team":"sales","strategy":"round_robin","order":"name","per":"team",
		"order_stale":false,"cursors":[{"inbox":null,"agent":"chris"}],"waiting":{"count":0},
		"members":[{"agent":"chris","eligible":true,"reason":null},{"agent":"mallory","eligible":true,"reason":null},{"agent":"uk","eligible":true,"reason":null}],
		"next":["mallory","uk","chris","mallory","uk","chris","mallory","uk","chris","mallory"]}`)
	x.on.requestWithRetry(t, "DELETE", "/v1/teams/sales/members/uk", "").want(t, http.StatusOK, teamJSON("sales", "Sales", `[{"agent":"chris"},{"agent":"mallory"}]`))
	x.second.requestWithRetry(t, "PUT", "/v1/teams/sales/members/uk", `{}`).
		want(t, http.StatusCreated, teamJSON("sales", "Sales", `[{"agent":"chris"},{"agent":"mallory"},{"agent":"uk"}]`))
}

func (x workedExample) checkDecisions(t *testing.T) {
	t.Helper()
	all := x.on.listAll(t, "/v1/decisions")
	if got, want := strings.Join(fieldOfEach(all, "kind"), " "), "rotation rotation rotation rotation rotation manual unassign claim rotation last_assignee"; got != want {
		t.Errorf("decisions are %q, want %q", got, want)
	}
	mine := x.third.listAll(t, "/v1/conversations/c1/decisions")
	if got, want := strings.Join(fieldOfEach(mine, "kind"), " "), "rotation manual unassign claim rotation last_assignee"; got != want {
		t.Errorf("decisions of c1 are %q, want %q", got, want)
	}
	id := fieldOfEach(mine, "id")[0]
	x.second.requestWithRetry(t, "GET", "/v1/decisions/"+id, "").want(t, http.StatusOK, decisionJSON(`id="`+id+`"`))
	if got := strings.Join(fieldOfEach(x.on.listAll(t, "/v1/decisions?conversation=c5"), "assignee"), " "); got != "uk" {
		t.Errorf("the decisions of c5 gave it to %q, want uk", got)
	}
	if got := len(x.on.listAll(t, "/v1/decisions?team=empty")); got != 0 {
		t.Errorf("%d decisions of a team without conversations", got)
	}
}

func (x workedExample) checkOperatorEndpoints(t *testing.T) {
	t.Helper()
	cluster := x.on.get(t, "/v1/cluster").textAt(t, "cluster_id")
	for _, n := range []nodeClient{x.on, x.second, x.third} {
		n.awaitMembers(t, 3)
		got := n.get(t, "/v1/cluster/nodes").want(t, http.StatusOK, `{"items":[
			{"id":"n1","http":"<any>","cluster":"<any>","role":"voter","leader":"<any>","applied_index":"<number>","pid":"<number>","version":"<any>","reachable":true},
			{"id":"n2","http":"<any>","cluster":"<any>","role":"voter","pid":"<number>","reachable":true},
			{"id":"n3","http":"<any>","cluster":"<any>","role":"voter","pid":"<number>","reachable":true}]}`)
		for _, item := range got.valueAt(t, "items").([]any) {
			if at, id := fieldOfEach([]any{item}, "http")[0], fieldOfEach([]any{item}, "id")[0]; id == n.id && "http://"+at != n.url {
				t.Errorf("%s says its HTTP address is %s, want %s", n.id, at, n.url)
			}
		}
		if got := n.get(t, "/v1/cluster").textAt(t, "cluster_id"); got != cluster || got == "" {
			t.Errorf("%s is in cluster %q, %s in %q", n.id, got, x.on.id, cluster)
		}
		if got := string(n.get(t, "/livez").raw); got != "ok\n" {
			t.Errorf("livez says %q", got)
		}
		ready := string(n.get(t, "/readyz?verbose").raw)
		if !strings.Contains(ready, "[+]leader ok leader is n") || !strings.Contains(ready, "[+]security ok") || !strings.HasSuffix(ready, "\nready\n") {
			t.Errorf("readyz?verbose says\n%s", ready)
		}
		metrics := string(n.get(t, "/metrics").raw)
		for _, series := range []string{"\nraft_", "\ngo_goroutines ", "\nrondo_http_"} {
			if !strings.Contains("\n"+metrics, series) {
				t.Errorf("metrics of %s have no series %s...", n.id, strings.TrimSpace(series))
			}
		}
	}
}
