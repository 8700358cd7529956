package storage

import (
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// The keys raft v1.8.0 keeps in its stable store.
const (
	keyCurrentTerm  = "CurrentTerm"
	keyLastVoteTerm = "LastVoteTerm"
	keyLastVoteCand = "LastVoteCand"
)

// AtomicVotes prevents torn votes. Raft saves a vote in two writes: the term, then the
// candidate. A crash between them pairs the new term with an old candidate, which would then get
// the vote without a log comparison.
//
// The decorator holds the vote's term back, and writes it after the candidate. A crash between those
// writes pairs the new candidate with an old term. That is harmless, because Raft has already saved
// the higher CurrentTerm, and rejects requests for the old term before it reads the vote.
//
// Invariant: Raft grants a vote only after the write of the candidate has returned.
func AtomicVotes(raw raft.StableStore) raft.StableStore { return &atomicVoteStore{StableStore: raw} }

type atomicVoteStore struct {
	raft.StableStore
	heldTerm atomic.Uint64 // of the vote that is being saved; 0: none
}

func (s *atomicVoteStore) SetUint64(key []byte, val uint64) error {
	if string(key) == keyLastVoteTerm {
		s.heldTerm.Store(val)
		return nil
	}
	return s.StableStore.SetUint64(key, val)
}

func (s *atomicVoteStore) Set(key, val []byte) error {
	if string(key) != keyLastVoteCand {
		return s.StableStore.Set(key, val)
	}
	term := s.heldTerm.Swap(0)
	if term == 0 {
		return fmt.Errorf("save the vote: Raft did not save %s first", keyLastVoteTerm)
	}
	if err := s.StableStore.Set(key, val); err != nil {
		return err
	}
	return s.StableStore.SetUint64([]byte(keyLastVoteTerm), term)
}

// Get returns nil for an empty candidate, however the store represents an empty value, because
// Raft treats any non-nil value as a vote.
func (s *atomicVoteStore) Get(key []byte) ([]byte, error) {
	val, err := s.StableStore.Get(key)
	if err == nil && len(val) == 0 {
		return nil, nil
	}
	return val, err
}
