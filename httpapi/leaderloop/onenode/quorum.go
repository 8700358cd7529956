package onenode

import "sync"

// A Quorum implements leaderloop.QuorumReporter. The zero value has contact, and is safe for concurrent use.
type Quorum struct {
	mu        sync.Mutex
	term      uint64
	hasLapsed bool
	changed   chan struct{}
}

// QuorumContact implements leaderloop.QuorumReporter.
func (q *Quorum) QuorumContact() (term uint64, isRecent bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.term, !q.hasLapsed
}

// LeaderChanged implements leaderloop.QuorumReporter.
func (q *Quorum) LeaderChanged() <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.changed == nil {
		q.changed = make(chan struct{})
	}
	return q.changed
}

// SetContact ends or restores the contact, in the same term.
func (q *Quorum) SetContact(isRecent bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.hasLapsed = !isRecent
}

// Depose ends the term. SetContact then stands for a new election of this node.
func (q *Quorum) Depose() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.term++
	q.hasLapsed = true
	if q.changed != nil {
		close(q.changed)
		q.changed = nil
	}
}
