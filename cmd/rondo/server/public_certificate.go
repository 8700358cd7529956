package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// Invariant: nothing that happens to the public certificate stops the node or its CLI. Without a public certificate,
// clients get the node's own, and the node reports a problem.

const publicURLCheckInterval = time.Second

// A publicCertificate serves the certificates for the cluster's public URL and its previous names.
type publicCertificate struct {
	config Config
	files  *tlsfiles.Source  // nil without public.tls_cert
	acme   *acmecert.Manager // nil if neither files nor ACME are configured
	kept   *keptCertificates
	port   int

	redirects     *http.Server // nil unless public.redirect_listen is open
	redirectError error

	group        atomic.Pointer[cluster.Group] // nil until the node has opened
	storageError atomic.Pointer[error]
}

func (c *Config) publicFiles() tlsfiles.Files {
	return tlsfiles.Files{
		Certificate: tlsfiles.File{Setting: "public.tls_cert", Path: c.Public.Cert},
		Key:         tlsfiles.File{Setting: "public.tls_key", Path: cmp.Or(c.Public.Key, c.Public.Cert)},
	}
}

// HasPublicCertificate reports whether the node has a valid public certificate for host. With ACME, only the CA's counts.
func (c *Config) HasPublicCertificate(host string) bool {
	files := c.publicFiles()
	if c.Public.AcceptTerms {
		files.Certificate.Path = acmecert.CertificatePath(c.DataDir, c.Public.directory())
		files.Key.Path = files.Certificate.Path
	}
	loaded, err := files.Read(time.Now())
	return err == nil && loaded.Certificate != nil && loaded.Certificate.Leaf.VerifyHostname(host) == nil
}

func openPublicCertificate(c Config, logger hclog.Logger) (*publicCertificate, error) {
	p := &publicCertificate{config: c, kept: loadKeptCertificates(c.DataDir)}
	address, err := net.ResolveTCPAddr("tcp", cmp.Or(c.Public.Listen, c.HTTP.Listen))
	if err != nil {
		return nil, fmt.Errorf("listen for the API: %w", err)
	}
	p.port = address.Port
	options := acmecert.Options{
		AcceptTerms: c.Public.AcceptTerms, Directory: c.Public.directory(), Email: c.Public.ACMEEmail, DataDir: c.DataDir, Listen: address,
	}
	if c.Public.AcceptTerms {
		roots, err := c.Public.readDirectoryRoots()
		if err != nil {
			return nil, err
		}
		options.Roots = roots.CAPool
	}
	if c.Public.Cert != "" {
		files := c.publicFiles()
		files.AllowExpired = true
		if p.files, err = tlsfiles.Open(files, nil, logger); err != nil && !c.Public.AcceptTerms {
			p.files.Reload() // records the error, and keeps trying
		}
	}
	var plain net.Listener
	if c.Public.RedirectListen != "" {
		plain, p.redirectError = net.Listen("tcp", c.Public.RedirectListen)
	}
	if plain != nil {
		options.HTTPPort = plain.Addr().(*net.TCPAddr).Port
		defer p.serveRedirects(plain, logger) // once p is complete
	}
	if c.Public.AcceptTerms || p.files != nil {
		p.acme = acmecert.New(options)
	}
	return p, nil
}

func (p *publicCertificate) close() {
	if p.redirects != nil {
		_ = p.redirects.Close() // a redirect changes nothing
	}
}

// selectCertificate implements listener.Options.SelectCertificate.
func (e portCertificates) selectCertificate(hello *tls.ClientHelloInfo) *tls.Certificate {
	local, _ := hello.Conn.LocalAddr().(*net.TCPAddr)
	hasPublic := e.public != nil && e.public.acme != nil
	switch {
	case acmecert.IsChallenge(hello) && e.public != nil:
		return acmecert.AnswerTLSChallenge(hello, e.public.findChallenge())
	case acmecert.IsChallenge(hello):
		return nil
	case slices.Contains(hello.SupportedProtos, tlsfiles.NodeCertificateProtocol) && e.config.Cluster.CAKey != "":
		return e.cluster.Current().Certificate
	case !hasPublic || local == nil || local.Port != e.public.port:
		return nil
	}
	return e.public.findCertificate(cmp.Or(strings.ToLower(hello.ServerName), local.IP.String()), time.Now())
}

// findChallenge returns the cluster's pending challenge. Even a node without ACME answers it, because it may hold the URL's address.
func (p *publicCertificate) findChallenge() string {
	shared := p.readSite().ACME.Challenge
	if p.acme == nil {
		return shared
	}
	return cmp.Or(p.acme.Challenge(), shared)
}

func (p *publicCertificate) readSite() store.PublicSite {
	if group := p.group.Load(); group != nil {
		return group.Latest().PublicSite()
	}
	return store.PublicSite{}
}

// readFiles returns the operator's certificate, or nil.
func (p *publicCertificate) readFiles() *tlsfiles.Credentials {
	if p.files == nil {
		return nil
	}
	return p.files.Current()
}

// findCertificate returns the certificate for host, or nil. After a switch between files and ACME, the former source
// serves each name for which the chosen one has no valid certificate.
func (p *publicCertificate) findCertificate(host string, now time.Time) *tls.Certificate {
	fromFiles := p.kept.find(host)
	if files := p.readFiles(); files != nil && files.Certificate.Leaf.VerifyHostname(host) == nil {
		fromFiles = files.Certificate
	}
	chosen, former := fromFiles, p.acme.Certificate(host)
	if p.config.Public.AcceptTerms {
		chosen, former = former, chosen
	}
	if !isValidAt(chosen, now) && isValidAt(former, now) {
		return former
	}
	return chosen
}

func isValidAt(certificate *tls.Certificate, now time.Time) bool {
	return certificate != nil && now.Before(certificate.Leaf.NotAfter)
}

// maintain keeps the certificates current until ctx ends.
func (p *publicCertificate) maintain(ctx context.Context, node peerAdapter, keys *keyring.Keyring) {
	p.group.Store(node.group)
	if p.acme == nil {
		return
	}
	storage := &acmeStorage{peers: node, keys: keys}
	for {
		if node.group.CaughtUp() {
			v := node.group.Latest()
			err := errors.Join(p.updateKeptCertificates(v), storage.maintain(ctx, p.acme, v))
			p.storageError.Store(&err)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(acmecert.CheckInterval):
		}
	}
}

func (p *publicCertificate) updateKeptCertificates(v *store.State) (err error) {
	names := listPublicNames(v, time.Now())
	if files := p.readFiles(); files != nil {
		err = p.kept.keep(files.Certificate, names)
	}
	if !v.Has(feature.PublicSite) { // the names lack the previous ones
		return err
	}
	return errors.Join(err, p.kept.deleteRetired(names))
}

// followPublicURL keeps PublicURLFile, the node's own certificate and its status in step with the cluster's public URL,
// until ctx ends.
func (e portCertificates) followPublicURL(ctx context.Context, group *cluster.Group, logger hclog.Logger) {
	ticker := time.NewTicker(publicURLCheckInterval)
	defer ticker.Stop()
	known := e.config.readPublicURL()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if !group.CaughtUp() {
			continue
		}
		if current := group.Latest().Settings.Public.URL; current != known {
			known = current
			if err := cmp.Or(e.config.writePublicURL(current), e.config.renewCertificateIfDue(time.Now())); err != nil {
				logger.Warn("failed to add the public URL to the node's certificate", "error", err)
			}
		}
		group.SetURLService(e.public.rateService(hostOfURL(known), time.Now()))
	}
}
