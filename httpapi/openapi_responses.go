//go:build openapi

package httpapi

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/audit"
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
func successStatuses(rt *route) []int {
	if rt.statuses == nil {
		return []int{http.StatusOK}
	}
	return rt.statuses
}

func headerNodes() *yaml.Node {
	all := yamlMap()
	for _, h := range responseHeaders {
		schema := yamlMap("type", h.schema)
		switch h.name {
		case "Rondo-Index":
			setKey(schema, "format", "int64")
		case "Rondo-Outcome":
			setKey(schema, "enum", []string{outcomeCommitted, outcomeRejected, outcomeUnknown})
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
func (g *generator) responses(rt *route, s exampleExchange) *yaml.Node {
	all := yamlMap()
	for _, status := range successStatuses(rt) {
		setKey(all, statusText(status), g.success(rt, status, s))
	}
	if rt.kind == kindProbe {
		return all // probes reject no request
	}
	setKey(all, "429", componentRef("responses", "TooBusy"))
	if rt.path == "/metrics" {
		setKey(all, "404", g.errorResponse(http.StatusNotFound, []string{"no_metrics"}))
		sortStatuses(all)
		return all
	}
	by := g.errorCodes(rt)
	setKey(all, "400", componentRef("responses", "Invalid"))
	if rt.isWrite() || rt.kind == kindHeartbeat || rt.kind == kindPreview {
		setKey(all, "408", componentRef("responses", "BodyIncomplete"))
		setKey(all, "413", componentRef("responses", "TooLarge"))
		setKey(all, "415", componentRef("responses", "NotJSON"))
	}
	setKey(all, "401", componentRef("responses", "NotSignedIn"))
	if by[http.StatusForbidden] == nil {
		setKey(all, "403", componentRef("responses", "NotPermitted"))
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

// errorCodes returns a route's error codes by status, except those that all routes share.
func (g *generator) errorCodes(rt *route) map[int][]string {
	by := errorCodesByStatus(rt, rt.rejections)
	add := func(status int, codes ...string) { by[status] = append(by[status], codes...) }
	creates := rt.method == http.MethodPut && slices.Contains(rt.statuses, http.StatusCreated) && strings.Count(rt.path, "{") == 1
	switch {
	case rt.kind == kindOperatorRead:
		add(http.StatusNotFound, codeOperationUnknown)
	case strings.Contains(rt.path, "{") && !creates:
		add(http.StatusNotFound, string(store.NotFound))
	}
	if late := string(store.UpgradeUnfinished); rt.kind == kindWrite && !slices.Contains(by[http.StatusConflict], late) {
		add(http.StatusConflict, late) // any write may have a field from a later feature level
	}
	switch rt.path {
	case "/v1/decisions/{id}":
		add(http.StatusNotFound, "forgotten")
	case "/v1/cluster/snapshot":
		add(http.StatusNotFound, "no_snapshots")
	case "/v1/backups", "/v1/backups/{name}":
		if rt.kind == kindOperator {
			add(http.StatusNotFound, "no_backups")
		}
		if rt.isList {
			add(http.StatusConflict, "place_failed")
		}
	case "/v1/cluster/retention":
		if rt.kind == kindWrite {
			add(http.StatusNotFound, "no_backups")
		}
	case "/v1/audit":
		add(http.StatusNotFound, "no_audit")
	case "/v1/rules/{id}/publish", "/v1/rules/{id}/resume", "/v1/rules/{id}/rollback":
		add(http.StatusUnprocessableEntity, codeLint)
	case "/v1/teams/{id}/rotation":
		add(http.StatusUnprocessableEntity, string(store.UnknownReference))
	}
	if (rt.isList || supportsCSV(rt)) && rt.kind == kindRead && slices.ContainsFunc(rt.query, refersToResource) {
		add(http.StatusUnprocessableEntity, string(store.UnknownReference))
	}
	if supportsPreconditions(rt) {
		add(http.StatusPreconditionFailed, string(store.RevisionMismatch))
	}
	switch rt.kind {
	case kindWrite:
		add(http.StatusUnprocessableEntity, string(store.KeyReused), codeKeyExpired)
	case kindMessage:
		add(http.StatusUnprocessableEntity, string(store.KeyReused))
	case kindAdmin:
		add(http.StatusUnprocessableEntity, codeKeyExpired)
		add(http.StatusNotFound, "no_operator")
	}
	return by
}

// supportsCSV reports whether a route can also respond with CSV.
func supportsCSV(rt *route) bool {
	return rt.responseType != nil && rt.responseType.Implements(typeOf[tabular]())
}

const codeKeyExpired = "key_expired"

// refersToResource reports whether a filter parameter refers to a resource that must exist.
func refersToResource(parameter string) bool {
	return slices.Contains([]string{"assignee", "agent", "contact", "team", "inbox", "conversation"}, parameter)
}

func sortStatuses(all *yaml.Node) {
	fresh := sortedByKey(all)
	all.Content = fresh.Content
}

// successText describes one of a route's success statuses.
func successText(rt *route, status int) string {
	about := map[int]string{200: "Success.", 201: "Created.", 202: "Started. The work continues in the background.", 303: "Redirects to the URL in `Location`.", 503: "The check failed."}[status]
	if status == http.StatusOK && slices.Contains(rt.statuses, http.StatusCreated) {
		about = "The resource already existed, or this is the stored response to an earlier request with the same idempotency key."
		if rt.method == http.MethodPut {
			about = "The existing resource was replaced."
		}
		if rt.kind == kindMessage {
			about = "Added to an existing conversation."
		}
	}
	return about
}

func (g *generator) success(rt *route, status int, s exampleExchange) *yaml.Node {
	about := successText(rt, status)
	typ := rt.responseType
	switch typ {
	case typeOf[string]():
		text := yamlMap("description", about, "content", yamlMap("text/plain", yamlMap("schema", yamlMap("type", "string"))))
		if status == http.StatusServiceUnavailable {
			setKey(text, "headers", headerRefs("Retry-After"))
		}
		return text
	case typeOf[snapshotDownload]():
		return yamlMap("description", about+" The file contains checksums. A truncated download is not a valid snapshot.", "headers", headerRefs("Rondo-Index"),
			"content", yamlMap("application/octet-stream", yamlMap("schema", yamlMap("type", "string", "format", "binary"))))
	case typeOf[profileFile]():
		return yamlMap("description", about, "content", yamlMap("application/octet-stream", yamlMap("schema", yamlMap("type", "string", "format", "binary"))))
	case typeOf[eventView]():
		return g.streamResponse()
	case typeOf[batchResult]():
		return yamlMap("description", "One result line for each request line, in the same order.", "content", yamlMap(contentTypeNDJSON, yamlMap("schema", g.responseSchema(typ))))
	case typeOf[htmlPage]():
		return yamlMap("description", about, "content", yamlMap("text/html", yamlMap("schema", yamlMap("type", "string"))))
	case typeOf[rawBody]():
		return yamlMap("description", about, "content", yamlMap("application/yaml", yamlMap("schema", yamlMap("type", "object"))))
	}
	var media *yaml.Node
	if rt.isList {
		media = yamlMap("schema", g.pageSchema(typ))
	} else {
		media = yamlMap("schema", g.responseSchema(typ))
	}
	if s.status == status {
		setKey(media, "example", jsonToYAML(s.response))
	}
	carried := []string{"Rondo-Index"}
	switch rt.kind {
	case kindWrite:
		carried = append(carried, "Rondo-Outcome", "Idempotency-Replayed", "Rondo-Events")
	case kindMessage:
		carried = append(carried, "Rondo-Outcome", "Idempotency-Replayed")
	case kindAdmin:
		carried = append(carried, "Rondo-Outcome")
	case kindOperatorRead:
		carried = append(carried, "Retry-After") // while it is pending
	}
	if !rt.isList && (s.header.Get("ETag") != "" || typ.Implements(typeOf[versioned]())) {
		carried = append(carried, "ETag")
	}
	content := yamlMap("application/json", media)
	if typ == typeOf[timelineView]() {
		setKey(content, "text/plain", yamlMap("schema", yamlMap("type", "string")))
	}
	if supportsCSV(rt) {
		setKey(content, contentTypeCSV, yamlMap("schema", yamlMap("type", "string")))
	}
	if typ == typeOf[audit.Entry]() {
		setKey(content, contentTypeNDJSON, yamlMap("schema", g.responseSchema(typ)))
	}
	return yamlMap("description", about, "headers", headerRefs(carried...), "content", content)
}

// streamResponse describes the response of the event stream.
func (g *generator) streamResponse() *yaml.Node {
	event, reset, note := g.responseSchema(typeOf[eventView]()), g.responseSchema(typeOf[resetView]()), g.responseSchema(typeOf[positionLine]())
	lost := yamlMap("type", "object", "description", "Some events are no longer available. The stream continues after `id`.",
		"allOf", []*yaml.Node{reset}, "required", []string{"type", "id"},
		"properties", yamlMap("type", yamlMap("type", "string", "enum", []string{"stream.reset"}), "id", yamlMap("type", "string")))
	return yamlMap("description", "The event stream. A server-sent event has an `id`, its type in `event`, and an Event in `data`; for `event: reset`, the data is a Reset. In NDJSON, each line is an Event, a StreamNote, or a Reset with `type` and `id`.",
		"headers", headerRefs("Rondo-Index"), "content", yamlMap(
			contentTypeSSE, yamlMap("schema", yamlMap("type", "string")),
			contentTypeNDJSON, yamlMap("schema", yamlMap("oneOf", []*yaml.Node{event, note, lost}))))
}

// otherTitles describes the error codes that are in neither refusals nor membershipTitles.
var otherTitles = map[string]string{
	codeKeyExpired:       "Idempotency key expired",
	codeLint:             "Rule has lint errors",
	codeOperationUnknown: "Operation not found",
	"forgotten":          "No longer retained",
	"no_snapshots":       "This node was started without snapshots",
	"no_audit":           "This node was started without an audit log",
	"no_insight":         "This node was started without diagnostics",
	"no_metrics":         "This node was started without metrics",
	"no_operator":        "This node was started without support for membership changes",
}

// errorResponse describes an error response with the given codes.
func (g *generator) errorResponse(status int, codes []string) *yaml.Node {
	lines := make([]string, 0, len(codes))
	for _, code := range codes {
		title := cmp.Or(rejections[store.Reason(code)].title, membershipTitles[code], otherTitles[code])
		if title == "" {
			g.errorf("the error code %s has no title; add it to the table in httpapi/refusals.go", code)
		}
		lines = append(lines, "* `"+code+"`: "+title+".")
	}
	carried := []string{"Rondo-Index"}
	if status == http.StatusPreconditionFailed {
		carried = append(carried, "ETag") // the current revision
	}
	return problemNode(http.StatusText(status)+".\n\n"+strings.Join(lines, "\n"), codes, carried...)
}

// problemNode describes an error response. x-codes lists its codes in machine-readable form.
func problemNode(about string, codes []string, carried ...string) *yaml.Node {
	return yamlMap("description", about, "headers", headerRefs(carried...),
		"content", yamlMap("application/problem+json", yamlMap("schema", componentRef("schemas", "Problem"))), "x-codes", codes)
}

// sharedResponses returns the error responses that do not depend on the route.
func (g *generator) sharedResponses() *yaml.Node {
	busy := []string{codeRateLimited, codeTooBusy, string(store.TooManyKeys), string(store.TooManyTries)}
	down := []string{string(store.Expired), string(store.OtherCluster), codeIndexNotReached}
	for code := range unavailableTitles {
		if code != codeTooBusy && code != codeTooLarge {
			down = append(down, code)
		}
	}
	slices.Sort(down)
	all := yamlMap(
		"Invalid", problemNode("The request is invalid. `errors` lists every validation error.", []string{string(store.Invalid)}, "Rondo-Index"),
		"NotSignedIn", problemNode("Access control is on, and the request has no valid token.", []string{string(store.NotSignedIn)}, "Rondo-Index"),
		"NotPermitted", problemNode("The token, or the agent that it acts for, lacks a permission. `detail` names the permission and the roles that have it.", []string{string(store.NotPermitted)}, "Rondo-Index"),
		"BodyIncomplete", problemNode("The request body did not arrive in time. Retry the request.", []string{"body_incomplete"}, "Rondo-Index"),
		"TooLarge", problemNode("The request body exceeds 131072 bytes, or the command does not fit into one Raft log entry.", []string{"body_too_large", codeTooLarge}, "Rondo-Index"),
		"NotJSON", problemNode("Unsupported content type. Send UTF-8 JSON with `Content-Type: application/json`.", []string{"content_type"}, "Rondo-Index"),
		"TooBusy", problemNode("The node is overloaded, the caller has exceeded a rate limit or made too many failed attempts, or the idempotency key limit is reached. Retry after the time in `Retry-After`.", busy, "Rondo-Index", "Retry-After"),
		"Failed", problemNode("Internal error. See the node's log for the cause. A write may have been applied: check `outcome`, and retry with the idempotency key in `key`.", []string{codeInternal}, "Rondo-Index", "Retry-After"),
		"Unavailable", problemNode("The cluster has no quorum or no leader, the request timed out, a disk is full, or this node is stopping or lagging. `outcome` shows whether a write may have been applied. Retry with the idempotency key in `key`.", down, "Rondo-Index", "Retry-After"),
	)
	setKey(lookupKey(all, "Invalid", "content", "application/problem+json"), "example", jsonToYAML(g.invalidRequestExample()))
	return all
}

// invalidRequestExample returns the response to an invalid request.
func (g *generator) invalidRequestExample() string {
	return executeExample(g.newAPI(), "PUT", "/v1/agents/mallory", `{"nmae":"Mallory P","kind":"robot"}`).response
}
