package desksync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// A listKind says which of a description's lists has shown a ticket.
type listKind uint8

const (
	changedList listKind = iota
	openList
)

// followListedTicket is reconcileTicket for a ticket system. done is false if the ticket must be listed again.
func (s *Syncer) followListedTicket(ctx context.Context, a *account, ticket helpdesk.Conversation, from listKind, isNew bool) (done bool) {
	plan := s.planTicket(s.Cluster.Latest(), a, ticket)
	isClosed := plan.command.Status == store.TicketClosed
	if !isClosed {
		taker, err := s.findOtherTaker(ctx, a, ticket)
		if err != nil {
			return s.recordTicketFailure(ctx, a, ticket.ID, err)
		}
		if taker != nil {
			return s.leaveTicketTo(ctx, taker, a, plan)
		}
	}
	defer s.closeOrphans(ctx, a, ticket)
	switch isMissing := plan.row.Messages.IsTicketMissing; {
	case plan.row.Handle == 0:
		skipsImport := isNew || s.isKnownToOthers(a, ticket.ID) || len(s.listOrphans(plan.view, a, ticket)) > 0
		return s.openListedTicket(ctx, a, ticket, plan, skipsImport)
	case ticket.Status == store.TicketDeleted: // only a read says so, and another would add nothing
		return s.reportListing(ctx, a, ticket.ID, ticketLeft)
	case isMissing && from == changedList && !isClosed: // that list may be wider than the list of open tickets
		a.requestSweep(0)
		return true
	case isMissing:
		if !s.reportListing(ctx, a, ticket.ID, ticketFound) {
			return false
		}
	case !plan.needsSync():
		return true
	}
	request := plan.command.Ticket
	request.Status, request.Attributes, request.Customer = "", nil, nil // a list may lag, so this only asks for a sync
	rejection, done := s.propose(ctx, fsm.FollowTicket{Ticket: request}, a.actor())
	return done || rejection != nil
}

// recordTicketFailure reports whether a failed item now ensures a retry.
func (s *Syncer) recordTicketFailure(ctx context.Context, a *account, remote string, err error) (stored bool) {
	f, failed := errors.AsType[*provider.Failure](err)
	item := retry.Item{ID: ticketItem(remote)}
	return failed && !s.shouldStopAfter(ctx, a, err) && a.items.RecordFailure(ctx, item, asRetryable(f), time.Now())
}

func (s *Syncer) openListedTicket(ctx context.Context, a *account, listed helpdesk.Conversation, plan *ticketPlan, isNew bool) (done bool) {
	if a.connector.Links || !plan.opensConversation() || !lacksConversation(plan.view, plan.command.Ticket, a.connector, isNew) {
		return true
	}
	if before, wasDeclined := a.declined[listed.ID]; wasDeclined && before.Equal(listed.Updated) {
		return true
	}
	current, err := a.fetchTicket(ctx, listed.ID)
	if err != nil {
		return s.recordTicketFailure(ctx, a, listed.ID, err)
	}
	plan = s.planTicket(s.Cluster.Latest(), a, current)
	if !plan.opensConversation() {
		return true
	}
	rejection, done := s.openUnlessTaken(ctx, a, plan.command, a.actor())
	if done && current.Status == listed.Status {
		a.declined[listed.ID] = listed.Updated
	}
	return done || rejection != nil
}

// importPolledTicket is importConversation for a ticket system.
func (p *pageImport) importPolledTicket(ctx context.Context, a *account, ticket helpdesk.Conversation) (done bool) {
	view, event := p.Cluster.Latest(), a.eventFor(ticket)
	if ingest.IsExcludedByMapping(view, p.connector, event) {
		return true
	}
	taker, err := p.findOtherTaker(ctx, a, ticket)
	if err != nil {
		p.handlePageFailure(ctx, a, p.desk.Import, err)
		return false
	}
	if taker != nil {
		return true
	}
	plan := p.planTicket(view, a, ticket)
	plan.command.Polled.IsImported = true
	if plan.isWithPerson() { // also in compare mode
		plan.command.RemoteAgent, plan.command.Agent = ticket.Assignee, plan.agent.ID
	}
	p.countByAssignee[plan.command.RemoteAgent]++
	general, _ := ingest.ImportCommand(view, p.Normalize, p.connector, event)
	switch outcome, _ := general.PlannedOutcome(view); {
	case outcome == store.ImportRejects:
		p.note.Counts.Increment(outcome)
	case plan.row.Handle != 0:
		p.note.Counts.Increment(store.ImportKeeps)
	case !plan.opensConversation(), !plan.isWithPerson() && !p.desk.Import.Distribute:
		p.note.Counts.Increment(store.ImportSkips)
	case p.desk.Import.Preview:
		p.note.Counts.Increment(store.ImportOpens)
	default:
		return p.openImportedTicket(ctx, a, ticket, plan.command)
	}
	return true
}

