package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// inboxWarnings returns warnings about who will receive the inbox's conversations.
func (tx *Tx) inboxWarnings(inbox store.Inbox, team store.Team) (w store.Warnings) {
	switch inbox.Mode {
	case store.ModeRotation:
		w = tx.inboxRotationWarnings(team, inbox) | tx.onwardAccessWarnings(team, inbox)
	case store.ModeDefaultAssignee:
		agent, _ := tx.Agents.Get(inbox.Rules.DefaultAssignee)
		if agent.Presence.Status != rotation.StatusAvailable {
			w |= store.WarnDefaultAssigneeAbsent
		}
		if !store.AgentHasAccess(tx.State, inbox, agent.Handle) {
			w |= store.WarnDefaultAssigneeNoAccess
		}
	}
	if len(inbox.People.Access) == 0 {
		return w
	}
	for _, agent := range store.ExpandRoster(tx.State, inbox.People.Members) {
		if !store.AgentHasAccess(tx.State, inbox, agent.Handle) {
			return w | store.WarnMemberNoAccess
		}
	}
	return w
}

// inboxRotationWarnings warns if no member of the team can take a turn for the inbox.
func (tx *Tx) inboxRotationWarnings(team store.Team, inbox store.Inbox) store.Warnings {
	if team.Members == 0 {
		return store.WarnTeamEmpty
	}
	w := store.WarnInboxNobody
	for s := range tx.Members.Ring(team.Handle).After(rotation.Key{}) {
		if !store.InboxAllowsAgent(tx.State, inbox, store.AgentHandle(s.Agent)) {
			continue
		}
		if s.Verdict == rotation.Eligible || s.Verdict == rotation.DrainAllowance {
			return 0
		}
		w = store.WarnTeamUnavailable
	}
	return w
}

// inboxModeWarnings warns about settings that the new mode turns off.
func inboxModeWarnings(a InboxAssignment, old, row store.Inbox) (w store.Warnings) {
	if old.Handle != 0 && old.Mode == store.ModeRotation && row.Mode != store.ModeRotation {
		w |= store.WarnRotationTurnedOff
	}
	named := a.Agent != "" || old.Handle != 0 && old.Mode == store.ModeDefaultAssignee
	if named && row.Mode != store.ModeDefaultAssignee {
		w |= store.WarnDefaultAssigneeTurnedOff
	}
	return w
}

// replyRoutingWarnings warns in advance about problems with routing the reply to an outbound
// conversation.
func (tx *Tx) replyRoutingWarnings(c store.Conversation) store.Warnings {
	if team, named := tx.Teams.Get(c.RepliesTo.Team); named {
		own, _ := tx.Inboxes.Get(c.Inbox)
		return tx.inboxRotationWarnings(team, own)
	}
	inbox, named := tx.Inboxes.Get(c.RepliesTo.Inbox)
	switch {
	case !named:
		return 0
	case inbox.Mode != store.ModeRotation:
		return store.WarnRepliesNoRotation
	}
	team, _ := tx.Teams.Get(inbox.Team)
	return tx.inboxRotationWarnings(team, inbox)
}

func ownerWarnings(owner store.Agent) store.Warnings {
	if owner.Presence.Status != rotation.StatusAvailable {
		return store.WarnOwnerAbsent
	}
	return 0
}
