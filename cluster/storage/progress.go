package storage

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// progressLogInterval is how often the progress of a snapshot is logged.
const progressLogInterval = 2 * time.Second

// The snapshot operations that Progress reports.
const (
	Sending   = "sending a snapshot to a follower"
	Loading   = "loading a snapshot"
	Receiving = "receiving a snapshot from the leader"
	Writing   = "writing a snapshot"
)

// Progress tracks a disk's long operations: opening, and writing, loading, sending or receiving
// a snapshot. It is safe for concurrent use, never waits for I/O, and may be created and queried
// before the disk is open.
type Progress struct {
	logger hclog.Logger

	mu        sync.Mutex
	step      string
	transfers []*snapshotTransfer
	expected  int64 // size of the next snapshot that the leader sends; 0: not known
}

// A snapshotTransfer is a snapshot operation in progress.
type snapshotTransfer struct {
	kind     string
	bytes    int64
	size     int64 // 0: not known
	began    time.Time
	loggedAt time.Time
}

// NewProgress returns a Progress that logs to logger, which may be nil.
func NewProgress(logger hclog.Logger) *Progress {
	if logger == nil {
		logger = hclog.NewNullLogger()
	}
	return &Progress{logger: logger}
}

// SetStep sets the current step; "" clears it.
func (p *Progress) SetStep(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.step = what
}

// ExpectSnapshot sets the size of the next snapshot from the leader.
func (p *Progress) ExpectSnapshot(bytes int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expected = bytes
}

// Describe describes the current step and all snapshot operations, with bytes, rate and estimated
// time left. text is "" if there are none. replacing reports whether a snapshot is about to
// replace this node's state, which is therefore stale.
func (p *Progress) Describe() (text string, replacing bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var parts []string
	if p.step != "" {
		parts = append(parts, p.step)
	}
	for _, s := range p.transfers {
		parts = append(parts, s.String())
		replacing = replacing || s.kind == Loading || s.kind == Receiving
	}
	return strings.Join(parts, "; "), replacing
}

// String describes a transfer; the caller holds the lock.
func (s *snapshotTransfer) String() string {
	const mib = 1 << 20
	took := time.Since(s.began)
	rate := float64(s.bytes) / max(took.Seconds(), 0.001)
	if s.size <= 0 {
		return fmt.Sprintf("%s: %.1f MiB, %.1f MiB/s", s.kind, float64(s.bytes)/mib, rate/mib)
	}
	text := fmt.Sprintf("%s: %.1f of %.1f MiB, %.1f MiB/s", s.kind, float64(s.bytes)/mib, float64(s.size)/mib, rate/mib)
	if left := s.size - s.bytes; s.bytes > 0 && left > 0 {
		text += fmt.Sprintf(", about %s left", time.Duration(float64(left)/rate*float64(time.Second)).Round(time.Second))
	}
	return text
}

// beginTransfer starts tracking a transfer. A size of 0 means unknown.
func (p *Progress) beginTransfer(what string, size int64) *snapshotTransfer {
	now := time.Now()
	s := &snapshotTransfer{kind: what, size: size, began: now, loggedAt: now}
	p.mu.Lock()
	defer p.mu.Unlock()
	if what == Receiving {
		s.size, p.expected = p.expected, 0
	}
	p.transfers = append(p.transfers, s)
	return s
}

// setTransferKind corrects the kind of a transfer once it is known.
func (p *Progress) setTransferKind(s *snapshotTransfer, what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if what == Writing {
		s.size = 0 // the expected size was that of another snapshot
	}
	s.kind = what
}

// addBytes counts bytes and logs the progress of a long transfer. It runs on the copying goroutine, so
// a hung transfer appears on /readyz but not in the log.
func (p *Progress) addBytes(s *snapshotTransfer, n int) {
	p.mu.Lock()
	s.bytes += int64(n)
	tell := time.Since(s.loggedAt) >= progressLogInterval
	text := ""
	if tell {
		s.loggedAt = time.Now()
		text = s.String()
	}
	p.mu.Unlock()
	if tell {
		p.logger.Info("snapshot transfer in progress", "progress", text)
	}
}

// endTransfer stops tracking a transfer. It is idempotent.
func (p *Progress) endTransfer(s *snapshotTransfer) {
	p.mu.Lock()
	long := s.loggedAt.After(s.began) && slices.Contains(p.transfers, s)
	p.transfers = slices.DeleteFunc(p.transfers, func(other *snapshotTransfer) bool { return other == s })
	text, took := s.String(), time.Since(s.began)
	p.mu.Unlock()
	if long {
		p.logger.Info("snapshot transfer finished", "progress", text, "took", took.Round(time.Millisecond))
	}
}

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
