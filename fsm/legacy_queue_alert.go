package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// How a queue alerted before feature.WaitAlerts, for replaying those entries. Since that level, these functions set no timer,
// and only finish one that is left from before the upgrade. For today's alerts, see wait_alert.go.

// setQueueAlert sets the queue's alert timer to fire when the oldest conversation has waited for the
// team's alert_after_seconds.
func (tx *Tx) setQueueAlert(q *store.Queue, team store.Team, oldestMs int64) {
	tx.Timers.Delete(store.Timer{DueMs: q.AlertMs, Kind: store.TimerAlert, Team: team.Handle})
	q.AlertMs = 0
	if team.Rotation.AlertAfterMs > 0 && !q.Alerted && !tx.Has(feature.WaitAlerts) {
		q.AlertMs = oldestMs + team.Rotation.AlertAfterMs
		tx.Timers.Put(store.Timer{DueMs: q.AlertMs, Kind: store.TimerAlert, Team: team.Handle})
	}
}

// emitQueueAlert emits queue.alert, at most once until the queue empties. If the conversation that
// the timer was set for has left, it sets the timer for the current oldest instead.
func (tx *Tx) emitQueueAlert(team store.Team) {
	q, ok := tx.Queues.Get(team.Handle)
	oldest, waiting := tx.Conversations.OldestQueued(team.Handle)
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

// resetQueueAlert applies a changed team's settings to the alert of its queue, if it has one.
func (tx *Tx) resetQueueAlert(team store.Team) {
	if q, ok := tx.Queues.Get(team.Handle); ok {
		oldest, _ := tx.Conversations.OldestQueued(team.Handle)
		tx.setQueueAlert(&q, team, oldest.Assignment.SinceMs)
		tx.Queues.Put(q)
	}
}
