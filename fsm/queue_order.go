package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Queue order is by priority, then by QueueSeq; see store.QueueKey.Precedes. A conversation gets a
// QueueSeq when it begins to wait, in a queue or for one agent, and keeps it through transfers,
// fallbacks and changes of owner. An escalated conversation gets that of its opening, and one that
// is put back that of its oldest unanswered message. Times never decide the order.

// maxRequestRecords limits the records that oldestRequestSeq reads. A longer history counts from the oldest of those.
const maxRequestRecords = 64

// queueKeyOf returns the position of c in queue order. One that is not waiting yet is the last of its
// priority.
func queueKeyOf(c *store.Conversation) store.QueueKey {
	arrival := store.Conversation{Handle: c.Handle, Priority: c.Priority}
	arrival.Assignment.QueueSeq = cmp.Or(c.Assignment.QueueSeq, math.MaxUint64)
	return arrival.QueueKey()
}

// isServedBefore reports whether the queued or reserved conversation a is served before b.
func isServedBefore(s *store.State, a, b *store.Conversation) bool {
	if !s.Has(feature.StrictQueueOrder) {
		return legacyIsServedBefore(a, b)
	}
	return a.QueueKey().Precedes(queueKeyOf(b))
}

// queueSeqOnJoin returns the QueueSeq of a conversation that joins a queue and was not in one.
func queueSeqOnJoin(was store.Assignment, arrivalSeq uint64) uint64 {
	if was.ReservedFor != 0 && was.QueueSeq != 0 {
		return was.QueueSeq
	}
	return arrivalSeq
}

// arrivalSeq returns the QueueSeq with which c, whose change is not stored yet, begins to wait. A customer who is owed a
// reply keeps their place if they lose their agent or wake up. If a person or a rule requeues them, they go to the back, or
// they would return at once to the slot that they have freed.
func (tx *Tx) arrivalSeq(c *store.Conversation) uint64 {
	if c.Latest == 0 {
		return tx.Seq
	}
	stored := tx.Conversations.Find(c.Handle)
	if stored == nil || !stored.IsOwedResponse() || !tx.SeesReplies(stored) {
		return tx.Seq
	}
	isPutBack := stored.Status == store.StatusSnoozed || stored.Status == store.StatusOpen && stored.CurrentAssignee() != 0
	isDeliberate := tx.reassigned == c.Handle || tx.rules.current != nil
	if !isPutBack || isDeliberate || !tx.Has(feature.OwedKeepPlace) {
		return tx.Seq
	}
	return oldestRequestSeq(tx.State, stored)
}

// oldestRequestSeq returns the Seq from which the customer of c has been owed a response without a break. That is never
// before the reopening that followed the last close, whatever happened to the conversation while it was closed.
func oldestRequestSeq(s *store.State, c *store.Conversation) uint64 {
	sinceMs := c.Messages.SinceMs
	seq, reopenedSeq := s.Seq, uint64(0)
	isBeforeRequest := false
	at := c.Latest
	for i := 0; at != 0 && i < maxRequestRecords; i++ {
		rec, retained := s.Records.At(at)
		if !retained {
			break
		}
		if rec.Event == store.ConversationIsClosed {
			return max(seq, reopenedSeq)
		}
		if rec.Event == store.ConversationReopened {
			reopenedSeq = rec.Seq
		}
		isEarlierReply := rec.Event == store.MessageSent && !rec.Automatic && rec.TimeMs == sinceMs
		isBeforeRequest = isBeforeRequest || rec.TimeMs < sinceMs || isEarlierReply
		if !isBeforeRequest {
			seq = rec.Seq
		} else if reopenedSeq <= seq {
			break
		}
		at = rec.Previous
	}
	return seq
}

// assignmentAfterTransfer returns the assignment with which a conversation joins the queue of
// another team.
func (tx *Tx) assignmentAfterTransfer(was store.Assignment, team store.TeamHandle) store.Assignment {
	at := store.Assignment{SinceMs: tx.NowMs, Team: team, Assignee: was.Assignee, QueueSeq: queueSeqOnJoin(was, tx.Seq),
		FallbackProgress: store.FallbackProgress{Chain: team, StepMs: tx.NowMs}}
	if was.IsQueued() {
		at.SinceMs, at.QueueSeq = was.SinceMs, was.QueueSeq
	}
	return at
}

// reservedAssignment completes next, which reserves c for an agent.
func (tx *Tx) reservedAssignment(c *store.Conversation, next store.Assignment) store.Assignment {
	if tx.Has(feature.StrictQueueOrder) && c.Status == store.StatusOpen {
		next.QueueSeq = cmp.Or(next.QueueSeq, c.Assignment.QueueSeq, tx.arrivalSeq(c))
		next.Company = ReservationCompanyHashes(tx.State, c, next.Cause)
	}
	return next
}

// Queues are served one team at a time, but an agent's teams compete for the agent's slots. From
// feature level 6, before a conversation takes a slot, anything with a higher priority or an
// earlier position that the same agent can take is served first: in another team's queue, or
// reserved for the agent.

// hasSharedLimits reports whether an assignment in team can keep the agent from taking a conversation
// elsewhere. If not, the order across teams does not matter.
func hasSharedLimits(s *store.State, team store.Team) bool {
	return s.Has(feature.QueueOrderAcrossTeams) && (!s.HasNoCapacityLimits() || team.Rotation.OfferMs > 0 || hasAnyQueuedOverride(s))
}

