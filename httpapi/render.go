package httpapi

import (
	"time"

	"github.com/rondohq/rondo/fsm"
)

// Views are the JSON of the API: names instead of handles, null and [] instead of
// fields left out.

const timeLayout = "2006-01-02T15:04:05.000Z"

// A moment is a time of the state as clients see it: in UTC with milliseconds; nil is null.
// It is a text and no json.Marshaler, which would take a quarter of the time of each page.
type moment *string

// momentOf shows a time; 0 is none.
func momentOf(ms int64) moment {
	if ms == 0 {
		return nil
	}
	at := time.UnixMilli(ms).UTC()
	b := at.AppendFormat(make([]byte, 0, len(timeLayout)), time.RFC3339) // three times as fast as timeLayout
	milli := at.Nanosecond() / int(time.Millisecond)
	text := string(append(b[:len(b)-1], '.', byte('0'+milli/100), byte('0'+milli/10%10), byte('0'+milli%10), 'Z'))
	return &text
}

// orNull shows an empty text as null.
func orNull[T ~string](s T) *string {
	if s == "" {
		return nil
	}
	t := string(s)
	return &t
}

// The names of handles; nil is 0, which is nobody and nothing.

func agentName(v *fsm.State, h fsm.AgentHandle) *string {
	return orNull(v.Agents.IDOf(h))
}

func teamName(v *fsm.State, h fsm.TeamHandle) *string {
	return orNull(v.Teams.IDOf(h))
}

func inboxName(v *fsm.State, h fsm.InboxHandle) *string {
	return orNull(v.Inboxes.IDOf(h))
}

// orEmpty shows a list of nothing as [].
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
