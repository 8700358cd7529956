// Package access serves access control: tokens, sign-in with a password or single sign-on (SSO),
// and the audit log.
//
// It issues and revokes credentials. Package rest checks them on each request. Start with
// access.go.
package access

import "github.com/rondohq/rondo/httpapi/internal/rest"

// RouteGroups are the routes of this package, by subject. Package httpapi puts them in order.
type RouteGroups struct {
	Access     []rest.Route
	Tokens     []rest.Route
	Audit      []rest.Route
	SignIn     []rest.Route
	Identities []rest.Route
	SSO        []rest.Route
}

// Routes returns the routes of this package. The caller must not change them.
func Routes() RouteGroups {
	return RouteGroups{
		Access:     accessRoutes,
		Tokens:     tokenRoutes,
		Audit:      auditRoutes,
		SignIn:     signInRoutes,
		Identities: identityRoutes,
		SSO:        ssoRoutes,
	}
}
