package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An agent who lets offers expire has probably left their desk, and every further offer delays a
// customer. A pause is an ordinary absence, so whatever ends an absence also ends a pause.
//
// Invariant: Agent.MissedOffers counts the offers that expired in teams with pause_after_missed
// since the agent last responded to an offer or changed status.

// countMissedOffer counts an expired offer, and pauses its recipient at the team's limit.
func (tx *Tx) countMissedOffer(offer store.Offer) {
	team, _ := tx.Teams.Get(offer.Team)
	agent, _ := tx.Agents.Get(offer.Agent)
	if team.Rotation.PauseAfterMissed == 0 || agent.Presence.Status == rotation.StatusAway {
		return
	}
	if agent.MissedOffers++; agent.MissedOffers < team.Rotation.PauseAfterMissed {
		tx.Agents.Put(agent)
		return
	}
	next := agent.Presence // a timed absence keeps its end
	next.Status, next.Reason, next.By = rotation.StatusAway, store.ReasonMissedOffers, tx.actor
	next.Lease.Awaiting = false // a heartbeat does not prove that anyone is there
	tx.setPresence(agent, next, "")
}

// resetMissedOffers ends the series of an agent who has responded to an offer.
func (tx *Tx) resetMissedOffers(handle store.AgentHandle) {
	if agent, _ := tx.Agents.Get(handle); agent.MissedOffers != 0 {
		agent.MissedOffers = 0
		tx.Agents.Put(agent)
	}
}
