package desksync

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// A ticket system sends no events. Two tasks find its changes, and give each ticket to followListedTicket:
//
//   - A poll lists the tickets that changed since a position (poll_position.go). It makes assignment fast.
//   - A sweep compares all open tickets with the state (sweep.go). It does not depend on that position, so it finds
//     deletions and whatever a poll has missed.
//
// Invariant: while no ticket changes, a poll makes one request, and neither task writes a log entry.

const (
	// DefaultPollSeconds is the default of the setting poll_seconds.
	DefaultPollSeconds = 10

	// minPollGap limits the polls that webhooks cause.
	minPollGap = time.Second

	// maxPolledBackoff is short because no webhook announces that a ticket system is back.
	maxPolledBackoff = 20 * time.Second

	pollStream = "ticket_changes"
)

// A poller holds the state of a ticket system's polls and sweeps.
type poller struct {
	system        *helpdesk.TicketSystem
	interval      time.Duration
	ticketAddress string

	awaitsTicket atomic.Bool // another connector has a ticket that this one lists

	// account.mu guards these.
	polledAt  time.Time
	restUntil time.Time                   // see restAfterListing
	webhookMs int64                       // the connector's Stats.EventMs at the last poll
	sightings map[string]sighting         // by ticket
	projects  map[string]helpdesk.Project // by id and by name

	sweepRequestedAt time.Time // zero: none is requested
	sweepRestUntil   time.Time // no requested sweep starts earlier

	window changeWindow // only polls use it, and one runs at a time

	// applying keeps a sweep's tickets from taking turns in between a poll's. It also guards account.declined.
	applying sync.Mutex
}

func newPoller(c store.Connector, system *helpdesk.TicketSystem) *poller {
	seconds, _ := strconv.Atoi(c.Setting("poll_seconds")) // 0 if it is not set
	interval := time.Duration(cmp.Or(seconds, DefaultPollSeconds)) * time.Second
	return &poller{
		system:        system,
		interval:      interval,
		ticketAddress: system.TicketAddress(),
		sightings:     map[string]sighting{},
		projects:      map[string]helpdesk.Project{},
	}
}

// LastPoll returns the stored result of a ticket system's latest poll. Its Position is "" until a poll has succeeded.
func LastPoll(view *store.State, connector store.ConnectorHandle) store.PollCursor {
	return view.PollCursors.ByStream(connector, pollStream)
}

// startPollAndSweep starts a ticket system's periodic tasks if they are due.
func (s *Syncer) startPollAndSweep(ctx context.Context, a *account, view *store.State) {
	connector, _ := view.Connectors.Get(a.connector.Handle)
	a.mu.Lock()
	idle := time.Since(a.poller.polledAt)
	isRequested := connector.Stats.EventMs != a.poller.webhookMs
	isResting := time.Now().Before(a.poller.restUntil)
	a.mu.Unlock()
	if !isResting && (idle >= a.poller.interval || isRequested && idle >= minPollGap) {
		s.startTask(taskKey{connector: connector.Handle, polled: true}, func() { s.poll(ctx, a, connector.Stats.EventMs) })
	}
	if last := LastPoll(view, connector.Handle); last.Position != "" && last.Reason == "" && a.isSweepDue(view) {
		s.startTask(taskKey{connector: connector.Handle, reconciled: true}, func() { s.sweep(ctx, a) })
	}
}

func (s *Syncer) poll(ctx context.Context, a *account, webhookMs int64) {
	a.mu.Lock()
	a.poller.polledAt = time.Now()
	a.poller.webhookMs = webhookMs
	a.mu.Unlock()

	// If a result cannot be stored, the next poll starts from the earlier position.
	stored := leaderloop.OpenCursor(s.Cluster, a.connector, pollStream)
	position, err := s.followChanges(ctx, a, stored.Position)
	if f, failed := errors.AsType[*provider.Failure](err); failed {
		if ctx.Err() == nil && stored.Reason == "" {
			s.Logger.Warn("help desk request failed", "connector", a.connector.ID, "reason", f.Reason, "detail", f.Error())
		}
		_ = stored.RecordFailure(ctx, string(f.Reason), f.Error())
	} else if err == nil {
		_ = stored.Advance(ctx, position.String())
	}
}

