package e2e

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// usePackagedConfig gives the server the package's configuration file, with its own ports and data directory.
func (s *testServer) usePackagedConfig(t *testing.T) {
	t.Helper()
	packaged, err := os.ReadFile("../../../deploy/package/rondo.toml")
	must(t, err)
	s.writeConfig(t, strings.NewReplacer(
		`"auto"`, `"`+s.id+`"`, "/var/lib/rondo", s.dataDir(), "127.0.0.1:4600", strings.TrimPrefix(s.url, "http://"),
		"127.0.0.1:4601", s.clusterAddress,
	).Replace(string(packaged)))
}

// runAsOwner runs the CLI as sudo does on the node's machine.
func (s *testServer) runAsOwner(t *testing.T, args ...string) string {
	t.Helper()
	p := startProcess(t, "rondo", []string{"RONDO_NODE_CONFIG=" + s.configPath()}, rondoBinary, args...)
	if code := p.wait(t, timeout); code != 0 {
		t.Fatalf("rondo %v exits with %d:\n%s", args, code, p.stderr)
	}
	return p.stdout.String()
}

func TestPackagedTrialStartsWithSignIn(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSingleNodeServer(t, "n1")
	s.usePackagedConfig(t)
	must(t, os.MkdirAll(s.dataDir(), 0o700)) // as systemd does
	s.start(t)
	s.runAsOwner(t, "agent", "create", "ann")
	s.requestWithRetry(t, http.MethodGet, "/v1/contacts", "").want(t, http.StatusUnauthorized, `{}`)
	s.requestWithRetry(t, http.MethodPut, "/v1/agents/eve", `{"name":"Eve"}`).want(t, http.StatusUnauthorized, `{}`)

	link := regexp.MustCompile(s.url + `/set-password#(\w+)`)
	printed := link.FindStringSubmatch(s.runAsOwner(t))
	if printed == nil {
		t.Fatal("rondo prints no link for the first admin")
	}
	password := fmt.Sprintf(`{"secret":%q,"password":"twelve and more"}`, printed[1])
	s.requestWithRetry(t, http.MethodPost, "/v1/password", password, "Idempotency-Key: ").want(t, http.StatusOK, `{}`)
	if output := s.runAsOwner(t); link.MatchString(output) {
		t.Errorf("rondo prints a link although the admin has a password:\n%s", output)
	}
}

func TestExistingClusterKeepsAccessControlOff(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSingleNodeServer(t, "n1")
	s.start(t)
	s.awaitReady(t)
	s.stop(t)
	s.usePackagedConfig(t)
	s.start(t)
	s.awaitReady(t)
	s.get(t, "/v1/access").want(t, http.StatusOK, `{"controlled":false}`)
	if output := s.runAsOwner(t); strings.Contains(output, "set-password") {
		t.Errorf("rondo prints a link although nobody has to sign in:\n%s", output)
	}
}
