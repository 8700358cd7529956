package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// spendDrainAllowance deducts a turn from a draining member's allowance.
func (tx *Tx) spendDrainAllowance(team store.Team, agent store.AgentHandle) {
	m, ok := tx.Members.Lookup(team.Handle, agent)
	if !ok || !m.Draining {
		return
	}
	if m.Allowance--; m.Allowance == 0 {
		if m.Verdict == rotation.Eligible {
			m.Verdict = rotation.DrainAllowance
		}
		m.AllowanceMs = tx.NowMs + team.Rotation.DrainIntervalMs
		tx.Timers.Put(m.Timer())
	}
	tx.Members.Put(m)
}

// hasQueuedFor reports whether the team's queue holds a conversation, other than without, that the
// agent could take if eligible.
func hasQueuedFor(s *store.State, team store.Team, agent store.AgentHandle, without store.ConversationHandle) bool {
	_, found := queueLineSearch{team: team.Handle, agent: agent, without: without, canTake: func(c *store.Conversation, agent store.AgentHandle) bool {
		return !c.WasOffered(agent) && assigneeCriteriaOf(s, team.Handle, c).allows(agent)
	}}.first(s)
	return found
}

// updateDrainingAfterDequeue is called after c leaves the queue. It ends draining for members who
// have nothing left to take.
func (tx *Tx) updateDrainingAfterDequeue(team store.Team, c *store.Conversation) {
	if _, drains := store.First(tx.Members.DrainingIn(team.Handle)); !drains {
		return
	}
	line := c.QueueLine()
	for at := range tx.Conversations.Lines.From(store.QueueLineKey{QueueLine: line, QueueKey: store.QueueKey{Team: team.Handle}}) {
		if at.Team != team.Handle || at.QueueLine != line {
			break
		}
		if at.Handle != c.Handle {
			return // anyone who could take c can take this one
		}
	}
	var criteria assigneeCriteria
	if isLargeTeam(tx.State, team) { // a search for each member is too costly, and those who could not take c have lost nothing
		criteria = assigneeCriteriaOf(tx.State, team.Handle, c)
	}
	for _, agent := range slices.Collect(tx.Members.DrainingIn(team.Handle)) {
		if criteria.allows(agent) && !hasQueuedFor(tx.State, team, agent, c.Handle) {
			tx.endDrainingOf(team, agent)
		}
	}
}

func (tx *Tx) endDrainingOf(team store.Team, agent store.AgentHandle) {
	m, _ := tx.Members.Lookup(team.Handle, agent)
	tx.Timers.Delete(m.Timer())
	m.Draining, m.Allowance, m.AllowanceMs = false, 0, 0
	if m.Verdict == rotation.DrainAllowance {
		m.Verdict = rotation.Eligible
		if servesLongestWaiting(tx.State) {
			tx.scheduleEscalationRetries(agent)
		}
	}
	tx.Members.Put(m)
}

// endNeedlessDraining ends draining for a member who can no longer take anything in the queue.
func (tx *Tx) endNeedlessDraining(handle store.TeamHandle, agent store.AgentHandle) {
	if !tx.Members.LookupRef(handle, agent).Draining {
		return
	}
	if team, _ := tx.Teams.Get(handle); !hasQueuedFor(tx.State, team, agent, 0) {
		tx.endDrainingOf(team, agent)
	}
}

// endDraining ends draining for all members, once the team's queue is empty.
func (tx *Tx) endDraining(team store.Team) {
	for {
		handle, ok := store.First(tx.Members.DrainingIn(team.Handle))
		if !ok {
			return
		}
		tx.endDrainingOf(team, handle)
	}
}

func (tx *Tx) refillDrainAllowance(team store.Team, agent store.AgentHandle) {
	m, ok := tx.Members.Lookup(team.Handle, agent)
	if !ok || !m.Draining {
		return
	}
	if !hasQueuedFor(tx.State, team, agent, 0) { // the agent can no longer take anything in the queue
		tx.endDrainingOf(team, agent)
		return
	}
	m.Allowance, m.AllowanceMs = 1, 0
	tx.Members.Put(m)
	a, _ := tx.Agents.Get(agent)
	if tx.updateEligibility(team, m, a) {
		tx.serveQueueAfterTimer(team, agent, store.AllowanceDue)
	}
}

