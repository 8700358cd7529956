//go:build openapi

package openapi

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

func (g *generator) parameters(rt *rest.Route) []*yaml.Node {
	list := []*yaml.Node{}
	for _, v := range pathParameter.FindAllStringSubmatch(rt.Path, -1) {
		list = append(list, g.parameter(rt, "path", v[1], "path "+v[1]))
	}
	own := rt.Query
	switch {
	case rt.Path == "/readyz", rt.Path == "/servez":
		own = []string{"verbose"}
	case slices.Equal(own, rest.AnyParameter):
		own = nil
	case rt.Kind == rest.KindRead:
		own = slices.Concat(own, rest.ReadParameters)
	case rt.Kind == rest.KindOperatorRead:
		own = slices.Concat(own, rest.ResolveParameters)
	}
	for _, name := range own {
		if _, special := rt.RouteDoc.Parameters[name]; !special && slices.Contains(rest.ReadParameters, name) {
			list = append(list, componentRef("parameters", name))
			continue
		}
		list = append(list, g.parameter(rt, "query", name, name))
	}
	var shared []string
	if rt.Kind == rest.KindWrite || rt.Kind == rest.KindAdmin || rt.Kind == rest.KindBatch {
		shared = append(shared, rest.IdempotencyKeyHeader)
	}
	if supportsPreconditions(rt) {
		shared = append(shared, rest.IfMatchHeader, rest.IfNoneMatchHeader)
	}
	if rt.Kind == rest.KindStream {
		shared = append(shared, lastEventHeader)
	}
	if rt.Kind != rest.KindProbe && (rt.Handler != nil || rt.Kind == rest.KindStream || rt.Kind == rest.KindBatch) {
		shared = append(shared, rest.ActorHeader)
	}
	for _, name := range shared {
		list = append(list, componentRef("parameters", name))
	}
	return list
}

// supportsPreconditions reports whether a route supports If-Match and If-None-Match.
func supportsPreconditions(rt *rest.Route) bool {
	return rt.Kind == rest.KindWrite && rt.BodyType != nil && rt.BodyType.Implements(rest.TypeOf[fsm.TargetedCommand]())
}

const lastEventHeader = "Last-Event-ID"

func (g *generator) parameter(rt *rest.Route, in, name, key string) *yaml.Node {
	p, known := parameterOf(rt, key)
	if !known {
		g.errorf("%s %s: the parameter %s has no description; add it to the table in httpapi/internal/openapi/parameters.go", rt.Method, rt.Path, name)
	}
	schema := yamlMap("type", "string")
	if p.Schema != "" {
		schema = jsonToYAML(p.Schema)
	}
	if words := parameterEnumValues(rt, name); in == "query" && words != nil {
		setKey(schema, "enum", words)
	}
	n := yamlMap("name", name, "in", in, "description", p.Description, "schema", schema)
	if words := filter.AllowedValues(name); in == "query" && words != nil && p.Schema == "" { // a filter parameter that the route does not override
		setKey(n, "style", "form")
		setKey(n, "explode", false)
		setKey(n, "schema", yamlMap("type", "array", "minItems", 1, "items", yamlMap("type", "string", "enum", words)))
	}
	if name == "types" {
		setKey(n, "style", "form")
		setKey(n, "explode", false)
		setKey(n, "schema", yamlMap("type", "array", "minItems", 1, "items", yamlMap("type", "string", "enum", store.SelectableTypeNames())))
	}
	if in == "path" {
		if p == sharedParameterDocs["path id"] {
			setKey(n, "description", describePathID(rt.Path))
		}
		idSchema(rt.Path, name, schema)
		setKey(n, "required", true)
	}
	if name == "verbose" {
		setKey(n, "allowEmptyValue", true)
	}
	return n
}

