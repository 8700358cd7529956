package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// isAwayForTeam reports whether the team's when_away policy applies to the agent's status.
func isAwayForTeam(team store.Team, agent store.Agent) bool {
	status := agent.Presence.Status
	return status != rotation.StatusInBreak && rotation.Judge(status, team.Rotation.AssignTo) != rotation.Eligible
}

// requeuesOnMessage reports whether a new message requeues c because its assignee is absent.
func (tx *Tx) requeuesOnMessage(c store.Conversation) bool {
	if c.Assignment.State != store.StateAssigned || c.Assignment.Team == 0 {
		return false
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	if team.WhenAway == store.KeepWhenAway {
		return false
	}
	agent, _ := tx.Agents.Get(c.Assignment.Assignee)
	return isAwayForTeam(team, agent)
}

// scheduleAwayRequeue starts requeueing an absent agent's conversations in a team whose policy is
// at_once. A timer does the work, so even thousands of conversations stay within each entry's
// step budget.
func (tx *Tx) scheduleAwayRequeue(team store.Team, agent store.Agent) {
	if team.WhenAway == store.AtOnce && isAwayForTeam(team, agent) {
		tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerGiveBack, Team: team.Handle, Agent: agent.Handle})
	}
}

// requeueNextOfAwayAgent requeues one conversation and sets the timer for the next, as long as the agent is
// absent.
func (tx *Tx) requeueNextOfAwayAgent(agent store.Agent, t store.Timer) {
	team, _ := tx.Teams.Get(t.Team)
	if team.WhenAway != store.AtOnce || !isAwayForTeam(team, agent) {
		return
	}
	c, found := tx.nextToRequeue(t)
	if c.Handle == 0 {
		return
	}
	t.DueMs, t.Resume = tx.NowMs, c.Handle+1
	tx.Timers.Put(t)
	if found {
		tx.requeue(&c, store.ConversationReturned)
	}
}

// nextToRequeue returns the next conversation of the timer's agent in the timer's team. After 64
// conversations of other teams, it returns the last of them and false, and the search continues
// in another step.
func (tx *Tx) nextToRequeue(t store.Timer) (last store.Conversation, found bool) {
	const enough = 64
	looked := 0
	for key := range tx.Conversations.OpenByAssignee.From(store.AssigneeKey{Agent: t.Agent, Handle: t.Resume}) {
		if key.Agent != t.Agent {
			break
		}
		c, _ := tx.Conversations.Get(key.Handle)
		if c.Assignment.State == store.StateAssigned && c.Assignment.Team == t.Team {
			return c, true
		}
		if looked++; looked == enough {
			return c, false
		}
	}
	return store.Conversation{}, false
}
