package desksync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	fetchInterval = 5 * time.Minute
	fetchPause    = 30 * time.Second // after the cluster fails to accept a message

	// fetchOverlap is fetched again each time, to allow for clock skew and late messages.
	// Duplicates are ignored.
	fetchOverlap = 2 * time.Minute

	// missedStream is the polling cursor of a channel's missed messages. Its position is a time in
	// Unix milliseconds.
	missedStream = "missed"

	// idleAdvance is how far the cursor may lag while no message arrives. Polling from an older
	// position then costs the same single request, and saves a log entry.
	idleAdvance = time.Hour
)

// MissedMessagesFetchedUntilMs returns the time up to which a connector's missed messages have been fetched, or 0.
func MissedMessagesFetchedUntilMs(view *store.State, connector store.ConnectorHandle) int64 {
	desk, _ := view.HelpDesks.Get(connector)
	ms, _ := strconv.ParseInt(view.PollCursors.ByStream(connector, missedStream).Position, 10, 64) // 0 without a cursor
	return max(ms, desk.CaughtUpMs)
}

// fetchMissedMessages fetches messages whose webhook was lost. It resumes from the position stored in
// the state: a polling cursor or, for a help desk and below feature.PollCursors,
// store.HelpDesk.CaughtUpMs.
func (s *Syncer) fetchMissedMessages(ctx context.Context, a *account) {
	began, view := leaderloop.PollTime(s.Cluster), s.Cluster.Latest()
	cursor := leaderloop.OpenCursor(s.Cluster, a.connector, missedStream)
	connector, _ := view.Connectors.Get(a.connector.Handle)
	fetchedUntilMs, found := MissedMessagesFetchedUntilMs(view, connector.Handle), false
	receive := func(body []byte) error {
		found = true
		return s.Receive(ctx, a.connector, body)
	}
	waiting, err := a.retrySkippedTickets(ctx, view, receive)
	if sinceMs := cmp.Or(fetchedUntilMs, connector.Stats.EventMs); err == nil && sinceMs != 0 { // at 0, the webhook never worked, so nothing was missed
		since := time.UnixMilli(sinceMs).Add(-fetchOverlap)
		err = a.missedMessages.FetchMissed(ctx, since, receive)
		if skipped, hasSkipped := errors.AsType[helpdesk.SkippedTicketsError](err); hasSkipped {
			err = a.storeSkippedTickets(ctx, skipped, waiting, since)
		}
	}
	f, failed := errors.AsType[*provider.Failure](err)
	if failed && (a.desk == nil || f.AffectsConnector()) {
		s.recordDeskFailure(ctx, a, string(f.Reason), f.Error(), f.RetryAfter)
		return
	}
	if a.recordRequestResult(ctx, missedItem, f); failed { // assignments continue, and the same period is fetched again
		a.scheduleFetch(retry.Backoff(a.items.Failures(missedItem), f))
		return
	}
	note := fsm.NoteHelpDesk{Connector: a.connector.ID}
	if a.desk != nil || !view.Has(feature.PollCursors) {
		note.CaughtUpMs = began.UnixMilli()
	} else if err == nil && (found || began.Sub(time.UnixMilli(fetchedUntilMs)) > idleAdvance) {
		err = cursor.Advance(ctx, strconv.FormatInt(began.UnixMilli(), 10))
	}
	if err != nil {
		s.Logger.Debug("fetching missed messages failed; will retry", "connector", a.connector.ID, "error", err)
		a.scheduleFetch(fetchPause)
		return
	}
	if desk, _ := view.HelpDesks.Get(connector.Handle); note.CaughtUpMs != 0 || desk.Reason != "" { // a note also clears the failure
		if _, done := s.propose(ctx, note, principal); !done {
			a.scheduleFetch(fetchPause)
			return
		}
	}
	if a.desk == nil { // a help desk's backoff also covers its other requests
		a.resetBackoff()
	}
	a.scheduleFetch(fetchInterval)
}

// storeSkippedTickets stores the tickets whose missed messages keep failing, except those that are
// waiting already. Each item's id holds the ticket and the time to resume from, in Unix seconds.
//
// Invariant: it returns nil, which lets the position move on, only if every ticket is stored.
func (a *account) storeSkippedTickets(ctx context.Context, skipped helpdesk.SkippedTicketsError, waiting map[string]bool, since time.Time) (err error) {
	for remote, f := range skipped {
		f.Scope, f.Recovery = provider.ScopeItem, provider.NeedsOperator // so that it is stored at once; the attempts were counted for missedItem
		item := retry.Item{ID: store.ItemID(fmt.Sprint(missedItem, "/", remote, "/", since.Unix()))}
		if !waiting[remote] && (a.items.Failures(missedItem)+1 < retry.ShowAfterAttempts || !a.items.RecordFailure(ctx, item, f, time.Now())) {
			err = &provider.Failure{Reason: f.Reason, Status: f.Status, Detail: "ticket " + remote + ": " + f.Detail}
		}
	}
	return err
}

// retrySkippedTickets retries the tickets that storeSkippedTickets has stored, and returns those that still fail.
func (a *account) retrySkippedTickets(ctx context.Context, view *store.State, receive func([]byte) error) (waiting map[string]bool, err error) {
	archive, byTicket := a.missedMessages.(helpdesk.TicketMessageFetcher)
	waiting = map[string]bool{}
	for row := range view.FailedItems.OfConnector(a.connector.Handle) {
		suffix, skipped := strings.CutPrefix(string(row.ID), string(missedItem)+"/")
		if !skipped || !byTicket {
			continue
		}
		remote, seconds, _ := strings.Cut(suffix, "/")
		since, _ := strconv.ParseInt(seconds, 10, 64) // storeSkippedTickets wrote it
		var err error
		if !row.Dismissed {
			err = archive.FetchMissedIn(ctx, remote, time.Unix(since, 0), receive)
		}
		if isTicketGone(err) && a.desk != nil {
			if deskTicket, _ := a.fetchTicket(ctx, remote); deskTicket.Status == store.TicketDeleted {
				err = nil
			}
		}
		f, failed := errors.AsType[*provider.Failure](err)
		if err != nil && (!failed || !f.MayConcernItem()) {
			return nil, err
		}
		waiting[remote] = waiting[remote] || failed
		a.recordRequestResult(ctx, row.ID, f)
	}
	return waiting, nil
}

func (a *account) scheduleFetch(delay time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nextFetch = time.Now().Add(delay)
}

func (a *account) isFetchDue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.missedMessages != nil && time.Now().After(a.nextFetch)
}
