package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestEventProofByRole: only callers who see every event get numbers and configuration, so that a
// hidden event is never mistaken for a lost one. No caller gets an agent's personal data.
func TestEventProofByRole(t *testing.T) {
	g := newGuardedBy(t, func(m *machine) http.Handler { return atNewestLevel(t, m) })
	g.secrets["scoped"] = g.secretOf(t, g.must(t, "admin", "PUT", "/v1/tokens/scoped", `{"name":"S","role":"auditor","inboxes":["sms"]}`))
	after := g.newest()
	g.must(t, "admin", "PUT", "/v1/agents/a1", `{"name":"Zora","email":"zora@example.com","languages":["de"]}`)
	url := serve(t, g.machine, EventOptions{}).URL + "/v1/events?after=" + after
	for role, want := range map[string]bool{"admin": true, "auditor": true, "supervisor": false, "agent": false, "scoped": false} {
		data := named(watch(t, url, secretHeader, "Bearer "+g.secrets[role]).until(g.newest()))[0].data
		if strings.Contains(data, `"number"`) != want || strings.Contains(data, `"languages":["de"]`) != want || strings.Contains(data, "ora") {
			t.Errorf("%s is sent %s", role, data)
		}
	}
}

// TestArchivedRevisionIsServed: a revision beyond the newest 50 can be read while its event is kept.
func TestArchivedRevisionIsServed(t *testing.T) {
	g := newGuardedBy(t, func(m *machine) http.Handler { return atNewestLevel(t, m) })
	var second uint64
	for i := range store.MaxRevisions + 5 {
		g.must(t, "admin", "PUT", "/v1/teams/t", fmt.Sprintf(`{"name":"T%d"}`, i))
		if i == 1 {
			second = g.View(0).Seq
		}
	}
	path := fmt.Sprint("/v1/teams/t/revisions/", second)
	if body := g.must(t, "admin", "GET", path, "").body; !strings.Contains(body, `"T1"`) {
		t.Errorf("the revision is %s", body)
	}
	if body := g.must(t, "admin", "GET", path+"/diff", "").body; !strings.Contains(body, `"before":"T0"`) {
		t.Errorf("its difference is %s", body)
	}
}

func atNewestLevel(t *testing.T, m *machine) http.Handler {
	t.Helper()
	m.state.Semantics = store.Semantics
	return newHandler(t, m)
}
