package fsm

import (
	"iter"

	"github.com/rondohq/rondo/rotation"
)

// This file determines whether a member is eligible and, if not, the skip reason. The first
// reason that applies wins:
//
//	requirement, no_access       the agent can never take this conversation
//	not_onboarded                the agent's account is not set up yet
//	away, in_break, unavailable  the policy does not admit the agent's status
//	off_shift                    only if the conversation requires a shift
//	settling                     the agent has only just returned
//	offered                      the agent has an open offer
//	at_capacity                  the agent's own limit or the team's is reached
//	rate_limited                 the team's rate limit or quota is reached
//	wrap_up                      the agent has just closed a conversation
//	drain_allowance              the agent has used their share of the queue for now
//	at_capacity                  the inbox's limit is reached
//	declined                     already offered in this lap; also overrides offered
//	excluded                     it was taken from the agent, and someone else is eligible
//	skipping                     the agent skips this turn
//
// Package rotation adds busier, for the least_open strategy. For fewest_given it becomes ahead.
//
// Most reasons do not depend on the conversation. verdictOn computes them and rejudge stores the
// verdict with the member, so that a turn does not have to evaluate every member. The type
// judged computes the other reasons when a turn is taken, and all reasons for a conversation
// with a policy override.

// verdictOn returns a member's verdict under the team's policy and override.
func verdictOn(s *State, team Team, agent Agent, m Member, override PolicyOverride) rotation.Verdict {
	presence := rotation.Judge(agent.Presence.Status, team.Rotation.AssignTo)
	switch {
	case agent.Pending:
		return rotation.NotOnboarded
	case presence != rotation.Eligible:
		return presence
	case agent.Removed && s.Semantics >= 9: // queues are served while the agent is being removed from teams
		return rotation.Unavailable
	case override.Shift != 0 && !onShift(s, override.Shift, m.Agent):
		return rotation.OffShift
	case m.SettledMs != 0 && team.Rotation.AssignTo != rotation.AssignToAnyone:
		return rotation.Settling
	case hasOffer(s, m.Agent):
		return rotation.Offered
	case full(s, team, m.Agent), override.FewerThan > 0 && loadOf(s, share{agent: m.Agent}) >= override.FewerThan:
		return rotation.AtCapacity
	case m.rated(s, team):
		return rotation.RateLimited
	case agent.WrapUpMs != 0:
		return rotation.WrapUp
	case m.Draining && m.Allowance == 0:
		return rotation.DrainAllowance
	default:
		return rotation.Eligible
	}
}

// Standing returns the verdict to display: an eligible member with a planned skip is shown as
// skipping.
func (m Member) Standing() rotation.Verdict {
	if m.Skips && m.Verdict == rotation.Eligible {
		return rotation.Skipping
	}
	return m.Verdict
}

// rejudge updates a member's stored verdict from the agent's status and the team's policy. It
// reports whether the member has become eligible, or may have, because a queued conversation has
// a policy override.
//
// A member who returns to a non-empty queue drains it gradually: a burst, then one conversation
// per interval until the queue is empty. The burst is granted once per episode, so leaving and
// returning does not earn another.
func rejudge(tx *Tx, team Team, m Member, agent Agent) (returned bool) {
	row := m
	switch {
	case agent.Pending || rotation.Judge(agent.Presence.Status, team.Rotation.AssignTo) != rotation.Eligible:
		tx.Timers.Delete(row.settledTimer())
		row.SettledMs = 0
		row.watchRate(tx, team) // the rate window still matters for policy overrides
	case settling(tx, team, &row, agent):
	default:
		came := !mayTake(m.Verdict)
		if came && !m.Draining && team.Rotation.drains() && waitsFor(tx.State, team, m.Agent, 0) {
			row.Draining, row.Allowance = true, team.Rotation.DrainBurst
		}
		row.watchRate(tx, team)
	}
	row.Verdict = verdictOn(tx.State, team, agent, row, PolicyOverride{})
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
func mayGet(s *State, team Team, c *Conversation, agent AgentHandle) bool {
	if wasAsked(c, agent) || !demandOf(s, c).takes(agent) {
		return false
	}
	if overrideOf(c) == (PolicyOverride{}) {
		return true
	}
	m, seated := s.Members.Of(team.Handle, agent)
	return seated && verdictOver(s, overrideOf(c).over(team), c, m) == rotation.Eligible
}

// verdictOver is verdictOn for a conversation with a policy override. team must already have the
// override applied.
func verdictOver(s *State, team Team, c *Conversation, m Member) rotation.Verdict {
	agent, _ := s.Agents.Get(m.Agent)
	return verdictOn(s, team, agent, m, overrideOf(c))
}

// judged is a ring with verdicts for one specific conversation.
type judged struct {
	rotation.Ring
	c      *Conversation
	demand demand
	anew   func(AgentHandle) rotation.Verdict // verdict under the policy override; nil if there is none
}

// judgedFor returns ring with verdicts for c. team must already have c's override applied.
func judgedFor(s *State, team Team, c *Conversation, d demand, ring rotation.Ring) rotation.Ring {
	own := overrideOf(c) != PolicyOverride{}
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
func anewFor(s *State, team Team, c *Conversation) func(AgentHandle) rotation.Verdict {
	return func(agent AgentHandle) rotation.Verdict {
		m, _ := s.Members.Of(team.Handle, agent)
		return verdictOver(s, team, c, m)
	}
}

func (r *judged) verdict(seat rotation.Seat) rotation.Verdict {
	agent := AgentHandle(seat.Agent)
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
	case (verdict == rotation.Eligible || verdict == rotation.Offered) && wasAsked(r.c, agent):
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
			if agent := AgentHandle(key.Agent); r.demand.takes(agent) && !wasAsked(r.c, agent) && !yield(key) {
				return
			}
		}
	}
}
