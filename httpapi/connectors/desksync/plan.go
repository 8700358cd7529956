package desksync

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// A ticket of a ticket system is Rondo's work while its connector lists it as open (missing.go, overlap.go), and while it is
// with nobody, an agent or the team's group. This file judges the second half. Polls, sweeps, syncs and the import all
// turn a ticket into a command with planTicket.
//
// Invariant: Rondo writes over a person only if it has seen that they have the ticket, and has made a decision since. Unless
// they are an agent, only a person can make that decision.

// A holder is who has a ticket in its system.
type holder uint8

const (
	withNobody holder = iota
	withTeam
	withAgent
	withOutsider
)

const groupAttribute = "provider_group"

// followsHolders reports whether the connector is a ticket system whose users have been listed at feature.TicketHolders.
func (a *account) followsHolders(view *store.State) bool {
	desk, _ := view.HelpDesks.Get(a.connector.Handle)
	return a.poller != nil && desk.Replies != 0
}

// A ticketPlan compares a ticket with its conversation, and holds the command that makes the conversation follow.
type ticketPlan struct {
	command fsm.FollowTicket

	view      *store.State
	connector store.Connector
	desk      store.HelpDesk
	link      store.ConversationLink
	row       store.Conversation // zero if the ticket has no conversation
	sync      store.DeskSync

	assignee string // in the ticket system
	holder   holder
	agent    store.Agent // if the holder is withAgent
}

func (s *Syncer) planTicket(view *store.State, a *account, ticket helpdesk.Conversation) *ticketPlan {
	p := &ticketPlan{view: view, connector: a.connector, assignee: ticket.Assignee}
	p.desk, _ = view.HelpDesks.Get(a.connector.Handle)
	p.link, p.row, _ = fsm.FindTicket(view, a.connector.Handle, ticket.ID)
	p.sync, _ = view.DeskSyncByRemoteID(a.connector.Handle, ticket.ID)

	details, event := ticket.Details(), a.eventFor(ticket)
	p.command = fsm.FollowTicket{Ticket: ingest.TicketFromListing(view, s.Normalize, a.connector, event), FromAPI: true}
	p.command.RemoteAgent, p.command.Agent = "", ""
	p.command.Polled = fsm.PolledTicket{
		Replies:   repliesOf(p.desk, &p.row, details),
		RepliedMs: max(details.Replied.UnixMilli(), 0),
		IsPrivate: details.IsPrivate,
	}
	if p.row.Handle == 0 {
		p.command.Excerpt = excerptToKeep(view, a.connector, p.command.Inbox, ticket)
	}
	if ticket.Status == store.TicketDeleted || ingest.IsExcludedByMapping(view, a.connector, event) {
		p.command.Attributes = nil
		return p
	}
	p.setAttributes(details)
	p.findHolder(details)
	if p.writes() {
		p.setAssignee()
	}
	return p
}

func (p *ticketPlan) writes() bool { return p.connector.AssignmentSyncMode() == store.AssignmentsWrite }

func (p *ticketPlan) isWithPerson() bool { return p.holder == withAgent || p.holder == withOutsider }

func (p *ticketPlan) setAttributes(details helpdesk.TicketDetails) {
	attributes := p.command.Attributes
	if attributes == nil {
		return
	}
	maps.Copy(attributes, details.Attributes)
	attributes[groupAttribute] = helpdesk.JoinValues(details.Groups)
	attributes[store.ConnectorAttribute] = string(p.connector.ID)
	if p.row.Handle != 0 && !p.hasChangedInbox(details.Groups) {
		p.command.Inbox = p.view.Inboxes.IDOf(p.row.Inbox)
	}
}

