package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert/acmetest"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/ports"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

const publicName = "rondo.test"

// An acmeMachine is a machine whose public certificate comes from Pebble.
type acmeMachine struct {
	joinMachine
	ca *acmetest.CA
}

// newACMEMachines returns machines of which the CA reaches the first.
func newACMEMachines(t *testing.T, count int, lifetime time.Duration) (ca *acmetest.CA, all []acmeMachine) {
	machines := newJoinMachines(t, count)
	ca = acmetest.Start(t, lifetime, ports.ReserveAddress)
	ca.TLSTarget.Store(&machines[0].api)
	for _, j := range machines {
		all = append(all, acmeMachine{j, ca})
	}
	return ca, all
}

func (m acmeMachine) initArguments() []string {
	return []string{
		"init", "--url", "https://" + publicName, "--no-start",
		"--accept-terms", "--acme-directory", m.ca.Directory, "--acme-ca", m.ca.DirectoryCA,
	}
}

func (m acmeMachine) acmeSettings() map[string]any {
	return map[string]any{"acme_accept_terms": true, "acme_directory": m.ca.Directory, "acme_ca": m.ca.DirectoryCA}
}

// restartWith starts a binary with the given section [public].
func (m acmeMachine) restartWith(binary string, public map[string]any) {
	m.t.Helper()
	m.kill()
	var config map[string]any
	if err := toml.Unmarshal([]byte(readFile(m.t, m.path("rondo.toml"))), &config); err != nil {
		m.t.Fatal(err)
	}
	config["public"] = public
	text, err := toml.Marshal(config)
	if err != nil {
		m.t.Fatal(err)
	}
	m.writeFile("rondo.toml", string(text))
	startProcess(m.t, m.id, nil, binary, "server", "--config", m.path("rondo.toml"))
}

func (m acmeMachine) restart() { m.restartWith(rondoBinary, m.acmeSettings()) }

// awaitCertificate waits until the machine serves a trusted certificate for name, other than former.
func (m acmeMachine) awaitCertificate(name string, former *x509.Certificate) (leaf *x509.Certificate) {
	m.t.Helper()
	eventually(m.t, m.id+" serves "+name, func() (err error) {
		leaf, err = m.ca.FetchCertificate(m.api, name)
		if err == nil && leaf.Equal(former) {
			return errors.New("it serves the former certificate")
		}
		return err
	})
	return leaf
}

func (m acmeMachine) wantOrders(want int64) {
	m.t.Helper()
	if got := m.ca.Orders.Load(); got != want {
		m.t.Fatalf("got %d orders, want %d", got, want)
	}
}

func (m acmeMachine) awaitNoProblem(code string) {
	m.t.Helper()
	eventually(m.t, code+" ends", func() error {
		if out, _ := m.runRondo(0, "report", "problems", "-o", "json"); strings.Contains(out, code) {
			return errors.New(out)
		}
		return nil
	})
}

// postForm sends a form to target under the given name, and returns the response's status and Location.
func (m acmeMachine) postForm(target, name string) (status int, location string) {
	m.t.Helper()
	request, err := http.NewRequest(http.MethodPost, target, strings.NewReader(`{"email":"visitor@customer.test"}`))
	if err != nil {
		m.t.Fatal(err)
	}
	request.Host = name
	request.Header.Set("Content-Type", "application/json")
	transport := &http.Transport{TLSClientConfig: &tls.Config{ServerName: name, RootCAs: m.ca.Roots}, DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	if err != nil {
		m.t.Fatal(err)
	}
	defer response.Body.Close()
	location = response.Header.Get("Location")
	if location != "" && response.Header.Get("Access-Control-Allow-Origin") != "*" {
		m.t.Errorf("a form's script cannot follow the redirect from %s, which has no CORS header", target)
	}
	return response.StatusCode, location
}

// wantKeyOnlyInItsDirectory searches the log, a snapshot and a debug bundle for the public certificate's private key.
func (m acmeMachine) wantKeyOnlyInItsDirectory() {
	wantNoKeysInData(m.joinMachine) // also saves the snapshot and the bundle
	key := strings.Split(readFile(m.t, acmecert.CertificatePath(m.path("data"), m.ca.Directory)), "\n")[1]
	err := filepath.WalkDir(m.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == "reserve" || filepath.Dir(path) == m.path("data/acme") {
			return err
		}
		text, _ := os.ReadFile(path) // the running node may have deleted it
		if strings.Contains(string(text), key) {
			m.t.Errorf("%s contains the private key", path)
		}
		return nil
	})
	if err != nil {
		m.t.Error(err)
	}
}