// serveEarliest makes one assignment from the queues: c, for which ch is the choice in team, or a
// conversation that c must not overtake.
func (tx *Tx) serveEarliest(team store.Team, c store.Conversation, ch turnPick, trigger store.EventType) {
	var toOwner store.Decision
	var agent store.AgentHandle
	for { // ends because each conversation precedes the last
		toOwner = tx.queuedOwnerDecision(team, &c, trigger)
		agent = cmp.Or(toOwner.Assignee, store.AgentHandle(ch.Next.Agent))
		earlier, found := tx.firstQueuedAhead(team, &c, agent)
		if !found {
			break
		}
		c = earlier
		team, _ = tx.Teams.Get(c.Assignment.Team)
		ch = pickNext(tx.State, team, &c)
	}
	if tx.fireColleagueTimerFirst(&c, agent) {
		return
	}
	if reserved, found := tx.firstReservedAhead(team, &c, agent); found {
		if !tx.retryEscalationAhead(&reserved, agent) {
			tx.assignReservedInOrder(&reserved, agent, trigger)
		}
		return
	}
	if tx.retryEscalationAhead(&c, agent) {
		return
	}
	if tx.applyPendingContactJobs(c) || !team.Rotation.ExcludesByTag(c) && tx.legacyTryAccountOwnerForQueued(team, c, trigger) ||
		tx.swapForHeldBackConversation(team, &c, agent, trigger) {
		return
	}
	tx.removeFromQueue(&c, team)
	if team.Rotation.ExcludesByTag(c) { // the tag was excluded after c was queued
		tx.excludeFromRotation(&c, trigger, store.ConversationAssigned, nil)
		return
	}
	if toOwner.Assignee != 0 {
		next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team.Handle, Assignee: agent}
		tx.setAssignment(&c, next, toOwner, store.ConversationAssigned)
		return
	}
	tx.assignTurn(&c, team, ch, decisionContext{trigger: trigger, event: store.ConversationAssigned})
}

// firstQueuedAhead returns the first queued conversation that precedes c, which is in the team own,
// and that the agent can take now.
func (tx *Tx) firstQueuedAhead(own store.Team, c *store.Conversation, agent store.AgentHandle) (earlier store.Conversation, found bool) {
	if !tx.Has(feature.QueueOrderAcrossTeams) {
		return earlier, false
	}
	best := c.QueueKey()
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent)) {
		top, waits := tx.Conversations.Queues.Next(store.QueueKey{Team: handle})
		if !waits || top.Team != handle || !top.Precedes(best) {
			continue
		}
		if !tx.Has(feature.StrictQueueOrder) && handle == own.Handle {
			continue
		}
		team, _ := tx.Teams.Get(handle)
		search, possible := newEligibleLineSearch(tx.State, team, agent)
		if !possible || handle != own.Handle && !hasSharedLimits(tx.State, own) && !hasSharedLimits(tx.State, team) {
			continue
		}
		search.without, search.before = tx.routing, best
		if row, ok := search.first(tx.State); ok {
			earlier, found, best = row, true, row.QueueKey()
		}
	}
	return earlier, found
}

// firstReservedAhead returns the first conversation that is reserved for the agent, that the agent
// can take now, and that precedes c.
func (tx *Tx) firstReservedAhead(team store.Team, c *store.Conversation, agent store.AgentHandle) (store.Conversation, bool) {
	if !hasSharedLimits(tx.State, team) || tx.Conversations.Reserved.Len() == 0 {
		return store.Conversation{}, false
	}
	if !tx.Has(feature.Settling) {
		return tx.legacyFirstReservedAhead(c, agent)
	}
	return tx.firstReservedFor(agent, queueKeyOf(c))
}

// wouldOvertake reports whether giving the arriving conversation c to the agent would overtake one in
// another team's unserved queue. Other queues hold nothing that the agent can take.
func (tx *Tx) wouldOvertake(team store.Team, c store.Conversation, agent store.AgentHandle) bool {
	earlier, found := tx.firstQueuedAhead(team, &c, agent)
	return found && earlier.Handle != c.Handle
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

// serveQueueLater marks a team's queue, if it has one, to be served at the end of the entry.
func (tx *Tx) serveQueueLater(team store.TeamHandle) { tx.setQueueNeedsServing(team, true) }

// serveQueueAfterTimer is serveQueueForAgent after a member's dwell time, rate window or drain
// interval has ended. It first applies the agent's timers that are also due in other teams, so that
// the first timer to fire does not decide which team gets the agent's slots.
func (tx *Tx) serveQueueAfterTimer(own store.Team, handle store.AgentHandle, trigger store.EventType) {
	agent, _ := tx.Agents.Get(handle)
	due := func(ms int64) bool { return ms != 0 && ms <= tx.NowMs }
	teams := []store.Team{own}
	for _, other := range slices.Collect(tx.Members.TeamsOf(handle)) {
		m, _ := tx.Members.Lookup(other, handle)
		if other == own.Handle || !due(m.SettledMs) && !due(m.RateMs) && !due(m.AllowanceMs) {
			continue
		}
		team, _ := tx.Teams.Get(other)
		if !hasSharedLimits(tx.State, own) && !hasSharedLimits(tx.State, team) || !hasQueuedFor(tx.State, team, handle, 0) {
			continue
		}
		if due(m.AllowanceMs) {
			tx.grantAllowance(&m)
		}
		tx.updateEligibility(team, m, agent)
		teams = append(teams, team)
	}
	for _, team := range teams {
		tx.serveQueueForAgent(team, handle, trigger)
	}
	if len(teams) > 1 {
		tx.serveReservations(handle, trigger) // on behalf of the timers that were cancelled
	}
}
