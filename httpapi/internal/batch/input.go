package batch

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A rawBatchLine is one raw input line.
type rawBatchLine struct {
	number  int // 1-based
	text    []byte
	tooLong bool // the line exceeded MaxLineBytes and was discarded
}

// A batchInput reads a batch in chunks. To bound memory, it reads at most one chunk ahead of the
// one being processed.
type batchInput struct {
	body    *idleTimeoutBody
	lines   *bufio.Reader
	limit   int // maximum lines per chunk
	number  int // number of the last line read
	chunks  chan []rawBatchLine
	stopped chan struct{} // closed when the consumer stops
	err     error         // why reading ended; valid once chunks is closed
}

func newBatchInput(w http.ResponseWriter, r *http.Request, limit int) *batchInput {
	body := &idleTimeoutBody{request: r, control: http.NewResponseController(w)}
	return &batchInput{body: body, lines: bufio.NewReaderSize(body, maxChunkBytes), limit: limit, chunks: make(chan []rawBatchLine), stopped: make(chan struct{})}
}

// run reads until the body ends or stop is called.
func (in *batchInput) run() {
	defer close(in.chunks)
	for in.err == nil {
		var chunk []rawBatchLine
		chunk, in.err = in.next()
		if len(chunk) == 0 {
			continue
		}
		select {
		case in.chunks <- chunk:
		case <-in.stopped:
			return
		}
	}
}

// stop interrupts run.
func (in *batchInput) stop() {
	close(in.stopped)
	in.body.stop()
}

// next returns the lines that have arrived. It blocks until there is one, or an error.
func (in *batchInput) next() (chunk []rawBatchLine, err error) {
	for size := 0; len(chunk) < in.limit && size < maxChunkBytes && (len(chunk) == 0 || in.hasLine()); {
		line, err := in.readLine()
		if len(line.text) > 0 || line.tooLong {
			chunk = append(chunk, line)
			size += len(line.text)
		}
		if err != nil {
			return chunk, err
		}
	}
	return chunk, nil
}

// hasLine reports whether a complete line is buffered.
func (in *batchInput) hasLine() bool {
	buffered, _ := in.lines.Peek(in.lines.Buffered())
	return bytes.IndexByte(buffered, '\n') >= 0
}

// readLine reads one line. A line cut off by an error is dropped. The last line needs no newline.
func (in *batchInput) readLine() (rawBatchLine, error) {
	in.number++
	line := rawBatchLine{number: in.number}
	for {
		part, err := in.lines.ReadSlice('\n')
		if line.tooLong = line.tooLong || len(line.text)+len(part) > MaxLineBytes; line.tooLong {
			line.text = nil
		} else {
			line.text = append(line.text, part...)
		}
		switch {
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case err != nil && !errors.Is(err, io.EOF):
			return rawBatchLine{}, err
		}
		line.text = bytes.TrimSpace(line.text)
		return line, err
	}
}

// An idleTimeoutBody extends the read deadline on every Read. It also calls Connection.Judged, so
// that the connection does not hold its read slot while lines are processed.
type idleTimeoutBody struct {
	request *http.Request
	control *http.ResponseController

	mu      sync.Mutex
	stopped bool
}

// stop interrupts the current Read and fails all later ones.
func (b *idleTimeoutBody) stop() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.stopped {
		b.stopped = true
		_ = b.control.SetReadDeadline(time.Now())
	}
}

// Read implements io.Reader.
func (b *idleTimeoutBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	stopped := b.stopped
	if !stopped {
		_ = b.control.SetReadDeadline(time.Now().Add(batchIdleTimeout)) // httptest recorders have no deadlines
	}
	b.mu.Unlock()
	if stopped {
		return 0, io.ErrClosedPipe
	}
	n, err := b.request.Body.Read(p)
	rest.NotifyJudged(b.request.Context())
	if errors.Is(err, io.EOF) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.stopped = true
		_ = b.control.SetReadDeadline(time.Time{}) // the server now reads to detect a disconnect
	}
	return n, err
}
