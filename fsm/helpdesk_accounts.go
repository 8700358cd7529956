package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxDeskRosters limits the inboxes and teams whose members are stored per help desk.
const MaxDeskRosters = 500

// listFormerAccounts returns the accounts that agents had at the help desk, and that no agent has in listed. The oldest come first.
func listFormerAccounts(s *store.State, desk store.HelpDesk, listed []store.DeskAgent) []store.FormerAccount {
	isInUse := make(map[string]bool, len(listed))
	for _, account := range listed {
		_, isInUse[account.ID] = s.AgentOfAccount(account)
	}
	former := slices.DeleteFunc(slices.Clone(desk.FormerAccounts), func(account store.FormerAccount) bool { return isInUse[account.ID] })
	for _, account := range desk.Agents {
		if agent, isAgent := s.AgentOfAccount(account); isAgent && !isInUse[account.ID] {
			former = addFormerAccount(former, store.FormerAccount{ID: account.ID, Agent: agent.Handle})
		}
	}
	return store.NilIfEmpty(former)
}

// addFormerAccount changes list, which the caller must own.
func addFormerAccount(list []store.FormerAccount, account store.FormerAccount) []store.FormerAccount {
	list = slices.DeleteFunc(list, func(other store.FormerAccount) bool { return other.ID == account.ID })
	list = append(list, account)
	return list[max(0, len(list)-MaxDeskAgents):]
}

// keepFormerAccounts stores the accounts that an agent loses with a change of email address. No later list of users can show whose
// they were.
func (tx *Tx) keepFormerAccounts(before, after store.Agent) {
	if before.Email == after.Email {
		return
	}
	for connector := range tx.Connectors.Active() {
		desk, _ := tx.HelpDesks.Get(connector.Handle)
		lost, hadAccount := desk.AccountOfAgent(before)
		if current, _ := desk.AccountOfAgent(after); desk.ChecksAccounts && hadAccount && current.ID != lost.ID {
			desk.FormerAccounts = addFormerAccount(slices.Clone(desk.FormerAccounts), store.FormerAccount{ID: lost.ID, Agent: after.Handle})
			tx.HelpDesks.Put(desk)
		}
	}
}

// putHelpDesk stores row, and follows a change in who can have the connector's tickets.
func (tx *Tx) putHelpDesk(connector store.Connector, row store.HelpDesk) {
	before, _ := tx.HelpDesks.Get(connector.Handle)
	tx.HelpDesks.Put(row)
	if !hasSameAccounts(before, row) {
		tx.emitTicketEligibility(connector, "accounts_changed")
	}
	tx.settleAccounts(before, row)
}

func hasSameAccounts(a, b store.HelpDesk) bool {
	return slices.Equal(a.WithoutAccount, b.WithoutAccount) && slices.EqualFunc(a.Rosters, b.Rosters, store.DeskRoster.Equal)
}

// settleAccounts assigns the tickets that waited for an agent with an account. Rules can move them to any inbox.
func (tx *Tx) settleAccounts(before, after store.HelpDesk) {
	if hasSameAccounts(before, after) {
		return
	}
	var inboxes []store.InboxHandle
	for inbox := range tx.Inboxes.AscendByID("") {
		inboxes = append(inboxes, inbox.Handle)
	}
	tx.settleInboxes(tx.planServing(), inboxes)
}

// stopCheckingAccounts lets anyone have the tickets of a connector that no longer writes assignees. Its list of users may never
// be read again.
func (tx *Tx) stopCheckingAccounts(connector store.Connector) {
	desk, _ := tx.HelpDesks.Get(connector.Handle)
	if desk.ChecksAccounts && connector.AssignmentSyncMode() != store.AssignmentsWrite {
		desk.ChecksAccounts, desk.WithoutAccount, desk.Rosters = false, nil, nil
		tx.putHelpDesk(connector, desk)
	}
}

// deskConnectorOf returns the DeskConnector for a ticket of the connector.
func deskConnectorOf(s *store.State, connector store.Connector) store.ConnectorHandle {
	if desk, _ := s.HelpDesks.Get(connector.Handle); desk.ChecksAccounts && !connector.PollsTickets() {
		return connector.Handle
	}
	return 0
}

// markAsDeskTicket covers a conversation that another connector opened, or that predates the check of accounts. One that awaits an
// agent is marked later, because its events have said that anyone can have it.
func (x *ticketTx) markAsDeskTicket() {
	if x.row.Messages.DeskConnector != 0 || x.row.AwaitsAgent() {
		return
	}
	x.row.Messages.DeskConnector = deskConnectorOf(x.tx.State, x.connector)
	if x.row.Messages.DeskConnector != 0 {
		x.tx.Conversations.Put(x.row)
	}
}

// settleMovedTicket follows a move of a waiting ticket to another inbox or team at its help desk. before is its earlier row.
func (x *ticketTx) settleMovedTicket(before *store.Conversation) {
	if x.row.Messages.DeskConnector != 0 && x.row.AwaitsAgent() && x.row.QueueLine() != before.QueueLine() {
		x.tx.emitTicketEligibility(x.connector, "accounts_changed")
		x.settleIfUnassigned()
	}
}

// requeueIfUnwritable follows a customer's message. It routes an open ticket again if routing chose an agent who cannot have it, and
// the sync has failed. The leader leaves such a ticket alone if it predates the check of accounts, so that an upgrade moves nothing.
func (x *ticketTx) requeueIfUnwritable() {
	x.reload()
	c := &x.row
	agent := c.CurrentAssignee()
	isRouted := agent != 0 && c.Status == store.StatusOpen && !c.Assignment.Individual
	if !isRouted || c.Messages.DeskConnector != x.connector.Handle {
		return
	}
	desk, _ := x.tx.HelpDesks.Get(x.connector.Handle)
	sync, _ := x.tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: c.Handle, Connector: x.connector.Handle})
	cannotHaveTicket := desk.SkipsAgent(agent) || !desk.ShowsTicketTo(agent, c.Attributes)
	if cannotHaveTicket && sync.Reason != "" {
		x.tx.unassignFromRemovedAgent(c)
	}
}
