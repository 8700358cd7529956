package importer

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestDryRunFallsBackToReads(t *testing.T) {
	tier.Require(t, tier.All)
	for name, batch := range map[string]http.HandlerFunc{
		"rejecting proxy":      func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadRequest) },
		"proxy needs a length": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusLengthRequired) },
		"buffered request":     func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) },
		"buffered response": func(w http.ResponseWriter, r *http.Request) {
			_ = http.NewResponseController(w).Flush()
			_, _ = io.Copy(io.Discard, r.Body)
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := startNode(t)
			n.mustRun(seedConfig, "apply", "-f", "-")
			n.mustRun("id,email,assignee\n1,a@example.com,ana", "import", "conversations", "-", "--inbox", "in")
			n.intercept(map[string]http.HandlerFunc{"POST /v1/batch": batch})
			cases := []struct{ command, file, want string }{
				{"conversations --inbox in", "id,email,assignee\n1,a@example.com,ana\n2,b@example.com,ana\n3,c@example.com,",
					"line 2: 1 unchanged: assigned to ana\nline 3: 2 would be created: assigned to ana\nline 4: 3 would be created: routed by the inbox\n"},
				{"agents", "id,name\nana,Ana Lind\nbo,Bo", "line 2: ana would be changed: name\nline 3: bo would be created: Bo\n"},
				{"contacts", "name,phone\nPia,+12025550101\nSimon,+12025550100", "line 2: would be created: Pia\nline 3: rejected: +12025550100 belongs to"},
			}
			timeout := "30s"
			if strings.HasPrefix(name, "buffered") { // each case takes the whole timeout
				cases, timeout = cases[:1], "2s"
			}
			for _, c := range cases {
				n.notes.Reset()
				out, err := n.dryRun(c.file, strings.Fields("import "+c.command+" - --timeout "+timeout)...)
				if !strings.HasPrefix(out, c.want) || !strings.Contains(n.notes.String(), "(not_validated)") {
					t.Errorf("%s: %v\n%s%s", c.command, err, out, &n.notes)
				}
			}
		})
	}
}

// The batch keeps retrying a row that timed out, so the import must not report it as rejected.
func TestImportStopsAtARowThatTimesOut(t *testing.T) {
	n := startNode(t)
	n.mustRun(seedConfig, "apply", "-f", "-")
	n.mu.Lock()
	n.state.Settings.MaxKeys = 1
	n.mu.Unlock()
	out, err := n.run("id,email\n1,a@example.com", "import", "conversations", "-", "--inbox", "in", "--timeout", "3s")
	if err == nil || !strings.Contains(err.Error(), "ended early") || !strings.Contains(err.Error(), "too_many_keys") || out != "" {
		t.Errorf("%v\n%s", err, out)
	}
}
