package desksync

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	fetchRest  = 5 * time.Minute
	fetchPause = 30 * time.Second // after the cluster fails to accept a message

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

// CaughtUpMs returns the time up to which a connector's missed messages have been fetched, or 0.
func CaughtUpMs(view *store.State, connector store.ConnectorHandle) int64 {
	desk, _ := view.HelpDesks.Get(connector)
	ms, _ := strconv.ParseInt(view.PollCursors.At(connector, missedStream).Position, 10, 64) // 0 without a cursor
	return max(ms, desk.CaughtMs)
}

// fetchMissed fetches messages whose webhook was lost. It resumes from the position stored in
// the state: a polling cursor or, for a help desk and below leaderloop.CursorLevel,
// fsm.HelpDesk.CaughtMs.
func (k *Keeper) fetchMissed(ctx context.Context, a *account) {
	began, view := time.Now(), k.Cluster.Latest()
	cursor := leaderloop.OpenCursor(k.Cluster, a.connector, missedStream)
	connector, _ := view.Connectors.Get(a.connector.Handle)
	caughtMs, found := CaughtUpMs(view, connector.Handle), false
	var err error
	if sinceMs := cmp.Or(caughtMs, connector.News.EventMs); sinceMs != 0 { // otherwise the webhook never worked, so nothing was missed
		err = a.archive.Missed(ctx, time.UnixMilli(sinceMs).Add(-fetchOverlap), func(body []byte) error {
			found = true
			return k.Receive(ctx, a.connector, body)
		})
	}
	if f, failed := errors.AsType[*helpdesk.Failure](err); failed {
		k.deskFailed(ctx, a, string(f.Reason), f.Error(), f.After)
		return
	}
	note := fsm.NoteHelpDesk{Connector: a.connector.ID}
	if a.desk != nil || view.Semantics < leaderloop.CursorLevel {
		note.CaughtMs = began.UnixMilli()
	} else if err == nil && (found || began.Sub(time.UnixMilli(caughtMs)) > idleAdvance) {
		err = cursor.Advance(ctx, strconv.FormatInt(began.UnixMilli(), 10))
	}
	if err != nil {
		k.Logger.Debug("fetching missed messages failed; will retry", "connector", a.connector.ID, "error", err)
		a.fetchAfter(fetchPause)
		return
	}
	if desk, _ := view.HelpDesks.Get(connector.Handle); note.CaughtMs != 0 || desk.Reason != "" { // a note also clears the failure
		if _, done := k.propose(ctx, note, principal); !done {
			a.fetchAfter(fetchPause)
			return
		}
	}
	if a.desk == nil { // a help desk's backoff also covers its other requests
		a.worked()
	}
	a.fetchAfter(fetchRest)
}

func (a *account) fetchAfter(rest time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.fetching = time.Now().Add(rest)
}

func (a *account) unfetched() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.archive != nil && time.Now().After(a.fetching)
}
