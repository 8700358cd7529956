package archive

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/rondohq/rondo/fsm/store"
)

// Write writes s as a stream, using less than a megabyte of memory. It may run concurrently with
// changes to the state that s was cloned from.
//
// It rejects a state with a broken hash chain, so that an unreadable snapshot never replaces a
// good one.
func Write(w io.Writer, s *store.State) error {
	if err := s.VerifyChain(); err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}
	return writeWithHeader(w, HeaderOf(s), s)
}

func writeWithHeader(w io.Writer, h Header, s *store.State) error {
	if err := codecInitError(); err != nil {
		return err
	}
	head, err := encoding.Marshal(h)
	if err != nil {
		return fmt.Errorf("encode snapshot header: %w", err)
	}
	chunks := newChunkWriter(w)
	prefix := binary.BigEndian.AppendUint32([]byte(magic), uint32(len(head)))
	if _, err := chunks.out.Write(append(prefix, head...)); err != nil {
		return fmt.Errorf("write snapshot header: %w", err)
	}
	z, err := zstd.NewWriter(chunks, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return fmt.Errorf("compress snapshot: %w", err)
	}
	if err := s.WriteSnapshot(z); err != nil {
		return err
	}
	if err := z.Close(); err != nil {
		return fmt.Errorf("compress snapshot: %w", err)
	}
	if err := chunks.close(w); err != nil {
		return fmt.Errorf("write snapshot checksum: %w", err)
	}
	return nil
}
