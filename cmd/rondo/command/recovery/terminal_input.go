package recovery

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
)

var errCancelled = errors.New("cancelled; nothing was changed")

// An interruptibleReader fails when its context ends, because Ctrl-C only cancels the context, and ends no read.
type interruptibleReader struct {
	ctx context.Context
	in  io.Reader
}

// newTerminalInput returns the input for all of a command's questions.
func newTerminalInput(ctx context.Context, in io.Reader) io.Reader {
	return bufio.NewReader(interruptibleReader{ctx, in})
}

// Read implements io.Reader.
func (r interruptibleReader) Read(p []byte) (int, error) {
	var count int
	buffer := make([]byte, len(p)) // the read may outlive this call
	done := make(chan error, 1)
	go func() {
		var err error
		count, err = r.in.Read(buffer)
		done <- err
	}()
	select {
	case err := <-done:
		return copy(p, buffer[:count]), err
	case <-r.ctx.Done():
		return 0, r.ctx.Err()
	}
}

// readResponse fails with errCancelled after Ctrl-C or Ctrl-D.
func readResponse(in io.Reader) (string, error) {
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && (line == "" || !errors.Is(err, io.EOF)) {
		return "", errCancelled
	}
	return strings.TrimSpace(line), nil
}

func readsYes(in io.Reader) bool {
	response, _ := readResponse(in) // cancelling means no
	return strings.EqualFold(response, "y") || strings.EqualFold(response, "yes")
}
