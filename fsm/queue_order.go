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
// fallbacks and changes of owner. A conversation that is escalated or put back gets that of its
// oldest unanswered message; see oldestRequestSeq. Times never decide the order.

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
// reply keeps their place if they lose their agent, wake up, or are requeued by a supervisor. If their agent or a rule requeues
// them, they go to the back.
func (tx *Tx) arrivalSeq(c *store.Conversation) uint64 {
	if c.Latest == 0 {
		return tx.Seq
	}
	stored := tx.Conversations.Find(c.Handle)
	if stored == nil || !stored.IsOwedResponse() || !tx.SeesReplies(stored) {
		return tx.Seq
	}
	if c.IsPutBackInPlace && tx.reassigned == c.Handle {
		return oldestRequestSeq(tx.State, stored)
	}
	isPutBack := stored.Status == store.StatusSnoozed || stored.Status == store.StatusOpen && stored.CurrentAssignee() != 0
	isDeliberate := tx.reassigned == c.Handle || tx.rule != nil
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

// keepsPlaceOnRequeue reports whether the caller's requeue of c corrects an assignment, which must not cost the customer their place.
func (tx *Tx) keepsPlaceOnRequeue(c *store.Conversation) bool {
	by := tx.caller().Agent
	team, _ := tx.Teams.Get(c.Assignment.Team)
	isSupervisor := by.Handle == 0 || by.Role == store.RoleAdmin || store.SupervisesTeam(team, by)
	return isSupervisor && tx.rule == nil && c.IsOwedResponse() && tx.SeesReplies(c) && tx.Has(feature.PutBackInPlace)
}

// maxPassOverMs limits how long a customer who was put back waits for a colleague while younger customers go first.
const maxPassOverMs = 10 * 60 * 1000

// placeFor returns the position of the queued conversation c in the order in which an agent is served. The agent who lost c
// would otherwise get it back in the slot that it has freed, so for them it comes last. That could be for ever. So if no
// colleague at work could take it, or none has in time, only those who were already waiting go first.
func placeFor(s *store.State, c *store.Conversation, agent store.AgentHandle) store.QueueKey {
	if !c.IsPassedOverBy(agent) {
		return c.QueueKey()
	}
	criteria := assigneeCriteriaOf(s, c.Assignment.Team, c)
	isColleague := func(m store.Member) bool {
		return m.Agent != agent && m.Verdict.IsPresent() && !s.IsRateLimited(m) && criteria.allows(m.Agent)
	}
	putBack, _ := s.Records.At(c.LastDecision)
	if s.NowMs-putBack.TimeMs < maxPassOverMs && slices.ContainsFunc(s.MembersOf(c.Assignment.Team), isColleague) {
		const afterAll, priorityStep = 1 << 62, 1 << 56
		return c.QueueKeyAt(0, afterAll-uint64(c.Priority)*priorityStep+c.Assignment.QueueSeq)
	}
	return c.QueueKeyAt(c.Priority, max(putBack.Seq, c.Assignment.QueueSeq))
}

// isPassedOverFor reports whether the queued conversation putBack was taken from the agent, who therefore serves c first.
func isPassedOverFor(s *store.State, putBack *store.Conversation, agent store.AgentHandle, c *store.Conversation) bool {
	return putBack.IsPassedOverBy(agent) && !placeFor(s, putBack, agent).Precedes(queueKeyOf(c))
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
		next.Company = reservationCompanyHashes(tx.State, c, next.Cause)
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
	if !servesLongestWaiting(tx.State) {
		tx.legacyServeEarliest(team, c, ch, trigger)
		return
	}
	tx.serveInOrder(tx.matchQueued(&c, ch), trigger)
}

// firstQueuedAhead returns the first queued conversation that the agent can take now, and that precedes the position best of
// one in the team own.
func (tx *Tx) firstQueuedAhead(own store.Team, best store.QueueKey, agent store.AgentHandle) (earlier store.Conversation, found bool) {
	if !tx.Has(feature.QueueOrderAcrossTeams) {
		return earlier, false
	}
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
		search.forEachHead(tx.State, func(row *store.Conversation) bool {
			if place := placeFor(tx.State, row, agent); place.Precedes(best) {
				earlier, found, best = *row, true, place
			}
			return row.IsPassedOverBy(agent)
		})
	}
	return earlier, found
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
