package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// OldestQueuedSince returns when the longest-waiting queued conversation began to wait, or false if
// all queues are empty. If attended is set, it only considers teams with a member at work,
// however busy. It costs one search per non-empty queue.
func OldestQueuedSince(s *store.State, attended bool) (sinceMs int64, ok bool) {
	for q := range s.Queues.All() {
		oldest, waits := s.Conversations.Ages.Next(store.QueueAgeKey{Team: q.Team})
		if !waits || oldest.Team != q.Team || ok && oldest.SinceMs >= sinceMs || attended && !s.HasMemberAtWork(q.Team) {
			continue
		}
		sinceMs, ok = oldest.SinceMs, true
	}
	return sinceMs, ok
}

// recordServeRate records the time if rec assigns a conversation out of a queue that is still not
// empty.
func (tx *Tx) recordServeRate(rec *store.Record) {
	if !tx.Has(feature.QueueServeRate) {
		return
	}
	d := rec.Decision
	if d == nil || d.Assignee == 0 || d.PreviousState == nil || d.PreviousState.State != store.StateWaiting {
		return
	}
	if q, ok := tx.Queues.Get(d.PreviousState.Team); ok {
		q.ServedTimes = append(slices.Clip(q.ServedTimes[max(0, len(q.ServedTimes)-store.MaxServedTimes):]), tx.NowMs)
		tx.Queues.Put(q)
	}
}

// markTeamUnstaffed starts an episode. Call it after emitting the record of the first conversation.
func (tx *Tx) markTeamUnstaffed(team store.Team, fallbackAgent store.AgentHandle) {
	if !team.Unattended && tx.State.IsAbsent(fallbackAgent) {
		team.Unattended = true
		tx.Teams.Put(team)
	}
}

// endUnstaffedEpisode ends the episode. It rereads the team, because callers hold stale rows.
func (tx *Tx) endUnstaffedEpisode(handle store.TeamHandle) {
	if team, _ := tx.Teams.Get(handle); team.Unattended {
		team.Unattended = false
		tx.Teams.Put(team)
	}
}
