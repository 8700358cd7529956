// Package contacts serves contacts, their accounts and duplicates, and form submissions.
//
// Start with contacts.go. list.go filters and searches contacts, and settings.go has the
// qualification criteria and the default phone region.
package contacts

import "github.com/rondohq/rondo/httpapi/internal/rest"

// RouteGroups are the routes of this package, by subject. Package httpapi puts them in order.
type RouteGroups struct {
	Contacts   []rest.Route
	Accounts   []rest.Route
	Criteria   []rest.Route
	Numbering  []rest.Route
	Duplicates []rest.Route
}

// Routes returns the routes of this package. The caller must not change them.
func Routes() RouteGroups {
	return RouteGroups{
		Contacts:   contactRoutes,
		Accounts:   accountRoutes,
		Criteria:   criteriaRoutes,
		Numbering:  numberingRoutes,
		Duplicates: duplicateRoutes,
	}
}

// The converters with which a simulation replays revisions.
var (
	ContactRevisions = rest.NewRevisionConverter(&ContactResource)
	AccountRevisions = rest.NewRevisionConverter(&AccountResource)
)
