package wire

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"math/big"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// A testCA signs the certificates of a test.
type testCA struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

func newTestCA(t *testing.T) testCA {
	t.Helper()
	template := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	own := testCA{certificate: template}
	signed := own.sign(t, template)
	key, _ := signed.PrivateKey.(*ecdsa.PrivateKey)
	return testCA{signed.Leaf, key}
}

func (a testCA) sign(t *testing.T, template *x509.Certificate) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if a.key == nil {
		a.key = key
	}
	template.SerialNumber, template.NotAfter = big.NewInt(1), time.Now().Add(time.Hour)
	raw, err := x509.CreateCertificate(rand.Reader, template, a.certificate, key.Public(), a.key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(raw)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: key, Leaf: leaf}
}

// nodeTLS returns the TLS configuration of a node with the given IDs that trusts the given CAs.
func (a testCA) nodeTLS(t *testing.T, trusted []testCA, ids ...string) *TLS {
	t.Helper()
	return a.tlsFromTemplate(t, trusted, &x509.Certificate{DNSNames: ids, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
}

func (a testCA) tlsFromTemplate(t *testing.T, trusted []testCA, template *x509.Certificate) *TLS {
	t.Helper()
	shown, roots := a.sign(t, template), x509.NewCertPool()
	for _, b := range trusted {
		roots.AddCert(b.certificate)
	}
	return &TLS{Credentials: func() (*tls.Certificate, *x509.CertPool) { return shown, roots }}
}

// testTLS returns one certificate for all nodes of a test.
func testTLS(t *testing.T) *TLS {
	t.Helper()
	ca := newTestCA(t)
	return ca.nodeTLS(t, []testCA{ca}, "a", "b", "client", "server", "caller")
}

func requireTLS(o *TLS) *TLS {
	o.Required = true
	return o
}

// TestMixedPlaintextAndTLS checks which nodes can connect while a cluster moves from plaintext to TLS, and
// the errors of those that cannot.
func TestMixedPlaintextAndTLS(t *testing.T) {
	ca := newTestCA(t)
	all := []testCA{ca}
	for _, c := range []struct {
		name           string
		caller, callee *TLS
		want           string // expected in the caller's error; "" for success
	}{
		{"optional calls plain", ca.nodeTLS(t, all, "client"), nil, ""},
		{"plain calls optional", nil, ca.nodeTLS(t, all, "server"), ""},
		{"optional calls optional", ca.nodeTLS(t, all, "client"), ca.nodeTLS(t, all, "server"), ""},
		{"required calls optional", requireTLS(ca.nodeTLS(t, all, "client")), ca.nodeTLS(t, all, "server"), ""},
		{"optional calls required", ca.nodeTLS(t, all, "client"), requireTLS(ca.nodeTLS(t, all, "server")), ""},
		{"required calls plain", requireTLS(ca.nodeTLS(t, all, "client")), nil, `set cluster.tls = "optional" on all nodes first`},
		{"plain calls required", nil, requireTLS(ca.nodeTLS(t, all, "server")), "this node requires TLS"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newTestListener(t, Options{TLS: c.callee})
			l.Handle(echo)
			wantResponse(t, c.caller, l, c.want)
		})
	}
}

func wantResponse(t *testing.T, caller *TLS, l *Listener, want string) {
	t.Helper()
	_, err := newTestPool(t, Options{TLS: caller}).Call(testContext(t), l.Addr().String(), Frame{Kind: Propose})
	if want == "" {
		if err != nil {
			t.Error(err)
		}
		return
	}
	wantOutcome(t, err, ErrNotSent)
	if !strings.Contains(err.Error(), want) {
		t.Errorf("error %v\nwant: %s", err, want)
	}
}

// TestUntrustedCertificatesAreRejected checks that the cluster port accepts only a certificate that names the
// node and is signed by a trusted CA. Optional TLS does not bypass this.
func TestUntrustedCertificatesAreRejected(t *testing.T) {
	ours, theirs := newTestCA(t), newTestCA(t)
	both := []testCA{ours, theirs}
	const notAccepted = "rejected this node's certificate"
	for _, c := range []struct {
		name           string
		caller, callee *TLS
		want           string
	}{
		{"the caller is another", ours.nodeTLS(t, both, "n9"), ours.nodeTLS(t, both, "server"), `claims to be "client", which its certificate does not name`},
		{"the callee is another", ours.nodeTLS(t, both, "client"), ours.nodeTLS(t, both, "n9"), `claims to be "server", which its certificate does not name`},
		{"a foreign caller", theirs.nodeTLS(t, both, "client"), ours.nodeTLS(t, both[:1], "server"), notAccepted},
		{"a foreign callee", ours.nodeTLS(t, both[:1], "client"), theirs.nodeTLS(t, both, "server"), "signed by unknown authority"},
		{"a program", ours.tlsFromTemplate(t, both, &x509.Certificate{DNSNames: []string{"client"}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}),
			ours.nodeTLS(t, both, "server"), notAccepted},
		{"two authorities", theirs.nodeTLS(t, both, "client"), ours.nodeTLS(t, both, "server"), ""},
		{"by its common name", ours.tlsFromTemplate(t, both, &x509.Certificate{Subject: pkix.Name{CommonName: "client"}}), ours.nodeTLS(t, both, "server"), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newTestListener(t, Options{TLS: c.callee})
			l.Handle(echo)
			wantResponse(t, c.caller, l, c.want)
		})
	}
}

