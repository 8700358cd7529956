package store

import (
	"slices"

	"github.com/rondohq/rondo/rotation"
)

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

// legacyChooseRecipients is findReaders for level 14, at which anyone on duty ends the search.
func (s *State) legacyChooseRecipients(own []AgentHandle, kind NoticeKind, canAct func(*Agent) bool) []AgentHandle {
	isOnDuty := func(agent *Agent) bool { return s.isOnDuty(agent) && canAct(agent) }
	isReachable := func(agent *Agent) bool { return isOnDuty(agent) && agent.ChannelsFor(kind) != 0 }
	if found := s.findSupervisorsOrDeputies(own, isReachable); len(found) > 0 {
		return found
	}
	if len(own) > 0 && len(s.filterAgents(own, isOnDuty)) == len(own) {
		return own // they have all muted the kind, which is no reason to trouble others
	}
	all := s.filterAgents(slices.Collect(s.Agents.supervisors.From(0)), canAct)
	admins := s.filterAgents(all, func(agent *Agent) bool { return agent.Role == RoleAdmin })
	others := s.filterAgents(all, func(agent *Agent) bool { return agent.Role != RoleAdmin })
	found := s.findSupervisorsOrDeputies(admins, isReachable)
	if len(own) == 0 || len(found) == 0 {
		found = append(found, s.findSupervisorsOrDeputies(others, isReachable)...)
	}
	isBackSoon := func(agent *Agent) bool { return !agent.IsOnTimeOff() && agent.ChannelsFor(kind) != 0 }
	for _, list := range [][]AgentHandle{found, s.filterAgents(own, isBackSoon), s.filterAgents(all, isBackSoon), slices.Concat(own, all)} {
		if len(list) > 0 {
			slices.Sort(list)
			list = slices.Compact(list)
			return list[:min(len(list), MaxSupervisorsNotified)]
		}
	}
	return nil
}

// findSupervisorsOrDeputies returns the reachable supervisors or, if there are none, their nearest reachable deputies.
func (s *State) findSupervisorsOrDeputies(supervisors []AgentHandle, isReachable func(*Agent) bool) []AgentHandle {
	candidates := supervisors
	for range 1 + maxAlertDeputies {
		if found := s.filterAgents(candidates, isReachable); len(found) > 0 {
			return found
		}
		var deputies []AgentHandle
		for _, handle := range candidates {
			if deputy := s.Agents.Find(handle).Presence.Deputy; deputy != 0 {
				deputies = append(deputies, deputy)
			}
		}
		candidates = deputies
	}
	return nil
}
