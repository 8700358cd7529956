package httpapi

import "github.com/rondohq/rondo/fsm"

// A decisionView is who got a conversation, or that nobody did, and why.
type decisionView struct {
	ID       string `json:"id"`       // ids rise strictly: the Raft index of the entry and a number within it
	At       moment `json:"at"`       // when, in the cluster's time
	Actor    string `json:"actor"`    // who asked for it
	Asserted bool   `json:"asserted"` // the actor is believed, not proven
	decisionSubject
	decisionRule
	decisionTurn
	decisionPassed
	Notes []string `json:"notes"` // what a person may want to know about it

	Explanation string `json:"explanation,omitempty"` // in plain words, with `explain=text`
}

type decisionSubject struct {
	Conversation *string `json:"conversation"`
	Event        string  `json:"event"`   // what happened
	Trigger      string  `json:"trigger"` // what led to it
	Kind         string  `json:"kind"`    // how it was decided
	Reason       *string `json:"reason"`  // why nobody
	Said         *string `json:"said"`    // the reason that who decided gave, in a word
	Undoes       *string `json:"undoes"`  // the id of the decision that this one took back
	Offer        *string `json:"offer"`   // the offer that it made, or whose acceptance it is
}

type decisionRule struct {
	Rule         *string `json:"rule"`          // the rule that decided, or to which it was left; null: none did
	RuleRevision *uint64 `json:"rule_revision"` // its edition: what was in force then
	Team         *string `json:"team"`
	Inbox        *string `json:"inbox"`
	// What was asked of who takes it, so that only some of the team could: such as
	// `language=es`, `inbox=sms`. Such conversations have turns of their own. null:
	// nothing.
	Restriction *string `json:"restriction"`

	RulesMissed []missedView `json:"rules_missed"` // published rules that were asked before and did not answer, at most 16
}

// A missedView is a rule that was asked and did not answer.
type missedView struct {
	Rule *string `json:"rule"` // its id; null: it is removed since
	// The first node of its condition that was not met, such as /all/1; empty: the
	// condition itself.
	Failed string `json:"failed"`
}

func viewMissed(v *fsm.State, missed []fsm.Missed) []missedView {
	list := make([]missedView, 0, len(missed))
	for _, m := range missed {
		row, _ := v.Rules.Get(m.Rule)
		list = append(list, missedView{orNull(row.ID), m.Failed})
	}
	return list
}

type decisionTurn struct {
	Assignee *string `json:"assignee"` // who got it; null: nobody
	// Who was asked to take it, where it was offered. The turn counts when she accepts.
	OfferedTo        *string `json:"offered_to"`
	PreviousAssignee *string `json:"previous_assignee"` // who had it before
	CursorBefore     *string `json:"cursor_before"`     // who had taken the last turn
	CursorAfter      *string `json:"cursor_after"`      // who has taken the last turn now
	ConsumedTurn     bool    `json:"consumed_turn"`     // it counts as a turn of the one who got it
}

type decisionPassed struct {
	// The first 32 whose turn came before, and the one reason why each did not get it.
	PassedOver       []passedView      `json:"passed_over"`
	PassedOverCounts map[string]uint32 `json:"passed_over_counts"` // how many were passed over, by reason
	FallbackStep     *uint8            `json:"fallback_step"`      // which step of the fallback it was
}

// A passedView is somebody who was passed over.
type passedView struct {
	Agent  *string `json:"agent"`
	Reason string  `json:"reason"` // the one reason why she may not be picked now
}

// viewDecision shows the decision that rec holds.
func viewDecision(v *fsm.State, rec fsm.Record) decisionView {
	d := rec.Decision
	view := decisionView{
		ID: rec.ID.String(), At: momentOf(rec.TimeMs), Actor: rec.Actor, Asserted: rec.Via == asserted,
		decisionSubject: decisionSubject{
			Conversation: conversationName(v, rec.Conversation),
			Event:        rec.Event.String(), Trigger: d.Trigger.String(), Kind: d.Kind.String(), Reason: orNull(d.Cause.String()),
			Said: orNull(rec.Reason), Undoes: orNull(rec.Undoes.String()), Offer: orNull(rec.Offer.String()),
		},
		decisionRule: decisionRule{
			Rule: orNull(d.Rule), Team: teamName(v, rec.Team), Inbox: inboxName(v, rec.Inbox), Restriction: orNull(d.Restriction),
			RulesMissed: viewMissed(v, d.Missed),
		},
		decisionTurn: decisionTurn{
			Assignee: agentName(v, d.Assignee), PreviousAssignee: agentName(v, d.Before),
			CursorBefore: agentName(v, d.CursorBefore), CursorAfter: agentName(v, d.CursorAfter), ConsumedTurn: d.Turn,
		},
		decisionPassed: decisionPassed{
			PassedOver:       make([]passedView, 0, len(d.Passed)),
			PassedOverCounts: make(map[string]uint32, len(d.Counts)),
			FallbackStep:     d.FallbackStep,
		},
		Notes: make([]string, 0, len(d.Notes)),
	}
	if rec.Event == fsm.OfferMade {
		view.OfferedTo = agentName(v, rec.Agent)
	}
	if d.RuleRevision != 0 {
		view.RuleRevision = &d.RuleRevision
	}
	for _, p := range d.Passed {
		view.PassedOver = append(view.PassedOver, passedView{agentName(v, p.Agent), p.Verdict.String()})
	}
	for _, c := range d.Counts {
		view.PassedOverCounts[c.Verdict.String()] += c.N
	}
	for _, n := range d.Notes {
		view.Notes = append(view.Notes, n.String())
	}
	return view
}

func conversationName(v *fsm.State, h fsm.ConversationHandle) *string {
	if id := v.Conversations.IDOf(h); id != "" {
		return orNull(id)
	}
	row, _ := fsm.EverConversation(v, h)
	return orNull(row.ID)
}
