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

// answerHeaders lists the documented response headers.
var answerHeaders = []struct{ name, component, about, schema string }{
	{"Rondo-Index", "RondoIndex", "The Raft index of the state that this response reflects. Send it as `min_index` to read a state that is at least as recent.", "integer"},
	{"Rondo-Outcome", "RondoOutcome", "Whether the write was applied: `committed`, `rejected` (it was not applied and never will be) or `unknown`.", "string"},
	{"Rondo-Events", "RondoEvents", "`none` if the write caused no event, usually because the resource was already in the requested state. Otherwise omitted.", "string"},
	{"Idempotency-Replayed", "IdempotencyReplayed", "Set if this is the stored response to an earlier request with the same idempotency key.", "string"},
	{"Retry-After", "RetryAfter", "The number of seconds to wait before retrying.", "integer"},
	{"ETag", "ETag", "The resource's revision, for use in `If-Match`.", "string"},
}

// statusesOf returns a route's success statuses.
func statusesOf(rt *route) []int {
	if rt.answers == nil {
		return []int{http.StatusOK}
	}
	return rt.answers
}

func headerNodes() *yaml.Node {
	all := obj()
	for _, h := range answerHeaders {
		schema := obj("type", h.schema)
		switch h.name {
		case "Rondo-Index":
			set(schema, "format", "int64")
		case "Rondo-Outcome":
			set(schema, "enum", []string{outcomeCommitted, outcomeRejected, outcomeUnknown})
		case "Idempotency-Replayed":
			set(schema, "enum", []string{"true"})
		}
		set(all, h.component, obj("description", h.about, "schema", schema))
	}
	return all
}

func headers(list ...string) *yaml.Node {
	n := obj()
	for _, name := range list {
		for _, h := range answerHeaders {
			if h.name == name {
				set(n, name, ref("headers", h.component))
			}
		}
	}
	return n
}

// responses describes every response of a route.
func (g *generator) responses(rt *route, s exchange) *yaml.Node {
	all := obj()
	for _, status := range statusesOf(rt) {
		set(all, statusText(status), g.success(rt, status, s))
	}
	if rt.kind == probes {
		return all // probes reject no request
	}
	set(all, "429", ref("responses", "TooBusy"))
	if rt.path == "/metrics" {
		set(all, "404", g.refusal(http.StatusNotFound, []string{"no_metrics"}))
		sortStatuses(all)
		return all
	}
	by := g.errorCodes(rt)
	set(all, "400", ref("responses", "Invalid"))
	if rt.changes() || rt.kind == beats || rt.kind == previews {
		set(all, "408", ref("responses", "BodyIncomplete"))
		set(all, "413", ref("responses", "TooLarge"))
		set(all, "415", ref("responses", "NotJSON"))
	}
	set(all, "401", ref("responses", "NotSignedIn"))
	if by[http.StatusForbidden] == nil {
		set(all, "403", ref("responses", "NotPermitted"))
	}
	for _, status := range slices.Sorted(maps.Keys(by)) {
		slices.Sort(by[status])
		set(all, statusText(status), g.refusal(status, slices.Compact(by[status])))
	}
	set(all, "500", ref("responses", "Failed"))
	set(all, "503", ref("responses", "Unavailable"))
	sortStatuses(all)
	return all
}

// errorCodes returns a route's error codes by status, except those that all routes share.
func (g *generator) errorCodes(rt *route) map[int][]string {
	by := reasonsBy(rt, rt.refusals)
	add := func(status int, codes ...string) { by[status] = append(by[status], codes...) }
	creates := rt.method == http.MethodPut && slices.Contains(rt.answers, http.StatusCreated) && strings.Count(rt.path, "{") == 1
	switch {
	case rt.kind == resolves:
		add(http.StatusNotFound, codeOperationUnknown)
	case strings.Contains(rt.path, "{") && !creates:
		add(http.StatusNotFound, string(store.NotFound))
	}
	if late := string(store.UpgradeUnfinished); rt.kind == writes && !slices.Contains(by[http.StatusConflict], late) {
		add(http.StatusConflict, late) // any write may have a field from a later feature level
	}
	switch rt.path {
	case "/v1/decisions/{id}":
		add(http.StatusNotFound, "forgotten")
	case "/v1/cluster/snapshot":
		add(http.StatusNotFound, "no_snapshots")
	case "/v1/backups", "/v1/backups/{name}":
		if rt.kind == operates {
			add(http.StatusNotFound, "no_backups")
		}
		if rt.lists {
			add(http.StatusConflict, "place_failed")
		}
	case "/v1/cluster/retention":
		if rt.kind == writes {
			add(http.StatusNotFound, "no_backups")
		}
	case "/v1/audit":
		add(http.StatusNotFound, "no_audit")
	case "/v1/rules/{id}/publish", "/v1/rules/{id}/resume", "/v1/rules/{id}/rollback":
		add(http.StatusUnprocessableEntity, codeLint)
	case "/v1/teams/{id}/rotation":
		add(http.StatusUnprocessableEntity, string(store.UnknownReference))
	}
	if (rt.lists || isTable(rt)) && rt.kind == reads && slices.ContainsFunc(rt.query, namesThings) {
		add(http.StatusUnprocessableEntity, string(store.UnknownReference))
	}
	if conditional(rt) {
		add(http.StatusPreconditionFailed, string(store.RevisionMismatch))
	}
	switch rt.kind {
	case writes:
		add(http.StatusUnprocessableEntity, string(store.KeyReused), codeKeyExpired)
	case messages:
		add(http.StatusUnprocessableEntity, string(store.KeyReused))
	case administers:
		add(http.StatusUnprocessableEntity, codeKeyExpired)
		add(http.StatusNotFound, "no_operator")
	}
	return by
}

