package cluster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A scheduleModel is the state of a random schedule, derived from its commands, and the records expected for
// it.
type scheduleModel struct {
	open        bool
	transitions []store.ScheduleTransition
	expected    []string
}

func (h *scheduleModel) expectTransition(opens bool, dueMs int64) {
	if opens == h.open {
		return
	}
	h.open = opens
	event := store.ScheduleClosed
	if opens {
		event = store.ScheduleOpened
	}
	h.expected = append(h.expected, fmt.Sprintf("%s at %d", event, dueMs))
}

// advanceTo applies the transitions that are due at nowMs.
func (h *scheduleModel) advanceTo(nowMs int64) {
	for len(h.transitions) > 0 && h.transitions[0].AtMs <= nowMs {
		h.expectTransition(h.transitions[0].On == 1, h.transitions[0].AtMs)
		h.transitions = h.transitions[1:]
	}
}

// applyHorizon applies a command's horizon at nowMs, including both past and future transitions.
func (h *scheduleModel) applyHorizon(ahead store.ScheduleHorizon, nowMs int64) {
	h.advanceTo(nowMs)
	on := ahead.On
	for h.transitions = ahead.Transitions; len(h.transitions) > 0 && h.transitions[0].AtMs <= nowMs; h.transitions = h.transitions[1:] {
		on = h.transitions[0].On
	}
	h.expectTransition(on == 1, 0)
}

// checkRandomSchedules checks that each transition of an existing schedule is recorded once, in order, with
// its due time, and in the first entry that reaches that time. Replaced and removed schedules must produce no
// records.
func (j *logChecker) checkRandomSchedules(log replayedLog) {
	all := map[store.ScheduleHandle]*scheduleModel{}
	for _, it := range log.items {
		handle := store.ScheduleHandle(it.Subject.Handle)
		if it.Replayed || it.Rejection != nil || it.Subject.Kind != store.ResourceSchedule {
			continue
		}
		if put, puts := it.command.(fsm.PutSchedule); puts && all[handle] == nil && strings.HasPrefix(string(put.ID), "ks") {
			all[handle] = &scheduleModel{}
		}
		h := all[handle]
		if h == nil {
			continue
		}
		switch c := it.command.(type) {
		case fsm.PutSchedule:
			h.applyHorizon(c.Ahead, it.nowMs)
		case fsm.ExtendSchedule:
			h.applyHorizon(c.Ahead, it.nowMs)
		case fsm.DeleteSchedule:
			h.applyHorizon(store.ScheduleHorizon{}, it.nowMs)
			j.counts["schedules removed"]++
		}
	}
	reported := map[store.ScheduleHandle][]string{}
	before := store.Record{}
	for _, rec := range log.records {
		if all[rec.Schedule] != nil && (rec.Event == store.ScheduleOpened || rec.Event == store.ScheduleClosed) {
			reported[rec.Schedule] = append(reported[rec.Schedule], fmt.Sprintf("%s at %d", rec.Event, rec.FromMs))
			switch {
			case rec.FromMs == 0:
			case rec.TimeMs < rec.FromMs, before.TimeMs >= rec.FromMs && before.ID.Index != rec.ID.Index:
				j.addViolation("record %s tells at %d the turn of %d: record %s of before is of %d", rec.ID, rec.TimeMs, rec.FromMs, before.ID, before.TimeMs)
			default:
				j.counts["turns of drawn schedules"]++
			}
		}
		before = rec
	}
	for handle, h := range all {
		h.advanceTo(log.state.NowMs)
		if !slices.Equal(reported[handle], h.expected) {
			j.addViolation("schedule %d: told is %v, and should be %v", handle, reported[handle], h.expected)
		}
	}
}