// describePathID names the resource whose id a path contains.
func describePathID(path string) string {
	collection, _, _ := strings.Cut(path, "/{id}")
	switch plural := collection[strings.LastIndex(collection, "/")+1:]; plural {
	case "decisions":
		return "The decision's id, which comes from a response and looks like `1042.0`."
	case "inboxes":
		return "The inbox's id."
	default:
		return "The " + strings.ReplaceAll(strings.TrimSuffix(plural, "s"), "-", " ") + "'s id."
	}
}

// sharedParameters returns the query parameters and request headers that many routes share.
func sharedParameters() *yaml.Node {
	all := yamlMap()
	for _, name := range rest.ReadParameters {
		p := sharedParameterDocs[name]
		schema := yamlMap("type", "string")
		if p.Schema != "" {
			schema = jsonToYAML(p.Schema)
		}
		setKey(all, name, yamlMap("name", name, "in", "query", "description", p.Description, "schema", schema))
	}
	setKey(all, rest.IdempotencyKeyHeader, yamlMap("name", rest.IdempotencyKeyHeader, "in", "header",
		"description", "An idempotency key of your choice, such as a UUID. For 24 hours, requests with the same key and the same `Rondo-Actor` are applied at most once.",
		"schema", yamlMap("type", "string", "minLength", 1, "maxLength", rest.MaxKeyBytes, "pattern", "^[!-~]+$")))
	setKey(all, rest.IfMatchHeader, yamlMap("name", rest.IfMatchHeader, "in", "header",
		"description", "Applies the change only if the resource still has this revision, and fails with 412 otherwise. Send the `ETag` with its quotation marks, several separated by commas, or `*` to require only that the resource exists. A weak tag (`W/\"17\"`), as some proxies produce, matches like the strong one. Cannot be combined with `If-None-Match`.",
		"schema", yamlMap("type", "string", "pattern", `^(\*|(W/)?"[0-9]{1,19}"(, *(W/)?"[0-9]{1,19}")*)$`), "example", `"17"`))
	setKey(all, rest.IfNoneMatchHeader, yamlMap("name", rest.IfNoneMatchHeader, "in", "header",
		"description", "With `*`, creates the resource only if it does not exist. With revisions, applies the change only if the resource has none of them. Fails with 412 otherwise.",
		"schema", yamlMap("type", "string", "pattern", `^(\*|(W/)?"[0-9]{1,19}"(, *(W/)?"[0-9]{1,19}")*)$`), "example", "*"))
	setKey(all, lastEventHeader, yamlMap("name", lastEventHeader, "in", "header",
		"description", "The id of the last event received. The stream resumes after it. Browsers send this header automatically when they reconnect.",
		"schema", jsonToYAML(rest.PositionSchema)))
	setKey(all, rest.ActorHeader, yamlMap("name", rest.ActorHeader, "in", "header",
		"description", "The actor to record in decisions and events: `agent:ID`, `system:NAME` or `connector:NAME`. While access control is off, the actor is not verified and is marked as asserted.",
		"schema", yamlMap("type", "string", "pattern", fmt.Sprintf(`^(agent|system|connector):[A-Za-z0-9._:@+-]{1,%d}$`, store.MaxIDBytes)), "example", "agent:mallory"))
	return all
}

