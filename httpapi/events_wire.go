package httpapi

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	contentEvents = "text/event-stream"
	contentLines  = "application/x-ndjson"
)

// An eventWire writes a stream as server-sent events or NDJSON. Output is buffered until flush.
type eventWire struct {
	out     http.ResponseWriter
	control *http.ResponseController
	index   uint64 // Raft index of the stream's first view
	lines   bool
	unsent  *bytes.Buffer // nil: nothing is buffered

	timeout time.Duration // per flush
}

// newEventWire chooses the format from the Accept header.
func newEventWire(w http.ResponseWriter, r *http.Request, index uint64, timeout time.Duration) *eventWire {
	return &eventWire{out: w, control: http.NewResponseController(w), index: index, lines: wantsLines(r), timeout: timeout}
}

// wantsLines reports whether the client accepts NDJSON.
func wantsLines(r *http.Request) bool {
	return slices.ContainsFunc(r.Header.Values("Accept"), func(accept string) bool { return strings.Contains(accept, contentLines) })
}

// open sends the header.
func (w *eventWire) open() {
	// Clear the read deadline of ordinary requests. httptest recorders have none.
	_ = w.control.SetReadDeadline(time.Time{})
	h := w.out.Header()
	h.Set("Content-Type", contentEvents)
	if w.lines {
		h.Set("Content-Type", contentLines)
	}
	h.Set("Cache-Control", "no-store, no-transform")
	h.Set("X-Accel-Buffering", "no") // nginx would buffer the events
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Rondo-Index", strconv.FormatUint(w.index, 10))
	w.out.WriteHeader(http.StatusOK)
	if !w.lines {
		fmt.Fprintf(w.buffer(), "retry: %d\n", streamRetryMs)
	}
}

// A positionLine is a position marker or a comment in an NDJSON event stream.
type positionLine struct {
	Type string `json:"type"` // `stream.position`: you can resume from `id`. `stream.comment`: ignore the line.
	ID   string `json:"id,omitempty"`
	Text string `json:"text,omitempty"` // The text of a comment.
}

// id sends the stream's position without an event.
func (w *eventWire) id(position store.RecordID) {
	if w.lines {
		w.line(positionLine{Type: "stream.position", ID: showPosition(position)})
		return
	}
	fmt.Fprintf(w.buffer(), "id: %s\n\n", showPosition(position))
}

func (w *eventWire) comment(text string) {
	if w.lines {
		w.line(positionLine{Type: "stream.comment", Text: text})
		return
	}
	fmt.Fprintf(w.buffer(), ": %s\n\n", text)
}

func (w *eventWire) event(text sentEvent) {
	if w.lines {
		w.buffer().Write(text.line)
		return
	}
	w.buffer().Write(text.frame)
}

func (w *eventWire) reset(lost *reset) {
	if w.lines {
		w.line(struct {
			Type string `json:"type"`
			ID   string `json:"id"`
			resetView
		}{"stream.reset", showPosition(lost.position), lost.view})
		return
	}
	fmt.Fprintf(w.buffer(), "id: %s\nevent: reset\ndata: %s\n\n", showPosition(lost.position), jsonOf(lost.view))
}

func (w *eventWire) line(v any) {
	w.buffer().Write(jsonOf(v))
	w.buffer().WriteByte('\n')
}

// buffer borrows a pooled buffer until the next flush, so that idle streams hold none.
func (w *eventWire) buffer() *bytes.Buffer {
	if w.unsent == nil {
		w.unsent = buffers.Get().(*bytes.Buffer)
	}
	return w.unsent
}

func (w *eventWire) full() bool { return w.unsent != nil && w.unsent.Len() >= streamBuffer }

// flush sends the buffered output. An error means that the client disconnected or is too slow.
func (w *eventWire) flush() error {
	text := w.unsent
	if text == nil {
		return nil
	}
	w.unsent = nil
	defer release(text)
	if err := w.control.SetWriteDeadline(time.Now().Add(w.timeout)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	if _, err := w.out.Write(text.Bytes()); err != nil {
		return err
	}
	return w.control.Flush()
}

// jsonOf encodes a view. It cannot fail, because views contain only strings, numbers and lists.
func jsonOf(v any) []byte {
	b := buffers.Get().(*bytes.Buffer)
	defer release(b)
	if err := encodeValue(b, v); err != nil {
		return []byte("null")
	}
	return bytes.Clone(b.Bytes())
}
