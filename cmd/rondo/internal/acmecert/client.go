package acmecert

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"github.com/caddyserver/certmagic"
	"go.uber.org/zap"
)

const (
	orderTimeout       = 2 * time.Minute
	renewalInfoTimeout = 5 * time.Second

	// renewalInfoInterval applies if the CA has not said when to ask again, or has not responded.
	renewalInfoInterval = time.Hour

	// Let's Encrypt advises renewing a certificate of less than ten days after half of its lifetime.
	shortLifetime = 10 * 24 * time.Hour

	// maxUnusedFailures ends the orders for a lapsed name that nobody uses, such as a mistyped one.
	maxUnusedFailures = 3
)

var (
	errNotDue     = errors.New("the next attempt is not due")
	errAlreadyDue = errors.New("the certificate that it has just issued is already due for renewal; check this machine's clock")
)

// A client runs CertMagic.
//
// It calls ManageSync rather than leave the work to CertMagic's own timer, whose back-off is private to one process,
// ignores Retry-After, and holds the lock between the attempts.
type client struct {
	cache      *certmagic.Cache
	config     *certmagic.Config
	issuer     *certmagic.ACMEIssuer
	retryAfter *retryAfterRecorder
	askedAt    map[string]time.Time // by host: this node's latest request for renewal information
}

func newClient(o Options) *client {
	c := &client{retryAfter: &retryAfterRecorder{}, askedAt: map[string]time.Time{}}
	silent := zap.NewNop() // ManageSync returns the errors
	c.cache = certmagic.NewCache(certmagic.CacheOptions{
		Logger:             silent,
		RenewCheckInterval: CheckInterval,
		GetConfigForCert:   func(certmagic.Certificate) (*certmagic.Config, error) { return c.config, nil },
	})
	c.cache.Stop() // only its timer
	c.config = certmagic.New(c.cache, certmagic.Config{
		Logger:              silent,
		DisableStorageCheck: true,
		OCSP:                certmagic.OCSPConfig{DisableStapling: true},
	})
	host, _, _ := net.SplitHostPort(o.Listen.String()) // a TCP address has this form
	c.issuer = certmagic.NewACMEIssuer(c.config, certmagic.ACMEIssuer{
		CA:             o.Directory,
		TrustedRoots:   o.Roots,
		Email:          cmp.Or(o.Email, " "), // CertMagic trims the space, but would prompt for an empty address
		Agreed:         true,
		ListenHost:     host,
		AltTLSALPNPort: o.Listen.Port,
		AltHTTPPort:    o.HTTPPort,
		Logger:         zap.New(c.retryAfter),
	})
	c.issuer.TestCA = "" // a retry must contact no other CA
	c.config.Issuers = []certmagic.Issuer{c.issuer}
	return c
}

func (c *client) siteKey(host string) string {
	return certmagic.StorageKeys.CertsSitePrefix(c.issuer.IssuerKey(), host)
}

// A renewalCheck is one look at one site, which leads to an order if CertMagic finds one due.
type renewalCheck struct {
	*client
	storage          *siteStorage
	name             Name
	site             site
	lifetime         time.Duration // of the site's certificate; 0: it has none
	retryRequestedMs int64
	hasOrdered       bool
}

// obtainOrRenew lets CertMagic obtain or renew the certificate of a name, and puts the outcome in the session's working contents.
func (c *client) obtainOrRenew(s *session, name Name, retryRequestedMs int64) {
	key := c.siteKey(name.Host)
	k := &renewalCheck{client: c, name: name, site: s.working.Sites[key], retryRequestedMs: retryRequestedMs}
	k.site.Host = name.Host
	k.storage = &siteStorage{session: s, key: key, beginOrder: k.beginOrder, mayFetchRenewalInfo: k.mayFetchRenewalInfo}
	c.config.Storage = k.storage
	c.config.RenewalWindowRatio = certmagic.DefaultRenewalWindowRatio
	if current := s.manager.current.Load().certificates[key]; current != nil {
		k.storage.certificate = k.site.Certificate
		k.lifetime = current.Leaf.NotAfter.Sub(current.Leaf.NotBefore)
		if k.lifetime < shortLifetime {
			c.config.RenewalWindowRatio = 0.5
		}
		k.refreshRenewalInfo(s.ctx, current)
	}
	err := k.runCertMagic(s.ctx)
	if k.hasOrdered || k.storage.certificate != k.site.Certificate {
		k.recordOutcome(err, time.Now())
		s.working.Sites[key] = k.site
	}
}

