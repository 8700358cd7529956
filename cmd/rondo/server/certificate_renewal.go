package server

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

// A node with cluster.tls_ca_key is a copy of the cluster's certificate authority (CA). It renews
// its own certificate without a quorum or any other node, and signs those of joining nodes.
//
// Invariant: the CA's private key is never in the replicated state, so no snapshot, backup or
// log entry contains it.

// renewalCheckInterval is how often a running node checks whether its certificate is due.
const renewalCheckInterval = time.Minute

// A renewal is the next content of the node's TLS files, in PEM format.
type renewal struct {
	chain []byte
	key   []byte // nil if the node keeps its key
}

// renewedCertificateChainIfDue returns nil if no renewal is due.
func (c *Config) renewedCertificateChainIfDue(now time.Time) (*renewal, error) {
	t := c.Cluster.ClusterTLS
	if t.CAKey == "" || t.CA == "" || t.Cert == "" || !t.isEnabled() {
		return nil, nil
	}
	ca, err := pki.ReadCA(t.CA, t.CAKey)
	if err != nil {
		return nil, fmt.Errorf("cluster.tls_ca_key: %w; specify the private key of a CA in cluster.tls_ca", err)
	}
	text, err := os.ReadFile(t.Cert)
	var chain []*x509.Certificate
	if err == nil {
		chain, err = pki.ParseCertificates(text)
	}
	if err != nil {
		return nil, fmt.Errorf("cluster.tls_cert: %s: %w", t.Cert, err)
	}
	old, id := chain[0], c.NodeID
	if id == autoNodeID {
		id = old.Subject.CommonName
	}
	if !wire.CertificateNamesNode(old, id) { // a new id needs a join token
		return nil, fmt.Errorf("cluster.tls_cert: %s is the certificate of %q, but this node is %q; to give the machine a new id, run rondo join --replace", t.Cert, old.Subject.CommonName, id)
	}
	ca.Issuers = tlsfiles.FindIssuers(ca.Certificate, ca.Issuers, chain) // keeps those that an operator added to the node's file
	isMissing := func(issuer *x509.Certificate) bool { return !slices.ContainsFunc(chain, issuer.Equal) }
	hosts := c.certificateHosts()
	if public := hostOfURL(c.readPublicURL()); public != "" && pki.CheckNameConstraints(ca.Chain(), public) == nil {
		hosts = append(hosts, public)
	}
	key, newKeyText, err := c.chooseNodeKey(ca, old)
	if err != nil {
		return nil, fmt.Errorf("cluster.tls_key: %s: %w", t.Key, err)
	}
	fresh, err := ca.RenewIfDue(old, key.Public(), id, hosts, now)
	switch {
	case err != nil:
		return nil, fmt.Errorf("cluster.tls_ca: %w", err)
	case fresh == nil && !slices.ContainsFunc(ca.Chain(), isMissing):
		return nil, nil
	}
	return &renewal{ca.EncodeChain(cmp.Or(fresh, old)), newKeyText}, nil // rondo join finds the pinned CA in the chain
}

// chooseNodeKey returns the key of the node's next certificate, and its text if it is new.
//
// Invariant: a CA certifies only a key that it has certified before, or a new one. A CA is rotated because a key may have
// leaked, and a crash between writing the two files leaves a pair that does not match.
func (c *Config) chooseNodeKey(ca pki.KeyPair, old *x509.Certificate) (key crypto.Signer, newText []byte, err error) {
	text, err := os.ReadFile(c.Cluster.Key)
	if err == nil {
		key, err = pki.ParseKey(text)
	}
	sharesOneFile := c.HTTP.Cert != "" && (c.HTTP.Cert == c.Cluster.Cert) != (c.HTTP.Key == c.Cluster.Key)
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("%w; specify the private key of cluster.tls_cert", err)
	case pki.HasPublicKey(ca.Certificate, key.Public()):
		return nil, nil, errors.New("it is the CA's key; specify the private key of cluster.tls_cert")
	case pki.HasPublicKey(old, key.Public()) && old.CheckSignatureFrom(ca.Certificate) == nil:
		return key, nil, nil
	case sharesOneFile:
		return nil, nil, errors.New("the node needs a new key, which would break the API's certificate; " +
			"set http.tls_cert and http.tls_key both to the cluster's files, or both to files of their own")
	}
	if key, err = pki.NewKey(); err != nil {
		return nil, nil, err
	}
	newText, err = pki.EncodeKey(key)
	return key, newText, err
}

// certificateHosts returns the names that the node's certificate must have.
func (c *Config) certificateHosts() (hosts []string) {
	for _, address := range append([]string{cmp.Or(c.HTTP.Advertise, c.HTTP.Listen)}, c.HTTP.AllowedHosts...) {
		if host, _, err := net.SplitHostPort(address); err == nil {
			address = host
		}
		hosts = append(hosts, strings.Trim(address, "[]."))
	}
	return hosts
}

