package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// ImportDesk starts importing a help desk's open conversations and their assignees.
// Conversations that were imported earlier are unchanged. If an import with the same options is
// running, it continues.
type ImportDesk struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// Whether to only count the conversations, without importing them. The default is false.
	DryRun bool `json:"dry_run" cbor:"2,keyasint,omitempty"`
	// Whether conversations that are unassigned at the help desk are assigned by rotation. If
	// false (the default), each is picked up when its customer writes again.
	Distribute bool `json:"share_out" cbor:"3,keyasint,omitempty"`
	// For a dry run, the help desk's ids of users who are counted as if they were agents already.
	// At most 5,000.
	NewAgents []string `json:"new_agents" cbor:"155,keyasint,omitempty" since:"8"`
}

const maxNewAgents = 5000

// Validate implements Command.
func (c ImportDesk) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	if len(c.NewAgents) > maxNewAgents || len(c.NewAgents) > 0 && !c.DryRun {
		check.Add("/new_agents", "unexpected", "only a dry run takes new agents, at most 5,000; create the agents first")
	}
	for _, id := range c.NewAgents {
		check.CheckText("/new_agents", id, maxDeskIDRunes)
	}
	return check.Err()
}

func (ImportDesk) isAllowed(*Tx, store.Agent) bool { return false }

func (c ImportDesk) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	case !connector.IsHelpDesk():
		return store.Result{}, store.Reject(store.NotFound, "connector %q is a %s connector, which cannot list open conversations; use rondo import conversations", c.Connector, connector.Kind)
	case tx.Settings.Outgoing.IsPaused():
		return store.Result{}, store.Reject(store.CallsPaused, "outgoing requests are paused; resume them first")
	}
	row, _ := tx.HelpDesks.Get(connector.Handle)
	row.Connector = connector.Handle
	if !row.IsImporting() || row.Import.Preview != c.DryRun || row.Import.Distribute != c.Distribute || !slices.Equal(row.Import.NewAgents, c.NewAgents) {
		row.Import = &store.DeskImport{Run: tx.Seq, Preview: c.DryRun, Distribute: c.Distribute, StartedMs: tx.NowMs, NewAgents: c.NewAgents}
		tx.HelpDesks.Put(row)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(connector.Handle)}}, nil
}

// StopImport stops a running import. Conversations that were already imported are kept.
type StopImport struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Detail    string            `json:"-" cbor:"2,keyasint,omitempty"` // the reason, if the cluster stopped it
}

// Validate implements Command.
func (c StopImport) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	return check.Err()
}

func (StopImport) isAllowed(*Tx, store.Agent) bool { return false }

func (c StopImport) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	if row, _ := tx.HelpDesks.Get(connector.Handle); row.IsImporting() {
		next := *row.Import
		next.EndedMs, next.Stopped, next.Detail = tx.NowMs, true, cmp.Or(c.Detail, next.Detail)
		row.Import = &next
		tx.HelpDesks.Put(row)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(connector.Handle)}}, nil
}

// NoteImport reports the result of one page of an import, and the next page.
type NoteImport struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Run       uint64            `json:"run" cbor:"2,keyasint"`            // DeskImport.Run
	Page      string            `json:"page" cbor:"3,keyasint,omitempty"` // the page that was processed
	Next      string            `json:"next" cbor:"4,keyasint,omitempty"` // "": this was the last page
	// The outcomes of this page's conversations.
	Counts store.ImportCounts `json:"counts" cbor:"5,keyasint,omitzero"`
	// This page's conversations per help desk agent.
	Shares []store.DeskAgentConversationCount `json:"shares" cbor:"6,keyasint,omitempty"`
	// Why the last rejected conversation was rejected.
	Detail string `json:"detail" cbor:"7,keyasint,omitempty"`
}

const (
	maxPageRunes  = 4000 // some help desks use long page tokens
	maxPageShares = 1000
)

// Validate implements Command.
func (c NoteImport) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/page", c.Page, maxPageRunes)
	check.CheckText("/next", c.Next, maxPageRunes)
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	if len(c.Shares) > maxPageShares {
		check.Add("/shares", "too_many", "%d items, but at most %d are allowed", len(c.Shares), maxPageShares)
		return check.Err()
	}
	for i, s := range c.Shares {
		check.CheckText(fmt.Sprintf("/shares/%d/agent", i), s.Agent, maxDeskIDRunes)
	}
	return check.Err()
}

