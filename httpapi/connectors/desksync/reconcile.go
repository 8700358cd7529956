package desksync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	reconcileRest = 5 * time.Minute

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
	began  int64 // the first reconciliation; older tickets are left to the import
	newest int64 // the newest change that has been reconciled, by the help desk's clock
}

func (c ticketCursor) String() string { return fmt.Sprintf("%d %d", c.began, c.newest) }

// reconcile repairs the effects of lost webhooks. It compares the recently changed tickets with
// the state, and then a rotating sample of the unresolved ones, because no help desk lists a
// deleted ticket as changed.
//
// Invariant: if both sides agree and no ticket has changed, it writes no log entry.
func reconcile(ctx context.Context, k *Keeper, a *account) {
	defer a.reconcileAfter(reconcileRest)
	stored := leaderloop.OpenCursor(k.Cluster, a.connector, reconcileStream)
	var cursor ticketCursor
	if _, err := fmt.Sscan(stored.Position, &cursor.began, &cursor.newest); err != nil {
		now := time.Now().Unix()
		_ = stored.Advance(ctx, ticketCursor{now, now}.String()) // otherwise the next reconciliation is the first
		return
	}
	changed, err := a.desk.Changed(ctx, time.Unix(cursor.newest, 0).Add(-reconcileOverlap))
	if readFailed(ctx, k, a, err) {
		return
	}
	f, _ := errors.AsType[*provider.Failure](err)
	noteRequest(ctx, a, changesItem, f)
	slices.SortStableFunc(changed, func(a, b helpdesk.Conversation) int { return a.At.Compare(b.At) }) // missed tickets take turns in order
	declined, complete := map[string]time.Time{}, true
	for _, there := range changed {
		complete = compare(ctx, k, a, there, cursor.began, declined) && complete
		if ctx.Err() != nil || a.resting() || !k.Cluster.Leads() {
			return
		}
		cursor.newest = max(cursor.newest, min(there.Updated.Unix(), time.Now().Unix()))
	}
	a.declined = declined
	if !complete || stored.Advance(ctx, cursor.String()) == nil {
		audit(ctx, k, a)
		reopenListed(ctx, k, a)
	}
}

// reopenListed syncs the tickets that Rondo takes for closed although the help desk lists them as
// unresolved. No change announces those. It continues where the last reconciliation stopped.
func reopenListed(ctx context.Context, k *Keeper, a *account) {
	for range maxOpenPages {
		list, next, err := a.desk.Open(ctx, a.openPage)
		if a.openPage = next; readFailed(ctx, k, a, err) {
			return
		}
		view := k.Cluster.Latest()
		for _, there := range list {
			if link, _, own := fsm.TicketAt(view, a.connector.Handle, there.ID); own && link.Status == fsm.TicketClosed {
				compare(ctx, k, a, there, 0, map[string]time.Time{})
			}
		}
		if next == "" {
			return
		}
	}
}

// readFailed reports whether err makes further requests to the help desk pointless.
func readFailed(ctx context.Context, k *Keeper, a *account, err error) bool {
	f, failed := errors.AsType[*provider.Failure](err)
	switch {
	case !failed || ctx.Err() != nil:
	case f.OfConnector():
		k.deskFailed(ctx, a, string(f.Reason), f.Error(), f.After)
		return true
	case a.warns():
		k.Logger.Warn("help desk request failed", "connector", a.connector.ID, "reason", f.Reason, "detail", "reconciliation: "+f.Error())
	}
	return ctx.Err() != nil
}

// audit reads the next MaxAudited tickets whose conversations are not closed.
func audit(ctx context.Context, k *Keeper, a *account) {
	view, read := k.Cluster.Latest(), 0
	for link := range view.Links.By(a.connector.Handle) {
		if link.Remote <= a.audited {
			continue
		}
		_, row, own := fsm.TicketAt(view, link.Connector, link.Remote)
		if row.Status == store.StatusClosed || !own && (link.Status == fsm.TicketClosed || a.connector.Links) {
			continue
		}
		if read++; read > MaxAudited {
			return
		}
		there, err := a.ticket(ctx, link.Remote)
		if readFailed(ctx, k, a, err) || err == nil && !compare(ctx, k, a, there, 0, map[string]time.Time{}) {
			return
		}
		a.audited = link.Remote
	}
	a.audited = ""
}

// compare repairs one ticket if the state disagrees with it. declined collects the tickets that
// were given no conversation, such as a blocked customer's, so that each version of them is
// proposed once. done is false if the ticket must be listed again.
func compare(ctx context.Context, k *Keeper, a *account, there helpdesk.Conversation, began int64, declined map[string]time.Time) (done bool) {
	view := k.Cluster.Latest()
	ticket := ingest.Report(view, k.Read, a.connector, a.event(there))
	link, row, own := fsm.TicketAt(view, a.connector.Handle, ticket.Remote)
	if own {
		if !drifted(view, link, row, ticket, there.Assignee) {
			return true
		}
		ticket.Status, ticket.Attributes, ticket.Customer = "", nil, nil // a list may lag, so this only asks for a sync
		refused, done := k.propose(ctx, fsm.FollowTicket{Ticket: ticket}, a.actor())
		return done || refused != nil
	}
	if a.connector.Links || !lacksConversation(view, ticket, a.connector, there.At.Unix() >= began) {
		return true
	}
	if before, known := a.declined[there.ID]; known && before.Equal(there.Updated) {
		declined[there.ID] = before
		return true
	}
	current, err := a.ticket(ctx, there.ID)
	if f, failed := errors.AsType[*provider.Failure](err); failed {
		return !readFailed(ctx, k, a, err) && a.items.Fail(ctx, retry.Item{ID: ticketItem(there.ID)}, retried(f), time.Now())
	}
	declined[there.ID] = there.Updated
	ticket = ingest.Report(view, k.Read, a.connector, a.event(current))
	refused, done := k.propose(ctx, fsm.FollowTicket{Ticket: ticket, Read: true}, a.actor())
	return done || refused != nil
}

// drifted reports whether a ticket has changed since its conversation followed it, or whether
// its unknown assignee has become an agent since.
func drifted(view *store.State, link store.Link, row store.Conversation, ticket fsm.Ticket, assignee string) bool {
	m, _ := store.MirrorAt(view, link.Connector, link.Remote)
	_, moved := fsm.MergeAttributes(row.Attributes, ticket.Attributes)
	switch {
	case ticket.Status == "":
		return false // a status that this version does not know
	case ticket.Status != link.Status:
		return true
	case ticket.Status == fsm.TicketClosed || m.DueMs != 0:
		return false
	default:
		return moved || m.There != assignee || ticket.Agent != "" && m.Agent == 0 && row.Status != store.StatusClosed
	}
}

// lacksConversation reports whether a ticket without a conversation of its own needs a command:
// its creation was missed, it shares a conversation from an earlier release, or it was closed
// after its contact was erased.
func lacksConversation(view *store.State, ticket fsm.Ticket, c store.Connector, recent bool) bool {
	closed := ticket.Status == fsm.TicketClosed
	if link, shared := view.Links.At(c.Handle, ticket.Remote); shared {
		return !closed || link.Status != fsm.TicketClosed
	}
	if first, had := fsm.EverConversationByID(view, ticket.FirstID); had {
		return closed && first.Status != store.StatusClosed
	}
	return recent && !closed && len(ticket.Customer) > 0
}

func (a *account) reconcileAfter(rest time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.reconciling = time.Now().Add(rest)
}

func (a *account) unreconciled() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Now().After(a.reconciling)
}