// hasChangedInbox reports whether the ticket's groups select another inbox than they did. No other change may undo a rule's move.
func (p *ticketPlan) hasChangedInbox(groups []string) bool {
	stored := store.AttributeValue(p.row.Attributes, groupAttribute)
	hasOnlyFirstGroup := store.AttributeValue(p.row.Attributes, store.ConnectorAttribute) == "" // as earlier releases stored it
	if stored == helpdesk.JoinValues(groups) || hasOnlyFirstGroup && slices.Contains(groups, stored) {
		return false
	}
	inboxes, _ := connectors.ParseInboxMap(p.connector.Kind, p.connector.Setting(connectors.InboxMapSetting)) // the API has checked it
	inboxOf := func(groups []string) store.InboxID {
		location := connectors.Location{Group: cmp.Or(groups...), Groups: groups}
		inbox, _ := inboxes.Inbox(connectors.Event{Location: location, Ticket: connectors.Ticket{Status: store.TicketOpen}})
		return inbox
	}
	return inboxOf(groups) != inboxOf(strings.Split(stored, store.TicketValueSeparator))
}

func (p *ticketPlan) findHolder(details helpdesk.TicketDetails) {
	account, isListed := p.desk.AgentByID(p.assignee)
	matched, isMatched := p.view.AgentOfAccount(account)
	if !isListed && p.assignee != "" && !details.IsWithTeam && p.assignee != p.sync.RemoteAssignee {
		matched, isMatched = p.findAgentOfFormerAccount()
	}
	synced, _ := p.view.Agents.Get(p.sync.Agent)
	switch {
	case p.assignee == "":
		p.holder = withNobody
	case details.IsWithTeam:
		p.holder = withTeam
	case isMatched && !matched.Suspended:
		p.holder, p.agent = withAgent, matched
	case p.isStillWith(synced, isListed):
		p.holder, p.agent = withAgent, synced
	default:
		p.holder = withOutsider
	}
}

// findAgentOfFormerAccount recognises an agent who got the ticket and lost their account between two polls. Only their
// other tickets still show whose account that was.
func (p *ticketPlan) findAgentOfFormerAccount() (agent store.Agent, found bool) {
	if len(p.desk.WithoutAccount) == 0 {
		return store.Agent{}, false
	}
	sampleTickets(p.view, p.connector.Handle, func(sync store.DeskSync, row *store.Conversation) {
		isInSync := sync.Reason == "" && !sync.IsExternal && row.IsPolledTicket()
		if !found && isInSync && sync.RemoteAssignee == p.assignee && slices.Contains(p.desk.WithoutAccount, sync.Agent) {
			agent, found = p.view.Agents.GetUnlessRemoved(sync.Agent)
		}
	})
	return agent, found
}

// isStillWith reports whether the agent of the last sync has the ticket. They may have left either system since.
func (p *ticketPlan) isStillWith(agent store.Agent, isAssigneeListed bool) bool {
	if agent.Handle == 0 || p.assignee != p.sync.RemoteAssignee {
		return false
	}
	if account, hasAccount := p.desk.AccountOfAgent(agent); hasAccount {
		return account.ID == p.assignee
	}
	wasNeverWritten := p.sync.Reason == NoDeskAccount && !p.row.IsPolledTicket() // earlier releases noted such an agent too
	return !wasNeverWritten || !isAssigneeListed
}

func (p *ticketPlan) setAssignee() {
	command := &p.command
	if p.isWithPerson() {
		command.RemoteAgent, command.Agent = p.assignee, p.agent.ID
	} else {
		command.Polled.TeamGroup = p.assignee
	}
	isClosed := p.row.Status == store.StatusClosed
	switch {
	case p.row.Handle == 0:
	case command.Status == store.TicketClosed:
		command.Assigns = !isClosed && p.holder == withAgent && p.wasReassigned() // they get the credit
	case isClosed && command.Status == p.link.Status && !p.wasReassigned(): // it was closed in Rondo
	case p.holder == withAgent:
		command.Assigns = p.goesToAgent()
	case p.holder == withOutsider:
		command.Assigns = isClosed || p.wasReassigned() || !p.sync.IsExternal && !p.hasUnwrittenChoice()
	case p.needsRouting():
		command.Polled.Requeues = true
	default: // as in Rondo, unassigning an agent puts the conversation on hold
		command.Assigns = p.wasReassigned() && p.sync.Agent != 0 && p.sync.Agent == p.row.CurrentAssignee()
	}
}

