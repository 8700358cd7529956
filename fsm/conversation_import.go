package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// ImportConversation imports an open help desk conversation with its assignee. It sends no
// message, uses no turn and ignores capacity. Earlier imports, and decisions that a person has
// made in the cluster since, are kept.
type ImportConversation struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Remote    string            `json:"remote" cbor:"2,keyasint"` // conversation id at the help desk
	// The URL of the conversation at the help desk.
	URL  string       `json:"url" cbor:"3,keyasint,omitempty"`
	From store.Sender `json:"from" cbor:"4,keyasint"` // the customer
	// Other addresses of the customer.
	Also  []store.Sender `json:"also" cbor:"5,keyasint,omitempty"`
	There string         `json:"there" cbor:"6,keyasint,omitempty"` // help desk id of the assignee; "": unassigned
	Agent store.AgentID  `json:"agent" cbor:"7,keyasint,omitempty"` // the matching agent in the cluster; "": none
	// Whether to route the conversation if it is unassigned at the help desk.
	ShareOut bool `json:"share_out" cbor:"8,keyasint,omitempty"`
	// The id of the inbox that the connector's mapping selects. The default is the connector's inbox.
	Inbox store.InboxID `json:"inbox" cbor:"70,keyasint,omitempty" since:"7"`
	// The attributes of a conversation that the import opens.
	Attributes map[string]string `json:"attributes" cbor:"71,keyasint,omitempty" since:"7"`

	MintedContact store.ContactID      `json:"-" cbor:"20,keyasint"`
	MintedID      store.ConversationID `json:"-" cbor:"21,keyasint"`
}

// Check implements Command.
func (c ImportConversation) Check() error {
	var check store.Checker
	check.ID("/connector", string(c.Connector))
	if c.Remote == "" {
		check.Add("/remote", "required", "the help desk's id of the conversation is required")
	}
	check.Text("/remote", c.Remote, maxRemoteBytes)
	check.Text("/url", c.URL, maxURLRunes)
	check.Address("/from/address", c.From.Address)
	check.Text("/from/name", c.From.Name, store.MaxNameRunes)
	for _, other := range c.Also {
		check.Address("/also", other.Address)
	}
	check.Text("/there", c.There, maxDeskIDRunes)
	checkFields(&check, "/attributes", c.Attributes)
	if c.Agent != "" {
		check.ID("/agent", string(c.Agent))
	}
	check.ID("/from", string(c.MintedContact))
	check.IDUpTo("/from", string(c.MintedID), store.MaxLongIDBytes)
	return check.Err()
}

func (c ImportConversation) withoutGenerated() Command {
	c.MintedContact, c.MintedID = "", ""
	return c
}

// connector returns the connector, with the inbox that this conversation is imported into.
func (c ImportConversation) connector(s *store.State) (store.Connector, bool) {
	connector, ok := s.Connectors.ByID(c.Connector)
	if c.Inbox != "" {
		inbox, _ := s.Inboxes.ByID(c.Inbox)
		connector.Inbox = inbox.Handle
	}
	return connector, ok
}

// Fate returns what the import would do in s, and the matching conversation, if any.
func (c ImportConversation) Fate(s *store.State) (store.ImportFate, store.Conversation) {
	connector, _ := c.connector(s)
	if _, blocked := findBlockedContact(s, c.From, c.Also); blocked {
		return store.ImportRefuses, store.Conversation{}
	}
	row, known := c.findExisting(s, connector)
	agent, _ := s.Agents.ByID(c.Agent)
	switch {
	case !known && c.There == "" && !c.ShareOut:
		return store.ImportLeaves, row
	case !known:
		return store.ImportOpens, row
	case agent.Handle == 0 || agent.Suspended || row.Holder() == agent.Handle || !c.canReassign(s, connector, row):
		return store.ImportKeeps, row
	default:
		return store.ImportGives, row
	}
}

// FateWithNewAgent is Fate as it will be once the help desk's assignee has become an agent.
func (c ImportConversation) FateWithNewAgent(s *store.State) store.ImportFate {
	connector, _ := c.connector(s)
	fate, row := c.Fate(s)
	if fate == store.ImportKeeps && c.Agent == "" && c.canReassign(s, connector, row) {
		return store.ImportGives
	}
	return fate
}

