package desksync

import (
	"context"
	"errors"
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

// followListedTicket repairs a ticket if the state disagrees with it. One that is not recent is left to the import. It returns false
// if the ticket must be listed again.
func (s *Syncer) followListedTicket(ctx context.Context, a *account, ticket helpdesk.Conversation, from listKind, isRecent bool) bool {
	plan := s.planTicket(s.Cluster.Latest(), a, ticket)
	if !plan.facts.has(isClosed) {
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
		skipsImport := isRecent || s.isKnownToOthers(a, ticket.ID) || len(s.listOrphans(plan.view, a, ticket)) > 0
		return s.openListedTicket(ctx, a, ticket, plan, skipsImport)
	case plan.isPolled && plan.facts.has(isDeleted): // only a read says so, and another would add nothing
		return s.reportListing(ctx, a, ticket.ID, ticketLeft)
	case isMissing && from == changedList && !plan.facts.has(isClosed): // that list may be wider than the list of open tickets
		a.requestSweep(0)
		return true
	case isMissing:
		if !s.reportListing(ctx, a, ticket.ID, ticketFound) {
			return false
		}
	case !plan.needsSync():
		return true
	}
	request := plan.identifyTicket() // a list may lag, so this only asks for a sync
	rejection, done := s.propose(ctx, fsm.FollowTicket{Ticket: request}, a.actor())
	return done || rejection != nil
}

// recordTicketFailure reports whether a failed item now ensures a retry.
func (s *Syncer) recordTicketFailure(ctx context.Context, a *account, remote string, err error) (stored bool) {
	f, failed := errors.AsType[*provider.Failure](err)
	item := retry.Item{ID: ticketItem(remote)}
	return failed && !s.shouldStopAfter(ctx, a, err) && a.items.RecordFailure(ctx, item, asRetryable(f), time.Now())
}

func (s *Syncer) openListedTicket(ctx context.Context, a *account, listed helpdesk.Conversation, plan *ticketPlan, isRecent bool) bool {
	if a.connector.Links || !plan.opensConversation() || !lacksConversation(plan.view, plan.command.Ticket, a.connector, isRecent) {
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

// importPolledTicket is importConversation for a ticket system, whose new tickets need no command of their own.
func (p *pageImport) importPolledTicket(ctx context.Context, a *account, ticket helpdesk.Conversation, plan *ticketPlan) (done bool) {
	taker, err := p.findOtherTaker(ctx, a, ticket)
	if err != nil {
		p.handlePageFailure(ctx, a, p.desk.Import, err)
		return false
	}
	if taker != nil {
		return true
	}
	plan.command.Polled.IsImported = true
	if plan.facts.has(withPerson) { // also in compare mode
		plan.command.RemoteAgent, plan.command.Agent = ticket.Assignee, plan.agent.ID
	}
	p.countByAssignee[plan.command.RemoteAgent]++
	general, _ := ingest.ImportCommand(plan.view, p.Normalize, p.connector, a.eventFor(ticket))
	switch outcome, _ := general.PlannedOutcome(plan.view); {
	case outcome == store.ImportRejects:
		p.note.Counts.Increment(outcome)
	case plan.row.Handle != 0:
		p.note.Counts.Increment(store.ImportKeeps)
	case !plan.opensConversation(), !plan.facts.has(withPerson) && !p.desk.Import.Distribute:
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
