package egress

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"syscall"
	"time"
)

// NewClient returns a client for URLs that come from users. It checks each request against
// the current result of hosts, and follows no redirects. roots is nil except in tests.
func NewClient(hosts func() Allowlist, roots *tls.Config) *http.Client {
	direct := newLimitedTransport(roots)
	direct.Proxy = nil
	direct.DialContext = func(ctx context.Context, network, hostPort string) (net.Conn, error) {
		return hosts().dial(ctx, network, hostPort)
	}
	// The proxy itself usually has a private address, so this transport dials without a check, and must never connect directly.
	proxied := newLimitedTransport(roots)
	proxied.Proxy = func(request *http.Request) (*url.URL, error) {
		route, err := hosts().routeFor(request)
		if err == nil && route.proxy == nil {
			err = errors.New("the proxy was turned off during the request")
		}
		return route.proxy, err
	}
	return &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport:     allowlistTransport{hosts, NewTransport(direct), NewTransport(proxied)},
	}
}

type allowlistTransport struct {
	hosts           func() Allowlist
	direct, proxied *Transport
}

// RoundTrip implements http.RoundTripper.
func (g allowlistTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	hosts := g.hosts()
	route, err := hosts.routeFor(request)
	if err != nil {
		return nil, err
	}
	transport := g.direct
	if route.proxy != nil {
		transport = g.proxied
	}
	start := time.Now()
	response, err := transport.RoundTrip(request)
	hosts.history.recordRequest(request.URL.Scheme+"://"+route.hostPort, start, err)
	return response, err
}

// CloseIdleConnections forwards http.Client.CloseIdleConnections to the transports.
func (g allowlistTransport) CloseIdleConnections() {
	g.direct.CloseIdleConnections()
	g.proxied.CloseIdleConnections()
}

var errNotAllowed = errors.New("not_allowed")

// IsNotAllowed reports whether a request failed because its host is not listed or resolves to a
// forbidden address.
func IsNotAllowed(err error) bool { return errors.Is(err, errNotAllowed) || errors.Is(err, errPrivate) }

const (
	maxHeaderBytes = 16 << 10
	maxIdle        = 32
	maxIdlePerHost = 8
)

// newLimitedTransport returns a transport for servers that are not trusted.
func newLimitedTransport(roots *tls.Config) *http.Transport {
	t := newBaseTransport()
	t.TLSClientConfig = roots.Clone() // a transport modifies it
	t.MaxResponseHeaderBytes = maxHeaderBytes
	t.MaxIdleConns = maxIdle
	t.MaxIdleConnsPerHost = maxIdlePerHost
	t.DisableCompression = true // size limits apply to the bytes received
	return t
}

// dial connects to at, a URL's host:port, if its resolved address is allowed.
func (h Allowlist) dial(ctx context.Context, network, hostPort string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", hostPort, err)
	}
	listed := net.JoinHostPort(canonicalHost(host), port)
	dialer := net.Dialer{Timeout: dialTimeout, Resolver: h.resolver, Control: func(_, address string, _ syscall.RawConn) error {
		found, err := netip.ParseAddrPort(address)
		if err != nil {
			return fmt.Errorf("dial %s: %w", address, err)
		}
		return h.checkResolvedAddress(listed, found.Addr())
	}}
	return dialer.DialContext(ctx, network, hostPort) //nolint:wrapcheck // the client says whom it called
}

// WithoutURL strips the URL from err before logging, because paths and queries may contain
// tokens.
func WithoutURL(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		return wrapped.Err
	}
	return err
}

// DialTCP connects to a host:port for a protocol other than HTTP, under the same rules as a
// client from NewClient, but never through a proxy.
func (h Allowlist) DialTCP(ctx context.Context, hostPort string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil || !h.listsExactly(net.JoinHostPort(canonicalHost(host), port)) {
		return nil, fmt.Errorf("%w: %s is not listed in this node's webhook_hosts", errNotAllowed, hostPort)
	}
	start := time.Now()
	ctx, steps := trackSteps(ctx, nil)
	conn, err := h.dial(ctx, "tcp", hostPort)
	err = steps.wrapError(err)
	h.history.record(net.JoinHostPort(canonicalHost(host), port), start, err)
	return conn, err
}
