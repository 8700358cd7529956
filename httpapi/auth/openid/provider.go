// Package openid implements single sign-on with OpenID Connect, using the authorization code
// flow with PKCE, state and nonce.
//
// It identifies the person (claims.go) and decides who is admitted (policy.go); package httpapi maps them to an agent and starts
// the session. A sign-in in progress is held entirely in a browser cookie, so any node can
// handle the callback.
package openid

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/rondohq/rondo/httpapi/egress"
)

// Settings configures the issuer and the mapping of its claims.
type Settings struct {
	Issuer       string
	ClientID     string
	ClientSecret string
	RedirectURL  string   // the cluster's public URL followed by CallbackPath
	Scopes       []string // requested in addition to openid, profile and email

	// RelinkBefore allows account links older than this time to be replaced. The zero value
	// allows none.
	RelinkBefore time.Time

	RoleClaim     string            // if empty, signing in does not change an agent's role
	Roles         map[string]string // maps claim values to roles
	CreatesAgents bool              // create an agent on first sign-in

	// Domains are the e-mail domains whose addresses the issuer assigns, so they need no verification.
	Domains []string

	// EnforcedAt reports whether single sign-on is enforced in a cluster that was created at a
	// feature level; see policy.go. If it is nil, single sign-on is not enforced.
	EnforcedAt func(foundedAtLevel uint32) bool

	// ReadClientSecret, if set, replaces ClientSecret at each sign-in, so that the secret can be rotated.
	ReadClientSecret func() (string, error)

	// PublicURL, if set, returns the cluster's public URL or "". It applies if RedirectURL is empty.
	PublicURL func() string
}

// CallbackURL returns the redirect URI, or "" if there is none.
func (s Settings) CallbackURL() string {
	if s.RedirectURL != "" || s.PublicURL == nil {
		return s.RedirectURL
	}
	if public := s.PublicURL(); public != "" {
		return public + CallbackPath
	}
	return ""
}

// CallbackPath is the path to which the issuer redirects the browser.
const CallbackPath = "/v1/sign-in/openid/callback"

// timeout bounds all requests to the issuer for one step of a sign-in.
const timeout = 8 * time.Second

// Reasons why a sign-in fails.
var (
	ErrIssuerUnavailable = errors.New("the issuer is not responding")
	ErrStateMismatch     = errors.New("the sign-in did not start in this browser, or has expired")
	ErrEmailUnverified   = errors.New("the issuer provided no verified email address")
	ErrRoleClaimOmitted  = errors.New("the issuer omitted the role claim")
	ErrRoleClaimUnusable = errors.New("the role claim is unusable") // it is missing or malformed
	errNoSubject         = errors.New("the ID token has no subject (sub)")
)

// A Provider is a client for one issuer. It is safe for concurrent use.
type Provider struct {
	Settings
	client *http.Client

	discovered     atomic.Pointer[oidc.Provider] // nil until discovery succeeds
	rejectedSecret atomic.Pointer[string]        // the client secret that the issuer rejects; nil: none
}

// New returns a Provider. Discovery waits for the first sign-in, so a node can start while the
// issuer is down.
func New(s Settings) *Provider {
	return &Provider{Settings: s, client: &http.Client{Timeout: timeout, Transport: egress.NewTransport(nil)}}
}

// discover fetches and caches the issuer's discovery document.
func (p *Provider) discover(ctx context.Context) (*oidc.Provider, error) {
	if found := p.discovered.Load(); found != nil {
		return found, nil
	}
	found, err := oidc.NewProvider(ctx, p.Issuer)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrIssuerUnavailable, err)
	}
	p.discovered.Store(found)
	return found, nil
}

