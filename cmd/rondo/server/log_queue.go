package server

import (
	"bytes"
	"io"
	"sync"
	"time"
)

// logQueueBytes is how much output may wait for its reader.
const logQueueBytes = 512 << 10

// A logQueue passes log lines to an output that may block, such as the pipe of a stalled log collector.
// It is safe for concurrent use.
//
// Invariant: only writeLines touches the output, and holds no lock meanwhile. So no caller of Write, such as
// Raft's main loop, ever waits for it. Each line is written, in order, or counted as dropped.
type logQueue struct {
	out io.Writer

	mu           sync.Mutex
	lines        [][]byte
	size         int           // of lines, in bytes
	drained      chan struct{} // closed when writeLines ends; nil while it does not run
	writingSince time.Time     // zero between writes
	dropped      uint64
	lastDrop     time.Time
	reported     uint64                    // the value of dropped at the last call of onResume
	onResume     func(lines, total uint64) // may call Write
}

// Write queues one line, or drops it if the queue is full. It never fails.
func (q *logQueue) Write(line []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.size >= logQueueBytes {
		q.countDrop()
		return len(line), nil
	}
	q.lines = append(q.lines, bytes.Clone(line))
	q.size += len(line)
	if q.drained == nil {
		q.drained = make(chan struct{})
		go q.writeLines()
	}
	return len(line), nil
}

// countDrop needs q.mu.
func (q *logQueue) countDrop() {
	q.dropped++
	q.lastDrop = time.Now()
}

// setResumeHandler sets the function that reports dropped lines once the output works again.
func (q *logQueue) setResumeHandler(onResume func(lines, total uint64)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.onResume = onResume
}

func (q *logQueue) writeLines() {
	for {
		line, ok := q.beginWrite()
		if !ok {
			return
		}
		_, err := q.out.Write(line)
		if report := q.endWrite(err); report != nil {
			report()
		}
	}
}

// beginWrite takes the oldest line. If there is none, the caller must end.
func (q *logQueue) beginWrite() (line []byte, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.lines) == 0 {
		close(q.drained)
		q.lines, q.drained = nil, nil
		return nil, false
	}
	line = q.lines[0]
	q.lines = q.lines[1:]
	q.size -= len(line)
	q.writingSince = time.Now()
	return line, true
}

// endWrite returns the report of dropped lines, if one is due. That waits until the queue has room for it.
func (q *logQueue) endWrite(err error) (report func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.writingSince = time.Time{}
	if err != nil {
		q.countDrop()
		return nil
	}
	if q.dropped == q.reported || q.size > logQueueBytes/2 || q.onResume == nil {
		return nil
	}
	onResume, lines, total := q.onResume, q.dropped-q.reported, q.dropped
	q.reported = total
	return func() { onResume(lines, total) }
}

// awaitDrained returns once the queue is empty.
func (q *logQueue) awaitDrained() {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained != nil {
		<-drained
	}
}

// logOutputStatus says how well the output keeps up.
type logOutputStatus struct {
	blockedFor time.Duration // how long the current line has been waiting
	dropped    uint64
	lastDrop   time.Time
}

func (q *logQueue) readStatus() logOutputStatus {
	q.mu.Lock()
	defer q.mu.Unlock()
	status := logOutputStatus{dropped: q.dropped, lastDrop: q.lastDrop}
	if !q.writingSince.IsZero() {
		status.blockedFor = time.Since(q.writingSince)
	}
	return status
}