// sharedParameterDocs holds the shared descriptions, by name. A route can override them in its doc.
var sharedParameterDocs = map[string]rest.ParameterDoc{
	"address": {Description: "Only the contact with this address.", Schema: rest.TextSchema},
	"after": {Description: "Resumes after the event with this id, such as `1042.0`. Use `1042` to start after all events of entry 1042, " +
		"or `0` to start at the oldest retained event. The `Last-Event-ID` header takes precedence.", Schema: rest.PositionSchema},
	"against": {Description: "The revision to compare with. Defaults to the previous one.", Schema: `{"type":"string","pattern":"^[0-9]+$"}`},
	"agent":   {Description: "Only decisions that assigned to this agent.", Schema: ""},
	"as":      {Description: "The agent that `me` refers to, instead of the caller. It does not widen what the caller can see.", Schema: ""},
	"assignee": {Description: "Only conversations assigned to one of these agents (comma-separated). `me` is the caller or the agent in " +
		"`as`; `none` matches unassigned conversations.", Schema: rest.IDsSchema},
	"at":           {Description: "The point in time. Defaults to now.", Schema: `{"type":"string","format":"date-time"}`},
	"blocked":      {Description: "Only blocked (`true`) or unblocked (`false`) contacts.", Schema: `{"type":"boolean"}`},
	"channel":      {Description: "Only this kind of channel, such as `sms`.", Schema: rest.TextSchema},
	"consistency":  {Description: "`linearizable` (the default) includes every write acknowledged by any node before the request. `stale` uses this node's local state.", Schema: `{"type":"string","enum":["linearizable","stale"]}`},
	"contact":      {Description: "Only conversations with one of these contacts (comma-separated).", Schema: rest.IDsSchema},
	"conversation": {Description: "Only results for this conversation.", Schema: ""},
	"conversations": {Description: "What happens to open conversations. When an agent is removed, `requeue` returns them to the rotation and " +
		"`keep` leaves them assigned. When a contact's owner changes, `all` moves them to the new owner and `none` leaves them.", Schema: `{"type":"string","enum":["requeue","keep","all","none"]}`},
	"direction": {Description: "Only conversations started by the customer (`inbound`) or by your company (`outbound`).", Schema: ""},
	"explain":   {Description: "`text` adds a plain-language explanation.", Schema: `{"type":"string","enum":["text"]}`},
	"follower":  {Description: "Only conversations whose contact is followed by one of these agents (comma-separated). `me` is the caller or the agent in `as`.", Schema: rest.IDsSchema},
	"ids":       {Description: "A comma-separated list of 1 to 20 ids of built-in or saved views.", Schema: `{"type":"string","minLength":1}`},
	"if_assignee": {Description: "Fails with `assignee_changed` unless this agent is the current assignee. An empty value requires that there " +
		"is no assignee. Can also be sent in the body.", Schema: ""},
	"if_decision": {Description: "Fails with `decision_changed` unless this is the conversation's latest decision. Can also be sent in the body.", Schema: ""},
	"if_team": {Description: "Fails with `team_changed` unless this is the conversation's current team. An empty value requires that there " +
		"is no team. Can also be sent in the body.", Schema: ""},
	"inbox": {Description: "Only results for one of these inboxes (comma-separated).", Schema: rest.IDsSchema},
	"kind":  {Description: "Only conversations, or only leads, which have no messages.", Schema: ""},
	"known": {Description: "Only contacts that were saved explicitly (`true`), or only those created by a message (`false`).", Schema: `{"type":"boolean"}`},
	"limit": {Description: "The maximum number of items per page.", Schema: `{"type":"integer","minimum":1,"maximum":200,"default":50}`},
	"max_stale": {Description: "With `consistency=stale`, the maximum staleness, such as `5s`, up to one hour. If the node's state may be " +
		"older, it performs a linearizable read instead. Callers with the same access share a report for up to 15 seconds; " +
		"`min_index` and changes of access still apply at once.", Schema: rest.DurationSchema},
	"min_index":      {Description: "Reads from a state at least as new as this `Rondo-Index`.", Schema: `{"type":"integer","format":"int64","minimum":0}`},
	"notify":         {Description: "Only events that notify this agent on the stream channel, according to their preferences.", Schema: ""},
	"of":             {Description: "The version to use: `draft` (the default) or `live`, the published version.", Schema: `{"type":"string","enum":["draft","live"]}`},
	"opened_after":   {Description: "Only conversations opened after this timestamp or age (`30s`, `5m`, `2h`, `7d`).", Schema: rest.SinceSchema},
	"junk":           {Description: "Only conversations that are closed as junk (`true`), or only the others (`false`)."},
	"unmatched":      {Description: "Only conversations that wait because no member at work may take them (`true`), or only the others."},
	"unseen":         {Description: "Only conversations that the assignee has yet to read (`true`), or only the others (`false`)."},
	"waiting":        {Description: "Only customers who wait for one of these reasons. `any` selects every wait that is not intended."},
	"replied":        {Description: "Only conversations in which a customer's message has been answered (`true`), or only the others (`false`).", Schema: ""},
	"returned_after": {Description: "Only conversations that a customer's message reopened after this timestamp or age.", Schema: rest.SinceSchema},
	"opened_before":  {Description: "Only conversations opened before this timestamp or age.", Schema: rest.SinceSchema},
	"owner": {Description: "Only conversations whose contact is owned by one of these agents (comma-separated). `me` is the caller or the " +
		"agent in `as`; `none` matches contacts without an owner.", Schema: rest.IDsSchema},
	"page_token":    {Description: "The `next_page_token` of the previous page. Keep the filters and sort order the same.", Schema: ""},
	"path agent":    {Description: "The agent's id.", Schema: `{"type":"string","minLength":1}`},
	"path id":       {Description: "The resource's id.", Schema: `{"type":"string","minLength":1}`},
	"path key":      {Description: "The request's `Idempotency-Key`, or a message's or form's id.", Schema: `{"type":"string","minLength":1}`},
	"path name":     {Description: "The name of the template or preset.", Schema: ""},
	"path profile":  {Description: "The type of profile.", Schema: `{"type":"string","enum":["cpu","heap","goroutine"]}`},
	"path revision": {Description: "The revision number, from the revision list or an `ETag`.", Schema: `{"type":"string","pattern":"^[0-9]+$"}`},
	"path tag":      {Description: "The tag.", Schema: `{"type":"string","minLength":1,"maxLength":64,"pattern":"^[A-Za-z0-9+.:@_-]+$"}`},
	"priority":      {Description: "Only conversations with one of these priorities, 0 to 9 (comma-separated).", Schema: `{"type":"string","pattern":"^[0-9](,[0-9])*$"}`},
	"q":             {Description: "A name prefix. Case and accents are ignored.", Schema: rest.TextSchema},
	"seconds":       {Description: "The duration of the profile in seconds.", Schema: `{"type":"integer","minimum":1,"maximum":30,"default":5}`},
	"since":         {Description: "Start of the period. Defaults to when the agent last left, or to the beginning if they never did.", Schema: `{"type":"string","format":"date-time"}`},
	"sla": {Description: "Only conversations in one of these service level states (comma-separated). `due`: the customer is waiting for the first " +
		"reply, and there is time left. `breached`: the customer is waiting, and the deadline has passed. `missed`: the wait ended after the deadline. " +
		"`met`: the customer was answered in time.", Schema: ""},
	"sort":    {Description: "The sort order. A leading minus reverses it.", Schema: ""},
	"source":  {Description: "Only conversations in inboxes with one of these channel kinds (comma-separated).", Schema: rest.IDsSchema},
	"state":   {Description: "Only conversations with one of these assignment states (comma-separated).", Schema: ""},
	"status":  {Description: "Only conversations with one of these statuses (comma-separated).", Schema: ""},
	"tag":     {Description: "Only conversations with one of these tags (comma-separated). The contact's tags do not count.", Schema: rest.IDsSchema},
	"team":    {Description: "Only results for one of these teams (comma-separated).", Schema: rest.IDsSchema},
	"unread":  {Description: "Only conversations with (`true`) or without (`false`) unread messages.", Schema: ""},
	"verbose": {Description: "Lists all checks.", Schema: ""},
	"wait":    {Description: "With `min_index`, how long to wait for a newer state, such as `30s`, up to one minute. On timeout, the current state is returned.", Schema: rest.DurationSchema},
}
