package helpdesk

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	// MaxResponseBytes limits a response body. A page of 100 tickets is less than a tenth of it.
	MaxResponseBytes = 8 << 20

	requestTimeout   = 20 * time.Second // per request
	maxRateLimitWait = 15 * time.Minute // upper bound on the provider's backoff
	maxErrorBytes    = 4 << 10          // how much of an error body is read
	userAgent        = "rondo-connector/1"
	contentTypeJSON  = "application/json"
)

// An API is an HTTP client for one provider account. It tracks the provider's rate limit, so all
// callers of an account should share one API.
type API struct {
	client *http.Client
	base   string
	errors provider.ErrorTable
	tokens *oauth.TokenSource // nil if requests carry their own credentials

	secrets []string // masked in the provider's messages

	responseDate atomic.Int64 // the Date header of the latest response that had one, in Unix seconds

	mu           sync.Mutex
	backoffUntil time.Time // end of the backoff

	cache sync.Map // cache of immutable results, by caller
}

// NewAPI returns an API for a base URL such as https://chat.example.com. client enforces the
// allowed hosts.
func NewAPI(client *http.Client, address string, table provider.ErrorTable) *API {
	return &API{client: client, errors: table, base: strings.TrimRight(address, "/")}
}

// A request describes one API call. An empty method means GET. The response is decoded into
// into, unless that is nil.
type request struct {
	method string
	path   string // path and query, or a full URL under the base URL
	header http.Header
	body   any // sent as JSON, or as a form if it is url.Values; nil for none
	into   any

	lenient bool // any JSON response, or none, means success
}

// read makes a read-only request. It first waits for any backoff, unless ctx ends.
func (a *API) read(ctx context.Context, r request) error {
	for began := time.Now(); ; {
		err := a.sendAuthorized(ctx, r)
		var failure *provider.Failure
		if !errors.As(err, &failure) || failure.Reason != provider.RateLimited {
			return err
		}
		if time.Since(began) >= maxRateLimitWait { // rate limiting itself is never reported
			failure.Reason = provider.Rejected
			failure.Detail = "the rate limit has lasted 15 minutes; send fewer requests with this account, or use another"
			return failure
		}
		if end, limited := ctx.Deadline(); limited && time.Until(end) < failure.RetryAfter {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(failure.RetryAfter):
		}
	}
}

// sendOnce sends a request once. Any error is a *Failure.
func (a *API) sendOnce(ctx context.Context, r request) error {
	if rest := a.remainingBackoff(); rest > 0 {
		return &provider.Failure{Reason: provider.RateLimited, Scope: provider.ScopeConnector, RetryAfter: rest}
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	req, err := a.newHTTPRequest(ctx, r)
	if err != nil {
		return err
	}
	response, err := a.client.Do(req)
	if err != nil {
		return provider.UnreachableFailure(err)
	}
	defer func() { _ = response.Body.Close() }() // the body has been read as far as needed
	var body []byte
	hasFailed := response.StatusCode < 200 || response.StatusCode > 299
	if hasFailed {
		body, _ = io.ReadAll(io.LimitReader(response.Body, maxErrorBytes)) // a truncated body is not the provider's
		addImpliedRetryAfter(response, body)
	}
	a.applyRateLimit(response)
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil {
		a.responseDate.Store(date.Unix())
	}
	if hasFailed {
		f := a.errors.Classify(effectiveStatus(response), []byte(a.maskSecret(string(body))))
		f.Detail = a.maskSecret(f.Detail) // the body may have had it in an escaped form
		f.RetryAfter = max(a.remainingBackoff(), 0)
		return f
	}
	return readJSON(response, r)
}

// maskSecret leaves a very short secret alone, because it would match parts of words.
func (a *API) maskSecret(text string) string {
	const minSecretBytes = 6
	for _, secret := range a.secrets {
		if len(secret) >= minSecretBytes {
			text = strings.ReplaceAll(text, secret, "***")
		}
	}
	return text
}

// send makes a request whose response body is optional.
func (a *API) send(ctx context.Context, r request) error {
	r.lenient = true
	return a.sendAuthorized(ctx, r)
}

func (a *API) newHTTPRequest(ctx context.Context, r request) (*http.Request, error) {
	address := r.path
	if strings.HasPrefix(address, "/") {
		address = a.base + address
	} else if !strings.HasPrefix(address, a.base+"/") {
		return nil, &provider.Failure{Reason: provider.Unreadable, Detail: "the link to the next page points to another server"}
	}
	var body io.Reader
	kind := contentTypeJSON
	switch b := r.body.(type) {
	case nil:
	case url.Values:
		body, kind = strings.NewReader(b.Encode()), "application/x-www-form-urlencoded"
	default:
		data, err := json.Marshal(b)
		if err != nil {
			return nil, &provider.Failure{Reason: provider.NotFound, Recovery: provider.NeedsOperator, Detail: "an id is not valid for this provider"}
		}
		body = bytes.NewReader(data)
	}
	req, err := http.NewRequestWithContext(ctx, r.method, address, body)
	if err != nil {
		return nil, &provider.Failure{Reason: provider.NotAllowed, Scope: provider.ScopeConnector, Recovery: provider.NeedsOperator, Detail: "the API address is not a valid URL"}
	}
	req.Header = r.header.Clone()
	req.Header.Set("Accept", contentTypeJSON)
	req.Header.Set("User-Agent", userAgent)
	if body != nil {
		req.Header.Set("Content-Type", kind)
	}
	return req, nil
}

// remainingBackoff returns the remaining backoff.
func (a *API) remainingBackoff() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Until(a.backoffUntil)
}