func (k *renewalCheck) runCertMagic(ctx context.Context) error {
	// CertMagic's third attempt does not name the certificate that it replaces, which a CA rejects from another account.
	ctx = context.WithValue(ctx, certmagic.AttemptsCtxKey, new(k.site.Attempts.Failures%3))
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	defer k.cache.RemoveManaged([]certmagic.SubjectIssuer{{Subject: k.name.Host}}) // ManageSync skips a cached name
	if err := k.config.ManageSync(ctx, []string{k.name.Host}); err != nil {
		return err
	}
	for _, issued := range k.cache.AllMatchingCertificates(k.name.Host) {
		if k.hasOrdered && issued.NeedsRenewal(k.config) {
			return errAlreadyDue // as a success, it would be ordered again every second
		}
	}
	return nil
}

// beginOrder takes the lock, and records the attempt in advance, so that it also counts if this node fails.
func (k *renewalCheck) beginOrder() error {
	if k.hasOrdered {
		return nil
	}
	now, s, before := time.Now(), k.storage.session, k.site.Attempts
	isEarly := before.allowsEarlyRetry(k.retryRequestedMs, now)
	isGivenUp := k.name.IsUnused && before.Failures >= maxUnusedFailures && now.UnixMilli() > k.site.Certificate.ExpiresMs
	if !isEarly && (now.UnixMilli() < before.NextMs || isGivenUp && len(before.CountedUntilMs) > 0) {
		return errNotDue
	}
	if err := s.lock(); err != nil {
		return err
	}
	k.hasOrdered = true
	k.retryAfter.untilMs.Store(0)

	// Each failed challenge counts against the CA's limit, so an order tries only one type.
	usesHTTP := k.issuer.AltHTTPPort != 0 && before.choosesHTTP(isEarly)
	k.issuer.DisableHTTPChallenge = !usesHTTP
	k.issuer.DisableTLSALPNChallenge = usesHTTP

	pending := k.site
	pending.Attempts = before.failed(orderFailure{isRejection: true, reason: before.Error}, k.lifetime, now)
	if isEarly {
		pending.Attempts.Error = "" // the operator waits for the outcome of this attempt
	}
	k.site.Attempts.UpdatedMs = pending.Attempts.UpdatedMs
	s.working.Sites[k.storage.key] = pending
	s.serveAndSave()
	return context.Cause(s.ctx)
}

func (k *renewalCheck) recordOutcome(err error, now time.Time) {
	draft := k.storage.certificate
	if parsed := draft.parse(); parsed != nil {
		if draft.Chain != k.site.Certificate.Chain {
			draft.ObtainedMs = max(now.UnixMilli(), k.site.Certificate.ObtainedMs+1)
			draft.ExpiresMs = parsed.Leaf.NotAfter.UnixMilli()
			k.askedAt[k.name.Host] = now // an order includes the request
		}
		k.site.Certificate = draft
	}
	switch {
	case !k.hasOrdered:
	case err == nil:
		k.site.Attempts = k.site.Attempts.succeeded(now)
		k.site.Attempts.PrefersHTTP = k.issuer.DisableTLSALPNChallenge
	default:
		k.site.Attempts = k.site.Attempts.failed(describeFailure(err, k.retryAfter.untilMs.Load()), k.lifetime, now)
	}
}

// mayFetchRenewalInfo limits CertMagic's requests, which it would repeat at every check while they fail.
func (k *renewalCheck) mayFetchRenewalInfo() bool {
	askedAt := k.askedAt[k.name.Host]
	info := decodeMetadata(k.storage.certificate.Metadata).RenewalInfo
	isAnswered := info != nil && info.RetryAfter != nil && info.RetryAfter.After(askedAt)
	if !isAnswered && time.Since(askedAt) < renewalInfoInterval || k.storage.session.lock() != nil {
		return false
	}
	k.askedAt[k.name.Host] = time.Now()
	return true
}

// refreshRenewalInfo covers the cases in which CertMagic does not ask: a certificate that has no renewal information yet, and
// a reload, after which a revoked certificate is replaced at once.
func (k *renewalCheck) refreshRenewalInfo(ctx context.Context, current *tls.Certificate) {
	issued, askedAt := decodeMetadata(k.storage.certificate.Metadata), k.askedAt[k.name.Host]
	isKnown := issued.RenewalInfo != nil && issued.RenewalInfo.HasWindow()
	isDue := askedAt.UnixMilli() < k.retryRequestedMs || !isKnown && time.Since(askedAt) > renewalInfoInterval
	if !isDue || time.Now().UnixMilli() < k.site.Attempts.RetryAfterMs {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, renewalInfoTimeout)
	defer cancel()
	info, err := k.issuer.GetRenewalInfo(ctx, certmagic.Certificate{Certificate: *current})
	if err == nil && info.HasWindow() && !(isKnown && info.SameWindow(*issued.RenewalInfo)) {
		if k.storage.session.lock() != nil {
			return
		}
		issued.RenewalInfo = &info
		k.storage.certificate.Metadata = encodeMetadata(k.name.Host, issued)
	}
	k.askedAt[k.name.Host] = time.Now()
}
