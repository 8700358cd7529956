package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/scripts/tier"
)

// export returns an export, and provides the secrets that it names.
func (n *testNode) export(flags ...string) string {
	file := n.mustRun("", append([]string{"export"}, flags...)...)
	for _, source := range regexp.MustCompile(`env:(\w+)`).FindAllStringSubmatch(file, -1) {
		n.t.Setenv(source[1], "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
		if strings.HasPrefix(source[1], "CALENDAR_") {
			n.t.Setenv(source[1], n.feedURL())
		}
	}
	return file
}

// feedURL is a calendar's URL. A testNode fetches none.
func (n *testNode) feedURL() string { return n.client.Servers()[0] + "/leave.ics" }

// runtimeFields are the fields of responses that are not configuration.
var runtimeFields = map[*catalog.Resource][]string{
	catalog.Agent:     {"presence"},
	catalog.Contact:   {"qualified_at"},
	catalog.Rule:      {"edition", "changed"},
	catalog.Limits:    {"used"},
	catalog.Access:    {"strangers"},
	catalog.Calendar:  {"set_at"},
	catalog.Connector: {"address"},
	catalog.Webhook:   {"secrets", "deliveries"},
}

// readConfiguration returns each field of each resource as the API shows it, in the order of the API's lists.
func (n *testNode) readConfiguration() (lines []string) {
	for _, kind := range catalog.ManifestResources {
		for _, view := range store.Must(listOrGetSingleton(n.t.Context(), n.client, kind)) {
			live, _ := view["live"].(cli.Doc)
			view = catalog.Merge(view, live)
			if kind == catalog.Agent {
				var preferences cli.Doc
				store.Must(n.client.Do(n.t.Context(), http.MethodGet, fmt.Sprint("/v1/agents/", view["id"], "/preferences"), nil, &preferences))
				view["notifications"] = preferences["notifications"]
			}
			if kind == catalog.Inbox {
				view["access"] = n.withoutIdleEntries(view["access"].([]any))
			}
			for _, name := range catalog.SortedFieldNames(view) {
				isSetting := name != "revision" && name != "warnings" && !slices.Contains(runtimeFields[kind], name)
				if isSetting && !isPersonalView(kind, view) {
					lines = append(lines, fmt.Sprintf("%s %v %s: %s", kind.Name, view["id"], name, store.Must(json.Marshal(view[name]))))
				}
			}
		}
	}
	return lines
}

// withoutIdleEntries removes a deleted agent from an access list that has other entries, and so stays restricted.
func (n *testNode) withoutIdleEntries(entries []any) []any {
	return slices.DeleteFunc(slices.Clone(entries), func(entry any) bool {
		id, isAgent := entry.(cli.Doc)["agent"].(string)
		return isAgent && len(entries) > 1 && n.send("GET /v1/agents/"+id) != nil
	})
}

// wantFaithfulCopy applies an export to an empty cluster, which it returns.
func wantFaithfulCopy(t *testing.T, source *testNode) *testNode {
	t.Helper()
	file := source.export("--nouns", strings.Join(append(listDefaultSections(), "contacts", "regions"), ","))
	copied := startNode(t)
	if _, err := copied.run(file, "apply", "-f", "-", "--dry-run"); !errors.Is(err, cli.ErrChanges) {
		t.Fatalf("the dry run: got %v, want %v\n%s", err, cli.ErrChanges, file)
	}
	copied.mustRun(file, "apply", "-f", "-")
	got, want := copied.readConfiguration(), source.readConfiguration()
	if len(got) != len(want) {
		t.Errorf("got %d fields, want %d", len(got), len(want))
	}
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Errorf("the copy differs:\n got %s\nwant %s", got[i], want[i])
		}
	}
	for name, node := range map[string]*testNode{"source": source, "copy": copied} {
		before := node.Applied()
		if out := node.mustRun(file, "apply", "-f", "-", "--prune"); node.Applied() != before {
			t.Errorf("applying the export to the %s has changed it:\n%s", name, out)
		}
	}
	return copied
}

func TestExportCopiesRandomConfigurations(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range tier.Seeds(100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			source := startNode(t)
			configureRandomly(source, seed)
			wantFaithfulCopy(t, source)
		})
	}
}

