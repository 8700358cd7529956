package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestEventProofByRole checks that only callers who see every event get numbers and configuration, so that
// a hidden event is never mistaken for a lost one. No caller gets an agent's personal data.
func TestEventProofByRole(t *testing.T) {
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler { return atNewestLevel(t, m) })
	g.secrets["scoped"] = g.secretOf(t, g.mustRequest(t, "admin", "PUT", "/v1/tokens/scoped", `{"name":"S","role":"auditor","inboxes":["sms"]}`))
	after := g.newestEventID()
	g.mustRequest(t, "admin", "PUT", "/v1/agents/a1", `{"name":"Zora","email":"zora@example.com","languages":["de"]}`)
	url := startEventServer(t, g.fakeCluster, EventOptions{}).URL + "/v1/events?after=" + after
	for role, want := range map[string]bool{"admin": true, "auditor": true, "supervisor": false, "agent": false, "scoped": false} {
		data := onlyEvents(openStream(t, url, rest.SecretHeader, "Bearer "+g.secrets[role]).readUntil(g.newestEventID()))[0].data
		if strings.Contains(data, `"number"`) != want || strings.Contains(data, `"languages":["de"]`) != want || strings.Contains(data, "ora") {
			t.Errorf("%s is sent %s", role, data)
		}
	}
}

// TestArchivedRevisionIsServed checks that a revision beyond the newest 50 can be read while its event is kept.
func TestArchivedRevisionIsServed(t *testing.T) {
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler { return atNewestLevel(t, m) })
	var second uint64
	for i := range store.MaxRevisions + 5 {
		g.mustRequest(t, "admin", "PUT", "/v1/teams/t", fmt.Sprintf(`{"name":"T%d"}`, i))
		if i == 1 {
			team, _ := g.View(0).Teams.ByID("t") // Seq may already count the note that the token was used
			second = team.Revision
		}
	}
	path := fmt.Sprint("/v1/teams/t/revisions/", second)
	if body := g.mustRequest(t, "admin", "GET", path, "").body; !strings.Contains(body, `"T1"`) {
		t.Errorf("the revision is %s", body)
	}
	if body := g.mustRequest(t, "admin", "GET", path+"/diff", "").body; !strings.Contains(body, `"before":"T0"`) {
		t.Errorf("its difference is %s", body)
	}
}

func atNewestLevel(t *testing.T, m *fakeCluster) http.Handler {
	t.Helper()
	m.state.FeatureLevel = store.MaxFeatureLevel
	return newHandler(t, m)
}
