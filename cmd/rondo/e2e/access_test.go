package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

var tokenLine = regexp.MustCompile(`(?m)rondo_[a-z2-7]{52}`)

// TestDevAccessEnforcesRoles checks that the tokens that rondo dev --access prints grant their roles on
// every node. A revoked token soon stops working everywhere, for writes too. An operator who has lost every
// token regains access with the key in a data directory.
func TestDevAccessEnforcesRoles(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t, "--access", "--demo")
	tokens := tokenLine.FindAllString(c.dev.stdout.String(), 3)
	if len(tokens) != 3 {
		t.Fatalf("want a sign-in for three roles:\n%s", c.dev.stdout)
	}
	agent, supervisor, admin := "Authorization: Bearer "+tokens[0], "Authorization: Bearer "+tokens[1], "Authorization: Bearer "+tokens[2]
	awaitStatusOnAllNodes(t, c, "GET", "/v1/agents", "", http.StatusUnauthorized)
	c.nodeAt(2).requestWithRetry(t, "GET", "/v1/self", "", agent).want(t, http.StatusOK, `{"actor":"agent:mallory","role":"agent","controlled":true}`)
	c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/new", `{"name":"New"}`, supervisor).want(t, http.StatusForbidden, `{"code":"not_permitted"}`)
	c.nodeAt(1).requestWithRetry(t, "PUT", "/v1/agents/new", `{"name":"New"}`, admin).want(t, http.StatusCreated, `{"id":"new"}`)

	servers := "--server=" + c.nodeAt(0).url
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(tokens[2]+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	created := tokenLine.FindString(mustRunRondo(t, "token", "create", "gateway", "--role", "connector", "--inboxes", "sms", "--token-file", file, servers))
	gateway := "Authorization: Bearer " + created
	message := `{"id":"%s","from":{"address":"+15550111"}}`
	for i := range c.nodes {
		status := http.StatusOK // one conversation takes all three
		if i == 0 {
			status = http.StatusCreated
		}
		c.nodeAt(i).requestWithRetry(t, "POST", "/v1/inboxes/sms/messages", fmt.Sprintf(message, fmt.Sprint("m", i)), gateway).want(t, status, `{}`)
	}
	mustRunRondo(t, "token", "delete", "gateway", "--token-file", file, servers)
	awaitStatusOnAllNodes(t, c, "POST", "/v1/inboxes/sms/messages", fmt.Sprintf(message, "late"), http.StatusUnauthorized, gateway)
	// Nodes that had not seen the revocation yet forwarded the write, and the cluster rejected it.
	if got := c.nodeAt(0).requestWithRetry(t, "GET", "/v1/operations/late?inbox=sms", "", admin); got.status == http.StatusOK && got.textAt(t, "outcome") == "committed" {
		t.Errorf("a revoked token has brought a message: %s", got.raw)
	}

	if err := os.Chmod(file, 0o644); err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := runRondo(t, "agent", "list", "--token-file", file, servers); code == 0 {
		t.Errorf("a token that others can read was taken: %s", stderr)
	}
	owner := filepath.Join(c.dir, "n1", "data", "owner.key")
	mustRunRondo(t, "token", "list", "--token-file", owner, servers)
	if code, _, stderr := runRondo(t, "access", "start", "--data-dir", filepath.Dir(owner), servers); code == 0 || !strings.HasPrefix(stderr, "rondo: Access control is already on") {
		t.Errorf("a second start of access control, code %d, says first: %s", code, stderr)
	}
	mustRunRondo(t, "access", "stop", "--data-dir", filepath.Dir(owner), servers)
	awaitStatusOnAllNodes(t, c, "GET", "/v1/agents", "", http.StatusOK)
}

// awaitStatusOnAllNodes waits until every node responds with the given status.
func awaitStatusOnAllNodes(t *testing.T, c *testCluster, method, path, body string, status int, headers ...string) {
	t.Helper()
	for i := range c.nodes {
		eventually(t, fmt.Sprint(c.nodeAt(i).id, " answers ", method, " ", path, " with ", status), func() error {
			if got := c.nodeAt(i).requestWithRetry(t, method, path, body, headers...); got.status != status {
				return fmt.Errorf("%d: %s", got.status, got.raw)
			}
			return nil
		})
	}
}
