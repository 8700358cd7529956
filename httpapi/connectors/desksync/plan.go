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

const groupAttribute = ingest.GroupAttribute

// followsHolders reports whether the connector is a ticket system whose users have been listed at feature.TicketHolders.
func (a *account) followsHolders(view *store.State) bool {
	desk, _ := view.HelpDesks.Get(a.connector.Handle)
	return a.poller != nil && desk.Replies != 0
}

// A ticketPlan compares a ticket with its conversation. Webhooks, polls, sweeps and the import all act on one.
type ticketPlan struct {
	command fsm.FollowTicket // makes the conversation follow
	facts   ticketFacts
	rule    assigneeRule

	view      *store.State
	connector store.Connector
	desk      store.HelpDesk
	isPolled  bool // see followsHolders
	link      store.ConversationLink
	row       store.Conversation // zero if the ticket has no conversation of its own
	sync      store.DeskSync

	status     string
	attributes []store.Attribute // the conversation's, once it has followed
	assignee   string            // at the help desk
	agent      store.Agent       // who has that account
}

func (s *Syncer) planTicket(view *store.State, a *account, ticket helpdesk.Conversation) *ticketPlan {
	p := &ticketPlan{view: view, connector: a.connector, assignee: ticket.Assignee, isPolled: a.followsHolders(view)}
	p.desk, _ = view.HelpDesks.Get(a.connector.Handle)
	if link, row, own := fsm.FindTicket(view, a.connector.Handle, ticket.ID); own {
		p.link, p.row = link, row
		p.sync, _ = view.DeskSyncByRemoteID(a.connector.Handle, ticket.ID)
	}
	event := a.eventFor(ticket)
	p.command = fsm.FollowTicket{Ticket: ingest.TicketFromListing(view, s.Normalize, a.connector, event), FromAPI: true}
	p.command.RemoteAgent, p.command.Agent = "", ""
	p.command.Status = cmp.Or(p.command.Status, p.link.Status) // a status that this version does not know changes nothing
	p.facts.addIf(ticket.Status == store.TicketDeleted, isDeleted)
	p.facts.addIf(p.row.Handle == 0, isNew)
	p.facts.addIf(a.connector.AssignmentSyncMode() != store.AssignmentsWrite, isCompared)
	p.facts.addIf(ingest.IsExcludedByMapping(view, a.connector, event), isExcluded)
	inbox, _ := view.Inboxes.ByID(p.command.Inbox)
	if p.facts.has(isNew) && view.KeepsPreviews(cmp.Or(inbox.Handle, a.connector.Inbox)) { // otherwise it must stay out of the log
		p.command.Excerpt = ticket.Excerpt
	}
	var details helpdesk.TicketDetails
	if p.isPolled {
		details = ticket.Details()
		p.command.Polled = fsm.PolledTicket{
			Replies:   repliesOf(p.desk, &p.row, details),
			RepliedMs: max(details.Replied.UnixMilli(), 0),
			IsPrivate: details.IsPrivate,
		}
		p.setAttributes(details)
	}
	if p.facts.has(isDeleted | isExcluded) {
		p.command.Attributes = nil
	} else {
		p.findHolder(details)
	}
	p.status = p.command.StatusAfter(p.link)
	p.attributes, _ = fsm.MergeAttributes(p.row.Attributes, p.command.Attributes)
	p.decide()
	return p
}

func (p *ticketPlan) decide() {
	p.addTicketFacts()
	p.addSyncFacts()
	p.addConversationFacts()
	p.rule = findRule(p.facts)
	switch p.rule.action {
	case adopt, hold:
		p.command.Assigns = true
	case requeue:
		p.command.Requeues = p.desk.ChecksAccounts
		p.command.Polled.Requeues = !p.desk.ChecksAccounts
	case handBack:
		p.command.IsHandedBack = true
	case leave, confirm, write, passToColleague:
	}
}

// dependsOnUsers reports whether a newer list of users could turn a hold into a hand-back.
func (p *ticketPlan) dependsOnUsers() bool {
	return p.rule.action == hold && p.facts.has(assignedHere) && findRule(p.facts|agentIsGone).action != hold
}

