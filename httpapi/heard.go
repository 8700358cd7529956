package httpapi

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// heardNoted is the interval at which a node records connector activity in the cluster. The
// first activity after a quiet period and a connector's first event are recorded at once, which
// gives quick feedback during setup.
const heardNoted = time.Minute

// heard buffers connector activity that this node has not recorded yet.
type heard struct {
	mu      sync.Mutex
	notes   map[store.ConnectorID]fsm.ConnectorNote
	toldAt  time.Time
	pending bool                       // a flush is scheduled
	working map[store.ConnectorID]bool // connectors that have had an event on this node
}

// note buffers n and schedules a flush.
func (h *heard) note(a *api, n fsm.ConnectorNote) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.notes == nil {
		h.notes = map[store.ConnectorID]fsm.ConnectorNote{}
	}
	known := h.notes[n.ID]
	known.ID, known.Event, known.Refused = n.ID, known.Event || n.Event, known.Refused+n.Refused
	if n.Refused > 0 {
		known.Reason, known.Detail = n.Reason, n.Detail
	}
	h.notes[n.ID] = known
	if n.Event && !h.working[n.ID] {
		if h.working == nil {
			h.working = map[store.ConnectorID]bool{}
		}
		h.working[n.ID], h.toldAt = true, time.Now()
		delete(h.notes, n.ID)
		go tellNotes(a, []fsm.ConnectorNote{known})
		return
	}
	if h.pending {
		return
	}
	h.pending = true
	go h.tellAfter(a, max(0, heardNoted-time.Since(h.toldAt)))
}

func (h *heard) tellAfter(a *api, wait time.Duration) {
	select {
	case <-time.After(wait):
	case <-a.stopping.Done():
	}
	h.mu.Lock()
	notes := h.notes
	h.notes, h.pending, h.toldAt = nil, false, time.Now()
	h.mu.Unlock()
	list := slices.SortedFunc(maps.Values(notes), func(a, b fsm.ConnectorNote) int { return strings.Compare(string(a.ID), string(b.ID)) })
	if len(list) > 0 {
		tellNotes(a, list)
	}
}

func tellNotes(a *api, list []fsm.ConnectorNote) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(a.stopping), a.timeout)
	defer cancel()
	if _, _, err := a.cluster.Propose(ctx, ofNode(fsm.NoteConnectors{Notes: list}, nodePrincipal)); err != nil {
		a.log.Debug("failed to record connector activity", "error", err)
	}
}
