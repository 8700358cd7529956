package effect

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

var (
	weightedStrategy    = requireStrategy(store.Weighted)
	fewestGivenStrategy = requireStrategy(store.FewestGiven)
)

// Presets set least_open_by under every strategy, so the advice also says how to keep the strategy.
var leastOpenStrategy = Condition{Name: "least_open_strategy", check: func(s subject) *unmetCondition {
	missing := requireStrategy(store.LeastOpen).check(s)
	if missing == nil {
		return nil
	}
	missing.fix = "reset it with --least-open-by overall, or " + missing.fix
	return missing
}}

func requireStrategy(strategy store.Strategy) Condition {
	return Condition{Name: strategy.String() + "_strategy", check: func(s subject) *unmetCondition {
		setsStrategy := func(step *store.AssignStep) bool { return step.Strategy == strategy.String() }
		if s.team.Rotation.Strategy == strategy || s.isTeamUsedByRule(setsStrategy) {
			return nil
		}
		flags := "--strategy " + strategy.String()
		if strategy == store.Weighted && s.team.Rotation.Order == store.OrderLeastRecent { // the two cannot be combined
			flags += " --order name"
		}
		return &unmetCondition{
			reason:  "the team's strategy is " + s.team.Rotation.Strategy.String(),
			fix:     "set rotation.strategy to " + strategy.String(),
			command: s.formatTeamCommand(flags),
		}
	}}
}

var memberWeights = Condition{Name: "member_weights", check: func(s subject) *unmetCondition {
	hasNothingToWeigh := s.team.Members < 2 || len(s.team.Roster) == 1 // a group has one weight for all its agents
	if s.team.Rotation.Strategy != store.Weighted || len(s.team.Weights) > 0 || hasNothingToWeigh {
		return nil
	}
	return &unmetCondition{
		reason:  "every member has the weight 1",
		fix:     "give a member a higher weight",
		command: mention.Sprintf("rondo team members add %s AGENT --weight 2", s.team.ID),
	}
}}

var autoAssign = Condition{Name: "auto_assign", check: func(s subject) *unmetCondition {
	if !s.team.AutoAssignOff {
		return nil
	}
	return &unmetCondition{
		reason:  mention.Sprintf("team %q does not assign automatically", s.team.ID),
		fix:     "turn on the team's auto_assign",
		command: s.formatTeamCommand("--auto-assign"),
	}
}}

var rotationForEscalations = Condition{Name: autoAssign.Name, check: func(s subject) *unmetCondition {
	needsRotation := func(step store.EscalationStep) bool {
		return step.When == store.WhenWaiting || step.Do == store.EscalateNext
	}
	missing := autoAssign.check(s)
	if missing == nil || !slices.ContainsFunc(s.team.Escalations, needsRotation) {
		return nil
	}
	missing.problem = "escalations of queued conversations, and those to the next agent, have no effect, because " + missing.reason
	return missing
}}

var presenceCounts = Condition{Name: "presence", check: func(s subject) *unmetCondition {
	if s.team.Rotation.AssignTo.String() != "anyone" {
		return nil
	}
	return &unmetCondition{
		reason:  "the team assigns to anyone, whatever their status",
		fix:     "set rotation.assign_to to available",
		command: s.formatTeamCommand("--assign-to available"),
	}
}}

var oneRotation = Condition{Name: "one_rotation", code: "turns_by_inbox", check: func(s subject) *unmetCondition {
	if s.team.Rotation.Order != store.OrderLeastRecent || s.team.Rotation.Per == store.PerTeam {
		return nil
	}
	return &unmetCondition{
		problem: "the order least_recently_assigned has no effect, because turns do not reorder a team with one rotation per inbox",
		fix:     "set rotation.per to team",
		command: s.formatTeamCommand("--per team"),
	}
}}

var stepAfterWait = Condition{Name: "fallback_step", check: func(s subject) *unmetCondition {
	if len(s.team.Rotation.NumberedSteps()) > 0 {
		return nil
	}
	return &unmetCondition{
		reason:  "no step follows its delay",
		fix:     "say where conversations go after it",
		command: s.formatTeamCommand(fmt.Sprintf("--fallback team_inbox@%d", s.team.Rotation.FallbackAfterMs/1000)),
	}
}}

var drainBurst = Condition{Name: "drain_burst", check: func(s subject) *unmetCondition {
	if s.team.Rotation.DrainsInBatches() {
		return nil
	}
	return &unmetCondition{
		reason:  "a returning member gets all queued conversations at once",
		fix:     "set rotation.drain_burst",
		command: s.formatTeamCommand("--drain-burst 3"),
	}
}}

var offers = Condition{Name: "offers", check: func(s subject) *unmetCondition {
	if s.team.Rotation.OfferMs > 0 {
		return nil
	}
	return &unmetCondition{
		reason:  "the team does not require acceptance",
		fix:     "set rotation.offer_seconds",
		command: s.formatTeamCommand("--offer-seconds 30"),
	}
}}

var offersToMiss = Condition{Name: offers.Name, code: "pause_without_offers", check: offers.check}

var respectCapacity = Condition{Name: "respect_capacity", check: func(s subject) *unmetCondition {
	if !s.team.Rotation.IgnoreCapacity {
		return nil
	}
	return &unmetCondition{
		reason:  mention.Sprintf("team %q ignores capacity when it assigns", s.team.ID),
		fix:     "turn on the team's rotation.respect_capacity",
		command: s.formatTeamCommand("--respect-capacity"),
	}
}}

