package checker

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A comparedField is a field of a response, with the value that the history has for it.
type comparedField struct{ name, got, want string }

// findWrongField describes the first field that differs, or returns "".
func findWrongField(subject string, fields []comparedField) string {
	for _, f := range fields {
		if f.got != f.want {
			return fmt.Sprintf("returned %s with the %s %q, but the history has %q", subject, f.name, f.got, f.want)
		}
	}
	return ""
}

func findWrongDecisionDetail(got *history.DecisionDetails, event *history.Record) string {
	want := event.Decision
	return findWrongField("decision "+event.ID, []comparedField{
		{"actor", got.Actor, event.Actor},
		{"conversation", got.Conversation, event.Conversation},
		{"inbox", got.Inbox, event.Inbox},
		{"team", got.Team, event.Team},
		{"kind", got.Kind, want.Kind},
		{"reason", got.Reason, want.Reason},
		{"previous_assignee", got.Previous, want.Previous},
		{"cursor_before", got.CursorBefore, want.CursorBefore},
		{"cursor_after", got.CursorAfter, want.CursorAfter},
		{"consumed_turn", strconv.FormatBool(got.Turn), strconv.FormatBool(want.Turn)},
	})
}

// findWrongConversationDetail compares a returned conversation with the last event of its revision, and with its final row.
func (e *indexedRun) findWrongConversationDetail(response history.Response, event *history.Record) string {
	got, row, versions := response.ConversationDetails, e.rows[response.Conversation], e.versions[response.Conversation]
	fields := []comparedField{
		{"inbox", got.Inbox, event.Inbox},
		{"contact", got.Contact, event.Contact},
		{"direction", got.Direction, row.Direction},
	}
	// An event can name another team than the conversation's, so an earlier revision may have the team of any event.
	hadTeam := slices.ContainsFunc(versions, func(v conversationVersion) bool { return v.event.Team == got.Team })
	if !hadTeam || response.Revision == row.Revision {
		fields = append(fields, comparedField{"team", got.Team, row.Team})
	}
	if !slices.ContainsFunc(versions, func(v conversationVersion) bool { return v.event.Type == typeReopened }) {
		fields = append(fields, comparedField{"opened_at", got.OpenedAt, row.OpenedAt})
	}
	return findWrongField(response.Conversation, fields)
}
