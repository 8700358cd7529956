//go:build openapi

package openapi

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/audit"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/rules"
)

// responseHeaders lists the documented response headers.
var responseHeaders = []struct{ name, component, about, schema string }{
	{"Rondo-Index", "RondoIndex", "The Raft index of the state that this response reflects. Send it as `min_index` to read a state that is at least as recent.", "integer"},
	{"Rondo-Outcome", "RondoOutcome", "Whether the write was applied: `committed`, `rejected` (it was not applied and never will be) or `unknown`.", "string"},
	{"Rondo-Events", "RondoEvents", "`none` if the write caused no event, usually because the resource was already in the requested state. Otherwise omitted.", "string"},
	{"Idempotency-Replayed", "IdempotencyReplayed", "Set if this is the stored response to an earlier request with the same idempotency key.", "string"},
	{"Retry-After", "RetryAfter", "The number of seconds to wait before retrying.", "integer"},
	{"ETag", "ETag", "The resource's revision, for use in `If-Match`.", "string"},
}

// successStatuses returns a route's success statuses.
func successStatuses(rt *rest.Route) []int {
	if rt.Statuses == nil {
		return []int{http.StatusOK}
	}
	return rt.Statuses
}

func headerNodes() *yaml.Node {
	all := yamlMap()
	for _, h := range responseHeaders {
		schema := yamlMap("type", h.schema)
		switch h.name {
		case "Rondo-Index":
			setKey(schema, "format", "int64")
		case "Rondo-Outcome":
			setKey(schema, "enum", []string{rest.OutcomeCommitted, rest.OutcomeRejected, rest.OutcomeUnknown})
		case "Idempotency-Replayed":
			setKey(schema, "enum", []string{"true"})
		}
		setKey(all, h.component, yamlMap("description", h.about, "schema", schema))
	}
	return all
}

func headerRefs(list ...string) *yaml.Node {
	n := yamlMap()
	for _, name := range list {
		for _, h := range responseHeaders {
			if h.name == name {
				setKey(n, name, componentRef("headers", h.component))
			}
		}
	}
	return n
}

// responses describes every response of a route.
func (g *generator) responses(rt *rest.Route, s exampleExchange) *yaml.Node {
	all := yamlMap()
	for _, status := range successStatuses(rt) {
		response := g.success(rt, status, s)
		if s.status == status {
			addResponseExample(response, s.response)
		}
		setKey(all, statusText(status), response)
	}
	if rt.Kind == rest.KindProbe {
		return all // probes reject no request
	}
	setKey(all, "429", componentRef("responses", "TooBusy"))
	setKey(all, "401", componentRef("responses", "NotSignedIn"))
	setKey(all, "403", componentRef("responses", "NotPermitted"))
	if rt.Path == "/metrics" {
		setKey(all, "404", g.errorResponse(http.StatusNotFound, []string{"no_metrics"}))
		sortStatuses(all)
		return all
	}
	by := g.errorCodes(rt)
	setKey(all, "400", componentRef("responses", "Invalid"))
	if rt.IsWrite() || rt.Kind == rest.KindHeartbeat || rt.Kind == rest.KindPreview {
		setKey(all, "408", componentRef("responses", "BodyIncomplete"))
		setKey(all, "413", componentRef("responses", "TooLarge"))
		setKey(all, "415", componentRef("responses", "NotJSON"))
	}
	if slices.ContainsFunc(by[http.StatusForbidden], func(code string) bool { return !slices.Contains(forbiddenCodes, code) }) {
		by[http.StatusForbidden] = append(by[http.StatusForbidden], forbiddenCodes...)
	} else {
		delete(by, http.StatusForbidden)
	}
	for _, status := range slices.Sorted(maps.Keys(by)) {
		slices.Sort(by[status])
		setKey(all, statusText(status), g.errorResponse(status, slices.Compact(by[status])))
	}
	setKey(all, "500", componentRef("responses", "Failed"))
	setKey(all, "503", componentRef("responses", "Unavailable"))
	sortStatuses(all)
	return all
}

// forbiddenCodes are the codes of a 403 that any route can return.
var forbiddenCodes = []string{string(store.NotPermitted), string(store.NoAccess), rest.CodeCrossOrigin, "host_not_allowed", "https_needed"}

