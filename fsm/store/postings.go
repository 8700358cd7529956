package store

import "math"

// List queries find conversations, in opening order, through posting lists. An index with keys
// (value, handle) holds one sorted list of handles per value. One filter is a union of a few
// posting lists, and several filters are the intersection of their unions. The intersection
// leapfrogs: each union seeks to the current candidate handle. Rows that match only some filters
// are not scanned, so the cost is that of the most selective filter.

// A postingList returns the next handle after the given one, ascending or descending, among the
// index keys that share a value.
type postingList func(after ConversationHandle, falling bool) (ConversationHandle, bool)

func postingsOf[K comparable](x Index[K, Conversation], key func(ConversationHandle) K, handle func(K) ConversationHandle) postingList {
	return func(after ConversationHandle, falling bool) (ConversationHandle, bool) {
		var k K
		var ok bool
		switch {
		case falling && after > 0:
			k, ok = First(x.Back(key(after - 1)))
		case !falling && after < math.MaxUint64:
			k, ok = x.Next(key(after + 1))
		}
		return handle(k), ok && key(handle(k)) == k
	}
}

func shelfPostings(x Index[PhaseKey, Conversation], owner uint32, p phase) postingList {
	return postingsOf(x, func(h ConversationHandle) PhaseKey { return PhaseKey{owner, p, h} }, func(k PhaseKey) ConversationHandle { return k.Handle })
}

// allPostings lists every conversation. It reads only keys, because decoding a packed row is
// slow.
func allPostings(t Conversations) postingList {
	return func(after ConversationHandle, falling bool) (ConversationHandle, bool) {
		switch {
		case falling && after > 0:
			return nearestConversation(t, after-1, true)
		case !falling && after < math.MaxUint64:
			return nearestConversation(t, after+1, false)
		}
		return 0, false
	}
}

// A union merges posting lists in one direction.
type union struct {
	lists []postingList
	heads []unionHead // current position of each list
}

type unionHead struct {
	handle ConversationHandle
	known  bool // false until the first seek
	ended  bool
}

func unionOf(lists ...postingList) *union { return &union{lists, make([]unionHead, len(lists))} }

// next returns the first handle after the given one. Successive calls must move in one
// direction. Each index lookup adds one to steps.
func (w *union) next(after ConversationHandle, falling bool, steps *int) (ConversationHandle, bool) {
	best, found := ConversationHandle(0), false
	for i := range w.lists {
		h := &w.heads[i]
		if !h.ended && (!h.known || !behind(h.handle, after, falling)) {
			*steps++
			handle, ok := w.lists[i](after, falling)
			*h = unionHead{handle, true, !ok}
		}
		if !h.ended && (!found || behind(best, h.handle, falling)) {
			best, found = h.handle, true
		}
	}
	return best, found
}

// behind reports whether a comes after b in the direction of the scan.
func behind(a, b ConversationHandle, falling bool) bool {
	if falling {
		return a < b
	}
	return a > b
}

// before returns the handle that immediately precedes h in the direction of the scan.
func before(h ConversationHandle, falling bool) ConversationHandle {
	switch {
	case falling && h < math.MaxUint64:
		return h + 1
	case !falling && h > 0:
		return h - 1
	}
	return h
}

// intersect returns the first handle after the given one that is in every union. If steps
// reaches most, it returns its position with found and ended both false; there is no match up to
// that position.
func intersect(unions []*union, after ConversationHandle, falling bool, steps *int, most int) (at ConversationHandle, found, ended bool) {
	at, agreed := after, 0
	for i := 0; ; i = (i + 1) % len(unions) {
		if *steps >= most {
			return at, false, false
		}
		handle, ok := unions[i].next(at, falling, steps)
		switch {
		case !ok:
			return at, false, true
		case agreed > 0 && handle == past(at, falling):
			agreed++
		default:
			at, agreed = before(handle, falling), 1
		}
		if agreed == len(unions) {
			return handle, true, false
		}
	}
}

// past is the inverse of before.
func past(h ConversationHandle, falling bool) ConversationHandle { return before(h, !falling) }
