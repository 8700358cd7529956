package importer

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestNewAgentsShareAWrite(t *testing.T) {
	n := startNode(t)
	file := "name,email,teams\n"
	for i := range 200 {
		file += fmt.Sprintf("Kim Lee%d,k%[1]d@example.com,Sales\n", i)
	}
	before := n.Applied()
	if out := n.mustRun(file, "import", "agents", "-", "--create-teams"); strings.Count(out, " created") != 200 {
		t.Errorf("want 200 agents created:\n%s", out)
	}
	if writes := n.Applied() - before; writes > 10 {
		t.Errorf("got %d writes, want at most 10", writes)
	}
}

func TestRowHasEachWarningOnce(t *testing.T) {
	out := startNode(t).mustRun("name,teams\nKim Lee,Sales\n", "import", "agents", "-", "--create-teams", "-o", "json")
	if count := strings.Count(out, `"team_unavailable"`); count != 1 {
		t.Errorf("got the warning %d times, want once:\n%s", count, out)
	}
}

// drawAgentFile returns mostly new agents. Some rows repeat an id, an address or a name, or those of a stored or deleted agent.
func drawAgentFile(random *rand.Rand) string {
	file := "id,name,email,teams,share,languages\n"
	for i := range 120 {
		cells := []string{fmt.Sprint("k", i), fmt.Sprint("Kim Lee", i), fmt.Sprintf("k%d@example.com", i), "sales", "", "de"}
		earlier := random.IntN(i + 1)
		rare := [][]string{
			{"", "", fmt.Sprint("k", earlier), "ann", "gone", "bad id!"},
			{fmt.Sprint("Kim Lee", earlier), "Ann Berg"},
			{"", fmt.Sprintf("K%d@example.com", earlier), "ann@example.com", "gone@example.com", "no address"},
			{"", "empty", "sales;empty", fmt.Sprint("Team ", earlier%3)},
			{"1", "3", "0"},
			{"German", "Klingon"},
		}
		for column, values := range rare {
			if random.IntN(20) == 0 {
				cells[column] = values[random.IntN(len(values))]
			}
		}
		file += strings.Join(cells, ",") + "\n"
	}
	return file
}

func (n *testNode) rejectGroups() {
	n.intercept(map[string]http.HandlerFunc{"POST /v1/changes": func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if bytes.Count(body, []byte(`"if_match":"0"`)) > 1 {
			body = []byte("{}")
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		n.api.ServeHTTP(w, r)
	}})
}

var teamWarning = regexp.MustCompile(`.*\((team_unavailable|setting_without_effect)\)\n`)

func TestGroupsOfAgentsGiveTheResultOfSingleRows(t *testing.T) {
	tier.Require(t, tier.All)
	const stored = `
agents: {ann: {name: Ann Berg, email: ann@example.com}, gone: {name: Gus Gone, email: gone@example.com}}
teams: {sales: {name: Sales, members: [{agent: ann}]}, empty: {name: Empty}}`
	savedWrites := false // a file can have a repeated id in each group, whose rows are then sent alone
	for _, seed := range tier.CoveringSeeds(30) {
		file := drawAgentFile(rand.New(rand.NewPCG(seed, 0)))
		args := []string{"import", "agents", "-", "--create-teams", fmt.Sprint("--available=", seed%2 == 0)}
		play := func(inGroups bool) (results []string, writes uint64) {
			n := startNode(t)
			n.mustRun(stored, "apply", "-f", "-")
			removal := fsm.NewItem(fsm.DeleteAgent{ID: "gone"}, "system:hr", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "gone"})
			if out, _, err := n.Propose(t.Context(), removal); err != nil || out.Rejection != nil {
				t.Fatal(out.Rejection, err)
			}
			if !inGroups {
				n.rejectGroups()
			}
			out, err := n.run(file, args...)
			results = []string{out, fmt.Sprint(err), teamWarning.ReplaceAllString(n.notesWithoutProgress(), ""), n.mustRun("", "export")}
			for agent := range n.Copy().Agents.All() { // in the order of creation
				results = append(results, string(agent.ID))
			}
			return results, n.Applied()
		}
		want, singleWrites := play(false)
		got, groupWrites := play(true)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("seed %d (- single rows, + groups):\n%s", seed, diff)
		}
		if groupWrites > singleWrites {
			t.Errorf("seed %d: got %d writes with groups, want at most %d", seed, groupWrites, singleWrites)
		}
		savedWrites = savedWrites || groupWrites < singleWrites
	}
	if !savedWrites {
		t.Error("no file was imported in groups")
	}
}
