package wire

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/fxamacker/cbor/v2"
)

// MaxFrameBytes limits the size of an encoded request or response.
const MaxFrameBytes = 1 << 20

const maxErrorText = 4096

// Kind is the type of a request. The values must never change.
type Kind uint8

// The kinds of frames. Kind 0 is a keepalive and gets no response.
const (
	kindKeepalive Kind = iota
	Propose
	Fence
	Stats
	Snapshot

	// Members asks the leader for a change of membership.
	Members Kind = 8

	// PeerRequest is a request between the API layers of two nodes.
	PeerRequest Kind = 9

	// LogEntry asks a member for an entry of its log, and for the end of that log.
	LogEntry Kind = 10

	// Standing asks a node of any cluster what it knows about recoveries.
	Standing Kind = 11

	// LacksEntry asks the leader whether it has lost a committed entry.
	LacksEntry Kind = 12

	// NewerCopies exchanges the proof that the cluster was reverted.
	NewerCopies Kind = 13

	// Ping asks the leader for its progress.
	Ping Kind = 20

	// RelayStats asks a node to fetch the Stats of another.
	RelayStats Kind = 21

	// ProbeDestinations asks a node which outside addresses it can connect to.
	ProbeDestinations Kind = 22
)

// Error codes that this package returns. Handlers define their own.
const (
	// CodeNotReady means that the node is listening but not serving frames yet. Retry.
	CodeNotReady = "not_ready"
	// CodeTooLarge means that the request was handled but the response exceeds MaxFrameBytes.
	CodeTooLarge = "answer_too_large"
)

var (
	// ErrMalformed means that the bytes are not a valid frame or hello.
	ErrMalformed = errors.New("malformed")
	// ErrTooLarge means that a frame or hello exceeds its size limit.
	ErrTooLarge = errors.New("too large")
)

// Frame is a request or a response. A response has the ID of its request.
type Frame struct {
	// ID is set by the pool.
	ID uint64 `cbor:"1,keyasint,omitempty"`
	// Group is the Raft group the frame is for.
	Group uint64 `cbor:"2,keyasint,omitempty"`
	Kind  Kind   `cbor:"3,keyasint,omitempty"`
	// DeadlineMS is the time left when the request was sent, set by the pool. It is relative
	// because clocks differ.
	DeadlineMS uint64 `cbor:"4,keyasint,omitempty"`
	// Hops counts how often the request has been forwarded.
	Hops    uint8  `cbor:"5,keyasint,omitempty"`
	Payload []byte `cbor:"6,keyasint,omitempty"`
	// ErrorCode is "" in a successful response.
	ErrorCode string `cbor:"7,keyasint,omitempty"`
	ErrorText string `cbor:"8,keyasint,omitempty"`
}

var (
	encMode, encErr = cbor.CoreDetEncOptions().EncMode()
	decMode, decErr = cbor.DecOptions{
		DupMapKey:        cbor.DupMapKeyEnforcedAPF,
		IndefLength:      cbor.IndefLengthForbidden,
		TagsMd:           cbor.TagsForbidden,
		MaxNestedLevels:  4,
		MaxArrayElements: 16,
		MaxMapPairs:      16,
		// Fields of a later version are ignored: the hello settles versions.
		ExtraReturnErrors: cbor.ExtraDecErrorNone,
	}.DecMode()
)

// codecInitError returns an error if the codec rejected its options.
func codecInitError() error {
	if err := errors.Join(encErr, decErr); err != nil {
		return fmt.Errorf("set up frame codec: %w", err)
	}
	return nil
}

// encodeFrame returns length and body in one piece, so that one Write carries
// a whole frame.
func encodeFrame(f Frame) ([]byte, error) {
	if len(f.Payload) > MaxFrameBytes {
		return nil, fmt.Errorf("%w: payload of %d bytes, a frame may have %d", ErrTooLarge, len(f.Payload), MaxFrameBytes)
	}
	if len(f.ErrorText) > maxErrorText {
		f.ErrorText = f.ErrorText[:maxErrorText]
	}
	return encodeMessage(f, MaxFrameBytes)
}

func encodeMessage(v any, maxBytes int) ([]byte, error) {
	body, err := encMode.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("encode frame: %w", err)
	}
	if len(body) > maxBytes {
		return nil, fmt.Errorf("%w: %d bytes, a frame may have %d", ErrTooLarge, len(body), maxBytes)
	}
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(body)), uint32(len(body))), body...), nil
}

// readFrame returns io.EOF only when the stream ends between two frames.
func readFrame(r io.Reader) (Frame, error) {
	var f Frame
	err := readMessage(r, MaxFrameBytes, &f)
	return f, err
}

func readMessage(r io.Reader, maxBytes int, into any) error {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n > uint32(maxBytes) {
		return fmt.Errorf("%w: length %d, at most %d", ErrTooLarge, n, maxBytes)
	}
	body := make([]byte, n)
	if _, err := io.ReadFull(r, body); err != nil {
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return err
	}
	if err := decMode.Unmarshal(body, into); err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return nil
}

const maxWriteBatch = 64

// outgoingFrame is a frame waiting to be sent. claim, if set, is called just before the first byte is
// written; false cancels the frame.
type outgoingFrame struct {
	raw   []byte
	claim func() bool
}

// runFrameWriter is the only writer of a frame connection, which avoids holding a mutex while blocked
// on the peer. It writes the frames from out in batches, and a keepalive when idle. It returns
// when ctx ends or a write fails.
func runFrameWriter(ctx context.Context, conn net.Conn, out <-chan outgoingFrame) error {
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
