package store

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/rotation"
)

// IsAtWork reports whether the agent can be expected to respond in a team. It judges a status as the team's rotation
// does, except that no policy hides a break, time off or the end of a shift: a customer is stranded by those even if
// the team assigns regardless.
func (s *State) IsAtWork(agent *Agent, handle TeamHandle) bool {
	if !s.Has(feature.SharedAttendance) {
		return s.legacyIsAtWork(agent, handle)
	}
	status := agent.Presence.Status
	switch {
	case agent.Removed, agent.IsLockedOut():
		return false
	case status == rotation.StatusAvailable, agent.Kind == Bot && agent.LatestPresence == 0:
		return true
	case status == rotation.StatusInBreak, agent.IsOnTimeOff():
		return false
	}
	team := s.Teams.Find(handle)
	if team == nil || rotation.Judge(status, team.Rotation.AssignTo) != rotation.Eligible {
		return false
	}
	// A team that assigns to anyone makes no judgement, so there it counts that the agent has signed off.
	hasSignedOff := team.Rotation.AssignTo == rotation.AssignToAnyone && agent.LeftMs != 0
	return !hasSignedOff && !s.isOffShift(agent.Handle)
}

// isOnDuty reports whether an alert can be expected to reach the agent. Supervisors often have no status.
func (s *State) isOnDuty(agent *Agent) bool {
	return agent.Presence.Status == rotation.StatusAvailable || !agent.IsOnTimeOff() && !s.isOffShift(agent.Handle)
}
