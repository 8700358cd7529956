package render

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// An escalationView is an action that a team takes when a conversation waits too long.
type escalationView struct {
	// The condition. `waiting`: the conversation is queued. `no_acceptance`: no one accepts its
	// offer, or the assignee neither reads nor replies. `no_first_reply`: it is assigned and the
	// customer has never had a reply. `no_reply`: it is assigned and the customer is waiting for
	// a reply.
	When string `json:"when"`
	// How long the condition must hold, at least 5 seconds. Time counts only from when the team
	// or the assignee got the conversation, or from a person's latest decision.
	AfterSeconds int64 `json:"after_seconds"`
	// The action. `next`: reassign to the next agent in the rotation who has not yet left it
	// unanswered, if there is one; where replies are reported, up to three times. `team`: move to
	// another team's queue, keeping its age. `supervisors`: notify the supervisors. `priority`:
	// raise the priority. `agent`: assign to a specific agent, unless they are at capacity.
	Do    string  `json:"do"`
	Team  *string `json:"team"`  // The target team's id, if `do` is `team`.
	Agent *string `json:"agent"` // The target agent's id, if `do` is `agent`.
	// The new priority, from 1 to 9, if `do` is `priority`. The priority is never lowered.
	Priority *uint8 `json:"priority"`
	// Whether the step applies only to the first assignment since the conversation was opened.
	OnlyFirst bool `json:"only_first"`
	// Which time counts: `always`, `inbox` (the inbox's office hours), or the id of a schedule.
	Hours string `json:"hours"`
}

// An escalatedView is a conversation's progress through its team's escalations.
type escalatedView struct {
	// The steps that any team has run since the last reply or decision by a person, oldest
	// first.
	Done []doneEscalationView `json:"done"`
	Next *nextEscalationView  `json:"next"` // The next step, unless something happens first; null if there is none.
}

// A doneEscalationView is an escalation step that has run.
type doneEscalationView struct {
	Team *string   `json:"team"` // The team that the step belongs to.
	Step uint8     `json:"step"` // The step's position in the team's list at the time, starting at 1.
	When string    `json:"when"` // The condition that triggered the step.
	Do   string    `json:"do"`   // The step's action.
	At   Timestamp `json:"at"`   // When the step ran.
	// The result: `done`, `nobody_else` (no other agent was eligible), `at_capacity` (the target
	// agent was full) or `unnecessary`. With `no_members`, `no_access`, `no_language`,
	// `no_region`, `no_skill` or `agent_excluded`, no one at the target could ever take the conversation, so it
	// did not move. With `exhausted`, `next` had made all its moves, so the assignee kept it.
	Outcome string `json:"outcome"`
}

// A nextEscalationView is the next escalation step that is due.
type nextEscalationView struct {
	Step uint8     `json:"step"` // The step's position in the team's list, starting at 1.
	When string    `json:"when"` // The condition that triggers the step.
	Do   string    `json:"do"`   // The step's action.
	At   Timestamp `json:"at"`   // When the step is due.
}

// An eventEscalation is the escalation step that an event reports.
type eventEscalation struct {
	Step uint8 `json:"step"` // The step's position in the team's list, starting at 1.
	// The result: `done`, `nobody_else` (no other agent was eligible), `at_capacity` (the target
	// agent was full) or `unnecessary`. With `no_members`, `no_access`, `no_language`,
	// `no_region`, `no_skill` or `agent_excluded`, no one at the target could ever take the conversation, so it
	// did not move. With `exhausted`, `next` had made all its moves, so the assignee kept it.
	Outcome string `json:"outcome"`
}

func viewEscalations(v *store.State, steps []store.EscalationStep) []escalationView {
	list := make([]escalationView, 0, len(steps))
	for _, step := range steps {
		view := escalationView{When: step.When.String(), AfterSeconds: step.AfterMs / 1000, Do: step.Do.String(),
			Team: TeamIDOrNull(v, step.Team), Agent: AgentIDOrNull(v, step.Agent), OnlyFirst: step.OnlyFirst, Hours: fsm.ClockName(v, step.Clock)}
		if step.Do == store.EscalatePriority {
			view.Priority = &step.Priority
		}
		list = append(list, view)
	}
	return list
}

// viewEscalationProgress returns nil if no step has run and none is due.
func viewEscalationProgress(v *store.State, row store.Conversation) *escalatedView {
	if row.Escalation == nil {
		return nil
	}
	view := escalatedView{Done: []doneEscalationView{}}
	for _, done := range row.Escalation.Completed {
		view.Done = append(view.Done, doneEscalationView{Team: TeamIDOrNull(v, done.Team), Step: done.Number,
			When: done.Step.When.String(), Do: done.Step.Do.String(), At: FormatTimestamp(done.AtMs), Outcome: done.Outcome.String()})
	}
	if step, number, dueMs, ok := fsm.NextEscalation(v, row); ok {
		view.Next = &nextEscalationView{Step: number, When: step.When.String(), Do: step.Do.String(), At: FormatTimestamp(dueMs)}
	}
	if view.Next == nil && len(view.Done) == 0 {
		return nil
	}
	return &view
}

func viewEventEscalation(rec store.Record) *eventEscalation {
	if rec.Event != store.ConversationEscalated {
		return nil
	}
	return &eventEscalation{rec.Escalation, rec.Outcome}
}
