package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// assigneeWarnings returns the warnings for a manual assignment.
func (tx *Tx) assigneeWarnings(row store.Conversation, agent store.Agent) (w store.Warnings) {
	if agent.Presence.Status != rotation.StatusAvailable {
		w |= store.WarnAssigneeAbsent
	}
	if team := row.Assignment.Team; team != 0 {
		if _, member := tx.Members.Of(team, agent.Handle); !member {
			w |= store.WarnAssigneeNotMember
		}
	}
	if isOverLimit(tx.State, row) {
		w |= store.WarnOverCapacity
	}
	if inbox, _ := tx.Inboxes.Get(row.Inbox); !store.AgentHasAccess(tx.State, inbox, agent.Handle) {
		w |= store.WarnAssigneeNoAccess
	}
	return w
}

// teamWarnings returns the warnings for a changed team. An empty team causes a warning only if an
// inbox routes to it, so creating one does not.
func (tx *Tx) teamWarnings(team store.Team) (w store.Warnings) {
	for _, step := range team.Rotation.Steps() {
		if agent, ok := tx.Agents.Get(step.Agent); ok && agent.Presence.Status != rotation.StatusAvailable {
			w |= store.WarnFallbackAbsent
		}
	}
	if team.Rotation.Order == store.OrderLeastRecent && team.Rotation.Per == store.PerInbox {
		w |= store.WarnTurnsByInbox
	}
	w |= tx.allOnwardAccessWarnings(team) | tx.weightWarnings(team)
	if team.Members == 0 {
		for inbox := range tx.Inboxes.All() {
			if inbox.Mode == store.ModeRotation && inbox.Team == team.Handle && !inbox.Removed {
				return w | store.WarnTeamEmpty
			}
		}
	}
	return w
}

// weightWarnings warns if a team combines weights with offers.
func (tx *Tx) weightWarnings(team store.Team) store.Warnings {
	if tx.Semantics >= 6 && team.Rotation.Strategy == store.Weighted && team.Rotation.OfferMs > 0 {
		return store.WarnWeightsWithOffers
	}
	return 0
}
