package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A simulation starts at the newest starting point before its period, and replays the requests that
// follow; see history_request.go. One is saved daily, and more often in a busy cluster.

const (
	// startingPointEvents is the number of events after which a starting point is due within a day.
	startingPointEvents = 100_000
	// startingPointBytesPerEvent delays that for a large state, so that saving costs little per event.
	startingPointBytesPerEvent = 2

	// Starting points take startingPointBytes or a startingPointShare-th of the history, whichever is more.
	startingPointBytes = 4 << 20
	startingPointShare = 100
	maxStartingPoints  = 64
)

// saveStartingPointIfDue must run at the end of an entry. An entry without records saves none, so that an
// idle cluster's state stays as it is.
func (tx *Tx) saveStartingPointIfDue() {
	if tx.records == 0 || !tx.Has(feature.ReplayableHistory) {
		return
	}
	if n := len(tx.StartingPoints); n > 0 {
		last := &tx.StartingPoints[n-1]
		if tx.NowMs-last.TimeMs < store.DayMs && tx.Events-last.Events < uint64(max(startingPointEvents, len(last.Rows)/startingPointBytesPerEvent)) {
			return
		}
	}
	points := append(slices.Clone(tx.StartingPoints), tx.NewStartingPoint())
	tx.StartingPoints = thinStartingPoints(points, max(startingPointBytes, tx.Records.Bytes()/startingPointShare))
}

// thinStartingPoints deletes points until the rest fits into limit bytes. It keeps the oldest and the
// newest, and leaves gaps that grow with their age, because most simulations are of recent days.
func thinStartingPoints(points []store.StartingPoint, limit int) []store.StartingPoint {
	size, newest := 0, points[len(points)-1].Events
	for _, p := range points {
		size += len(p.Rows)
	}
	gapPerAge := func(i int) uint64 {
		return (points[i+1].Events - points[i-1].Events) << 16 / (newest - points[i].Events)
	}
	for len(points) > 2 && (size > limit || len(points) > maxStartingPoints) {
		least := 1
		for i := 2; i < len(points)-1; i++ {
			if gapPerAge(i) < gapPerAge(least) {
				least = i
			}
		}
		size -= len(points[least].Rows)
		points = slices.Delete(points, least, least+1)
	}
	return points
}

// deleteExpiredStartingPoints deletes the points whose entries are no longer in the history.
func (tx *Tx) deleteExpiredStartingPoints() {
	for len(tx.StartingPoints) > 0 && tx.StartingPoints[0].Index <= tx.Deleted.Last.Index {
		tx.StartingPoints = store.NilIfEmpty(slices.Clone(tx.StartingPoints[1:]))
	}
}

// closedRowBefore returns ReplayDetails.Closed for the next record of c.
func (tx *Tx) closedRowBefore(c *store.Conversation) []byte {
	n := len(tx.StartingPoints)
	if n == 0 || c.Latest == 0 || c.Latest >= tx.StartingPoints[n-1].End {
		return nil
	}
	if stored, _ := tx.Conversations.Get(c.Handle); stored.Status == store.StatusClosed {
		return store.Encode(new(stored.RoutingRow()))
	}
	return nil
}
