package render

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Views are the API's JSON types. They use ids instead of handles, and null or [] instead of
// omitting fields.

const timeLayout = "2006-01-02T15:04:05.000Z"

// A Timestamp is a timestamp in UTC with milliseconds, or nil for null. It is a string rather than
// a json.Marshaler, which would take a quarter of the time to encode a page.
type Timestamp *string

// FormatTimestamp formats Unix milliseconds. 0 becomes null.
func FormatTimestamp(ms int64) Timestamp {
	if ms == 0 {
		return nil
	}
	at := time.UnixMilli(ms).UTC()
	b := at.AppendFormat(make([]byte, 0, len(timeLayout)), time.RFC3339) // three times as fast as timeLayout
	milli := at.Nanosecond() / int(time.Millisecond)
	text := string(append(b[:len(b)-1], '.', byte('0'+milli/100), byte('0'+milli/10%10), byte('0'+milli%10), 'Z'))
	return &text
}

// OrNull maps an empty string to null.
func OrNull[T ~string](s T) *string {
	if s == "" {
		return nil
	}
	t := string(s)
	return &t
}

// These functions map handles to ids. Handle 0 becomes null.

// AgentIDOrNull returns the id of an agent, or nil if there is none.
func AgentIDOrNull(v *store.State, h store.AgentHandle) *string {
	return OrNull(v.Agents.IDOf(h))
}

// TeamIDOrNull returns the id of a team, or nil if there is none.
func TeamIDOrNull(v *store.State, h store.TeamHandle) *string {
	return OrNull(v.Teams.IDOf(h))
}

// InboxIDOrNull returns the id of an inbox, or nil if there is none.
func InboxIDOrNull(v *store.State, h store.InboxHandle) *string {
	return OrNull(v.Inboxes.IDOf(h))
}

// OrEmpty maps a nil slice to [].
func OrEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// ConversationIDOrNull returns the id of a conversation, or nil if there is none.
func ConversationIDOrNull(v *store.State, h store.ConversationHandle) *string {
	if id := v.Conversations.IDOf(h); id != "" {
		return OrNull(id)
	}
	row, _ := v.ConversationIncludingDeleted(h)
	return OrNull(row.ID)
}

func scheduleIDOrNull(v *store.State, handle store.ScheduleHandle) *string {
	row, _ := v.Schedules.Get(handle)
	return OrNull(row.ID)
}

// RuleIDOrNull returns the id of a rule, or nil if there is none.
func RuleIDOrNull(v *store.State, h store.RuleHandle) *string {
	return OrNull(v.Rules.IDOf(h))
}

func webhookIDOrNull(v *store.State, h store.WebhookHandle) *string {
	return OrNull(v.Webhooks.IDOf(h))
}

func viewIDOrNull(v *store.State, h store.ViewHandle) *string {
	return OrNull(v.Views.IDOf(h))
}

func agentIDs(v *store.State, agents []store.AgentHandle) []store.AgentID {
	ids := make([]store.AgentID, len(agents))
	for i, agent := range agents {
		ids[i] = v.Agents.IDOf(agent)
	}
	return ids
}

// existingAgentIDs returns the ids of the agents, omitting handles that no longer have one.
func existingAgentIDs(v *store.State, list []store.AgentHandle) []string {
	names := make([]string, 0, len(list))
	for _, h := range list {
		if name := AgentIDOrNull(v, h); name != nil {
			names = append(names, *name)
		}
	}
	return names
}

func secondsOrNull(ms int64) *int64 {
	if ms == 0 {
		return nil
	}
	return new(ms / 1000)
}

func limitOrNull(n uint32) *uint32 {
	if n == 0 {
		return nil
	}
	return &n
}

// StringOrDefault returns *text, or otherwise if text is nil.
func StringOrDefault(text *string, otherwise string) string {
	if text == nil {
		return otherwise
	}
	return *text
}

// AnonymousActor is the actor of a request that names none.
const AnonymousActor = "system:anonymous"

// PlaceholderID is the placeholder id of resources that exist only in a preview.
const PlaceholderID = "preview"

// ViaAsserted is the credential of an actor who was named but not authenticated.
const (
	ViaAsserted = "asserted"
	OwnerActor  = "system:owner" // the owner of the node's machine
)

// A SecretValidityView is the validity period of a secret.
type SecretValidityView struct {
	Since Timestamp `json:"since"` // When the secret was created.
	Until Timestamp `json:"until"` // When the secret expires; null if it has no expiry of its own.
}
