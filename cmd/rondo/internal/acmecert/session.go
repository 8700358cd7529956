package acmecert

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"time"
)

// ErrLocked means that another node holds the lock, or has written since the contents were read.
var ErrLocked = errors.New("another node is changing the public certificates")

// Shared is the cluster's storage, as of one read.
type Shared interface {
	// Contents returns what was read, or "" if there is nothing that this node can decrypt.
	Contents() string

	// Write applies an update, or fails with ErrLocked. It returns once the reachable nodes know of a new challenge.
	Write(ctx context.Context, update Update) error
}

// An Update is one write to the cluster's storage.
type Update struct {
	Contents  string // "": unchanged
	Challenge string // "": none is pending
	Lock      bool   // whether this node holds the lock afterwards, for several times lockRenewalInterval
}

const lockRenewalInterval = 3 * time.Second

// A session is one call of Manager.Maintain. Its first write takes the lock, which it holds to its end. So a session in
// which nothing is due writes nothing.
type session struct {
	manager   *Manager
	shared    Shared
	host      string // of the public URL
	working   sharedContents
	written   sharedContents // what the cluster has
	diskError error

	ctx     context.Context // a failed write cancels it, and so ends the order of a node that has lost the lock
	cancel  context.CancelCauseFunc
	renewer sync.WaitGroup

	mu       sync.Mutex // serialises writes
	isLocked bool
}

func (m *Manager) beginSession(ctx context.Context, names []Name, shared Shared) *session {
	s := &session{manager: m, shared: shared}
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	if len(names) > 0 {
		s.host = names[0].Host
	}
	if shared != nil {
		s.written = decodeContents(shared.Contents())
	}
	s.working = s.written.mergedWith(m.current.Load().sharedContents)
	s.working.prune(names, shared != nil, time.Now())
	return s
}

// serveAndSave serves and stores the working contents. The disk comes first, so that a lost quorum loses no certificate.
func (s *session) serveAndSave() {
	s.manager.setServedContents(s.working)
	s.diskError = s.manager.writeDisk(s.host)
	if !reflect.DeepEqual(s.working, s.written) && s.write(encodeJSON(s.working)) == nil {
		s.written = s.working.clone()
	}
}

// lock takes or extends the lock, and publishes this node's challenge.
func (s *session) lock() error { return s.write("") }

func (s *session) write(encoded string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shared == nil || s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	if err := s.shared.Write(s.ctx, Update{Contents: encoded, Challenge: s.manager.Challenge(), Lock: true}); err != nil {
		s.cancel(err)
		return err
	}
	if !s.isLocked {
		s.isLocked = true
		s.renewer.Go(s.renewLock)
	}
	return nil
}

func (s *session) renewLock() {
	for {
		select {
		case <-s.ctx.Done():
			return
		case <-time.After(lockRenewalInterval):
			_ = s.lock() // a failure cancels the context
		}
	}
}

// end releases the lock, and returns the first error of a write. After an error, the lock expires instead.
func (s *session) end() error {
	defer s.renewer.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.cancel(nil)
	s.manager.challenge.Store(new(""))
	if err := context.Cause(s.ctx); err != nil || !s.isLocked {
		return err
	}
	return s.shared.Write(s.ctx, Update{})
}
