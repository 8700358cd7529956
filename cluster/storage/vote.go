package storage

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// The keys raft v1.7.3 keeps in its stable store.
const (
	keyCurrentTerm  = "CurrentTerm"
	keyLastVoteTerm = "LastVoteTerm"
	keyLastVoteCand = "LastVoteCand"
)

// AtomicVotes prevents torn votes. Raft saves a vote in two writes: the term, then the
// candidate. A crash between them pairs the new term with an old candidate, which would then get
// the vote without a log comparison.
//
// The decorator clears the candidate before writing a new term. A cleared candidate reads as
// "not voted", so the log check applies. Clearing is safe because Raft has already saved the
// higher CurrentTerm and rejects requests for the old term.
func AtomicVotes(raw raft.StableStore) raft.StableStore { return &atomicVoteStore{raw} }

type atomicVoteStore struct{ raft.StableStore }

func (s *atomicVoteStore) SetUint64(key []byte, val uint64) error {
	if string(key) == keyLastVoteTerm {
		if err := s.clearCandidate(val); err != nil {
			return err
		}
	}
	return s.StableStore.SetUint64(key, val)
}

// clearCandidate clears the candidate, unless the stored vote is for the same term, where clearing would
// allow a second vote.
func (s *atomicVoteStore) clearCandidate(term uint64) error {
	last, err := s.GetUint64([]byte(keyLastVoteTerm))
	if err != nil && !isNotFound(err) {
		return fmt.Errorf("read the previous vote: %w", err)
	}
	candidate, err := s.Get([]byte(keyLastVoteCand))
	if err != nil && !isNotFound(err) {
		return fmt.Errorf("read the previous vote: %w", err)
	}
	if last == term || len(candidate) == 0 {
		return nil
	}
	if err := s.Set([]byte(keyLastVoteCand), nil); err != nil {
		return fmt.Errorf("clear the previous vote: %w", err)
	}
	return nil
}

// Get returns nil for a cleared candidate, however the store represents an empty value, because
// Raft treats any non-nil value as a vote.
func (s *atomicVoteStore) Get(key []byte) ([]byte, error) {
	val, err := s.StableStore.Get(key)
	if err == nil && len(val) == 0 {
		return nil, nil
	}
	return val, err
}