// followChanges applies the tickets that have changed, and returns the position to store.
func (s *Syncer) followChanges(ctx context.Context, a *account, stored string) (pollPosition, error) {
	position, found := parsePollPosition(stored)
	if !found {
		return s.findFirstPosition(ctx, a)
	}
	window := &a.poller.window
	window.since = cmp.Or(window.since, position.since)
	startedAt := time.Now()
	changed, err := a.desk.ListChanged(ctx, time.Unix(window.since, 0))
	a.restAfterListing(time.Since(startedAt))
	if err != nil {
		return position, err
	}
	systemTime, hasClock := a.poller.system.LastResponseTime()
	if hasClock && systemTime.Unix()+1 < window.since {
		position.rewind(systemTime.Add(-a.poller.interval - time.Minute))
		*window = changeWindow{since: position.since}
		return position, nil
	}
	if !s.applyListedTickets(ctx, a, changed, position, changedList) {
		return position, nil
	}
	listedSince := window.since
	if window.advance(changed, startedAt, systemTime) {
		position.since = listedSince
		position.newest = max(position.newest, window.newest)
	}
	return position, nil
}

// restAfterListing delays the next poll. An overloaded system would otherwise spend all its time on polls, and none on assignments.
func (a *account) restAfterListing(took time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.poller.restUntil = time.Now().Add(min(2*took, time.Minute))
}

// applyListedTickets reconciles tickets in the order of their creation. complete is false if some must be listed again.
func (s *Syncer) applyListedTickets(
	ctx context.Context, a *account, list []helpdesk.Conversation, position pollPosition, from listKind,
) (complete bool) {
	a.rememberListed(list)
	slices.SortStableFunc(list, func(a, b helpdesk.Conversation) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(len(a.ID), len(b.ID)), cmp.Compare(a.ID, b.ID))
	})
	a.poller.applying.Lock()
	defer a.poller.applying.Unlock()
	complete = true
	for _, ticket := range list {
		if ctx.Err() != nil || a.isBackingOff() || !s.Cluster.Leads() {
			return false
		}
		hadLink := s.isLinked(a, ticket)
		if !hadLink {
			s.restoreLink(ctx, a, ticket)
		}
		complete = s.followListedTicket(ctx, a, ticket, from, position.isNew(ticket)) && complete
		if !hadLink && s.isLinked(a, ticket) {
			s.recordArrival(ctx, a)
		}
	}
	return complete
}

func (s *Syncer) isLinked(a *account, ticket helpdesk.Conversation) bool {
	_, linked := s.Cluster.Latest().Links.ByRemoteID(a.connector.Handle, ticket.ID)
	return linked
}

// restoreLink links a ticket to the conversation that it had before its connector was deleted and created again.
func (s *Syncer) restoreLink(ctx context.Context, a *account, deskTicket helpdesk.Conversation) {
	view := s.Cluster.Latest()
	ticket := ingest.TicketFromListing(view, s.Normalize, a.connector, a.eventFor(deskTicket))
	row, found := view.Conversations.ByID(ticket.FirstID)
	if found && view.ContactOf(row).ErasedMs == 0 {
		link := fsm.LinkConversation{Connector: a.connector.ID, Remote: ticket.Remote, URL: ticket.URL, Conversation: row.ID}
		_, _ = s.propose(ctx, link, a.actor()) // the next sweep tries again
	}
}

// recordArrival updates the time of the connector's latest event, at most once a minute.
func (s *Syncer) recordArrival(ctx context.Context, a *account) {
	connector, _ := s.Cluster.Latest().Connectors.Get(a.connector.Handle)
	if leaderloop.Now(s.Cluster).Sub(time.UnixMilli(connector.Stats.EventMs)) >= time.Minute {
		_, _ = s.propose(ctx, fsm.NoteConnectors{Notes: []fsm.ConnectorNote{{ID: connector.ID, Event: true}}}, principal)
	}
}
