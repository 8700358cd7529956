package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A route that has found an agent for a conversation must yield to any older customer who needs the same slot.
//
// Usually there is none, because a slot goes to the queues as soon as it is free. But an agent can have a free slot while a
// customer waits. For example, Ana has a capacity of one and returns from a break. She gets the oldest customer of her team's
// queue and closes that conversation, but the drain limit holds the next customer, Kim, back for some seconds. Meanwhile Lee,
// whose owner she is, writes. Lee would take the slot that Kim has waited for. So the route to the owner first assigns Kim,
// then finds Ana full, and treats Lee like any customer whose owner is full.
//
// The reason for which the older customer still waits decides how a route yields:
//
//   - The drain limit holds them back, or they wait for the agent by name. yieldToHeldBack assigns them now, and the caller
//     checks the agent's limits again.
//   - The entry has no step left to assign them. isBehindDeferredWork says so, and the caller waits or treats the agent as full.
//   - Their queue belongs to another team, and is served later in the entry. wouldOvertake says so to a rotation, which then
//     queues its conversation.
//   - Likewise, but an open offer would block the agent for that queue. wouldOfferEarly says so to an escalation or a new lap
//     of offers, which then waits.
//   - A withdrawn offer has just freed the slot. hasSlotToFill says so, and the conversation of that offer is queued.
//   - The command has just freed the slot, which only a policy override can see yet. wouldTakeFreedSlot says so, and the
//     conversation is queued.
//
// Only yieldToHeldBack changes the state. Conversations that already wait are put in order by serveInOrder.

// yieldToHeldBack is serveHeldBackConversation for a conversation that is being routed. It serves all
// conversations that c must not displace, as far as the entry has steps, and reports whether it
// served any.
func (tx *Tx) yieldToHeldBack(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) (served bool) {
	tx.runInFrame(ownRouting, frame{routing: c.Handle}, func() {
		for {
			named := tx.firstNamedNeedingSlot(team, c, agent)
			isNobodyAhead := named.conversation == nil && tx.firstHeldBackConversation(team, c, agent) == 0
			if isNobodyAhead || !tx.spendBudgetStep() {
				return
			}
			if named.conversation != nil {
				tx.serveInOrder(named, store.QueueResumed)
			} else {
				tx.serveHeldBackConversation(team, c, agent, store.QueueResumed)
			}
			served = true
		}
	})
	return served
}

// firstNamedNeedingSlot returns the first conversation that waits for the agent by name, and could lose a slot if they got c.
func (tx *Tx) firstNamedNeedingSlot(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) match {
	if tx.HasNoCapacityLimits() || c.ClosesOnAssignment() || !servesLongestWaiting(tx.State) {
		return match{}
	}
	return tx.firstNamedFor(claimantOf(c, team, agent))
}

// yieldToHeldBackIfEnabled is yieldToHeldBack for the routes that need feature.AllRoutesYieldToQueue:
// escalations, fallback agents, deputies, reopened conversations, and those that follow a new owner.
func (tx *Tx) yieldToHeldBackIfEnabled(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) (served bool) {
	return tx.Has(feature.AllRoutesYieldToQueue) && tx.yieldToHeldBack(team, c, agent)
}

// yieldToHeldBackForDeputy calls yieldToHeldBackIfEnabled for the agent who would get c in place of
// the named one.
func (tx *Tx) yieldToHeldBackForDeputy(c *store.Conversation, named store.AgentHandle) (served bool) {
	for team := c.Assignment.Team; ; served = true {
		agent, _ := tx.agentOrDeputy(c, named)
		direct := directAssignment{route: routeFallback, conversation: c, team: team, agent: agent}
		if direct.failedChecks(tx.State)&checkLimits != 0 || !tx.yieldToHeldBackIfEnabled(team, c, agent) {
			return served
		}
	}
}

// pickInQueueOrder is like pickNext, but first calls yieldToHeldBack for the chosen member.
func (tx *Tx) pickInQueueOrder(team store.Team, c *store.Conversation) turnPick {
	for {
		if ch := pickNext(tx.State, team, c); !ch.Found || !tx.yieldToHeldBack(team.Handle, c, store.AgentHandle(ch.Next.Agent)) {
			return ch
		}
	}
}

// isBehindDeferredWork reports whether giving c to the agent in team would take a slot from an earlier conversation, which this
// entry has no step left to assign. A route that has yielded must then wait, or treat the agent as full.
func (tx *Tx) isBehindDeferredWork(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) bool {
	if tx.steps > 0 || agent == 0 || !tx.Has(feature.RoutesWaitForSteps) {
		return false
	}
	stored, _ := tx.Conversations.Get(c.Handle)
	isBehindReservation := stored.LoadKey().Agent != agent && tx.isBehindDeferredReservation(team, c, agent)
	return isBehindReservation || tx.firstHeldBackConversation(team, c, agent) != 0
}

// isBehindDeferredReservation reports whether c could take a slot from an earlier conversation that waits for the agent by name,
// and that this entry has no step left to assign.
func (tx *Tx) isBehindDeferredReservation(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) bool {
	if tx.steps > 0 || !tx.Has(feature.Settling) || tx.HasNoCapacityLimits() || c.ClosesOnAssignment() {
		return false
	}
	earlier := tx.firstNamedFor(claimantOf(c, team, agent)).conversation
	return earlier != nil && earlier.Handle != c.Handle
}

// wouldOvertake reports whether giving the arriving conversation c to the agent would overtake one in
// another team's unserved queue. Other queues hold nothing that the agent can take.
func (tx *Tx) wouldOvertake(team store.Team, c store.Conversation, agent store.AgentHandle) bool {
	earlier, found := tx.firstQueuedAhead(team, c.QueueKey(), agent)
	return found && earlier.Handle != c.Handle
}

// wouldOfferEarly reports whether a turn in team would offer c to the agent ahead of a queue that is left to serve. An open offer
// blocks the agent for that queue, however many slots are free.
func (tx *Tx) wouldOfferEarly(team store.Team, c *store.Conversation, agent store.AgentHandle) bool {
	mayBeEarly := team.Rotation.OfferMs > 0 && tx.Queues.Unserved.Len() > 0
	return mayBeEarly && tx.Has(feature.RoutesWaitForSteps) && tx.wouldOvertake(team, *c, agent)
}

// hasSlotToFill reports whether the current command has freed a slot of the agent that a queue may have a claim to. Until
// fillFreedSlots has run, the agent's verdicts do not show that slot.
func (tx *Tx) hasSlotToFill(agent store.AgentHandle) bool {
	return tx.Queues.Len() > 0 && slices.ContainsFunc(tx.freedSlots, func(v freedSlot) bool { return v.Agent == agent })
}

// wouldTakeFreedSlot reports whether the arriving conversation c would take a slot that the current
// command has freed, before the queues are served. Only a policy override sees such a slot.
func (tx *Tx) wouldTakeFreedSlot(c *store.Conversation, agent store.AgentHandle) bool {
	return tx.Has(feature.QueueOrderAcrossTeams) && c.PolicyOverride() != store.PolicyOverride{} && tx.Queues.Len() > 0 &&
		slices.ContainsFunc(tx.freedSlots, func(v freedSlot) bool { return v.Agent == agent })
}