func TestExportKeepsTheOrderOfNamesakes(t *testing.T) {
	source := startNode(t)
	source.mustSend(`PUT /v1/agents/c {"name":"Kim"}`, `PUT /v1/agents/b {"name":"Ana"}`, `PUT /v1/agents/a {"name":"kim"}`,
		`PUT /v1/groups/g {"name":"G","members":[{"agent":"a"},{"agent":"b"},{"agent":"c"}]}`,
		`PUT /v1/teams/t {"name":"T","members":[{"group":"g"}]}`)
	wantFaithfulCopy(t, source)
}

func TestExportCopiesCycles(t *testing.T) {
	source := startNode(t)
	for _, id := range []string{"a", "b"} {
		source.mustSend(`PUT /v1/teams/`+id+` {"name":"T"}`, `PUT /v1/rules/`+id+` {"name":"R","on":{"on":"rule"},"steps":[{"close":{}}]}`)
	}
	for id, other := range map[string]string{"a": "b", "b": "a"} {
		source.mustSend(`PATCH /v1/teams/`+id+` {"escalations":[{"when":"waiting","after_seconds":90,"do":"team","team":"`+other+`"}]}`,
			`PATCH /v1/rules/`+id+` {"place":1,"steps":[{"wait":{"seconds":60}},{"trigger_rule":{"rule":"`+other+`"}}]}`,
			`POST /v1/rules/`+id+`/publish`)
	}
	source.mustSend(`POST /v1/rules/a/pause`)
	wantFaithfulCopy(t, source).mustSend(`POST /v1/rules/a/resume`)
}

func TestExportCopiesAKeywordRuleWithoutPreviews(t *testing.T) {
	source := startNode(t)
	source.mustSend(`PUT /v1/inboxes/chat {"name":"Chat","previews":true}`,
		`PUT /v1/rules/spam {"name":"R","on":{"on":"conversation_opened","inbox":"chat"},
			"when":{"field":"conversation.text","op":"has","value":"casino"},"steps":[{"close":{}}]}`,
		`POST /v1/rules/spam/publish`, `PUT /v1/inboxes/chat {"name":"Chat","previews":false}`)
	wantFaithfulCopy(t, source)
}