// findExisting returns the cluster's conversation for the help desk conversation: the linked one or, if
// the customer arrived by another route, their open conversation in the same inbox.
func (c ImportConversation) findExisting(s *store.State, connector store.Connector) (store.Conversation, bool) {
	if link, linked := s.Links.At(connector.Handle, c.Remote); linked {
		return s.Conversations.Get(link.Conversation)
	}
	for _, sender := range append([]store.Sender{c.From}, c.Also...) {
		contact, found := s.Contacts.Writer(sender)
		if !found {
			continue
		}
		row, open := s.Conversations.LatestOf(contact.Handle, connector.Inbox)
		isAnother := slices.ContainsFunc(slices.Collect(s.Links.Of(row.Handle)), func(l store.Link) bool { return l.Connector == connector.Handle })
		return row, open && row.Status != store.StatusClosed && !row.Lead && !isAnother
	}
	return store.Conversation{}, false
}

// canReassign reports whether the import may replace row's assignee. It may only override an
// automatic decision, never a person's. If the connector writes assignments, sync reconciles an
// assigned conversation instead.
func (c ImportConversation) canReassign(s *store.State, connector store.Connector, row store.Conversation) bool {
	if connector.Assignments() == store.AssignmentsWrite && row.Holder() != 0 || row.Status != store.StatusOpen && row.Status != store.StatusPending {
		return false
	}
	rec, notified := store.NewestDecision(s, row)
	return notified && !isDecidedByPerson(s, rec)
}

func (c ImportConversation) apply(tx *Tx) (store.Result, error) {
	connector, ok := c.connector(tx.State)
	inbox, _ := tx.Inboxes.Get(connector.Inbox)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	case inbox.Handle == 0 || inbox.Removed:
		return store.Result{}, store.Reject(store.InboxRemoved, "the inbox of connector %q was deleted; set another inbox on the connector", c.Connector)
	}
	fate, row := c.Fate(tx.State)
	switch fate {
	case store.ImportLeaves, store.ImportRefuses:
		return store.Result{}, nil
	case store.ImportOpens:
		row = c.createPending(tx, inbox)
	case store.ImportGives, store.ImportKeeps:
	}
	link := LinkConversation{c.Connector, c.Remote, c.URL, row.ID}
	if _, err := link.apply(tx); err != nil {
		return store.Result{}, err
	}
	row, _ = tx.Conversations.Get(row.Handle)
	tx.subject = row.Handle
	if agent, known := tx.Agents.ByID(c.Agent); known && !agent.Suspended && fate != store.ImportKeeps {
		row.Greeted = agent.Handle // the customer already knows the assignee
		tx.assignManually(&row, agent, store.DecidedManual)
	}
	if fate != store.ImportKeeps && c.There != "" {
		c.markInSync(tx, connector, row)
	}
	return tx.conversationResult(fate == store.ImportOpens), nil
}

// createPending creates the conversation as pending, so that routing does not assign it. One that is
// unassigned at the help desk, which implies ShareOut, is routed normally.
func (c ImportConversation) createPending(tx *Tx, inbox store.Inbox) store.Conversation {
	row := tx.newConversation(c.MintedID, inbox, tx.findOrCreateContactByAny(c.From, c.Also, c.MintedContact))
	row.Attributes, _ = MergeAttributes(nil, c.Attributes)
	if c.There == "" {
		tx.routeNew(&row, inbox, store.StatusOpen.String())
		return row
	}
	row.Talk.OutboundMs = tx.NowMs // so that no escalation takes it from an agent who replied long ago
	row.Response = store.Response{}
	tx.setNewPending(&row, inbox, 0)
	return row
}

// markInSync marks both sides as in sync, so that nothing is written to the help desk.
func (c ImportConversation) markInSync(tx *Tx, connector store.Connector, row store.Conversation) {
	if m, ok := tx.Mirrors.Get(store.MirrorKey{Conversation: row.Handle, Connector: connector.Handle}); ok {
		m.Looked, m.There, m.Agent, m.Tried, m.DueMs, m.Message = true, c.There, row.Holder(), "", 0, 0
		tx.Mirrors.Put(m)
	}
}
