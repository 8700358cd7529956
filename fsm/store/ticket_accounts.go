package store

import (
	"slices"
	"strconv"
)

// The attributes that hold a ticket's inbox and team at its help desk.
const (
	DeskInboxAttribute = "provider_inbox"
	DeskTeamAttribute  = "provider_team"
)

// A DeskRoster lists the agents who can see the tickets of one inbox or team at a help desk.
type DeskRoster struct {
	ID     string        `cbor:"1,keyasint" since:"15"`           // at the help desk
	IsTeam bool          `cbor:"2,keyasint,omitempty" since:"15"` // otherwise it is an inbox
	Agents []AgentHandle `cbor:"3,keyasint,omitempty" since:"15"` // sorted
}

// Equal reports whether two rosters are the same.
func (r DeskRoster) Equal(other DeskRoster) bool {
	return r.ID == other.ID && r.IsTeam == other.IsTeam && slices.Equal(r.Agents, other.Agents)
}

// Includes reports whether the agent is on the roster.
func (r DeskRoster) Includes(agent AgentHandle) bool {
	_, found := slices.BinarySearch(r.Agents, agent)
	return found
}

// A FormerAccount is an account that a help desk no longer lists. Tickets can still be assigned to it.
type FormerAccount struct {
	ID    string      `cbor:"1,keyasint" since:"15"`
	Agent AgentHandle `cbor:"2,keyasint" since:"15"`
}

// AgentOfAccountID returns the agent who has or had the account with an id at a help desk.
func (s *State) AgentOfAccountID(desk HelpDesk, id string) (Agent, bool) {
	if account, isListed := desk.AgentByID(id); isListed {
		return s.AgentOfAccount(account)
	}
	if at := slices.IndexFunc(desk.FormerAccounts, func(former FormerAccount) bool { return former.ID == id }); at >= 0 {
		return s.Agents.GetUnlessRemoved(desk.FormerAccounts[at].Agent)
	}
	return Agent{}, false
}

// SkipsAgent reports whether the agent can have none of the help desk's tickets.
func (d HelpDesk) SkipsAgent(agent AgentHandle) bool {
	_, found := slices.BinarySearch(d.WithoutAccount, agent)
	return found
}

// ShowsTicketTo reports whether the agent is in the inbox or the team of a ticket with the attributes. An inbox
// without a roster is open to everyone.
func (d HelpDesk) ShowsTicketTo(agent AgentHandle, attributes []Attribute) bool {
	if len(d.Rosters) == 0 {
		return true
	}
	inbox, team := AttributeValue(attributes, DeskInboxAttribute), AttributeValue(attributes, DeskTeamAttribute)
	isRestricted := false
	for _, roster := range d.Rosters {
		isInbox := !roster.IsTeam && roster.ID == inbox
		isTeam := roster.IsTeam && roster.ID == team
		if (isInbox || isTeam) && roster.Includes(agent) {
			return true
		}
		isRestricted = isRestricted || isInbox
	}
	return !isRestricted
}

// NeedsAccount reports whether c is a ticket that only some agents may be able to have. See CanHaveTicket.
func (c *Conversation) NeedsAccount() bool {
	return c.Messages.DeskConnector != 0 || c.IsPolledTicket()
}

// ticketLine returns the part of a QueueLine that CanHaveTicket depends on.
func (c *Conversation) ticketLine() string {
	switch {
	case c.Messages.IsTicketMissing:
		return ";missing"
	case c.IsPolledTicket():
		return ";connector=" + AttributeValue(c.Attributes, ConnectorAttribute)
	}
	line := ";desk=" + strconv.FormatUint(uint64(c.Messages.DeskConnector), 10)
	if inbox := AttributeValue(c.Attributes, DeskInboxAttribute); inbox != "" {
		line += "/" + inbox + "/" + AttributeValue(c.Attributes, DeskTeamAttribute)
	}
	return line
}

// CanHaveTicket is false if c is a ticket that the agent could not work on at its help desk. Nobody can have a missing
// ticket, which therefore keeps its place in the queue until it is found.
func (s *State) CanHaveTicket(c *Conversation, agent AgentHandle) bool {
	if !c.NeedsAccount() {
		return true
	}
	handle := c.Messages.DeskConnector
	if c.IsPolledTicket() {
		connector, _ := s.Connectors.ByID(ConnectorID(AttributeValue(c.Attributes, ConnectorAttribute)))
		handle = connector.Handle
	}
	desk, _ := s.HelpDesks.Get(handle)
	return !desk.SkipsAgent(agent) && desk.ShowsTicketTo(agent, c.Attributes) && !c.Messages.IsTicketMissing
}
