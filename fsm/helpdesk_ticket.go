package fsm

import (
	"cmp"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A ticket is a conversation at a help desk. Invariant: a ticket has one conversation, and a
// conversation that a ticket opened has no other ticket of that connector.
//
// The help desk owns the status. A Link stores the status that was last followed, and only a
// change is applied, so a conversation that is closed or snoozed here stays so until its ticket
// changes.

// deletedLagMs delays the read that confirms a deletion, which a help desk's API may show late.
const deletedLagMs = 60_000

// A Ticket is what one webhook or API response says about a ticket.
type Ticket struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The ticket's id at the help desk.
	Remote string `json:"remote" cbor:"2,keyasint"`
	// The URL of the ticket.
	URL string `json:"url" cbor:"3,keyasint,omitempty"`
	// The id of the inbox that the ticket belongs in. If empty, no conversation is opened.
	Inbox store.InboxID `json:"inbox" cbor:"4,keyasint,omitempty"`
	// The ticket's inbox, group, brand or team at the help desk. An empty value removes the attribute.
	Attributes map[string]string `json:"attributes" cbor:"5,keyasint,omitempty"`
	// The customer's addresses.
	Customer []store.Sender `json:"customer" cbor:"6,keyasint,omitempty"`
	// The ticket's status, or empty if it is not reported.
	Status string `json:"status" cbor:"7,keyasint,omitempty"`
	// The help desk's id of the assignee, or empty if there is none or it is to be ignored.
	RemoteAgent string `json:"there" cbor:"8,keyasint,omitempty"`
	// The id of the agent who matches the assignee, if any.
	Agent store.AgentID `json:"agent" cbor:"9,keyasint,omitempty"`
	// The help desk's time of the report, or 0. It only orders reports about this ticket.
	AtMs int64 `json:"at_ms" cbor:"10,keyasint,omitempty"`

	// MayBeWithBot is set if the help desk has one word for snoozed and for with its bot. See StatusAfter.
	MayBeWithBot bool `json:"-" cbor:"250,keyasint,omitempty" since:"12"`
	// IsPassedOn is set if a webhook names another team than the conversation's attributes do.
	IsPassedOn bool `json:"-" cbor:"360,keyasint,omitempty" since:"16"`

	// FirstID is the id of the ticket's first conversation, derived from the ticket's id. It
	// outlives the link, so a ticket whose contact was erased is not mistaken for a new one.
	FirstID       store.ConversationID `json:"-" cbor:"19,keyasint"`
	MintedContact store.ContactID      `json:"-" cbor:"20,keyasint"`
	MintedID      store.ConversationID `json:"-" cbor:"21,keyasint"`
}

func (t Ticket) check(check *store.Validator) {
	check.CheckID("/connector", string(t.Connector))
	if t.Remote == "" {
		check.Add("/remote", "required", "the help desk's id of the conversation is required")
	}
	check.CheckText("/remote", t.Remote, maxRemoteBytes)
	check.CheckText("/url", t.URL, maxURLRunes)
	checkFields(check, "/attributes", t.Attributes)
	for _, sender := range t.Customer {
		check.CheckAddress("/customer/address", sender.Address)
		check.CheckText("/customer/name", sender.Name, store.MaxNameRunes)
	}
	check.CheckOneOf("/status", t.Status, store.TicketOpen, store.TicketPending, store.TicketSnoozed, store.TicketClosed, store.TicketDeleted)
	check.CheckText("/there", t.RemoteAgent, maxDeskIDRunes)
	check.CheckID("/customer", string(t.MintedContact))
	check.CheckIDUpTo("/remote", string(t.FirstID), store.MaxLongIDBytes)
	check.CheckIDUpTo("/remote", string(t.MintedID), store.MaxLongIDBytes)
}

// FindTicket returns a ticket's link and conversation. own is false if there is no link, or if the
// conversation follows another ticket of the connector: before feature.HelpDeskTickets, and still for
// link-only connectors, a customer's tickets share a conversation, which follows the newest.
func FindTicket(s *store.State, connector store.ConnectorHandle, remote string) (link store.ConversationLink, row store.Conversation, own bool) {
	link, linked := s.Links.ByRemoteID(connector, remote)
	if !linked {
		return link, row, false
	}
	row, own = s.Conversations.Get(link.Conversation)
	link.Status = cmp.Or(link.Status, defaultTicketStatus(row))
	if m, synced := s.DeskSyncs.Get(store.DeskSyncKey{Conversation: row.Handle, Connector: connector}); synced && m.Remote == remote {
		return link, row, own
	} else if other, _ := s.Links.ByRemoteID(connector, m.Remote); synced && other.Conversation == row.Handle {
		return link, row, false
	}
	for other := range s.Links.OfConversation(row.Handle) {
		own = own && (other.Connector != connector || other.Seq <= link.Seq)
	}
	return link, row, own
}

