package httpapi

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"

	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/internal/access"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A testIssuer is a real OpenID Connect issuer on loopback.
type testIssuer struct {
	*httptest.Server
	settings openid.Settings
}

// newTestIssuer starts an issuer for the cluster at the URL rondo.
func newTestIssuer(t *testing.T, rondo string) testIssuer {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := "http://" + listener.Addr().String() + "/"
	callbackURL := rondo + openid.CallbackPath
	storage.RegisterClients(storage.WebClient("rondo", "secret", callbackURL))
	server := httptest.NewUnstartedServer(exampleop.SetupServer(address, storage.NewStorage(storage.NewUserStore(address)), slog.New(slog.DiscardHandler), false))
	_ = server.Listener.Close()
	server.Listener = listener
	server.Start()
	t.Cleanup(server.Close)
	return testIssuer{server, openid.Settings{Issuer: address, ClientID: "rondo", ClientSecret: "secret", RedirectURL: callbackURL}}
}

// A redirectingBrowser is a browser that follows redirects.
type redirectingBrowser struct {
	*http.Client
	t *testing.T
}

// get follows redirects and returns the final URL and page.
func (b redirectingBrowser) get(address string) (at *url.URL, page string) {
	b.t.Helper()
	r, err := b.Get(address) //nolint:bodyclose // finalPage closes it
	return b.finalPage(r, err)
}

func (b redirectingBrowser) finalPage(r *http.Response, err error) (*url.URL, string) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()
	page, err := io.ReadAll(r.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	return r.Request.URL, string(page)
}

var loginID = regexp.MustCompile(`name="id" value="([^"]+)"`)

// signIn runs the whole flow, from the button on Rondo's page to the issuer and back.
func (b redirectingBrowser) signIn(rondo, user string) *url.URL {
	b.t.Helper()
	at, page := b.get(rondo + access.SSOPath)
	id := loginID.FindStringSubmatch(page)
	if id == nil {
		b.t.Fatalf("no form at %s: %s", at, page)
	}
	r, err := b.PostForm(at.Scheme+"://"+at.Host+"/login/username", url.Values{"id": {id[1]}, "username": {user}, "password": {"verysecure"}}) //nolint:bodyclose // finalPage closes it
	at, _ = b.finalPage(r, err)
	return at
}

// startSSOServer serves a cluster whose people have accounts with an issuer.
func startSSOServer(t *testing.T, change func(*openid.Settings)) (*httptest.Server, testIssuer, func() redirectingBrowser) {
	t.Helper()
	var h http.Handler
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h.ServeHTTP(w, r) }))
	t.Cleanup(server.Close)
	from := newTestIssuer(t, server.URL)
	if change != nil {
		change(&from.settings)
	}
	var err error
	if h, err = New(Options{Cluster: newFakeCluster(t), Trust: Trust{OpenID: openid.New(from.settings)}}); err != nil {
		t.Fatal(err)
	}
	return server, from, func() redirectingBrowser {
		jar, err := cookiejar.New(nil)
		if err != nil {
			t.Fatal(err)
		}
		return redirectingBrowser{&http.Client{Jar: jar}, t}
	}
}

// TestSSOSignIn checks that a user of the issuer is signed in as the agent with the same verified email
// address, and that the role claim sets the role.
func TestSSOSignIn(t *testing.T) {
	server, from, browser := startSSOServer(t, func(s *openid.Settings) {
		s.RoleClaim, s.Roles = "email", map[string]string{"test-user2@zitadel.ch": "supervisor"}
	})
	ann := browser()
	if at := ann.signIn(server.URL, "test-user2"); at.Path != rest.SignInPage || at.Query().Get("problem") != access.SSOUnknownAgent {
		t.Errorf("who is no agent ends up at %s", at)
	}
	r, err := http.NewRequest(http.MethodPut, server.URL+"/v1/agents/ann", strings.NewReader(`{"name":"Ann","email":"Test-User2@zitadel.ch"}`))
	if err != nil {
		t.Fatal(err)
	}
	ann.finalPage(ann.Do(r)) //nolint:bodyclose // finalPage closes it
	if at := ann.signIn(server.URL, "test-user2"); at.Path != rest.ConsolePage {
		t.Fatalf("she ends up at %s", at)
	}
	if _, self := ann.get(server.URL + "/v1/self"); !strings.Contains(self, `"actor":"agent:ann"`) || !strings.Contains(self, `"role":"supervisor"`) {
		t.Errorf("she is %s", self)
	}

	// A sign-in that did not start in this browser cannot finish in it.
	if at, _ := browser().get(server.URL + openid.CallbackPath + "?state=x&code=y"); at.Query().Get("problem") != access.SSOTryAgain {
		t.Errorf("a forged answer leads to %s", at)
	}
	from.Close()
	if at, _ := browser().get(server.URL + openid.CallbackPath + "?error=access_denied"); at.Query().Get("problem") != access.SSOTryAgain {
		t.Errorf("who says no ends up at %s", at)
	}
}

// TestSSOCreatesAgents checks that with CreatesAgents an unknown user becomes an agent, unless an admin has
// removed that agent.
func TestSSOCreatesAgents(t *testing.T) {
	server, _, browser := startSSOServer(t, func(s *openid.Settings) { s.CreatesAgents = true })
	ann := browser()
	if at := ann.signIn(server.URL, "test-user2"); at.Path != rest.ConsolePage {
		t.Fatalf("she ends up at %s", at)
	}
	const self = `"actor":"agent:test-user2@zitadel.ch"`
	if _, page := ann.get(server.URL + "/v1/self"); !strings.Contains(page, self) {
		t.Errorf("she is %s", page)
	}
	r, err := http.NewRequest(http.MethodDelete, server.URL+"/v1/agents/test-user2@zitadel.ch", nil)
	if err != nil {
		t.Fatal(err)
	}
	ann.finalPage(browser().Do(r)) //nolint:bodyclose // finalPage closes it
	if at := browser().signIn(server.URL, "test-user2"); at.Query().Get("problem") != access.SSOUnknownAgent {
		t.Errorf("who was removed ends up at %s", at)
	}
}

// TestSSOIssuerUnreachable checks that an unreachable issuer leads to a page that explains the problem.
func TestSSOIssuerUnreachable(t *testing.T) {
	server, from, browser := startSSOServer(t, nil)
	from.Close()
	at, page := browser().get(server.URL + access.SSOPath)
	if at.Path != rest.SignInPage || at.Query().Get("problem") != access.SSOUnreachable || !strings.Contains(page, "provider is not responding") || !strings.Contains(page, access.SSOPath) {
		t.Errorf("she ends up at %s: %s", at, page)
	}
}
