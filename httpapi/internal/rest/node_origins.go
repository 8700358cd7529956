package rest

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// The console fails over to another node when its own node dies. To a browser that is another
// origin, so each node must allow CORS requests from the other nodes' pages.

// anyHost is the canonical name of all loopback addresses.
const anyHost = "localhost"

// splitNodeAddress splits an address, mapping loopback addresses to anyHost.
func splitNodeAddress(address string) (host, port string) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return address, ""
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsLoopback() {
		host = anyHost
	}
	return host, port
}

// schemeOf returns the URL scheme that the client used.
func schemeOf(r *http.Request) string {
	if r.TLS != nil || wasEncrypted(r.Context()) {
		return "https"
	}
	return "http"
}

// OtherNodeOrigins returns the origins that the console can fail over to. Behind a proxy there are
// none, because the proxy handles failover. With access control on, only nodes on the same host
// are listed: the browser would not send the session cookie elsewhere, and unauthenticated
// callers should learn no more.
func (a *API) OtherNodeOrigins(r *http.Request) []string {
	if len(r.Header["Forwarded"])+len(r.Header["X-Forwarded-For"]) > 0 || PathPrefix(r) != "" {
		return nil
	}
	ownHost, ownPort := splitNodeAddress(r.Host)
	var list []string
	v := a.Auth.View()
	for node := range v.Nodes.All() {
		host, port := splitNodeAddress(node.HTTP)
		if node.Removed || port == "" || host == ownHost && port == ownPort || v.Settings.AccessControlOn && host != ownHost {
			continue
		}
		name, _, _ := net.SplitHostPort(node.HTTP) // splitNodeAddress has already validated it
		if host == ownHost {
			name = hostname(r.Host)
		}
		list = append(list, schemeOf(r)+"://"+net.JoinHostPort(name, port))
	}
	return list
}

// hostname returns a host without its port and brackets.
func hostname(address string) string {
	return (&url.URL{Host: address}).Hostname()
}

type peerConsoleKey struct{}

// isFromPeerConsole reports whether the request came from another node's page.
func isFromPeerConsole(ctx context.Context) bool {
	marked, _ := ctx.Value(peerConsoleKey{}).(bool)
	return marked
}

// AllowPeerConsoleCORS adds CORS headers for the other nodes' pages.
func (a *API) AllowPeerConsoleCORS(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		origin := r.Header.Get("Origin")
		if origin == "" || !isClusterNodeOrigin(a.Auth.View(), r, origin) {
			next.ServeHTTP(w, r)
			return
		}
		header := w.Header()
		header.Set("Access-Control-Allow-Origin", origin)
		header.Set("Access-Control-Allow-Credentials", "true")
		header.Set("Access-Control-Expose-Headers", "ETag, Idempotency-Replayed, Retry-After, Rondo-Events, Rondo-Index, Rondo-Outcome, "+RequestIDHeader)
		header.Add("Vary", "Origin")
		if r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != "" {
			header.Set("Access-Control-Allow-Methods", "GET, PUT, POST, PATCH, DELETE")
			header.Set("Access-Control-Allow-Headers", "Content-Type, Idempotency-Key, If-Match, If-None-Match, Last-Event-ID, "+RequestIDHeader+", "+traceHeader+", "+ActorHeader)
			header.Set("Access-Control-Max-Age", "600")
			w.WriteHeader(http.StatusNoContent)
			return
		}
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), peerConsoleKey{}, true)))
	})
}

// isClusterNodeOrigin reports whether origin belongs to a node of the cluster.
func isClusterNodeOrigin(v *store.State, r *http.Request, origin string) bool {
	address, ok := strings.CutPrefix(origin, schemeOf(r)+"://")
	if !ok {
		return false
	}
	host, port := splitNodeAddress(address)
	for node := range v.Nodes.All() {
		if nodeHost, nodePort := splitNodeAddress(node.HTTP); !node.Removed && port != "" && host == nodeHost && port == nodePort {
			return true
		}
	}
	return false
}

// Pages link with relative URLs, so they work under any path prefix. The prefix is needed only for
// what cannot be relative: the path of a cookie, and URLs that other systems call or sign.

// PrefixHeader carries the prefix that was stripped from a request's path. It need not come from a
// trusted proxy, because it affects only the uncached response to the same request.
const PrefixHeader = "X-Forwarded-Prefix"

// PrefixPattern admits no empty or dot segment and nothing that needs escaping, so a prefix cannot
// name another host and is safe in HTML and cookies.
var PrefixPattern = regexp.MustCompile(`^(/[\w~-][\w.~-]*)+$`)

// PathPrefix returns the path prefix under which the client reached this node, or "".
func PathPrefix(r *http.Request) string {
	if prefix := strings.TrimSuffix(r.Header.Get(PrefixHeader), "/"); prefix != "" && PrefixPattern.MatchString(prefix) {
		return prefix
	}
	return ""
}

// RequestedHosts returns the hosts and ports that the client may have requested.
func RequestedHosts(r *http.Request) []string {
	first := func(header string) string {
		value, _, _ := strings.Cut(r.Header.Get(header), ",")
		return strings.TrimSpace(value)
	}
	hosts := []string{r.Host}
	if name := first("X-Forwarded-Host"); name != "" {
		hosts = append(hosts, name)
	}
	if port := first("X-Forwarded-Port"); port != "" {
		host := hosts[len(hosts)-1]
		name, _, err := net.SplitHostPort(host)
		if err != nil {
			name = strings.Trim(host, "[]")
		}
		hosts = append(hosts, net.JoinHostPort(name, port))
	}
	return hosts
}
