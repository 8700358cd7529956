package e2e

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/webhook"
	"github.com/rondohq/rondo/scripts/tier"
)

// startSalesNode starts a node whose inbox web assigns leads to ana, ben and cho.
func startSalesNode(t *testing.T, flags ...string) *testServer {
	t.Helper()
	s := newSingleNodeServer(t, "n1")
	s.start(t, flags...)
	s.awaitReady(t)
	mustRunRondo(t, "team", "create", "sales", "--members", "ana,ben,cho", "--create-agents", "--server", s.url)
	mustRunRondo(t, "inbox", "create", "web", "--team", "sales", "--mode", "rotation", "--forms", "assign", "--server", s.url)
	return s
}

// TestGeneratedGoClient runs a client from oapi-codegen, whose modules it downloads. It generates only the
// operations that it calls, because the whole client has 200,000 lines.
func TestGeneratedGoClient(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s, dir := startSalesNode(t), t.TempDir()
	s.requestWithRetry(t, "PUT", "/v1/contacts/kim", `{"name":"Kim"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"c1","inbox":"web","contact":"kim"}`).want(t, http.StatusCreated, `{}`)
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "goclient"))); err != nil {
		t.Fatal(err)
	}
	runGo := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir = dir
		output, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, output)
		}
		return string(output)
	}
	runGo("tool", "oapi-codegen", "-generate", "types,client", "-package", "main", "-o", "client.go",
		"-include-operation-ids", "patchTeam,assignConversation", s.url+"/openapi.yaml")
	wantContains(t, runGo("run", ".", s.url), "Renamed has 3 members\nwithout a condition: 200\nwith a condition: 200\n")
}

// TestPythonExample runs the program in api.md.
func TestPythonExample(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	acquireClusterSlot(t)
	url, secret := newSingleNodeServer(t, "receiver").url, webhook.NewSecret() // the node only reserves a port
	s := startSalesNode(t, webhookHostsFlag(url))
	body := `{"name":"CRM","types":["assignment.changed"],"include_details":true,"url":"` + url + `","secret":"` + secret + `"}`
	s.requestWithRetry(t, "PUT", "/v1/webhooks/crm", body).want(t, http.StatusCreated, `{}`)
	env := []string{"RONDO_URL=" + s.url, "WEBHOOK_SECRET=" + secret, "PORT=" + url[strings.LastIndex(url, ":")+1:]}
	python := startProcess(t, "python", env, "python3", "-c", codeBlockAfterHeading(t, "../../../httpapi/manual/api.md", "## Python"))
	eventually(t, "the lead's assignment arrives", func() error {
		output := python.stdout.String()
		if lead, _, _ := strings.Cut(strings.TrimPrefix(output, "submitted "), "\n"); !strings.Contains(output, lead+" is assigned to ana") {
			return errorText(output + python.stderr.String())
		}
		return nil
	})
	mustRunRondo(t, "webhook", "rotate", "crm", "--server", s.url)
	mustRunRondo(t, "webhook", "test", "crm", "--server", s.url)
	mustRunRondo(t, "webhook", "rotate", "crm", "--keep", "0", "--server", s.url)
	_, _, problem := runRondo(t, "webhook", "test", "crm", "--server", s.url)
	wantContains(t, problem, "401")
}

func TestPythonExampleWithBlockedSender(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	acquireClusterSlot(t)
	s := startSalesNode(t)
	const contact = `{"name":"Kim","addresses":["kim@example.com"],"blocked":true}`
	s.requestWithRetry(t, "PUT", "/v1/contacts/kim", contact).want(t, http.StatusCreated, `{}`)
	program := codeBlockAfterHeading(t, "../../../httpapi/manual/api.md", "## Python")
	python := startProcess(t, "python", []string{"RONDO_URL=" + s.url, "PORT=0"}, "python3", "-c", program)
	eventually(t, "the program reports the blocked sender", func() error {
		if output := python.stdout.String(); output != "the sender is blocked\n" {
			return errorText(output + python.stderr.String())
		}
		return nil
	})
}
