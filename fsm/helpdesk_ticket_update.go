package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// FollowTicket applies a ticket's state to its conversation, or opens one for it.
type FollowTicket struct {
	Ticket
	// Whether the report comes from the help desk's API. Otherwise it is ignored if a newer one
	// has been followed, and the leader is asked to verify it.
	FromAPI bool `json:"read" cbor:"11,keyasint,omitempty"`
	// Whether a person chose the ticket's assignee, who then replaces the conversation's.
	Assigns bool `json:"assigns" cbor:"12,keyasint,omitempty"`

	// Excerpt is the ticket's title and text. It is set by the proposing node if the inbox keeps previews.
	Excerpt store.Excerpt `json:"-" cbor:"240,keyasint,omitzero" since:"13"`

	Polled PolledTicket `json:"-" cbor:"235,keyasint,omitzero" since:"14"`

	// At most one of these and Assigns is set.
	Requeues     bool `json:"-" cbor:"124,keyasint,omitempty" since:"15"` // the ticket needs another agent
	IsHandedBack bool `json:"-" cbor:"125,keyasint,omitempty" since:"15"` // see handBackTicket
}

// Validate implements Command.
func (c FollowTicket) Validate() error {
	var check store.Validator
	c.check(&check)
	c.Excerpt.Check(&check)
	check.CheckText("/there", c.Polled.TeamGroup, maxDeskIDRunes)
	return check.Err()
}

func (c FollowTicket) withoutGenerated() Command {
	return FollowTicket{Ticket: Ticket{Connector: c.Connector, Remote: c.Remote}}
}

func (c FollowTicket) apply(tx *Tx) (store.Result, error) {
	x, err := c.beginTx(tx)
	if err != nil {
		return store.Result{}, err
	}
	x.polled = c.Polled
	current := x.Status != "" && (c.FromAPI || !x.isOutdated())
	if !x.ownsConversation {
		if current && x.openConversationForTicket(c.Excerpt) {
			return tx.conversationResult(true), nil
		}
		return store.Result{}, nil
	}
	x.markAsDeskTicket()
	if x.isPolled() {
		if x.followPolledTicket(c) {
			return tx.conversationResult(true), nil
		}
	} else if current {
		if x.updateAttributesAndInbox() {
			return tx.conversationResult(true), nil
		}
		if !c.FromAPI && x.Status == store.TicketOpen {
			x.releaseBeforeReopening()
		}
		x.applyDecision(c)
	}
	if !c.FromAPI {
		x.requestVerification()
	}
	return tx.conversationResult(false), nil
}

// applyDecision follows the ticket's status, and does what the leader has decided about its assignee.
func (x *ticketTx) applyDecision(report FollowTicket) {
	switch {
	case report.IsHandedBack:
		x.handBackTicket()
	case report.Requeues:
		x.requeueIfPossible()
	case x.isPolled() && x.polled.Requeues && x.Status != store.TicketClosed && x.mayReopenTicket():
		x.requeueTicket()
	default:
		x.applyStatusChange(report.Assigns)
	}
}

// openConversationForTicket opens a conversation for an unresolved ticket that has none of its own. A ticket that
// had one, until its contact was erased, gets another only when the customer writes; its old
// conversation still closes with it.
func (x *ticketTx) openConversationForTicket(excerpt store.Excerpt) (opened bool) {
	linked := x.link.Conversation != 0
	if first, had := x.tx.Conversations.ByID(x.FirstID); had && !linked {
		if x.row = first; x.Status == store.TicketClosed {
			x.closeOrSnooze()
		}
		return false
	}
	if x.Status != store.TicketClosed {
		if inbox, ok := x.prepareConversation(); ok {
			x.tx.addToPreview(&x.row, excerpt)
			x.routeNewTicket(inbox)
			x.linkConversation()
			return true
		}
	}
	if linked {
		x.storeLink()
	}
	return false
}

