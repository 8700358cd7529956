package rest

import (
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A routeKind selects the behaviour that a route shares with others.
type routeKind uint8

const (
	KindRead         routeKind = iota // responds from a view
	KindPreview                       // responds from a dry run on a copy of the state
	KindWrite                         // proposes a command under an idempotency key
	KindMessage                       // like writes, with the message id as the key
	KindOperator                      // operator lane; responds from local state
	KindOperatorRead                  // like reads, in the operator lane
	KindProbe                         // is always admitted; only /uptimez contacts other nodes
	KindStream                        // responds until the client disconnects; see package events
	KindHeartbeat                     // heartbeats, which are buffered on this node
	KindAdmin                         // operator lane; changes the cluster itself, idempotently
	KindBatch                         // one write or message per line; see package batch
	KindSignIn                        // sign-in, sign-out and joining; no key, because responses contain secrets
)

// A Route is one row of the route table.
type Route struct {
	Kind       routeKind
	Method     string
	Path       string
	Permission string   // required permission; see fsm/access_permission_table.go
	Query      []string // query parameters, in addition to those of its kind
	Action
	RouteDoc
}

// IsWrite reports whether the route is a write.
func (rt *Route) IsWrite() bool {
	return rt.Kind == KindWrite || rt.Kind == KindMessage || rt.Kind == KindAdmin || rt.Kind == KindSignIn || rt.Kind == KindBatch
}

// RequiredPermission returns the route's permission. No one has an unknown or missing permission.
func (rt *Route) RequiredPermission() fsm.PermissionInfo {
	return fsm.PermissionInfoOf(fsm.Permission(rt.Permission))
}

// RouterPattern returns the router pattern for a path. A key may contain any character,
// including a slash.
func RouterPattern(path string) string { return strings.Replace(path, "{key}", "{key:(?s:.+)}", 1) }

// A handler serves a request. Its error is a *Problem, or an internal error that is logged and
// becomes a 500.
type handler func(*API, *Request) (Response, error)

// ListParameters returns the parameters of a list with the given filters.
func ListParameters(filters ...string) []string {
	return append(filters, "sort", "limit", "page_token")
}

// AnyParameter makes a route accept any query parameter, as probes require.
var AnyParameter = []string{"*"}

// A RouteDoc is a route's OpenAPI documentation.
type RouteDoc struct {
	ID, Summary, Description string // id is the operationId

	Tag        string                  // "": derived from the path
	Statuses   []int                   // success statuses; nil: 200
	Rejections []store.RejectionReason // in addition to those of the route's kind
	Parameters map[string]ParameterDoc // overrides of the shared parameter descriptions

	// ExamplePath and ExampleBody are the path and optional body of the example. The generator executes it and
	// includes the response. An example that needs earlier requests belongs in openapi/examples.txt instead.
	ExamplePath, ExampleBody string
}

// A ParameterDoc is the OpenAPI documentation of a path or query parameter.
type ParameterDoc struct {
	Description string
	Schema      string // JSON Schema; "": a string
}

// OKOrCreated are the success statuses of a route that may create its subject.
var OKOrCreated = []int{http.StatusOK, http.StatusCreated}

// A RawBody is a response body that is sent verbatim.
type RawBody struct{ ContentType, Text string }

// isMonitoring reports whether a route only shows the health of the nodes. Such routes accept the
// last known tokens however stale they are: they matter most without a quorum, and expose no
// customer data.
func (rt *Route) isMonitoring() bool {
	return rt.Kind == KindProbe || rt.Kind == KindOperator && slices.Contains(monitoringPermissions, rt.Permission)
}

// isLiveness reports whether the route is the liveness probe. It must not read the state, which is locked
// while a large snapshot loads.
func (rt *Route) isLiveness() bool { return rt.Path == "/livez" }

// BoundedScanText is the description that lists with a bounded scan share.
const BoundedScanText = "Each page scans at most 10,000 rows, so a page can be short or empty. The list ends when `next_page_token` is null."

// PatchText is the description that PATCH routes share.
const PatchText = "Applies a JSON merge patch (RFC 7396). The fields you send are changed, null resets a field to its default, " +
	"and arrays are replaced whole. Other fields are preserved, even under concurrent updates. The response is the " +
	"same as for PUT. PATCH never creates a resource."

// The media types of streamed responses.
const (
	ContentTypeSSE    = "text/event-stream"
	ContentTypeNDJSON = "application/x-ndjson"
)
