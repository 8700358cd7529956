package fsm

import "github.com/rondohq/rondo/fsm/store"

// rejectPeerAction rejects a command with which an agent could change what colleagues receive, if the
// cluster restricts agents or the command would withdraw a colleague's offer in an inbox where only
// supervisors reassign.
func rejectPeerAction(s *store.State, c Command, by store.Agent) (r *store.Rejection) {
	if !isPeer(s, store.Team{}, by) || !s.Settings.RestrictAgents && s.Offers.OpenByAgent.Len() == 0 {
		return nil
	}
	right := RightOf(c)
	switch {
	case right == "conversations.note", right == "contacts.follow":
		return nil
	case s.Settings.RestrictAgents && (right == "contacts.write" || createsWork(c)):
		return store.Reject(store.NotPermitted, "agents cannot edit contacts or create conversations, inbound messages and leads while restrict_agents is on; ask a supervisor")
	}
	forEachStringField(c, func(id any) {
		if id, ok := id.(store.ConversationID); ok && r == nil {
			if row, found := s.Conversations.ByID(id); found {
				r = rejectPeerChange(s, c, row, by)
			}
		}
	})
	return r
}

// createsWork reports whether c can create a conversation, or make one wait for an agent. An outbound
// conversation counts too, because its creator could claim it and have it requeued.
func createsWork(c Command) bool {
	if message, ok := c.(AddMessage); ok {
		return message.Direction != store.DirectionNames[store.Outbound]
	}
	return RightOf(c) == "conversations.open" || RightOf(c) == "messages.receive"
}

// rejectPeerChange is rejectPeerAction for one conversation that c names.
func rejectPeerChange(s *store.State, c Command, row store.Conversation, by store.Agent) *store.Rejection {
	team, inTeam := s.Teams.Get(row.Assignment.Team)
	inbox, _ := s.Inboxes.Get(row.Inbox)
	offer, offered := s.Offers.OpenOf(row.Handle)
	_, member := s.Members.Of(team.Handle, by.Handle)
	_, claims := c.(ClaimConversation)
	_, replies := c.(AddMessage)
	switch {
	case !isPeer(s, team, by), row.Assignment.Assignee == by.Handle, offered && offer.Agent == by.Handle:
		return nil
	case offered && (s.Settings.RestrictAgents || inbox.Rules.Reassign == store.ReassignSupervisors):
		return store.Reject(store.NotPermitted, "conversation %q is offered to %q, and only a supervisor can change it until the offer ends", row.ID, s.Agents.IDOf(offer.Agent))
	case !s.Settings.RestrictAgents:
		return nil
	case (claims || replies && row.Assignment.Assignee == 0) && (member || !inTeam):
		return nil
	}
	return store.Reject(store.NotPermitted, "while restrict_agents is on, agents can change only their own conversations and claim those of their teams; ask a supervisor to change conversation %q", row.ID)
}
