package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// sameActionMs is how far apart a help desk may date a customer's message and the reopening
// that it caused.
const sameActionMs = 10_000

// ReceiveTicketMessage records a message, without its text, in its ticket's conversation, and
// opens that conversation if there is none. It never joins another conversation of the customer.
type ReceiveTicketMessage struct {
	Ticket
	// The id of the message, at most 128 bytes.
	ID string `json:"id" cbor:"11,keyasint"`
	// Whether the message is to the customer.
	Outbound bool `json:"outbound" cbor:"12,keyasint,omitempty"`
	// Whether the message was machine-generated. It then opens and reopens nothing.
	Automatic bool `json:"automatic" cbor:"13,keyasint,omitempty"`
}

// Check implements Command.
func (c ReceiveTicketMessage) Check() error {
	var check store.Checker
	c.check(&check)
	check.IDUpTo("/id", c.ID, store.MaxLongIDBytes)
	return check.Err()
}

func (c ReceiveTicketMessage) withoutGenerated() Command { return ReceiveTicketMessage{ID: c.ID} }

func (c ReceiveTicketMessage) apply(tx *Tx) (store.Result, error) {
	x, err := c.beginTx(tx)
	if err != nil {
		return store.Result{}, err
	}
	sent := message{c.ID, c.AtMs}
	inbox, _ := tx.Inboxes.Get(x.row.Inbox)
	switch contact := store.CustomerOf(tx.State, x.row); {
	case !x.own || inbox.Removed:
		return c.open(x, sent), nil
	case contact.Blocked && !c.Outbound:
		return tx.blockedContactResult(contact, inbox), nil
	case c.Automatic:
		tx.message = sent
		tx.addAutomaticMessage(&x.row, !c.Outbound)
	case c.Outbound:
		x.addTicketReply(sent)
	default:
		x.addTicketInbound(inbox, sent)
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
		tx.markInbound(&x.row.Talk)
		x.routeNewTicket(inbox)
	case x.There == "":
		tx.startOutbound(&x.row, sent)
	default:
		x.row.Direction, x.row.Response = store.Outbound, store.Response{} // no customer is waiting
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

// addTicketReply records an agent's reply. It claims the conversation only if the ticket is unassigned, so
// that helping out on a colleague's ticket does not take it from them.
func (x *ticketTx) addTicketReply(sent message) {
	tx, c := x.tx, &x.row
	tx.message = sent
	if x.There == "" || x.connector.Assignments() != store.AssignmentsWrite {
		tx.addOutbound(c)
		return
	}
	c.Talk.Said(tx.NowMs)
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.MessageSent}, c)
	tx.Conversations.Put(*c)
	if c.Holder() == 0 {
		x.requestVerification()
	}
}

// addTicketInbound records a customer's message. It reopens the conversation, however long ago that was
// closed, unless the bot has the ticket or the message predates the ticket's status.
func (x *ticketTx) addTicketInbound(inbox store.Inbox, sent message) {
	tx, c := x.tx, &x.row
	before, kept := x.link.Status, x.link.Kept != 0 && x.link.Kept == c.Decided && c.Status == store.StatusOpen
	if x.Status == "" && before == TicketPending || x.Status == TicketPending {
		x.Status = TicketPending
	} else {
		x.Status = TicketOpen
	}
	switch {
	case kept && x.AtMs <= x.link.AtMs+sameActionMs: // the customer reopened it, so the assignee must be eligible
		x.matchReopening()
		tx.message = sent
		tx.markInbound(&c.Talk)
		tx.route(c, inbox, store.MessageReceived)
		return
	case x.isOutdated() && before != TicketOpen:
		tx.message = sent
		tx.markInbound(&c.Talk)
		tx.appendWithoutRouting(c)
	case x.isOutdated():
		x.deliverToTicket(inbox, sent)
	default:
		if x.Status == TicketPending || before != TicketOpen && (c.Status == store.StatusPending || x.hasUnknownAssignee()) {
			x.applyStatusChange(false)
		}
		x.storeLink()
		x.deliverToTicket(inbox, sent)
	}
	if before != TicketOpen || x.Status != TicketOpen {
		x.requestVerification()
	}
}

// matchReopening treats the customer as returning if this message is what reopened the ticket.
// A help desk reports the message and the new status in either order.
func (x *ticketTx) matchReopening() {
	if x.link.ReopenedMs == 0 {
		return
	}
	apart := cmp.Or(x.AtMs, x.tx.NowMs) - x.link.ReopenedMs
	if max(apart, -apart) <= sameActionMs && x.row.Status != store.StatusClosed {
		if x.tx.returned = true; x.row.Response.Running() && !x.row.Response.Later { // an unanswered wait resumed with the reopening
			x.row.Talk.ReturnedMs = x.tx.NowMs
		} else {
			x.tx.restartResponseWait(&x.row)
		}
	}
	x.link.ReopenedMs = 0
	x.tx.Links.Put(x.link)
}

func (x *ticketTx) deliverToTicket(inbox store.Inbox, sent message) {
	x.matchReopening()
	x.tx.message = sent
	x.tx.deliverInbound(&x.row, inbox, nil)
}