// TestImpostorCannotSetClusterID checks that a peer with a false node ID cannot reach Raft or make a new node
// adopt its cluster ID.
func TestImpostorCannotSetClusterID(t *testing.T) {
	ca := newTestCA(t)
	all := []testCA{ca}
	adopt := func(string) error {
		t.Error("the cluster of a stranger was adopted")
		return errors.New("no")
	}
	for name, theirs := range map[string]*TLS{"plain": nil, "another certificate": ca.nodeTLS(t, all, "c")} {
		t.Run(name, func(t *testing.T) {
			l := newTestListener(t, Options{NodeID: "b", TLS: requireTLS(ca.nodeTLS(t, all, "b")), Adopt: adopt})
			from := newTestTransport(t, newTestListener(t, Options{NodeID: "a", TLS: theirs, ClusterID: fixedClusterID("blue")}))
			if err := requestVote(from, newTestTransport(t, l)); !errors.Is(err, ErrRejected) {
				t.Errorf("want ErrRejected, got %v", err)
			}
		})
	}
}

// TestCARotation checks that certificates can be replaced while nodes run, and take effect with the next
// connection.
func TestCARotation(t *testing.T) {
	first, next := newTestCA(t), newTestCA(t)
	both := []testCA{first, next}
	older, newer := first.nodeTLS(t, both, "server"), next.nodeTLS(t, both[1:], "server")
	var now atomic.Pointer[TLS]
	now.Store(older)
	l := newTestListener(t, Options{TLS: &TLS{Required: true, Credentials: func() (*tls.Certificate, *x509.CertPool) { return now.Load().Credentials() }}})
	l.Handle(echo)
	wantResponse(t, first.nodeTLS(t, both, "client"), l, "")
	now.Store(newer)
	wantResponse(t, next.nodeTLS(t, both[1:], "client"), l, "")
	wantResponse(t, first.nodeTLS(t, both, "client"), l, "rejected this node's certificate")
}

func TestWrongCertificateWording(t *testing.T) {
	ca := newTestCA(t)
	trusted := []testCA{ca}
	l := newTestListener(t, Options{TLS: ca.nodeTLS(t, trusted, "n9")})
	wantResponse(t, ca.nodeTLS(t, trusted, "client"), l, "the certificate does not match the node id")
}