var teamMembership = Condition{Name: "team_membership", check: func(s subject) *unmetCondition {
	for _, limit := range s.team.Rate.Agents {
		agent, exists := s.state.Agents.GetUnlessRemoved(limit.Agent)
		if _, isMember := s.state.Members.Lookup(s.team.Handle, limit.Agent); exists && !isMember {
			return &unmetCondition{
				problem: mention.Sprintf("rate.agents has no effect on agent %q, who is not a member", agent.ID),
				fix:     "add the agent to the team",
				command: mention.Sprintf("rondo team members add %s %s", s.team.ID, agent.ID),
			}
		}
	}
	return nil
}}

// A conversation from any inbox can be transferred to the team, so any inbox's hours can count.
var anyOfficeHours = Condition{Name: "office_hours", check: func(s subject) *unmetCondition {
	if s.state.Inboxes.Hours.Len() > 0 {
		return nil
	}
	return &unmetCondition{
		reason:  "no inbox has office hours",
		fix:     "set assignment.hours in the team's inboxes",
		command: "rondo inbox set INBOX --hours SCHEDULE",
	}
}}

var officeHours = Condition{Name: "office_hours", check: func(s subject) *unmetCondition {
	if s.inbox.Rules.Hours != 0 {
		return nil
	}
	return &unmetCondition{
		reason:  "the inbox has no office hours",
		fix:     "set assignment.hours to a schedule",
		command: s.formatInboxCommand("--hours SCHEDULE"),
	}
}}

var outsideHoursAction = Condition{Name: "outside_hours", code: "assigns_outside_hours", check: func(s subject) *unmetCondition {
	decideWhatIsOwed := !s.state.SeesRepliesIn(&s.inbox) && s.state.AttendanceHoursOf(&s.inbox).AreKnown()
	if s.inbox.Rules.Outside != store.OutsideAssign || s.inbox.Mode == store.ModeManual || decideWhatIsOwed {
		return nil
	}
	return &unmetCondition{
		problem: "the inbox still assigns outside its office hours, which count only for service levels, escalations and reports",
		fix:     "to hold conversations until it opens, set assignment.outside_hours to wait",
		command: s.formatInboxCommand("--outside-hours wait"),
	}
}}

var rotationMode = Condition{Name: "rotation_mode", check: func(s subject) *unmetCondition {
	if s.inbox.Mode == store.ModeRotation {
		return nil
	}
	return &unmetCondition{
		reason:  fmt.Sprintf("the inbox is in %s mode", s.inbox.Mode),
		fix:     "set assignment.mode to rotation",
		command: s.formatRotationCommand(),
	}
}}

var automaticMode = Condition{Name: "automatic_mode", check: func(s subject) *unmetCondition {
	if s.inbox.Mode != store.ModeManual {
		return nil
	}
	return rotationMode.check(s)
}}

var modeForTeam = Condition{Name: "automatic_mode", code: "manual_mode", check: func(s subject) *unmetCondition {
	wasAlreadyManual := s.previous.Handle != 0 && s.previous.Mode == store.ModeManual // otherwise the request has chosen the mode
	if s.inbox.Mode != store.ModeManual || !wasAlreadyManual {
		return nil
	}
	return &unmetCondition{
		problem: "the inbox has a team but is in manual mode, so only rules assign its conversations",
		fix:     "to assign all of them, set assignment.mode to rotation",
		command: s.formatRotationCommand(),
	}
}}

var defaultAssigneeMode = Condition{
	Name: "default_assignee_mode",
	code: "default_assignee_turned_off",
	check: func(s subject) *unmetCondition {
		if s.inbox.Mode == store.ModeDefaultAssignee {
			return nil
		}
		return &unmetCondition{
			problem: fmt.Sprintf("assignment.agent has no effect in %s mode, so the default assignee was cleared", s.inbox.Mode),
			fix:     "to assign everything to that agent, set assignment.mode to default_assignee",
			command: s.formatInboxCommand("--mode default_assignee --agent " + mention.ID(s.state.Agents.IDOf(s.inbox.Rules.DefaultAssignee))),
		}
	},
}

var inboxTeam = Condition{Name: "team", check: func(s subject) *unmetCondition {
	if s.inbox.Team != 0 {
		return nil
	}
	return &unmetCondition{
		reason:  "the inbox has no team",
		fix:     "set assignment.team",
		command: s.formatInboxCommand("--team TEAM"),
	}
}}

var companyByDomain = Condition{Name: "company_by_domain", check: func(s subject) *unmetCondition {
	if s.inbox.SameCompany.By != store.ByField {
		return nil
	}
	return &unmetCondition{
		reason:  "the inbox recognises colleagues only by their company field",
		fix:     "set assignment.same_company.by to both",
		command: s.formatInboxCommand("--same-company both"),
	}
}}

var inboxAccess = Condition{Name: "inbox_access", code: "member_no_access", check: func(s subject) *unmetCondition {
	if len(s.inbox.People.Access) == 0 {
		return nil
	}
	for _, agent := range store.ExpandRoster(s.state, s.inbox.People.Members) {
		if !s.state.AgentHasAccess(s.inbox, agent.Handle) {
			return &unmetCondition{
				problem: mention.Sprintf("member %q has no access to the inbox and will never be picked", agent.ID),
				fix:     "add the agent to the access list",
				command: mention.Sprintf("rondo inbox access add %s %s", s.inbox.ID, agent.ID),
			}
		}
	}
	return nil
}}

func (s subject) formatTeamCommand(flags string) string {
	return mention.Sprintf("rondo team set %s %s", s.team.ID, flags)
}

func (s subject) formatInboxCommand(flags string) string {
	return mention.Sprintf("rondo inbox set %s %s", s.inbox.ID, flags)
}

func (s subject) formatRotationCommand() string {
	if s.inbox.Team == 0 {
		return s.formatInboxCommand("--mode rotation --team TEAM")
	}
	return s.formatInboxCommand("--mode rotation")
}
