package e2e

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestMockedTicketSystemsStartByComparing follows the manual's commands for the systems that have no real trial.
func TestMockedTicketSystemsStartByComparing(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	kinds := []string{"zammad", "jira", "jira_cloud", "gitlab", "github"}
	var trackers []*deskmock.Tracker
	var hosts []string
	for _, kind := range kinds {
		tracker := deskmock.NewTracker(kind)
		server := httptest.NewServer(tracker)
		t.Cleanup(server.Close)
		trackers = append(trackers, tracker)
		hosts = append(hosts, server.Listener.Addr().String())
	}
	nodes := newTestServers(t, 1)
	node := nodes[0]
	node.writeConfig(t, `webhook_hosts = ["`+strings.Join(hosts, `", "`)+"\"]\n"+readFile(t, node.configPath()))
	startAll(t, nodes, 0)
	rondo := func(args ...string) (output string) {
		_, stdout, stderr := runRondo(t, append(args, "--server", node.url)...)
		return stdout + stderr
	}
	node.requestWithRetry(t, "PUT", "/v1/agents/ana", `{"name":"Ana","email":"ana@example.com"}`).want(t, 201, `{}`)
	node.requestWithRetry(t, "PUT", "/v1/agents/ana/presence", `{"status":"available"}`).want(t, 200, `{}`)
	rondo("team", "create", "help", "--members", "ana")
	rondo("inbox", "create", "support", "--mode", "rotation", "--team", "help")

	for i, kind := range kinds {
		tracker, site := trackers[i], "http://"+hosts[i]
		path := "/v1/connectors/" + kind
		settings := fmt.Sprintf(`{"provider":%q,"site":%q,"project":%q}`, kind, site, tracker.Project())
		rejected := node.requestWithRetry(t, "PUT", path, `{"name":"X","kind":"ticket_system","inbox":"support","settings":`+settings+`}`)
		rejected.want(t, 400, `{"errors":[{"pointer":"/settings/assignments"}]}`)

		token := filepath.Join(t.TempDir(), "token")
		must(t, os.WriteFile(token, []byte(deskmock.TrackerToken(kind)), 0o600))
		create := []string{
			"connector", "create", kind, "--secret", "api_token=" + token,
			"--setting", "site=" + site, "--setting", "project=" + tracker.Project(), "--setting", "poll_seconds=5",
		}
		hidesAddresses := kind != "zammad" && kind != "jira"
		if hidesAddresses {
			wantContains(t, rondo(create...), "--setting agent_field=VALUE is required")
			create = append(create, "--setting", "agent_field="+kind)
		}
		if kind == "zammad" {
			wantContains(t, rondo(slices.Concat(create, []string{"--setting", "project=Users"})...), "enter the group's number")
		}
		created := rondo(create...)
		wantContains(t, created, "rondo connector set "+kind+" --setting assignments=write")
		node.awaitBody(t, path, `{"settings":{"assignments":"compare"},"polling":{"state":"ok"}}`)
		if hidesAddresses {
			wantContains(t, created, "the ids without an agent are "+tracker.UserID("ana"))
			eventually(t, "match lists the other ids", func() error {
				return findText(rondo("connector", "match", kind), tracker.UserID("user999"))
			})
			rondo("agent", "set", "ana", "--field", kind+"="+tracker.UserID("ana"))
		}

		rondo("connector", "set", kind, "--setting", "assignments=write")
		const issue = 5 // the first that the index of Jira's mock shows at once
		for range issue {
			tracker.Create(deskmock.Issue{})
		}
		eventually(t, kind+" has the assignee", func() error { return findText(fmt.Sprint(tracker.Assignees(issue)), "ana") })
		wantContains(t, mustRunRondo(t, "connector", "test", kind, "--server", node.url), "Printer on fire")
		wantContains(t, rondo("connector", "test", kind), "Writing is untested")
		wantContains(t, rondo("connector", "test", kind, "--ticket", "99"), "the test with ticket 99 did not pass")
	}
}

func findText(text, want string) error {
	if !strings.Contains(text, want) {
		return fmt.Errorf("got %.500q, want it to contain %q", text, want)
	}
	return nil
}