// errorCodes returns a route's error codes by status, except those that all routes share.
func (g *generator) errorCodes(rt *rest.Route) map[int][]string {
	by := errorCodesByStatus(rt, rt.Rejections)
	add := func(status int, codes ...string) { by[status] = append(by[status], codes...) }
	mayNameHidden := rt.Kind == rest.KindWrite || rt.Kind == rest.KindPreview || rt.Kind == rest.KindHeartbeat // under isolation
	switch {
	case rt.Kind == rest.KindOperatorRead:
		add(http.StatusNotFound, operator.CodeOperationUnknown)
	case strings.Contains(rt.Path, "{"), mayNameHidden:
		add(http.StatusNotFound, string(store.NotFound))
	}
	if late := string(store.UpgradeUnfinished); rt.Kind == rest.KindWrite && !slices.Contains(by[http.StatusConflict], late) {
		add(http.StatusConflict, late) // any write may have a field from a later feature level
	}
	switch rt.Path {
	case "/v1/decisions/{id}":
		add(http.StatusNotFound, "forgotten")
	case "/v1/cluster/snapshot":
		add(http.StatusNotFound, "no_snapshots")
	case "/v1/backups", "/v1/backups/{name}":
		if rt.Kind == rest.KindOperator {
			add(http.StatusNotFound, "no_backups")
		}
		if rt.IsList {
			add(http.StatusConflict, "place_failed", "backup_busy")
		}
	case "/v1/cluster/retention":
		if rt.Kind == rest.KindWrite {
			add(http.StatusNotFound, "no_backups")
		}
	case "/v1/node/settings", "/v1/node/log", "/v1/node/profiles/{profile}":
		add(http.StatusNotFound, "no_insight")
	case "/v1/sign-in", "/v1/password/change":
		add(http.StatusForbidden, "wrong_password")
	case "/v1/agents/{id}/invite":
		add(http.StatusConflict, "needs_no_invitation")
	case "/v1/cluster/join", "/v1/cluster/join-tokens":
		if rt.Method == http.MethodPost {
			add(http.StatusConflict, "no_authority", "time_behind")
		}
	case "/v1/simulations", "/v1/staffing":
		add(http.StatusConflict, "cancelled")
	case "/v1/changes":
		add(http.StatusPreconditionFailed, string(store.RevisionMismatch))
		add(http.StatusUnprocessableEntity, rules.CodeLint, string(store.UnknownReference))
	case "/v1/audit":
		add(http.StatusNotFound, "no_audit")
	case "/v1/rules/{id}/publish", "/v1/rules/{id}/resume", "/v1/rules/{id}/rollback":
		add(http.StatusUnprocessableEntity, rules.CodeLint)
	case "/v1/teams/{id}/rotation":
		add(http.StatusUnprocessableEntity, string(store.UnknownReference))
	}
	if strings.HasPrefix(rt.Path, "/v1/contacts/{id}") {
		add(http.StatusNotFound, string(store.MergedAway))
	}
	if rt.Kind == rest.KindPreview || slices.ContainsFunc(rt.Query, refersToResource) {
		add(http.StatusUnprocessableEntity, string(store.UnknownReference))
	}
	if supportsPreconditions(rt) {
		add(http.StatusPreconditionFailed, string(store.RevisionMismatch))
	}
	switch rt.Kind {
	case rest.KindWrite:
		add(http.StatusUnprocessableEntity, string(store.KeyReused), codeKeyExpired)
	case rest.KindMessage:
		add(http.StatusUnprocessableEntity, string(store.KeyReused))
	case rest.KindAdmin:
		add(http.StatusUnprocessableEntity, codeKeyExpired)
		add(http.StatusNotFound, "no_operator")
	}
	return by
}

// supportsCSV reports whether a route can also respond with CSV.
func supportsCSV(rt *rest.Route) bool {
	return rt.ResponseType != nil && rt.ResponseType.Implements(rest.TypeOf[reports.CSVRenderable]())
}

const codeKeyExpired = "key_expired"

// refersToResource reports whether a filter parameter refers to a resource that must exist.
func refersToResource(parameter string) bool {
	return slices.Contains([]string{"assignee", "agent", "as", "contact", "team", "inbox", "conversation"}, parameter)
}

func sortStatuses(all *yaml.Node) {
	fresh := sortedByKey(all)
	all.Content = fresh.Content
}

// successText describes one of a route's success statuses.
func successText(rt *rest.Route, status int) string {
	description := map[int]string{200: "Success.", 201: "Created.", 202: "Started. The work continues in the background.", 303: "Redirects to the URL in `Location`.", 503: "The check failed."}[status]
	if status == http.StatusOK && slices.Contains(rt.Statuses, http.StatusCreated) {
		description = "The resource already existed, or this is the stored response to an earlier request with the same idempotency key."
		if rt.Method == http.MethodPut {
			description = "The existing resource was replaced."
		}
		if rt.Kind == rest.KindMessage {
			description = "Added to an existing conversation."
		}
	}
	return description
}

