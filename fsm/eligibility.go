package fsm

import (
	"iter"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// rejudge updates a member's stored verdict from the agent's status and the team's policy. It
// reports whether the member has become eligible, or may have, because a queued conversation has
// a policy override.
//
// A member who returns to a non-empty queue drains it gradually: a burst, then one conversation
// per interval until the queue is empty. The burst is granted once per episode, so leaving and
// returning does not earn another.
func rejudge(tx *Tx, team store.Team, m store.Member, agent store.Agent) (returned bool) {
	row := m
	switch {
	case agent.Pending || agent.Suspended || rotation.Judge(agent.Presence.Status, team.Rotation.AssignTo) != rotation.Eligible:
		tx.Timers.Delete(row.SettledTimer())
		row.SettledMs = 0
		resetRateTimer(tx, &row, team) // the rate window still matters for policy overrides
	case settling(tx, team, &row, agent):
	default:
		came := !mayTake(m.Verdict)
		if came && !m.Draining && team.Rotation.Drains() && waitsFor(tx.State, team, m.Agent, 0) {
			row.Draining, row.Allowance = true, team.Rotation.DrainBurst
		}
		resetRateTimer(tx, &row, team)
	}
	row.Verdict = store.VerdictOn(tx.State, team, agent, row, store.PolicyOverride{})
	row = earnReturn(tx, team, m, row)
	if mayTake(row.Verdict) && !mayTake(m.Verdict) {
		rejoin(tx, team.Handle)
	}
	if row != m {
		tx.Members.Put(row)
	}
	reviewOffer(tx, m.Agent)
	return row.Verdict == rotation.Eligible && m.Verdict != rotation.Eligible || overridesIn(tx.State, team.Handle)
}

// mayTake reports whether v means that the member is present, and at most busy. Getting a free
// slot therefore does not count as returning.
func mayTake(v rotation.Verdict) bool {
	switch v {
	case rotation.Eligible, rotation.DrainAllowance, rotation.AtCapacity, rotation.RateLimited, rotation.Offered, rotation.WrapUp:
		return true
	default:
		return false
	}
}

// mayGet reports whether the agent is eligible for c. Unless c has a policy override, the caller
// must have checked the agent's stored verdict.
func mayGet(s *store.State, team store.Team, c *store.Conversation, agent store.AgentHandle) bool {
	if store.WasAsked(c, agent) || !demandOf(s, c).takes(agent) {
		return false
	}
	if store.OverrideOf(c) == (store.PolicyOverride{}) {
		return true
	}
	m, seated := s.Members.Of(team.Handle, agent)
	return seated && store.VerdictOver(s, store.OverrideOf(c).Over(team), c, m) == rotation.Eligible
}

// judged is a ring with verdicts for one specific conversation.
type judged struct {
	rotation.Ring
	c      *store.Conversation
	demand demand
	anew   func(store.AgentHandle) rotation.Verdict // verdict under the policy override; nil if there is none
}

// judgedFor returns ring with verdicts for c. team must already have c's override applied.
func judgedFor(s *store.State, team store.Team, c *store.Conversation, d demand, ring rotation.Ring) rotation.Ring {
	own := store.OverrideOf(c) != store.PolicyOverride{}
	if !own && !d.narrows() && len(c.Asked) == 0 {
		return ring // the stored verdicts suffice
	}
	r := &judged{Ring: ring, c: c, demand: d}
	if own {
		r.anew = anewFor(s, team, c)
	}
	return r
}

// anewFor is a separate function so that team escapes to the heap only when there is an
// override.
func anewFor(s *store.State, team store.Team, c *store.Conversation) func(store.AgentHandle) rotation.Verdict {
	return func(agent store.AgentHandle) rotation.Verdict {
		m, _ := s.Members.Of(team.Handle, agent)
		return store.VerdictOver(s, team, c, m)
	}
}

func (r *judged) verdict(seat rotation.Seat) rotation.Verdict {
	agent := store.AgentHandle(seat.Agent)
	if never := r.demand.objection(agent); never != rotation.Eligible {
		return never
	}
	verdict := seat.Verdict
	if r.anew != nil {
		verdict = r.anew(agent)
	}
	switch {
	case verdict == rotation.Eligible && r.demand.full != nil && r.demand.full(agent):
		return rotation.AtCapacity
	case (verdict == rotation.Eligible || verdict == rotation.Offered) && store.WasAsked(r.c, agent):
		return rotation.Declined
	default:
		return verdict
	}
}

// After implements rotation.Ring.
func (r *judged) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		for seat := range r.Ring.After(cursor) {
			if seat.Verdict = r.verdict(seat); !yield(seat) {
				return
			}
		}
	}
}

// Eligible implements rotation.Ring.
func (r *judged) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		if r.anew != nil {
			for seat := range r.After(cursor) {
				if seat.Verdict == rotation.Eligible && !yield(seat.Key) {
					return
				}
			}
			return
		}
		for key := range r.Ring.Eligible(cursor) {
			if agent := store.AgentHandle(key.Agent); r.demand.takes(agent) && !store.WasAsked(r.c, agent) && !yield(key) {
				return
			}
		}
	}
}