func (c NoteImport) apply(tx *Tx) (store.Result, error) {
	connector, _ := tx.Connectors.ByID(c.Connector)
	row, _ := tx.HelpDesks.Get(connector.Handle)
	if !row.IsImporting() || row.Import.Run != c.Run || row.Import.Page != c.Page {
		return store.Result{}, store.Reject(store.Superseded, "another import is running for connector %q, or this page was already reported", c.Connector)
	}
	next := *row.Import
	next.Page, next.Counts, next.Shares = c.Next, next.Counts.Plus(c.Counts), mergeDeskAgentCounts(next.Shares, c.Shares)
	if c.Detail != "" {
		next.Detail = c.Detail
	}
	if c.Next == "" {
		next.EndedMs = tx.NowMs
	}
	row.Import = &next
	tx.HelpDesks.Put(row)
	return store.Result{}, nil
}

func mergeDeskAgentCounts(old, more []store.DeskAgentConversationCount) []store.DeskAgentConversationCount {
	list := slices.Clone(old)
	for _, s := range more {
		at, found := slices.BinarySearchFunc(list, s.Agent, func(one store.DeskAgentConversationCount, agent string) int { return strings.Compare(one.Agent, agent) })
		switch {
		case found:
			list[at].Conversations += s.Conversations
		case len(list) < MaxDeskAgents:
			list = slices.Insert(list, at, s)
		}
	}
	return list
}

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
	OtherAddresses []store.Sender `json:"also" cbor:"5,keyasint,omitempty"`
	RemoteAgent    string         `json:"there" cbor:"6,keyasint,omitempty"` // help desk id of the assignee; "": unassigned
	Agent          store.AgentID  `json:"agent" cbor:"7,keyasint,omitempty"` // the matching agent in the cluster; "": none
	// Whether to route the conversation if it is unassigned at the help desk.
	Distribute bool `json:"share_out" cbor:"8,keyasint,omitempty"`
	// The id of the inbox that the connector's mapping selects. The default is the connector's inbox.
	Inbox store.InboxID `json:"inbox" cbor:"70,keyasint,omitempty" since:"7"`
	// The attributes of a conversation that the import opens.
	Attributes map[string]string `json:"attributes" cbor:"71,keyasint,omitempty" since:"7"`

	MintedContact store.ContactID      `json:"-" cbor:"20,keyasint"`
	MintedID      store.ConversationID `json:"-" cbor:"21,keyasint"`

	// Excerpt is the ticket's title and text. It is set by the proposing node if the inbox keeps previews.
	Excerpt store.Excerpt `json:"-" cbor:"240,keyasint,omitzero" since:"13"`
}

// Validate implements Command.
func (c ImportConversation) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	if c.Remote == "" {
		check.Add("/remote", "required", "the help desk's id of the conversation is required")
	}
	check.CheckText("/remote", c.Remote, maxRemoteBytes)
	check.CheckText("/url", c.URL, maxURLRunes)
	check.CheckAddress("/from/address", c.From.Address)
	check.CheckText("/from/name", c.From.Name, store.MaxNameRunes)
	for _, other := range c.OtherAddresses {
		check.CheckAddress("/also", other.Address)
	}
	check.CheckText("/there", c.RemoteAgent, maxDeskIDRunes)
	checkFields(&check, "/attributes", c.Attributes)
	c.Excerpt.Check(&check)
	if c.Agent != "" {
		check.CheckID("/agent", string(c.Agent))
	}
	check.CheckID("/from", string(c.MintedContact))
	check.CheckIDUpTo("/from", string(c.MintedID), store.MaxLongIDBytes)
	return check.Err()
}