// defaultTicketStatus returns the status to assume for a ticket that has not reported one.
func defaultTicketStatus(c store.Conversation) string {
	if c.Status == store.StatusClosed {
		return store.TicketClosed
	}
	return store.TicketOpen
}

// MergeAttributes returns list with changes applied, and whether that changes it. An empty value
// removes an attribute, and attributes beyond MaxAttributes are dropped.
func MergeAttributes(list []store.Attribute, changes map[string]string) ([]store.Attribute, bool) {
	merged := slices.Clone(list)
	for _, change := range store.SortedAttributes(changes) {
		merged = slices.DeleteFunc(merged, func(a store.Attribute) bool { return a.Name == change.Name })
		if change.Value != "" && len(merged) < store.MaxAttributes {
			merged = append(merged, change)
		}
	}
	store.SortAttributes(merged)
	if slices.Equal(merged, list) {
		return list, false
	}
	return merged, true
}

// A ticketTx applies one report about a ticket.
type ticketTx struct {
	tx *Tx
	Ticket
	connector        store.Connector
	link             store.ConversationLink
	row              store.Conversation
	ownsConversation bool // see FindTicket
	deleted          bool
	polled           PolledTicket
}

func (t Ticket) beginTx(tx *Tx) (*ticketTx, error) {
	connector, ok := tx.Connectors.ByID(t.Connector)
	if !ok {
		return nil, store.Reject(store.NotFound, "there is no connector %q", t.Connector)
	}
	x := &ticketTx{tx: tx, Ticket: t, connector: connector, deleted: t.Status == store.TicketDeleted}
	if x.deleted {
		x.Status = store.TicketClosed
	}
	x.link, x.row, x.ownsConversation = FindTicket(tx.State, connector.Handle, t.Remote)
	if agent, _ := tx.Agents.ByID(x.Agent); agent.Suspended || agent.NotAdmitted && x.row.CurrentAssignee() != agent.Handle {
		x.Agent = "" // like an assignee who is no agent here
	}
	x.Status = x.StatusAfter(x.link)
	tx.subject = x.row.Handle
	return x, nil
}

// isOutdated reports whether a newer report has been followed. Some providers round to seconds.
func (x *ticketTx) isOutdated() bool { return x.AtMs != 0 && x.AtMs/1000 < x.link.AtMs/1000 }

// prepareConversation prepares a new conversation for the ticket. The caller routes and stores it,
// and then calls linkConversation. ok is false if the ticket cannot have one.
func (x *ticketTx) prepareConversation() (inbox store.Inbox, ok bool) {
	tx, contact := x.tx, x.tx.State.ContactOf(x.row)
	inbox, ok = tx.Inboxes.ByID(x.Inbox)
	switch {
	case !ok || x.connector.Links || contact.Blocked, x.row.Handle == 0 && len(x.Customer) == 0:
		return inbox, false
	case x.row.Handle == 0:
		if _, blocked := findBlockedContact(tx.State, x.Customer[0], x.Customer[1:]); blocked {
			return inbox, false
		}
		contact = tx.findOrCreateContactByAny(x.Customer[0], x.Customer[1:], x.MintedContact)
	}
	id := x.FirstID
	if _, taken := ConversationOrTombstoneByID(tx.State, id); taken {
		id = x.MintedID
	}
	x.row = tx.newConversation(id, inbox, contact)
	x.row.Attributes, _ = MergeAttributes(nil, x.Attributes)
	x.row.Attributes, _ = MergeAttributes(x.row.Attributes, map[string]string{URLAttribute: x.URL})
	x.row.Messages.DeskConnector = deskConnectorOf(tx.State, x.connector)
	x.preparePolledConversation()
	x.Status, tx.subject = cmp.Or(x.Status, store.TicketOpen), x.row.Handle
	return inbox, true
}

// routeNewTicket makes the first decision about a new conversation. Only an open, unassigned ticket
// is routed and uses a turn.
func (x *ticketTx) routeNewTicket(inbox store.Inbox) {
	switch {
	case x.RemoteAgent != "":
		x.row.Assignment.Team = inbox.Team
		x.adoptAssignee(store.ConversationOpened, false)
	case x.Status == store.TicketOpen:
		x.tx.routeNewConversation(&x.row, inbox, "")
	default:
		x.tx.setNewConversationPending(&x.row, inbox, 0)
	}
}

// linkConversation links a new conversation to the ticket and gives it the ticket's status.
func (x *ticketTx) linkConversation() {
	if x.link.Conversation != 0 {
		x.tx.deleteLink(x.link)
	}
	x.link = store.ConversationLink{Connector: x.connector.Handle, Remote: x.Remote, Conversation: x.row.Handle, Seq: x.tx.Seq}
	x.link.RepliedMs = x.polled.RepliedMs
	x.storeLink()
	x.tx.startHelpDeskSync(x.connector, x.Remote, x.row)
	if x.RemoteAgent != "" {
		x.markSynced()
	} else if x.isPolled() {
		x.markSyncedWith(0)
	}
	x.tx.message = message{}
	x.closeOrSnooze()
}

