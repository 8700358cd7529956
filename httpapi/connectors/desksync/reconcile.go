package desksync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	reconcileInterval = 5 * time.Minute

	// reconcileOverlap is listed again each time, because search indexes lag by minutes.
	reconcileOverlap = 10 * time.Minute

	// MaxAudited limits the unresolved tickets that one reconciliation reads individually.
	MaxAudited = 25

	// maxOpenPages limits the pages of unresolved tickets that one reconciliation lists.
	maxOpenPages = 4

	reconcileStream = "tickets"
)

// A ticketCursor is the position of reconciliation, in Unix seconds.
type ticketCursor struct {
	firstReconciled int64 // the first reconciliation; older tickets are left to the import
	newest          int64 // the newest change that has been reconciled, by the help desk's clock
}

func (c ticketCursor) String() string { return fmt.Sprintf("%d %d", c.firstReconciled, c.newest) }

// reconcile repairs the effects of lost webhooks. It compares the recently changed tickets with
// the state, and then a rotating sample of the unresolved ones, because no help desk lists a
// deleted ticket as changed.
//
// Invariant: if both sides agree and no ticket has changed, it writes no log entry.
func (s *Syncer) reconcile(ctx context.Context, a *account) {
	defer a.scheduleReconcile(reconcileInterval)
	stored := leaderloop.OpenCursor(s.Cluster, a.connector, reconcileStream)
	var cursor ticketCursor
	if _, err := fmt.Sscan(stored.Position, &cursor.firstReconciled, &cursor.newest); err != nil {
		now := leaderloop.PollTime(s.Cluster).Unix()
		_ = stored.Advance(ctx, ticketCursor{now, now}.String()) // otherwise the next reconciliation is the first
		return
	}
	changed, err := a.desk.ListChanged(ctx, time.Unix(cursor.newest, 0).Add(-reconcileOverlap))
	if s.shouldStopAfter(ctx, a, err) {
		return
	}
	f, _ := errors.AsType[*provider.Failure](err)
	a.recordRequestResult(ctx, changesItem, f)
	slices.SortStableFunc(changed, func(a, b helpdesk.Conversation) int { return a.At.Compare(b.At) }) // missed tickets take turns in order
	complete := true
	for _, deskTicket := range changed {
		complete = s.followListedTicket(ctx, a, deskTicket, changedList, deskTicket.At.Unix() >= cursor.firstReconciled) && complete
		if ctx.Err() != nil || a.isBackingOff() || !s.Cluster.Leads() {
			return
		}
		cursor.newest = max(cursor.newest, min(deskTicket.Updated.Unix(), leaderloop.PollTime(s.Cluster).Unix()))
	}
	listed := collectIDs(changed)
	maps.DeleteFunc(a.declined, func(id string, _ time.Time) bool { return !listed[id] })
	if !complete || stored.Advance(ctx, cursor.String()) == nil {
		s.auditOpenTickets(ctx, a)
		s.reopenUnresolvedTickets(ctx, a)
	}
}

// reopenUnresolvedTickets syncs the tickets that Rondo takes for closed although the help desk lists them as
// unresolved. No change announces those. It continues where the last reconciliation stopped.
func (s *Syncer) reopenUnresolvedTickets(ctx context.Context, a *account) {
	for range maxOpenPages {
		list, next, err := a.desk.ListOpen(ctx, a.openPage)
		if a.openPage = next; s.shouldStopAfter(ctx, a, err) {
			return
		}
		view := s.Cluster.Latest()
		for _, deskTicket := range list {
			if link, _, own := fsm.FindTicket(view, a.connector.Handle, deskTicket.ID); own && link.Status == store.TicketClosed {
				s.followListedTicket(ctx, a, deskTicket, openList, true)
			}
		}
		if next == "" {
			return
		}
	}
}

// shouldStopAfter reports whether err makes further requests to the help desk pointless.
func (s *Syncer) shouldStopAfter(ctx context.Context, a *account, err error) bool {
	f, failed := errors.AsType[*provider.Failure](err)
	switch {
	case !failed || ctx.Err() != nil:
	case f.AffectsConnector():
		s.recordDeskFailure(ctx, a, string(f.Reason), f.Error(), f.RetryAfter)
		return true
	case a.shouldWarn():
		s.Logger.Warn("help desk request failed", "connector", a.connector.ID, "reason", f.Reason, "detail", "reconciliation: "+f.Error())
	}
	return ctx.Err() != nil
}

// auditOpenTickets reads the next MaxAudited tickets whose conversations are not closed.
func (s *Syncer) auditOpenTickets(ctx context.Context, a *account) {
	view, read := s.Cluster.Latest(), 0
	for link := range view.Links.OfConnector(a.connector.Handle) {
		if link.Remote <= a.lastAudited {
			continue
		}
		_, row, own := fsm.FindTicket(view, link.Connector, link.Remote)
		if row.Status == store.StatusClosed || !own && (link.Status == store.TicketClosed || a.connector.Links) {
			continue
		}
		if read++; read > MaxAudited {
			return
		}
		deskTicket, err := a.fetchTicket(ctx, link.Remote)
		if s.shouldStopAfter(ctx, a, err) || err == nil && !s.followListedTicket(ctx, a, deskTicket, openList, true) {
			return
		}
		a.lastAudited = link.Remote
	}
	a.lastAudited = ""
}

// lacksConversation reports whether a ticket without a conversation of its own needs a command:
// its creation was missed, it shares a conversation from an earlier release, or it was closed
// after its contact was erased.
func lacksConversation(view *store.State, ticket fsm.Ticket, c store.Connector, recent bool) bool {
	closed := ticket.Status == store.TicketClosed
	if link, shared := view.Links.ByRemoteID(c.Handle, ticket.Remote); shared {
		return !closed || link.Status != store.TicketClosed
	}
	first, existed := fsm.ConversationOrTombstoneByID(view, ticket.FirstID)
	if c.PollsTickets() { // no customer's message will reopen a ticket whose conversation has expired
		first, existed = view.Conversations.ByID(ticket.FirstID)
	}
	if existed {
		return closed && first.Status != store.StatusClosed
	}
	return recent && !closed && len(ticket.Customer) > 0
}

func (a *account) scheduleReconcile(delay time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nextReconcile = time.Now().Add(delay)
}

func (a *account) isReconcileDue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Now().After(a.nextReconcile)
}
