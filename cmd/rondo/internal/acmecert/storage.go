package acmecert

import (
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/caddyserver/certmagic"
)

// A siteStorage is CertMagic's storage while it manages one site.
type siteStorage struct {
	session     *session
	key         string            // of the site
	certificate storedCertificate // a draft, which replaces the site's once it is complete

	beginOrder          func() error // called before each step of an order; an error prevents it
	mayFetchRenewalInfo func() bool  // called before a request for renewal information
}

var (
	_ certmagic.Storage   = (*siteStorage)(nil)
	_ certmagic.TryLocker = (*siteStorage)(nil)
)

// Lock implements certmagic.Locker. It fails instead of waiting, because the next session sees the other node's result.
func (s *siteStorage) Lock(context.Context, string) error { return s.beginOrder() }

// TryLock implements certmagic.TryLocker, which CertMagic uses only for renewal information.
func (s *siteStorage) TryLock(context.Context, string) (bool, error) {
	return s.mayFetchRenewalInfo(), nil
}

// Unlock implements certmagic.Locker. The session releases the lock, once it has stored the outcome.
func (s *siteStorage) Unlock(context.Context, string) error { return nil }

// findSiteFile returns the part of the draft that key names, or nil.
func (s *siteStorage) findSiteFile(key string) *string {
	if path.Dir(key) != s.key {
		return nil
	}
	return map[string]*string{".key": &s.certificate.Key, ".crt": &s.certificate.Chain, ".json": &s.certificate.Metadata}[path.Ext(key)]
}

// Store implements certmagic.Storage. An empty value deletes the key.
func (s *siteStorage) Store(_ context.Context, key string, value []byte) error {
	switch file := s.findSiteFile(key); {
	case file != nil:
		*file = string(value)
	case path.Base(path.Dir(key)) == "challenge_tokens":
		s.session.manager.challenge.Store(new(string(value)))
		if len(value) > 0 {
			return s.session.lock()
		}
	case len(value) == 0:
		delete(s.session.working.Accounts, key)
	default:
		s.session.working.Accounts[key] = string(value)
	}
	return nil
}

// Load implements certmagic.Storage.
func (s *siteStorage) Load(_ context.Context, key string) ([]byte, error) {
	value := s.session.working.Accounts[key]
	if file := s.findSiteFile(key); file != nil {
		value = *file
	}
	if value == "" {
		return nil, fs.ErrNotExist
	}
	return []byte(value), nil
}

// Delete implements certmagic.Storage.
func (s *siteStorage) Delete(ctx context.Context, key string) error { return s.Store(ctx, key, nil) }

// Exists implements certmagic.Storage.
func (s *siteStorage) Exists(ctx context.Context, key string) bool {
	_, err := s.Load(ctx, key)
	return err == nil
}

// List implements certmagic.Storage. CertMagic needs it only to guess an account and to clean up, and does neither here.
func (s *siteStorage) List(context.Context, string, bool) ([]string, error) {
	return nil, errors.ErrUnsupported
}

// Stat implements certmagic.Storage; see List.
func (s *siteStorage) Stat(context.Context, string) (certmagic.KeyInfo, error) {
	return certmagic.KeyInfo{}, errors.ErrUnsupported
}