// storeLink records that the ticket's status has been followed.
func (x *ticketTx) storeLink() {
	x.link.Status, x.link.AtMs = x.Status, max(x.link.AtMs, x.AtMs)
	if x.Status == store.TicketOpen || x.Status == store.TicketSnoozed {
		x.link.FormerAssignee = 0
		x.link.FormerRemoteAssignee = ""
	}
	if x.Status != store.TicketOpen {
		x.link.HandedBackMs = 0 // a ticket system shows a customer's return only by the status
	}
	x.tx.Links.Put(x.link)
}

// adoptAssignee gives the conversation the ticket's assignee, and opens it. If the ticket is
// unassigned, or its assignee is no agent here, the conversation is put on hold or becomes external,
// so that routing leaves it alone.
func (x *ticketTx) adoptAssignee(event store.EventType, greets bool) {
	tx, c := x.tx, &x.row
	team, _ := tx.Teams.Get(c.Assignment.Team)
	next := store.Assignment{State: store.StateHeld, Cause: store.CauseUnassigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Individual: true}
	d := store.Decision{Kind: store.DecidedUnassign, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseUnassigned}
	if x.isExternal() {
		next.State, next.Cause = store.StateExternal, store.CauseExternal
		d.Cause = next.Cause
	}
	if agent, known := tx.Agents.ByID(x.Agent); known {
		next.State, next.Cause, next.Assignee = store.StateAssigned, store.CauseNone, agent.Handle
		d.Kind, d.Cause = store.DecidedManual, store.CauseNone
		if !greets {
			c.Greeted = agent.Handle
		}
	}
	if tx.Has(feature.TicketOfferMovesOn) {
		deprioritizeAgent(tx.State, c, c.Assignment.Offered)
	}
	tx.removeFromQueue(c, team)
	tx.unsnooze(c)
	c.Status, c.ClosedMs = store.StatusOpen, 0
	tx.setAssignment(c, next, d, event)
	x.reload()
	c.ManualSeq = tx.Seq + 1 // also binds the rules that this command triggers
	tx.Conversations.Put(*c)
}

func (x *ticketTx) reload() { x.row, _ = x.tx.Conversations.Get(x.row.Handle) }

// closeOrSnooze closes or snoozes the conversation if its ticket is closed or snoozed. A conversation
// that is still pending is not snoozed, because it already occupies no one.
func (x *ticketTx) closeOrSnooze() {
	x.reload()
	switch { // neither command can be rejected in these statuses
	case x.Status == store.TicketClosed && x.row.Status != store.StatusClosed:
		_, _ = CloseConversation{x.row.ID}.apply(x.tx)
	case x.Status == store.TicketSnoozed && x.row.Status == store.StatusOpen:
		until := time.UnixMilli(x.tx.NowMs + MaxSnoozeMs).UTC().Format(time.RFC3339)
		_, _ = SnoozeConversation{Conversation: x.row.ID, Until: until}.apply(x.tx)
	}
	x.reload()
}

// markSynced records that the conversation's assignee reflects the ticket's.
func (x *ticketTx) markSynced() { x.markSyncedWith(x.row.CurrentAssignee()) }

// markSyncedWith records which agent, if any, the ticket's assignee stands for.
func (x *ticketTx) markSyncedWith(agent store.AgentHandle) {
	m, found := x.tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: x.row.Handle, Connector: x.connector.Handle})
	if !found || x.connector.AssignmentSyncMode() != store.AssignmentsWrite {
		return
	}
	m.RemoteKnown = true
	m.RemoteAssignee = cmp.Or(x.RemoteAgent, x.polled.TeamGroup)
	m.Agent = agent
	m.UnconfirmedAssignee = ""
	m.FirstRemoteAssignee = cmp.Or(m.FirstRemoteAssignee, x.RemoteAgent)
	m.IsExternal = x.isExternal()
	x.tx.DeskSyncs.Put(m)
}

// requestVerification asks the leader to read the ticket, because a webhook may be out of date.
func (x *ticketTx) requestVerification() {
	if x.connector.AssignmentSyncMode() == "" {
		return
	}
	m, _ := x.tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: x.row.Handle, Connector: x.connector.Handle})
	if m.Remote != x.Remote {
		m = store.DeskSync{Conversation: x.row.Handle, Connector: x.connector.Handle, Remote: x.Remote}
	}
	x.tx.requestHelpDeskSync(&m)
	if x.deleted {
		m.DueMs += deletedLagMs
	}
	x.tx.DeskSyncs.Put(m)
}
