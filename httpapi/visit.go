package httpapi

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

// A connectionInfo describes how a request reached this node. Browsers send the session cookie
// automatically, even on cross-site requests, so writes must come from the same origin (see
// cross_site.go).
type connectionInfo struct {
	address   string // client IP address, or its network for IPv6
	local     bool   // from this machine, without a proxy
	encrypted bool   // over TLS, at least as far as a trusted proxy
	ssoState  string // value of ssoStateCookie, during single sign-on
	prefix    string // path prefix behind a proxy, if it is known
}

func newConnectionInfo(r *http.Request) connectionInfo {
	v := connectionInfo{address: clientAddress(r), local: isLocalRequest(r), encrypted: r.TLS != nil || wasEncrypted(r.Context()), prefix: pathPrefix(r)}
	if c, err := r.Cookie(ssoStateCookie); err == nil {
		v.ssoState = c.Value
	}
	return v
}

// isTrusted reports whether the connection is safe for passwords and cookies.
func (v connectionInfo) isTrusted() bool { return v.encrypted || v.local }

type encryptedKey struct{}

// WithEncryption tags requests whose TLS was terminated before the server.
func WithEncryption(ctx context.Context) context.Context {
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
	if client := ClientOf(r.Context()); client != "" {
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

// sessionCookie holds the secret of a session.
const sessionCookie = "rondo_session"

// newSessionCookie returns the session cookie for a secret. An empty secret deletes the cookie.
func (v connectionInfo) newSessionCookie(text string) *http.Cookie {
	c := &http.Cookie{Name: sessionCookie, Value: text, Path: v.prefix + "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.encrypted,
		MaxAge: int((store.SessionMaxMs * time.Millisecond).Seconds())}
	if text == "" {
		c.MaxAge = -1
	}
	return c
}

// secretInCookie returns the secret in the session cookie, or "".
func secretInCookie(r *http.Request) string {
	if c, err := r.Cookie(sessionCookie); err == nil && secret.Is(c.Value) {
		return c.Value
	}
	return ""
}