// The drain limit delays a queued conversation, but must not cost it a slot. From feature level 6,
// if a conversation is about to take a slot that an earlier one needs, and only the agent's drain
// allowance holds the earlier one back, the earlier one is served instead. No slot is kept idle.
// From feature.StrictQueueOrder, one whose queue has merely not been served yet counts as held back too.

// serveHeldBackConversation serves one held-back conversation that would lose a slot if the agent got c in
// team. It reports whether there was one, in which case the caller must check the agent's limits
// again, and whether the agent got it. The caller pays the step.
func (tx *Tx) serveHeldBackConversation(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle, trigger store.EventType) (served, taken bool) {
	handle := tx.firstHeldBackConversation(team, c, agent)
	if handle == 0 {
		return false, false
	}
	row, _ := tx.Conversations.Get(handle)
	if tx.applyPendingContactJobs(row) {
		return true, false
	}
	other, _ := tx.Teams.Get(row.Assignment.Team)
	a, _ := tx.Agents.Get(agent)
	m, _ := tx.Members.Lookup(other.Handle, agent)
	drained := isOutOfAllowance(m)
	if drained {
		tx.grantAllowance(&m)
	}
	tx.updateEligibility(other, m, a)
	if ch := pickNext(tx.State, other, &row); ch.Found {
		tx.runInFrame(ownServesHeldBack, frame{servesHeldBack: true}, func() { tx.serveEarliest(other, row, ch, trigger) })
	}
	if m, _ = tx.Members.Lookup(other.Handle, agent); m.Allowance > 0 || !drained {
		tx.serveQueueLater(other.Handle) // the agent may still be eligible there
	}
	row, _ = tx.Conversations.Get(handle)
	return true, responsibleAgent(&row) == agent
}

func isOutOfAllowance(m store.Member) bool { return m.Draining && m.Allowance == 0 }

// swapForHeldBackConversation is serveHeldBackConversation for the queued conversation c. If the agent is draining c's team
// too, the conversation uses that allowance, so that the agent's queues drain no faster in total.
func (tx *Tx) swapForHeldBackConversation(team store.Team, c *store.Conversation, agent store.AgentHandle, trigger store.EventType) bool {
	served, taken := tx.serveHeldBackConversation(team.Handle, c, agent, trigger)
	if m, _ := tx.Members.Lookup(team.Handle, agent); taken && m.Allowance > 0 {
		tx.spendDrainAllowance(team, agent)
	}
	return served
}

// assignReservedInOrder assigns the reserved conversation c and returns true, or serves a held-back
// conversation instead.
func (tx *Tx) assignReservedInOrder(c *store.Conversation, agent store.AgentHandle, trigger store.EventType) bool {
	served, _ := tx.serveHeldBackConversation(c.Assignment.Team, c, agent, trigger)
	if !served {
		tx.assignReserved(c, agent, trigger)
	}
	return !served
}

// firstHeldBackConversation returns the first held-back conversation that would lose a slot if the agent got c in
// team, or 0 if the agent has enough slots for c and all that are ahead of c.
func (tx *Tx) firstHeldBackConversation(team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) store.ConversationHandle {
	if !tx.Has(feature.QueueOrderAcrossTeams) || c.ClosesOnAssignment() || tx.Queues.Len() == 0 || tx.State.HasNoCapacityLimits() {
		return 0
	}
	old, _ := tx.Conversations.Get(c.Handle)
	has := old.LoadKey()
	for _, at := range [...]store.LoadKey{{Agent: agent}, {Agent: agent, Team: team}, {Agent: agent, Inbox: c.Inbox}} {
		needsNewSlot := tx.Has(feature.SlotsPerTeamAndInbox) && (cmp.Or(at.Team, has.Team) != has.Team || cmp.Or(at.Inbox, has.Inbox) != has.Inbox)
		if has.Agent == agent && !needsNewSlot {
			continue // c already has this slot
		}
		if limit, load := tx.State.CapacityLimit(at), tx.State.OpenConversationLoad(at); load < limit {
			if handle := tx.firstHeldBackUnderLimit(at, c, min(limit-load, StepsPerEntry)); handle != 0 {
				return handle
			}
		}
	}
	return 0
}

