package desksync

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// importer is the actor of imported conversations.
const importer = "system:import"

// importPage imports one page of a help desk's open conversations, or only counts them in a dry
// run. An unfinished page is read again by the current leader, and conversations already
// imported are left unchanged.
func (k *Keeper) importPage(ctx context.Context, a *account) {
	if a.unlisted() {
		if k.listAgents(ctx, a); a.unlisted() { // agents must be matched first
			return
		}
	}
	view := k.Cluster.Latest()
	team, _ := view.HelpDesks.Get(a.connector.Handle)
	if !team.Importing() {
		return
	}
	list, next, err := a.desk.Open(ctx, team.Import.Page)
	if err != nil {
		pageFailed(ctx, k, a, team.Import, err)
		return
	}
	a.worked()
	page := importedPage{Keeper: k, connector: a.connector, desk: team, shares: map[string]uint32{},
		note: fsm.NoteImport{Connector: a.connector.ID, Run: team.Import.Run, Page: team.Import.Page, Next: next}}
	for _, there := range list {
		if !page.take(ctx, there, a.event(there)) {
			return
		}
	}
	_, _ = k.propose(ctx, page.told(), importer) // an unrecorded page is read again
}

// pageFailed schedules a retry of the page, unless the help desk no longer recognises it.
func pageFailed(ctx context.Context, k *Keeper, a *account, under *store.DeskImport, err error) {
	var f *provider.Failure
	switch {
	case ctx.Err() != nil || !errors.As(err, &f):
	case under.Page != "" && f.Lasting() && (f.Reason == provider.NotFound || f.Reason == provider.Refused):
		detail := fsm.Fitting("the help desk no longer recognises the next page; restart the import: "+f.Error(), store.MaxAttributeRunes)
		_, _ = k.propose(ctx, fsm.StopImport{Connector: a.connector.ID, Detail: detail}, importer)
	default:
		k.deskFailed(ctx, a, string(f.Reason), f.Error(), f.After)
	}
}

// An importedPage tracks the import of one page.
type importedPage struct {
	*Keeper
	connector store.Connector
	desk      store.HelpDesk
	note      fsm.NoteImport
	shares    map[string]uint32 // conversations per help desk assignee
}

// take imports one conversation. done is false if the outcome is unknown.
func (p *importedPage) take(ctx context.Context, there helpdesk.Conversation, e connectors.Event) (done bool) {
	view := p.Cluster.Latest()
	if ingest.Excluded(view, p.connector, e) {
		return true
	}
	p.shares[there.Assignee]++
	command, known := ingest.Import(view, p.Read, p.connector, e)
	if !known {
		p.refuse("the help desk does not identify the customer of conversation " + there.ID)
		return true
	}
	colleague, _ := p.desk.Named(there.Assignee)
	agent, _ := view.Agents.WithEmail(colleague.Email)
	command.Agent, command.ShareOut = agent.ID, p.desk.Import.ShareOut && e.Ticket.Status != fsm.TicketPending && e.Ticket.Status != fsm.TicketSnoozed
	fate, _ := command.Fate(view)
	if slices.Contains(p.desk.Import.NewAgents, there.Assignee) {
		fate = command.FateWithNewAgent(view)
	}
	if !p.desk.Import.Preview && fate != store.ImportLeaves && fate != store.ImportRefuses {
		refused, done := p.propose(ctx, command, importer)
		switch {
		case refused != nil:
			p.refuse(refused.Detail)
			return true
		case !done:
			return false
		}
		if e.Ticket.Status == fsm.TicketSnoozed && view.Semantics >= fsm.TicketLevel { // if this is lost, reconciliation snoozes it
			_, _ = p.propose(ctx, fsm.FollowTicket{Ticket: ingest.Report(view, p.Read, p.connector, e), Read: true}, importer)
		}
	}
	p.note.Counts.Count(fate)
	return true
}

func (p *importedPage) refuse(why string) {
	p.note.Counts.Count(store.ImportRefuses)
	p.note.Detail = fsm.Fitting(why, store.MaxAttributeRunes)
}

func (p *importedPage) told() fsm.NoteImport {
	for agent, n := range p.shares {
		p.note.Shares = append(p.note.Shares, store.DeskShare{Agent: agent, Conversations: n})
	}
	slices.SortFunc(p.note.Shares, func(a, b store.DeskShare) int { return strings.Compare(a.Agent, b.Agent) })
	return p.note
}
