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

// An authority signs the certificates of a test.
type authority struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

func newAuthority(t *testing.T) authority {
	t.Helper()
	template := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	own := authority{certificate: template}
	signed := own.sign(t, template)
	key, _ := signed.PrivateKey.(*ecdsa.PrivateKey)
	return authority{signed.Leaf, key}
}

func (a authority) sign(t *testing.T, template *x509.Certificate) *tls.Certificate {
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

// node is the TLS of a node with these ids, which believes all of these authorities.
func (a authority) node(t *testing.T, believed []authority, ids ...string) *TLS {
	t.Helper()
	return a.of(t, believed, &x509.Certificate{DNSNames: ids, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
}

func (a authority) of(t *testing.T, believed []authority, template *x509.Certificate) *TLS {
	t.Helper()
	shown, roots := a.sign(t, template), x509.NewCertPool()
	for _, b := range believed {
		roots.AddCert(b.certificate)
	}
	return &TLS{Credentials: func() (*tls.Certificate, *x509.CertPool) { return shown, roots }}
}

// testTLS is one certificate for all nodes of a test.
func testTLS(t *testing.T) *TLS {
	t.Helper()
	ca := newAuthority(t)
	return ca.node(t, []authority{ca}, "a", "b", "client", "server", "caller")
}

func required(o *TLS) *TLS {
	o.Required = true
	return o
}

// TestPlainMeetsTLS: which of two nodes reach each other while a cluster goes from plain
// to encrypted, and what those say that do not.
func TestPlainMeetsTLS(t *testing.T) {
	ca := newAuthority(t)
	all := []authority{ca}
	for _, c := range []struct {
		name           string
		caller, callee *TLS
		want           string // in the error of the caller; "": it is answered
	}{
		{"optional calls plain", ca.node(t, all, "client"), nil, ""},
		{"plain calls optional", nil, ca.node(t, all, "server"), ""},
		{"optional calls optional", ca.node(t, all, "client"), ca.node(t, all, "server"), ""},
		{"required calls optional", required(ca.node(t, all, "client")), ca.node(t, all, "server"), ""},
		{"optional calls required", ca.node(t, all, "client"), required(ca.node(t, all, "server")), ""},
		{"required calls plain", required(ca.node(t, all, "client")), nil, `set cluster.tls = "optional" on all nodes first`},
		{"plain calls required", nil, required(ca.node(t, all, "server")), "this node requires TLS"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listen(t, Options{TLS: c.callee})
			l.Handle(echo)
			wantAnswer(t, c.caller, l, c.want)
		})
	}
}

func wantAnswer(t *testing.T, caller *TLS, l *Listener, want string) {
	t.Helper()
	_, err := pool(t, Options{TLS: caller}).Call(within(t), l.Addr().String(), Frame{Kind: Propose})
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

// TestStrangersAreRefused: a certificate opens the cluster port to the node that it names
// and that a known authority has signed, and to nobody else. Optional TLS is no way round.
func TestStrangersAreRefused(t *testing.T) {
	ours, theirs := newAuthority(t), newAuthority(t)
	both := []authority{ours, theirs}
	const notAccepted = "rejected this node's certificate"
	for _, c := range []struct {
		name           string
		caller, callee *TLS
		want           string
	}{
		{"the caller is another", ours.node(t, both, "n9"), ours.node(t, both, "server"), `claims to be "client", which its certificate does not name`},
		{"the callee is another", ours.node(t, both, "client"), ours.node(t, both, "n9"), `claims to be "server", which its certificate does not name`},
		{"a foreign caller", theirs.node(t, both, "client"), ours.node(t, both[:1], "server"), notAccepted},
		{"a foreign callee", ours.node(t, both[:1], "client"), theirs.node(t, both, "server"), "signed by unknown authority"},
		{"a program", ours.of(t, both, &x509.Certificate{DNSNames: []string{"client"}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}),
			ours.node(t, both, "server"), notAccepted},
		{"two authorities", theirs.node(t, both, "client"), ours.node(t, both, "server"), ""},
		{"by its common name", ours.of(t, both, &x509.Certificate{Subject: pkix.Name{CommonName: "client"}}), ours.node(t, both, "server"), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listen(t, Options{TLS: c.callee})
			l.Handle(echo)
			wantAnswer(t, c.caller, l, c.want)
		})
	}
}

// TestNoClusterFromAStranger: who is not the node that he says does not reach Raft, nor
// makes a new node adopt his cluster.
func TestNoClusterFromAStranger(t *testing.T) {
	ca := newAuthority(t)
	all := []authority{ca}
	adopt := func(string) error {
		t.Error("the cluster of a stranger was adopted")
		return errors.New("no")
	}
	for name, theirs := range map[string]*TLS{"plain": nil, "another certificate": ca.node(t, all, "c")} {
		t.Run(name, func(t *testing.T) {
			l := listen(t, Options{NodeID: "b", TLS: required(ca.node(t, all, "b")), Adopt: adopt})
			from := transport(t, listen(t, Options{NodeID: "a", TLS: theirs, ClusterID: cluster("blue")}))
			if err := ask(from, transport(t, l)); !errors.Is(err, ErrRefused) {
				t.Errorf("want ErrRefused, got %v", err)
			}
		})
	}
}

// TestNewAuthority: certificates are changed while nodes run, and count from the next
// connection on.
func TestNewAuthority(t *testing.T) {
	first, next := newAuthority(t), newAuthority(t)
	both := []authority{first, next}
	older, newer := first.node(t, both, "server"), next.node(t, both[1:], "server")
	var now atomic.Pointer[TLS]
	now.Store(older)
	l := listen(t, Options{TLS: &TLS{Required: true, Credentials: func() (*tls.Certificate, *x509.CertPool) { return now.Load().Credentials() }}})
	l.Handle(echo)
	wantAnswer(t, first.node(t, both, "client"), l, "")
	now.Store(newer)
	wantAnswer(t, next.node(t, both[1:], "client"), l, "")
	wantAnswer(t, first.node(t, both, "client"), l, "rejected this node's certificate")
}

func TestWrongCertificateWording(t *testing.T) {
	ca := newAuthority(t)
	trusted := []authority{ca}
	l := listen(t, Options{TLS: ca.node(t, trusted, "n9")})
	wantAnswer(t, ca.node(t, trusted, "client"), l, "the certificate does not match the node id")
}
