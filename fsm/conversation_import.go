package fsm

import "slices"

// ImportConversation imports an open help desk conversation with its assignee. It sends no
// message, uses no turn and ignores capacity. Earlier imports, and decisions that a person has
// made in the cluster since, are kept.
type ImportConversation struct {
	// The id of the connector.
	Connector ConnectorID `json:"connector" cbor:"1,keyasint"`
	Remote    string      `json:"remote" cbor:"2,keyasint"` // conversation id at the help desk
	// The URL of the conversation at the help desk.
	URL  string `json:"url" cbor:"3,keyasint,omitempty"`
	From Sender `json:"from" cbor:"4,keyasint"` // the customer
	// Other addresses of the customer.
	Also  []Sender `json:"also" cbor:"5,keyasint,omitempty"`
	There string   `json:"there" cbor:"6,keyasint,omitempty"` // help desk id of the assignee; "": unassigned
	Agent AgentID  `json:"agent" cbor:"7,keyasint,omitempty"` // the matching agent in the cluster; "": none
	// Whether to route the conversation if it is unassigned at the help desk.
	ShareOut bool `json:"share_out" cbor:"8,keyasint,omitempty"`
	// The id of the inbox that the connector's mapping selects. The default is the connector's inbox.
	Inbox InboxID `json:"inbox" cbor:"70,keyasint,omitempty" since:"7"`
	// The attributes of a conversation that the import opens.
	Attributes map[string]string `json:"attributes" cbor:"71,keyasint,omitempty" since:"7"`

	MintedContact ContactID      `json:"-" cbor:"20,keyasint"`
	MintedID      ConversationID `json:"-" cbor:"21,keyasint"`
}

// An ImportFate is the outcome of importing a conversation.
type ImportFate uint8

// Import outcomes.
const (
	ImportOpens   ImportFate = iota // new to the cluster
	ImportGives                     // exists, and goes to its help desk assignee
	ImportKeeps                     // exists, and is unchanged
	ImportLeaves                    // unassigned at the help desk: skipped until the customer writes
	ImportRefuses                   // the customer is blocked
)

// Check implements Command.
func (c ImportConversation) Check() error {
	var check checker
	check.id("/connector", string(c.Connector))
	if c.Remote == "" {
		check.add("/remote", "required", "the help desk's id of the conversation is required")
	}
	check.text("/remote", c.Remote, maxRemoteBytes)
	check.text("/url", c.URL, maxURLRunes)
	check.address("/from/address", c.From.Address)
	check.text("/from/name", c.From.Name, MaxNameRunes)
	for _, other := range c.Also {
		check.address("/also", other.Address)
	}
	check.text("/there", c.There, maxDeskIDRunes)
	checkFields(&check, "/attributes", c.Attributes)
	if c.Agent != "" {
		check.id("/agent", string(c.Agent))
	}
	check.id("/from", string(c.MintedContact))
	check.idUpTo("/from", string(c.MintedID), MaxLongIDBytes)
	return check.err()
}

func (c ImportConversation) withoutMinted() Command {
	c.MintedContact, c.MintedID = "", ""
	return c
}

// connector returns the connector, with the inbox that this conversation is imported into.
func (c ImportConversation) connector(s *State) (Connector, bool) {
	connector, ok := s.Connectors.ByID(c.Connector)
	if c.Inbox != "" {
		inbox, _ := s.Inboxes.ByID(c.Inbox)
		connector.Inbox = inbox.Handle
	}
	return connector, ok
}

// Fate returns what the import would do in s, and the matching conversation, if any.
func (c ImportConversation) Fate(s *State) (ImportFate, Conversation) {
	connector, _ := c.connector(s)
	if _, blocked := blockedAmong(s, c.From, c.Also); blocked {
		return ImportRefuses, Conversation{}
	}
	row, known := c.known(s, connector)
	agent, _ := s.Agents.ByID(c.Agent)
	switch {
	case !known && c.There == "" && !c.ShareOut:
		return ImportLeaves, row
	case !known:
		return ImportOpens, row
	case agent.Handle == 0 || row.holder() == agent.Handle || !c.mayGive(s, connector, row):
		return ImportKeeps, row
	default:
		return ImportGives, row
	}
}

