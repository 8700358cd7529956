package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// Queues are served one team at a time, but an agent's teams compete for the agent's slots. From
// feature level 6, before a conversation takes a slot, anything with a higher priority or an
// earlier position that the same agent can take is served first: in another team's queue, or
// reserved for the agent.

// ordersAcross reports whether conversations are served in order across teams.
func ordersAcross(s *State) bool { return s.Semantics >= 6 }

// scarce reports whether an assignment in team can keep the agent from taking a conversation
// elsewhere. If not, the order across teams does not matter.
func scarce(s *State, team Team) bool {
	return ordersAcross(s) && (!unlimited(s) || team.Rotation.OfferMs > 0 || overridesAnywhere(s))
}

// precedes is like compare, but ignores the teams.
func (p place) precedes(other place) bool {
	other.team = p.team
	return p.compare(other) < 0
}

// serveFirst makes one assignment from the queues: c, for which ch is the choice in team, or a
// conversation that c must not overtake.
func serveFirst(tx *Tx, team Team, c Conversation, ch choice, trigger Event) {
	for { // ends because each conversation precedes the last
		earlier, found := aheadOf(tx, team, &c, AgentHandle(ch.Next.Agent))
		if !found {
			break
		}
		c = earlier
		team, _ = tx.Teams.Get(c.Assignment.Team)
		ch = choose(tx.State, team, &c)
	}
	if colleagueFirst(tx, &c, AgentHandle(ch.Next.Agent)) {
		return
	}
	if reserved, found := reservedAhead(tx, team, &c, AgentHandle(ch.Next.Agent)); found {
		giveReserved(tx, &reserved, trigger)
		return
	}
	if choreFirst(tx, c) || !team.Rotation.excludes(c) && accountFirst(tx, team, c, trigger) ||
		swapForHeldBack(tx, team, &c, AgentHandle(ch.Next.Agent), trigger) {
		return
	}
	leave(tx, &c, team)
	if team.Rotation.excludes(c) { // the tag was excluded after c was queued
		exclude(tx, &c, trigger, ConversationAssigned, nil)
		return
	}
	award(tx, &c, team, ch, decisionContext{trigger: trigger, event: ConversationAssigned})
}

// aheadOf returns the first conversation that precedes c, is queued in another team than c's
// team own, and that the agent can take now.
func aheadOf(tx *Tx, own Team, c *Conversation, agent AgentHandle) (earlier Conversation, found bool) {
	if !ordersAcross(tx.State) {
		return earlier, false
	}
	best := c.place()
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent)) {
		top, waits := tx.Conversations.queues.next(place{team: handle})
		if handle == own.Handle || !waits || top.team != handle || !top.precedes(best) {
			continue
		}
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent)
		eligible := m.Verdict == rotation.Eligible
		if team.ByHand || !eligible && !overridesIn(tx.State, handle) || !scarce(tx.State, own) && !scarce(tx.State, team) {
			continue
		}
		consider := func(at place) {
			if at.handle == tx.routing || !at.precedes(best) {
				return
			}
			row, _ := tx.Conversations.Get(at.handle)
			if (eligible || overrideOf(&row) != PolicyOverride{}) && mayGet(tx.State, team, &row, agent) {
				earlier, found, best = row, true, at
			}
		}
		if consider(top); best == top {
			continue // the usual case, which needs no scan of the lines
		}
		for head := range tx.Conversations.heads(handle, tx.routing) {
			consider(head.place)
		}
	}
	return earlier, found
}

// reservedAhead returns a conversation that is reserved for the agent, that the agent can take
// now, and that has a higher priority than c or has waited longer.
func reservedAhead(tx *Tx, team Team, c *Conversation, agent AgentHandle) (Conversation, bool) {
	if !scarce(tx.State, team) {
		return Conversation{}, false
	}
	r, found := nextReserved(tx, agent, nil)
	return r, found && r.Handle != tx.routing && !staleFor(tx.State, &r, agent) && outranks(&r, c)
}

// outranks reports whether a has a higher priority than b, or the same and has waited longer. It
// orders a reserved conversation, which has no queue position, against a queued one.
func outranks(a, b *Conversation) bool {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Assignment.SinceMs, b.Assignment.SinceMs), cmp.Compare(a.Handle, b.Handle)) < 0
}

// overtakes reports whether giving the arriving conversation c to the agent would overtake one in
// another team's unserved queue. Other queues hold nothing that the agent can take.
func overtakes(tx *Tx, team Team, c Conversation, agent AgentHandle) bool {
	earlier, found := aheadOf(tx, team, &c, agent)
	return found && earlier.Handle != c.Handle
}

// takesFreedSlot reports whether the arriving conversation c would take a slot that the current
// command has freed, before the queues are served. Only a policy override sees such a slot.
func takesFreedSlot(tx *Tx, c *Conversation, agent AgentHandle) bool {
	return ordersAcross(tx.State) && overrideOf(c) != PolicyOverride{} && tx.Queues.Len() > 0 &&
		slices.ContainsFunc(tx.vacant, func(v vacancy) bool { return v.agent == agent })
}

// serveLater marks a team's queue, if it has one, to be served at the end of the entry.
func serveLater(tx *Tx, team TeamHandle) {
	if q, waiting := tx.Queues.Get(team); waiting {
		q.Unserved = true
		tx.Queues.Put(q)
	}
}

// serveOnTimer is serveFor after a member's dwell time, rate window or drain interval has ended.
// It first applies the agent's timers that are also due in other teams, so that the first timer
// to fire does not decide which team gets the agent's slots.
func serveOnTimer(tx *Tx, own Team, handle AgentHandle, trigger Event) {
	agent, _ := tx.Agents.Get(handle)
	due := func(ms int64) bool { return ms != 0 && ms <= tx.NowMs }
	teams := []Team{own}
	for _, other := range slices.Collect(tx.Members.TeamsOf(handle)) {
		m, _ := tx.Members.Of(other, handle)
		if other == own.Handle || !due(m.SettledMs) && !due(m.RateMs) && !due(m.AllowanceMs) {
			continue
		}
		team, _ := tx.Teams.Get(other)
		if !scarce(tx.State, own) && !scarce(tx.State, team) || !waitsFor(tx.State, team, handle, 0) {
			continue
		}
		if due(m.AllowanceMs) {
			tx.Timers.Delete(m.timer())
			m.Allowance, m.AllowanceMs = 1, 0
			tx.Members.Put(m)
		}
		rejudge(tx, team, m, agent)
		teams = append(teams, team)
	}
	for _, team := range teams {
		serveFor(tx, team, handle, trigger)
	}
	if len(teams) > 1 {
		ownerReturns(tx, handle, trigger) // on behalf of the timers that were cancelled
	}
}
