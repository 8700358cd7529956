package server

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
)

// A gatedWriter blocks until open is closed.
type gatedWriter struct {
	open    chan struct{}
	written bytes.Buffer
}

func (w *gatedWriter) Write(p []byte) (int, error) {
	<-w.open
	return w.written.Write(p)
}

func newClosedPipe() io.Writer {
	reader, writer := io.Pipe()
	_ = reader.Close() // cannot fail
	return writer
}

func wantLogNotice(t *testing.T, q *logQueue, want string) {
	t.Helper()
	if got := strings.Join(q.listNotices("n1"), ""); !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("got the notice %q, want %q", got, want)
	}
}

func TestBlockedLogDropsCountsAndResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count = 1000
		out := &gatedWriter{open: make(chan struct{})}
		q := &logQueue{out: out}
		logger, recent := newLogger(&Config{LogLevel: "error", LogFormat: logJSON}, q)
		for n := range count {
			logger.Error(strings.Repeat("x", 1000), "n", n)
			synctest.Wait()
		}
		flushLog(q) // returns although the output is blocked
		<-time.After(logBlockedNoticeAfter)
		dropped := int(q.readStatus().dropped)
		wantLogNotice(t, q, fmt.Sprintf("n1 is blocked (lines dropped: %d)", dropped))
		if dropped == 0 || !bytes.Contains(recent.contents(), []byte(`"n":999`)) {
			t.Fatalf("%d lines were dropped, or the recent lines lack the last one", dropped)
		}

		close(out.open)
		flushLog(q)
		lines := strings.Split(strings.TrimSpace(out.written.String()), "\n")
		last := len(lines) - 1
		if last+dropped != count || !strings.Contains(lines[last], fmt.Sprintf(`"lines":%d,`, dropped)) {
			t.Errorf("%d lines were written and %d dropped, and then: %s", last, dropped, lines[last])
		}
		for n, line := range lines[:last] {
			if !strings.HasSuffix(line, fmt.Sprintf(`"n":%d}`, n)) {
				t.Fatalf("line %d is %s", n, line)
			}
		}
		wantLogNotice(t, q, "has gaps")
		<-time.After(logDroppedNoticeFor)
		wantLogNotice(t, q, "")
	})
}

func TestFailedLogWriteCountsOnce(t *testing.T) {
	q := &logQueue{out: newClosedPipe()}
	logger, _ := newLogger(&Config{LogLevel: "info"}, q)
	logger.Info("lost")
	q.awaitDrained()
	wantLogNotice(t, q, "has gaps (lines dropped: 1)")
}

func TestExitErrorFallsBackToAFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		blocked := &gatedWriter{open: make(chan struct{})}
		defer close(blocked.open)
		for out, want := range map[io.Writer]bool{blocked: true, newClosedPipe(): true, io.Discard: false} {
			dir := t.TempDir()
			WriteExitError(out, dir, "the disk failed")
			text, err := os.ReadFile(filepath.Join(dir, exitErrorFile))
			if bytes.HasSuffix(text, []byte("the disk failed")) != want {
				t.Errorf("with a %T, the file has %q (%v)", out, text, err)
			}
		}
	})
}

func TestHungFileDoesNotPreventExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		finishFile(hclog.New(&hclog.LoggerOptions{Output: &log}), "audit", func() { <-t.Context().Done() })
		if !strings.Contains(log.String(), "file=audit") {
			t.Errorf("the log does not name the file: %q", &log)
		}
	})
}
