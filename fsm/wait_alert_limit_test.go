package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// putShift lets a schedule of its own set the agent's status, with one shift of eight hours that starts after ms.
func (h *harness) putShift(agent int, ms int64) {
	const officeAndShift = 0b11
	start := store.ScheduleTransition{AtMs: h.nowMs + ms, On: officeAndShift}
	end := store.ScheduleTransition{AtMs: start.AtMs + 8*testHourMs}
	schedule := officeSchedule(newHorizon(h.nowMs, 0, start, end), "work")
	schedule.ID, schedule.Presence = store.ScheduleID(agentID(agent)), true
	schedule.Shifts[0].Agents = []RosterEntry{{Agent: agentID(agent)}}
	h.mustApply(schedule)
}

func TestQueueWaitsBrieflyForTheColleagueOfAnAbsentEarlyStarter(t *testing.T) {
	const minuteMs = 60_000
	for name, test := range map[string]struct {
		gapMs           int64
		prepare, atWork func(*harness)
		early, inAll    int // alerts before the colleague's shift, and until ten minutes into it
	}{
		"the colleague comes":     {gapMs: 30 * minuteMs},
		"the gap is long":         {gapMs: testHourMs, early: 1, inAll: 1},
		"the colleague is off":    {gapMs: 30 * minuteMs, prepare: func(h *harness) { h.takeTimeOff(1, 240, "") }, early: 1, inAll: 1},
		"the colleague falls ill": {gapMs: 30 * minuteMs, atWork: func(h *harness) { h.takeTimeOff(1, 240, "") }, inAll: 1},
	} {
		t.Run(name, func(t *testing.T) {
			h := newElsewhereHarness(t, PutTeam{})
			h.mustApply(putSignedOff(0), putSignedOff(1))
			h.putShift(0, testHourMs)
			h.putShift(1, testHourMs+test.gapMs)
			h.takeTimeOff(0, 240, "")
			if test.prepare != nil {
				test.prepare(h)
			}
			h.sendForm("web", "kim", "")
			h.runClock(testHourMs + test.gapMs - minuteMs)
			h.wantEventCount(store.QueueAlert, test.early)
			if test.atWork != nil {
				test.atWork(h)
			}
			h.runClock(11 * minuteMs)
			h.wantEventCount(store.QueueAlert, test.inAll)
		})
	}
}