// FateWithNewAgent is Fate as it will be once the help desk's assignee has become an agent.
func (c ImportConversation) FateWithNewAgent(s *State) ImportFate {
	connector, _ := c.connector(s)
	fate, row := c.Fate(s)
	if fate == ImportKeeps && c.Agent == "" && c.mayGive(s, connector, row) {
		return ImportGives
	}
	return fate
}

// known returns the cluster's conversation for the help desk conversation: the linked one or, if
// the customer arrived by another route, their open conversation in the same inbox.
func (c ImportConversation) known(s *State, connector Connector) (Conversation, bool) {
	if link, linked := s.Links.At(connector.Handle, c.Remote); linked {
		return s.Conversations.Get(link.Conversation)
	}
	for _, sender := range append([]Sender{c.From}, c.Also...) {
		contact, found := s.Contacts.Writer(sender)
		if !found {
			continue
		}
		row, open := s.Conversations.LatestOf(contact.Handle, connector.Inbox)
		isAnother := slices.ContainsFunc(slices.Collect(s.Links.Of(row.Handle)), func(l Link) bool { return l.Connector == connector.Handle })
		return row, open && row.Status != StatusClosed && !row.Lead && !isAnother
	}
	return Conversation{}, false
}

// mayGive reports whether the import may replace row's assignee. It may only override an
// automatic decision, never a person's. If the connector writes assignments, sync reconciles an
// assigned conversation instead.
func (c ImportConversation) mayGive(s *State, connector Connector, row Conversation) bool {
	if connector.Assignments() == AssignmentsWrite && row.holder() != 0 || row.Status != StatusOpen && row.Status != StatusPending {
		return false
	}
	rec, told := newestDecision(s, row)
	return told && !decidedByPerson(s, rec)
}

func (c ImportConversation) apply(tx *Tx) (Result, error) {
	connector, ok := c.connector(tx.State)
	inbox, _ := tx.Inboxes.Get(connector.Inbox)
	switch {
	case !ok:
		return Result{}, reject(NotFound, "there is no connector %q", c.Connector)
	case inbox.Handle == 0 || inbox.Removed:
		return Result{}, reject(InboxRemoved, "the inbox of connector %q was deleted; set another inbox on the connector", c.Connector)
	}
	fate, row := c.Fate(tx.State)
	switch fate {
	case ImportLeaves, ImportRefuses:
		return Result{}, nil
	case ImportOpens:
		row = c.open(tx, inbox)
	case ImportGives, ImportKeeps:
	}
	link := LinkConversation{c.Connector, c.Remote, c.URL, row.ID}
	if _, err := link.apply(tx); err != nil {
		return Result{}, err
	}
	row, _ = tx.Conversations.Get(row.Handle)
	tx.subject = row.Handle
	if agent, known := tx.Agents.ByID(c.Agent); known && fate != ImportKeeps {
		row.Greeted = agent.Handle // the customer already knows the assignee
		take(tx, &row, agent, DecidedManual)
	}
	if fate != ImportKeeps && c.There != "" {
		c.equal(tx, connector, row)
	}
	return tx.accept(fate == ImportOpens), nil
}

// open creates the conversation as pending, so that routing does not assign it. One that is
// unassigned at the help desk, which implies ShareOut, is routed normally.
func (c ImportConversation) open(tx *Tx, inbox Inbox) Conversation {
	row := openOne(tx, c.MintedID, inbox, personOf(tx, c.From, c.Also, c.MintedContact))
	row.Attributes, _ = MergeAttributes(nil, c.Attributes)
	if c.There == "" {
		begin(tx, &row, inbox, StatusOpen.String())
		return row
	}
	row.Talk.OutboundMs = tx.NowMs // so that no escalation takes it from an agent who replied long ago
	row.Response = Response{}
	pend(tx, &row, inbox, 0)
	return row
}

// equal marks both sides as in sync, so that nothing is written to the help desk.
func (c ImportConversation) equal(tx *Tx, connector Connector, row Conversation) {
	if m, ok := tx.Mirrors.Get(mirrorKey{row.Handle, connector.Handle}); ok {
		m.Looked, m.There, m.Agent, m.Tried, m.DueMs, m.Message = true, c.There, row.holder(), "", 0, 0
		tx.Mirrors.Put(m)
	}
}
