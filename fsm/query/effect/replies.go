package effect

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// replySettings is not part of InboxSettings, because what waits for an unseen reply does not lose its effect. It fires for
// every customer.
var replySettings = []Setting{{
	Path: "assignment.unanswered_waits", Needs: []Condition{reportedReplies},
	isSet: func(s subject) bool { return s.hasUnseenReplies() },
}}

// UnseenRepliesCode is the warning code for a target, escalation or rule that waits for replies that are not reported.
const UnseenRepliesCode = "replies_not_seen"

var reportedReplies = Condition{Name: "reported_replies", code: UnseenRepliesCode, check: func(s subject) *unmetCondition {
	dependents := s.listReplyDependents()
	if len(dependents) == 0 || s.state.MeasuresReplies(s.inbox.Handle) {
		return nil
	}
	var names []string
	for _, dependent := range dependents {
		names = append(names, dependent.name)
	}
	missing := dependents[0].remedy
	if s.state.GetsUnseenTickets(s.inbox.Handle) {
		missing.problem = mention.Sprintf("Rondo sees no replies to the tickets in inbox %q, so they are exempt from ", s.inbox.ID) +
			strings.Join(names, " and ") + " (if agents click Mark as replied, set replies=marked on the connector)"
		return &missing
	}
	missing.problem = mention.Sprintf("Rondo sees no replies in inbox %q, so every customer counts as unanswered for ", s.inbox.ID) +
		strings.Join(names, " and ")
	return &missing
}}

func (s subject) hasUnseenReplies() bool {
	return !s.state.SeesRepliesIn(&s.inbox) || s.state.GetsUnseenTickets(s.inbox.Handle)
}

// A replyDependent is a target, escalation or rule that waits for a reply.
type replyDependent struct {
	name   string
	remedy unmetCondition
}

func (s subject) listReplyDependents() (dependents []replyDependent) {
	add := func(name string, remedy unmetCondition) {
		if !slices.ContainsFunc(dependents, func(d replyDependent) bool { return d.name == name }) {
			dependents = append(dependents, replyDependent{name, remedy})
		}
	}
	if s.inbox.ServiceLevel.WithinMs != 0 {
		add("its service level target", unmetCondition{fix: "remove the target", command: s.formatInboxCommand("--sla-within=")})
	}
	for _, id := range s.listTeamsOfInbox() {
		team, _ := s.state.Teams.ByID(id)
		if team.ServiceLevel.WithinMs != 0 && s.inbox.ServiceLevel.WithinMs == 0 {
			add(mention.Sprintf("the service level target of team %q", id),
				unmetCondition{fix: "remove the target", command: mention.Sprintf("rondo team set %s --sla-within=", id), team: id})
		}
		if escalatesWithoutReply(team) {
			add(mention.Sprintf("the escalations of team %q", id), describeEscalationRemoval(team))
		}
		for rule := range s.state.Rules.PublishedIn(store.OnNoReply, store.RuleScope{Inbox: s.inbox.ID, Team: id}) {
			if coversInbox(rule.Live.On, s.inbox.ID, id) {
				add(mention.Sprintf("rule %q", rule.ID),
					unmetCondition{fix: "pause the rule", command: mention.Sprintf("rondo rule pause %s", rule.ID), rule: rule.ID})
			}
		}
	}
	return dependents
}

func describeEscalationRemoval(team store.Team) unmetCondition {
	command := mention.Sprintf("rondo team set %s --escalate=", team.ID)
	if slices.ContainsFunc(team.Escalations, func(step store.EscalationStep) bool { return !waitsForReply(step) }) {
		command += "STEP_TO_KEEP" // the flag replaces all steps
	}
	return unmetCondition{fix: "remove the steps that wait for a reply", command: command, team: team.ID}
}

func waitsForReply(step store.EscalationStep) bool {
	return step.When == store.WhenNoFirstReply || step.When == store.WhenNoReply
}

func escalatesWithoutReply(team store.Team) bool {
	return slices.ContainsFunc(team.Escalations, waitsForReply)
}

// ListTeamsOfInbox returns the inbox's team, which may be "", and the teams to which rules send its arrivals.
func ListTeamsOfInbox(state *store.State, inbox store.Inbox) []store.TeamID {
	team, _ := state.Teams.Get(inbox.Team)
	return subject{state: state, team: team, inbox: inbox}.listTeamsOfInbox()
}

func (s subject) listTeamsOfInbox() []store.TeamID {
	teams := []store.TeamID{s.team.ID}
	for rule := range s.rulesRoutingArrivals() {
		for _, instruction := range store.NewRuleProgram(rule.Live.Steps) {
			if step := instruction.Step.Assign; step != nil && !slices.Contains(teams, step.Team) {
				teams = append(teams, step.Team)
			}
		}
	}
	return teams
}

// checkRepliesForTeam repeats, for the write of a team that depends on replies, the findings of its inboxes.
func checkRepliesForTeam(written subject) (findings []Finding) {
	if !isTeamWrite(written) || written.team.ServiceLevel.WithinMs == 0 && !escalatesWithoutReply(written.team) {
		return nil
	}
	for inbox := range written.state.Inboxes.AscendByID("") {
		team, _ := written.state.Teams.Get(inbox.Team)
		s := subject{state: written.state, team: team, inbox: inbox}
		if s.hasUnseenReplies() && slices.Contains(s.listTeamsOfInbox(), written.team.ID) {
			findings = append(findings, checkSettings(replySettings, s)...)
		}
	}
	return findings
}
