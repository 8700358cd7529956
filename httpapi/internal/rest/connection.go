package rest

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

type (
	clientKey     struct{}
	connectionKey struct{}
)

// WithClient tags a context with the client's identity. Each client gets one fair share of the
// node's capacity, however much it sends. Untagged requests count as one client.
func WithClient(ctx context.Context, client string) context.Context {
	return context.WithValue(ctx, clientKey{}, client)
}

// ClientIDOf returns the client set by WithClient. It also works inside the methods of Cluster.
func ClientIDOf(ctx context.Context) string {
	client, _ := ctx.Value(clientKey{}).(string)
	return client
}

// A Connection is notified of the progress of its requests. The server uses it to limit
// concurrent reads and to slow down clients that ignore Retry-After.
type Connection interface {
	// Judged is called when a request has been read and validated, before it waits or is
	// answered. It may be called more than once per request.
	Judged()

	// Refused is called before a 429 or 503 too_many_connections response. The response is sent
	// when Refused returns.
	Refused()
}

// WithConnection tags a context with the request's connection.
func WithConnection(ctx context.Context, c Connection) context.Context {
	return context.WithValue(ctx, connectionKey{}, c)
}

// NotifyJudged tells the request's Connection, if it has one, that the request was judged.
func NotifyJudged(ctx context.Context) {
	if c, ok := ctx.Value(connectionKey{}).(Connection); ok {
		c.Judged()
	}
}

func (p *Problem) notifyConnection(ctx context.Context) {
	if p.Body.Status != http.StatusTooManyRequests && p.Body.Code != codeTooManyConnections {
		return
	}
	if c, ok := ctx.Value(connectionKey{}).(Connection); ok {
		c.Refused()
	}
}

// A ConnectionInfo describes how a request reached this node. Browsers send the session cookie
// automatically, even on cross-site requests, so writes must come from the same origin (see
// cross_site.go).
type ConnectionInfo struct {
	Address   string // client IP address, or its network for IPv6
	Local     bool   // from this machine, without a proxy
	Encrypted bool   // over TLS, at least as far as a trusted proxy
	SSOState  string // value of SSOStateCookie, during single sign-on
	Prefix    string // path prefix behind a proxy, if it is known
}

// NewConnectionInfo describes how r reached this node.
func NewConnectionInfo(r *http.Request) ConnectionInfo {
	v := ConnectionInfo{Address: clientAddress(r), Local: isLocalRequest(r), Encrypted: r.TLS != nil || wasEncrypted(r.Context()), Prefix: PathPrefix(r)}
	if c, err := r.Cookie(SSOStateCookie); err == nil {
		v.SSOState = c.Value
	}
	return v
}

// IsTrusted reports whether the connection is safe for passwords and cookies.
func (v ConnectionInfo) IsTrusted() bool { return v.Encrypted || v.Local }

type encryptedKey struct{}

// WithUpstreamTLS tags requests whose TLS was terminated before the server.
func WithUpstreamTLS(ctx context.Context) context.Context {
	return context.WithValue(ctx, encryptedKey{}, true)
}

func wasEncrypted(ctx context.Context) bool {
	if marked, _ := ctx.Value(encryptedKey{}).(bool); marked {
		return true
	}
	c, ok := ctx.Value(connectionKey{}).(interface{ Encrypted() bool })
	return ok && c.Encrypted()
}

// clientAddress returns the client set by WithClient, or else the peer's IP address.
func clientAddress(r *http.Request) string {
	if client := ClientIDOf(r.Context()); client != "" {
		return client
	}
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	return from.Addr().Unmap().String()
}

// isLocalRequest reports whether a request comes from this machine without a proxy.
func isLocalRequest(r *http.Request) bool {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	forwarded := len(r.Header["Forwarded"])+len(r.Header["X-Forwarded-For"]) > 0
	return err == nil && from.Addr().Unmap().IsLoopback() && !forwarded
}

// SessionCookie holds the secret of a session.
const SessionCookie = "rondo_session"

// NewSessionCookie returns the session cookie for a secret. An empty secret deletes the cookie.
func (v ConnectionInfo) NewSessionCookie(text string) *http.Cookie {
	c := &http.Cookie{Name: SessionCookie, Value: text, Path: v.Prefix + "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.Encrypted,
		MaxAge: int((store.SessionMaxMs * time.Millisecond).Seconds())}
	if text == "" {
		c.MaxAge = -1
	}
	return c
}

// secretInCookie returns the secret in the session cookie, or "".
func secretInCookie(r *http.Request) string {
	if c, err := r.Cookie(SessionCookie); err == nil && secret.HasValidFormat(c.Value) {
		return c.Value
	}
	return ""
}

type spareConnectionKey struct{}

// Spare tags a connection that exceeds the connection limit. The server reserves a few such
// connections so that operators and probes always get through, and other clients get an error
// that explains why they do not. For ordinary connections, see Options.MaxInFlight.
func Spare(ctx context.Context) context.Context {
	return context.WithValue(ctx, spareConnectionKey{}, true)
}

// IsSpareConnection reports whether a request arrived on a spare connection.
func IsSpareConnection(ctx context.Context) bool {
	marked, _ := ctx.Value(spareConnectionKey{}).(bool)
	return marked
}

type fairShareClientKey struct{}

// WithFairShareClient tags a client that holds no more than its fair share of connections. On a spare
// connection it is served normally, except that the connection closes after the response and
// cannot carry a stream.
func WithFairShareClient(ctx context.Context) context.Context {
	return context.WithValue(ctx, fairShareClientKey{}, true)
}

func isFairShareClient(ctx context.Context) bool {
	marked, _ := ctx.Value(fairShareClientKey{}).(bool)
	return marked
}

const codeTooManyConnections = "too_many_connections"

// TooManyConnectionsProblem returns the problem for a non-operator request on a spare connection.
func TooManyConnectionsProblem() *Problem {
	p := NewProblem(http.StatusServiceUnavailable, codeTooManyConnections, "Too many connections",
		"this node has reached its connection limit; close idle connections, then retry or use another node")
	p.RetryAfter = time.Second
	p.Body.RetryInfo = &RetryInfo{Outcome: OutcomeRejected}
	return p
}

// SSOStateCookie holds the secret that ties the issuer's callback to the browser that started the
// sign-in.
const SSOStateCookie = "rondo_openid"
