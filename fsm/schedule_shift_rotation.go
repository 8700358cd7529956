package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// shiftChangedAgents reports whether the named shift is active in both was and row, with different
// agents. Before feature.ShiftEditsApplyAtOnce, editing the agents of a shift that has no stints does not count.
func (tx *Tx) shiftChangedAgents(was, row store.Schedule, name string) bool {
	at := func(r store.Schedule) int {
		return slices.IndexFunc(r.Hours.Shifts, func(s store.ShiftRow) bool { return s.Name == name })
	}
	before, after := at(was), at(row)
	if before < 0 || after < 0 || was.Horizon.On>>(1+before)&1 == 0 || row.Horizon.On>>(1+after)&1 == 0 {
		return false
	}
	isOfShift := func(s store.ShiftAssignment) bool { return int(s.Shift) == after }
	return (tx.Has(feature.ShiftEditsApplyAtOnce) || slices.ContainsFunc(row.Horizon.ShiftAssignments, isOfShift)) &&
		!slices.Equal(was.AppliedShift(before).Agents, row.AppliedShift(after).Agents)
}

// preserveShiftRotations sets the TurnOffset of each of shifts, so that it continues its rotation
// in was. A shift with a new name continues the one that it replaces in the list.
func (tx *Tx) preserveShiftRotations(was store.Schedule, shifts []store.ShiftRow) {
	if !tx.Has(feature.ShiftRotationKeepsTurn) {
		return
	}
	named := func(list []store.ShiftRow, name string) int {
		return slices.IndexFunc(list, func(s store.ShiftRow) bool { return s.Name == name })
	}
	for i, shift := range shifts {
		before := named(was.Hours.Shifts, shift.Name)
		if before < 0 && i < len(was.Hours.Shifts) && named(shifts, was.Hours.Shifts[i].Name) < 0 {
			before = i
		}
		if before >= 0 {
			shifts[i].TurnOffset = turnOffset(was, before, shift, tx.NowMs)
		}
	}
}

// turnOffset returns the offset with which shift continues the rotation of shift i of was. It is 0
// if the edit defines a new rotation, or if the rotation has not started.
func turnOffset(was store.Schedule, i int, shift store.ShiftRow, nowMs int64) uint16 {
	old := was.Hours.Shifts[i]
	if shift.Rotate == store.RotateNone || shift.Rotate != old.Rotate || shift.FirstDate != old.FirstDate || len(old.Agents) == 0 {
		return 0
	}
	if slices.Equal(shift.Agents, old.Agents) {
		return old.TurnOffset
	}
	turn, known := was.CurrentShiftTurn(i, nowMs)
	if running := was.Horizon.StateAt(nowMs)>>(1+i)&1 == 1; !known || turn < 0 && !running {
		return 0
	}
	entry, continues := successorInRoster(shift.Agents, old.Agents, old.EntryAt(turn))
	if !continues {
		return 0
	}
	n := len(shift.Agents)
	return uint16(((entry-int(turn))%n + n) % n)
}

// successorInRoster returns the index in list of the entry that takes over the turn of old[at]: the
// same entry, a new one in its place, or the next one that remains. It returns false if no entry
// remains, or if their order has changed.
func successorInRoster(list, old store.Roster, at int) (entry int, ok bool) {
	places := make([]int, len(old)) // of each old entry in list; -1 if it is gone
	for i, p := range old {
		places[i] = slices.Index(list, p)
	}
	kept := slices.DeleteFunc(slices.Clone(places), func(position int) bool { return position < 0 })
	if len(kept) == 0 || !slices.IsSorted(kept) {
		return 0, false
	}
	if places[at] < 0 && at < len(list) && !slices.Contains(kept, at) {
		return at, true
	}
	for places[at] < 0 {
		at = (at + 1) % len(old)
	}
	return places[at], true
}
