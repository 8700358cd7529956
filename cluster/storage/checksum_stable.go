package storage

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/hashicorp/raft"
)

const numberBytes = 8

// checksummedStableStore stores every value followed by a checksum of key and value.
//
// Releases without seals read only the first 8 bytes of a number. They take a sealed candidate
// for another node, which only makes them deny a second vote in that term. Raft rewrites the
// term at every start, so an unsealed term shows that such a release ran last.
//
// Invariants: the term exists before any value is sealed. While the term is sealed, the vote's
// two keys exist and are sealed. A missing key is therefore detected.
type checksummedStableStore struct {
	raw  raft.StableStore
	busy chan struct{} // held while a number is written
}

func appendChecksum(key string, value []byte) []byte {
	return binary.BigEndian.AppendUint32(slices.Clip(value), crc32.Update(crc32.Checksum([]byte(key), castagnoli), castagnoli, value))
}

func stripChecksum(key string, stored []byte) (value []byte, ok bool) {
	if len(stored) < checksumBytes {
		return nil, false
	}
	value = stored[:len(stored)-checksumBytes]
	return value, slices.Equal(appendChecksum(key, value), stored)
}

// openStableStore verifies term and vote, and seals them if an older release or nobody wrote them.
// It returns where the log ended if the node was stopped cleanly; see recordLogEnd.
func openStableStore(raw raft.StableStore) (s *checksummedStableStore, end logEnd, err error) {
	s = &checksummedStableStore{raw: raw, busy: make(chan struct{}, 1)}
	term, err := raw.Get([]byte(keyCurrentTerm))
	switch {
	case err != nil && !isNotFound(err):
		return nil, end, fmt.Errorf("read the term: %w", err)
	case err != nil:
		return s, end, s.initEmpty()
	case len(term) == numberBytes:
		return s, end, s.addChecksums(term)
	}
	for _, key := range []string{keyLastVoteCand, keyLastVoteTerm, keyCurrentTerm} {
		if term, err = s.Get([]byte(key)); err != nil && isNotFound(err) {
			err = corruptError("%s is missing from raft.db", key)
		}
		if err != nil {
			return nil, end, err
		}
	}
	if len(term) == numberBytes+logEndBytes {
		end = readLogEnd(term[numberBytes:])
	}
	return s, end, nil
}

// initEmpty writes term 0 and no vote, which Raft takes for a new node.
func (s *checksummedStableStore) initEmpty() error {
	for _, key := range []string{keyLastVoteCand, keyLastVoteTerm} {
		if _, err := s.raw.Get([]byte(key)); err == nil {
			return corruptError("%s is missing from raft.db", keyCurrentTerm)
		}
	}
	term := make([]byte, numberBytes)
	if err := s.raw.Set([]byte(keyCurrentTerm), term); err != nil {
		return fmt.Errorf("write the term: %w", err)
	}
	return s.addChecksums(term)
}

// addChecksums seals the vote, and then the term.
func (s *checksummedStableStore) addChecksums(term []byte) error {
	for _, key := range []string{keyLastVoteCand, keyLastVoteTerm} {
		value, err := s.raw.Get([]byte(key))
		if err != nil && !isNotFound(err) {
			return fmt.Errorf("read the vote: %w", err)
		}
		switch _, sealed := stripChecksum(key, value); {
		case sealed:
			continue
		case key == keyLastVoteTerm && err != nil:
			value = make([]byte, numberBytes)
		case key == keyLastVoteTerm && len(value) != numberBytes:
			return corruptError("%s in raft.db fails its checksum", key)
		}
		if err := s.Set([]byte(key), value); err != nil {
			return fmt.Errorf("add a checksum to the vote: %w", err)
		}
	}
	return s.Set([]byte(keyCurrentTerm), term)
}

// recordLogEnd stores the end of the log for a stopped node, which has no journal to hold it. The
// end is stored after the term, so that every release withdraws it by starting Raft.
func (s *checksummedStableStore) recordLogEnd(end logEnd) error {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	term, err := s.GetUint64([]byte(keyCurrentTerm))
	if err == nil {
		err = s.Set([]byte(keyCurrentTerm), end.appendTo(binary.BigEndian.AppendUint64(nil, term)))
	}
	if err != nil {
		return fmt.Errorf("record where the log ends: %w", err)
	}
	return nil
}

func (s *checksummedStableStore) Set(key, value []byte) error {
	return s.raw.Set(key, appendChecksum(string(key), value))
}

func (s *checksummedStableStore) Get(key []byte) ([]byte, error) {
	stored, err := s.raw.Get(key)
	if err != nil {
		return nil, err
	}
	value, ok := stripChecksum(string(key), stored)
	if !ok {
		return nil, corruptError("%s in raft.db fails its checksum", key)
	}
	return value, nil
}

func (s *checksummedStableStore) SetUint64(key []byte, value uint64) error {
	s.busy <- struct{}{}
	defer func() { <-s.busy }()
	return s.Set(key, binary.BigEndian.AppendUint64(nil, value))
}

func (s *checksummedStableStore) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	switch {
	case err != nil:
		return 0, err
	case len(value) < numberBytes:
		return 0, corruptError("%s in raft.db is not a number", key)
	}
	return binary.BigEndian.Uint64(value), nil
}
