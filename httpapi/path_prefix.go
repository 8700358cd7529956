package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/httpapi/auth/openid"
)

// Pages link with relative URLs, so they work under any path prefix. The prefix is needed only for
// what cannot be relative: the path of a cookie, and URLs that other systems call or sign.

// prefixHeader carries the prefix that was stripped from a request's path. It need not come from a
// trusted proxy, because it affects only the uncached response to the same request.
const prefixHeader = "X-Forwarded-Prefix"

// prefixPattern admits no empty or dot segment and nothing that needs escaping, so a prefix cannot
// name another host and is safe in HTML and cookies.
var prefixPattern = regexp.MustCompile(`^(/[\w~-][\w.~-]*)+$`)

// pathPrefix returns the path prefix under which the client reached this node, or "".
func pathPrefix(r *http.Request) string {
	if prefix := strings.TrimSuffix(r.Header.Get(prefixHeader), "/"); prefix != "" && prefixPattern.MatchString(prefix) {
		return prefix
	}
	return ""
}

// CheckPrefix validates a prefix for Mount.
func CheckPrefix(prefix string) error {
	if prefix = strings.TrimSuffix(prefix, "/"); prefix == "" {
		return nil
	}
	if !prefixPattern.MatchString(prefix) {
		return errors.New("use a path such as /rondo or /tools/rondo, of letters, digits and - . _ ~")
	}
	first := "/" + strings.Split(prefix, "/")[1] + "/"
	if first == consoleFiles || slices.ContainsFunc(routes, func(rt route) bool { return strings.HasPrefix(rt.path+"/", first) }) {
		return fmt.Errorf("%s is one of Rondo's own paths; choose another prefix", strings.TrimSuffix(first, "/"))
	}
	if strings.Contains(prefix+"/", "/v1/") {
		return errors.New("clients would take /v1 for the start of an API path; choose another prefix")
	}
	return nil
}

// Mount adapts a node's handler to proxies and load balancers. It serves next both at the root,
// for probes and local commands, and under prefix, which may be empty. It also answers GET / like
// /readyz unless the client is a browser, because many load balancers probe that path by default.
func Mount(prefix string, next http.Handler) http.Handler {
	prefix = strings.TrimSuffix(prefix, "/")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if rest, found := strings.CutPrefix(r.URL.Path, prefix); prefix != "" && found && (rest == "" || rest[0] == '/') {
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawPath = "/"+strings.TrimPrefix(rest, "/"), strings.TrimPrefix(r.URL.RawPath, prefix)
			r.Header.Set(prefixHeader, prefix)
		}
		if r.URL.Path == consolePage && (r.Method == http.MethodGet || r.Method == http.MethodHead) && !acceptsHTML(r) {
			r = r.Clone(r.Context())
			r.URL.Path = "/readyz"
		}
		next.ServeHTTP(w, r)
	})
}

// ssoPathPrefix returns the path prefix during single sign-on. The redirect URL has it even if the
// proxy does not send it.
func ssoPathPrefix(a *api, c *request) string {
	if c.principal.prefix != "" || a.auth.sso == nil {
		return c.principal.prefix
	}
	at, err := url.Parse(a.auth.sso.RedirectURL)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(at.EscapedPath(), openid.CallbackPath)
}

// withPrefixedRedirects wraps a step of single sign-on so that its redirects to Rondo's pages keep the prefix.
func withPrefixedRedirects(step func(*api, *request) (response, error)) func(*api, *request) (response, error) {
	return func(a *api, c *request) (response, error) {
		got, err := step(a, c)
		if to := got.header.Get("Location"); strings.HasPrefix(to, "/") {
			got.header.Set("Location", ssoPathPrefix(a, c)+to)
		}
		return got, err
	}
}
