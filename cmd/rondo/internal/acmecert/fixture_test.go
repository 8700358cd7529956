package acmecert

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert/acmetest"
	"github.com/rondohq/rondo/scripts/ports"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	testHost     = "rondo.test"
	testLifetime = 90 * 24 * time.Hour
)

// A testCluster is a CA and a shared storage.
type testCluster struct {
	t     *testing.T
	ca    *acmetest.CA
	names []Name

	mu        sync.Mutex
	stored    Update
	version   int
	holder    *testNode
	failsWhen func(Update) bool
}

type testNode struct {
	*testCluster
	options                 Options
	manager                 atomic.Pointer[Manager]
	tlsAddress, httpAddress string

	read        string
	readVersion int
}

// newTestCluster returns two nodes. The CA reaches only the second, on its TLS port.
func newTestCluster(t *testing.T) (c *testCluster, first, second *testNode) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c = &testCluster{t: t, ca: acmetest.Start(t, testLifetime, ports.ReserveAddress), names: []Name{{Host: testHost}}}
	first, second = c.addNode(), c.addNode()
	c.ca.TLSTarget.Store(&second.tlsAddress)
	return c, first, second
}

func (c *testCluster) addNode() *testNode {
	n := &testNode{testCluster: c}
	plain := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		AnswerHTTPChallenge(w, r, c.readChallenge())
	}))
	secure := httptest.NewUnstartedServer(nil)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.TLS = &tls.Config{NextProtos: []string{"acme-tls/1"}, GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		return AnswerTLSChallenge(hello, cmp.Or(n.manager.Load().Challenge(), c.readChallenge())), nil
	}}
	secure.StartTLS()
	c.t.Cleanup(plain.Close)
	c.t.Cleanup(secure.Close)
	n.tlsAddress = secure.Listener.Addr().String()
	n.httpAddress = plain.Listener.Addr().String()
	n.options = Options{
		AcceptTerms: true, Directory: c.ca.Directory, Roots: c.ca.DirectoryRoots, DataDir: c.t.TempDir(),
		Listen: secure.Listener.Addr().(*net.TCPAddr), HTTPPort: plain.Listener.Addr().(*net.TCPAddr).Port,
	}
	n.restart()
	return n
}

func (c *testCluster) readChallenge() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stored.Challenge
}

// endBackOff stands for the time that passes until the next attempt.
func (c *testCluster) endBackOff() {
	stored := decodeContents(c.stored.Contents)
	for key, site := range stored.Sites {
		site.Attempts.NextMs = time.Now().UnixMilli()
		stored.Sites[key] = site
	}
	c.stored.Contents = encodeJSON(stored)
}

func (c *testCluster) wantOrders(want int64) {
	c.t.Helper()
	if got := c.ca.Orders.Load(); got != want {
		c.t.Fatalf("got %d orders, want %d", got, want)
	}
}

func (n *testNode) restart() {
	<-time.After(5 * time.Millisecond) // attempts are ordered by the millisecond
	n.manager.Store(New(n.options))
}

func (n *testNode) Contents() string { return n.read }

func (n *testNode) Write(_ context.Context, update Update) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.failsWhen != nil && n.failsWhen(update) {
		return errors.New("no quorum")
	}
	if n.readVersion != n.version || n.stored.Lock && n.holder != n {
		return ErrLocked
	}
	update.Contents = cmp.Or(update.Contents, n.stored.Contents)
	n.stored = update
	n.holder = n
	n.version++
	n.readVersion++
	return nil
}

func (n *testNode) tryToMaintain() error {
	n.mu.Lock()
	n.read = n.stored.Contents
	n.readVersion = n.version
	n.mu.Unlock()
	return n.manager.Load().Maintain(n.t.Context(), n.names, n)
}

func (n *testNode) maintain() {
	n.t.Helper()
	if err := n.tryToMaintain(); err != nil {
		n.t.Error(err)
	}
}

func (n *testNode) wantCertificate(host string) *x509.Certificate {
	n.t.Helper()
	certificate := n.manager.Load().Certificate(host)
	if certificate == nil {
		reason, _ := n.manager.Load().LastFailure(host)
		n.t.Fatalf("no certificate for %s; the last failure is %q", host, reason)
	}
	return certificate.Leaf
}
