package httpapi

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// The emails themselves are tested with a real mail server, in console/test/invitations.test.mjs.

func TestResetRequestsRevealNoNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newSecuredAPIWithIntegrationTokens(t)
		request := func(name string) testResponse {
			defer synctest.Wait()
			return g.request("", "POST", "/v1/password/reset", fmt.Sprintf(`{"name":%q}`, name))
		}
		g.sendAsAdmin(t, `POST agents/ana/invite {}; POST agents/ben/invite {}; PATCH agents/ben {"suspended":true}`)
		wantTexts(t, request("ana").body, "not available")
		wantTexts(t, g.mustRequest(t, "admin", "PUT", "/v1/access/settings", `{"password_reset":true}`).body, "mail notifier", "public URL")
		g.sendAsAdmin(t, `PUT cluster/url {"url":"https://rondo.example"}; PUT connectors/mail {"name":"Mail","kind":"smtp"}`)

		observe := func(name string) string {
			before := g.View(0).Index
			response := request(name)
			return fmt.Sprint(response.status, response.body, len(response.header), g.View(0).Index-before)
		}
		want := observe("nobody")
		for _, name := range []string{"ANA@example.com", "ana", "ben", "mallory"} {
			if got := observe(name); got != want {
				t.Errorf("%s: got %s, want %s", name, got, want)
			}
		}
		links := uint32(0)
		for row := range g.View(0).Credentials.All() {
			links += row.Reset.Requests
		}
		if links != 1 {
			t.Errorf("got %d links, want one for ana's first request", links)
		}
		for i := range 30 {
			request(fmt.Sprint("nobody", i))
		}
		if got := request("ana").status; got != http.StatusTooManyRequests {
			t.Errorf("got status %d after many requests, want 429", got)
		}
	})
}

func TestResetLinkDoesNotBypassSSO(t *testing.T) {
	l := newSSOFixture(t)
	setPassword := func(link string) int {
		return l.request("POST", "/v1/password", fmt.Sprintf(`{"secret":%q,"password":%q}`, link, annsPassword)).Code
	}
	invitation, reset := secret.New(), secret.New()
	l.send("PUT", "/v1/access/settings", `{"password_reset":true}`)
	l.send("POST", "/v1/agents/sam/invite", fmt.Sprintf(`{"secret_sha256":%q}`, secret.HexHash(invitation)))
	setPassword(invitation)
	l.wantSignIn("not enforced", nil, "sam")
	request := fsm.RequestPasswordReset{ID: "sam", Minted: secret.Hash(reset)}
	if _, _, err := l.cluster.Propose(t.Context(), rest.NewNodeOriginatedItem(request, rest.NodePrincipal)); err != nil {
		t.Fatal(err)
	}
	l.setEnforced(true)
	if got := setPassword(reset); got != http.StatusForbidden {
		t.Errorf("linked: got status %d, want 403", got)
	}
	l.send("DELETE", "/v1/agents/sam/identity", "")
	if got := setPassword(reset); got != http.StatusForbidden {
		t.Errorf("unlinked: got status %d, want 403", got)
	}
	l.setEnforced(false)
	if got := setPassword(reset); got != http.StatusOK {
		t.Errorf("not enforced: got status %d, want 200", got)
	}
}
