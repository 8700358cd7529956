package integrations

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// ActivityFlushInterval is the interval at which a node records connector activity in the cluster.
// The first activity after a quiet period and a connector's first event are recorded at once, which
// gives quick feedback during setup.
const ActivityFlushInterval = time.Minute

// connectorActivity buffers connector activity that this node has not recorded yet.
type connectorActivity struct {
	mu        sync.Mutex
	notes     map[store.ConnectorID]fsm.ConnectorNote
	flushedAt time.Time
	pending   bool                       // a flush is scheduled
	active    map[store.ConnectorID]bool // connectors that have had an event on this node

	earlyFlushAt time.Time // see flushSoon

	flushing sync.Mutex // held during a flush, so that the next one returns only when all earlier notes are recorded

	setAside ingest.SetAsideBuffer // it has its own lock
}

// record buffers n and schedules a flush.
func (h *connectorActivity) record(a *rest.API, n fsm.ConnectorNote) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.notes == nil {
		h.notes = map[store.ConnectorID]fsm.ConnectorNote{}
	}
	known := h.notes[n.ID]
	known.ID, known.Event, known.Rejected = n.ID, known.Event || n.Event, known.Rejected+n.Rejected
	if n.Rejected > 0 {
		known.Reason, known.Detail = n.Reason, n.Detail
	}
	h.notes[n.ID] = known
	if n.Event && !h.active[n.ID] {
		if h.active == nil {
			h.active = map[store.ConnectorID]bool{}
		}
		h.active[n.ID], h.pending = true, true
		go h.flushAfter(a, 0)
		return
	}
	if h.pending {
		return
	}
	h.pending = true
	go h.flushAfter(a, max(0, ActivityFlushInterval-time.Since(h.flushedAt)))
}

// addCaptchaNote buffers a note about a form. Recording the form's delivery then schedules the flush.
func (h *connectorActivity) addCaptchaNote(id store.ConnectorID, n fsm.CaptchaNote) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.notes == nil {
		h.notes = map[store.ConnectorID]fsm.ConnectorNote{}
	}
	known := h.notes[id]
	known.ID = id
	known.Captcha.WithToken = known.Captcha.WithToken || n.WithToken
	known.Captcha.WithoutToken = known.Captcha.WithoutToken || n.WithoutToken
	if n.WasAsked {
		known.Captcha.WasAsked, known.Captcha.Failure = true, n.Failure
		known.Captcha.Results = known.Captcha.Results.FollowedBy(n.Results)
	}
	h.notes[id] = known
}

// flushSoon schedules an early flush when a connector breaks or recovers, because admins are notified after a minute.
func (h *connectorActivity) flushSoon(a *rest.API) {
	const wait = 10 * time.Second
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Now().After(h.earlyFlushAt) {
		h.earlyFlushAt = time.Now().Add(wait)
		go h.flushAfter(a, wait)
	}
}

func (h *connectorActivity) flushAfter(a *rest.API, wait time.Duration) {
	select {
	case <-time.After(wait):
	case <-a.Stopping.Done():
	}
	h.flushing.Lock()
	defer h.flushing.Unlock()
	h.mu.Lock()
	notes := h.notes
	h.notes, h.pending, h.flushedAt = nil, false, time.Now()
	h.mu.Unlock()
	list := slices.SortedFunc(maps.Values(notes), func(a, b fsm.ConnectorNote) int { return strings.Compare(string(a.ID), string(b.ID)) })
	if len(list) > 0 {
		h.proposeNotes(a, list)
	}
}

func (h *connectorActivity) proposeNotes(a *rest.API, list []fsm.ConnectorNote) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(a.Stopping), a.Timeout)
	defer cancel()
	if _, _, err := a.Cluster.Propose(ctx, rest.NewNodeOriginatedItem(fsm.NoteConnectors{Notes: list}, rest.NodePrincipal)); err != nil {
		a.Log.Debug("failed to record connector activity", "error", err)
	}
	if err := h.newIngester(a).FlushSetAside(ctx); err != nil {
		a.Log.Warn("failed to record the items that connectors have set aside; will retry with the next delivery", "error", err)
	}
}

// newIngester returns an ingester whose set-aside items are flushed with the activity.
func (h *connectorActivity) newIngester(a *rest.API) ingest.Ingester {
	ingester := newIngester(a)
	ingester.SetAside = &h.setAside
	return ingester
}

// learnNumbers records the account and number of a new Twilio connector's message, so that the leader can fetch those that it misses.
// If that fails, the next message to the number tries again.
func (h *Handlers) learnNumbers(a *rest.API, c store.Connector, events []connectors.Event) {
	for _, e := range events {
		isRealMessage := e.Kind == connectors.Message && e.Inbox != "" && e.Account != connectors.SampleTwilioAccount
		if c.Learned == nil || !isRealMessage {
			continue
		}
		mapping, _ := connectors.ParseInboxMap(c.Kind, c.Setting(connectors.InboxMapSetting)) // it was checked when it was stored
		_, isTaken := mapping.Inbox(e)
		number := e.ReplyAddress(c).From
		if isTaken && c.Learned.IsNew(e.Account, number) {
			h.activity.proposeNotes(a, []fsm.ConnectorNote{{ID: c.ID, Event: true, Account: e.Account, Number: number}})
		}
	}
}
