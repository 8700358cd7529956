package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"time"
)

// A segmentWriter writes lines to segments. Only one goroutine uses it.
type segmentWriter struct {
	options Options
	metrics *logMetrics

	current  *activeSegment // nil: none is open
	buffer   bytes.Buffer
	buffered int // lines

	lastErr    error     // the latest cause of lost lines
	openFailed bool      // opening a file failed in this batch
	warnedAt   time.Time // when lost lines were last logged
	loggedLost uint64    // lost lines logged so far
}

// add buffers a line for its segment.
func (w *segmentWriter) add(e *queuedEntry) {
	if w.current == nil || !w.current.coversTime(e.at) {
		w.flush()
		w.closeSegment()
		if !w.openSegment(e.at) {
			w.recordLoss(1, w.lastErr)
			return
		}
	}
	e.Time, e.Node = FormatTime(w.current.nextTimestamp(e.at)), w.options.Node
	encoder := json.NewEncoder(&w.buffer)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(&e.Entry); err != nil { // strings and numbers always encode
		w.recordLoss(1, err)
		return
	}
	if w.buffered++; w.buffer.Len() >= flushThresholdBytes {
		w.flush()
	}
}

// openSegment opens the segment for at. After a failure it does not retry within the batch.
func (w *segmentWriter) openSegment(at time.Time) bool {
	if w.openFailed {
		return false
	}
	err := os.MkdirAll(w.options.Dir, 0o700)
	if err == nil {
		w.current, err = openSegmentAt(w.options.Dir, at)
	}
	if w.openFailed = err != nil; w.openFailed {
		w.lastErr = err
	}
	return !w.openFailed
}

func (w *segmentWriter) closeSegment() {
	if w.current != nil {
		_ = w.current.file.Close()
		w.current = nil
	}
}

var errDiskFull = errors.New("the disk is nearly full, and the remaining space is reserved for the Raft log")

// flush flushes the buffer.
func (w *segmentWriter) flush() {
	if w.buffered == 0 {
		return
	}
	if err := w.writeBuffer(); err != nil {
		w.recordLoss(w.buffered, err)
	} else {
		w.metrics.written.Add(float64(w.buffered))
	}
	w.buffer.Reset()
	w.buffered = 0
}

func (w *segmentWriter) writeBuffer() error {
	if !w.options.HasDiskSpace() {
		return errDiskFull
	}
	if !w.current.isIntact(w.options.Dir) {
		last := w.current.last
		w.closeSegment()
		if !w.openSegment(last) {
			return w.lastErr
		}
		w.current.last = last
	}
	return w.current.append(w.buffer.Bytes())
}

func (w *segmentWriter) recordLoss(lines int, cause error) {
	w.lastErr = cause
	w.metrics.countLost(lostDisk, lines)
}

// logLostLines logs the number of lost lines, at most once per pause.
func (w *segmentWriter) logLostLines(pause time.Duration) {
	lost := w.metrics.missing.Load()
	if lost == w.loggedLost || time.Since(w.warnedAt) <= pause {
		return
	}
	cause := w.lastErr
	if cause == nil {
		cause = errors.New("requests arrived faster than they could be logged")
	}
	w.options.Logger.Error("audit log lines were lost", "new", lost-w.loggedLost, "since_start", lost, "folder", w.options.Dir, "why", cause)
	w.loggedLost, w.warnedAt, w.lastErr = lost, time.Now(), nil
}
