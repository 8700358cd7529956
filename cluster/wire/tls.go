package wire

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"
)

// tlsHandshake is the first byte of a connection that begins with TLS; see protoRaft.
const tlsHandshake = 0x16

var (
	// ErrWrongCertificate means that the peer's certificate does not name the node id that it
	// claims.
	ErrWrongCertificate = errors.New("the certificate does not match the node id")

	errCertificateRejected = errors.New("the peer rejected this node's certificate; see the peer's log")

	errNoTLS       = errors.New("the peer uses TLS, but this node does not (cluster.tls)")
	errTLSRequired = errors.New(`this node requires TLS (cluster.tls = "required"); set cluster.tls on the connecting node`)
)

// TLS configures mutual TLS (mTLS) between nodes.
type TLS struct {
	// Required rejects plaintext connections in both directions. Without it, a failed TLS
	// handshake is retried in plaintext, which an on-path attacker can force.
	Required bool
	// Credentials returns this node's certificate and the trusted CAs. It is called
	// concurrently, for each connection.
	Credentials func() (*tls.Certificate, *x509.CertPool)
}

// config returns the configuration for one connection, on either side. Host name verification is
// off, because identify checks the node id instead.
func (t *TLS) config() *tls.Config {
	own, roots := t.Credentials()
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{*own},
		ClientAuth:             tls.RequireAnyClientCert,
		SessionTicketsDisabled: true, // the trusted CAs may have changed since the ticket was issued
		InsecureSkipVerify:     true, // VerifyConnection verifies
		VerifyConnection: func(s tls.ConnectionState) error {
			return VerifyNodeCertificate(s.PeerCertificates, roots)
		},
	}
}

// VerifyNodeCertificate verifies a certificate chain for use by a node. A client-only certificate is
// rejected.
func VerifyNodeCertificate(chain []*x509.Certificate, roots *x509.CertPool) error {
	if len(chain) == 0 || roots == nil {
		return errors.New("no certificate, or no CA to verify it with")
	}
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	if err != nil {
		return fmt.Errorf("verify the certificate of %q: %w", chain[0].Subject.CommonName, err)
	}
	return nil
}

// SingleNodeOU is the organisational unit of a certificate whose DNS names are not node ids. Without
// it, a removed node could return under a name such as localhost.
const SingleNodeOU = "Rondo node"

// CertificateNamesNode reports whether the certificate names nodeID.
func CertificateNamesNode(c *x509.Certificate, nodeID string) bool {
	return c.Subject.CommonName == nodeID || slices.Contains(c.DNSNames, nodeID) && !slices.Contains(c.Subject.OrganizationalUnit, SingleNodeOU)
}

// verifyPeerID checks the peer's claimed node id against its certificate. A plaintext connection has
// none to check.
func verifyPeerID(conn net.Conn, nodeID string) error {
	secure, ok := conn.(*tls.Conn)
	if !ok {
		return nil
	}
	if shown := secure.ConnectionState().PeerCertificates; len(shown) == 0 || !CertificateNamesNode(shown[0], nodeID) {
		return fmt.Errorf("%w: %s claims to be %q, which its certificate does not name: create one for it (rondo tls node %s)", ErrWrongCertificate, conn.RemoteAddr(), nodeID, nodeID)
	}
	return nil
}

// checkTLSPolicy applies the TLS policy to an accepted connection after its hello.
func (o *Options) checkTLSPolicy(conn net.Conn, nodeID string) error {
	if _, secure := conn.(*tls.Conn); !secure && o.TLS != nil && o.TLS.Required {
		return errTLSRequired
	}
	return verifyPeerID(conn, nodeID)
}

// serverTLSHandshake performs the server's TLS handshake if the peer starts one.
func (o *Options) serverTLSHandshake(conn net.Conn) (net.Conn, error) {
	if o.TLS == nil {
		return conn, nil
	}
	if err := conn.SetDeadline(time.Now().Add(o.HelloTimeout)); err != nil {
		return nil, fmt.Errorf("begin: %w", err)
	}
	first := make([]byte, 1)
	if _, err := io.ReadFull(conn, first); err != nil {
		return nil, fmt.Errorf("read first byte: %w", err)
	}
	conn = &prefixedConn{conn, first}
	if first[0] != tlsHandshake {
		return conn, nil
	}
	secure := tls.Server(conn, o.TLS.config())
	if err := secure.Handshake(); err != nil {
		return nil, fmt.Errorf("TLS: %w", err)
	}
	return secure, nil
}

// dialWithTLS dials and performs the client's TLS handshake.
func (o *Options) dialWithTLS(ctx context.Context, address string) (net.Conn, error) {
	conn, err := o.Dial(ctx, address)
	if err != nil || o.TLS == nil {
		return conn, err
	}
	timeout, cancel := context.WithTimeout(ctx, o.HelloTimeout)
	defer cancel()
	secure := tls.Client(conn, o.TLS.config())
	if err = secure.HandshakeContext(timeout); err == nil {
		return secure, nil
	}
	_ = conn.Close()
	// A peer without TLS closes the connection; a peer with TLS sends an alert.
	switch {
	case !isClosedByPeer(err):
		return nil, fmt.Errorf("TLS: %w", err)
	case o.TLS.Required:
		return nil, fmt.Errorf(`TLS: %w; the peer may not have TLS enabled: set cluster.tls = "optional" on all nodes first`, err)
	}
	return o.Dial(ctx, address)
}

// explainTLSAlert adds an explanation to a TLS alert from the peer.
func explainTLSAlert(err error) error {
	if alert, ok := errors.AsType[*net.OpError](err); ok && alert.Op == "remote error" {
		return fmt.Errorf("%w: %w", err, errCertificateRejected)
	}
	return err
}

// CertificateProblem describes a connection error that a certificate caused, or returns "".
func CertificateProblem(err error) string {
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "its TLS certificate has expired or is not valid yet"
	case errors.As(err, &invalid), errors.Is(err, ErrWrongCertificate):
		return "its TLS certificate is not valid for that node"
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "its TLS certificate is from an untrusted CA"
	case errors.Is(err, errCertificateRejected):
		return "it rejects the connecting node's TLS certificate as expired or untrusted"
	}
	return ""
}

// A prefixedConn is a connection whose first bytes have been read already. One goroutine
// reads it.
type prefixedConn struct {
	net.Conn
	first []byte
}

func (b *prefixedConn) Read(p []byte) (int, error) {
	if len(b.first) == 0 {
		return b.Conn.Read(p)
	}
	n := copy(p, b.first)
	b.first = b.first[n:]
	return n, nil
}
