package store

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
)

// maxAlertDeputies limits a chain of absent deputies, which can be a cycle.
const maxAlertDeputies = 8

// notifySupervisors notifies the people who are responsible for a team and have access to inbox. A nil inbox
// stands for the whole team.
func (n *noticeBuilder) notifySupervisors(handle TeamHandle, kind NoticeKind, inbox *Inbox) {
	s := n.state
	if !s.Has(feature.AlertsReachOnDuty) {
		n.legacyNotifySupervisors(handle, kind, inbox)
		return
	}
	team, _ := s.Teams.Get(handle)
	hasAccess := func(agent AgentHandle) bool {
		if inbox != nil {
			return s.MayFollowInInbox(*inbox, agent)
		}
		return slices.Contains(team.Supervisors, agent) || s.mayHearOfTeam(handle, agent)
	}
	for _, agent := range s.chooseRecipients(team, kind, hasAccess) {
		n.add(agent, kind)
	}
}

// chooseRecipients returns the team's supervisors who are on duty, or else their deputies, or else the admins, or else
// other supervisors. A team without a supervisor of its own has all supervisors, and always the admins.
//
// Invariant: absences never leave an alert without a recipient.
func (s *State) chooseRecipients(team Team, kind NoticeKind, hasAccess func(AgentHandle) bool) []AgentHandle {
	canAct := func(agent *Agent) bool {
		return !agent.Removed && !agent.Suspended && agent.Kind != Bot && hasAccess(agent.Handle)
	}
	own := s.filterAgents(team.Supervisors, canAct)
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

func (s *State) filterAgents(agents []AgentHandle, keep func(*Agent) bool) (kept []AgentHandle) {
	for _, handle := range agents {
		if agent := s.Agents.Find(handle); agent != nil && keep(agent) {
			kept = append(kept, handle)
		}
	}
	return kept
}