func TestNodesShareThePublicCertificate(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	ca, machines := newACMEMachines(t, 3, 90*24*time.Hour)
	first, second, third := machines[0], machines[1], machines[2]
	first.runRondo(0, first.initArguments()...)
	first.restart()
	original := first.awaitCertificate(publicName, nil)
	token := first.runForJoinToken("join-token", "create", "--uses", "2").Token
	for _, m := range machines[1:] {
		m.runRondo(0, "join", first.api, "--token", token, "--no-start")
		m.restartWith(rondoBinary, map[string]any{})
	}
	first.awaitVoters(3)
	first.awaitOutput("Only n1 can serve the public URL", "cluster", "status")
	second.awaitOutput("url_on_one_node", "report", "problems", "-o", "json")
	ca.TLSTarget.Store(&third.api) // it answers the CA even without ACME settings
	first.runRondo(0, "cluster", "url", "https://leads.test")
	first.awaitCertificate("leads.test", nil)
	first.runRondo(0, "cluster", "url", "https://"+publicName)
	for _, m := range machines[1:] {
		m.restart()
		m.awaitCertificate(publicName, nil)
	}
	first.awaitNoProblem("url_on_one_node")
	first.wantOrders(2)
	second.wantKeyOnlyInItsDirectory()

	first.kill()
	third.kill()
	ca.Revoke(original)
	ca.TLSTarget.Store(&second.api)
	third.restart() // so it learns of the revocation and orders, while the CA reaches another node
	second.awaitCertificate(publicName, original)
	first.wantOrders(3)
	if got := ca.Accounts.Load(); got != 1 {
		t.Errorf("got %d accounts, want 1", got)
	}

	second.awaitOutput("https://", "cluster", "url")
	third.kill()
	second.restart()
	second.awaitCertificate(publicName, original) // without a quorum
}

func TestChangesKeepTheWorkingCertificate(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	ca, machines := newACMEMachines(t, 1, 90*24*time.Hour)
	m := machines[0]
	ca.PollSeconds.Store(1)
	m.runRondo(0, m.initArguments()...)

	ownRoots, plain, settings := m.writeSiteCertificate(time.Now()), ports.ReserveAddress(), m.acmeSettings()
	settings["tls_cert"] = m.path("site.crt")
	settings["tls_key"] = m.path("site.key")
	settings["redirect_listen"] = plain
	ca.TLSTarget.Store(nil)
	m.restartWith(rondoBinary, settings)
	m.awaitOutput("the CA has issued no new certificate", "cluster", "status", "--check", "--wait", "1m")
	m.fetchByPublicName(ownRoots, "/readyz")
	ca.TLSTarget.Store(&m.api)
	m.restartWith(rondoBinary, settings)
	original := m.awaitCertificate(publicName, nil)

	m.runRondo(0, "team", "create", "sales", "--members", "ada", "--create-agents")
	m.runRondo(0, "connector", "create", "form", "--team", "sales")
	m.awaitOutput("does not reach the cluster", "cluster", "url", "https://leads.test")
	m.awaitCertificate("leads.test", nil)
	for name, want := range map[string]string{
		"leads.test": "308 https://leads.test/a?b", publicName: "308 https://rondo.test/a?b", "other.test": "307 https://leads.test/a?b",
	} {
		if status, location := m.postForm("http://"+plain+"/a?b", name); fmt.Sprint(status, " ", location) != want {
			t.Errorf("http://%s: got %d %s, want %s", name, status, location, want)
		}
	}

	ca.RetryAfterSeconds.Store(3600)
	ca.Revoke(original)
	eventually(t, "the renewal of the previous name fails", func() error {
		if !strings.Contains(readFile(t, m.path("data/acme/storage.json")), "too many certificates") {
			return errors.New("it has not")
		}
		return nil
	})
	m.awaitNoProblem("certificate_not_renewing")
	if status, _ := m.postForm("https://"+m.api+"/v1/connectors/form/deliveries", publicName); status/100 != 2 {
		t.Errorf("a form under the previous name: got the status %d, want 2xx", status)
	}
	m.awaitOutput("the previous name rondo.test still gets forms", "cluster", "status")
	m.awaitOutput("had its last form", "cluster", "url")
	m.runRondo(0, "cluster", "url", "--retire", publicName)
	m.awaitNoProblem("certificate_not_renewing")
	eventually(t, "the retired name loses its certificate", func() error {
		if _, err := ca.FetchCertificate(m.api, publicName); err == nil {
			return errors.New("it is served")
		}
		return nil
	})
	if _, stderr := m.runRondo(0, "cluster", "url", "https://"+m.api); strings.Contains(stderr, "Warning") {
		t.Errorf("a URL that works: got %q, want no warning", stderr)
	}
}

func TestPreviousNameOutlivesTheOperatorsFiles(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	j := newJoinMachines(t, 1)[0]
	roots := j.writeSiteCertificate(time.Now())
	j.runRondo(0, "init", "--url", "https://"+publicName, "--tls-cert", j.path("site.crt"))
	awaitCopy := func(want error) {
		eventually(t, "the copy of the certificate", func() error {
			if _, err := os.Stat(j.path("data/public-certificates/rondo.test.pem")); !errors.Is(err, want) {
				return errors.Join(errors.New("it is unchanged"), err)
			}
			return nil
		})
	}
	awaitCopy(nil)
	j.kill()
	j.writeCertificateFor("leads.test", time.Now())
	j.runRondo(0, "init", "--url", "https://leads.test", "--tls-cert", j.path("site.crt"))
	j.fetchByPublicName(roots, "/readyz")
	j.runRondo(0, "cluster", "url", "--retire", "https://"+publicName)
	awaitCopy(fs.ErrNotExist)
}

