package conversations

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A story is a conversation's timeline: everything that happened to it, in order and in plain
// language. The sentences can change at any time, so programs use the structured fields.

// maxTimelineEntries limits a timeline to its newest entries.
const maxTimelineEntries = 500

// A TimelineView is a conversation's timeline.
type TimelineView struct {
	Conversation store.ConversationID `json:"conversation"`
	Moments      []timelineEntryView  `json:"moments"`             // The entries, oldest first.
	Truncated    bool                 `json:"truncated,omitempty"` // Whether older entries were omitted or are no longer retained.
	// The newest note that a bot has left since the conversation was last closed. Omitted if there is none.
	BotNote string `json:"bot_note,omitempty"`
}

// A timelineEntryView is one entry in a timeline.
type timelineEntryView struct {
	ID           string           `json:"id"` // The event's id, as in `/v1/events`.
	At           render.Timestamp `json:"at"` // When the event happened, in cluster time.
	atMs         int64            // At in Unix milliseconds
	Event        string           `json:"event"`         // The event type, as in `/v1/events`.
	Actor        string           `json:"actor"`         // The actor who caused the event.
	Sentence     string           `json:"sentence"`      // A plain-language description.
	Rule         *string          `json:"rule"`          // The rule that caused the event, or whose run it reports.
	RuleRevision *uint64          `json:"rule_revision"` // The rule's published version.
	// How a rule run ended. `done`: it completed. `failed`: it skipped a step that could not be
	// performed. `too_many_steps`: it exceeded the limit on steps without a wait, on steps per
	// triggering event, or on waits. `too_deep`: rules triggered each other too many times.
	// `too_many_rounds`: rules snoozed the conversation 100 times in a row with no other
	// activity. `already_running`: an earlier run of the rule was waiting. `too_many_runs`: the
	// limit on waiting runs was reached. `decided_by_person`: a person decided otherwise.
	// `removed`: the rule was deleted. `ended`: a person ended the run. Also
	// `conversation_closed`, `webhook_failed` and `webhook_not_allowed`.
	Outcome  *string              `json:"outcome"`
	Note     *string              `json:"note,omitempty"` // The text of a note, or its id if it was added without text.
	Decision *render.DecisionView `json:"decision"`       // The decision, as returned by `GET /v1/decisions/{id}`.

	// Whether an agent reported the reply, and not the channel. Omitted if false.
	SelfReported bool `json:"self_reported,omitempty"`
	// Whether a reopened conversation left its assignee, who was not a member of its team. Omitted if false.
	AssigneeOutsideTeam bool `json:"assignee_outside_team,omitempty"`
	// The names, numbers and texts in `sentence`, from which the console writes it in other languages. The keys can change at any
	// time, like the sentence.
	Facts map[string]string `json:"facts,omitempty"`
	// The first three rules that did not match, with the conditions that failed. Omitted if there are none.
	MissedRules []missedRuleView `json:"missed_rules,omitempty"`
	// `sentence` without the rules that did not match, for a client that shows `missed_rules` itself. Omitted like that field.
	SentenceWithoutMisses string `json:"sentence_without_misses,omitempty"`
	// On the entry that marked the conversation as junk, what else the mark has changed. Omitted otherwise.
	Junk *junkEntryView `json:"junk,omitempty"`
}

func getTimeline(a *rest.API, c *rest.Request) (rest.Response, error) {
	plain, err := wantsPlainText(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := c.FindVisibleConversation(v, c.Path["id"])
	if !ok {
		return rest.Response{}, c.ConversationNotFound(v, c.Path["id"])
	}
	timeline := viewTimeline(v, c.Principal.Caller(v), row)
	if plain {
		return rest.OKResponse(v, timeline.plainText())
	}
	return rest.OKResponse(v, timeline)
}

// wantsPlainText reports whether the request asks for plain text instead of JSON.
func wantsPlainText(c *rest.Request) (bool, error) {
	mode, given := c.Query["text"]
	if given && mode != "" && mode != "true" {
		return false, rest.ValidationProblem(strictjson.QueryError("text", "unknown_value", fmt.Sprintf("%q is not valid; use text without a value, or omit it", strictjson.TruncateInput(mode))))
	}
	return given, nil
}

func viewTimeline(v *store.State, by fsm.Caller, row store.Conversation) TimelineView {
	timeline := TimelineView{Conversation: row.ID, Moments: []timelineEntryView{}, Truncated: v.IsHistoryTruncated(row)}
	timeline.BotNote = v.BotNoteOf(row)
	var records []store.Record
	for rec := range v.ConversationHistory(row) {
		if len(timeline.Moments) == maxTimelineEntries {
			timeline.Truncated = true
			break
		}
		records = append(records, rec)
		visible := by.VisibleRecord(v, rec)
		timeline.Moments = append(timeline.Moments, viewTimelineEntry(v, visible, findVisibleMisses(v, by, row, visible)))
	}
	addJunkToTimeline(v, row, records, timeline.Moments)
	slices.Reverse(timeline.Moments)
	return timeline
}

func viewTimelineEntry(v *store.State, rec store.Record, misses []explain.RuleMiss) timelineEntryView {
	m := timelineEntryView{
		ID: rec.ID.String(), At: render.FormatTimestamp(rec.TimeMs), atMs: rec.TimeMs, Event: rec.Event.String(), Actor: rec.Actor,
		Sentence: explain.TimelineEntryWithMisses(v, rec, misses), Outcome: render.OrNull(rec.Outcome), SelfReported: rec.SelfReported,
		MissedRules: viewMissedRules(misses),
	}
	m.Facts = explain.TimelineFacts(v, rec, m.Sentence)
	if len(misses) > 0 {
		withoutMisses := rec
		withoutMisses.Decision = new(*rec.Decision)
		withoutMisses.Decision.UnmatchedRules = nil
		m.SentenceWithoutMisses = explain.TimelineEntry(v, withoutMisses)
	}
	if rec.Event == store.ConversationNoted {
		m.Note = render.OrNull(cmp.Or(rec.Reason, rec.Note))
	}
	if rule, ok := v.Rules.Get(rec.Rule); ok {
		m.Rule, m.RuleRevision = render.OrNull(rule.ID), &rec.Version
	}
	if rec.Decision != nil {
		decision := render.ViewDecision(v, rec)
		m.Decision = &decision
		m.AssigneeOutsideTeam = explain.IsAssigneeOutsideTeam(v, rec)
	}
	return m
}

// plainText renders the timeline with one line per entry.
func (s TimelineView) plainText() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Conversation %s\n", s.Conversation)
	if s.Truncated {
		b.WriteString("Older entries are omitted.\n")
	}
	for _, m := range s.Moments {
		fmt.Fprintf(&b, "%s  %s\n", explain.FormatTime(m.atMs), m.Sentence)
	}
	return b.String()
}
