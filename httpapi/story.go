package httpapi

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// A story is a conversation's timeline: everything that happened to it, in order and in plain
// language. The sentences can change at any time, so programs use the structured fields.

// maxTimelineEntries limits a timeline to its newest entries.
const maxTimelineEntries = 500

// A timelineView is a conversation's timeline.
type timelineView struct {
	Conversation store.ConversationID `json:"conversation"`
	Moments      []timelineEntryView  `json:"moments"`             // The entries, oldest first.
	Truncated    bool                 `json:"truncated,omitempty"` // Whether older entries were omitted or are no longer retained.
}

// A timelineEntryView is one entry in a timeline.
type timelineEntryView struct {
	ID       string    `json:"id"` // The event's id, as in `/v1/events`.
	At       timestamp `json:"at"` // When the event happened, in cluster time.
	atMs     int64     // At in Unix milliseconds
	Event    string    `json:"event"`         // The event type, as in `/v1/events`.
	Actor    string    `json:"actor"`         // The actor who caused the event.
	Sentence string    `json:"sentence"`      // A plain-language description.
	Rule     *string   `json:"rule"`          // The rule that caused the event, or whose run it reports.
	Edition  *uint64   `json:"rule_revision"` // The rule's published version.
	// How a rule run ended. `done`: it completed. `failed`: it skipped a step that could not be
	// performed. `too_many_steps`: it exceeded the limit on steps without a wait, on steps per
	// triggering event, or on waits. `too_deep`: rules triggered each other too many times.
	// `too_many_rounds`: rules snoozed the conversation 100 times in a row with no other
	// activity. `already_running`: an earlier run of the rule was waiting. `too_many_runs`: the
	// limit on waiting runs was reached. `decided_by_person`: a person decided otherwise.
	// `removed`: the rule was deleted. `ended`: a person ended the run. Also
	// `conversation_closed`, `webhook_failed` and `webhook_not_allowed`.
	Outcome  *string       `json:"outcome"`
	Note     *string       `json:"note,omitempty"` // The text of a note, or its id if it was added without text.
	Decision *decisionView `json:"decision"`       // The decision, as returned by `GET /v1/decisions/{id}`.
}

func getTimeline(a *api, c *request) (response, error) {
	plain, err := wantsPlainText(c)
	if err != nil {
		return response{}, err
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	row, ok := findVisibleConversation(c, v, c.path["id"])
	if !ok {
		return response{}, conversationNotFound(c, v, c.path["id"])
	}
	timeline := viewTimeline(v, row)
	if plain {
		return okResponse(v, timeline.plainText())
	}
	return okResponse(v, timeline)
}

// wantsPlainText reports whether the request asks for plain text instead of JSON.
func wantsPlainText(c *request) (bool, error) {
	how, given := c.query["text"]
	if given && how != "" && how != "true" {
		return false, validationProblem(queryError("text", "unknown_value", fmt.Sprintf("%q is not valid; use text without a value, or omit it", truncateInput(how))))
	}
	return given, nil
}

func viewTimeline(v *store.State, row store.Conversation) timelineView {
	timeline := timelineView{Conversation: row.ID, Moments: []timelineEntryView{}, Truncated: store.Truncated(v, row)}
	for rec := range v.History(row) {
		if len(timeline.Moments) == maxTimelineEntries {
			timeline.Truncated = true
			break
		}
		timeline.Moments = append(timeline.Moments, viewTimelineEntry(v, rec))
	}
	slices.Reverse(timeline.Moments)
	return timeline
}

func viewTimelineEntry(v *store.State, rec store.Record) timelineEntryView {
	m := timelineEntryView{
		ID: rec.ID.String(), At: formatTimestamp(rec.TimeMs), atMs: rec.TimeMs, Event: rec.Event.String(), Actor: rec.Actor,
		Sentence: explain.Moment(v, rec), Outcome: orNull(rec.Outcome),
	}
	if rec.Event == store.ConversationNoted {
		m.Note = orNull(cmp.Or(rec.Reason, rec.Note))
	}
	if rule, ok := v.Rules.Get(rec.Rule); ok {
		m.Rule, m.Edition = orNull(rule.ID), &rec.Edition
	}
	if rec.Decision != nil {
		decision := viewDecision(v, rec)
		m.Decision = &decision
	}
	return m
}

// plainText renders the timeline with one line per entry.
func (s timelineView) plainText() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Conversation %s\n", s.Conversation)
	if s.Truncated {
		b.WriteString("Older entries are omitted.\n")
	}
	for _, m := range s.Moments {
		fmt.Fprintf(&b, "%s  %s\n", explain.Time(m.atMs), m.Sentence)
	}
	return b.String()
}
