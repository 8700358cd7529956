package deliver

import (
	"iter"
	"slices"
	"sync"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// windowMost limits the number of cached records.
const windowMost = 4096

// A window caches the newest records, so each is read and rendered once for all webhooks. A
// webhook that lags further reads from the state.
type window struct {
	after  store.RecordID // Invariant: events holds every record after this id, up to the newest read.
	events []*event
}

// An event is a record with its rendered body.
type event struct {
	store.Record
	once sync.Once
	body []byte
}

// text returns the rendered body. view must include the record.
func (e *event) text(view *store.State, render func(*store.State, store.Record) []byte) []byte {
	if store.IsErased(&view.Contacts, e.Contact) { // the event may have been read, and rendered, before the erasure
		return render(view, fsm.Redact(view, e.Record))
	}
	e.once.Do(func() { e.body = render(view, e.Record) })
	return e.body
}

// behind yields the records of view after id, in order. The window follows the webhook that is
// furthest ahead, and restarts if id is past its end.
func (w *window) behind(view *store.State, id store.RecordID) iter.Seq[*event] {
	if w.last().Compare(id) < 0 {
		w.after, w.events = id, nil
	}
	if id.Compare(w.after) < 0 {
		return func(yield func(*event) bool) {
			for rec := range view.Records.From(id.Next()) {
				if !yield(&event{Record: rec}) {
					return
				}
			}
		}
	}
	return func(yield func(*event) bool) {
		for _, e := range w.events[w.place(id.Next()):] {
			if e.ID.Compare(view.Records.Newest()) > 0 || !yield(e) {
				return // view is older than the window
			}
		}
		for rec := range view.Records.From(w.last().Next()) {
			if !yield(w.add(rec)) {
				return
			}
		}
	}
}

// last returns the id of the newest record read.
func (w *window) last() store.RecordID {
	if len(w.events) == 0 {
		return w.after
	}
	return w.events[len(w.events)-1].ID
}

// place returns the index of the first event at or after id.
func (w *window) place(id store.RecordID) int {
	i, _ := slices.BinarySearchFunc(w.events, id, func(e *event, id store.RecordID) int { return e.ID.Compare(id) })
	return i
}

func (w *window) add(rec store.Record) *event {
	if len(w.events) == windowMost {
		w.after = w.events[windowMost/2-1].ID
		w.events = slices.Clone(w.events[windowMost/2:])
	}
	e := &event{Record: rec}
	w.events = append(w.events, e)
	return e
}

// byID returns an event if view still retains it.
func (w *window) byID(view *store.State, id store.RecordID) (*event, bool) {
	if i := w.place(id); i < len(w.events) && w.events[i].ID == id && id.Compare(view.Forgotten.Last) > 0 {
		return w.events[i], true
	}
	rec, ok := view.Records.ByID(id)
	return &event{Record: rec}, ok
}
