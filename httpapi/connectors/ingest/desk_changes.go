package ingest

import (
	"cmp"
	"context"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// applyAssignment handles a reassignment below feature.HelpDeskTickets. Events may be late, out of order or
// echoes of Rondo's own writes, so if the connector has API access, the leader reads the assignee
// from the help desk instead. Otherwise the event is applied as is.
func (t Ingester) applyAssignment(ctx context.Context, c store.Connector, e connectors.Event) error {
	if c.AssignmentSyncMode() == "" {
		return t.applyReportedAssignee(ctx, c, e)
	}
	known, found := t.View(0).DeskSyncByRemoteID(c.Handle, e.RemoteID())
	if e.RemoteID() == "" || found && known.RemoteKnown && known.RemoteAssignee == e.Assignee.ID {
		return nil
	}
	_, _, err := t.propose(ctx, c, e, connectorActor(c), fsm.LookAtDesk{Connector: c.ID, Remote: e.RemoteID(), Assignee: e.Assignee.ID})
	return err
}

// applyReportedAssignee assigns the conversation to the agent that an assignment event names, if
// the connector cannot ask the help desk.
func (t Ingester) applyReportedAssignee(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	_, row, own := fsm.FindTicket(v, c.Handle, e.RemoteID())
	follows := own || row.Handle != 0 && !v.Has(feature.HelpDeskTickets)
	if e.Kind != connectors.AssignmentChanged || c.AssignmentSyncMode() != "" || !follows || row.Status == store.StatusClosed || e.Ticket.Status == store.TicketPending {
		return nil
	}
	next, known := v.Agents.ByEmail(e.Assignee.Email)
	nobody := e.Assignee == (connectors.Person{})
	if !known && !nobody || next.Handle == row.Assignment.Assignee {
		return nil
	}
	var command fsm.Command = fsm.AssignConversation{Conversation: row.ID, Agent: next.ID}
	if nobody {
		command = fsm.UnassignConversation{Conversation: row.ID}
	}
	_, _, err := t.propose(ctx, c, e, actorFor(v, c, e.Agent), command)
	return err
}

// ownMessageTimeout is how long a reply event waits to learn whether Rondo sent that message. The help
// desk may call the webhook before it responds to the send request.
const ownMessageTimeout = 2 * time.Second

// isOwnMessage reports whether e is Rondo's own assignment message, which does not count as an agent's
// reply.
func (t Ingester) isOwnMessage(ctx context.Context, c store.Connector, e connectors.Event) bool {
	if e.RemoteID() == "" || c.AssignmentSyncMode() == "" {
		return false
	}
	const pause = 50 * time.Millisecond
	again, late := time.NewTicker(pause), time.NewTimer(ownMessageTimeout)
	defer again.Stop()
	defer late.Stop()
	for {
		known, _ := t.View(0).DeskSyncByRemoteID(c.Handle, e.RemoteID())
		if known.Sending == 0 || known.Sent == e.ID {
			return known.Sent != "" && known.Sent == e.ID
		}
		select {
		case <-again.C:
		case <-late.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// applyStatus closes a conversation that was closed at the help desk, below feature.HelpDeskTickets.
func (t Ingester) applyStatus(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	row, found := linkedConversation(v, c, e)
	if !found || e.Status != store.TicketClosed && e.Status != store.TicketDeleted || row.Status == store.StatusClosed {
		return nil
	}
	_, _, err := t.propose(ctx, c, e, actorFor(v, c, e.Agent), fsm.CloseConversation{Conversation: row.ID})
	return err
}

// applyAvailability applies an agent's status change at the help desk. A status set in Rondo takes
// precedence (fsm.FollowAvailability). Zendesk's availability for phone calls is ignored.
func (t Ingester) applyAvailability(ctx context.Context, c store.Connector, e connectors.Event) error {
	const calls = "talk"
	v := t.View(0)
	agent, known := agentOf(v, c, e.Agent)
	if !known || e.Inbox == calls {
		return nil
	}
	_, _, err := t.proposeAs(ctx, connectorActor(c), newIdempotencyKey(), fsm.FollowAvailability{
		Connector: c.ID, RemoteAgent: cmp.Or(e.Agent.ID, e.Agent.Email), Agent: agent.ID, Status: e.Status,
	})
	return err
}