func (p *pageImport) openImportedTicket(ctx context.Context, a *account, ticket helpdesk.Conversation, open fsm.FollowTicket) (done bool) {
	a.rememberListed([]helpdesk.Conversation{ticket})
	switch rejection, done := p.openUnlessTaken(ctx, a, open, importActor); {
	case rejection != nil:
		p.countRejection(rejection.Detail)
	case !done:
		return false
	case p.isLinked(a, ticket):
		p.note.Counts.Increment(store.ImportOpens)
	default:
		p.countRejection("ticket " + ticket.ID + " has no status, its contact was erased, or its inbox was deleted")
	}
	return true
}

// syncPolledTicket is syncAssignee for a ticket system.
func (v *conversationSync) syncPolledTicket(ctx context.Context, note *fsm.NoteMirror) error {
	if v.conversation.Messages.IsTicketMissing {
		return nil // it is synced when it is found
	}
	ticket, err := v.fetchTicket(ctx, v.Remote)
	if err != nil {
		v.suspectRemoval(err)
		return err
	}
	plan := v.followReadTicket(ctx, note, ticket)
	switch {
	case plan == nil, ticket.Status == store.TicketDeleted:
	case !plan.writes():
		note.RemoteKnown, note.RemoteAgent, note.Agent = true, ticket.Assignee, v.agent.ID
	case plan.command.Status == store.TicketClosed, v.conversation.Status == store.StatusClosed && v.agent.Handle == 0:
	case plan.isInSync():
		note.RemoteKnown, note.RemoteAgent, note.Agent = true, ticket.Assignee, v.agent.ID
	case plan.command.Assigns || plan.command.Polled.Requeues: // this node's view lacks the command that followed it
		note.Retryable = true
	case plan.holder != withOutsider || v.conversation.Status != store.StatusClosed:
		return v.writePolledTicket(ctx, note, ticket, plan)
	}
	return nil
}

// followReadTicket applies what has changed in the ticket system. If it returns nil, note is complete.
func (v *conversationSync) followReadTicket(ctx context.Context, note *fsm.NoteMirror, ticket helpdesk.Conversation) *ticketPlan {
	if !v.load() || v.conversation.Messages.IsTicketMissing { // the read took time
		return nil
	}
	plan := v.planTicket(v.view, v.account, ticket)
	if !plan.changesConversation() {
		return plan
	}
	rejection, done := v.propose(ctx, plan.command, v.actor())
	if done && plan.command.Attributes == nil { // it has left only_inboxes
		v.wakeWaitingConnectors(v.account)
	}
	v.closeOrphans(ctx, v.account, ticket)
	if done && v.load() {
		return v.planTicket(v.view, v.account, ticket)
	}
	note.Retryable = true
	if rejection != nil {
		note.Reason, note.Detail = ChangeRejected, rejection.Detail
	}
	return nil
}

func (v *conversationSync) writePolledTicket(ctx context.Context, note *fsm.NoteMirror, ticket helpdesk.Conversation, p *ticketPlan) error {
	wanted, hasAccount := v.assigneeDeskAccount()
	if !hasAccount {
		note.RemoteKnown, note.RemoteAgent, note.Agent = true, ticket.Assignee, p.agent.ID
		note.Reason = NoDeskAccount
		note.Detail = fmt.Sprintf("agent %s has no usable account in the ticket system", v.agent.ID)
		return nil
	}
	if isOwn, err := v.confirmOwnTicket(ctx, v.account, ticket); !isOwn {
		note.Retryable = true
		return err
	}
	err := v.desk.Assign(ctx, ticket, wanted.ID)
	f, failed := errors.AsType[*provider.Failure](err)
	switch {
	case !failed:
		note.RemoteKnown, note.RemoteAgent, note.Agent = true, wanted.ID, v.agent.ID
	case f.Uncertain:
		note.UnconfirmedAssignee = cmp.Or(wanted.ID, triedUnassign)
	case f.Reason == provider.Rejected && v.agent.Handle != 0:
		f.Detail += fmt.Sprintf("; give agent %s access to the project, or requeue the conversation", v.agent.ID)
	}
	if failed && v.Reason == "" || !failed && v.Reason != "" {
		v.suspectAccounts()
	}
	return err
}