func (p *Provider) oauthConfig(issuer *oidc.Provider) oauth2.Config {
	scopes := []string{oidc.ScopeOpenID, "profile", "email"}
	for _, scope := range p.Scopes {
		if !slices.Contains(scopes, scope) {
			scopes = append(scopes, scope)
		}
	}
	return oauth2.Config{
		ClientID: p.ClientID, ClientSecret: p.ClientSecret, RedirectURL: p.CallbackURL(), Endpoint: issuer.Endpoint(), Scopes: scopes,
	}
}

// deriveFromSecret derives the state, nonce or PKCE verifier from the secret in the browser's cookie.
func deriveFromSecret(secret, purpose string) string {
	sum := sha256.Sum256([]byte(purpose + "\x00" + secret))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// BeginLogin returns the authorization URL for the browser that holds secret.
func (p *Provider) BeginLogin(ctx context.Context, secret string) (string, error) {
	return p.authorizationURL(ctx, secret)
}

// BeginFreshLogin is like BeginLogin, but asks the issuer not to reuse the browser's session.
func (p *Provider) BeginFreshLogin(ctx context.Context, secret string) (string, error) {
	prompt := "login"
	if p.Issuer == googleIssuer {
		prompt = "select_account" // Google does not support login
	}
	return p.authorizationURL(ctx, secret, oauth2.SetAuthURLParam("prompt", prompt))
}

func (p *Provider) authorizationURL(ctx context.Context, secret string, options ...oauth2.AuthCodeOption) (string, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.client), timeout)
	defer cancel()
	issuer, err := p.discover(ctx)
	if err != nil {
		return "", err
	}
	config := p.oauthConfig(issuer)
	options = append(options, oidc.Nonce(deriveFromSecret(secret, "nonce")), oauth2.S256ChallengeOption(deriveFromSecret(secret, "verifier")))
	return config.AuthCodeURL(deriveFromSecret(secret, "state"), options...), nil
}

// Authenticate verifies state, exchanges code and returns the authenticated person, whose address may be unverified.
// If only the role claim is at fault, it returns the person without a role, and the error.
func (p *Provider) Authenticate(ctx context.Context, secret, state, code string) (Identity, error) {
	if secret == "" || code == "" || subtle.ConstantTimeCompare([]byte(state), []byte(deriveFromSecret(secret, "state"))) != 1 {
		return Identity{}, ErrStateMismatch
	}
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.client), timeout)
	defer cancel()
	issuer, err := p.discover(ctx)
	if err != nil {
		return Identity{}, err
	}
	config := p.oauthConfig(issuer)
	if p.ReadClientSecret != nil {
		if config.ClientSecret, err = p.ReadClientSecret(); err != nil {
			return Identity{}, err
		}
	}
	token, err := p.exchangeCode(ctx, config, code, deriveFromSecret(secret, "verifier"))
	var retrieveErr *oauth2.RetrieveError
	switch {
	case errors.As(err, &retrieveErr) && retrieveErr.Response.StatusCode < http.StatusInternalServerError:
		return Identity{}, fmt.Errorf("the issuer rejects the code: %s %s", retrieveErr.Response.Status, retrieveErr.ErrorCode)
	case err != nil:
		return Identity{}, fmt.Errorf("%w: exchange the code: %w", ErrIssuerUnavailable, err)
	}
	text, _ := token.Extra("id_token").(string)
	id, err := issuer.Verifier(&oidc.Config{ClientID: p.ClientID}).Verify(ctx, text)
	if err != nil {
		p.discovered.Store(nil) // the issuer may have changed its signature algorithm or the URL of its keys
		return Identity{}, fmt.Errorf("verify the ID token: %w", err)
	}
	if subtle.ConstantTimeCompare([]byte(id.Nonce), []byte(deriveFromSecret(secret, "nonce"))) != 1 {
		return Identity{}, ErrStateMismatch
	}
	person, err := p.fetchIdentity(ctx, issuer, token, id)
	if err != nil {
		return person, err
	}
	person.IDToken, person.IssuedAt = text, id.IssuedAt
	return person, nil
}
