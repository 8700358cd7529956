package oauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"

	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	requestTimeout  = 20 * time.Second
	renewalMargin   = time.Minute      // at most half of a token's lifetime
	defaultLifetime = 30 * time.Minute // if the provider states none
	rejectionPause  = 10 * time.Second // between requests with rejected credentials
	maxDetailRunes  = 200
)

// A TokenSource caches one access token and renews it before it expires. It is safe for concurrent
// use, and concurrent callers share one token request.
type TokenSource struct {
	client *http.Client
	fetch  func(context.Context) (*oauth2.Token, error)
	busy   chan struct{} // a lock around fetch that a caller can stop waiting for

	mu       sync.Mutex
	token    string
	rejected error
	until    time.Time // when token or rejected stops being reused
}

func newSource(client *http.Client, fetch func(context.Context) (*oauth2.Token, error)) *TokenSource {
	return &TokenSource{client: client, fetch: fetch, busy: make(chan struct{}, 1)}
}

// Token returns a valid access token. If the token endpoint responds with an error status, the
// error is an *Error. Other errors wrap the HTTP client's, so egress.IsNotAllowed applies to them.
func (s *TokenSource) Token(ctx context.Context) (string, error) {
	select {
	case s.busy <- struct{}{}:
		defer func() { <-s.busy }()
	case <-ctx.Done():
		return "", fmt.Errorf("wait for an access token: %w", ctx.Err())
	}
	if token, err := s.cachedToken(); token != "" || err != nil {
		return token, err
	}
	requestedAt := time.Now()
	token, err := s.requestToken(ctx)

	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		if failure, ok := errors.AsType[*Error](err); ok && failure.IsPermanent() {
			s.token, s.rejected, s.until = "", err, time.Now().Add(rejectionPause)
		}
		return "", err
	}
	lifetime := defaultLifetime
	if !token.Expiry.IsZero() {
		lifetime = time.Until(token.Expiry)
	}
	s.token, s.rejected, s.until = token.AccessToken, nil, requestedAt.Add(lifetime-min(renewalMargin, lifetime/2))
	return s.token, nil
}

// Discard drops a token that the provider has rejected. It does nothing if the token has been
// replaced already, so requests that fail together cause one renewal.
func (s *TokenSource) Discard(token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.token == token {
		s.token = ""
	}
}

func (s *TokenSource) cachedToken() (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.until) {
		return s.token, s.rejected
	}
	return "", nil
}

func (s *TokenSource) requestToken(ctx context.Context) (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	bound := &contextTransport{ctx: ctx, next: cmp.Or(s.client.Transport, http.DefaultTransport)}
	client := *s.client
	client.Transport = bound
	token, err := s.fetch(context.WithValue(ctx, oauth2.HTTPClient, &client))
	if response, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		return nil, parseTokenError(response)
	}
	switch {
	case bound.err != nil:
		return nil, fmt.Errorf("request an access token: %w", egress.WithoutURL(bound.err))
	case err != nil || token.AccessToken == "":
		return nil, errors.New("request an access token: the response has no token; check the token URL")
	}
	return token, nil
}

// A contextTransport applies a context to one token request and records its transport error.
// Package jwt ignores the context, and flattens errors into text.
type contextTransport struct {
	ctx  context.Context //nolint:containedctx // lives for one request
	next http.RoundTripper
	err  error
}

// RoundTrip implements http.RoundTripper.
func (b *contextTransport) RoundTrip(request *http.Request) (response *http.Response, err error) {
	response, b.err = b.next.RoundTrip(request.WithContext(b.ctx))
	return response, b.err
}

// An Error is an error response of a token endpoint. Its text contains only the status and the
// provider's error fields, so it can be logged and shown.
type Error struct {
	Status      int
	Code        string // such as invalid_client; may be empty
	Description string
}

// IsPermanent reports whether the request will keep failing until an operator corrects the credentials.
func (e *Error) IsPermanent() bool {
	return e.Status < http.StatusInternalServerError && e.Status != http.StatusTooManyRequests && e.Status != http.StatusRequestTimeout
}

func (e *Error) Error() string {
	text := fmt.Sprintf("the token request failed with status %d", e.Status)
	for _, part := range []string{e.Code, e.Description} {
		if part != "" {
			text += ": " + part
		}
	}
	return text
}

// oneLine shortens a provider's text for logs and the connector's status.
func oneLine(text string) string {
	runes := []rune(strings.Join(strings.Fields(text), " "))
	return string(runes[:min(len(runes), maxDetailRunes)])
}