// updateAttributesAndInbox updates the conversation's attributes. If the ticket has moved to a group or team
// that maps to another inbox, the conversation is closed and continues as a new one there.
func (x *ticketTx) updateAttributesAndInbox() (moved bool) {
	merged, changed := MergeAttributes(x.row.Attributes, x.Attributes)
	if !changed {
		return false
	}
	old := x.row
	inbox, hasInbox := x.tx.Inboxes.ByID(x.Inbox)
	mapsElsewhere := len(x.connector.MappedInboxes) > 0 && inbox.Handle != old.Inbox
	if mapsElsewhere && hasInbox && x.Status == store.TicketClosed && x.tx.Has(feature.ClosedTicketsMove) {
		return false // the old attributes reveal the move when the ticket reopens
	}
	if mapsElsewhere && x.Status != store.TicketClosed {
		if _, ok := x.prepareConversation(); ok {
			_, _ = CloseConversation{old.ID}.apply(x.tx) // rejected if it is closed already
			x.tx.finishUnitOfWork()
			x.tx.resetCommandState()
			x.tx.subject = x.row.Handle
			x.tx.copyPreview(&old, &x.row)
			x.routeNewTicket(inbox)
			x.linkConversation()
			return true
		}
	}
	x.row.Attributes, x.row.Revision = merged, x.tx.Seq
	x.tx.Conversations.Put(x.row)
	x.settleMovedTicket(&old)
	return false
}

// applyStatusChange applies a change of the ticket's status, and its assignee if assigns is set.
func (x *ticketTx) applyStatusChange(assigns bool) {
	before := x.link.Status
	if x.Status == before && !assigns {
		x.storeLink()
		return
	}
	x.link.ReopenDecision = 0
	closed := x.row.Status == store.StatusClosed
	switch {
	case closed && (x.Status == store.TicketClosed || !x.mayReopenTicket()):
	case x.Status == store.TicketPending:
		x.leaveToHelpDeskBot()
	case x.leavesBotWithFormerAssignee():
		if x.Status == store.TicketOpen {
			x.handOffFromHelpDeskBot()
		}
	case assigns, x.RemoteAgent != "" && x.row.Status == store.StatusPending && before != store.TicketOpen, closed && x.hasUnknownAssignee():
		x.assignTicket()
	case x.Status == store.TicketClosed:
	case closed, x.Status == store.TicketOpen && x.row.Status == store.StatusSnoozed:
		x.resumeTicket()
	case x.Status == store.TicketOpen && x.row.Status == store.StatusPending:
		x.handOffFromHelpDeskBot()
	}
	if closed && x.row.Status != store.StatusClosed && x.tx.Has(feature.CustomerReturnTime) {
		x.link.ReopenedMs = cmp.Or(x.AtMs, x.tx.NowMs)
	}
	x.storeLink()
	x.closeOrSnooze()
}

// hasUnknownAssignee reports whether the ticket's assignee is no agent here. Closing ends the hold
// that protects such a ticket from routing, so reopening must restore it.
func (x *ticketTx) hasUnknownAssignee() bool {
	return x.RemoteAgent != "" && x.Agent == "" && x.row.CurrentAssignee() == 0
}

// mayReopenTicket is false if the inbox is gone, or if the connector only links and the channel has
// opened a newer conversation for the customer.
func (x *ticketTx) mayReopenTicket() bool {
	inbox, _ := x.tx.Inboxes.Get(x.row.Inbox)
	latest, _ := x.tx.Conversations.LatestInInbox(x.row.Contact, x.row.Inbox)
	return !inbox.Removed && (!x.connector.Links || latest.Handle == x.row.Handle)
}

// assignTicket applies a person's choice of assignee.
func (x *ticketTx) assignTicket() {
	agent, known := x.tx.Agents.ByID(x.Agent)
	switch {
	case x.row.Status == store.StatusClosed:
		x.adoptAssignee(store.ConversationReopened, x.Status == store.TicketOpen)
	case known && !isAlreadyAssignedTo(x.row, agent):
		x.adoptAssignee(store.ConversationAssigned, x.Status == store.TicketOpen)
	case x.isExternal():
		if x.row.Assignment.State != store.StateExternal || x.row.Status != store.StatusOpen {
			x.adoptAssignee(store.ConversationUnassigned, false)
		}
	case !known && (x.row.Assignment.State != store.StateHeld || x.row.Status != store.StatusOpen):
		x.adoptAssignee(store.ConversationUnassigned, false)
	}
	x.markSynced()
}

