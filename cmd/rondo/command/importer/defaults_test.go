package importer

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// importBothWays runs a test with the command and with the console's requests, neither of which sets an option.
func importBothWays(t *testing.T, test func(t *testing.T, n *testNode, importFile func(kind, file string))) {
	t.Run("command", func(t *testing.T) {
		n := startNode(t)
		test(t, n, func(kind, file string) {
			if _, err := n.run(file, "import", kind, "-"); err != nil && !errors.Is(err, errRejected) {
				t.Fatal(err)
			}
		})
	})
	t.Run("console", func(t *testing.T) {
		n := startNode(t)
		test(t, n, func(kind, file string) { n.importLikeConsole(kind, file, httpapi.ImportOptions{}) })
	})
}

func (n *testNode) newClient() *client.Client {
	return store.Must(client.New(client.Options{Servers: []string{n.url}}))
}

func (n *testNode) mustSend(method, path string, body any) {
	n.t.Helper()
	if _, err := n.newClient().Do(n.t.Context(), method, path, body, nil); err != nil {
		n.t.Fatalf("%s %s: %v", method, path, err)
	}
}

// wantValue checks a field of a resource. A resource that does not exist has none.
func (n *testNode) wantValue(path, pointer, want string) {
	n.t.Helper()
	var view cli.Doc
	_, _ = n.newClient().Do(n.t.Context(), http.MethodGet, path, nil, &view)
	if value, _ := cli.Get(view, pointer); fmt.Sprint(value) != want {
		n.t.Errorf("%s %s: got %v, want %s", path, pointer, value, want)
	}
}

func TestNewAgentsAreUnavailableAndNeedAKnownTeam(t *testing.T) {
	importBothWays(t, func(_ *testing.T, n *testNode, importFile func(kind, file string)) {
		n.mustRun("teams: {sales: {}}", "apply", "-f", "-")
		importFile("agents", "name,team\nBo,sales\nCy,slaes\n")
		n.wantValue("/v1/agents/bo", "/presence/status", "unavailable")
		n.wantValue("/v1/agents/cy", "/id", "<nil>")
	})
}

func TestImportWarnsOfATeamThatCannotAssign(t *testing.T) {
	for flag, want := range map[string]bool{"--available=false": true, "--available": false, "--team=sales": false} {
		n := startNode(t)
		n.mustRun("teams: {sales: {}}", "apply", "-f", "-")
		n.mustRun("name,team\nBo,sales\n", "import", "agents", "-", flag)
		if got := strings.Contains(n.notes.String(), "team_unavailable"); got != want {
			t.Errorf("%s: got %q, want a warning: %t", flag, n.notes.String(), want)
		}
	}
}

func TestOldContactFileUndoesNoLaterChange(t *testing.T) {
	const file = "id,email,owner,tags\nkim,kim@example.com,ada,new\nlou,lou@example.com,,\n"
	importBothWays(t, func(t *testing.T, n *testNode, importFile func(kind, file string)) {
		n.mustRun("agents: {ada: {}, bo: {}, cy: {}}", "apply", "-f", "-")
		importFile("contacts", file)
		n.mustSend(http.MethodPatch, "/v1/contacts/kim", cli.Doc{"owner": "bo", "tags": []string{"new", "vip"}})
		n.mustSend(http.MethodPost, "/v1/contacts/lou/erase", nil)
		importFile("contacts", file)
		n.wantValue("/v1/contacts/kim", "/tags", "[new vip]")
		n.wantValue("/v1/contacts/kim", "/owner", "bo")
		n.wantValue("/v1/contacts?address=lou@example.com", "/items", "[]")

		importFile("contacts", "id,owner\nkim,cy\n")
		n.wantValue("/v1/contacts/kim", "/owner", "cy")
		n.mustRun("id,owner\nkim,ada\n", "import", "contacts", "-", "--dry-run")
		if !strings.Contains(n.notes.String(), "owner_kept") {
			t.Errorf("got %q, want the warning owner_kept", n.notes.String())
		}
		n.mustRun("id,owner,tags\nkim,ada,new\n", "import", "contacts", "-", "--restore-owners", "--add-tags=false")
		n.wantValue("/v1/contacts/kim", "/tags", "[new]")
		n.wantValue("/v1/contacts/kim", "/owner", "ada")
	})
}
