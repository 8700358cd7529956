//go:build openapi

package httpapi

import (
	"fmt"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
)

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

func (g *generator) parameters(rt *route) []*yaml.Node {
	list := []*yaml.Node{}
	for _, v := range pathParameter.FindAllStringSubmatch(rt.path, -1) {
		list = append(list, g.parameter(rt, "path", v[1], "path "+v[1]))
	}
	own := rt.query
	switch {
	case rt.path == "/readyz", rt.path == "/servez":
		own = []string{"verbose"}
	case slices.Equal(own, anyParameter):
		own = nil
	case rt.kind == kindRead:
		own = slices.Concat(own, readParameters)
	case rt.kind == kindOperatorRead:
		own = slices.Concat(own, resolveParameters)
	}
	for _, name := range own {
		if _, special := rt.routeDoc.parameters[name]; !special && slices.Contains(readParameters, name) {
			list = append(list, componentRef("parameters", name))
			continue
		}
		list = append(list, g.parameter(rt, "query", name, name))
	}
	var shared []string
	if rt.kind == kindWrite || rt.kind == kindAdmin || rt.kind == kindBatch {
		shared = append(shared, idempotencyKeyHeader)
	}
	if supportsPreconditions(rt) {
		shared = append(shared, ifMatchHeader, ifNoneMatchHeader)
	}
	if rt.kind == kindStream {
		shared = append(shared, lastEventHeader)
	}
	if rt.kind != kindProbe && (rt.handler != nil || rt.kind == kindStream || rt.kind == kindBatch) {
		shared = append(shared, actorHeader)
	}
	for _, name := range shared {
		list = append(list, componentRef("parameters", name))
	}
	return list
}

// supportsPreconditions reports whether a route supports If-Match and If-None-Match.
func supportsPreconditions(rt *route) bool {
	return rt.kind == kindWrite && rt.bodyType != nil && rt.bodyType.Implements(typeOf[fsm.Targeted]())
}

const lastEventHeader = "Last-Event-ID"

func (g *generator) parameter(rt *route, in, name, key string) *yaml.Node {
	p, known := parameterOf(rt, key)
	if !known {
		g.errorf("%s %s: the parameter %s has no description; add it to the table in httpapi/parameters.go", rt.method, rt.path, name)
	}
	schema := yamlMap("type", "string")
	if p.schema != "" {
		schema = jsonToYAML(p.schema)
	}
	if words := parameterEnumValues(rt, name); in == "query" && words != nil {
		setKey(schema, "enum", words)
	}
	n := yamlMap("name", name, "in", in, "description", p.description, "schema", schema)
	if words := filter.Values(name); in == "query" && words != nil && p.schema == "" { // a filter parameter that the route does not override
		setKey(n, "style", "form")
		setKey(n, "explode", false)
		setKey(n, "schema", yamlMap("type", "array", "minItems", 1, "items", yamlMap("type", "string", "enum", words)))
	}
	if name == "types" {
		setKey(n, "style", "form")
		setKey(n, "explode", false)
		setKey(n, "schema", yamlMap("type", "array", "minItems", 1, "items", yamlMap("type", "string", "enum", append(store.EventNames(), store.AssignmentChanged))))
	}
	if in == "path" {
		idSchema(rt.path, name, schema)
		setKey(n, "required", true)
	}
	if name == "verbose" {
		setKey(n, "allowEmptyValue", true)
	}
	return n
}

// sharedParameters returns the query parameters and request headers that many routes share.
func sharedParameters() *yaml.Node {
	all := yamlMap()
	for _, name := range readParameters {
		p := sharedParameterDocs[name]
		schema := yamlMap("type", "string")
		if p.schema != "" {
			schema = jsonToYAML(p.schema)
		}
		setKey(all, name, yamlMap("name", name, "in", "query", "description", p.description, "schema", schema))
	}
	setKey(all, idempotencyKeyHeader, yamlMap("name", idempotencyKeyHeader, "in", "header",
		"description", "An idempotency key of your choice, such as a UUID. For 24 hours, requests with the same key and the same `Rondo-Actor` are applied at most once.",
		"schema", yamlMap("type", "string", "minLength", 1, "maxLength", maxKeyBytes, "pattern", "^[!-~]+$")))
	setKey(all, ifMatchHeader, yamlMap("name", ifMatchHeader, "in", "header",
		"description", "Applies the change only if the resource still has this revision, and fails with 412 otherwise. Send the `ETag` with its quotation marks, several separated by commas, or `*` to require only that the resource exists. A weak tag (`W/\"17\"`), as some proxies produce, matches like the strong one. Cannot be combined with `If-None-Match`.",
		"schema", yamlMap("type", "string", "pattern", `^(\*|(W/)?"[0-9]{1,19}"(, *(W/)?"[0-9]{1,19}")*)$`), "example", `"17"`))
	setKey(all, ifNoneMatchHeader, yamlMap("name", ifNoneMatchHeader, "in", "header",
		"description", "With `*`, creates the resource only if it does not exist. With revisions, applies the change only if the resource has none of them. Fails with 412 otherwise.",
		"schema", yamlMap("type", "string", "pattern", `^(\*|(W/)?"[0-9]{1,19}"(, *(W/)?"[0-9]{1,19}")*)$`), "example", "*"))
	setKey(all, lastEventHeader, yamlMap("name", lastEventHeader, "in", "header",
		"description", "The id of the last event received. The stream resumes after it. Browsers send this header automatically when they reconnect.",
		"schema", jsonToYAML(positionSchema)))
	setKey(all, actorHeader, yamlMap("name", actorHeader, "in", "header",
		"description", "The actor to record in decisions and events: `agent:ID`, `system:NAME` or `connector:NAME`. While access control is off, the actor is not verified and is marked as asserted.",
		"schema", yamlMap("type", "string", "pattern", fmt.Sprintf(`^(agent|system|connector):[A-Za-z0-9._:@+-]{1,%d}$`, store.MaxIDBytes)), "example", "agent:mallory"))
	return all
}