// leaveToHelpDeskBot makes the conversation pending and unassigned while the help desk's bot has the ticket.
func (x *ticketTx) leaveToHelpDeskBot() {
	tx, c := x.tx, &x.row
	if c.Status != store.StatusPending {
		event := store.ConversationUnassigned
		if c.Status == store.StatusClosed {
			event = store.ConversationReopened
			x.rememberFormerAssignee()
		}
		inbox, _ := tx.Inboxes.Get(c.Inbox)
		team, _ := tx.Teams.Get(c.Assignment.Team)
		tx.removeFromQueue(c, team)
		tx.unsnooze(c)
		c.Status, c.ClosedMs = store.StatusPending, 0
		tx.setPending(c, inbox, 0, event)
	}
	x.markSynced()
}

// resumeTicket reopens or wakes the conversation. Unlike reopen, it keeps an assignee who is away or
// at capacity, because a person at the help desk may have reopened the ticket for them.
func (x *ticketTx) resumeTicket() {
	tx, c := x.tx, &x.row
	agent, known := tx.Agents.GetUnlessRemoved(c.CurrentAssignee())
	if !known || agent.IsLockedOut() || agent.Kind == store.Bot {
		tx.reopen(c)
		return
	}
	eligible := tx.canKeepOnReopen(*c)
	tx.unsnooze(c)
	tx.oweResumedTicket(c, &agent)
	next := c.Assignment
	c.Status, c.ClosedMs, next.SinceMs = store.StatusOpen, 0, tx.NowMs
	tx.setAssignment(c, next, store.Decision{Kind: store.DecidedLastAssignee, Trigger: store.ConversationReopened, PreviousAssignee: next.Assignee, Notes: []store.DecisionNote{store.ReopenedAtDesk}}, store.ConversationReopened)
	if !eligible {
		x.link.ReopenDecision = c.LastDecision
	}
}

// sameActionMs is how far apart a help desk may date a customer's message and the reopening
// that it caused.
const sameActionMs = 10_000

// ReceiveTicketMessage records a message in its ticket's conversation, and
// opens that conversation if there is none. It never joins another conversation of the customer.
type ReceiveTicketMessage struct {
	Ticket
	// The id of the message, at most 128 bytes.
	ID string `json:"id" cbor:"11,keyasint"`
	// Whether the message is to the customer.
	Outbound bool `json:"outbound" cbor:"12,keyasint,omitempty"`
	// Whether the message was machine-generated. It then opens and reopens nothing.
	Automatic bool `json:"automatic" cbor:"13,keyasint,omitempty"`

	// Excerpt is set by the proposing node if the inbox keeps previews.
	Excerpt store.Excerpt `json:"-" cbor:"240,keyasint,omitzero" since:"11"`
	// Traits is set by a connector; see message_order.go.
	Traits store.MessageTraits `json:"-" cbor:"300,keyasint,omitempty" since:"15"`
}

// Validate implements Command.
func (c ReceiveTicketMessage) Validate() error {
	var check store.Validator
	c.check(&check)
	check.CheckIDUpTo("/id", c.ID, store.MaxLongIDBytes)
	c.Excerpt.Check(&check)
	return check.Err()
}

func (c ReceiveTicketMessage) withoutGenerated() Command { return ReceiveTicketMessage{ID: c.ID} }

func (c ReceiveTicketMessage) apply(tx *Tx) (store.Result, error) {
	x, err := c.beginTx(tx)
	if err != nil {
		return store.Result{}, err
	}
	sent := message{id: c.ID, sentMs: c.AtMs, excerpt: c.Excerpt, traits: c.Traits}
	inbox, _ := tx.Inboxes.Get(x.row.Inbox)
	switch contact := tx.State.ContactOf(x.row); {
	case !x.ownsConversation || inbox.Removed:
		return c.open(x, sent), nil
	case contact.Blocked && !c.Outbound:
		return tx.blockedContactResult(contact, inbox), nil
	case c.Automatic:
		tx.message = sent
		tx.addAutomaticMessage(&x.row, !c.Outbound)
	case c.Outbound:
		x.addTicketReply(sent)
	case !x.tryAddAnsweredRequest(inbox, sent):
		x.markAsDeskTicket()
		if x.Status != "" && x.Status != store.TicketPending {
			x.releaseBeforeReopening()
		}
		x.addTicketInbound(inbox, sent)
		x.requeueIfUnwritable()
	}
	return tx.conversationResult(false), nil
}

