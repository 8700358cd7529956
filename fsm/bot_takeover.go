package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A bot answers whatever is pending, so a person who steps in must end that status, or both would talk to the customer.
// From then on the conversation belongs to people: a bot that closes idle chats must not close one that waits for them.

// mayTakeOver reports whether the agent may claim c as a pending conversation, even from its bot.
func (tx *Tx) mayTakeOver(c *store.Conversation, agent store.Agent) bool {
	if c.Status != store.StatusPending || agent.Kind == store.Bot {
		return false
	}
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	team, _ := tx.Teams.Get(c.Assignment.Team)
	supervises := func(a store.Agent) bool { return a.Role == store.RoleAdmin || store.SupervisesTeam(team, a) }
	isRestricted := inbox.Rules.Reassign == store.ReassignSupervisors && c.Assignment.Assignee != 0
	return !isRestricted || supervises(agent) || supervises(tx.caller().Agent)
}

// endsPendingByReply reports whether a person's reply takes c out of pending. A help desk decides when its own bot has finished.
func endsPendingByReply(s *store.State, c *store.Conversation) bool {
	return c.Status == store.StatusPending && (c.Assignment.Assignee != 0 || !isTicket(s, c)) && s.Has(feature.PeopleTakeOver)
}

// takeOverByReply gives the pending conversation c to the person who has replied, or hands it off if a reply gives them nothing.
func (tx *Tx) takeOverByReply(c *store.Conversation, by store.Agent) store.Warnings {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	canClaim := isAssignedByActing(tx.State, *c, by) && failedClaimChecks(tx.State, *c, by) == 0
	tx.message = message{}
	if inbox.Rules.NoAssignOnReply || !canClaim || !tx.mayTakeOver(c, by) {
		tx.handOffFromBot(c, store.ConversationHandedOff)
		return 0
	}
	tx.addNote(store.AssignedByReply)
	tx.assignManually(c, by, store.DecidedClaim)
	return tx.assigneeWarnings(*c, by)
}

// rejectBotAfterHandoff rejects a bot's command that closes or moves a conversation which has passed from it to people.
func (tx *Tx) rejectBotAfterHandoff(command Command, by store.Agent) (r *store.Rejection) {
	if by.Kind != store.Bot || !closesOrMoves(tx.State, command) || !tx.Has(feature.BotsLetGo) {
		return nil
	}
	forEachStringField(command, func(field any) {
		id, _ := field.(store.ConversationID)
		if row, found := tx.Conversations.ByID(id); found && hasPassedToPeople(tx.State, row, by) {
			r = tx.conflictRejection(row, store.NotPending,
				"conversation %q has passed from bot %q to people, so the bot cannot close or move it; leave it to them", row.ID, by.ID)
		}
	})
	return r
}

func closesOrMoves(s *store.State, command Command) bool {
	switch command := command.(type) {
	case TransferConversation:
		return !command.changesNothing(s)
	case CloseConversation, SnoozeConversation, MarkJunk,
		AssignConversation, UnassignConversation, ClaimConversation, RequeueConversation, RemoveFromTeam:
		return true
	default:
		return false
	}
}

// hasPassedToPeople reports whether people have c, and the bot had it earlier, or was bypassed, without being a member of its team.
// Where the history cannot tell, the inbox's bot is assumed to have had it.
func hasPassedToPeople(s *store.State, c store.Conversation, bot store.Agent) bool {
	if c.Status == store.StatusPending || c.Status == store.StatusClosed || c.Assignment.Assignee == bot.Handle {
		return false
	}
	leavesBot := func(rec *store.Record) bool {
		return rec.Decision != nil && rec.Decision.PreviousState != nil && rec.Decision.PreviousAssignee == bot.Handle
	}
	answersFirst := isInboxBot(s, &c, bot)
	bypassesBot := func(rec *store.Record) bool {
		isBypass := func(note store.DecisionNote) bool { return note == store.BotAtCapacity || note == store.BotAbsent }
		return answersFirst && rec.Decision != nil && slices.ContainsFunc(rec.Decision.Notes, isBypass)
	}
	rec, isKnown := findRecentRecord(s, c, func(rec *store.Record) bool { return leavesBot(rec) || bypassesBot(rec) || rec.Previous == 0 })
	team := c.Assignment.Team
	if leavesBot(&rec) {
		team = rec.Decision.PreviousState.Team
	} else if isKnown && !bypassesBot(&rec) || !answersFirst {
		return false
	}
	_, isMember := s.Members.Lookup(team, bot.Handle)
	return !isMember
}
