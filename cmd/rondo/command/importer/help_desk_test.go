package importer

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestConnectorImportCreatesAgents(t *testing.T) {
	n := startNode(t)
	n.mustRun(seedConfig, "apply", "-f", "-")
	n.notes.Reset()
	reply := func(body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }
	}
	n.intercept(map[string]http.HandlerFunc{
		"POST /v1/connectors/desk/import": reply(`{"running":false}`),
		"GET /v1/connectors/desk/agents": reply(`{"only_there":[{"name":"Bot"}, {"name":"Ana Berg","email":"ana@example.com"},
			{"name":"Alex Meier","email":"alex@de.example.com"}, {"name":"Alex Ford","email":"alex@us.example.com"}]}`),
	})
	args := []string{"connector", "import", "desk", "--create-agents"}
	if _, err := n.dryRun("", args...); err != nil {
		t.Fatal(err)
	}
	predicted := rewordAsRealRun(n.notesWithoutProgress())
	n.notes.Reset()
	n.mustRun("", args...)
	if notes := n.notesWithoutProgress(); predicted != notes || strings.Count(notes, "no agent for") != 2 {
		t.Errorf("dry run:\n%sreal run:\n%s", predicted, notes)
	}
	var got []string
	for agent := range n.Copy().Agents.AscendByID("") {
		got = append(got, fmt.Sprintf("%s %s", agent.ID, agent.Email))
	}
	if want := []string{"alex alex@de.example.com", "ana ", "jorg jm@example.org"}; !slices.Equal(got, want) {
		t.Errorf("agents: %q, want %q", got, want)
	}
}