// isTable reports whether a route can also respond with CSV.
func isTable(rt *route) bool { return rt.answer != nil && rt.answer.Implements(of[tabular]()) }

const codeKeyExpired = "key_expired"

// namesThings reports whether a filter parameter refers to a resource that must exist.
func namesThings(parameter string) bool {
	return slices.Contains([]string{"assignee", "agent", "contact", "team", "inbox", "conversation"}, parameter)
}

func sortStatuses(all *yaml.Node) {
	fresh := sorted(all)
	all.Content = fresh.Content
}

// successText describes one of a route's success statuses.
func successText(rt *route, status int) string {
	about := map[int]string{200: "Success.", 201: "Created.", 202: "Started. The work continues in the background.", 303: "Redirects to the URL in `Location`.", 503: "The check failed."}[status]
	if status == http.StatusOK && slices.Contains(rt.answers, http.StatusCreated) {
		about = "The resource already existed, or this is the stored response to an earlier request with the same idempotency key."
		if rt.method == http.MethodPut {
			about = "The existing resource was replaced."
		}
		if rt.kind == messages {
			about = "Added to an existing conversation."
		}
	}
	return about
}

func (g *generator) success(rt *route, status int, s exchange) *yaml.Node {
	about := successText(rt, status)
	typ := rt.answer
	switch typ {
	case of[string]():
		text := obj("description", about, "content", obj("text/plain", obj("schema", obj("type", "string"))))
		if status == http.StatusServiceUnavailable {
			set(text, "headers", headers("Retry-After"))
		}
		return text
	case of[download]():
		return obj("description", about+" The file contains checksums. A truncated download is not a valid snapshot.", "headers", headers("Rondo-Index"),
			"content", obj("application/octet-stream", obj("schema", obj("type", "string", "format", "binary"))))
	case of[profileFile]():
		return obj("description", about, "content", obj("application/octet-stream", obj("schema", obj("type", "string", "format", "binary"))))
	case of[eventView]():
		return g.streamed()
	case of[batchResult]():
		return obj("description", "One result line for each request line, in the same order.", "content", obj(contentLines, obj("schema", g.view(typ))))
	case of[htmlPage]():
		return obj("description", about, "content", obj("text/html", obj("schema", obj("type", "string"))))
	case of[document]():
		return obj("description", about, "content", obj("application/yaml", obj("schema", obj("type", "object"))))
	}
	var media *yaml.Node
	if rt.lists {
		media = obj("schema", g.page(typ))
	} else {
		media = obj("schema", g.view(typ))
	}
	if s.status == status {
		set(media, "example", ofJSON(s.answer))
	}
	carried := []string{"Rondo-Index"}
	switch rt.kind {
	case writes:
		carried = append(carried, "Rondo-Outcome", "Idempotency-Replayed", "Rondo-Events")
	case messages:
		carried = append(carried, "Rondo-Outcome", "Idempotency-Replayed")
	case administers:
		carried = append(carried, "Rondo-Outcome")
	case resolves:
		carried = append(carried, "Retry-After") // while it is pending
	}
	if !rt.lists && (s.header.Get("ETag") != "" || typ.Implements(of[versioned]())) {
		carried = append(carried, "ETag")
	}
	content := obj("application/json", media)
	if typ == of[storyView]() {
		set(content, "text/plain", obj("schema", obj("type", "string")))
	}
	if isTable(rt) {
		set(content, contentCSV, obj("schema", obj("type", "string")))
	}
	if typ == of[audit.Entry]() {
		set(content, contentLines, obj("schema", g.view(typ)))
	}
	return obj("description", about, "headers", headers(carried...), "content", content)
}

// streamed describes the response of the event stream.
func (g *generator) streamed() *yaml.Node {
	event, reset, note := g.view(of[eventView]()), g.view(of[resetView]()), g.view(of[positionLine]())
	lost := obj("type", "object", "description", "Some events are no longer available. The stream continues after `id`.",
		"allOf", []*yaml.Node{reset}, "required", []string{"type", "id"},
		"properties", obj("type", obj("type", "string", "enum", []string{"stream.reset"}), "id", obj("type", "string")))
	return obj("description", "The event stream. A server-sent event has an `id`, its type in `event`, and an Event in `data`; for `event: reset`, the data is a Reset. In NDJSON, each line is an Event, a StreamNote, or a Reset with `type` and `id`.",
		"headers", headers("Rondo-Index"), "content", obj(
			contentEvents, obj("schema", obj("type", "string")),
			contentLines, obj("schema", obj("oneOf", []*yaml.Node{event, note, lost}))))
}

// otherTitles describes the error codes that are in neither refusals nor memberRefusalTitles.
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

// refusal describes an error response with the given codes.
func (g *generator) refusal(status int, codes []string) *yaml.Node {
	lines := make([]string, 0, len(codes))
	for _, code := range codes {
		title := cmp.Or(refusals[store.Reason(code)].title, memberRefusalTitles[code], otherTitles[code])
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
	return obj("description", about, "headers", headers(carried...),
		"content", obj("application/problem+json", obj("schema", ref("schemas", "Problem"))), "x-codes", codes)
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
	all := obj(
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
	set(get(all, "Invalid", "content", "application/problem+json"), "example", ofJSON(g.refusedExample()))
	return all
}

// refusedExample returns the response to an invalid request.
func (g *generator) refusedExample() string {
	return execute(g.newAPI(), "PUT", "/v1/agents/mallory", `{"nmae":"Mallory P","kind":"robot"}`).answer
}
