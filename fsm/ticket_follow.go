package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// FollowTicket applies a ticket's state to its conversation, or opens one for it.
type FollowTicket struct {
	Ticket
	// Whether the report comes from the help desk's API. Otherwise it is ignored if a newer one
	// has been followed, and the leader is asked to verify it.
	Read bool `json:"read" cbor:"11,keyasint,omitempty"`
	// Whether a person chose the ticket's assignee, who then replaces the conversation's.
	Assigns bool `json:"assigns" cbor:"12,keyasint,omitempty"`
}

// Check implements Command.
func (c FollowTicket) Check() error {
	var check store.Checker
	c.check(&check)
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
	current := x.Status != "" && (c.Read || !x.isOutdated())
	if !x.own {
		if current && x.takeOverTicket() {
			return tx.conversationResult(true), nil
		}
		return store.Result{}, nil
	}
	if current {
		if x.relocateTicket() {
			return tx.conversationResult(true), nil
		}
		x.applyStatusChange(c.Assigns)
	}
	if !c.Read {
		x.requestVerification()
	}
	return tx.conversationResult(false), nil
}

// takeOverTicket opens a conversation for an unresolved ticket that has none of its own. A ticket that
// had one, until its contact was erased, gets another only when the customer writes; its old
// conversation still closes with it.
func (x *ticketTx) takeOverTicket() (opened bool) {
	linked := x.link.Conversation != 0
	if first, had := x.tx.Conversations.ByID(x.FirstID); had && !linked {
		if x.row = first; x.Status == TicketClosed {
			x.closeOrSnooze()
		}
		return false
	}
	if x.Status != TicketClosed {
		if inbox, ok := x.prepareConversation(); ok {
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

// relocateTicket updates the conversation's attributes. If the ticket has moved to a group or team
// that maps to another inbox, the conversation is closed and continues as a new one there.
func (x *ticketTx) relocateTicket() (moved bool) {
	merged, changed := MergeAttributes(x.row.Attributes, x.Attributes)
	if !changed {
		return false
	}
	old := x.row
	if inbox, _ := x.tx.Inboxes.ByID(x.Inbox); len(x.connector.Mapped) > 0 && inbox.Handle != old.Inbox && x.Status != TicketClosed {
		if _, ok := x.prepareConversation(); ok {
			_, _ = CloseConversation{old.ID}.apply(x.tx) // rejected if it is closed already
			x.tx.finishUnitOfWork()
			x.tx.resetCommandState()
			x.tx.subject = x.row.Handle
			x.routeNewTicket(inbox)
			x.linkConversation()
			return true
		}
	}
	x.row.Attributes, x.row.Revision = merged, x.tx.Seq
	x.tx.Conversations.Put(x.row)
	return false
}

// applyStatusChange applies a change of the ticket's status, and its assignee if assigns is set.
func (x *ticketTx) applyStatusChange(assigns bool) {
	before := x.link.Status
	if x.Status == before && !assigns {
		x.storeLink()
		return
	}
	x.link.Kept = 0
	closed := x.row.Status == store.StatusClosed
	switch {
	case closed && (x.Status == TicketClosed || !x.mayReopenTicket()):
	case x.Status == TicketPending:
		x.leaveToDeskBot()
	case assigns, x.There != "" && x.row.Status == store.StatusPending && before != TicketOpen, closed && x.hasUnknownAssignee():
		x.assignTicket()
	case x.Status == TicketClosed:
	case closed, x.Status == TicketOpen && x.row.Status == store.StatusSnoozed:
		x.resumeTicket()
	case x.Status == TicketOpen && x.row.Status == store.StatusPending:
		x.tx.handOffFromBot(&x.row, store.ConversationHandedOff)
	}
	if closed && x.row.Status != store.StatusClosed && x.tx.Semantics >= returnsSince {
		x.link.ReopenedMs = cmp.Or(x.AtMs, x.tx.NowMs)
	}
	x.storeLink()
	x.closeOrSnooze()
}

// hasUnknownAssignee reports whether the ticket's assignee is no agent here. Closing ends the hold
// that protects such a ticket from routing, so reopening must restore it.
func (x *ticketTx) hasUnknownAssignee() bool {
	return x.There != "" && x.Agent == "" && x.row.Holder() == 0
}

// mayReopenTicket is false if the inbox is gone, or if the connector only links and the channel has
// opened a newer conversation for the customer.
func (x *ticketTx) mayReopenTicket() bool {
	inbox, _ := x.tx.Inboxes.Get(x.row.Inbox)
	latest, _ := x.tx.Conversations.LatestOf(x.row.Contact, x.row.Inbox)
	return !inbox.Removed && (!x.connector.Links || latest.Handle == x.row.Handle)
}

// assignTicket applies a person's choice of assignee.
func (x *ticketTx) assignTicket() {
	agent, known := x.tx.Agents.ByID(x.Agent)
	switch {
	case x.row.Status == store.StatusClosed:
		x.adoptAssignee(store.ConversationReopened, x.Status == TicketOpen)
	case known && !isAlreadyAssignedTo(x.row, agent):
		x.adoptAssignee(store.ConversationAssigned, x.Status == TicketOpen)
	case !known && (x.row.Assignment.State != store.StateHeld || x.row.Status != store.StatusOpen):
		x.adoptAssignee(store.ConversationUnassigned, false)
	}
	x.markSynced()
}

// leaveToDeskBot makes the conversation pending and unassigned while the help desk's bot has the ticket.
func (x *ticketTx) leaveToDeskBot() {
	tx, c := x.tx, &x.row
	if c.Status != store.StatusPending {
		event := store.ConversationUnassigned
		if c.Status == store.StatusClosed {
			event = store.ConversationReopened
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
	agent, known := tx.Agents.Shown(c.Holder())
	if !known || agent.Suspended || agent.Kind == store.Bot {
		tx.reopen(c)
		return
	}
	eligible := tx.canKeepOnReopen(*c)
	tx.unsnooze(c)
	next := c.Assignment
	c.Status, c.ClosedMs, next.SinceMs = store.StatusOpen, 0, tx.NowMs
	tx.setAssignment(c, next, store.Decision{Kind: store.DecidedLastAssignee, Trigger: store.ConversationReopened, Before: next.Assignee, Notes: []store.Note{store.ReopenedAtDesk}}, store.ConversationReopened)
	if !eligible {
		x.link.Kept = c.Decided
	}
}
