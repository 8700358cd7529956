package wire

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"time"
)

const maxWriteBatch = 64

// outgoingFrame is a frame waiting to be sent. claim, if set, is called just before the first byte is
// written; false cancels the frame.
type outgoingFrame struct {
	raw   []byte
	claim func() bool
}

// writeAll is the only writer of a frame connection, which avoids holding a mutex while blocked
// on the peer. It writes the frames from out in batches, and a keepalive when idle. It returns
// when ctx ends or a write fails.
func writeAll(ctx context.Context, conn net.Conn, out <-chan outgoingFrame) error {
	sign, err := encodeFrame(Frame{Kind: kindKeepalive})
	if err != nil {
		return err
	}
	w := bufio.NewWriter(conn)
	timer := time.NewTicker(keepaliveInterval)
	defer timer.Stop()
	for {
		next := outgoingFrame{raw: sign}
		select {
		case next = <-out:
		case <-timer.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := conn.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
			return fmt.Errorf("write frames: %w", err)
		}
		if err := writeBatch(w, next, out); err != nil {
			return fmt.Errorf("write frames: %w", err)
		}
	}
}

func writeBatch(w *bufio.Writer, next outgoingFrame, out <-chan outgoingFrame) error {
	for range maxWriteBatch {
		if next.claim == nil || next.claim() {
			if _, err := w.Write(next.raw); err != nil {
				return err
			}
		}
		select {
		case next = <-out:
			continue
		default:
		}
		return w.Flush()
	}
	// The last one taken has not been written yet.
	if next.claim == nil || next.claim() {
		if _, err := w.Write(next.raw); err != nil {
			return err
		}
	}
	return w.Flush()
}