func TestLintErrorNamesTheWayToPublishAnyway(t *testing.T) {
	const file = `{inboxes: {chat: {}}, rules: {spam: {state: published, "on": {"on": conversation_opened, inbox: chat},
		when: {field: conversation.text, op: has, value: casino}, steps: [{close: {}}]}}}`
	const want = "add force: true"
	_, err := startNode(t).run(file, "apply", "-f", "-")
	if err == nil || !strings.Contains(cli.ErrorWithHint(err), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestExportCopiesAKeywordRuleOfAnInboxWithOnlyForms(t *testing.T) {
	source := startNode(t)
	source.mustSend(`PUT /v1/inboxes/web {"name":"Web"}`, `PUT /v1/contacts/kim {"name":"Kim","addresses":["kim@example.com"]}`,
		`POST /v1/inboxes/web/forms {"form":"quote","from":{"address":"kim@example.com"}}`,
		`PUT /v1/rules/spam {"name":"R","on":{"on":"conversation_opened","inbox":"web"},
			"when":{"field":"conversation.text","op":"has","value":"casino"},"steps":[{"close":{}}]}`,
		`POST /v1/rules/spam/publish`)
	wantFaithfulCopy(t, source)
}

func TestExportForcesNoKeywordRuleWhoseInboxHasPreviews(t *testing.T) {
	source := startNode(t)
	source.mustSend(`PUT /v1/inboxes/chat {"name":"Chat","previews":true}`, `PUT /v1/inboxes/web {"name":"Web"}`,
		`PUT /v1/rules/spam {"name":"R","on":{"on":"conversation_opened","inbox":"chat"},
			"when":{"field":"conversation.text","op":"has","value":"casino"},"steps":[{"close":{}}]}`,
		`POST /v1/rules/spam/publish`)
	if file := source.export(); strings.Contains(file, "force: true") {
		t.Errorf("the export forces the rule:\n%s", file)
	}
}

// startNodeWithDeletedResources returns a cluster whose settings name a deleted resource of each kind.
func startNodeWithDeletedResources(t *testing.T) *testNode {
	n := startNode(t)
	n.mustSend(`PUT /v1/agents/gone {"name":"A"}`, `PUT /v1/teams/gone {"name":"T","members":[{"agent":"gone"}]}`,
		`PUT /v1/inboxes/gone {"name":"I"}`, `PUT /v1/schedules/gone {"name":"S","zone":"UTC"}`,
		`PUT /v1/rules/gone {"name":"R","on":{"on":"rule"},"steps":[{"close":{}}]}`,
		`PUT /v1/inboxes/private {"name":"I","access":[{"agent":"gone"}]}`, `PUT /v1/accounts/acme {"owner":"gone"}`,
		`PUT /v1/rules/main {"name":"R","on":{"on":"conversation_opened","inbox":"gone"},"steps":[{"assign":{"team":"gone"}},
			{"wait":{"schedule":"gone"}},{"assign":{"agent":"gone"}},{"trigger_rule":{"rule":"gone"}}]}`, `POST /v1/rules/main/publish`)
	for _, f := range deletedSection.Fields {
		n.mustSend("DELETE /v1" + f.Pointer + "/gone")
	}
	return n
}

func TestExportCopiesReferencesToDeletedResources(t *testing.T) {
	wantFaithfulCopy(t, startNodeWithDeletedResources(t))
}

func TestApplyDeletesOnlyItsPlaceholders(t *testing.T) {
	file := startNodeWithDeletedResources(t).export()
	target := startNode(t)
	target.mustSend(`PUT /v1/agents/gone {"name":"Still here"}`)
	if _, err := target.run(file+"---\nviews: {bad: {team: none}}", "apply", "-f", "-"); err == nil {
		t.Fatal("a view of an unknown team was accepted")
	}
	target.mustSend(`GET /v1/teams/gone`)
	target.mustRun(file, "apply", "-f", "-")
	target.mustSend(`GET /v1/agents/gone`)
	if err := target.send(`GET /v1/teams/gone`); !isNotFound(err) {
		t.Errorf("the placeholder of the interrupted run: got %v, want not found", err)
	}
}

func TestApplyRestoresNoDeletedInbox(t *testing.T) {
	n := startNodeWithDeletedResources(t)
	before, _ := n.Copy().Inboxes.ByIDIncludingRemoved("gone")
	if _, err := n.run(n.export()+"---\nconnectors: {new: {kind: form, inbox: gone}}", "apply", "-f", "-"); err == nil {
		t.Error("a new connector for the deleted inbox was accepted")
	}
	if after, _ := n.Copy().Inboxes.ByIDIncludingRemoved("gone"); after.Revision != before.Revision {
		t.Errorf("the inbox's revision: got %d, want %d", after.Revision, before.Revision)
	}
}

func TestExportStatesTheAnswerKeysOfAnUpgradedForm(t *testing.T) {
	source, copied := startNode(t), startNode(t)
	source.state.FeatureLevel = 11
	source.mustSend(`PUT /v1/inboxes/web {"name":"Web"}`, `PUT /v1/connectors/form {"name":"Form","kind":"form","inbox":"web"}`)
	file := source.export()
	source.mustRun(file, "apply", "-f", "-", "--dry-run")
	copied.mustRun(file, "apply", "-f", "-")
	form, _ := copied.Copy().Connectors.ByID("form")
	if got := ingest.AnswerKeysOf(form); got != ingest.OriginalKeys {
		t.Errorf("answer_keys: got %s, want %s", got, ingest.OriginalKeys)
	}
}

func TestApplySendsOnlyWhatItChanges(t *testing.T) {
	n := startNode(t)
	n.mustSend(`PUT /v1/agents/ana {"name":"Ana","email":"ana@example.com","fields":{"desk":"4","floor":"2"}}`)
	files := store.Must(Read(strings.NewReader(`agents: {ana: {name: Ana, role: admin, fields: {desk: "4"}}}`), []string{"-"}))
	plan := store.Must(BuildPlan(t.Context(), n.client, files))
	if got, want := string(store.Must(json.Marshal(plan.Steps[0].patch))), `{"fields":{"floor":null},"role":"admin"}`; got != want {
		t.Errorf("got the patch %s, want %s", got, want)
	}
}

func TestCopyOfAConnectorGetsItsDeletedInbox(t *testing.T) {
	source, copied := startNode(t), startNode(t)
	source.state.FeatureLevel = feature.ConnectorsHoldInbox.Level() - 1
	source.mustSend(`PUT /v1/inboxes/web {"name":"Web"}`, `PUT /v1/connectors/form {"name":"Form","kind":"form","inbox":"web"}`,
		`DELETE /v1/inboxes/web`)
	copied.mustRun(source.export(), "apply", "-f", "-")
	copied.mustSend(`GET /v1/inboxes/web`)
}
