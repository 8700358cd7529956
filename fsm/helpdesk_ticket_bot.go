package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A help desk can reopen a ticket for its bot, and go on showing the former assignee. Nobody has chosen that
// agent, so the conversation is pending and unassigned, and the handoff routes it like any reopened one.

// StatusAfter returns the ticket's status, given what was last followed. An ambiguous status means the bot if
// the ticket was closed before.
func (t Ticket) StatusAfter(link store.ConversationLink) string {
	staysWithBot := link.Status == store.TicketPending && t.RemoteAgent == link.FormerRemoteAssignee
	if t.MayBeWithBot && t.Status == store.TicketSnoozed && (link.Status == store.TicketClosed || staysWithBot) {
		return store.TicketPending
	}
	return t.Status
}

// rememberFormerAssignee notes who had the closed conversation that reopens for the bot. If the bot closed it,
// that is still the person before.
func (x *ticketTx) rememberFormerAssignee() {
	if x.tx.Has(feature.BotReopensTickets) {
		x.link.FormerAssignee = cmp.Or(x.row.CurrentAssignee(), x.link.FormerAssignee)
		x.link.FormerRemoteAssignee = x.RemoteAgent
	}
}

// leavesBotWithFormerAssignee reports whether the bot hands off or closes a ticket whose assignee is left over
// from before. An assignee who is no agent here keeps the ticket, as always.
func (x *ticketTx) leavesBotWithFormerAssignee() bool {
	isLeftOver := x.link.FormerRemoteAssignee != "" && x.RemoteAgent == x.link.FormerRemoteAssignee && x.Agent != ""
	return isLeftOver && x.row.Status == store.StatusPending && x.Status != store.TicketSnoozed
}

// handOffFromHelpDeskBot gives the conversation back to its former assignee if they can take it, and routes it otherwise.
func (x *ticketTx) handOffFromHelpDeskBot() {
	tx, c := x.tx, &x.row
	if x.leavesBotWithFormerAssignee() {
		x.markFormerAssigneeSynced()
	}
	if former := x.link.FormerAssignee; isActiveAgent(tx.State, former) {
		c.Status = store.StatusOpen
		team := c.Assignment.Team
		if home, transferred := explicitTeam(tx.State, *c); transferred {
			team = home.Handle
		}
		direct := directAssignment{route: routeReopened, conversation: c, team: team, agent: former}
		if tx.yieldAndCheck(direct) == 0 {
			decision := store.Decision{Kind: store.DecidedLastAssignee, Trigger: store.ConversationReopened, PreviousAssignee: c.Assignment.Assignee}
			next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team, Assignee: former}
			tx.setAssignment(c, next, decision, store.ConversationHandedOff)
			return
		}
	}
	tx.handOffFromBot(c, store.ConversationHandedOff)
}

// isReturnAfterBot reports whether the event gives a reopened ticket back to its former assignee. Like keeping
// a reopened conversation, that uses no quota.
func isReturnAfterBot(event store.EventType, d *store.Decision) bool {
	return event == store.ConversationHandedOff && d.Kind == store.DecidedLastAssignee && d.Trigger == store.ConversationReopened
}

// markFormerAssigneeSynced lets the decision of the handoff overwrite the assignee at the help desk.
func (x *ticketTx) markFormerAssigneeSynced() {
	if sync, ok := x.tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: x.row.Handle, Connector: x.connector.Handle}); ok {
		agent, _ := x.tx.Agents.ByID(x.Agent)
		sync.Agent = agent.Handle
		x.tx.DeskSyncs.Put(sync)
	}
}
