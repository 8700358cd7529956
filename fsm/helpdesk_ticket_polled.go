package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A PolledTicket is what the leader has concluded about a ticket of a ticket system; see desksync/plan.go. A report
// without one is followed like any help desk's.
type PolledTicket struct {
	Replies   store.TicketReplies `cbor:"1,keyasint,omitempty" since:"14"` // never 0
	RepliedMs int64               `cbor:"2,keyasint,omitempty" since:"14"` // the last reply, by the system's clock
	TeamGroup string              `cbor:"3,keyasint,omitempty" since:"14"` // the assignee, if that is the team's group

	Requeues   bool `cbor:"4,keyasint,omitempty" since:"14"` // the ticket needs an agent again
	IsMissing  bool `cbor:"5,keyasint,omitempty" since:"14"` // the connector's list of open tickets lacks it
	IsPrivate  bool `cbor:"6,keyasint,omitempty" since:"14"`
	IsImported bool `cbor:"7,keyasint,omitempty" since:"14"`
}

func (x *ticketTx) isPolled() bool { return x.polled.Replies != 0 }

// isExternal reports whether a person who is no agent has the polled ticket.
func (x *ticketTx) isExternal() bool { return x.isPolled() && x.RemoteAgent != "" && x.Agent == "" }

// preparePolledConversation completes a new conversation before it is routed.
func (x *ticketTx) preparePolledConversation() {
	messages := &x.row.Messages
	messages.TicketReplies = x.polled.Replies
	switch {
	case x.polled.RepliedMs != 0, x.polled.IsImported && x.RemoteAgent != "":
		messages.OutboundMs = x.tx.NowMs // so that no escalation takes it from an agent who replied long ago
		x.row.Response = store.ResponseWait{}
	case x.polled.Replies == store.RepliesReported:
		messages.RecordInbound(x.tx.NowMs)
	}
}

// followPolledTicket applies a report to the ticket's conversation. moved is true if it continues as a new one.
func (x *ticketTx) followPolledTicket(report FollowTicket) (moved bool) {
	tx := x.tx
	if x.polled.IsPrivate {
		tx.deletePreview(x.row.Handle)
	}
	x.updateReplySource()
	x.updateMissing()
	if x.Status == "" {
		return false
	}
	x.followReply()
	if x.updateAttributesAndInbox() {
		return true
	}
	x.applyDecision(report)
	x.reload()
	x.followReply() // one that was sent while the conversation was closed
	return false
}

// updateReplySource starts or stops everything that waits for a reply.
func (x *ticketTx) updateReplySource() {
	tx, c := x.tx, &x.row
	if c.Messages.TicketReplies == x.polled.Replies {
		return
	}
	SetTicketReplies(tx.State, c, x.polled.Replies)
	c.Revision = tx.Seq
	if c.Escalation != nil {
		tx.setEscalationTimer(c)
	}
	tx.updateNoReplyTimer(c)
	tx.Conversations.Put(*c)
	if agent := c.CurrentAssignee(); agent != 0 {
		tx.startJob(store.Job{Kind: store.JobAttend, Agent: agent})
	}
	x.settleIfUnassigned()
}

// SetTicketReplies sets how the replies in c are seen, and drops a deadline that no reply could meet. The caller stores c.
// Outside Apply, it is only for a simulation's copy of the state.
func SetTicketReplies(s *store.State, c *store.Conversation, replies store.TicketReplies) {
	c.Messages.TicketReplies = replies
	if c.HasUnseenTicketReplies() && c.Response.IsWaiting() {
		s.Timers.Delete(deadlineTimer(c))
		c.Response = newResponseWait(s)
	}
}

func (x *ticketTx) updateMissing() {
	if x.row.Messages.IsTicketMissing != x.polled.IsMissing {
		x.row.Messages.IsTicketMissing = x.polled.IsMissing
		x.tx.Conversations.Put(x.row)
		if x.row.AwaitsAgent() {
			x.tx.emitTicketEligibility(x.connector, "listing_changed")
		}
		x.settleIfUnassigned()
	}
}

// settleIfUnassigned follows a change in who can have the ticket.
func (x *ticketTx) settleIfUnassigned() {
	if x.row.AwaitsAgent() {
		x.tx.settleInboxes(x.tx.planServing(), []store.InboxHandle{x.row.Inbox})
	}
}

func (x *ticketTx) followReply() {
	if x.polled.RepliedMs > x.link.RepliedMs && x.row.Status != store.StatusClosed {
		x.tx.storeOutbound(&x.row)
		x.link.RepliedMs = x.polled.RepliedMs
		x.tx.Links.Put(x.link)
	}
}

// requeueTicket routes the conversation again. A snoozed one is routed when it wakes.
func (x *ticketTx) requeueTicket() {
	switch {
	case x.row.Status == store.StatusClosed:
		x.adoptAssignee(store.ConversationReopened, false)
	case x.row.Status == store.StatusPending && x.Status == store.TicketSnoozed:
		x.adoptAssignee(store.ConversationUnassigned, false)
	}
	x.storeLink()
	x.closeOrSnooze()
	if x.Status == store.TicketOpen {
		x.tx.unsnooze(&x.row)
	}
	x.markSyncedWith(0)
	if !x.row.Assignment.IsQueued() {
		x.tx.unassignFromRemovedAgent(&x.row)
	}
}

// accountCriterion returns the need that the assignee can have the ticket of c.
func accountCriterion(s *store.State, c *store.Conversation) store.RequirementPart {
	ticket := store.Conversation{Attributes: c.Attributes, Messages: c.Messages} // c must not escape to the heap
	connector := store.AttributeValue(c.Attributes, store.ConnectorAttribute)
	if c.Messages.DeskConnector != 0 && !c.IsPolledTicket() {
		desk, _ := s.Connectors.Get(c.Messages.DeskConnector)
		connector = string(desk.ID)
	}
	return store.RequirementPart{
		Name:    "account",
		Value:   connector,
		Verdict: rotation.NoAccount,
		Met:     func(agent *store.Agent) bool { return s.CanHaveTicket(&ticket, agent.Handle) },
	}
}

// withMembersWithoutAccount returns paused and the team's members who cannot have the ticket of c.
func withMembersWithoutAccount(
	s *store.State, paused []store.AgentHandle, team store.TeamHandle, c *store.Conversation,
) []store.AgentHandle {
	all := slices.Clip(paused)
	for seat := range s.Members.Ring(team).After(rotation.Key{}) {
		if agent := store.AgentHandle(seat.Agent); !s.CanHaveTicket(c, agent) && !slices.Contains(paused, agent) {
			all = append(all, agent)
		}
	}
	return all
}

// emitTicketEligibility reports that earlier events may no longer say who can have the connector's waiting tickets.
func (tx *Tx) emitTicketEligibility(connector store.Connector, outcome string) {
	details := connectorEventDetails(connector)
	details.Outcome = outcome
	tx.emit(store.Record{Event: store.ConnectorChanged, EventDetails: details}, nil)
}
