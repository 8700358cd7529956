package rest

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/httpapi/auth/secret"
)

// A browser lets any page send a request to any node that the browser can reach. Invariant: such
// a request changes nothing, whether or not access is controlled. Programs are unaffected,
// because they send neither Sec-Fetch-Site nor Origin.

// CodeCrossOrigin is the problem code for a write from a page of another origin.
const CodeCrossOrigin = "cross_origin"

// SameOrigin detects cross-origin requests from browsers.
var SameOrigin = http.NewCrossOriginProtection()

// rejectCrossSite rejects a write that a page of another origin made a browser send. proven
// says that the request's credentials are valid.
func rejectCrossSite(r *http.Request, hosts Hosts, proven bool) error {
	if isFromPeerConsole(r.Context()) || SameOrigin.Check(r) == nil || proven && hasBearerToken(r) || isConsoleBehindProxy(r, hosts) {
		return nil
	}
	return NewProblem(http.StatusForbidden, CodeCrossOrigin, "Cross-site request",
		"the request was rejected because a browser sent it from a page of another origin; open the console at Rondo's own address, or send a token. "+
			"If a proxy is in front of this node, have it pass on the Host header, or list the proxy's host and port in http.allowed_hosts")
}

// hasBearerToken reports whether a request carries a token. Browsers never add one by themselves,
// and a page can add one only where a proxy's CORS policy allows it.
func hasBearerToken(r *http.Request) bool {
	scheme, text, _ := strings.Cut(r.Header.Get(SecretHeader), " ")
	return strings.EqualFold(scheme, "Bearer") && secret.HasValidFormat(strings.TrimSpace(text))
}

// isConsoleBehindProxy recognizes the console behind a proxy that rewrites Host. Over plain HTTP
// browsers omit Sec-Fetch-Site, which leaves only Origin to compare. A page of another origin
// cannot set X-Forwarded-Host without a CORS preflight.
func isConsoleBehindProxy(r *http.Request, hosts Hosts) bool {
	origin, err := url.Parse(r.Header.Get("Origin"))
	if err != nil || origin.Host == "" || r.Header.Get("Sec-Fetch-Site") != "" {
		return false
	}
	return slices.ContainsFunc(slices.Concat(RequestedHosts(r), hosts.Allowed), func(host string) bool { return strings.EqualFold(host, origin.Host) })
}