func (c ReceiveTicketMessage) open(x *ticketTx, sent message) store.Result {
	tx := x.tx
	if c.Automatic {
		return store.Result{}
	}
	inbox, ok := x.prepareConversation()
	if !ok {
		return c.recordBlocked(tx, inbox)
	}
	switch {
	case !c.Outbound:
		tx.message = sent
		tx.recordInboundMessage(&x.row)
		x.routeNewTicket(inbox)
	case x.RemoteAgent == "":
		tx.startOutbound(&x.row, sent)
	default:
		x.row.Direction, x.row.Response = store.Outbound, store.ResponseWait{} // no customer is waiting
		x.routeNewTicket(inbox)
		x.addTicketReply(sent)
	}
	x.linkConversation()
	return tx.conversationResult(true)
}

// recordBlocked records the message of a blocked customer.
func (c ReceiveTicketMessage) recordBlocked(tx *Tx, inbox store.Inbox) store.Result {
	if len(c.Customer) > 0 && inbox.Handle != 0 {
		if contact, blocked := findBlockedContact(tx.State, c.Customer[0], c.Customer[1:]); blocked {
			return tx.blockedContactResult(contact, inbox)
		}
	}
	return store.Result{}
}

// addTicketReply records an agent's reply. It claims the conversation only if the ticket is
// unassigned, so that helping out on a colleague's ticket does not take it from them.
func (x *ticketTx) addTicketReply(sent message) {
	tx, c := x.tx, &x.row
	tx.message = sent
	if x.RemoteAgent == "" || x.connector.AssignmentSyncMode() != store.AssignmentsWrite {
		tx.addOutbound(c)
		return
	}
	tx.storeOutbound(c)
	if c.CurrentAssignee() == 0 {
		x.requestVerification()
	}
}

// addTicketInbound records a customer's message. It reopens the conversation, however long ago that
// was closed, unless the bot has the ticket or the message predates the ticket's status.
func (x *ticketTx) addTicketInbound(inbox store.Inbox, sent message) {
	tx, c := x.tx, &x.row
	before, kept := x.link.Status, x.link.ReopenDecision != 0 && x.link.ReopenDecision == c.LastDecision && c.Status == store.StatusOpen
	if x.Status == "" && before == store.TicketPending || x.Status == store.TicketPending {
		x.Status = store.TicketPending
	} else {
		x.Status = store.TicketOpen
	}
	switch {
	case kept && x.AtMs <= x.link.AtMs+sameActionMs: // the customer reopened it, so the assignee must be eligible
		x.markReturningIfReopened()
		tx.message = sent
		tx.recordInboundMessage(c)
		tx.route(c, inbox, store.MessageReceived)
		return
	case x.isOutdated() && before != store.TicketOpen:
		tx.message = sent
		tx.recordInboundMessage(c)
		tx.appendWithoutRouting(c)
	case x.isOutdated():
		x.deliverToTicket(inbox, sent)
	default:
		if x.Status == store.TicketPending || before != store.TicketOpen && (c.Status == store.StatusPending || x.hasUnknownAssignee()) {
			x.applyStatusChange(false)
		}
		x.storeLink()
		x.deliverToTicket(inbox, sent)
	}
	if before != store.TicketOpen || x.Status != store.TicketOpen {
		x.requestVerification()
	}
}

// markReturningIfReopened treats the customer as returning if this message is what reopened the ticket.
// A help desk reports the message and the new status in either order.
func (x *ticketTx) markReturningIfReopened() {
	if x.link.ReopenedMs == 0 {
		return
	}
	sinceReopenMs := cmp.Or(x.AtMs, x.tx.NowMs) - x.link.ReopenedMs
	if max(sinceReopenMs, -sinceReopenMs) <= sameActionMs && x.row.Status != store.StatusClosed {
		if x.tx.returned = true; x.row.Response.IsRunning() && !x.row.Response.IsLaterReply { // an unanswered wait resumed with the reopening
			x.row.Messages.ReturnedMs = x.tx.NowMs
		} else {
			x.tx.restartResponseWait(&x.row)
		}
	}
	x.link.ReopenedMs = 0
	x.tx.Links.Put(x.link)
}

func (x *ticketTx) deliverToTicket(inbox store.Inbox, sent message) {
	x.markReturningIfReopened()
	x.tx.message = sent
	x.tx.deliverInbound(&x.row, inbox, nil)
}
