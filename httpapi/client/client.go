// Package client is the Go client for a Rondo cluster.
//
// A Client uses one node until it fails, then fails over to the next. It retries a write with
// the same Idempotency-Key, so a lost response never causes a duplicate. Common gateway
// operations have methods, and Do sends any other request. The package imports only the standard
// library. It does not balance load (see StartAt), cache, log or follow redirects.
//
// Read client.go first, then request.go (retries), node_watch.go (silent nodes), gateway.go (typed methods),
// batch.go, events.go and problem.go (errors).
package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// UserAgent is the client's User-Agent header.
const UserAgent = "rondo-client"

// DefaultTimeout is the timeout per attempt if Options.Timeout is 0.
const DefaultTimeout = 10 * time.Second

// Client limits.
const (
	ServersMax       = 64
	KeyMaxChars      = 128
	maxResponseBytes = 16 << 20
)

// Options configures New.
type Options struct {
	// Servers lists the nodes' base URLs, as "http://127.0.0.1:4600" or "127.0.0.1:4600". A
	// URL may end in a proxy's path prefix. Give between 1 and ServersMax.
	Servers []string
	// Actor, such as "agent:mallory", is sent as Rondo-Actor unless it is empty.
	Actor string
	// Token is the bearer token, required once access control is on.
	Token string
	// TokenFor, if set, overrides Token. It is called for each request. After a 401, the request is
	// repeated once if the token has changed meanwhile.
	TokenFor func(server string) string
	// Timeout limits one attempt; 0 means DefaultTimeout. Use the context to limit a request
	// including its retries. A long poll's wait is added to Timeout, and so is a calendar preview's.
	Timeout time.Duration
	// Lonely limits the retries while no node accepts a connection; 0 means until the context
	// ends.
	Lonely time.Duration
	// TLS configures https connections; nil uses the settings of http.DefaultTransport.
	TLS *tls.Config
	// Transport, if set, replaces the client's own connections, and TLS is ignored.
	Transport http.RoundTripper
}

// A Client sends requests to one cluster. It is safe for concurrent use.
type Client struct {
	servers            []string
	actor              string
	token              func(server string) string
	timeout            time.Duration
	unreachableTimeout time.Duration
	http               *http.Client
	current            *atomic.Int64 // index of the preferred node
	probes             *latestProbes

	batcher *writeBatcher // batches writes; nil sends each separately
}

// A Meta holds the metadata of a response.
type Meta struct {
	Status   int    // 0 if no node responded
	Index    uint64 // Rondo-Index, a Raft index; 0 when absent
	Outcome  string // Rondo-Outcome: committed, rejected or unknown
	Replayed bool   // Idempotency-Replayed: the request had already been applied
	Server   string // the node that responded last
	Attempts int    // attempts made, including the last
	Key      string // the Idempotency-Key of all attempts; empty for reads

	// Revision is the ETag, for IfMatch; 0 when absent. After a write it covers no later write, unlike the revision in the body.
	Revision uint64

	retryAfter time.Duration
	connected  bool // the last attempt had a connection
}

// New returns a client for the nodes of one cluster. It does not connect.
func New(o Options) (*Client, error) {
	if len(o.Servers) == 0 || len(o.Servers) > ServersMax {
		return nil, fmt.Errorf("%d servers given: give 1 to %d, such as http://127.0.0.1:4600", len(o.Servers), ServersMax)
	}
	if strings.ContainsFunc(o.Actor, isUnprintable) {
		return nil, fmt.Errorf("actor %q: use printable ASCII, such as agent:mallory", o.Actor)
	}
	var servers []string
	for _, s := range o.Servers {
		base, err := baseURL(s)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(servers, base) {
			servers = append(servers, base)
		}
	}
	if o.Timeout <= 0 {
		o.Timeout = DefaultTimeout
	}
	if o.TLS == nil {
		o.TLS = defaultTLS()
	}
	if o.TokenFor == nil {
		o.TokenFor = func(string) string { return o.Token }
	}
	var transport http.RoundTripper = &http.Transport{
		TLSClientConfig:     o.TLS,
		DialContext:         (&net.Dialer{Timeout: 2 * time.Second}).DialContext,
		MaxIdleConnsPerHost: 256,
		IdleConnTimeout:     60 * time.Second,
	}
	if o.Transport != nil {
		transport = o.Transport
	}
	return &Client{servers: servers, actor: o.Actor, token: o.TokenFor, timeout: o.Timeout, unreachableTimeout: o.Lonely, current: new(atomic.Int64),
		probes: new(latestProbes), http: &http.Client{Transport: transport, CheckRedirect: disableRedirects}}, nil
}

func isUnprintable(r rune) bool { return r < ' ' || r > '~' }

