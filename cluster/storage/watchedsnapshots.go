package storage

import (
	"io"

	"github.com/hashicorp/raft"
)

// TrackSnapshotProgress reports a snapshot store's traffic to p. Raft uses Create both to write and to
// receive a snapshot, and Open both to load and to send one. Operations count as receiving or
// sending unless MarkAsLocalSnapshot or MarkAsLoading is called, which requires this to be the outermost
// decorator.
func TrackSnapshotProgress(p *Progress, raw raft.SnapshotStore) raft.SnapshotStore {
	return &progressSnapshots{raw, p}
}

type progressSnapshots struct {
	raft.SnapshotStore
	progress *Progress
}

// Create implements raft.SnapshotStore.
func (s *progressSnapshots) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, configuration, configurationIndex, trans)
	if err != nil {
		return nil, err
	}
	return &progressSink{sink, s.progress, s.progress.beginTransfer(Receiving, 0)}, nil
}

// Open implements raft.SnapshotStore.
func (s *progressSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, source, err := s.SnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return meta, &progressSource{source, id, s.progress, s.progress.beginTransfer(Sending, meta.Size)}, nil
}

type progressSink struct {
	raft.SnapshotSink
	progress *Progress
	transfer *snapshotTransfer
}

// Write implements io.Writer.
func (s *progressSink) Write(p []byte) (int, error) {
	n, err := s.SnapshotSink.Write(p)
	s.progress.addBytes(s.transfer, n)
	return n, err
}

// Close makes the snapshot durable.
func (s *progressSink) Close() error {
	defer s.progress.endTransfer(s.transfer)
	return s.SnapshotSink.Close()
}

// Cancel implements raft.SnapshotSink.
func (s *progressSink) Cancel() error {
	defer s.progress.endTransfer(s.transfer)
	return s.SnapshotSink.Cancel()
}

type progressSource struct {
	io.ReadCloser
	id       string
	progress *Progress
	transfer *snapshotTransfer
}

// Read implements io.Reader.
func (s *progressSource) Read(p []byte) (int, error) {
	n, err := s.ReadCloser.Read(p)
	s.progress.addBytes(s.transfer, n)
	return n, err
}

// Close implements io.Closer.
func (s *progressSource) Close() error {
	defer s.progress.endTransfer(s.transfer)
	return s.ReadCloser.Close()
}

// MarkAsLocalSnapshot marks a sink of a watched store as this node's own snapshot. It ignores other sinks.
func MarkAsLocalSnapshot(sink raft.SnapshotSink) {
	if s, ok := sink.(*progressSink); ok {
		s.progress.setTransferKind(s.transfer, Writing)
	}
}

// MarkAsLoading marks a reader of a watched store as loading this node's state, and returns the
// snapshot id. It unwraps Raft's wrappers, and returns "" for other readers.
func MarkAsLoading(source io.ReadCloser) (id string) {
	for {
		switch s := source.(type) {
		case *progressSource:
			s.progress.setTransferKind(s.transfer, Loading)
			return s.id
		case raft.ReadCloserWrapper:
			source = s.WrappedReadCloser()
		default:
			return ""
		}
	}
}
