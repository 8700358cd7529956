package e2e

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/rondohq/rondo/httpapi/webhook/templates"
	"github.com/rondohq/rondo/scripts/tier"
)

const hubSpotAuthorization = "Bearer pat-sesame"

// A hubSpotMock validates requests against an OpenAPI document, and stores each contact's owner.
// RONDO_TEST_HUBSPOT_SPEC names HubSpot's own document, to use in place of the restated one.
type hubSpotMock struct {
	t        *testing.T
	spec     *openapi3.T
	failing  atomic.Bool
	failures atomic.Int32

	mu     sync.Mutex
	owners map[string]string // by email address
}

func (h *hubSpotMock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || h.failing.Load() {
		h.failures.Add(1)
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	var batch struct {
		Inputs []struct {
			ID, IDProperty string
			Properties     map[string]string
		}
	}
	if err := errors.Join(h.validateRequest(r, body), json.Unmarshal(body, &batch)); err != nil {
		h.t.Errorf("%s %s %s: %v", r.Method, r.URL, body, err)
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, input := range batch.Inputs {
		if input.IDProperty == "email" {
			h.owners[input.ID] = input.Properties["hubspot_owner_id"]
		}
	}
	fmt.Fprint(w, `{"status":"COMPLETE"}`)
}

func (h *hubSpotMock) validateRequest(r *http.Request, body []byte) error {
	path := h.spec.Paths.Value(r.URL.Path)
	if path == nil || path.GetOperation(r.Method) == nil || r.Header.Get("Authorization") != hubSpotAuthorization {
		return errors.New("unknown operation or token")
	}
	content := path.GetOperation(r.Method).RequestBody.Value.Content.Get(r.Header.Get("Content-Type"))
	var value any
	if content == nil || json.Unmarshal(body, &value) != nil {
		return errors.New("unsupported content")
	}
	return content.Schema.Value.VisitJSON(value)
}

func (h *hubSpotMock) awaitOwners(want map[string]string) {
	h.t.Helper()
	eventually(h.t, "HubSpot has the owners", func() error {
		h.mu.Lock()
		defer h.mu.Unlock()
		if !maps.Equal(h.owners, want) {
			return fmt.Errorf("%v, want %v", h.owners, want)
		}
		return nil
	})
}

// setUpSalesForm creates a team of three and the form connector "site". It returns a function that runs a command
// with env, which must succeed, and returns its output.
func setUpSalesForm(t *testing.T, c *testCluster, env ...string) (run func(line string) string) {
	env = append(env, "RONDO_SERVERS="+c.nodes[0].url)
	run = func(line string) string {
		t.Helper()
		p := startProcess(t, "rondo", env, rondoBinary, strings.Fields(line)...)
		if code := p.wait(t, timeout); code != 0 {
			t.Fatalf("rondo %s exits with %d:\n%s%s", line, code, p.stdout, p.stderr)
		}
		return p.stdout.String()
	}
	run("team create reps --members ana,ben,cho --create-agents")
	run("inbox create web --team reps --mode rotation --forms assign")
	if html := run("connector create form --id site --inbox web"); !strings.Contains(html, `/v1/connectors/site/deliveries"`) {
		t.Fatalf("the form to paste posts elsewhere:\n%s", html)
	}
	return run
}

// TestFormSetsTheOwnerInHubSpot follows three leads through an absence, a manual change, a leaver, a
// failing receiver and the loss of the leader.
func TestFormSetsTheOwnerInHubSpot(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	spec, specErr := openapi3.NewLoader().LoadFromFile(cmp.Or(os.Getenv("RONDO_TEST_HUBSPOT_SPEC"), "testdata/hubspot_upsert.yaml"))
	template, err := templates.LoadReadyWithLinks("hubspot", "http://localhost:4600")
	if err := errors.Join(specErr, err); err != nil {
		t.Fatal(err)
	}
	crm := &hubSpotMock{t: t, spec: spec, owners: map[string]string{}}
	server := httptest.NewServer(crm)
	t.Cleanup(server.Close)
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + server.Listener.Addr().String()})
	node := c.nodes[0]
	run := setUpSalesForm(t, c, "WEBHOOK_HUBSPOT_HEADER_AUTHORIZATION="+hubSpotAuthorization,
		"WEBHOOK_HUBSPOT_SECRET=whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")
	for i, agent := range []string{"ana", "ben", "cho"} {
		run(fmt.Sprintf("agent set %s --field hubspot_id=%d", agent, i+1))
	}
	run("webhook create hubspot --template hubspot --secret-header Authorization=env:WEBHOOK_HUBSPOT_HEADER_AUTHORIZATION --url " +
		server.URL + strings.TrimPrefix(fmt.Sprint(template["url"]), "https://api.hubapi.com"))
	recreateWebhookFromExport(t, run)

	const kim, lou, mia = "kim@kim.example", "lou@lou.example", "mia@mia.example"
	for _, address := range []string{kim, lou, mia} {
		node.submitAsVisitor(t, url.Values{"email": {address}})
	}
	want := map[string]string{"customer@example.com": "1", kim: "1", lou: "2", mia: "3"}
	crm.awaitOwners(want)

	for lead := range strings.FieldsSeq(run("conversation list --inbox web -o name")) {
		run("conversation close " + lead)
	}
	run("agent away ana")
	node.submitAsVisitor(t, url.Values{"email": {kim}, "message": {"One more question"}})
	if leads := run("conversation list --inbox web --status open -o yaml"); !strings.Contains(leads, "assignee: ben") {
		t.Fatalf("nobody stands in for the absent owner:\n%s", leads)
	}
	crm.failing.Store(true)
	run("contact owner set " + lou + " cho")
	run("contact owner set " + lou + " ana")
	run("agent delete cho --to-agent ben --yes")
	eventually(t, "both contacts' deliveries have failed", func() error {
		if table := run("webhook deliveries hubspot"); crm.failures.Load() < 2 || !strings.Contains(table, lou) {
			return fmt.Errorf("the deliveries are:\n%s", table)
		}
		return nil
	})
	c.killLeader(t)
	crm.failing.Store(false)
	node.awaitBody(t, "/v1/webhooks/hubspot", `{"deliveries":{"waiting":0,"given_up":0,"missed":0}}`)
	want[lou], want[mia] = "1", "2"
	crm.awaitOwners(want)
}

// recreateWebhookFromExport checks that an export restores the webhook, and that no output has its token.
func recreateWebhookFromExport(t *testing.T, run func(string) string) {
	file := filepath.Join(t.TempDir(), "webhooks.yaml")
	output := run("export --nouns webhooks")
	if err := os.WriteFile(file, []byte(output), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"webhook delete hubspot", "apply -f " + file, "apply -f " + file, "webhook set hubspot --name HubSpot", "webhook test hubspot", "audit",
	} {
		output += run(line)
	}
	for _, want := range []string{"Nothing to do", "> Authorization: ********", `< {"status":"COMPLETE"}`} {
		if !strings.Contains(output, want) || strings.Contains(output, "sesame") {
			t.Fatalf("want %q and no token in:\n%s", want, output)
		}
	}
}
