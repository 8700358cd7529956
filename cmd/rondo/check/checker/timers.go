package checker

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

const (
	timerActor = "system:timer"

	// wakeGrace allows for timers that an entry has left to later ones.
	wakeGrace = 5 * time.Second
)

func isWakeUp(r *history.Record) bool { return r.Type == typeReopened && r.Actor == timerActor }

// checkTimers checks that each snooze ends once and not early, unless its conversation was closed first.
// It compares only times of the cluster. A run without snoozes has no such check.
func checkTimers(e *indexedRun) []*Check {
	if !e.Config.Snoozes {
		return nil
	}
	check := &Check{Name: "timers"}
	snoozed := map[string]*history.Record{} // by conversation
	snoozes, wakeUps := 0, 0
	for i := range e.records {
		r := &e.records[i]
		if r.Type == typeSnoozed {
			snoozes++
			snoozed[r.Conversation] = r
		}
		if isWakeUp(r) {
			wakeUps++
			checkWakeUp(check, r, snoozed[r.Conversation])
		}
		if r.Type == typeClosed || r.Decision != nil {
			delete(snoozed, r.Conversation)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(snoozed)) {
		last := e.records[len(e.records)-1]
		if overdue := time.UnixMilli(last.AtMs).Sub(snoozed[id].Until); overdue > wakeGrace && e.rows[id].Status == statusSnoozed {
			check.addViolation("%s never woke, although event %s came %s after the end of snooze %s", id, last.ID, overdue, snoozed[id].ID)
		}
	}
	check.Examined = fmt.Sprintf("%s, %d ended by a timer", english.Plural(snoozes, "snooze", ""), wakeUps)
	return []*Check{check}
}

func checkWakeUp(check *Check, wakeUp, snooze *history.Record) {
	if snooze == nil {
		check.addViolation("%s woke %s, which was not snoozed", wakeUp.ID, wakeUp.Conversation)
		return
	}
	if early := snooze.Until.Sub(time.UnixMilli(wakeUp.AtMs)); early > 0 {
		check.addViolation("%s woke %s %s before the end of snooze %s", wakeUp.ID, wakeUp.Conversation, early, snooze.ID)
	}
}
