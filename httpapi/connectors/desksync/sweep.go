package desksync

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// sweepRestFactor keeps sweeps to about a tenth of a large system's time.
const sweepRestFactor = 10

const backlogStream = "ticket_backlog"

// sweep compares all open tickets of a ticket system with the state. See poll.go.
func (s *Syncer) sweep(ctx context.Context, a *account) {
	a.mu.Lock()
	a.poller.sweepRequestedAt = time.Time{}
	a.mu.Unlock()
	before := s.Cluster.Latest()
	startedAt := time.Now()
	open, err := s.listOpenTickets(ctx, a.poller.system.ReadOpenPage)
	rest := min(sweepRestFactor*time.Since(startedAt), time.Hour)
	defer a.restAfterSweep(rest)
	if err == nil {
		err = a.poller.system.CheckChangeFilter(ctx, open)
		position, _ := parsePollPosition(LastPoll(before, a.connector.Handle).Position)
		a.forgetUnlisted(collectIDs(open))
		if a.followsHolders(before) {
			err = cmp.Or(s.followUnlistedTickets(ctx, a, before, open), err)
		} else {
			s.legacyReadUnlistedTickets(ctx, a, before, open)
		}
		s.applyListedTickets(ctx, a, open, position, openList)
		s.recordBacklog(ctx, a, open, position)
	}
	if !s.shouldStopAfter(ctx, a, err) {
		f, _ := errors.AsType[*provider.Failure](err)
		a.recordRequestResult(ctx, changesItem, f)
	}
}

// recordBacklog stores how many of the open tickets only an import will route.
func (s *Syncer) recordBacklog(ctx context.Context, a *account, open []helpdesk.Conversation, position pollPosition) {
	view, count := s.Cluster.Latest(), 0
	for _, ticket := range open {
		isLeft := ticket.Details().MayBeBacklog && !position.isNew(ticket) && !s.isLinked(a, ticket)
		if isLeft && !ingest.IsExcludedByMapping(view, a.connector, a.eventFor(ticket)) {
			count++
		}
	}
	if count != CountBacklog(view, a.connector.Handle) {
		_ = leaderloop.OpenCursor(s.Cluster, a.connector, backlogStream).Advance(ctx, strconv.Itoa(count)) // the next sweep counts again
	}
}

// CountBacklog returns how many unassigned tickets the latest sweep has left to the import.
func CountBacklog(view *store.State, connector store.ConnectorHandle) int {
	count, _ := strconv.Atoi(view.PollCursors.ByStream(connector, backlogStream).Position) // 0 without a cursor
	return count
}

func (a *account) restAfterSweep(rest time.Duration) {
	a.scheduleReconcile(max(reconcileInterval, rest))
	a.mu.Lock()
	defer a.mu.Unlock()
	a.poller.sweepRestUntil = time.Now().Add(max(minSweepGap, rest))
}

// requestSweep asks for a sweep ahead of the regular one.
func (a *account) requestSweep(delay time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.poller.sweepRequestedAt = time.Now().Add(delay)
}

func (a *account) isSweepDue(view *store.State) bool {
	vanished, _ := view.FailedItems.ByID(a.connector.Handle, missingItem)
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	isRequested := vanished.Dismissed || !a.poller.sweepRequestedAt.IsZero() && !now.Before(a.poller.sweepRequestedAt)
	return now.After(a.nextReconcile) || isRequested && now.After(a.poller.sweepRestUntil)
}

type pageReader func(ctx context.Context, page string) (list []helpdesk.Conversation, next string, err error)

func (s *Syncer) listOpenTickets(ctx context.Context, readPage pageReader) (all []helpdesk.Conversation, err error) {
	for page := ""; s.Cluster.Leads(); {
		list, next, err := readPage(ctx, page)
		all = append(all, list...)
		if next == "" {
			return all, err
		}
		page = next
	}
	return nil, context.Canceled
}

func collectIDs(tickets []helpdesk.Conversation) map[string]bool {
	ids := make(map[string]bool, len(tickets))
	for _, ticket := range tickets {
		ids[ticket.ID] = true
	}
	return ids
}

// listUnlisted returns the tickets that are unresolved in view, but are not among the open ones.
func listUnlisted(view *store.State, a *account, open []helpdesk.Conversation) (remotes []string) {
	listed := collectIDs(open)
	for link := range view.Links.OfConnector(a.connector.Handle) {
		if listed[link.Remote] || link.Status == store.TicketClosed {
			continue
		}
		if row, _ := view.Conversations.Get(link.Conversation); row.Status != store.StatusClosed {
			remotes = append(remotes, link.Remote)
		}
	}
	return remotes
}
