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
	isSet: func(s subject) bool { return !s.state.SeesRepliesIn(&s.inbox) },
}}

var reportedReplies = Condition{Name: "reported_replies", code: "replies_not_seen", check: func(s subject) *unmetCondition {
	dependents := s.listReplyDependents()
	if len(dependents) == 0 || s.state.MeasuresReplies(s.inbox.Handle) {
		return nil
	}
	return &unmetCondition{
		problem: mention.Sprintf("Rondo sees no replies in inbox %q, so every customer counts as unanswered for ", s.inbox.ID) +
			strings.Join(dependents, " and "),
		fix:     "remove what depends on replies, or report them and set assignment.unanswered_waits to alert",
		command: s.formatInboxCommand("--unanswered-waits alert"),
	}
}}

// listReplyDependents names the targets, escalations and rules that wait for a reply in the inbox.
func (s subject) listReplyDependents() (names []string) {
	if s.inbox.ServiceLevel.WithinMs != 0 {
		names = append(names, "its service level target")
	}
	for _, id := range s.listTeamsOfInbox() {
		team, _ := s.state.Teams.ByID(id)
		if team.ServiceLevel.WithinMs != 0 && s.inbox.ServiceLevel.WithinMs == 0 {
			names = append(names, mention.Sprintf("the service level target of team %q", id))
		}
		if escalatesWithoutReply(team) {
			names = append(names, mention.Sprintf("the escalations of team %q", id))
		}
		for rule := range s.state.Rules.PublishedIn(store.OnNoReply, store.RuleScope{Inbox: s.inbox.ID, Team: id}) {
			if name := mention.Sprintf("rule %q", rule.ID); coversInbox(rule.Live.On, s.inbox.ID, id) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func escalatesWithoutReply(team store.Team) bool {
	return slices.ContainsFunc(team.Escalations, func(step store.EscalationStep) bool {
		return step.When == store.WhenNoFirstReply || step.When == store.WhenNoReply
	})
}

// listTeamsOfInbox returns the inbox's team, which may be "", and the teams to which rules send its arrivals.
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
		if !s.state.SeesRepliesIn(&inbox) && slices.Contains(s.listTeamsOfInbox(), written.team.ID) {
			findings = append(findings, checkSettings(replySettings, s)...)
		}
	}
	return findings
}