// disableRedirects disables redirects. Nodes never redirect, so a redirect comes from something else.
func disableRedirects(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

func baseURL(server string) (string, error) {
	s := strings.TrimSpace(server)
	if !strings.Contains(s, "://") {
		s = "http://" + s
	}
	u, err := url.Parse(s)
	if err != nil || u.Host == "" || u.RawQuery != "" || u.Fragment != "" || u.User != nil ||
		(u.Scheme != "http" && u.Scheme != "https") {
		return "", fmt.Errorf("server %q: use the form http://127.0.0.1:4600", server)
	}
	prefix := strings.TrimRight(u.EscapedPath(), "/") // behind a reverse proxy
	if strings.Contains(prefix+"/", "/v1/") {
		return "", fmt.Errorf("server %q: omit /v1 and what follows it, as in https://example.com or https://example.com/rondo", server)
	}
	return u.Scheme + "://" + u.Host + prefix, nil
}

// Servers returns the distinct node URLs in the order of Options.Servers. DoOn and StartAt take
// indexes into this list.
func (c *Client) Servers() []string { return slices.Clone(c.servers) }

// StartAt returns a client that shares c's connections but fails over independently, starting at
// index server modulo the number of nodes.
func (c *Client) StartAt(server int) *Client {
	other := *c
	other.current = new(atomic.Int64)
	n := len(c.servers)
	other.current.Store(int64((server%n + n) % n))
	return &other
}

// Close closes idle connections. Requests in flight are not affected.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// A CallOption configures one request.
type CallOption func(*request)

// Key sets the Idempotency-Key (1 to KeyMaxChars characters) instead of generating one. Use it
// for a request that an earlier process may already have sent.
func Key(key string) CallOption { return func(c *request) { c.key = key } }

// Once disables retries and returns the first response, even a 503. Use it for health checks.
func Once() CallOption { return func(c *request) { c.once = true } }

// IfMatch applies a write only if the resource is at revision or, for revision 0, does not
// exist. Otherwise the request fails with 412.
func IfMatch(revision uint64) CallOption {
	return func(c *request) { c.ifMatch = &revision }
}

// Do sends a request and decodes the response into out. A nil out discards the body, a *[]byte
// receives it raw, and anything else is decoded as JSON. A non-nil body is sent as JSON.
//
// If a node is unreachable, the response is lost, or the status is 429, 502, 503 or 504, Do
// retries on the next node until ctx ends. The backoff grows from 20 ms to 1 s and honours
// Retry-After. All attempts of a write carry the same Idempotency-Key, except messages, which
// are deduplicated by id. Do also leaves a node that stays silent and fails its readiness check,
// within a second or half of the time that ctx allows.
//
// The Meta is never nil. The error is a *Problem for an error response, an *UnansweredError if
// ctx ends first, or another error for an invalid request or response.
func (c *Client) Do(ctx context.Context, method, path string, body, out any, opts ...CallOption) (*Meta, error) {
	return c.do(ctx, request{method: method, path: path, pinnedNode: -1}, body, out, opts)
}

// DoOn is like Do but uses only the node at index server in Servers.
func (c *Client) DoOn(ctx context.Context, server int, method, path string, body, out any, opts ...CallOption) (*Meta, error) {
	if server < 0 || server >= len(c.servers) {
		return &Meta{}, fmt.Errorf("server %d of %d does not exist", server, len(c.servers))
	}
	return c.do(ctx, request{method: method, path: path, pinnedNode: server}, body, out, opts)
}

func (c *Client) do(ctx context.Context, req request, body, out any, opts []CallOption) (*Meta, error) {
	for _, opt := range opts {
		opt(&req)
	}
	if err := req.prepare(body); err != nil {
		return &Meta{}, fmt.Errorf("%s %s: %w", req.method, req.path, err)
	}
	send := c.send
	if c.batcher != nil && (c.batcher.dryRun || req.isBatchable()) {
		send = c.batcher.send
	}
	meta, response, err := send(ctx, &req)
	if err != nil {
		return meta, err
	}
	if err := decodeResponse(response, out); err != nil {
		return meta, fmt.Errorf("%s %s: unexpected response from %s (is it a Rondo node of this version?): %w",
			req.method, req.path, meta.Server, err)
	}
	return meta, nil
}

// prepare validates and completes a request before its first attempt.
func (c *request) prepare(body any) error {
	if !strings.HasPrefix(c.path, "/") {
		return errors.New("the path must begin with /")
	}
	if _, err := http.NewRequest(c.method, "http://node"+c.path, nil); err != nil {
		return fmt.Errorf("build the request: %w", err)
	}
	if body != nil {
		payload, err := json.Marshal(withFormID(c.path, body, cmp.Or(c.key, rand.Text())))
		if err != nil {
			return fmt.Errorf("encode the body: %w", err)
		}
		c.payload = payload
	}
	if !c.acceptsIdempotencyKey() {
		c.key = ""
		return nil
	}
	if c.key == "" {
		c.key = rand.Text()
	}
	if len(c.key) > KeyMaxChars {
		return fmt.Errorf("the idempotency key has %d characters, the limit is %d", len(c.key), KeyMaxChars)
	}
	if strings.ContainsFunc(c.key, isUnprintable) {
		return fmt.Errorf("the idempotency key %q: use printable ASCII", c.key)
	}
	return nil
}

func decodeResponse(response []byte, out any) error {
	if raw, ok := out.(*[]byte); ok {
		*raw = response
		return nil
	}
	if out == nil || len(response) == 0 {
		return nil
	}
	return json.Unmarshal(response, out)
}
