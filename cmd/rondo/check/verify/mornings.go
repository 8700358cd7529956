package verify

import "strings"

// From feature level 13, no turn is taken between two presence changes that were due at the same instant, and a
// conversation that waited for office hours gets its turn from the queue.

// A morningState follows the presence changes of one instant.
type morningState struct {
	shiftDueMs int64 // when the newest shift change was due; 0: an edit has followed it
	shiftSeq   uint64
	dueMs      int64             // of the newest timed presence change
	firstTurns map[string]*Event // since that change, by team
}

func (v *Verifier) trackShiftChange(e *Event) {
	switch {
	case strings.HasPrefix(e.Type, "shift."):
		v.morning.shiftDueMs = max(e.Data.From.UnixMilli(), 0)
		v.morning.shiftSeq = e.Data.Seq
	case e.Type == "schedule.changed", e.Type == "group.changed":
		v.morning.shiftDueMs = 0
	}
}

// checkShiftStart checks an agent whom a timer made available, without a plan or the end of an absence. Events give no reason,
// so a later entry counts as the rest of a shift change only if the history is known from the cluster's creation.
func (v *Verifier) checkShiftStart(e *Event, a *agent) {
	if e.Data.Seq == v.morning.shiftSeq || v.foundedAt != 0 {
		v.checkSharedStart(a, v.morning.shiftDueMs)
	}
}

// checkSharedStart checks a presence change that a timer made, and that was due at dueMs.
func (v *Verifier) checkSharedStart(a *agent, dueMs int64) {
	if !v.has(sharedMornings) || dueMs == 0 {
		return
	}
	if dueMs != v.morning.dueMs {
		v.morning.dueMs, v.morning.firstTurns = dueMs, map[string]*Event{}
	}
	for _, m := range a.teams {
		if turn := v.morning.firstTurns[m.team.id]; turn != nil && a.status == "available" {
			v.addViolation(CheckQueue, turn, "it went to %s before %s became available, who was due at the same instant",
				turn.Data.Decision.recipient(), a.id)
			delete(v.morning.firstTurns, m.team.id)
		}
	}
}

// trackMorningDecision follows a decision about c.
func (v *Verifier) trackMorningDecision(e *Event, c *conversation) {
	d := e.Data.Decision
	if d.hasNote("from_backlog") {
		for _, m := range v.team(c.team).ring {
			m.draining = true
		}
	}
	if d.advancesRingCursor() && v.morning.dueMs != 0 && v.morning.firstTurns[c.team] == nil {
		v.morning.firstTurns[c.team] = e
	}
	if d.advancesRingCursor() && c.awaitsOfficeHours && d.Trigger == "schedule.opened" && v.has(sharedMornings) {
		v.addViolation(CheckQueue, e, "it waited for office hours, and went to %s without the queue and its drain limit", d.recipient())
	}
	c.awaitsOfficeHours = d.Reason == "outside_hours"
}
