package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// handedOver reports whether the named shift is active in both was and row, with different
// agents. Editing the agents of a shift that has no stints does not count.
func handedOver(was, row store.Schedule, name string) bool {
	at := func(r store.Schedule) int {
		return slices.IndexFunc(r.Hours.Shifts, func(s store.ShiftRow) bool { return s.Name == name })
	}
	before, after := at(was), at(row)
	if before < 0 || after < 0 || was.Ahead.On>>(1+before)&1 == 0 || row.Ahead.On>>(1+after)&1 == 0 {
		return false
	}
	goesRound := func(s store.Stint) bool { return int(s.Shift) == after }
	return slices.ContainsFunc(row.Ahead.Stints, goesRound) && !slices.Equal(was.ToldDuty(before).Agents, row.ToldDuty(after).Agents)
}