func (g *generator) success(rt *rest.Route, status int, s exampleExchange) *yaml.Node {
	description := successText(rt, status)
	typ := rt.ResponseType
	switch typ {
	case rest.TypeOf[string]():
		text := yamlMap("description", description, "content", yamlMap("text/plain", yamlMap("schema", yamlMap("type", "string"))))
		if status == http.StatusServiceUnavailable {
			setKey(text, "headers", headerRefs("Retry-After"))
		}
		return text
	case rest.TypeOf[operator.SnapshotDownload]():
		return yamlMap("description", description+" The file contains checksums. A truncated download is not a valid snapshot.", "headers", headerRefs("Rondo-Index"),
			"content", yamlMap("application/octet-stream", yamlMap("schema", yamlMap("type", "string", "format", "binary"))))
	case rest.TypeOf[operator.ProfileFile]():
		return yamlMap("description", description, "content", yamlMap("application/octet-stream", yamlMap("schema", yamlMap("type", "string", "format", "binary"))))
	case rest.TypeOf[render.EventView]():
		return g.streamResponse()
	case rest.TypeOf[batch.BatchResult]():
		return yamlMap("description", "One result line for each request line, in the same order.", "content", yamlMap(rest.ContentTypeNDJSON, yamlMap("schema", g.responseSchema(typ))))
	case rest.TypeOf[rest.HTMLPage]():
		return yamlMap("description", description, "content", yamlMap("text/html", yamlMap("schema", yamlMap("type", "string"))))
	case rest.TypeOf[rest.RawBody]():
		return yamlMap("description", description, "content", yamlMap("application/yaml", yamlMap("schema", yamlMap("type", "object"))))
	}
	var media *yaml.Node
	if rt.IsList {
		media = yamlMap("schema", g.pageSchema(typ))
	} else {
		media = yamlMap("schema", g.responseSchema(typ))
	}
	headerNames := []string{"Rondo-Index"}
	switch rt.Kind {
	case rest.KindWrite:
		headerNames = append(headerNames, "Rondo-Outcome", "Idempotency-Replayed", "Rondo-Events")
	case rest.KindMessage:
		headerNames = append(headerNames, "Rondo-Outcome", "Idempotency-Replayed")
	case rest.KindAdmin:
		headerNames = append(headerNames, "Rondo-Outcome")
	case rest.KindOperatorRead:
		headerNames = append(headerNames, "Retry-After") // while it is pending
	}
	if !rt.IsList && (s.header.Get("ETag") != "" || typ.Implements(rest.TypeOf[rest.Versioned]())) {
		headerNames = append(headerNames, "ETag")
	}
	content := yamlMap("application/json", media)
	if typ == rest.TypeOf[conversations.TimelineView]() {
		setKey(content, "text/plain", yamlMap("schema", yamlMap("type", "string")))
	}
	if supportsCSV(rt) {
		setKey(content, reports.ContentTypeCSV, yamlMap("schema", yamlMap("type", "string")))
	}
	if typ == rest.TypeOf[audit.Entry]() {
		setKey(content, rest.ContentTypeNDJSON, yamlMap("schema", g.responseSchema(typ)))
	}
	return yamlMap("description", description, "headers", headerRefs(headerNames...), "content", content)
}

// streamResponse describes the response of the event stream.
func (g *generator) streamResponse() *yaml.Node {
	event, reset, note := g.responseSchema(rest.TypeOf[render.EventView]()), g.responseSchema(rest.TypeOf[events.ResetView]()), g.responseSchema(rest.TypeOf[events.PositionLine]())
	lost := yamlMap("type", "object", "description", "Some events are no longer available. The stream continues after `id`.",
		"allOf", []*yaml.Node{reset}, "required", []string{"type", "id"},
		"properties", yamlMap("type", yamlMap("type", "string", "enum", []string{"stream.reset"}), "id", yamlMap("type", "string")))
	changes := yamlMap("type", "object", "description", "Sent only with the parameter `changes`.",
		"allOf", []*yaml.Node{g.responseSchema(rest.TypeOf[events.TopicChangesView]())}, "required", []string{"type"},
		"properties", yamlMap("type", yamlMap("type", "string", "enum", []string{"stream.changes"})))
	return yamlMap("description", "The event stream. A server-sent event has an `id`, its type in `event`, and an Event in `data`; "+
		"for `event: reset`, the data is a Reset, and for `event: changes`, a TopicChanges. "+
		"In NDJSON, each line is an Event, a StreamNote, a Reset with `type` and `id`, or a TopicChanges with `type`.",
		"headers", headerRefs("Rondo-Index"), "content", yamlMap(
			rest.ContentTypeSSE, yamlMap("schema", yamlMap("type", "string")),
			rest.ContentTypeNDJSON, yamlMap("schema", yamlMap("oneOf", []*yaml.Node{event, note, lost, changes}))))
}