func TestRestoreOfThePublicCertificate(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	ca, machines := newACMEMachines(t, 4, 90*24*time.Hour)
	old, staging, withKey, withoutKey := machines[0], machines[1], machines[2], machines[3]
	old.runRondo(0, old.initArguments()...)
	old.restart()
	old.runRondo(0, "cluster", "status", "--check", "--wait", "1m")
	old.runRondo(0, "cluster", "url", "https://previous.test")
	old.awaitCertificate("previous.test", nil)
	old.runRondo(0, "cluster", "url", "https://"+publicName)
	original := old.awaitCertificate(publicName, nil)
	old.awaitOutput("last verified backup", "cluster", "status")
	old.runRondo(0, "backup", "create")
	old.kill()
	restore := func(m acmeMachine, initArguments ...string) {
		m.runRondo(0, initArguments...)
		m.runRondo(0, "restore", old.path("backups"), "--replace")
		m.restart()
		m.runRondo(0, "agent", "create", "cy", "--name", "Cy", "--wait")
	}

	staging.writeFile("rondo.toml", "admin_hosts = 'off'\nwebhook_hosts = []\n")
	ca.TLSTarget.Store(&staging.api)
	restore(staging, "init", "--no-start")
	staging.runRondo(0, "connector", "key", "--from", old.path("data/secrets.key"))
	staging.runRondo(0, "resume", "--yes")
	staging.runRondo(0, "cluster", "url", "https://staging.test")
	staging.awaitCertificate("staging.test", nil)
	for _, name := range []string{publicName, "previous.test"} {
		if _, err := ca.FetchCertificate(staging.api, name); err == nil {
			t.Errorf("the staging copy serves %s", name)
		}
	}
	staging.wantOrders(3)
	staging.kill()

	restore(withKey, withKey.initArguments()...)
	withKey.awaitOutput("the CA has issued no new certificate", "cluster", "status") // the DNS record has not moved yet
	withKey.runRondo(0, "connector", "key", "--from", old.path("data/secrets.key"))
	if !withKey.awaitCertificate(publicName, nil).Equal(original) {
		t.Error("with the key, the restored node does not serve the backup's certificate")
	}
	withKey.kill()

	ca.TLSTarget.Store(&withoutKey.api)
	restore(withoutKey, withoutKey.initArguments()...)
	withoutKey.awaitCertificate(publicName, original)
	withoutKey.awaitCertificate("previous.test", nil)
}

func TestPublicCertificateAcrossUpgradeAndRollback(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	older := releasedBinary(t, released.Newest())
	ca, machines := newACMEMachines(t, 1, 40*time.Second)
	m := machines[0]
	place := []string{"--config", m.path("rondo.toml"), "--address", "127.0.0.1", "--port", fmt.Sprint(m.port), "--node-id", m.id}
	if p := startProcess(t, "rondo init", nil, older, append(m.initArguments(), place...)...); p.wait(t, timeout) != 0 {
		t.Fatal(p.stderr)
	}
	m.restartWith(older, m.acmeSettings())
	current := m.awaitCertificate(publicName, nil)
	for step, binary := range []string{rondoBinary, older, rondoBinary} {
		m.runRondo(0, "cluster", "status", "--check", "--wait", "1m")
		m.restartWith(binary, m.acmeSettings())
		if !m.awaitCertificate(publicName, nil).Equal(current) {
			t.Fatalf("step %d has not kept the certificate", step)
		}
		if step == 2 {
			m.runRondo(0, "cluster", "status", "--check", "--wait", "1m")
			m.runRondo(0, "cluster", "finish-upgrade")
		}
		current = m.awaitCertificate(publicName, current)
	}
	m.wantOrders(4)
	if got := ca.Accounts.Load(); got != 1 {
		t.Errorf("got %d accounts, want 1", got)
	}
}

// exercisePreviousNames leaves no URL, so that the links in later exercises stay as they are.
func exercisePreviousNames(t *testing.T, servers []*testServer, status int) {
	t.Helper()
	n, want := servers[0], upgradeUnfinishedProblem
	if status == http.StatusOK {
		want = `{"url":null}`
		n.requestWithRetry(t, http.MethodPut, "/v1/cluster/url", `{"url":"https://previous.test"}`)
		n.requestWithRetry(t, http.MethodPut, "/v1/cluster/url", `{}`)
		proposeAsNode(t, servers, fsm.NotePreviousNameUse{Name: "previous.test"}, fsm.PutACMEStorage{Node: "n1"})
	}
	n.requestWithRetry(t, http.MethodDelete, "/v1/cluster/url/previous-names/previous.test", "").want(t, status, want)
}
