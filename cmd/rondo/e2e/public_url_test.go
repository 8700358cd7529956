package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/scripts/tier"
)

// awaitOutput repeats a command until it prints want.
func (j joinMachine) awaitOutput(want string, args ...string) {
	j.t.Helper()
	eventually(j.t, "rondo "+strings.Join(args, " "), func() error {
		if stdout, stderr := j.runRondo(0, args...); !strings.Contains(stdout+stderr, want) {
			return fmt.Errorf("got %q, want %q in it", stdout+stderr, want)
		}
		return nil
	})
}

// writeSiteCertificate writes site.crt and site.key for rondo.test, from a new CA.
func (j joinMachine) writeSiteCertificate(issuedAt time.Time) *x509.CertPool {
	return j.writeCertificateFor("rondo.test", issuedAt)
}

func (j joinMachine) writeCertificateFor(name string, issuedAt time.Time) *x509.CertPool {
	j.t.Helper()
	ca, err := pki.NewCA(issuedAt)
	if err != nil {
		j.t.Fatal(err)
	}
	names := &x509.Certificate{DNSNames: []string{name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	leaf, err := ca.Sign(names, ca.Key.Public(), issuedAt, issuedAt.AddDate(0, 3, 0))
	if err != nil {
		j.t.Fatal(err)
	}
	key, err := pki.EncodeKey(ca.Key)
	if err != nil {
		j.t.Fatal(err)
	}
	j.writeFile("site.key", string(key))
	j.writeFile("site.crt", string(pki.EncodeCertificates(leaf)))
	roots := x509.NewCertPool()
	roots.AddCert(ca.Certificate)
	return roots
}

// fetchByPublicName requests a path from rondo.test, and returns the redirect's target, if any.
func (j joinMachine) fetchByPublicName(roots *x509.CertPool, path string) (location string) {
	j.t.Helper()
	transport := &http.Transport{TLSClientConfig: &tls.Config{ServerName: "rondo.test", RootCAs: roots}, DisableKeepAlives: true}
	target := &url.URL{Scheme: "https", Host: j.api, Path: path}
	response, err := transport.RoundTrip(&http.Request{URL: target, Header: http.Header{}})
	if err != nil {
		j.t.Fatal(err)
	}
	defer response.Body.Close()
	return response.Header.Get("Location")
}

func TestPublicCertificateNeverLocksOutTheCLI(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	j := newJoinMachines(t, 1)[0]
	ca := httptest.NewUnstartedServer(nil)
	ca.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		t.Error("the CA was contacted, although its terms were not accepted")
		return nil, nil
	}}
	ca.StartTLS()
	defer ca.Close()
	j.awaitOutput("private certificate", "init", "--url", "https://rondo.test", "--acme-directory", ca.URL)
	j.awaitOutput("same disk as the data", "cluster", "status")
	j.fetchByPublicName(j.credentials().CAPool, "/readyz")

	j.kill()
	roots := j.writeSiteCertificate(time.Now())
	j.runRondo(0, "init", "--url", "https://rondo.test", "--tls-cert", j.path("site.crt"))
	j.fetchByPublicName(roots, "/readyz")

	j.kill()
	j.writeSiteCertificate(time.Now().AddDate(-1, 0, 0))
	j.runRondo(0, "init")
	j.awaitOutput("the public certificate expired", "cluster", "status", "--check")

	j.kill()
	config, _ := os.ReadFile(j.path("rondo.toml"))
	before, api, _ := strings.Cut(string(config), "[http]")
	j.writeFile("rondo.toml", before+"[http]"+strings.ReplaceAll(api, "tls/node.", "site."))
	j.runRondo(0, "init")
	j.awaitOutput("http.tls_cert expired", "cluster", "status")
}

func TestPublicURLIsTheDefault(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	j := newJoinMachines(t, 1)[0]
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]string{"issuer": "http://" + r.Host, "authorization_endpoint": "http://" + r.Host})
	}))
	defer issuer.Close()
	j.writeFile("rondo.toml", fmt.Sprintf("[oidc]\nissuer = %q\nclient_id = 'rondo'\nenforce = 'off'\n", issuer.URL))
	j.runRondo(0, "init", "--url", "https://rondo.test")
	j.writeFile("people.csv", "name,email,team\nAda Lind,ada@example.com,Key Accounts\nBo Chen,bo@example.com,\n")
	j.awaitOutput("password reset by email is on", "access", "status")
	j.awaitOutput("creates team key-accounts", "import", "agents", j.path("people.csv"), "--invite", "--dry-run")
	j.awaitOutput("bo: https://rondo.test/set-password#", "import", "agents", j.path("people.csv"), "--invite", "--team", "sales")
	j.awaitOutput("https://rondo.test/v1/connectors/form/", "connector", "create", "form", "--team", "sales")
	j.runRondo(2, "connector", "create", "form", "--id", "other", "--inbox", "form", "--team", "key-accounts")

	j.runRondo(0, "cluster", "url", "https://New.test:443/")
	j.awaitOutput("https://new.test/set-password#", "agent", "invite", "ada")
	j.awaitOutput("https://new.test/v1/connectors/form/", "connector", "show", "form", "-o", "json")
	want := "redirect_uri=" + url.QueryEscape("https://new.test/v1/sign-in/openid/callback")
	if got := j.fetchByPublicName(j.credentials().CAPool, "/v1/sign-in/openid"); !strings.Contains(got, want) {
		t.Errorf("single sign-on redirects to %q, want %q in it", got, want)
	}
}

func TestRestoreOfPublicURLAndBackups(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	machines := newJoinMachines(t, 3)
	old, replacement, staging := machines[0], machines[1], machines[2]
	old.runRondo(0, "init", "--url", "https://rondo.test")
	old.awaitOutput("last verified backup", "cluster", "status")
	old.awaitOutput("same disk as the data", "backup", "create")
	old.kill()
	staging.writeFile("rondo.toml", "admin_hosts = 'off'\nwebhook_hosts = []\n")
	for _, j := range []joinMachine{replacement, staging} {
		j.runRondo(0, "init", "--no-start")
		j.awaitOutput("was backed up to "+old.path("backups"), "restore", old.path("backups"), "--replace")
		j.runRondo(0, "init")
		j.awaitOutput("no public URL", "cluster", "url")
		j.runRondo(0, "resume", "--yes")
	}
	staging.awaitOutput("no public URL", "cluster", "url")
	replacement.awaitOutput("https://rondo.test", "cluster", "url")
	replacement.awaitOutput(replacement.path("backups"), "backup", "create")
}