// firstHeldBackUnderLimit returns the first of the held-back conversations that are ahead of c and
// would count towards the share at, or 0 if there are fewer than free of them.
func (tx *Tx) firstHeldBackUnderLimit(at store.LoadKey, c *store.Conversation, free uint32) store.ConversationHandle {
	var best store.QueueKey
	var n uint32
	for _, handle := range slices.Collect(tx.Members.TeamsOf(at.Agent)) {
		m, _ := tx.Members.Lookup(handle, at.Agent)
		if at.Team != 0 && at.Team != handle || !mayHoldBack(tx.State, m) {
			continue
		}
		search := queueLineSearch{team: handle, agent: at.Agent, without: tx.routing, canTake: func(row *store.Conversation, _ store.AgentHandle) bool {
			needsSlot := (at.Inbox == 0 || at.Inbox == row.Inbox) && !isPassedOverFor(tx.State, row, at.Agent, c)
			return needsSlot && isBlockedOnlyByDrain(tx.State, m, row)
		}}
		if tx.Has(feature.StrictQueueOrder) {
			search.before = queueKeyOf(c)
		}
		search.forEachHead(tx.State, func(head *store.Conversation) bool {
			ahead := countQueuedAhead(tx.State, m, head, c, free)
			if ahead > 0 && (best.Handle == 0 || head.QueueKey().Precedes(best)) {
				best = head.QueueKey()
			}
			n += ahead
			return n < free || head.QueueKey().Precedes(best)
		})
	}
	if n < free {
		return 0
	}
	return best.Handle
}

// mayHoldBack reports whether the queue of m's team can have a conversation that is held back from m.
func mayHoldBack(s *store.State, m store.Member) bool {
	if s.Queues.Find(m.Team) == nil {
		return false
	}
	if !s.Has(feature.StrictQueueOrder) && !isOutOfAllowance(m) {
		return false
	}
	return hasQueuedOverrides(s, m.Team) || isBlockedOnlyByDrain(s, m, &store.Conversation{})
}

// countQueuedAhead returns how many conversations of a line, from head on, are ahead of c, up to limit.
// Leads that need no slot wait for m's drain allowance, and do not count. The search passes as many of
// them as one entry could serve.
func countQueuedAhead(s *store.State, m store.Member, head, c *store.Conversation, limit uint32) (n uint32) {
	passesLeads := s.Has(feature.LeadsKeepQueueOrder) && isOutOfAllowance(m)
	passed := 0
	from := store.QueueLineKey{QueueLine: head.QueueLine(), QueueKey: head.QueueKey()}
	for next := range s.Conversations.Lines.From(from) {
		if n == limit || passed == StepsPerEntry || next.Team != from.Team || next.QueueLine != from.QueueLine {
			break
		}
		row := s.Conversations.Find(next.Handle)
		switch {
		case !isServedBefore(s, row, c), isPassedOverFor(s, row, m.Agent, c):
			return n
		case passesLeads && row.ClosesOnAssignment():
			passed++
		default:
			n++
		}
	}
	return n
}

// isBlockedOnlyByDrain reports whether m could take a queued conversation but for the drain allowance.
func isBlockedOnlyByDrain(s *store.State, m store.Member, c *store.Conversation) bool {
	if c.ClosesOnAssignment() && !s.Has(feature.LeadsKeepQueueOrder) {
		return false
	}
	team, _ := s.Teams.Get(m.Team)
	team, m.Draining = c.PolicyOverride().ApplyTo(team), false
	return !team.AutoAssignOff && !team.Rotation.IgnoreCapacity && !c.WasOffered(m.Agent) &&
		s.MemberVerdictFor(team, c, m) == rotation.Eligible && assigneeCriteriaOf(s, team.Handle, c).allowsWithCapacity(m.Agent)
}

// grantAllowance lets a member take one conversation without waiting for their timer. The caller updates their eligibility.
func (tx *Tx) grantAllowance(m *store.Member) {
	tx.Timers.Delete(m.Timer())
	m.Allowance, m.AllowanceMs = 1, 0
	tx.Members.Put(*m)
}
