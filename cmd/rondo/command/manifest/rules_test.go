package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

var ruleBody = []string{"on", "when", "steps", "even_if_owned"}

// preserveRuleState keeps the fields of a rule that a PUT does not change.
func preserveRuleState(path string, before, body cli.Doc) {
	if !strings.HasPrefix(path, "/v1/rules/") {
		return
	}
	body["state"], body["live"] = "draft", nil
	if before != nil {
		body["state"], body["live"] = before["state"], before["live"]
	}
}

// serveRuleAction publishes and pauses rules, as a cluster does.
func (f *fakeCluster) serveRuleAction(w http.ResponseWriter, r *http.Request) {
	at := strings.LastIndex(r.URL.Path, "/")
	path, verb := r.URL.Path[:at], r.URL.Path[at+1:]
	f.writes = append(f.writes, r.Method+" "+r.URL.RequestURI())
	doc, exists := f.resources[path]
	if !exists || r.Header.Get("If-Match") != fmt.Sprintf(`"%v"`, doc["revision"]) {
		w.WriteHeader(http.StatusPreconditionFailed)
		_ = json.NewEncoder(w).Encode(cli.Doc{"code": "revision_mismatch", "title": "It is not what you have seen"})
		return
	}
	doc = maps.Clone(doc)
	f.seq++
	doc["revision"] = f.seq
	if verb == "pause" {
		doc["state"] = statePaused
	} else {
		live := cli.Doc{}
		for _, name := range ruleBody {
			live[name] = doc[name]
		}
		doc["state"], doc["live"] = statePublished, live
	}
	f.resources[path] = doc
	_ = json.NewEncoder(w).Encode(doc)
}

const ruleFile = `rules:
  vip:
    name: VIP
    on: {on: conversation_opened}
    when: {all: [{field: contact.tags, op: has, value: vip}]}
    steps:
      - assign: {agent: ann, only_available: true}
    state: published
  night: {name: Night, on: {on: conversation_opened}, steps: [{close: {}}], state: draft}
  old: {name: Old, on: {on: conversation_opened}, steps: [{close: {}}]}
`

// TestRulesInFiles checks that a file describes the published version. A rule is published if the cluster's
// version differs, and an existing draft is left alone.
func TestRulesInFiles(t *testing.T) {
	f, run := startFakeCluster(t)
	want := []string{"PUT /v1/rules/vip", "POST /v1/rules/vip/publish", "PUT /v1/rules/night", "PUT /v1/rules/old"}
	if out, err := run(ruleFile, "apply", "-f", "-"); err != nil || !slices.Equal(f.writes, want) {
		t.Fatalf("%v %v\n%s", err, f.writes, out)
	}
	wantNoChanges := func(file, when string) {
		t.Helper()
		if out, err := run(file, "apply", "-f", "-", "--prune"); err != nil || len(f.writes) != 0 || !strings.HasSuffix(out, "Nothing to do: 3 unchanged.\n") {
			t.Errorf("%s: %v %v\n%s", when, err, f.writes, out)
		}
	}
	wantNoChanges(ruleFile, "again")
	file, err := run("", "export", "--nouns", "rules")
	if err != nil || !strings.Contains(file, "state: published\n") || !strings.Contains(file, "state: draft\n") {
		t.Errorf("%v\n%s", err, file)
	}
	wantNoChanges(file, "the export")

	vip := maps.Clone(f.resources["/v1/rules/vip"])
	vip["steps"] = []any{cli.Doc{"close": cli.Doc{}}}
	f.resources["/v1/rules/vip"] = vip
	wantNoChanges(ruleFile, "with a draft beside it")
	if exported, err := run("", "export", "--nouns", "rules"); err != nil || exported != file {
		t.Errorf("with a draft beside it: %v\n%s", err, exported)
	}

	changed := strings.Replace(ruleFile, "agent: ann", "agent: bob", 1)
	if out, err := run(changed, "apply", "-f", "-", "--dry-run"); !errors.Is(err, cli.ErrChanges) || len(f.writes) != 0 || !strings.Contains(out, "steps") {
		t.Errorf("dry run: %v %v\n%s", err, f.writes, out)
	}
	want = []string{"PATCH /v1/rules/vip", "POST /v1/rules/vip/publish"}
	if out, err := run(changed, "apply", "-f", "-"); err != nil || !slices.Equal(f.writes, want) {
		t.Errorf("changed: %v %v\n%s", err, f.writes, out)
	}
	if live, _ := f.resources["/v1/rules/vip"]["live"].(cli.Doc); !strings.Contains(fmt.Sprint(live), "bob") || !reflect.DeepEqual(live["steps"], f.resources["/v1/rules/vip"]["steps"]) {
		t.Errorf("in force is %v", live)
	}
	paused := strings.Replace(changed, "state: published", "state: paused", 1)
	want = []string{"PATCH /v1/rules/vip", "POST /v1/rules/vip/pause"}
	if out, err := run(paused, "apply", "-f", "-"); err != nil || !slices.Equal(f.writes, want) {
		t.Errorf("paused: %v %v\n%s", err, f.writes, out)
	}
	wantNoChanges(paused, "paused again")
}

func TestUpdateOnlyDoesNotCreate(t *testing.T) {
	f, run := startFakeCluster(t)
	if out, err := run(ruleFile, "apply", "-f", "-"); err != nil {
		t.Fatal(err, out)
	}
	c, err := credentials.New(client.Options{Servers: []string{f.url}})
	if err != nil {
		t.Fatal(err)
	}
	pause := func(id string) Resource {
		return Resource{Kind: catalog.Rule, ID: id, Doc: cli.Doc{"state": statePaused}, UpdateOnly: true}
	}
	plan, err := BuildPlan(t.Context(), c, Files{Resources: []Resource{pause("none"), pause("night"), pause("vip")}})
	if err != nil || len(plan.Steps) != 1 || plan.Steps[0].followUps[0].Path != "/v1/rules/vip/pause" || plan.Unchanged != 0 {
		t.Errorf("%v, %+v", err, plan)
	}
}
