package desksync

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// importActor is the actor of imported conversations.
const importActor = "system:import"

// importPage imports one page of a help desk's open conversations, or only counts them in a dry
// run. An unfinished page is read again by the current leader, and conversations already
// imported are left unchanged.
func (s *Syncer) importPage(ctx context.Context, a *account) {
	if isDue, _ := a.isAgentListDue(); isDue && !s.listAgents(ctx, a) { // agents must be matched first
		return
	}
	view := s.Cluster.Latest()
	team, _ := view.HelpDesks.Get(a.connector.Handle)
	if !team.IsImporting() {
		return
	}
	list, next, err := a.desk.ListOpen(ctx, team.Import.Page)
	if err != nil {
		s.handlePageFailure(ctx, a, team.Import, err)
		return
	}
	a.resetBackoff()
	page := pageImport{Syncer: s, connector: a.connector, desk: team, countByAssignee: map[string]uint32{},
		note: fsm.NoteImport{Connector: a.connector.ID, Run: team.Import.Run, Page: team.Import.Page, Next: next}}
	for _, deskTicket := range list {
		if !page.importConversation(ctx, a, deskTicket) {
			return
		}
	}
	_, _ = s.propose(ctx, page.progressCommand(), importActor) // an unrecorded page is read again
	if next == "" && CountBacklog(view, a.connector.Handle) > 0 && a.poller != nil {
		a.requestSweep(0) // which counts it again
	}
}

// handlePageFailure schedules a retry of the page, unless the help desk no longer recognises it.
func (s *Syncer) handlePageFailure(ctx context.Context, a *account, deskImport *store.DeskImport, err error) {
	var f *provider.Failure
	switch {
	case ctx.Err() != nil || !errors.As(err, &f):
	case deskImport.Page != "" && f.IsPersistent() && (f.Reason == provider.NotFound || f.Reason == provider.Rejected):
		detail := store.SanitizeText("the help desk no longer recognises the next page; restart the import: "+f.Error(), store.MaxAttributeRunes)
		_, _ = s.propose(ctx, fsm.StopImport{Connector: a.connector.ID, Detail: detail}, importActor)
	default:
		s.recordDeskFailure(ctx, a, string(f.Reason), f.Error(), f.RetryAfter)
	}
}

// A pageImport tracks the import of one page.
type pageImport struct {
	*Syncer
	connector       store.Connector
	desk            store.HelpDesk
	note            fsm.NoteImport
	countByAssignee map[string]uint32 // conversations per help desk assignee
}

// importConversation imports one conversation. done is false if the outcome is unknown.
func (p *pageImport) importConversation(ctx context.Context, a *account, deskTicket helpdesk.Conversation) (done bool) {
	view, e := p.Cluster.Latest(), a.eventFor(deskTicket)
	plan := p.planTicket(view, a, deskTicket)
	if plan.facts.has(isExcluded) {
		return true
	}
	if plan.isPolled {
		return p.importPolledTicket(ctx, a, deskTicket, plan)
	}
	p.countByAssignee[deskTicket.Assignee]++
	command, known := ingest.ImportCommand(view, p.Normalize, p.connector, e)
	if !known {
		p.countRejection("the help desk does not identify the customer of conversation " + deskTicket.ID)
		return true
	}
	command.Excerpt = plan.command.Excerpt
	command.Agent = plan.agent.ID
	command.Distribute = p.desk.Import.Distribute && e.Ticket.Status != store.TicketPending && e.Ticket.Status != store.TicketSnoozed
	outcome, _ := command.PlannedOutcome(view)
	if slices.Contains(p.desk.Import.NewAgents, deskTicket.Assignee) {
		outcome = command.PlannedOutcomeWithNewAgent(view)
	}
	if !p.desk.Import.Preview && outcome != store.ImportSkips && outcome != store.ImportRejects {
		rejection, done := p.propose(ctx, command, importActor)
		switch {
		case rejection != nil:
			p.countRejection(rejection.Detail)
			return true
		case !done:
			return false
		}
		if e.Ticket.Status == store.TicketSnoozed && view.Has(feature.HelpDeskTickets) { // if this is lost, reconciliation snoozes it
			_, _ = p.propose(ctx, fsm.FollowTicket{Ticket: ingest.TicketFromListing(view, p.Normalize, p.connector, e), FromAPI: true}, importActor)
		}
	}
	p.note.Counts.Increment(outcome)
	return true
}

func (p *pageImport) countRejection(reason string) {
	p.note.Counts.Increment(store.ImportRejects)
	p.note.Detail = store.SanitizeText(reason, store.MaxAttributeRunes)
}

func (p *pageImport) progressCommand() fsm.NoteImport {
	for agent, n := range p.countByAssignee {
		p.note.Shares = append(p.note.Shares, store.DeskAgentConversationCount{Agent: agent, Conversations: n})
	}
	slices.SortFunc(p.note.Shares, func(a, b store.DeskAgentConversationCount) int { return strings.Compare(a.Agent, b.Agent) })
	return p.note
}
