package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Queues are served one team at a time, but an agent's teams compete for the agent's slots. From
// feature level 6, before a conversation takes a slot, anything with a higher priority or an
// earlier position that the same agent can take is served first: in another team's queue, or
// reserved for the agent.

// ordersAcross reports whether conversations are served in order across teams.
func ordersAcross(s *store.State) bool { return s.Semantics >= 6 }

// scarce reports whether an assignment in team can keep the agent from taking a conversation
// elsewhere. If not, the order across teams does not matter.
func scarce(s *store.State, team store.Team) bool {
	return ordersAcross(s) && (!store.HasNoLimits(s) || team.Rotation.OfferMs > 0 || overridesAnywhere(s))
}

// serveFirst makes one assignment from the queues: c, for which ch is the choice in team, or a
// conversation that c must not overtake.
func serveFirst(tx *Tx, team store.Team, c store.Conversation, ch choice, trigger store.Event) {
	for { // ends because each conversation precedes the last
		earlier, found := aheadOf(tx, team, &c, store.AgentHandle(ch.Next.Agent))
		if !found {
			break
		}
		c = earlier
		team, _ = tx.Teams.Get(c.Assignment.Team)
		ch = choose(tx.State, team, &c)
	}
	if colleagueFirst(tx, &c, store.AgentHandle(ch.Next.Agent)) {
		return
	}
	if reserved, found := reservedAhead(tx, team, &c, store.AgentHandle(ch.Next.Agent)); found {
		giveReserved(tx, &reserved, trigger)
		return
	}
	if choreFirst(tx, c) || !team.Rotation.Excludes(c) && accountFirst(tx, team, c, trigger) ||
		swapForHeldBack(tx, team, &c, store.AgentHandle(ch.Next.Agent), trigger) {
		return
	}
	leave(tx, &c, team)
	if team.Rotation.Excludes(c) { // the tag was excluded after c was queued
		exclude(tx, &c, trigger, store.ConversationAssigned, nil)
		return
	}
	award(tx, &c, team, ch, decisionContext{trigger: trigger, event: store.ConversationAssigned})
}

// aheadOf returns the first queued conversation that precedes c, which is in the team own, and that
// the agent can take now.
func aheadOf(tx *Tx, own store.Team, c *store.Conversation, agent store.AgentHandle) (earlier store.Conversation, found bool) {
	if !ordersAcross(tx.State) {
		return earlier, false
	}
	best := c.Place()
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent)) {
		top, waits := tx.Conversations.Queues.Next(store.QueueKey{Team: handle})
		if !waits || top.Team != handle || !top.Precedes(best) || handle == own.Handle && tx.Semantics < queueOrderSince {
			continue
		}
		team, _ := tx.Teams.Get(handle)
		search, possible := searchEligible(tx.State, team, agent)
		if !possible || handle != own.Handle && !scarce(tx.State, own) && !scarce(tx.State, team) {
			continue
		}
		search.without, search.before = tx.routing, best
		if row, ok := search.first(tx.State); ok {
			earlier, found, best = row, true, row.Place()
		}
	}
	return earlier, found
}

// reservedAhead returns the first conversation that is reserved for the agent, that the agent can take
// now, and that precedes c.
func reservedAhead(tx *Tx, team store.Team, c *store.Conversation, agent store.AgentHandle) (store.Conversation, bool) {
	if !scarce(tx.State, team) || tx.Conversations.Reserved.Len() == 0 {
		return store.Conversation{}, false
	}
	for passed := (map[store.ReservationClass]store.QueueKey{}); ; {
		r, found := nextReserved(tx, agent, passed)
		if !found || !goesBefore(tx.State, &r, c) {
			return r, false
		}
		if stands := r.Handle != tx.routing && !staleFor(tx.State, &r, agent); stands || tx.Semantics < queueOrderSince {
			return r, stands
		}
		passed[store.ReservationClassOf(&r)] = r.Place()
	}
}

// overtakes reports whether giving the arriving conversation c to the agent would overtake one in
// another team's unserved queue. Other queues hold nothing that the agent can take.
func overtakes(tx *Tx, team store.Team, c store.Conversation, agent store.AgentHandle) bool {
	earlier, found := aheadOf(tx, team, &c, agent)
	return found && earlier.Handle != c.Handle
}

// takesFreedSlot reports whether the arriving conversation c would take a slot that the current
// command has freed, before the queues are served. Only a policy override sees such a slot.
func takesFreedSlot(tx *Tx, c *store.Conversation, agent store.AgentHandle) bool {
	return ordersAcross(tx.State) && store.OverrideOf(c) != store.PolicyOverride{} && tx.Queues.Len() > 0 &&
		slices.ContainsFunc(tx.vacant, func(v vacancy) bool { return v.Agent == agent })
}

// serveLater marks a team's queue, if it has one, to be served at the end of the entry.
func serveLater(tx *Tx, team store.TeamHandle) { setUnserved(tx, team, true) }

// serveOnTimer is serveFor after a member's dwell time, rate window or drain interval has ended.
// It first applies the agent's timers that are also due in other teams, so that the first timer
// to fire does not decide which team gets the agent's slots.
func serveOnTimer(tx *Tx, own store.Team, handle store.AgentHandle, trigger store.Event) {
	agent, _ := tx.Agents.Get(handle)
	due := func(ms int64) bool { return ms != 0 && ms <= tx.NowMs }
	teams := []store.Team{own}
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
			tx.Timers.Delete(m.Timer())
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
