package httpapi

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/rules"
)

// newLintCluster returns a cluster with rule r. Its draft names a team without members and a webhook, and
// its published version names an agent.
func newLintCluster(t *testing.T) *fakeCluster {
	t.Helper()
	m := newFakeCluster(t)
	m.apply(fsm.NewItem(fsm.PutTeam{ID: "empty", Name: "Empty"}, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "team"}))
	m.apply(fsm.NewItem(fsm.PutAgent{ID: "ana", Name: "Ana", SortKey: cbor.ByteString(collation.Key("Ana")), Collation: collation.Version}, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "agent"}))
	draft := store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{
		{Assign: &store.AssignStep{Team: "empty"}}, {Webhook: &store.WebhookStep{URL: "https://crm.example/"}}}}
	live := store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{{Assign: &store.AssignStep{Agent: "ana"}}}}
	m.state.Rules.Put(store.Rule{Handle: 900, ID: "r", Position: 2, State: store.RulePublished, Draft: draft, Live: &live, Version: 7, Revision: 8})
	m.state.Rules.Put(store.Rule{Handle: 901, ID: "d", Position: 1, Draft: live, Revision: 9})
	return m
}

func getLintResult(t *testing.T, h http.Handler, path string) rules.LintView {
	t.Helper()
	r := doRequest(h, "GET", path, "")
	var view rules.LintView
	if err := json.Unmarshal([]byte(r.body), &view); r.status != http.StatusOK || err != nil {
		t.Fatalf("%s: %d %s, %v", path, r.status, r.body, err)
	}
	return view
}

func TestLintRoute(t *testing.T) {
	m := newLintCluster(t)
	h := newHandler(t, m)
	view := getLintResult(t, h, "/v1/rules/r/lint")
	if view.Rule != "r" || view.Of != "draft" || view.Revision != 8 || view.Publishable || len(view.Findings) != 2 ||
		view.Findings[0].Code != "team_empty" || view.Findings[0].Pointer != "/steps/0/assign/team" || view.Findings[1].Severity != "warning" {
		t.Errorf("draft: %+v", view)
	}
	if view := getLintResult(t, h, "/v1/rules/r/lint?of=live"); !view.Publishable || len(view.Findings) != 0 || view.Of != "live" {
		t.Errorf("live: %+v", view)
	}
	if r := doRequest(h, "GET", "/v1/rules/d/lint?of=live", ""); r.status != http.StatusNotFound || !strings.Contains(r.body, "never published") {
		t.Errorf("never published: %d %s", r.status, r.body)
	}

	allowing, err := New(Options{Cluster: m, WebhookAllowed: func(url string) bool { return url == "https://crm.example/" }})
	if err != nil {
		t.Fatal(err)
	}
	if view := getLintResult(t, allowing, "/v1/rules/r/lint"); len(view.Findings) != 1 {
		t.Errorf("with the host on the list: %+v", view)
	}
}

// TestLintBeforePublishing checks that errors block publishing and give their location, while warnings do not block.
func TestLintBeforePublishing(t *testing.T) {
	m := newLintCluster(t)
	a := &rest.API{Cluster: m, Timeout: DefaultTimeout}
	c := &rest.Request{Ctx: t.Context(), Route: &rest.Route{Kind: rest.KindWrite}, Key: store.IdempotencyKey{Source: store.KeyGenerated, Text: "publish"}}
	var p *rest.Problem
	if _, err := rules.LintDraft(a, c, fsm.PublishRule{ID: "r"}); !errors.As(err, &p) || p.Body.Status != http.StatusUnprocessableEntity || p.Body.Code != rules.CodeLint ||
		len(p.Body.Errors) != 1 || *p.Body.Errors[0].Pointer != "/steps/0/assign/team" || p.Body.Errors[0].Code != string(rulelint.TeamEmpty) {
		t.Errorf("refused with %+v", p)
	}
	if warnings, err := rules.LintPublished(a, c, fsm.ResumeRule{ID: "r"}); err != nil || warnings != nil {
		t.Errorf("live: %+v, %v", warnings, err)
	}
	if warnings, err := rules.LintDraft(a, c, fsm.PublishRule{ID: "nothing"}); err != nil || warnings != nil {
		t.Errorf("nothing: %+v, %v", warnings, err)
	}
	m.apply(fsm.NewItem(fsm.PutTeam{ID: "empty", Name: "Empty", Members: []fsm.TeamMember{{Agent: "ana"}}}, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "again"}))
	if warnings, err := rules.LintDraft(a, c, fsm.PublishRule{ID: "r"}); err != nil || len(warnings) != 1 || !strings.HasPrefix(warnings[0].Detail, "steps/1/webhook/url: ") {
		t.Errorf("warned of %+v, %v", warnings, err)
	}
	known := &rest.Request{Ctx: t.Context(), Route: &rest.Route{Kind: rest.KindWrite}, Key: store.IdempotencyKey{Source: store.KeyGenerated, Text: "again"}}
	if warnings, err := rules.LintDraft(a, known, fsm.PublishRule{ID: "r"}); err != nil || warnings != nil {
		t.Errorf("a known key was judged again: %+v, %v", warnings, err)
	}
}