// otherTitles describes the error codes that are in neither refusals nor operator.MembershipTitles.
var otherTitles = map[string]string{
	codeKeyExpired:                "Idempotency key expired",
	rules.CodeLint:                "Rule has lint errors",
	operator.CodeOperationUnknown: "Operation not found",
	rest.CodeCrossOrigin:          "Cross-site request",
	"host_not_allowed":            "Host name not allowed",
	"https_needed":                "HTTPS required",
	"wrong_password":              "Incorrect credentials",
	"needs_no_invitation":         "No invitation needed",
	"no_authority":                "Node cannot sign certificates",
	"time_behind":                 "Cluster time is behind",
	"cancelled":                   "Simulation cancelled",
	"forgotten":                   "No longer retained",
	"no_snapshots":                "This node was started without snapshots",
	"no_audit":                    "This node was started without an audit log",
	"no_insight":                  "This node was started without diagnostics",
	"no_metrics":                  "This node was started without metrics",
	"no_operator":                 "This node was started without support for membership changes",
}

// errorResponse describes an error response with the given codes.
func (g *generator) errorResponse(status int, codes []string) *yaml.Node {
	lines := make([]string, 0, len(codes))
	for _, code := range codes {
		title := cmp.Or(rest.Rejections[store.RejectionReason(code)].Title, operator.MembershipTitles[code], otherTitles[code])
		if title == "" {
			g.errorf("the error code %s has no title; add it to the table in httpapi/internal/rest/rejections.go", code)
		}
		lines = append(lines, "* `"+code+"`: "+title+".")
	}
	headerNames := []string{"Rondo-Index"}
	if status == http.StatusPreconditionFailed {
		headerNames = append(headerNames, "ETag") // the current revision
	}
	return problemNode(http.StatusText(status)+".\n\n"+strings.Join(lines, "\n"), codes, headerNames...)
}

// problemNode describes an error response. x-codes lists its codes in machine-readable form.
func problemNode(description string, codes []string, headerNames ...string) *yaml.Node {
	return yamlMap("description", description, "headers", headerRefs(headerNames...),
		"content", yamlMap("application/problem+json", yamlMap("schema", componentRef("schemas", "Problem"))), "x-codes", codes)
}

// sharedResponses returns the error responses that do not depend on the route.
func (g *generator) sharedResponses() *yaml.Node {
	busy := []string{rest.CodeRateLimited, rest.CodeTooBusy, string(store.TooManyKeys), string(store.TooManyAttempts)}
	down := []string{string(store.Expired), string(store.OtherCluster), rest.CodeIndexNotReached}
	for code := range rest.UnavailableTitles {
		if code != rest.CodeTooBusy && code != rest.CodeTooLarge {
			down = append(down, code)
		}
	}
	slices.Sort(down)
	all := yamlMap(
		"Invalid", problemNode("The request is invalid. `errors` lists every validation error.", []string{string(store.Invalid)}, "Rondo-Index"),
		"NotSignedIn", problemNode("Access control is on, and the request has no valid token.", []string{string(store.NotSignedIn)}, "Rondo-Index"),
		"NotPermitted", problemNode("The token, or the agent that it acts for, lacks a permission. "+
			"`detail` names the permission and how to grant it. A request can also be forbidden for its origin, host or scheme.",
			forbiddenCodes, "Rondo-Index"),
		"BodyIncomplete", problemNode("The request body did not arrive in time. Retry the request.", []string{"body_incomplete"}, "Rondo-Index"),
		"TooLarge", problemNode("The request body exceeds 131072 bytes, or the command does not fit into one Raft log entry.", []string{"body_too_large", rest.CodeTooLarge}, "Rondo-Index"),
		"NotJSON", problemNode("Unsupported content type. Send UTF-8 JSON with `Content-Type: application/json`.", []string{"content_type"}, "Rondo-Index"),
		"TooBusy", problemNode("The node is overloaded, the caller has exceeded a rate limit or made too many failed attempts, or the idempotency key limit is reached. Retry after the time in `Retry-After`.", busy, "Rondo-Index", "Retry-After"),
		"Failed", problemNode("Internal error. See the node's log for the cause. A write may have been applied: check `outcome`, and retry with the idempotency key in `key`.", []string{rest.CodeInternal}, "Rondo-Index", "Retry-After"),
		"Unavailable", problemNode("The cluster has no quorum or no leader, the request timed out, a disk is full, or this node is stopping or lagging. `outcome` shows whether a write may have been applied. Retry with the idempotency key in `key`.", down, "Rondo-Index", "Retry-After"),
	)
	setKey(lookupKey(all, "Invalid", "content", "application/problem+json"), "example", jsonToYAML(g.invalidRequestExample()))
	return all
}

// invalidRequestExample returns the response to an invalid request.
func (g *generator) invalidRequestExample() string {
	return executeExample(g.newAPI(), "PUT", "/v1/agents/mallory", `{"nmae":"Mallory P","kind":"robot"}`).response
}
