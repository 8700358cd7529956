package store

import "math"

// List queries find conversations, in opening order, through posting lists. An index with keys
// (value, handle) holds one sorted list of handles per value. One filter is a union of a few
// posting lists, and several filters are the intersection of their unions. The intersection
// leapfrogs: each union seeks to the current candidate handle. Rows that match only some filters
// are not scanned, so the cost is that of the most selective filter.

// A postingList returns the next handle after the given one, ascending or descending, among the
// index keys that share a value.
type postingList func(after ConversationHandle, descending bool) (ConversationHandle, bool)

func indexPostings[K comparable](x Index[K, Conversation], key func(ConversationHandle) K, handle func(K) ConversationHandle) postingList {
	return func(after ConversationHandle, descending bool) (ConversationHandle, bool) {
		var k K
		var ok bool
		switch {
		case descending && after > 0:
			k, ok = First(x.Descend(key(after - 1)))
		case !descending && after < math.MaxUint64:
			k, ok = x.Next(key(after + 1))
		}
		return handle(k), ok && key(handle(k)) == k
	}
}

func phasePostings(x Index[PhaseKey, Conversation], owner uint32, p conversationPhase) postingList {
	return indexPostings(x, func(h ConversationHandle) PhaseKey { return PhaseKey{owner, p, h} }, func(k PhaseKey) ConversationHandle { return k.Handle })
}

// allPostings lists every conversation. It reads only keys, because decoding a packed row is
// slow.
func (t Conversations) allPostings() postingList {
	return func(after ConversationHandle, descending bool) (ConversationHandle, bool) {
		switch {
		case descending && after > 0:
			return t.nearestConversation(after-1, true)
		case !descending && after < math.MaxUint64:
			return t.nearestConversation(after+1, false)
		}
		return 0, false
	}
}

// A postingUnion merges posting lists in one direction.
type postingUnion struct {
	lists []postingList
	heads []unionHead // current position of each list
}

type unionHead struct {
	handle ConversationHandle
	known  bool // false until the first seek
	ended  bool
}

func newPostingUnion(lists ...postingList) *postingUnion {
	return &postingUnion{lists, make([]unionHead, len(lists))}
}

// next returns the first handle after the given one. Successive calls must move in one
// direction. Each index lookup adds one to steps.
func (w *postingUnion) next(after ConversationHandle, descending bool, steps *int) (ConversationHandle, bool) {
	best, found := ConversationHandle(0), false
	for i := range w.lists {
		h := &w.heads[i]
		if !h.ended && (!h.known || !isAfterHandle(h.handle, after, descending)) {
			*steps++
			handle, ok := w.lists[i](after, descending)
			*h = unionHead{handle, true, !ok}
		}
		if !h.ended && (!found || isAfterHandle(best, h.handle, descending)) {
			best, found = h.handle, true
		}
	}
	return best, found
}

// isAfterHandle reports whether a comes after b in the direction of the scan.
func isAfterHandle(a, b ConversationHandle, descending bool) bool {
	if descending {
		return a < b
	}
	return a > b
}

// previousHandle returns the handle that immediately precedes h in the direction of the scan.
func previousHandle(h ConversationHandle, descending bool) ConversationHandle {
	switch {
	case descending && h < math.MaxUint64:
		return h + 1
	case !descending && h > 0:
		return h - 1
	}
	return h
}

// nextInIntersection returns the first handle after the given one that is in every union. If steps
// reaches most, it returns its position with found and ended both false; there is no match up to
// that position.
func nextInIntersection(unions []*postingUnion, after ConversationHandle, descending bool, steps *int, limit int) (at ConversationHandle, found, ended bool) {
	at, agreed := after, 0
	for i := 0; ; i = (i + 1) % len(unions) {
		if *steps >= limit {
			return at, false, false
		}
		handle, ok := unions[i].next(at, descending, steps)
		switch {
		case !ok:
			return at, false, true
		case agreed > 0 && handle == nextHandle(at, descending):
			agreed++
		default:
			at, agreed = previousHandle(handle, descending), 1
		}
		if agreed == len(unions) {
			return handle, true, false
		}
	}
}

// nextHandle is the inverse of before.
func nextHandle(h ConversationHandle, descending bool) ConversationHandle {
	return previousHandle(h, !descending)
}
