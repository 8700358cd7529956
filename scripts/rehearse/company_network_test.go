package rehearse

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
	"github.com/rondohq/rondo/scripts/squid"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	companyCluster = "https://rondo.example.com"
	companyIssuer  = "https://accounts.example.com"
)

// companyFiles creates a root CA and an issuing CA. The issuing CA signs the cluster's CA, and the certificate of
// the outside servers, as it would for TLS inspection.
const companyFiles = `
	issue() {
		name=$1; shift
		openssl req -x509 -newkey rsa:2048 -noenc -days 3650 -subj /CN=$name -keyout $name.key -out $name.crt "$@"
	}
	issue company -addext keyUsage=keyCertSign
	issue issuing -CA company.crt -CAkey company.key -addext keyUsage=keyCertSign
	issue cluster -CA issuing.crt -CAkey issuing.key -addext keyUsage=keyCertSign
	issue outside -CA issuing.crt -CAkey issuing.key -addext 'subjectAltName=DNS:*.example.com'
	tee -a cluster.crt outside.crt <issuing.crt
	echo '{"1":{"ID":"1","Username":"ana","Password":"pw","Email":"ana@example.com","EmailVerified":true}}' >users.json`

// A companyNetwork has machines without DNS or a route, and outside servers that only the proxy reaches.
type companyNetwork struct {
	*machine.Network
	dir        string // see companyFiles
	proxy      *url.URL
	deliveries chan string // the bodies that the outside receiver got
}

// TestCompanyNetwork follows the manual from empty machines to a lead that reaches a receiver beyond the proxy.
func TestCompanyNetwork(t *testing.T) {
	tier.Require(t, tier.All)
	deb := builtPackage(t, "*.deb")
	c := newCompanyNetwork(t)
	c.installCluster(t, deb)
	first := c.Machines[0]
	runOn(t, first, `
		sudo rondo agent create ana --name Ana --email ana@example.com
		sudo rondo agent available ana
		sudo rondo team create sales --members ana
		sudo rondo inbox create web --team sales --mode rotation --forms assign
		sudo rondo webhook create hooks --url https://hooks.example.com/rondo --include-answers
		sudo rondo webhook test hooks
		sudo `+sectionCommands(t, readPage(t, "forms.md"), "Web forms"))

	browser := c.newBrowser(t)
	login := regexp.MustCompile(`name="id" value="([^"]+)"`).FindStringSubmatch(visit(t, browser, companyCluster+"/v1/sign-in/openid", nil))
	if login == nil {
		t.Fatalf("the issuer showed no form:\n%s", runOn(t, first, "journalctl --unit rondo --lines 20"))
	}
	visit(t, browser, companyIssuer+"/login/username", url.Values{"id": {login[1]}, "username": {"ana"}, "password": {"pw"}})
	if self := visit(t, browser, companyCluster+"/v1/self", nil); !strings.Contains(self, "agent:ana") {
		t.Errorf("signed in as %s", self)
	}

	c.wantLeadDelivered(t, "kim@customer.example")
	runOn(t, first, "sudo rondo cluster transfer")
	c.wantLeadDelivered(t, "lee@customer.example")
}

func newCompanyNetwork(t *testing.T) *companyNetwork {
	t.Helper()
	c := &companyNetwork{Network: newMachineNetwork(t, 3), dir: t.TempDir(), deliveries: make(chan string, 1000)}
	cmd := exec.Command("sh", "-ec", companyFiles)
	cmd.Dir = c.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var listener net.Listener
	var errListen error
	errEnter := c.RunInside(func() {
		listener, errListen = net.Listen("tcp", "127.0.0.1:443")
		c.proxy = squid.Start(t, machine.SwitchAddress, "accounts.example.com:443", "hooks.example.com:443")
	})
	certificate, errLoad := tls.LoadX509KeyPair(filepath.Join(c.dir, "outside.crt"), filepath.Join(c.dir, "outside.key"))
	users, errUsers := storage.StoreFromFile(filepath.Join(c.dir, "users.json"))
	if err := errors.Join(errEnter, errListen, errLoad, errUsers); err != nil {
		t.Fatal(err)
	}
	storage.RegisterClients(storage.WebClient("rondo", "secret", companyCluster+"/v1/sign-in/openid/callback"))
	mux := http.NewServeMux()
	mux.Handle("accounts.example.com/", exampleop.SetupServer(companyIssuer, storage.NewStorage(users), slog.New(slog.DiscardHandler), false))
	mux.HandleFunc("hooks.example.com/", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		c.deliveries <- string(body)
	})
	outside := &httptest.Server{Listener: listener, Config: &http.Server{Handler: mux}, EnableHTTP2: true}
	outside.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: []string{"h2", "http/1.1"}}
	outside.StartTLS()
	t.Cleanup(outside.Close)
	return c
}

