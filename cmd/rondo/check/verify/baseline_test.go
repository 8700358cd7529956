package verify

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func eventsFromBaseline(t *testing.T, events []*Event) []*Event {
	at := slices.IndexFunc(events, func(e *Event) bool { return e.Data.Baseline != nil })
	if at < 0 {
		t.Fatal("the history has no baseline")
	}
	return events[at:]
}

// TestVerifyFromUpgradeBaseline upgrades clusters in the middle of a random load. The decisions after the upgrade must
// be checkable without the events before it.
func TestVerifyFromUpgradeBaseline(t *testing.T) {
	tier.Require(t, tier.CI)
	decisions, checked := 0, 0
	for seed := range (*seeds + 2) / 3 { // fixed, because some loads show real overtaking at level 7, whose meaning is frozen
		l := newRandomWorkloadAtLevel(t, seed, 5+uint32(seed/8%2)).run(oracleEntries / 3)
		if seed%8 == 0 { // commands then run between the parts
			for i := range 600 {
				l.apply(putAgent(store.AgentID(fmt.Sprint("extra", i))))
			}
		}
		l.mustApply(fsm.RaiseSemantics{To: 7})
		events := l.run(oracleEntries / 3).events()
		whole, r := verifyEvents(events), verifyEvents(eventsFromBaseline(t, events))
		if !whole.OK || !r.OK {
			t.Errorf("seed %d: with all events: %v; from the baseline: %v", seed, whole.First, r.First)
			l.saveFailingEvents(seed)
		}
		decisions, checked = decisions+r.Checked+r.NotCheckable, checked+r.Checked
	}
	t.Logf("%d of %d decisions checked", checked, decisions)
	if checked < decisions*98/100 {
		t.Errorf("only %d of %d decisions after a baseline were checkable", checked, decisions)
	}
}

// TestVerifyAfterRetention runs loads until retention has deleted their start.
func TestVerifyAfterRetention(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range tier.Seeds(3) {
		l := newRandomWorkload(t, seed)
		l.mustApply(fsm.PutHistoryRetention{Days: fsm.MinHistoryDays})
		for range 2 * fsm.MinHistoryDays {
			l.nowMs += 24 * 3600 * 1000
			l.run(30)
		}
		events := l.events()
		if r := verifyEvents(events); events[0].Data.Number <= 1 || !r.OK || r.NotCheckable*5 > r.Checked {
			t.Errorf("seed %d from event %s: %s; %v", seed, events[0].ID, r.Summary(), r.First)
		}
	}
}

// TestVerifyWithInactiveRetention verifies an export that outlives the contacts in it, whose ids are used again.
func TestVerifyWithInactiveRetention(t *testing.T) {
	tier.Require(t, tier.CI)
	var closed, deleted uint64
	for _, seed := range tier.Seeds(8) {
		l := newRandomWorkload(t, seed)
		l.periodic = false // its leaps in time would delete events before they are exported
		l.mustApply(fsm.PutHistoryRetention{Days: 7})
		l.mustApply(fsm.PutRetention{ClosedDays: 7, Archive: fsm.ArchiveNone})
		l.mustApply(fsm.PutInactiveRetention{ConversationDays: 7, ContactDays: 7})
		var exported []*Event
		for step := range 40 {
			if step%8 == 0 || step == 10 {
				l.run(80)
			}
			l.nowMs += 4 * store.DayMs
			l.apply()
			for _, e := range l.events() {
				if len(exported) == 0 || e.Data.Number > exported[len(exported)-1].Data.Number {
					exported = append(exported, e)
				}
			}
		}
		if r := verifyEvents(exported); !r.OK || r.NotCheckable*5 > r.Checked {
			t.Errorf("seed %d: %s; %v", seed, r.Summary(), r.First)
		}
		closed += l.state.InactiveSweep.ClosedConversations
		deleted += l.state.InactiveSweep.DeletedContacts
	}
	if closed == 0 || deleted == 0 {
		t.Errorf("%d conversations were closed and %d contacts deleted", closed, deleted)
	}
}

// TestLevel7Checks verifies histories from feature level 6, which lacks the level 7 fixes, as if they came
// from level 7.
func TestLevel7Checks(t *testing.T) {
	tier.Require(t, tier.CI)
	for seed, name := range map[uint64]string{7: CheckQueue, 11: CheckReturn} {
		events := newRandomWorkloadAtLevel(t, seed, 6).run(oracleEntries).events()
		if r := verifyEvents(events); !r.OK {
			t.Errorf("seed %d at level 6: %s", seed, r.First)
		}
		events[slices.IndexFunc(events, func(e *Event) bool { return e.Data.Number == 1 })].Data.FoundedAt = 7
		if verifyEvents(events).Check(name).Violations == 0 {
			t.Errorf("seed %d: %s is not violated", seed, name)
		}
	}
}
