package e2e

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/rondohq/rondo/scripts/tier"
)

// A creationCase describes one resource for each way of creating it.
type creationCase struct {
	noun, plural string
	body         string // for the API, for create -f, and for apply
	flags        string // for create; - if it needs a file
	spreadsheet  string // for import, with ID for the id; empty if the resource cannot be imported
}

var creationCases = []creationCase{
	{noun: "agent", plural: "agents", body: `{"name":"X"}`, spreadsheet: "id,name\nID,X\n"},
	{noun: "group", plural: "groups", body: `{"name":"X"}`},
	{noun: "schedule", plural: "schedules", body: `{"name":"X","zone":"UTC"}`, flags: "--zone UTC"},
	{noun: "team", plural: "teams", body: `{"name":"X"}`},
	{noun: "team", plural: "teams", flags: "--escalate=no_reply\t60\tnext",
		body: `{"name":"X","escalations":[{"when":"no_reply","after_seconds":60,"do":"next"}]}`},
	{noun: "inbox", plural: "inboxes", body: `{"name":"X"}`},
	{noun: "inbox", plural: "inboxes", body: `{"name":"X","assignment":{"team":"sales"}}`, flags: "--team sales"},
	{noun: "contact", plural: "contacts", body: `{"name":"X"}`, spreadsheet: "id,name\nID,X\n"},
	{noun: "account", plural: "accounts", body: `{"name":"ID"}`, flags: "--name ID"},
	{noun: "view", plural: "views", body: `{"name":"X"}`},
	{noun: "rule", plural: "rules", body: `{"name":"X","on":{"on":"conversation_opened"},"steps":[{"close":{}}]}`, flags: "-"},
	{noun: "webhook", plural: "webhooks", body: `{"name":"X","url":"https://crm.example.com/","off":true}`,
		flags: "--url https://crm.example.com/ --off"},
	{noun: "connector", plural: "connectors", body: `{"name":"X","kind":"slack","settings":{"console":"https://r.example.com"}}`,
		flags: "slack --setting console=https://r.example.com --secret bot_token=env:BOT_TOKEN"},
	{noun: "connector", plural: "connectors", body: `{"name":"X","kind":"form","inbox":"web"}`, flags: "form --inbox web"},
}

// TestEveryWayOfCreatingAResourceHasTheSameDefaults leaves the console to defaults.test.mjs.
func TestEveryWayOfCreatingAResourceHasTheSameDefaults(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	node := startDevWithEnv(t, nil).nodes[0]
	run := func(input, line string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), rondoBinary, strings.Split(strings.TrimSpace(line), " ")...)
		cmd.Env = append(os.Environ(), "RONDO_SERVERS="+node.url, "BOT_TOKEN=xoxb-1", "GORACE="+raceExitImmediately)
		cmd.Stdin = strings.NewReader(input)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("rondo %s: %v\n%s", line, err, out)
		}
	}
	run("", "team create sales --members ana --create-agents")
	run("", "inbox create web --team sales")
	for i, c := range creationCases {
		idFor := func(way string) string { return way + string(rune('a'+i)) }
		withID := func(text, way string) string { return strings.ReplaceAll(text, "ID", idFor(way)) }
		readSettings := func(way string) any {
			view, _ := getJSON(t, node, "/v1/"+c.plural+"/"+idFor(way)).(map[string]any)
			for _, field := range []string{"revision", "place", "secrets", "secrets_set", "deliveries", "known_until"} {
				delete(view, field)
			}
			if presence, hasPresence := view["presence"].(map[string]any); hasPresence {
				view["presence"] = presence["status"]
			}
			if c.noun == "connector" { // a cluster has one notifier of each kind
				node.requestWithRetry(t, http.MethodDelete, "/v1/connectors/"+idFor(way), "").want(t, http.StatusOK, "{}")
			}
			text, _ := json.MarshalIndent(view, "", " ") // decoded JSON always encodes
			return strings.ReplaceAll(string(text), idFor(way), "ID")
		}

		node.requestWithRetry(t, http.MethodPut, "/v1/"+c.plural+"/"+idFor("api"), withID(c.body, "api")).want(t, http.StatusCreated, "{}")
		want := readSettings("api")
		createBy := func(way, input, line string) {
			run(withID(input, way), withID(line, way))
			if diff := cmp.Diff(want, readSettings(way)); diff != "" {
				t.Errorf("%s %s, by the API (-) and by %s (+):\n%s", c.noun, c.body, way, diff)
			}
		}
		createBy("apply", `{"`+c.plural+`":{"ID":`+c.body+"}}", "apply -f -")
		id := "--id ID" // connector create takes the kind as its argument, and no file
		if c.noun != "connector" {
			id = "ID"
			createBy("file", c.body, c.noun+" create -f - ID")
		}
		if c.flags != "-" {
			createBy("flags", "", c.noun+" create "+id+" --name X "+c.flags)
		}
		if c.spreadsheet != "" {
			createBy("import", c.spreadsheet, "import "+c.plural+" -")
		}
	}
}
