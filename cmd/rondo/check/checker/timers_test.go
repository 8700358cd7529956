package checker

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestTimers(t *testing.T) {
	type records = []history.Record
	snooze := history.Record{Type: typeSnoozed, Conversation: "c1", Until: time.UnixMilli(2000)}
	closed := history.Record{Type: typeClosed, Conversation: "c1"}
	wake := func(atMs int64) history.Record {
		return history.Record{Type: typeReopened, Conversation: "c1", Actor: timerActor, AtMs: atMs, Decision: &history.Decision{}}
	}
	for _, c := range []struct {
		name, want string
		records    records
	}{
		{"on time", "", records{snooze, wake(2000), {AtMs: 60_000}}},
		{"closed first", "", records{snooze, closed, {AtMs: 60_000}}},
		{"not yet overdue", "", records{snooze, {AtMs: 7000}}},
		{"early", "1ms before the end", records{snooze, wake(1999)}},
		{"twice", "was not snoozed", records{snooze, wake(2000), wake(2001)}},
		{"after a close", "was not snoozed", records{snooze, closed, wake(2000)}},
		{"never", "c1 never woke", records{snooze, {AtMs: 7001}}},
	} {
		run := &history.Run{Config: history.Config{Snoozes: true}}
		rows := map[string]history.Conversation{"c1": {Status: statusSnoozed}}
		wantFindings(t, c.name, checkTimers(&indexedRun{Run: run, records: c.records, rows: rows}), c.want)
	}
}

func TestWakeUpIsNoForeignChange(t *testing.T) {
	e := &indexedRun{Run: &history.Run{Config: history.Config{Prefix: "drill-"}}}
	for actor, want := range map[string]bool{timerActor: false, "agent:ana": true} {
		if got := e.isForeignChange(history.Record{Type: typeReopened, Actor: actor}); got != want {
			t.Errorf("a conversation that %s reopens: foreign is %t", actor, got)
		}
	}
}
