package render

import "github.com/rondohq/rondo/fsm/store"

// A DecisionView is an assignment decision: who got a conversation, if anyone, and why.
type DecisionView struct {
	ID           string    `json:"id"`       // The Raft index of the log entry and a number within it. Ids strictly increase.
	At           Timestamp `json:"at"`       // When the decision was made, in cluster time.
	Actor        string    `json:"actor"`    // The actor who caused the decision.
	Asserted     bool      `json:"asserted"` // Whether the actor was only asserted, not authenticated.
	Conversation *string   `json:"conversation"`
	Event        string    `json:"event"`         // The type of event.
	Trigger      string    `json:"trigger"`       // What triggered the decision.
	Kind         string    `json:"kind"`          // How the decision was made.
	Reason       *string   `json:"reason"`        // Why the conversation was not assigned.
	Said         *string   `json:"said"`          // The short reason given by the actor.
	Undoes       *string   `json:"undoes"`        // The id of the decision that this one undid.
	Offer        *string   `json:"offer"`         // The id of the offer that this decision made or accepted.
	Rule         *string   `json:"rule"`          // The rule that decided, or that the conversation was left to; null if none.
	RuleRevision *uint64   `json:"rule_revision"` // The rule's published version at the time.
	Team         *string   `json:"team"`
	Inbox        *string   `json:"inbox"`
	// The requirement that limited which members were eligible, such as `language=es` or
	// `inbox=sms`. Each restriction has its own turns. Null if there was none.
	Restriction *string `json:"restriction"`

	RulesMissed []unmatchedRuleView `json:"rules_missed"` // Up to 16 published rules that were evaluated earlier and did not match.
	Assignee    *string             `json:"assignee"`     // The new assignee; null if there is none.
	// The agent who received an offer. Their turn is used when they accept.
	OfferedTo        *string `json:"offered_to"`
	PreviousAssignee *string `json:"previous_assignee"` // The previous assignee.
	CursorBefore     *string `json:"cursor_before"`     // The agent who had the last turn before this decision.
	CursorAfter      *string `json:"cursor_after"`      // The agent who has the last turn after this decision.
	ConsumedTurn     bool    `json:"consumed_turn"`     // Whether the assignment used the assignee's turn.
	// The first 32 agents who were skipped, each with one skip reason.
	PassedOver       []skippedAgentView `json:"passed_over"`
	PassedOverCounts map[string]uint32  `json:"passed_over_counts"` // The number of skipped agents per skip reason.
	FallbackStep     *uint8             `json:"fallback_step"`      // The fallback step that made the decision.
	Notes            []string           `json:"notes"`              // Additional facts about the decision.

	Explanation string `json:"explanation,omitempty"` // A plain-language explanation. Included with `explain=text`.
}

// An unmatchedRuleView is a rule that was evaluated and did not match.
type unmatchedRuleView struct {
	Rule *string `json:"rule"` // The rule's id; null if the rule has been deleted.
	// A JSON pointer to the first part of the condition that failed, such as `/all/1`; empty for
	// the whole condition.
	Failed string `json:"failed"`
}

func viewUnmatchedRules(v *store.State, missed []store.UnmatchedRule) []unmatchedRuleView {
	list := make([]unmatchedRuleView, 0, len(missed))
	for _, m := range missed {
		row, _ := v.Rules.Get(m.Rule)
		list = append(list, unmatchedRuleView{OrNull(row.ID), m.Failed})
	}
	return list
}

// A skippedAgentView is an agent who was skipped.
type skippedAgentView struct {
	Agent  *string `json:"agent"`  // The agent's id; null if `isolate_inboxes` hides the agent from you.
	Reason string  `json:"reason"` // The skip reason.
}

// ViewDecision renders the decision in rec.
func ViewDecision(v *store.State, rec store.Record) DecisionView {
	d := rec.Decision
	view := DecisionView{
		ID: rec.ID.String(), At: FormatTimestamp(rec.TimeMs), Actor: rec.Actor, Asserted: rec.Via == ViaAsserted,
		Conversation: ConversationIDOrNull(v, rec.Conversation),
		Event:        rec.Event.String(), Trigger: d.Trigger.String(), Kind: d.Kind.String(), Reason: OrNull(d.Cause.String()),
		Said: OrNull(rec.Reason), Undoes: OrNull(rec.Undoes.String()), Offer: OrNull(rec.Offer.String()),
		Rule: OrNull(d.Rule), Team: TeamIDOrNull(v, rec.Team), Inbox: InboxIDOrNull(v, rec.Inbox), Restriction: OrNull(d.Restriction),
		RulesMissed: viewUnmatchedRules(v, d.UnmatchedRules),
		Assignee:    AgentIDOrNull(v, d.Assignee), PreviousAssignee: AgentIDOrNull(v, d.PreviousAssignee),
		CursorBefore: AgentIDOrNull(v, d.CursorBefore), CursorAfter: AgentIDOrNull(v, d.CursorAfter), ConsumedTurn: d.Turn,
		PassedOver:       make([]skippedAgentView, 0, len(d.Skipped)),
		PassedOverCounts: make(map[string]uint32, len(d.Counts)),
		FallbackStep:     d.FallbackStep,
		Notes:            make([]string, 0, len(d.Notes)),
	}
	if rec.Event == store.OfferMade {
		view.OfferedTo = AgentIDOrNull(v, rec.Agent)
	}
	if d.RuleRevision != 0 {
		view.RuleRevision = &d.RuleRevision
	}
	for _, p := range d.Skipped {
		view.PassedOver = append(view.PassedOver, skippedAgentView{AgentIDOrNull(v, p.Agent), p.Verdict.String()})
	}
	for _, c := range d.Counts {
		view.PassedOverCounts[c.Verdict.String()] += c.N
	}
	for _, n := range d.Notes {
		view.Notes = append(view.Notes, n.String())
	}
	return view
}
