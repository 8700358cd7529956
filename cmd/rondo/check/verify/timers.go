package verify

import "slices"

// From feature level 7, a conversation does not return to the agent it was taken from if a colleague
// who can take it comes back at the same instant.

// A timedPresenceChange is a presence change that a timer made.
type timedPresenceChange struct {
	seq   uint64
	dueMs int64
}

// A reassignmentOnReturn is a conversation that went back to an agent at their comeback.
type reassignmentOnReturn struct {
	event        *Event
	conversation conversation // as it was before
	dueMs        int64
}

// trackPresenceTimers notes when an agent's presence is due to change, and checks the returns of the instant
// at which it does.
func (v *Verifier) trackPresenceTimers(e *Event, a *agent) {
	d := &e.Data
	if e.Type == "agent.presence_planned" {
		a.plannedMs = d.From.UnixMilli()
		return
	}
	dueMs := a.untilMs
	if d.PlannedBy != "" {
		dueMs = a.plannedMs
		if dueMs <= v.nowMs {
			a.plannedMs = 0
		}
	}
	isByShift := d.Seq == v.morning.shiftSeq // a late shift change also ends the absences that are overdue
	if d.Actor == "system:timer" && (dueMs == 0 || isByShift) && d.PlannedBy == "" && d.Status == "available" {
		v.checkShiftStart(e, a)
	}
	if a.untilMs = max(d.Until.UnixMilli(), 0); d.Actor != "system:timer" || dueMs <= 0 || dueMs > v.nowMs {
		return
	}
	if d.PlannedBy == "" && a.untilMs == dueMs {
		return // an earlier timer, such as a missed offer's, has changed the status, and the absence has yet to end
	}
	if !isByShift && (d.PlannedBy == "" || dueMs > v.firedMs) { // of several plans, only the newest one's start is known
		v.checkSharedStart(a, dueMs)
	}
	if isByShift && v.morning.shiftDueMs != 0 { // the agent came back at the shift's instant, not at the absence's end
		dueMs = v.morning.shiftDueMs
	}
	v.lastTimedChange = timedPresenceChange{d.Seq, dueMs}
	v.returnReassignments = slices.DeleteFunc(v.returnReassignments, func(r reassignmentOnReturn) bool {
		t := v.team(r.conversation.team)
		m := t.members[a.id]
		if r.dueMs != dueMs || t.unknownConfigReason() != "" || m == nil || m.skips > 0 || a.id == r.conversation.avoid {
			return r.dueMs != dueMs
		}
		free := v.eligibilityOf(m, &r.conversation).possibleReasons() == 0
		if free {
			v.addViolation(CheckReturn, r.event, "it went back to %s, although %s came back at the same instant", r.conversation.avoid, a.id)
		}
		return free
	})
}

// trackEarlyReturn notes a turn that gives c back to an agent at their comeback.
func (v *Verifier) trackEarlyReturn(e *Event, c *conversation) {
	if v.has(simultaneousTimers) && e.Data.Seq == v.lastTimedChange.seq && e.Data.Decision.recipient() == c.avoid {
		v.returnReassignments = append(v.returnReassignments, reassignmentOnReturn{e, *c, v.lastTimedChange.dueMs})
	}
}
