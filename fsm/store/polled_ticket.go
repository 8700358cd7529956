package store

import "slices"

// TicketReplies says how Rondo learns of the replies to a ticket system's tickets. The numbers are stored.
type TicketReplies uint8

// Ways to learn of a reply. The zero value stands for anything that is no ticket, or predates feature.TicketHolders.
const (
	RepliesUnseen   TicketReplies = iota + 1
	RepliesMarked                 // agents mark their tickets as replied
	RepliesReported               // the ticket has the time of its last reply
)

const (
	// ConnectorAttribute holds the id of the connector that polls a conversation's ticket.
	ConnectorAttribute = "provider_connector"

	// TicketValueSeparator joins the values of a ticket's attribute, such as its labels.
	TicketValueSeparator = ", "
)

// IsPolledTicket reports whether c follows a ticket of a ticket system.
func (c *Conversation) IsPolledTicket() bool { return c.Messages.TicketReplies != 0 }

// HasUnseenTicketReplies reports whether c is a ticket whose replies Rondo cannot see.
func (c *Conversation) HasUnseenTicketReplies() bool {
	return c.Messages.TicketReplies == RepliesUnseen
}

// IsExemptFromReplyTimes reports whether no target, escalation or rule may wait for a reply in c.
func (c *Conversation) IsExemptFromReplyTimes() bool {
	return c.HasUnseenTicketReplies() || c.Assignment.State == StateExternal
}

// GetsUnseenTickets reports whether a ticket system whose replies are not seen sends tickets to an inbox.
func (s *State) GetsUnseenTickets(inbox InboxHandle) bool {
	for desk := range s.HelpDesks.All() {
		if desk.Replies == RepliesUnseen && slices.Contains(s.Connectors.Find(desk.Connector).TargetInboxes(), inbox) {
			return true
		}
	}
	return false
}

// TargetInboxes returns the inboxes in which the connector opens conversations.
func (c Connector) TargetInboxes() []InboxHandle {
	if len(c.MappedInboxes) > 0 {
		return c.MappedInboxes
	}
	return []InboxHandle{c.Inbox}
}

// AgentOfAccount returns the agent who has an account at a help desk.
func (s *State) AgentOfAccount(account DeskAgent) (Agent, bool) {
	if account.Agent != "" {
		return s.Agents.ByID(account.Agent)
	}
	return s.Agents.ByEmail(account.Email)
}
