package server

import (
	"bytes"
	"fmt"
	"io"
	"sync"

	"github.com/hashicorp/go-hclog"
)

// The values of log_format.
const (
	logText = "text"
	logJSON = "json"
)

func (c *Config) checkLogFormat() (errs []error) {
	if c.LogFormat != logText && c.LogFormat != logJSON {
		errs = append(errs, fmt.Errorf("log_format is %q: use %s or %s", c.LogFormat, logText, logJSON))
	}
	return errs
}

// openLog returns the node's unbuffered logger and the buffer of its recent lines.
func openLog(c *Config, out io.Writer) (hclog.Logger, *lastLines) {
	kept := &lastLines{}
	return hclog.New(&hclog.LoggerOptions{Name: c.NodeID, Level: hclog.LevelFromString(c.LogLevel), Output: io.MultiWriter(out, kept), JSONFormat: c.LogFormat == logJSON}), kept
}

// keptLogBytes is the size of the buffer of recent log lines.
const keptLogBytes = 256 << 10

// lastLines is a ring buffer of recent log output. Writes never fail. It is safe for concurrent
// use.
type lastLines struct {
	mu   sync.Mutex
	ring []byte
	next int // next write position once the ring is full
}

// Write implements io.Writer.
func (l *lastLines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	rest := p[max(0, len(p)-keptLogBytes):]
	if free := keptLogBytes - len(l.ring); free > 0 {
		n := min(free, len(rest))
		l.ring = append(l.ring, rest[:n]...)
		rest = rest[n:]
	}
	for len(rest) > 0 {
		n := copy(l.ring[l.next:], rest)
		l.next = (l.next + n) % keptLogBytes
		rest = rest[n:]
	}
	return len(p), nil
}

// text returns the buffered output, starting at a line boundary.
func (l *lastLines) text() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := append(append(make([]byte, 0, len(l.ring)), l.ring[l.next:]...), l.ring[:l.next]...)
	if len(all) < keptLogBytes {
		return all
	}
	return all[bytes.IndexByte(all, '\n')+1:]
}
