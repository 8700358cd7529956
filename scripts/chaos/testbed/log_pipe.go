package testbed

import (
	"bytes"
	"errors"
	"io"
	"os"
	"sync"
)

// fillerBytes is more than a pipe and its reader's buffer hold.
const fillerBytes = 2 << 20

// A logPipe carries the output of one process to its log file, as a log collector would, and can stall like one.
type logPipe struct {
	input  *os.File // for the process
	file   io.Writer
	copied chan error

	mu      sync.Mutex
	resumed chan struct{} // nil unless the pipe is blocked
}

func openLogPipe(file io.Writer) (*logPipe, error) {
	output, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &logPipe{input: input, file: file, copied: make(chan error, 1)}
	go func() {
		_, err := io.Copy(p, output)
		p.copied <- errors.Join(err, output.Close())
	}()
	return p, nil
}

// Write waits while the pipe is blocked, and then writes data to the file, without the filler.
func (p *logPipe) Write(data []byte) (int, error) {
	p.mu.Lock()
	resumed := p.resumed
	p.mu.Unlock()
	if resumed != nil {
		<-resumed
	}
	_, err := p.file.Write(bytes.ReplaceAll(data, []byte{0}, nil))
	return len(data), err
}

// setBlocked stops or resumes reading. A blocked pipe is filled with zeros, so that the process's very next write waits.
func (p *logPipe) setBlocked(blocked bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case blocked && p.resumed == nil:
		p.resumed = make(chan struct{})
		go func() { _, _ = p.input.Write(make([]byte, fillerBytes)) }() // fails if the process has exited
	case !blocked && p.resumed != nil:
		close(p.resumed)
		p.resumed = nil
	}
}

// Close waits until the file has all output. The process must have exited.
func (p *logPipe) Close() error {
	p.setBlocked(false)
	return errors.Join(p.input.Close(), <-p.copied)
}

// SetLogsBlocked stops or resumes reading the output of the nodes' current processes.
func (b *Testbed) SetLogsBlocked(blocked bool, nodes ...int) {
	for _, at := range nodes {
		if pipe := b.nodes[at].output.Load(); pipe != nil {
			pipe.setBlocked(blocked)
		}
	}
}
