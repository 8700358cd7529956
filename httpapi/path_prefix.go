package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// CheckPrefix validates a prefix for Mount.
func CheckPrefix(prefix string) error {
	if prefix = strings.TrimSuffix(prefix, "/"); prefix == "" {
		return nil
	}
	if !rest.PrefixPattern.MatchString(prefix) {
		return errors.New("use a path such as /rondo or /tools/rondo, of letters, digits and - . _ ~")
	}
	first := "/" + strings.Split(prefix, "/")[1] + "/"
	isBelow := func(rt rest.Route) bool { return strings.HasPrefix(rt.Path+"/", first) }
	if first == rest.ConsoleFiles || slices.ContainsFunc(describeRoutes(), isBelow) {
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
		if remainder, found := strings.CutPrefix(r.URL.Path, prefix); prefix != "" && found && (remainder == "" || remainder[0] == '/') {
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawPath = "/"+strings.TrimPrefix(remainder, "/"), strings.TrimPrefix(r.URL.RawPath, prefix)
			r.Header.Set(rest.PrefixHeader, prefix)
		}
		if r.URL.Path == rest.ConsolePage && (r.Method == http.MethodGet || r.Method == http.MethodHead) && !acceptsHTML(r) {
			r = r.Clone(r.Context())
			r.URL.Path = "/readyz"
		}
		next.ServeHTTP(w, r)
	})
}