// renewalMu keeps two renewals from mixing their keys and certificates.
var renewalMu sync.Mutex

// renewCertificateIfDue replaces the node's certificate if it is due. The ports reload the files by themselves.
func (c *Config) renewCertificateIfDue(now time.Time) error {
	renewalMu.Lock()
	defer renewalMu.Unlock()
	next, err := c.renewedCertificateChainIfDue(now)
	if next == nil {
		return err
	}
	if next.key != nil {
		if err := pki.WriteFile(c.Cluster.Key, next.key, pki.PrivateFileMode); err != nil {
			return err
		}
	}
	return pki.WriteFile(c.Cluster.Cert, next.chain, pki.PublicFileMode)
}

// prepareCertificateAndNodeID gives a starting node a valid certificate, if it renews its own, and resolves its id.
// A failed renewal is left to runCertificateRenewal while the old certificate is still usable.
func (c *Config) prepareCertificateAndNodeID() error {
	if err := c.renewCertificateIfDue(time.Now()); err != nil {
		if _, unusable := c.Cluster.files().Read(time.Now()); unusable != nil {
			return fmt.Errorf("renew the node's certificate: %w", err)
		}
	}
	return c.resolveNodeID()
}

// runCertificateRenewal renews the node's certificate until ctx ends or the node is removed from its
// cluster. It logs a lasting failure once an hour.
func runCertificateRenewal(ctx context.Context, c *Config, membershipErr func() error, logger hclog.Logger) {
	ticker := time.NewTicker(renewalCheckInterval)
	defer ticker.Stop()
	var warned time.Time
	for membershipErr() == nil {
		if err := c.renewCertificateIfDue(time.Now()); err != nil && time.Since(warned) >= time.Hour {
			warned = time.Now()
			logger.Warn("failed to renew the node's certificate", "error", err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// RemovedNodesToExclude returns the removed nodes of s that a cluster restored or recovered from s must keep
// out: their certificates stay valid, and rondo join chooses new ids. In a manual setup there are
// none, because its operator may reuse ids after a recovery.
func RemovedNodesToExclude(c Config, s *store.State) (removed []store.Node) {
	for row := range s.Nodes.All() {
		if row.Removed && c.Cluster.CAKey != "" && string(row.ID) != c.NodeID {
			removed = append(removed, row)
		}
	}
	return removed
}

// joinAuthority implements httpapi.CertificateAuthority. It reads the files for each request, so it follows a
// rotation of the CA or the gossip key.
type joinAuthority struct {
	config *reloader
	node   *cluster.Node
}

// newJoinAuthority returns nil if the node cannot admit others.
func newJoinAuthority(r *reloader, node *cluster.Node) httpapi.CertificateAuthority {
	if c := r.initial; c.Cluster.CAKey == "" || c.Gossip.Listen == "" || !c.isFullyEncrypted() {
		return nil
	}
	return joinAuthority{r, node}
}

// Pin implements httpapi.CertificateAuthority.
func (a joinAuthority) Pin() (string, error) {
	t := a.config.initial.Cluster
	ca, err := pki.ReadCA(t.CA, t.CAKey)
	if err != nil {
		return "", err
	}
	return pki.PublicKeyPin(ca.Certificate), nil
}

// Clock implements httpapi.CertificateAuthority.
func (a joinAuthority) Clock() (time.Time, bool) { return a.node.Group().MedianClockTime() }

// Admit implements httpapi.CertificateAuthority.
func (a joinAuthority) Admit(request *x509.CertificateRequest) (httpapi.JoinCredentials, error) {
	started, now := &a.config.initial, a.config.current.Load()
	bundle, errBundle := os.ReadFile(started.Cluster.CA)
	key, errKey := os.ReadFile(started.Cluster.CAKey)
	ca, err := pki.ParseCA(bundle, key)
	if err := errors.Join(errBundle, errKey, err); err != nil {
		return httpapi.JoinCredentials{}, fmt.Errorf("read the CA: %w", err)
	}
	made, err := ca.SignCSR(request, time.Now())
	if err != nil {
		return httpapi.JoinCredentials{}, err
	}
	public, err := a.findPublicSetup()
	if err != nil {
		return httpapi.JoinCredentials{}, err
	}
	var backups httpapi.BackupSetup
	if err := now.describeBackups(&backups); err != nil {
		return httpapi.JoinCredentials{}, err
	}
	return httpapi.JoinCredentials{
		Certificate: string(ca.EncodeChain(made)), CA: string(bundle), CAKey: string(key),
		Hosts:    append([]string{}, now.HTTP.AllowedHosts...),
		Settings: now.settingsForJoin(),
		Public:   public,
		Backups:  backups,
		Gossip: httpapi.JoinGossip{
			Join: a.node.GossipAddresses(), Label: started.Gossip.Label,
			SecretKey: now.Gossip.SecretKey, AcceptKeys: append([]string{}, now.Gossip.AcceptKeys...),
		},
	}, nil
}
