package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// offDutyStatus returns the status that takes an agent out of their rotations. A suspension does that by itself, and
// must leave nothing behind.
func (tx *Tx) offDutyStatus(agent *store.Agent) rotation.Status {
	if tx.Has(feature.SharedAttendance) && !agent.Suspended && isSkippedOnlyWhenAway(tx.State, agent.Handle) {
		return rotation.StatusAway
	}
	return rotation.StatusUnavailable
}

// isSkippedOnlyWhenAway reports whether one of the agent's teams, or a rule that assigns to it, has assign_to not_away.
func isSkippedOnlyWhenAway(s *store.State, agent store.AgentHandle) bool {
	isMemberOf := map[store.TeamID]bool{}
	for handle := range s.Members.TeamsOf(agent) {
		team := s.Teams.Find(handle)
		if team.Rotation.AssignTo == rotation.AssignToNotAway {
			return true
		}
		isMemberOf[team.ID] = true
	}
	for _, trigger := range store.TriggerNames() {
		for rule := range s.Rules.PublishedFor(trigger) {
			for _, instruction := range store.NewRuleProgram(rule.Live.Steps) {
				if step := instruction.Step.Assign; step != nil && isMemberOf[step.Team] && step.AssignTo == rotation.AssignToNotAway.String() {
					return true
				}
			}
		}
	}
	return false
}