// findUnlistedInbox returns the Chatwoot inbox of a ticket that is about to be written, if its members are unknown.
func (p *ticketPlan) findUnlistedInbox() string {
	inbox := store.AttributeValue(p.attributes, store.DeskInboxAttribute)
	isListed := slices.ContainsFunc(p.desk.Rosters, func(roster store.DeskRoster) bool { return !roster.IsTeam && roster.ID == inbox })
	if p.rule.action != write || len(p.desk.Rosters) == 0 || isListed {
		return ""
	}
	return inbox
}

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
	_, isListed := p.desk.AgentByID(p.assignee)
	matched, isMatched := p.view.AgentOfAccountID(p.desk, p.assignee)
	synced, _ := p.view.Agents.Get(p.sync.Agent)
	switch {
	case p.assignee == "":
	case details.IsWithTeam:
		p.facts |= withTeam
	case isMatched && !matched.Suspended:
		p.agent = matched
	case p.isStillWith(synced, isListed):
		p.agent = synced
	default:
		p.facts |= withOutsider
	}
	p.facts.addIf(p.agent.Handle != 0, withAgent)
	p.facts.addIf(p.facts.has(withAgent|withOutsider), withPerson)
	p.facts.addIf(p.agent.Suspended || p.agent.Removed, withLeaver)
	p.facts.addIf(details.Colleague != "", hasColleague)
	p.facts.addIf(details.IsSystemsChange, bySystem)
	switch {
	case p.facts.has(isCompared):
	case p.facts.has(withPerson):
		p.command.RemoteAgent, p.command.Agent = p.assignee, p.agent.ID
	default:
		p.command.Polled.TeamGroup = p.assignee
	}
}

// isStillWith reports whether the agent of the last sync has the ticket. They may have left either system since.
func (p *ticketPlan) isStillWith(agent store.Agent, isAssigneeListed bool) bool {
	if agent.Handle == 0 || p.assignee != p.sync.RemoteAssignee {
		return false
	}
	if account, hasAccount := p.desk.AccountOfAgent(agent); hasAccount {
		return account.ID == p.assignee || slices.Contains(p.desk.FormerAccounts, store.FormerAccount{ID: p.assignee, Agent: agent.Handle})
	}
	wasNeverWritten := p.sync.Reason == NoDeskAccount && !p.row.IsPolledTicket() // earlier releases noted such an agent too
	return !wasNeverWritten || !isAssigneeListed
}

// identifyTicket returns a report that changes neither the ticket's status nor its attributes.
func (p *ticketPlan) identifyTicket() fsm.Ticket {
	report := p.command.Ticket
	report.Status, report.Attributes, report.Customer = "", nil, nil
	return report
}

func (p *ticketPlan) hasNewReply() bool { return p.command.Polled.RepliedMs > p.link.RepliedMs }

// opensConversation is false while a polled ticket that nobody has waits for its customer.
func (p *ticketPlan) opensConversation() bool {
	return !p.isPolled || p.status != store.TicketSnoozed || p.command.RemoteAgent != ""
}

// changesConversation reports whether the command is worth a log entry.
func (p *ticketPlan) changesConversation() bool {
	_, hasPreview := p.view.Previews.Get(p.row.Handle)
	switch {
	case p.status != p.link.Status, p.rule.action >= adopt, p.command.Polled.IsPrivate && hasPreview:
		return true
	case p.facts.has(isClosed), p.isPolled && p.facts.has(closedHere):
		return false
	}
	changesReplies := p.isPolled && p.command.Polled.Replies != p.row.Messages.TicketReplies
	return !slices.Equal(p.attributes, p.row.Attributes) || p.hasNewReply() || changesReplies
}

// needsSync reports whether a listed ticket must be read.
func (p *ticketPlan) needsSync() bool {
	differs := p.assignee != p.sync.RemoteAssignee
	if !p.isPolled && p.sync.DueMs != 0 && p.status == p.link.Status {
		return differs && p.sync.Reason != "" // a person's choice must not wait for the backoff of a failed sync
	}
	return p.changesConversation() || differs && !p.facts.has(closedHere|isClosed|isLeftToBot)
}
