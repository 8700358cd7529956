package httpapi

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Views are the API's JSON types. They use ids instead of handles, and null or [] instead of
// omitting fields.

const timeLayout = "2006-01-02T15:04:05.000Z"

// A timestamp is a timestamp in UTC with milliseconds, or nil for null. It is a string rather than
// a json.Marshaler, which would take a quarter of the time to encode a page.
type timestamp *string

// formatTimestamp formats Unix milliseconds. 0 becomes null.
func formatTimestamp(ms int64) timestamp {
	if ms == 0 {
		return nil
	}
	at := time.UnixMilli(ms).UTC()
	b := at.AppendFormat(make([]byte, 0, len(timeLayout)), time.RFC3339) // three times as fast as timeLayout
	milli := at.Nanosecond() / int(time.Millisecond)
	text := string(append(b[:len(b)-1], '.', byte('0'+milli/100), byte('0'+milli/10%10), byte('0'+milli%10), 'Z'))
	return &text
}

// orNull maps an empty string to null.
func orNull[T ~string](s T) *string {
	if s == "" {
		return nil
	}
	t := string(s)
	return &t
}

// These functions map handles to ids. Handle 0 becomes null.

func agentName(v *store.State, h store.AgentHandle) *string {
	return orNull(v.Agents.IDOf(h))
}

func teamName(v *store.State, h store.TeamHandle) *string {
	return orNull(v.Teams.IDOf(h))
}

func inboxName(v *store.State, h store.InboxHandle) *string {
	return orNull(v.Inboxes.IDOf(h))
}

// orEmpty maps a nil slice to [].
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
