package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// recordStepConstraints records the step's constraints for team on c. The caller stores c.
func recordStepConstraints(s *store.State, c *store.Conversation, step *store.AssignStep, team store.Team) {
	policy, overrides := rotation.ParsePolicy(step.AssignTo)
	strategy, chooses := store.NumberOf(store.StrategyNames, step.Strategy)
	override := store.PolicyOverride{FewerThan: step.FewerThan, AnyLoad: step.IgnoreLimit}
	if overrides {
		override.AssignTo = 1 + uint8(policy)
	}
	if chooses {
		override.Strategy = 1 + uint8(strategy)
	}
	if step.Schedule != "" {
		override.Shift, _ = store.ScheduleNamed(s, step.Schedule)
	}
	c.Home = team.Handle
	next := store.Narrowing{Team: team.Handle, Requires: step.Required(store.CustomerOf(s, *c)), Override: override}
	c.Narrowed = &next
}
