package fsm

import "github.com/rondohq/rondo/fsm/store"

// WaitingSince returns when the longest-waiting queued conversation began to wait, or false if
// all queues are empty. If attended is set, it only considers teams with a member at work,
// however busy. It costs one search per non-empty queue.
func WaitingSince(s *store.State, attended bool) (sinceMs int64, ok bool) {
	for q := range s.Queues.All() {
		oldest, waits := s.Conversations.Ages.Next(store.QueueAgeKey{Team: q.Team})
		if !waits || oldest.Team != q.Team || ok && oldest.SinceMs >= sinceMs || attended && !store.IsAttended(s, q.Team) {
			continue
		}
		sinceMs, ok = oldest.SinceMs, true
	}
	return sinceMs, ok
}
