// Package tlsfiles loads certificates, private keys and CA certificates from files, and reloads
// them when they change.
//
// Its validation errors name the setting, the file and the fix. It does not open connections.
//
// Start with files.go (loading), then source.go (reloading) and expiry.go.
package tlsfiles

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"
)

// NodeCertificateProtocol is an ALPN name that is never negotiated. A client that offers it trusts the cluster's CA,
// and gets the node's own certificate instead of a public one.
const NodeCertificateProtocol = "rondo-node-certificate"

// A File is a path and the setting that specifies it.
type File struct{ Setting, Path string }

// Files are the TLS files of one port or client.
type Files struct {
	Certificate, Key File // an empty Path means none
	CA               File // one or more CA certificates; an empty Path means none

	AllowExpired bool // accept an expired certificate, but not as the replacement of another one
}

// A Credentials is the parsed content of Files at one point in time.
type Credentials struct {
	Certificate *tls.Certificate // with Leaf set; nil if no file is configured
	CAPool      *x509.CertPool   // nil if no file is configured

	// Dependencies are the certificates whose expiry makes connections fail: Certificate, and then CAs.
	Dependencies []*x509.Certificate
}

// Read loads the files and checks that they are valid at the time now.
func (f Files) Read(now time.Time) (*Credentials, error) {
	certificate, errCertificate := f.readCertificate(now)
	authorities, errAuthorities := f.CA.readCAs(now)
	if err := errors.Join(errCertificate, errAuthorities); err != nil {
		return nil, err
	}
	r := &Credentials{Certificate: certificate}
	if authorities != nil {
		r.CAPool = x509.NewCertPool()
	}
	for _, ca := range authorities {
		r.CAPool.AddCert(ca)
	}
	if certificate != nil {
		r.Dependencies = findDependencies(r.Chain(), authorities)
	}
	return r, nil
}

func (f Files) readCertificate(now time.Time) (*tls.Certificate, error) {
	if f.Certificate.Path == "" {
		return nil, nil
	}
	certificate, err := f.Certificate.read()
	if err == nil {
		_, err = f.Certificate.parseCertificates(certificate)
	}
	if err != nil {
		return nil, err
	}
	key, err := f.Key.read()
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	switch {
	case err != nil && strings.Contains(err.Error(), "does not match"):
		return nil, f.Key.errorf("the private key does not match the certificate in %s; specify the key that belongs to it", f.Certificate.Path)
	case err != nil:
		return nil, f.Key.errorf("not an unencrypted private key in PEM format (%w)", err)
	case now.After(pair.Leaf.NotAfter) && !f.AllowExpired:
		return nil, f.Certificate.errorf("the certificate expired on %s; create a new one, for example with rondo tls", formatDate(pair.Leaf.NotAfter))
	case now.Before(pair.Leaf.NotBefore):
		return nil, f.Certificate.errorf("the certificate is not valid until %s; correct this machine's clock, or wait", pair.Leaf.NotBefore.UTC().Format(time.DateTime))
	}
	return &pair, nil
}

func formatDate(t time.Time) string { return t.UTC().Format(time.DateOnly) }

func (f File) errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %s: "+format, append([]any{f.Setting, f.Path}, args...)...)
}

func (f File) read() ([]byte, error) {
	data, err := os.ReadFile(f.Path)
	if err == nil {
		return data, nil
	}
	if at, ok := errors.AsType[*os.PathError](err); ok {
		err = at.Err // the message already includes the path
	}
	return nil, f.errorf("cannot read the file (%w); make sure that it exists and is readable by this user", err)
}

// parseCertificates returns the certificates in PEM data, and fails if there are none.
func (f File) parseCertificates(data []byte) ([]*x509.Certificate, error) {
	var found []*x509.Certificate
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, f.errorf("certificate %d is corrupt (%w); copy the file again", len(found)+1, err)
		}
		found = append(found, c)
	}
	if len(found) == 0 {
		return nil, f.errorf("no certificate found; the file must be in PEM format, with the line -----BEGIN CERTIFICATE-----")
	}
	return found, nil
}

func (f File) readCAs(now time.Time) ([]*x509.Certificate, error) {
	if f.Path == "" {
		return nil, nil
	}
	data, err := f.read()
	if err != nil {
		return nil, err
	}
	all, err := f.parseCertificates(data)
	if err != nil {
		return nil, err
	}
	good := 0
	for _, c := range all {
		if !c.IsCA && !isSelfIssued(c) {
			return nil, f.errorf("the certificate of %q is not a CA certificate; specify the signing CA's file, such as ca.crt", c.Subject.CommonName)
		}
		if now.Before(c.NotAfter) {
			good++
		}
	}
	if good == 0 {
		return nil, f.errorf("all CA certificates in the file have expired; create a new one, for example with rondo tls ca")
	}
	return all, nil
}

// isSelfIssued reports whether a certificate is its own issuer, like a self-signed server
// certificate.
func isSelfIssued(c *x509.Certificate) bool { return c.Issuer.String() == c.Subject.String() }

// Chain returns the certificate followed by its intermediates.
func (r *Credentials) Chain() []*x509.Certificate {
	var chain []*x509.Certificate
	for _, raw := range r.Certificate.Certificate {
		if c, err := x509.ParseCertificate(raw); err == nil { // it was parsed before
			chain = append(chain, c)
		}
	}
	return chain
}
