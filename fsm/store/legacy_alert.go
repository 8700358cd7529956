package store

import "github.com/rondohq/rondo/rotation"

// legacyIsAtWork is IsAtWork before SharedAttendance, when only an agent who had never had a status needed none.
func (s *State) legacyIsAtWork(agent *Agent, handle TeamHandle) bool {
	if agent.Removed || agent.Suspended {
		return false
	}
	if agent.LatestPresence != 0 || agent.Presence.Status == rotation.StatusAvailable {
		return agent.Presence.Status == rotation.StatusAvailable
	}
	team := s.Teams.Find(handle)
	return agent.Kind == Bot || team != nil && team.Rotation.AssignTo != rotation.AssignToAvailable && !s.isOffShift(agent.Handle)
}

// legacyAlertRecipients ignores absences, as before AlertsReachOnDuty.
func (s *State) legacyAlertRecipients(team Team, canAct func(AgentHandle) bool) (recipients []AgentHandle) {
	for _, agent := range team.Supervisors {
		if canAct(agent) {
			recipients = append(recipients, agent)
		}
	}
	if len(recipients) > 0 {
		return recipients
	}
	for agent := range s.Agents.supervisors.From(0) {
		if len(recipients) < MaxSupervisorsNotified && canAct(agent) {
			recipients = append(recipients, agent)
		}
	}
	return recipients
}

// legacyNotifySupervisors ignores absences, as before AlertsReachOnDuty.
func (n *noticeBuilder) legacyNotifySupervisors(handle TeamHandle, kind NoticeKind, inbox *Inbox) {
	team, _ := n.state.Teams.Get(handle)
	found := false
	for _, agent := range team.Supervisors {
		if row, _ := n.state.Agents.Get(agent); !row.Suspended && (inbox == nil || n.state.MayFollowInInbox(*inbox, agent)) {
			n.add(agent, kind)
			found = true
		}
	}
	if found {
		return
	}
	asked := 0
	for agent := range n.state.Agents.supervisors.From(0) {
		if asked++; asked > MaxSupervisorsNotified {
			return
		}
		if inbox == nil && n.state.mayHearOfTeam(handle, agent) || inbox != nil && n.state.MayFollowInInbox(*inbox, agent) {
			n.add(agent, kind)
		}
	}
}
