package resource

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// runRuleCommand runs a `rondo rule` command against a server that serves the given response for each
// request.
func runRuleCommand(t *testing.T, responses map[string]string, args ...string) (out string, requests []string, err error) {
	t.Helper()
	t.Setenv(cli.ServersEnv, "")
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		line := r.Method + " " + r.URL.RequestURI()
		requests = append(requests, strings.TrimSpace(line+" "+r.Header.Get("If-None-Match")+" "+string(body)))
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, responses[line])
	}))
	defer s.Close()
	o := cli.New([]string{s.URL})
	root := &cobra.Command{Use: "rule", SilenceUsage: true, SilenceErrors: true}
	o.AddFlags(root)
	root.AddCommand(lintRuleCommand(o), testRuleCommand(o), ruleTemplateCommand(o))
	var stdout bytes.Buffer
	root.SetOut(&stdout)
	root.SetErr(&stdout)
	root.SetArgs(args)
	err = root.ExecuteContext(t.Context())
	return stdout.String(), requests, err
}

func TestLintCommand(t *testing.T) {
	const finding = `{"severity":"%","code":"team_empty","rule":"vip","pointer":"/steps/0","detail":"nobody is in it"}`
	response := func(severity string) map[string]string {
		return map[string]string{"GET /v1/rules/vip/lint": `{"rule":"vip","findings":[` + strings.Replace(finding, "%", severity, 1) + `]}`,
			"GET /v1/rules/vip/lint?of=live": `{"rule":"vip","findings":[]}`}
	}
	for _, test := range []struct{ severity, args, want, err string }{
		{"error", "lint vip", "error /steps/0: nobody is in it (team_empty)\n", "rule vip has 1 error"},
		{"warning", "lint vip", "warning /steps/0: nobody is in it (team_empty)\n", ""},
		{"error", "lint vip --live", "no problems found in rule vip\n", ""},
	} {
		out, _, err := runRuleCommand(t, response(test.severity), strings.Fields(test.args)...)
		if out != test.want || (err == nil) != (test.err == "") || err != nil && err.Error() != test.err {
			t.Errorf("%s: %q, %v", test.args, out, err)
		}
	}
	if out, _, err := runRuleCommand(t, response("error"), "lint", "vip", "-o", "json"); err == nil || !strings.Contains(out, `"pointer"`) {
		t.Errorf("as JSON: %q, %v", out, err)
	}
}

const templateResponse = `{"name":"vip","title":"VIP","sentence":"It is urgent.","needs":["A tag."],"parameters":[{"name":"team","kind":"team","about":"who","default":null,"required":true},{"name":"priority","kind":"priority","about":"how","default":"3","required":false}],"rule":%,"findings":[]}`

func TestTemplateCommands(t *testing.T) {
	bare := strings.Replace(templateResponse, "%", "null", 1)
	responses := map[string]string{
		"GET /v1/rules/templates":               `{"items":[` + bare + `],"next_page_token":null}`,
		"GET /v1/rules/templates/vip":           bare,
		"GET /v1/rules/templates/vip?team=a%3D": strings.Replace(templateResponse, "%", `{"name":"VIP","steps":[]}`, 1),
		"PUT /v1/rules/r":                       `{"id":"r","state":"draft"}`,
		"POST /v1/rules/r/publish":              `{"id":"r","state":"published"}`,
	}
	if out, _, err := runRuleCommand(t, responses, "template", "list"); err != nil || !strings.Contains(out, "VIP") {
		t.Errorf("list: %q, %v", out, err)
	}
	out, _, err := runRuleCommand(t, responses, "template", "show", "vip")
	for _, part := range []string{"It is urgent.", "Requires: A tag.", "who (team; required)", "how (priority; default 3)"} {
		if err != nil || !strings.Contains(out, part) {
			t.Errorf("show: %q, %v", out, err)
		}
	}
	use := func(want []string, args ...string) {
		t.Helper()
		_, requests, err := runRuleCommand(t, responses, append([]string{"template", "use", "vip", "--id", "r"}, args...)...)
		if err != nil || strings.Join(requests[1:], "\n") != strings.Join(want, "\n") {
			t.Errorf("%v: %q, %v", args, requests, err)
		}
	}
	use([]string{`PUT /v1/rules/r * {"name":"VIP","steps":[]}`}, "--set", "team=a=")
	use([]string{`PUT /v1/rules/r  {"name":"Mine","steps":[]}`, `POST /v1/rules/r/publish`}, "--set", "team=a=", "--name", "Mine", "--replace", "--publish")
	for _, args := range [][]string{{"vip", "--set", "team=a"}, {"vip", "--id", "r"}, {"vip", "--id", "r", "--set", "team"}, {"vip", "--id", "r", "--set", "team=a", "--set", "team=b"}} {
		if _, requests, err := runRuleCommand(t, responses, append([]string{"template", "use"}, args...)...); err == nil || len(requests) > 1 {
			t.Errorf("%v was taken: %v", args, requests)
		}
	}
}
