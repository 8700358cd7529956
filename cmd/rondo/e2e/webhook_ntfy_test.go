package e2e

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestTemplateReachesNtfy sends the ready template to a real ntfy server that requires a token.
func TestTemplateReachesNtfy(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	program := requireProgram(t, "ntfy")
	address := fmt.Sprint("127.0.0.1:", allocatePortRange(t))
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + address}, "--nodes", "1")
	token := "tk_" + strings.Repeat("a", 29)
	hash, err := bcrypt.GenerateFromPassword([]byte(token), bcrypt.DefaultCost)
	if err != nil {
		t.Fatal(err)
	}
	startProcess(t, "ntfy", nil, program, "serve", "--listen-http", address, "--auth-file", filepath.Join(t.TempDir(), "users.db"),
		"--auth-default-access", "read-only", "--auth-users", "rondo:"+string(hash)+":admin", "--auth-tokens", "rondo:"+token)
	ntfy := nodeClient{id: "ntfy", url: "http://" + address}
	eventually(t, "ntfy listens", func() error {
		_, _, err := ntfy.probe("/v1/health")
		return err
	})
	run := setUpSalesForm(t, c, "WRONG=Bearer tk_wrong", "RIGHT=Bearer "+token)
	run("webhook create push --template ntfy --secret-header Authorization=env:WRONG --url " + ntfy.url)
	if code, stdout, _ := runRondo(t, "webhook", "test", "push", "--server", c.nodes[0].url); code != 1 || !strings.Contains(stdout, "< 401") {
		t.Errorf("with a wrong token, the test exits with %d:\n%s", code, stdout)
	}
	run("webhook set push --secret-header Authorization=env:RIGHT --include-details")

	c.nodes[0].submitAsVisitor(t, url.Values{"email": {"kim@example.com"}, "name": {`Kim "K" of example.com`}})
	c.nodes[0].awaitBody(t, "/v1/webhooks/push", `{"deliveries":{"delivered":1}}`)
	status, messages, err := ntfy.probe("/rondo-ana/json?poll=1")
	if status != http.StatusOK || !strings.Contains(messages, `"title":"web","message":"Kim \"K\" of example․com is now assigned to ana."`) {
		t.Errorf("Ana's topic has %d %s (%v)", status, messages, err)
	}
}
