package teams

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// maxOffShiftWarnings is how many agents get a warning of their own. One more warning counts the rest.
const maxOffShiftWarnings = 10

// warnOfAvailableOffShift names the agents whose status has begun to follow a schedule, and who are available outside their
// shifts. Only the end of a shift signs an agent off, so they would get conversations through a whole weekend.
func warnOfAvailableOffShift(d rest.Applied, put fsm.PutSchedule) (warnings []render.WarningView) {
	const code = "available_off_shift"
	v := d.State
	schedule, _ := v.Schedules.ByID(put.ID)
	earlier := listShiftFollowers(v, findPreviousRow[store.Schedule](v, d.Subject, schedule.Revision))
	count := 0
	for _, handle := range listShiftFollowers(v, schedule) {
		if _, wasFollowing := slices.BinarySearch(earlier, handle); wasFollowing || !isAvailableOffShift(v, handle) {
			continue
		}
		count++
		if count <= maxOffShiftWarnings {
			warnings = append(warnings, render.Warningf(code,
				"agent %s is available outside their shifts, and gets conversations until their next shift ends; "+
					"sign them off (rondo agent unavailable %[1]s)", v.Agents.IDOf(handle)))
		}
	}
	if more := count - maxOffShiftWarnings; more > 0 {
		detail := fmt.Sprintf("other agents who are available outside their shifts: %d; find them (rondo agent list), and sign them off", more)
		warnings = append(warnings, render.WarningView{Code: code, Detail: detail})
	}
	return warnings
}

// listShiftFollowers returns the agents whose status a schedule sets, in handle order.
func listShiftFollowers(v *store.State, schedule store.Schedule) []store.AgentHandle {
	if !schedule.Presence || schedule.Removed {
		return nil
	}
	var roster store.Roster
	for _, shift := range schedule.Hours.Shifts {
		roster = append(roster, shift.Agents...)
	}
	return roster.Handles(v, nil)
}

// isAvailableOffShift is false for an agent with a lease, which signs them off when they leave.
func isAvailableOffShift(v *store.State, handle store.AgentHandle) bool {
	agent, _ := v.Agents.GetUnlessRemoved(handle)
	if agent.Presence.Status.String() != "available" || agent.Presence.Lease.PeriodMs != 0 {
		return false
	}
	for schedule := range v.Schedules.ControllingPresenceOf(v, handle) {
		if v.IsOnShift(schedule, handle) {
			return false
		}
	}
	return true
}