func (c ImportConversation) withoutGenerated() Command {
	c.MintedContact, c.MintedID = "", ""
	c.Excerpt = store.Excerpt{}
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

// PlannedOutcome returns what the import would do in s, and the matching conversation, if any.
func (c ImportConversation) PlannedOutcome(s *store.State) (store.ImportOutcome, store.Conversation) {
	connector, _ := c.connector(s)
	if _, blocked := findBlockedContact(s, c.From, c.OtherAddresses); blocked {
		return store.ImportRejects, store.Conversation{}
	}
	row, known := c.findExisting(s, connector)
	agent, _ := s.Agents.ByID(c.Agent)
	switch {
	case !known && c.RemoteAgent == "" && !c.Distribute:
		return store.ImportSkips, row
	case !known:
		return store.ImportOpens, row
	case agent.Handle == 0 || agent.IsLockedOut() || row.CurrentAssignee() == agent.Handle || !c.canReassign(s, connector, row):
		return store.ImportKeeps, row
	default:
		return store.ImportAssigns, row
	}
}

// PlannedOutcomeWithNewAgent is PlannedOutcome as it will be once the help desk's assignee has become an agent.
func (c ImportConversation) PlannedOutcomeWithNewAgent(s *store.State) store.ImportOutcome {
	connector, _ := c.connector(s)
	outcome, row := c.PlannedOutcome(s)
	if outcome == store.ImportKeeps && c.Agent == "" && c.canReassign(s, connector, row) {
		return store.ImportAssigns
	}
	return outcome
}

// findExisting returns the cluster's conversation for the help desk conversation: the linked one
// or, if the customer arrived by another route, their open conversation in the same inbox.
func (c ImportConversation) findExisting(s *store.State, connector store.Connector) (store.Conversation, bool) {
	if link, linked := s.Links.ByRemoteID(connector.Handle, c.Remote); linked {
		return s.Conversations.Get(link.Conversation)
	}
	for _, sender := range append([]store.Sender{c.From}, c.OtherAddresses...) {
		contact, found := s.Contacts.BySender(sender)
		if !found {
			continue
		}
		row, open := s.Conversations.LatestInInbox(contact.Handle, connector.Inbox)
		isAnother := slices.ContainsFunc(slices.Collect(s.Links.OfConversation(row.Handle)), func(l store.ConversationLink) bool { return l.Connector == connector.Handle })
		return row, open && row.Status != store.StatusClosed && !row.Lead && !isAnother
	}
	return store.Conversation{}, false
}

// canReassign reports whether the import may replace row's assignee. It may only override an
// automatic decision, never a person's. If the connector writes assignments, sync reconciles an
// assigned conversation instead.
func (c ImportConversation) canReassign(s *store.State, connector store.Connector, row store.Conversation) bool {
	if connector.AssignmentSyncMode() == store.AssignmentsWrite && row.CurrentAssignee() != 0 || row.Status != store.StatusOpen && row.Status != store.StatusPending {
		return false
	}
	rec, notified := s.NewestDecision(row)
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
	outcome, row := c.PlannedOutcome(tx.State)
	switch outcome {
	case store.ImportSkips, store.ImportRejects:
		return store.Result{}, nil
	case store.ImportOpens:
		row = c.createPending(tx, connector, inbox)
	case store.ImportAssigns, store.ImportKeeps:
	}
	link := LinkConversation{c.Connector, c.Remote, c.URL, row.ID}
	if _, err := link.apply(tx); err != nil {
		return store.Result{}, err
	}
	row, _ = tx.Conversations.Get(row.Handle)
	tx.subject = row.Handle
	if agent, known := tx.Agents.ByID(c.Agent); known && !agent.IsLockedOut() && outcome != store.ImportKeeps {
		row.Greeted = agent.Handle // the customer already knows the assignee
		tx.assignManually(&row, agent, store.DecidedManual)
	}
	if outcome != store.ImportKeeps && c.RemoteAgent != "" {
		c.markInSync(tx, connector, row)
	}
	return tx.conversationResult(outcome == store.ImportOpens), nil
}

// createPending creates the conversation as pending, so that routing does not assign it. One that is
// unassigned at the help desk, which implies Distribute, is routed normally.
func (c ImportConversation) createPending(tx *Tx, connector store.Connector, inbox store.Inbox) store.Conversation {
	row := tx.newConversation(c.MintedID, inbox, tx.findOrCreateContactByAny(c.From, c.OtherAddresses, c.MintedContact))
	row.Attributes, _ = MergeAttributes(nil, c.Attributes)
	row.Messages.DeskConnector = deskConnectorOf(tx.State, connector)
	tx.addToPreview(&row, c.Excerpt)
	if c.RemoteAgent == "" {
		tx.routeNewConversation(&row, inbox, store.StatusOpen.String())
		return row
	}
	row.Messages.OutboundMs = tx.NowMs // so that no escalation takes it from an agent who replied long ago
	row.Response = store.ResponseWait{}
	tx.setNewConversationPending(&row, inbox, 0)
	return row
}

// markInSync marks both sides as in sync, so that nothing is written to the help desk.
func (c ImportConversation) markInSync(tx *Tx, connector store.Connector, row store.Conversation) {
	if m, ok := tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: row.Handle, Connector: connector.Handle}); ok {
		m.RemoteKnown, m.RemoteAssignee, m.Agent, m.UnconfirmedAssignee, m.DueMs, m.Message = true, c.RemoteAgent, row.CurrentAssignee(), "", 0, 0
		tx.DeskSyncs.Put(m)
	}
}
