package httpapi

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A stubAuthority returns the requested name instead of a certificate.
type stubAuthority struct {
	now    time.Time
	behind bool
}

func (a *stubAuthority) Clock() (time.Time, bool) { return a.now, a.behind }

func (*stubAuthority) Pin() (string, error) { return "pin", nil }

func (*stubAuthority) Admit(r *x509.CertificateRequest) (JoinCredentials, error) {
	return JoinCredentials{
		Certificate: r.Subject.CommonName, CAKey: "the CA's key", Hosts: []string{},
		Gossip: JoinGossip{Join: []string{}, AcceptKeys: []string{}}, Settings: SharedSettings{WebhookHosts: []string{}},
	}, nil
}

// A joinCounter counts the proposals that would spend a join token.
type joinCounter struct {
	*fakeCluster
	uses int
}

func (c *joinCounter) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if it.Kind.Name() == "join_token.use" {
		c.uses++
	}
	return c.fakeCluster.Propose(ctx, it)
}

func signingRequest(t *testing.T, id string, hosts ...string) string {
	t.Helper()
	_, key, _ := ed25519.GenerateKey(nil)
	raw, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: id}, DNSNames: hosts}, key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: raw}))
}

func TestJoin(t *testing.T) {
	const tokens = "/v1/cluster/join-tokens"
	if r := newSecuredAPI(t).request("admin", "POST", tokens, `{"id":"a"}`); problemCode(r) != "no_authority" {
		t.Errorf("a join token on a node without a CA: %d %s", r.status, r.body)
	}
	var proposed joinCounter
	var authority stubAuthority
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		proposed.fakeCluster = m
		h, err := New(Options{Cluster: &proposed, Trust: Trust{Authority: &authority}})
		if err != nil {
			t.Fatal(err)
		}
		return h
	})
	var made struct{ Token string }
	if err := json.Unmarshal([]byte(g.mustRequest(t, "admin", "POST", tokens, `{"id":"a","uses":2}`).body), &made); err != nil {
		t.Fatal(err)
	}
	text, pin, _ := strings.Cut(made.Token, ".")
	if pin != "pin" {
		t.Fatalf("the token %q does not end in the pin", made.Token)
	}
	n2 := signingRequest(t, "n2")
	block, _ := pem.Decode([]byte(n2))
	block.Bytes[len(block.Bytes)-1]++
	join := func(site, secret, csr string, status int) {
		t.Helper()
		r := g.request("", "POST", site+"/v1/cluster/join", fmt.Sprintf(`{"secret":%q,"csr":%q}`, secret, csr))
		if r.status != status || strings.Contains(r.body, "the CA's key") != (status == 200) {
			t.Errorf("got %d %s, want %d", r.status, r.body, status)
		}
	}
	join("", text, n2, 403)
	join(overHTTPS, made.Token, n2, 400)
	join(overHTTPS, text, "n2", 400)
	join(overHTTPS, text, string(pem.EncodeToMemory(block)), 400)
	join(overHTTPS, text, signingRequest(t, "n 2"), 400)
	join(overHTTPS, text, signingRequest(t, "n2", "*.example.com"), 400)
	if join(overHTTPS, secret.New(), n2, 401); proposed.uses > 0 {
		t.Error("a caller without a join token has written to the log")
	}
	join(overHTTPS, g.secrets["admin"], n2, 401)

	// The clocks reach the token's expiry, and cluster time does not.
	authority = stubAuthority{time.UnixMilli(g.View(0).JoinTokens[0].ExpiresMs), true}
	if join(overHTTPS, text, n2, 401); proposed.uses > 0 {
		t.Error("an expired join token was spent")
	}
	if r := g.request("admin", "POST", tokens, `{"id":"b"}`); r.status != 409 || problemCode(r) != "time_behind" {
		t.Errorf("a join token while cluster time is behind: %d %s", r.status, r.body)
	}
	authority = stubAuthority{now: authority.now.Add(-time.Millisecond)}
	join(overHTTPS, text, n2, 200)
	join(overHTTPS, text, n2, 200)
	join(overHTTPS, text, signingRequest(t, "n2"), 409)
	if r := g.request("", "GET", "/v1/agents", "", rest.SecretHeader, "Bearer "+text); r.status != 401 {
		t.Errorf("a join token works as an API token: %d", r.status)
	}
	if list := g.mustRequest(t, "auditor", "GET", tokens, "").body; !strings.Contains(list, `"used_by":["n2"]`) || strings.Contains(list, text) {
		t.Errorf("the list is %s", list)
	}
	g.mustRequest(t, "admin", "DELETE", tokens+"/a", "")
	join(overHTTPS, text, signingRequest(t, "n3"), 401)
}
