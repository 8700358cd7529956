package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestAgentWithEmail: an address is compared without its case, and one that several have is
// nobody's, or the work of one would go to the other.
func TestAgentWithEmail(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutAgent{ID: "ann", Name: "Ann", Email: "Ann@example.com"}, PutAgent{ID: "bea", Name: "Bea", Email: "both@example.com"},
		PutAgent{ID: "cleo", Name: "Cleo", Email: "BOTH@example.com"}, PutAgent{ID: "dan", Name: "Dan"},
		PutAgent{ID: "kris", Name: "Kris", Email: "kris@example.com"})
	for address, want := range map[string]store.AgentID{"ann@EXAMPLE.com": "ann", "both@example.com": "", "": "", "nobody@example.com": "",
		"KRIS@example.com": "kris", "kri\u017f@example.com": "", "\u212aris@example.com": ""} {
		if agent, ok := l.state.Agents.WithEmail(address); agent.ID != want || ok != (want != "") {
			t.Errorf("%q is %q's, %v; want %q", address, agent.ID, ok, want)
		}
	}
}
