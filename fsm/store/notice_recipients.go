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

// chooseRecipients returns the team's supervisors who are on duty, and the deputies of the others; or else the admins; or else
// other supervisors. A team without a supervisor of its own has all supervisors and admins.
//
// Invariant: absences never leave an alert without a recipient.
func (s *State) chooseRecipients(team Team, kind NoticeKind, hasAccess func(AgentHandle) bool) []AgentHandle {
	canAct := func(agent *Agent) bool {
		return !agent.Removed && !agent.IsLockedOut() && agent.Kind != Bot && hasAccess(agent.Handle)
	}
	own := s.filterAgents(team.Supervisors, canAct)
	if s.Has(feature.AlertsReachReaders) {
		return s.findReaders(own, kind, canAct)
	}
	return s.legacyChooseRecipients(own, kind, canAct)
}

// findReaders searches until it finds someone whom a notifier reaches. If there is no such person, the console has to do.
func (s *State) findReaders(own []AgentHandle, kind NoticeKind, canAct func(*Agent) bool) []AgentHandle {
	hasMuted := func(agent *Agent) bool { return s.isOnDuty(agent) && agent.ChannelsFor(kind) == 0 }
	if len(own) > 0 && len(s.filterAgents(own, hasMuted)) == len(own) {
		return own // that is no reason to trouble others
	}
	all := s.filterAgents(slices.Collect(s.Agents.supervisors.From(0)), canAct)
	admins := s.filterAgents(all, func(agent *Agent) bool { return agent.Role == RoleAdmin })
	ranks := [][]AgentHandle{own, admins, all}
	if len(own) == 0 {
		ranks = [][]AgentHandle{all}
	}
	reach := s.newNotifierReach(kind)
	usesConsole := func(agent *Agent) bool { return agent.ChannelsFor(kind) != 0 }
	if len(reach.notifiers) > 0 {
		if found := s.searchRanks(ranks, canAct, reach.includes); len(found) > 0 {
			return found
		}
	}
	return s.searchRanks(ranks, canAct, usesConsole)
}

// searchRanks returns the first readers that it finds, and everyone on duty whom it has passed on the way. It returns nil if
// nobody reads.
func (s *State) searchRanks(ranks [][]AgentHandle, canAct, reads func(*Agent) bool) []AgentHandle {
	var passed []AgentHandle
	var candidates [][]AgentHandle
	for _, rank := range ranks {
		withDeputies := s.filterAgents(s.addDeputiesOfAbsent(rank, canAct, reads), canAct)
		candidates = append(candidates, withDeputies)
		passed = append(passed, s.filterAgents(withDeputies, s.isOnDuty)...)
		if readers := s.filterAgents(passed, reads); len(readers) > 0 {
			return joinRecipients(readers, passed)
		}
	}
	readsSoon := func(agent *Agent) bool { return !agent.IsOnTimeOff() && reads(agent) }
	for _, rank := range candidates {
		if readers := s.filterAgents(rank, readsSoon); len(readers) > 0 {
			return joinRecipients(readers, passed)
		}
	}
	if readers := s.filterAgents(slices.Concat(candidates...), reads); len(readers) > 0 {
		return joinRecipients(readers, passed)
	}
	return nil
}

// addDeputiesOfAbsent returns the agents, each with their chain of deputies up to the first reader who is on duty.
func (s *State) addDeputiesOfAbsent(agents []AgentHandle, canAct, reads func(*Agent) bool) (list []AgentHandle) {
	for _, handle := range agents {
		agent := s.Agents.Find(handle)
		for i := 0; agent != nil && i <= maxAlertDeputies; i++ {
			list = append(list, agent.Handle)
			if s.isOnDuty(agent) && canAct(agent) && reads(agent) {
				break
			}
			agent = s.Agents.Find(agent.Presence.Deputy)
		}
	}
	return list
}

// joinRecipients returns a sorted list within the limit, in which readers take precedence.
func joinRecipients(readers, others []AgentHandle) (list []AgentHandle) {
	for _, agent := range slices.Concat(readers, others) {
		if len(list) < MaxSupervisorsNotified && !slices.Contains(list, agent) {
			list = append(list, agent)
		}
	}
	slices.Sort(list)
	return list
}

// A notifierReach says to whom the cluster's notifiers deliver a kind of notice.
type notifierReach struct {
	state     *State
	kind      NoticeKind
	notifiers []Connector
}

func (s *State) newNotifierReach(kind NoticeKind) notifierReach {
	reach := notifierReach{state: s, kind: kind}
	for c := range s.Connectors.Active() {
		if ChannelOfNotifierKind(c.Kind) != 0 {
			reach.notifiers = append(reach.notifiers, c)
		}
	}
	return reach
}

// includes reports whether a notifier sends the kind to the agent, and is not failing to do so.
func (r notifierReach) includes(agent *Agent) bool {
	channels := agent.ChannelsFor(r.kind) | r.state.DefaultChannelsFor(agent, r.kind)
	return agent.Email != "" && slices.ContainsFunc(r.notifiers, func(c Connector) bool {
		failure, _ := r.state.FailedItems.ByID(c.Handle, NewItemID(ItemNotification, string(agent.ID)))
		return ChannelOfNotifierKind(c.Kind)&channels != 0 && !failure.IsVisible()
	})
}

func (s *State) filterAgents(agents []AgentHandle, keep func(*Agent) bool) (kept []AgentHandle) {
	for _, handle := range agents {
		if agent := s.Agents.Find(handle); agent != nil && keep(agent) {
			kept = append(kept, handle)
		}
	}
	return kept
}
