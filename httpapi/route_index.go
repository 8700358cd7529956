package httpapi

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// A routeKey is a route lookup key: the method, the path segment after /v1/, and the number of
// segments.
type routeKey struct {
	method, resource string
	parts            int
}

// A routeIndex finds the route of a request that is nested in another one, as in a batch.
type routeIndex struct {
	reads  []*route
	writes map[routeKey][]*route
}

// newRouteIndex indexes a route table, which must not change afterwards.
func newRouteIndex(routes []route) *routeIndex {
	x := &routeIndex{writes: map[routeKey][]*route{}}
	for i, rt := range routes {
		if parts := strings.Split(rt.path, "/"); len(parts) > 2 && slices.Contains(writeMethods, rt.method) {
			at := routeKey{rt.method, parts[2], len(parts)}
			x.writes[at] = append(x.writes[at], &routes[i])
		} else if rt.method == http.MethodGet {
			x.reads = append(x.reads, &routes[i])
		}
	}
	return x
}

// findWriteRoute returns the write route for an escaped path, and the path variables.
func (x *routeIndex) findWriteRoute(method, path string) (*route, map[string]string) {
	parts := strings.Split(path, "/")
	if len(parts) < 3 {
		return nil, nil
	}
	resourceKind, err := url.PathUnescape(parts[2])
	if err != nil {
		return nil, nil
	}
	for _, rt := range x.writes[routeKey{method, resourceKind, len(parts)}] {
		if variables, ok := matchPathPattern(rt.path, parts); ok {
			return rt, variables
		}
	}
	return nil, nil
}

// matchPathPattern returns the variables of a route's path pattern, which must have as many segments as parts.
func matchPathPattern(pattern string, parts []string) (map[string]string, bool) {
	variables := map[string]string{}
	for i, part := range parts {
		var name string
		name, pattern, _ = strings.Cut(pattern, "/")
		text, err := url.PathUnescape(part)
		variable, isVariable := strings.CutPrefix(name, "{")
		switch {
		case err != nil, !isVariable && name != text, text == "" && i > 0:
			return nil, false
		case isVariable:
			variables[strings.TrimSuffix(variable, "}")] = text
		}
	}
	return variables, true
}

// findReadRoute returns the GET route for an escaped path, and the path variables. It considers
// only the routes with one of the given path patterns.
func (x *routeIndex) findReadRoute(path string, patterns []string) (*route, map[string]string) {
	parts := strings.Split(path, "/")
	for _, rt := range x.reads {
		if slices.Contains(patterns, rt.path) && strings.Count(rt.path, "/")+1 == len(parts) {
			if variables, ok := matchPathPattern(rt.path, parts); ok {
				return rt, variables
			}
		}
	}
	return nil, nil
}
