package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

func sortedLevels(levels map[string]uint8) (list []store.SkillLevel) {
	for skill, level := range levels { //tidy:ordered sorted below
		list = append(list, store.SkillLevel{Skill: skill, Level: level})
	}
	slices.SortFunc(list, func(a, b store.SkillLevel) int { return strings.Compare(a.Skill, b.Skill) })
	return list
}

func checkSkillLevels(c *store.Validator, levels map[string]uint8, skills []string) {
	for _, has := range store.CheckListLength(c, "/skill_levels", sortedLevels(levels), store.MaxAbilities) {
		switch pointer := store.FieldPointer("/skill_levels", has.Skill); {
		case !slices.Contains(skills, has.Skill):
			c.Add(pointer, "unknown_value", "%q is not in the agent's skills; add it to skills, or remove its level", store.TruncateText(store.ReplaceUnprintable(has.Skill)))
		case has.Level < 1 || has.Level > store.MaxSkillLevel:
			c.Add(pointer, "out_of_range", "a skill level must be from 1 to %d", store.MaxSkillLevel)
		}
	}
}

// nextRelaxStep returns the wait after which c's next step is due, or 0 if none is left.
func nextRelaxStep(c *store.Conversation) (seconds uint32) {
	for _, need := range c.StatedRequirement().Skills {
		for _, step := range need.Relax {
			if step.AfterSeconds > c.Relaxation.OrZero().Seconds && (seconds == 0 || step.AfterSeconds < seconds) {
				seconds = step.AfterSeconds
			}
		}
	}
	return seconds
}

// setRelaxationWait sets the wait up to which c's steps apply. The caller stores c.
func setRelaxationWait(c *store.Conversation, seconds uint32) {
	if c.Relaxation != nil {
		c.Relaxation = &store.Relaxation{Seconds: seconds, DueMs: c.Relaxation.DueMs}
	}
}

// isRelaxedByEarlierWait reports whether c is relaxed further than its wait allows. An escalation's offer begins a new wait,
// and is still made with the steps of the previous one.
func (tx *Tx) isRelaxedByEarlierWait(c *store.Conversation) bool {
	isAhead := int64(c.Relaxation.OrZero().Seconds)*1000 > tx.NowMs-c.Assignment.SinceMs
	return isAhead && c.Constraints == nil && tx.Has(feature.NewWaitsRelaxAnew)
}

// updateRelaxTimer sets or stops c's timer. The timer does not run during an offer; a step that
// became due meanwhile applies as soon as c waits again. consequences calls it for each record,
// before the caller stores c.
func (tx *Tx) updateRelaxTimer(c *store.Conversation) {
	if c.Relaxation == nil && c.Assignment.State != store.StateWaiting {
		return
	}
	was := c.Relaxation.OrZero()
	next := store.Relaxation{Seconds: was.Seconds}
	if c.Status == store.StatusClosed {
		next.Seconds = 0
	} else if seconds := nextRelaxStep(c); seconds != 0 && c.Assignment.State == store.StateWaiting {
		next.DueMs = c.Assignment.SinceMs + int64(seconds)*1000
	}
	if was.DueMs != 0 && was.DueMs != next.DueMs {
		tx.Timers.Delete(store.Timer{DueMs: was.DueMs, Kind: store.TimerRelax, Ref: uint64(c.Handle)})
	}
	if c.Relaxation = nil; next != (store.Relaxation{}) {
		c.Relaxation = new(next)
	}
	if next.DueMs != 0 {
		tx.Timers.Put(store.Timer{DueMs: next.DueMs, Kind: store.TimerRelax, Ref: uint64(c.Handle)})
	}
}

// relaxRequirements applies a conversation's next step and serves its queue.
func (tx *Tx) relaxRequirements(t store.Timer) {
	c, _ := tx.Conversations.Get(store.ConversationHandle(t.Ref))
	if c.Assignment.State != store.StateWaiting || c.Relaxation.OrZero().DueMs != t.DueMs {
		return
	}
	setRelaxationWait(&c, nextRelaxStep(&c))
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.RequirementRelaxed}, &c)
	tx.Conversations.Put(c)
	// Steps that are due together all apply before any is served, so that priority decides.
	if next, ok := tx.Timers.Earliest(); ok && next.Kind == store.TimerRelax && next.DueMs == t.DueMs {
		tx.serveQueueLater(c.Assignment.Team)
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	tx.serveQueue(team, store.RequirementRelaxed)
}

// recordStepConstraints records the step's constraints for team on c. The caller stores c.
func recordStepConstraints(s *store.State, c *store.Conversation, step *store.AssignStep, team store.Team) {
	policy, overrides := rotation.ParsePolicy(step.AssignTo)
	strategy, chooses := store.EnumValue(store.StrategyNames, step.Strategy)
	override := store.PolicyOverride{FewerThan: step.FewerThan, AnyLoad: step.IgnoreLimit}
	if overrides {
		override.AssignTo = 1 + uint8(policy)
	}
	if chooses {
		override.Strategy = 1 + uint8(strategy)
	}
	if step.Schedule != "" {
		override.Shift, _ = s.ScheduleHandleByID(step.Schedule)
	}
	c.HomeTeam = team.Handle
	next := store.RuleConstraints{Team: team.Handle, Requires: step.RequirementFor(s.ContactOf(*c)), Override: override}
	c.Constraints = &next
}

// settleNewMatches serves the conversations whose requirements more agents meet after an upgrade.
func (tx *Tx) settleNewMatches() {
	tx.scheduleEscalationRetries(0)
	for queue := range tx.Queues.All() {
		tx.planServing().addQueue(servingTarget{team: queue.Team, trigger: store.QueueResumed})
	}
}

// settleRegionsOfTeam follows a change of the regions that a team's members have. A region that one member gains or loses
// decides whether the members with its country may take its conversations.
func (tx *Tx) settleRegionsOfTeam(plan *servingPlan, team store.TeamHandle, trigger store.EventType) {
	if !tx.MatchesRegionSpellings() || tx.Teams.Find(team).Removed {
		return
	}
	tx.markStaleOffers()
	tx.scheduleEscalationRetries(0)
	for _, agent := range slices.Collect(tx.Members.DrainingIn(team)) {
		tx.endNeedlessDraining(team, agent)
	}
	if tx.Queues.Find(team) != nil {
		plan.addQueue(servingTarget{team: team, trigger: trigger})
		tx.planNamedWaits(plan, team, trigger)
	}
	for _, class := range reservationClasses(tx.State) {
		if class.Team == team { // deputies and the owners of accounts need the region too
			plan.agents = append(plan.agents, servingTarget{agent: class.Agent, trigger: trigger})
			tx.markReservationClass(class)
		}
	}
}
