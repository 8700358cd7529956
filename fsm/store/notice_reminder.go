package store

import "slices"

// A reminder is a ConversationReminded whose Agent is its recipient: the assignee, or a colleague while the assignee is on time off.

const (
	// SummaryGatherMs is how long the reminders that share one message can be apart.
	SummaryGatherMs = 10_000

	// leavesSoonMs spans a weekend. A colleague whose own time off begins within it may not be at work before then.
	leavesSoonMs = 3 * DayMs
)

func (n *noticeBuilder) notifyOfReminder(c *Conversation) {
	if n.rec.Agent == c.CurrentAssignee() {
		n.rec.Actor = "" // the actor of the reminder did not choose its request
		n.add(n.rec.Agent, NoticeAssigned)
	} else {
		n.add(n.rec.Agent, NoticeWaiting)
	}
}

// SummaryRecipient returns the colleague to notify of c while its assignee is on time off, or 0. That is the first who is not
// on time off among the assignee's deputies, the team's supervisors and its members. If a notifier reaches none of those, it is
// one who has the console, or in the end a supervisor who is on time off too.
func (s *State) SummaryRecipient(c *Conversation) AgentHandle {
	inbox, _ := s.Inboxes.Get(s.AccessInboxOf(c))
	canAct := func(agent *Agent) bool {
		isActive := !agent.Removed && !agent.IsLockedOut() && !agent.NotOnboarded && agent.Kind != Bot
		isColleague := agent.Handle != c.Assignment.Assignee && agent.ChannelsFor(NoticeWaiting) != 0
		return isActive && isColleague && s.MayFollowInInbox(inbox, agent.Handle)
	}
	candidates := s.filterAgents(s.listSummaryCandidates(c), canAct)
	reach := s.newNotifierReach(NoticeWaiting)
	isIn := func(agent *Agent) bool { return !agent.IsOnTimeOff() }
	staysIn := func(agent *Agent) bool { return isIn(agent) && !s.leavesSoon(agent) }
	for _, list := range [][]AgentHandle{s.filterAgents(candidates, reach.includes), candidates} {
		for _, keep := range []func(*Agent) bool{staysIn, isIn} {
			if found := s.filterAgents(list, keep); len(found) > 0 {
				return found[0]
			}
		}
	}
	supervisors := s.filterAgents(candidates, func(agent *Agent) bool { return agent.Role >= RoleSupervisor })
	first, _ := First(slices.Values(slices.Concat(s.filterAgents(supervisors, reach.includes), supervisors)))
	return first
}

// listSummaryCandidates returns the people who can get a summary about c, in order of preference. Admins and other supervisors
// come last, unless the team has no supervisor of its own.
func (s *State) listSummaryCandidates(c *Conversation) (list []AgentHandle) {
	agent := s.Agents.Find(c.Assignment.Assignee)
	for range maxNotifiedDeputies {
		if agent = s.Agents.Find(agent.Presence.Deputy); agent == nil {
			break
		}
		list = append(list, agent.Handle)
	}
	team, _ := s.Teams.Get(c.Assignment.Team)
	all := slices.Collect(s.Agents.supervisors.From(0))
	list = append(list, team.Supervisors...)
	if len(team.Supervisors) == 0 {
		list = append(list, all...)
	}
	for _, m := range s.MembersOf(team.Handle) {
		list = append(list, m.Agent)
	}
	return append(list, all...)
}

func (s *State) leavesSoon(agent *Agent) bool {
	return slices.ContainsFunc(agent.PlansWithLeave(), func(plan PlannedPresence) bool {
		isLong := plan.UntilMs == 0 || plan.UntilMs > plan.FromMs+DayMs
		return plan.isTimeOff() && isLong && plan.FromMs <= s.NowMs+leavesSoonMs
	})
}
