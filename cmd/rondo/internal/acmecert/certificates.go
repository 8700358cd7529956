// Package acmecert keeps a cluster's public certificates current, with an ACME certificate authority (CA).
//
// CertMagic obtains the certificates, and decides when to renew them from the CA's renewal information (ARI). This package
// supplies its storage. The contents (contents.go) are one document, which the cluster replicates and of which each node
// keeps a copy on disk (disk.go). A node serves from its copy, so it needs neither a quorum nor an encryption key to start.
// To change the document, it takes the cluster's lock (session.go). Start with Manager.Maintain.
package acmecert

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/caddyserver/certmagic"
)

// LetsEncrypt is the directory URL of Let's Encrypt.
const LetsEncrypt = certmagic.LetsEncryptProductionCA

// CheckInterval is how often a node calls Manager.Maintain.
const CheckInterval = time.Second

// Options configure a Manager.
type Options struct {
	AcceptTerms bool           // without it, the Manager contacts no CA, and only serves the certificates that it has
	Directory   string         // the CA's directory URL
	Roots       *x509.CertPool // for that URL; nil: the system's
	Email       string
	DataDir     string
	Listen      *net.TCPAddr // the port that calls AnswerTLSChallenge
	HTTPPort    int          // the port that calls AnswerHTTPChallenge; 0: none
}

// A Name is a host that needs a certificate.
type Name struct {
	Host     string
	IsUnused bool // a previous name that gets no deliveries
}

// A Manager keeps this node's certificates current. Only one goroutine may call Maintain and Import.
type Manager struct {
	options Options
	client  *client

	current          atomic.Pointer[served]
	challenge        atomic.Pointer[string] // of this node's order
	retryRequestedMs atomic.Int64
	savedHost        *string // the host for which the current contents are on disk; nil: they are not
}

// served is an immutable version of the contents, with the parsed certificates by site.
type served struct {
	sharedContents
	certificates map[string]*tls.Certificate
}

// New returns a Manager that serves the certificates in the data directory.
func New(o Options) *Manager {
	m := &Manager{options: o, client: newClient(o)}
	m.challenge.Store(new(""))
	m.setServedContents(m.readDisk())
	m.RetryNow() // a restart often follows a repair
	return m
}

func (m *Manager) setServedContents(c sharedContents) {
	if old := m.current.Load(); old != nil && reflect.DeepEqual(old.sharedContents, c) {
		return
	}
	next := &served{sharedContents: c.clone(), certificates: map[string]*tls.Certificate{}}
	for key, site := range c.Sites {
		next.certificates[key] = site.Certificate.parse()
	}
	m.current.Store(next)
	m.savedHost = nil
}

// Certificate returns the certificate for host, which may have expired, or nil. A former CA's certificate stays in use
// until the configured CA has issued one.
func (m *Manager) Certificate(host string) *tls.Certificate {
	current := m.current.Load()
	best := current.certificates[m.client.siteKey(host)]
	if best != nil && time.Now().Before(best.Leaf.NotAfter) {
		return best
	}
	for key, other := range current.certificates {
		if other != nil && current.Sites[key].Host == host && (best == nil || other.Leaf.NotAfter.After(best.Leaf.NotAfter)) {
			best = other
		}
	}
	return best
}

// LastFailure returns why the cluster's latest order for host failed, and when the next is due. The reason is "" if it did
// not fail, or if RetryNow has caused another that has not ended yet.
func (m *Manager) LastFailure(host string) (reason string, retryAt time.Time) {
	site := m.current.Load().Sites[m.client.siteKey(host)]
	isObsolete := time.Since(time.UnixMilli(site.Attempts.NextMs)) > maxOutageDelay // the CA has postponed the renewal
	if isObsolete || site.Attempts.allowsEarlyRetry(m.retryRequestedMs.Load(), time.Now()) {
		return "", time.Time{}
	}
	return site.Attempts.Error, time.UnixMilli(site.Attempts.NextMs)
}

// RetryNow repeats failed orders as soon as the CA's limits allow, and fetches the renewal information again.
func (m *Manager) RetryNow() { m.retryRequestedMs.Store(time.Now().UnixMilli()) }

// Import adds the certificates of an earlier version of the shared contents, unless this node has newer ones.
func (m *Manager) Import(encoded string) {
	m.setServedContents(m.current.Load().mergedWith(decodeContents(encoded)))
}

// Maintain exchanges certificates with the cluster, and has CertMagic obtain or renew those that are due. The first name is the
// public URL's. shared is nil until the cluster's upgrade is finished. A failed order is no error; see LastFailure.
func (m *Manager) Maintain(ctx context.Context, names []Name, shared Shared) error {
	s := m.beginSession(ctx, names, shared)
	s.serveAndSave()
	for _, name := range names {
		if m.options.AcceptTerms && s.ctx.Err() == nil {
			m.client.obtainOrRenew(s, name, m.retryRequestedMs.Load())
			s.serveAndSave()
		}
	}
	err := s.end()
	if errors.Is(err, ErrLocked) {
		err = nil
	}
	return errors.Join(err, s.diskError)
}
