package fsm

import "github.com/rondohq/rondo/fsm/store"

// setQueueAlert sets the queue's alert timer to fire when the oldest conversation has waited for the
// team's alert_after_seconds.
func (tx *Tx) setQueueAlert(q *store.Queue, team store.Team, oldestMs int64) {
	tx.Timers.Delete(store.Timer{DueMs: q.AlertMs, Kind: store.TimerAlert, Team: team.Handle})
	q.AlertMs = 0
	if team.Rotation.AlertAfterMs > 0 && !q.Alerted {
		q.AlertMs = oldestMs + team.Rotation.AlertAfterMs
		tx.Timers.Put(store.Timer{DueMs: q.AlertMs, Kind: store.TimerAlert, Team: team.Handle})
	}
}

// emitQueueAlert emits queue.alert, at most once until the queue empties. If the conversation that the
// timer was set for has left, it sets the timer for the current oldest instead.
func (tx *Tx) emitQueueAlert(team store.Team) {
	q, ok := tx.Queues.Get(team.Handle)
	oldest, waiting := store.OldestIn(tx.Conversations, team.Handle)
	if !ok || !waiting {
		return
	}
	q.AlertMs = 0
	if oldest.Assignment.SinceMs+team.Rotation.AlertAfterMs > tx.NowMs {
		tx.setQueueAlert(&q, team, oldest.Assignment.SinceMs)
	} else {
		q.Alerted = true
		tx.emit(store.Record{Event: store.QueueAlert, Team: team.Handle}, nil)
	}
	tx.Queues.Put(q)
}
