package httpapi

import "strings"

// A parameterDoc is the OpenAPI documentation of a path or query parameter.
type parameterDoc struct {
	description string
	schema      string // JSON Schema; "": a string
}

// sharedParameterDocs holds the shared descriptions, by name. A route can override them in its doc.
var sharedParameterDocs = map[string]parameterDoc{
	"address": {"Only the contact with this address.", textSchema},
	"after": {"Resumes after the event with this id, such as `1042.0`. Use `1042` to start after all events of entry 1042, " +
		"or `0` to start at the oldest retained event. The `Last-Event-ID` header takes precedence.", positionSchema},
	"against": {"The revision to compare with. Defaults to the previous one.", `{"type":"string","pattern":"^[0-9]+$"}`},
	"agent":   {"Only decisions that assigned to this agent.", ""},
	"as":      {"The agent that `me` refers to, instead of the caller. It does not widen what the caller can see.", ""},
	"assignee": {"Only conversations assigned to one of these agents (comma-separated). `me` is the caller or the agent in " +
		"`as`; `none` matches unassigned conversations.", idsSchema},
	"at":           {"The point in time. Defaults to now.", `{"type":"string","format":"date-time"}`},
	"blocked":      {"Only blocked (`true`) or unblocked (`false`) contacts.", `{"type":"boolean"}`},
	"channel":      {"Only this kind of channel, such as `sms`.", textSchema},
	"consistency":  {"`linearizable` (the default) includes every write acknowledged by any node before the request. `stale` uses this node's local state.", `{"type":"string","enum":["linearizable","stale"]}`},
	"contact":      {"Only conversations with one of these contacts (comma-separated).", idsSchema},
	"conversation": {"Only results for this conversation.", ""},
	"conversations": {"What happens to open conversations. When an agent is removed, `requeue` returns them to the rotation and " +
		"`keep` leaves them assigned. When a contact's owner changes, `all` moves them to the new owner and `none` leaves them.", `{"type":"string","enum":["requeue","keep","all","none"]}`},
	"direction": {"Only conversations started by the customer (`inbound`) or by your company (`outbound`).", ""},
	"explain":   {"`text` adds a plain-language explanation.", `{"type":"string","enum":["text"]}`},
	"follower":  {"Only conversations whose contact is followed by one of these agents (comma-separated). `me` is the caller or the agent in `as`.", idsSchema},
	"ids":       {"A comma-separated list of 1 to 20 ids of built-in or saved views.", `{"type":"string","minLength":1}`},
	"if_assignee": {"Fails with `assignee_changed` unless this agent is the current assignee. An empty value requires that there " +
		"is no assignee. Can also be sent in the body.", ""},
	"if_decision": {"Fails with `decision_changed` unless this is the conversation's latest decision. Can also be sent in the body.", ""},
	"if_team": {"Fails with `team_changed` unless this is the conversation's current team. An empty value requires that there " +
		"is no team. Can also be sent in the body.", ""},
	"inbox": {"Only results for one of these inboxes (comma-separated).", idsSchema},
	"kind":  {"Only conversations, or only leads, which have no messages.", ""},
	"known": {"Only contacts that were saved explicitly (`true`), or only those created by a message (`false`).", `{"type":"boolean"}`},
	"limit": {"The maximum number of items per page.", `{"type":"integer","minimum":1,"maximum":200,"default":50}`},
	"max_stale": {"With `consistency=stale`, the maximum staleness, such as `5s`, up to one hour. If the node's state may be " +
		"older, it performs a linearizable read instead.", durationSchema},
	"min_index":      {"Reads from a state at least as new as this `Rondo-Index`.", `{"type":"integer","format":"int64","minimum":0}`},
	"notify":         {"Only events that notify this agent on the stream channel, according to their preferences.", ""},
	"of":             {"The version to use: `draft` (the default) or `live`, the published version.", `{"type":"string","enum":["draft","live"]}`},
	"opened_after":   {"Only conversations opened after this timestamp or age (`30s`, `5m`, `2h`, `7d`).", sinceSchema},
	"replied":        {"Only conversations in which a customer's message has been answered (`true`), or only the others (`false`).", ""},
	"returned_after": {"Only conversations that a customer's message reopened after this timestamp or age.", sinceSchema},
	"opened_before":  {"Only conversations opened before this timestamp or age.", sinceSchema},
	"owner": {"Only conversations whose contact is owned by one of these agents (comma-separated). `me` is the caller or the " +
		"agent in `as`; `none` matches contacts without an owner.", idsSchema},
	"page_token":    {"The `next_page_token` of the previous page. Keep the filters and sort order the same.", ""},
	"path agent":    {"The agent's id.", `{"type":"string","minLength":1}`},
	"path id":       {"The resource's id. Decision ids come from responses and look like `1042.0`.", `{"type":"string","minLength":1}`},
	"path key":      {"The request's `Idempotency-Key`, or the message id.", `{"type":"string","minLength":1,"maxLength":128,"pattern":"^[!-~]+$"}`},
	"path name":     {"The name of the template or preset.", ""},
	"path profile":  {"The type of profile.", `{"type":"string","enum":["cpu","heap","goroutine"]}`},
	"path revision": {"The revision number, from the revision list or an `ETag`.", `{"type":"string","pattern":"^[0-9]+$"}`},
	"path tag":      {"The tag.", `{"type":"string","minLength":1,"maxLength":64,"pattern":"^[A-Za-z0-9+.:@_-]+$"}`},
	"priority":      {"Only conversations with one of these priorities, 0 to 9 (comma-separated).", `{"type":"string","pattern":"^[0-9](,[0-9])*$"}`},
	"q":             {"A name prefix. Case and accents are ignored.", textSchema},
	"seconds":       {"The duration of the profile in seconds.", `{"type":"integer","minimum":1,"maximum":30,"default":5}`},
	"since":         {"Start of the period. Defaults to when the agent last left, or to the beginning if they never did.", `{"type":"string","format":"date-time"}`},
	"sla": {"Only conversations in one of these service level states (comma-separated). `due`: the customer is waiting for the first " +
		"reply, and there is time left. `breached`: the customer is waiting, and the deadline has passed. `missed`: the wait ended after the deadline. " +
		"`met`: the customer was answered in time.", ""},
	"sort":    {"The sort order. A leading minus reverses it.", ""},
	"source":  {"Only conversations in inboxes with one of these channel kinds (comma-separated).", idsSchema},
	"state":   {"Only conversations with one of these assignment states (comma-separated).", ""},
	"status":  {"Only conversations with one of these statuses (comma-separated).", ""},
	"tag":     {"Only conversations with one of these tags (comma-separated). The contact's tags do not count.", idsSchema},
	"team":    {"Only results for one of these teams (comma-separated).", idsSchema},
	"unread":  {"Only conversations with (`true`) or without (`false`) unread messages.", ""},
	"verbose": {"Lists all checks.", ""},
	"wait":    {"With `min_index`, how long to wait for a newer state, such as `30s`, up to one minute. On timeout, the current state is returned.", durationSchema},
}

// enumSchema returns the schema of an enum parameter.
func enumSchema(words []string) string {
	return `{"type":"string","enum":["` + strings.Join(words, `","`) + `"]}`
}

const (
	longIDSchema   = `{"type":"string","pattern":"^[A-Za-z0-9+.:@_-]{1,128}$"}`
	textSchema     = `{"type":"string","minLength":1,"maxLength":200}`
	idsSchema      = `{"type":"string","pattern":"^[A-Za-z0-9+.:@_-]{1,128}(,[A-Za-z0-9+.:@_-]{1,128})*$"}`
	durationSchema = `{"type":"string","pattern":"^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"}`
	positionSchema = `{"type":"string","pattern":"^[0-9]+(\\.[0-9]+)?$"}`
	sinceSchema    = `{"type":"string","pattern":"^([0-9]{1,10}[smhd]|[0-9]{4}-.*)$"}`
)