func (c *companyNetwork) installCluster(t *testing.T, deb string) {
	t.Helper()
	install, operate := readPage(t, "install.md"), readPage(t, "operate.md")
	hosts, errHosts := operate.Text("Allow outgoing requests (webhook_hosts)", "toml")
	signOn, errSignOn := readPage(t, "access.md").Text("Single sign-on (SSO)", "toml")
	if err := errors.Join(errHosts, errSignOn); err != nil {
		t.Fatal(err)
	}
	signOn = regexp.MustCompile(`(?m)^role.*`).ReplaceAllString(signOn, "") // this issuer has no groups
	// Without the exception for 10.0.0.0/8, Squid would reject any traffic between nodes that used it.
	ownProxy := strings.NewReplacer("http://USER:PASSWORD@proxy.example.com:3128", c.proxy.String(), ",10.0.0.0/8", "")
	for _, m := range c.Machines {
		copyTo(t, m, deb)
		copyTo(t, m, filepath.Join(c.dir, "company.crt"))
		runOn(t, m, sectionCommands(t, install, "Install the package"))
		runOn(t, m, ownProxy.Replace(sectionCommands(t, operate, "Outgoing proxy")))
		runOn(t, m, sectionCommands(t, operate, "Trust a company CA"))
		runOn(t, m, "sudo tee -a /etc/environment <<<HTTPS_PROXY="+c.proxy.String()) // the CLI sees the proxy too
		runOn(t, m, "echo secret | sudo install -m 600 -o rondo /dev/stdin /etc/rondo/oidc-secret")
		configure(t, m, hosts+runOn(t, m, "sudo cat /etc/rondo/rondo.toml")+signOn)
	}
	first := c.Machines[0]
	copyTo(t, first, filepath.Join(c.dir, "cluster.crt"))
	copyTo(t, first, filepath.Join(c.dir, "cluster.key"))
	runOn(t, first, "sudo chmod 600 cluster.key")
	create := strings.TrimSpace(sectionCommands(t, install, "Create the cluster")) + " --ca-cert cluster.crt --ca-key cluster.key"
	join := regexp.MustCompile(`sudo rondo join .*`).FindString(runOn(t, first, create))
	for _, m := range c.Machines[1:] {
		runOn(t, m, join)
	}
	runOn(t, first, sectionCommands(t, install, "Check the cluster"))
}

// newBrowser returns a client that trusts only the company's root CA. It reaches the cluster at a node that has joined.
func (c *companyNetwork) newBrowser(t *testing.T) *http.Client {
	t.Helper()
	root, errRoot := os.ReadFile(filepath.Join(c.dir, "company.crt"))
	jar, errJar := cookiejar.New(nil)
	if err := errors.Join(errRoot, errJar); err != nil {
		t.Fatal(err)
	}
	addresses := map[string]string{"rondo.example.com:443": c.Machines[1].Address + ":4600", "accounts.example.com:443": "127.0.0.1:443"}
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool()},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			return c.Dial(ctx, network, addresses[address])
		},
	}
	transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(root)
	return &http.Client{Transport: transport, Jar: jar, Timeout: time.Minute}
}

func (c *companyNetwork) wantLeadDelivered(t *testing.T, email string) {
	t.Helper()
	message := "Please write to " + email
	visit(t, c.newBrowser(t), companyCluster+"/v1/connectors/form/deliveries", url.Values{"email": {email}, "message": {message}})
	for deadline := time.After(time.Minute); ; {
		select {
		case body := <-c.deliveries:
			if strings.Contains(body, message) {
				return
			}
		case <-deadline:
			t.Fatalf("the lead of %s has not arrived:\n%s", email, runOn(t, c.Machines[0], "sudo rondo webhook show hooks"))
		}
	}
}

// visit gets a page, or posts form if it is not nil.
func visit(t *testing.T, browser *http.Client, address string, form url.Values) string {
	t.Helper()
	send := browser.Get
	if form != nil {
		send = func(address string) (*http.Response, error) { return browser.PostForm(address, form) }
	}
	response, err := send(address)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode >= http.StatusBadRequest {
		t.Fatalf("%s: %s, %v: %s", response.Request.URL, response.Status, err, body)
	}
	return string(body)
}
