package fsm

import "github.com/rondohq/rondo/fsm/store"

// ownedSeqOf returns the OwnedSeq for row, which replaces old. A contact keeps its seniority when
// its owner changes, so reassigning the first contact reassigns the account.
func ownedSeqOf(s *store.State, row, old store.Contact) uint64 {
	switch {
	case row.Owner == 0 || s.Semantics < store.AccountsSince:
		return 0
	case row.Owner != old.Owner && ownerOf(s, old) == 0:
		return s.Seq
	default:
		return old.OwnedSeq
	}
}

// mergedOwnedSeq returns the OwnedSeq for row, the result of merging from into into: the earliest
// among those whose owner it kept.
func mergedOwnedSeq(row, into, from store.Contact) uint64 {
	if row.Owner == from.Owner && (row.Owner != into.Owner || from.OwnedSeq < into.OwnedSeq) {
		return from.OwnedSeq
	}
	return into.OwnedSeq
}