// wasReassigned reports whether a person has changed the ticket's assignee since the last sync.
func (p *ticketPlan) wasReassigned() bool {
	return p.assignee != p.sync.RemoteAssignee && cmp.Or(p.assignee, triedUnassign) != p.sync.UnconfirmedAssignee
}

// hasUnwrittenChoice reports whether a person has chosen an agent in Rondo since the last sync.
func (p *ticketPlan) hasUnwrittenChoice() bool {
	chosen := p.row.CurrentAssignee()
	return chosen != 0 && chosen != p.sync.Agent && p.row.Assignment.Individual
}

// goesToAgent reports whether the agent who has the ticket must replace the conversation's assignee.
func (p *ticketPlan) goesToAgent() bool {
	switch {
	case p.agent.Handle == p.row.CurrentAssignee(), p.agent.Suspended, p.agent.Removed:
		return false
	case p.wasReassigned(), p.row.Status == store.StatusClosed, p.row.Assignment.State == store.StateExternal:
		return true
	case p.hasUnwrittenChoice(), p.assignee == p.sync.UnconfirmedAssignee:
		return false
	case p.agent.Handle != p.sync.Agent: // they differed in compare mode, or the assignee has become an agent
		return true
	}
	wasEscalated := p.row.Escalation != nil && len(p.row.Escalation.Completed) > 0
	return wasEscalated && p.hasNewReply() // as after an outage or a restore, Rondo had not seen the reply
}

func (p *ticketPlan) hasNewReply() bool { return p.command.Polled.RepliedMs > p.link.RepliedMs }

// needsRouting reports whether a ticket that no person has must be routed again.
func (p *ticketPlan) needsRouting() bool {
	at := p.row.Assignment
	switch {
	case at.State == store.StateExternal, p.row.Status == store.StatusPending && at.Assignee == 0:
		return true
	case p.sync.IsExternal && p.row.Status == store.StatusClosed:
		return true
	case at.State == store.StateHeld:
		wasHeldForOthers := p.sync.Reason == NoMatchingAgent // as earlier releases did
		return wasHeldForOthers || p.holder == withTeam && p.wasReassigned()
	case at.Assignee == 0 || p.row.Status == store.StatusPending:
		return false
	case p.wasReassigned() && p.sync.Agent == at.Assignee:
		return p.holder == withTeam
	}
	_, hasAccount := p.desk.AccountOfAgent(*p.view.Agents.Find(at.Assignee))
	return !hasAccount && !at.Individual && slices.Contains(p.desk.WithoutAccount, at.Assignee) // routing did not know yet
}

// opensConversation is false while a ticket that nobody has waits for its customer.
func (p *ticketPlan) opensConversation() bool {
	return p.command.Status != store.TicketSnoozed || p.command.RemoteAgent != ""
}

// changesConversation reports whether the command is worth a log entry.
func (p *ticketPlan) changesConversation() bool {
	command := p.command
	_, hasPreview := p.view.Previews.Get(p.row.Handle)
	_, changesAttributes := fsm.MergeAttributes(p.row.Attributes, command.Attributes)
	switch {
	case command.Status != p.link.Status, command.Assigns, command.Polled.Requeues, command.Polled.IsPrivate && hasPreview:
		return true
	case p.row.Status == store.StatusClosed || command.Status == store.TicketClosed:
		return false
	default:
		return changesAttributes || p.hasNewReply() || command.Polled.Replies != p.row.Messages.TicketReplies
	}
}

// needsSync reports whether a listed ticket must be read.
func (p *ticketPlan) needsSync() bool {
	switch {
	case p.command.Status == "":
		return false
	case p.changesConversation():
		return true
	default:
		return p.row.Status != store.StatusClosed && p.command.Status != store.TicketClosed && p.assignee != p.sync.RemoteAssignee
	}
}

// isInSync reports whether the ticket already is with whom the conversation is.
func (p *ticketPlan) isInSync() bool {
	switch p.holder {
	case withAgent:
		return p.agent.Handle == p.row.CurrentAssignee()
	case withOutsider:
		return p.row.Assignment.State == store.StateExternal
	default:
		return p.row.CurrentAssignee() == 0
	}
}