// addImpliedRetryAfter follows GitHub, which may name its secondary rate limit only in the message, and then demands a minute's pause.
func addImpliedRetryAfter(response *http.Response, body []byte) {
	hasHeaders := response.Header.Get("Retry-After") != "" || response.Header.Get("X-RateLimit-Remaining") == "0"
	if !hasHeaders && bytes.Contains(bytes.ToLower(body), []byte("secondary rate limit")) {
		response.Header.Set("Retry-After", "60")
	}
}

// effectiveStatus returns 429 for a 403 that reports a rate limit, as GitHub's does.
func effectiveStatus(response *http.Response) int {
	reportsLimit := response.Header.Get("Retry-After") != "" || response.Header.Get("X-RateLimit-Remaining") == "0"
	if response.StatusCode == http.StatusForbidden && reportsLimit {
		return http.StatusTooManyRequests
	}
	return response.StatusCode
}

// applyRateLimit starts a backoff if the response is rate limited or reports that no requests remain.
func (a *API) applyRateLimit(response *http.Response) {
	rest, limited := time.Duration(0), effectiveStatus(response) == http.StatusTooManyRequests
	retryAfter := egress.ParseRetryAfter(response.Header)
	switch {
	case limited && retryAfter != 0, response.StatusCode == http.StatusServiceUnavailable:
		rest = retryAfter
	case response.Header.Get("X-RateLimit-Remaining") == "0":
		at, err := strconv.ParseInt(response.Header.Get("X-RateLimit-Reset"), 10, 64)
		if err == nil {
			rest = time.Until(time.Unix(at, 0)) // a relative value reads as a time long past, which is harmless
		}
	}
	if limited && retryAfter == 0 {
		rest = max(rest, provider.DefaultBackoff)
	}
	if rest <= 0 {
		return
	}
	a.mu.Lock()
	a.backoffUntil = time.Now().Add(min(rest, maxRateLimitWait))
	a.mu.Unlock()
}

// readJSON rejects a body that is not JSON even if the caller needs no result, because a proxy's
// page can have status 200.
func readJSON(response *http.Response, r request) error {
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxResponseBytes+1))
	switch {
	case err != nil:
		return &provider.Failure{Reason: provider.Connection, Status: response.StatusCode, Detail: "the response was truncated", Uncertain: true}
	case len(body) > MaxResponseBytes:
		return &provider.Failure{Reason: provider.Unreadable, Status: response.StatusCode, Detail: fmt.Sprintf("the response exceeds %d bytes", MaxResponseBytes), Uncertain: true}
	}
	if (r.lenient || r.into == nil) && (len(body) == 0 || json.Valid(body)) {
		_ = json.Unmarshal(body, r.into) // the result is optional
		return nil
	}
	if err := json.Unmarshal(body, r.into); err != nil {
		return &provider.Failure{Reason: provider.Unreadable, Status: response.StatusCode, Detail: "the response has an unexpected format; check the API's URL", Uncertain: true}
	}
	return nil
}

// A looseID is a JSON string or number, kept verbatim. null decodes to "".
type looseID string

// UnmarshalJSON implements json.Unmarshaler.
func (i *looseID) UnmarshalJSON(raw []byte) error {
	*i = ""
	switch {
	case string(raw) == "null":
		return nil
	case raw[0] != '"':
		*i = looseID(raw)
		return nil
	}
	var s string
	if err := json.Unmarshal(raw, &s); err != nil {
		return fmt.Errorf("read an id: %w", err)
	}
	*i = looseID(s)
	return nil
}

// escapeSegment escapes an id as a path segment.
func escapeSegment(id string) string { return url.PathEscape(id) }

// fromUnixSeconds converts Unix seconds to a time. 0 gives the zero time.
func fromUnixSeconds(seconds int64) time.Time {
	if seconds <= 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// sendAuthorized makes one attempt. If the API uses OAuth and rejects its token, the request had no
// effect and is repeated once with a new token. Any error is a *Failure.
func (a *API) sendAuthorized(ctx context.Context, r request) error {
	if a.tokens == nil {
		return a.sendOnce(ctx, r)
	}
	for renewed := false; ; renewed = true {
		token, err := a.tokens.Token(ctx)
		if err != nil {
			return provider.TokenFailure(err, "client_id and client_secret")
		}
		r.header = r.header.Clone()
		r.header.Set("Authorization", "Bearer "+token)
		err = a.sendOnce(ctx, r)
		if f, failed := errors.AsType[*provider.Failure](err); !failed || f.Reason != provider.Unauthorized {
			return err
		}
		if a.tokens.Discard(token); renewed {
			return &provider.Failure{Reason: provider.Unauthorized, Scope: provider.ScopeConnector, Recovery: provider.NeedsOperator, Status: http.StatusUnauthorized, Detail: "a new access token was rejected; check that the OAuth client's owner is an active admin"}
		}
	}
}
