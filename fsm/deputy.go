package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An absent agent can name a deputy. The deputy receives the conversations that would go to the
// agent without a turn: as owner, last assignee or default assignee, or by name from a rule,
// fallback or escalation. Rotations skip the absent agent as usual, because otherwise the deputy
// would get two turns.

// maxDeputies limits the length of a chain of deputies.
const maxDeputies = 8

// tryDeputy assigns c to the absent agent's deputy. It reports false if there is no eligible
// deputy, and the caller continues routing.
func (tx *Tx) tryDeputy(c *store.Conversation, inbox store.Inbox, absent store.AgentHandle, event store.Event) bool {
	deputy := tx.deputyOf(c, inbox, absent)
	for deputy != 0 && tx.yieldToHeldBackSince7(inbox.Team, c, deputy) {
		deputy = tx.deputyOf(c, inbox, absent)
	}
	if deputy == 0 {
		return false
	}
	agent, _ := tx.Agents.Get(absent)
	verdict := rotation.Judge(agent.Presence.Status, rotation.AssignToAvailable)
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: deputy},
		store.Decision{Kind: store.DecidedDeputy, Trigger: event, Before: c.Assignment.Assignee,
			Passed: []store.PassedOver{{Agent: absent, Verdict: verdict}}, Counts: []store.Count{{Verdict: verdict, N: 1}}}, event)
	return true
}

// agentOrDeputy returns the named agent's deputy if the agent is absent and has an eligible one, or
// else the named agent.
func (tx *Tx) agentOrDeputy(c *store.Conversation, named store.AgentHandle) (agent store.AgentHandle, notes []store.Note) {
	inbox := servingInbox(tx.State, *c)
	if tx.Semantics >= 6 {
		inbox.Team = c.Assignment.Team // the deputy gets c in this team, so its limits apply
	}
	if deputy := tx.deputyOf(c, inbox, named); deputy != 0 {
		return deputy, []store.Note{store.DeputyInstead}
	}
	return named, nil
}

// deputyOf returns the absent agent's deputy, or 0. If the deputy cannot take c, for example
// because of absence, capacity or access, the deputy's own deputy is tried.
func (tx *Tx) deputyOf(c *store.Conversation, inbox store.Inbox, absent store.AgentHandle) store.AgentHandle {
	agent, _ := tx.Agents.Shown(absent)
	asked := []store.AgentHandle{absent}
	for at := agent.Presence.Deputy; at != 0 && !slices.Contains(asked, at) && len(asked) <= maxDeputies; {
		deputy, there := tx.Agents.Shown(at)
		direct := directAssignment{route: routeDeputy, conversation: c, inbox: &inbox, team: inbox.Team, agent: at}
		if there && direct.failedChecks(tx.State) == 0 {
			return at
		}
		asked, at = append(asked, at), deputy.Presence.Deputy
	}
	return 0
}

// resolveDeputy resolves and validates the deputy id given for an agent.
func resolveDeputy(s *store.State, agent store.AgentHandle, id store.AgentID) (store.AgentHandle, error) {
	if id == "" {
		return 0, nil
	}
	var check store.Checker
	deputy, ok := s.Agents.ByID(id)
	switch {
	case !ok:
		check.Add("/deputy", "unknown_agent", "there is no agent %q; create it first", id)
	case deputy.Handle == agent:
		check.Add("/deputy", "ambiguous", "an agent cannot be their own deputy; specify another agent")
	}
	return deputy.Handle, check.As(store.UnknownReference)
}
