package fsm

import (
	"cmp"
	"iter"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// updateEligibility updates a member's stored verdict from the agent's status and the team's
// policy. It reports whether the member has become eligible, or may have, because a queued
// conversation has a policy override.
//
// A member who returns to a non-empty queue drains it gradually: a burst, then one conversation
// per interval until the queue is empty. The burst is granted once per episode, so leaving and
// returning does not earn another.
func (tx *Tx) updateEligibility(team store.Team, m store.Member, agent store.Agent) (returned bool) {
	row := m
	switch {
	case agent.NotOnboarded || agent.IsLockedOut() || rotation.Judge(agent.Presence.Status, team.Rotation.AssignTo) != rotation.Eligible:
		tx.Timers.Delete(row.DwellTimer())
		row.SettledMs = 0
		tx.resetRateTimer(&row, team) // the rate window still matters for policy overrides
	case tx.updateDwellTimer(team, &row, agent):
		if tx.Has(feature.Settling) {
			tx.resetRateTimer(&row, team) // reservations and policy overrides do not wait for the dwell time
		}
	default:
		came := !m.Verdict.IsPresent()
		if came && !m.Draining && team.Rotation.DrainsInBatches() && hasQueuedFor(tx.State, team, m.Agent, 0) {
			row.Draining, row.Allowance = true, team.Rotation.DrainBurst
		}
		tx.resetRateTimer(&row, team)
	}
	row.Verdict = tx.State.MemberVerdict(team, agent, row, store.PolicyOverride{})
	row = tx.updateReturnCredit(team, m, row)
	if row.Verdict.IsPresent() && !m.Verdict.IsPresent() {
		tx.endUnstaffedEpisode(team.Handle)
	}
	if row != m {
		tx.Members.Put(row)
	}
	mayHaveQuotaAgain := team.Rate.HasLimits() && !tx.IsRateLimited(row) && servesLongestWaiting(tx.State) // for a step that names them
	if row.Verdict == rotation.Eligible || mayHaveQuotaAgain || hasBlockedOverrides(tx.State) {
		tx.scheduleEscalationRetries(m.Agent)
	}
	tx.markOfferIfStale(m.Agent)
	return row.Verdict == rotation.Eligible && m.Verdict != rotation.Eligible || hasQueuedOverrides(tx.State, team.Handle)
}

// recheckMember re-evaluates the member of a timer, and assigns the work that waited for them.
func (tx *Tx) recheckMember(t store.Timer, trigger store.EventType) {
	team := tx.timerTeam(t)
	m, isMember := tx.Members.Lookup(t.Team, t.Agent)
	// An agent who is still not eligible can get a reservation, which must not pass what their other due timers release.
	if isMember && (tx.updateEligibility(team, m, tx.timerAgent(t)) || servesLongestWaiting(tx.State)) {
		tx.serveQueueAfterTimer(team, t.Agent, trigger)
	}
	tx.serveReservations(t.Agent, trigger)
}

// isEligibleFor reports whether the agent is eligible for c. Unless c has a policy override, the
// caller must have checked the agent's stored verdict.
func isEligibleFor(s *store.State, team store.Team, c *store.Conversation, agent store.AgentHandle) bool {
	return assigneeCriteriaOf(s, team.Handle, c).isEligible(&team, c, agent)
}

// isEligible is isEligibleFor for a caller that already has the criteria of c.
func (d assigneeCriteria) isEligible(team *store.Team, c *store.Conversation, agent store.AgentHandle) bool {
	if c.WasOffered(agent) || !d.allowsWithCapacity(agent) {
		return false
	}
	if c.PolicyOverride() == (store.PolicyOverride{}) {
		return true
	}
	m, seated := d.state.Members.Lookup(team.Handle, agent)
	return seated && d.state.VerdictUnderOverride(c.PolicyOverride().ApplyTo(*team), c, m) == rotation.Eligible
}

// conversationRing is a ring with verdicts for one specific conversation.
type conversationRing struct {
	rotation.Ring
	c               *store.Conversation
	criteria        assigneeCriteria
	overrideVerdict func(store.AgentHandle) rotation.Verdict // verdict under the policy override; nil if there is none
}

// ringForConversation returns ring with verdicts for c. team must already have c's override applied.
func ringForConversation(s *store.State, team store.Team, c *store.Conversation, d assigneeCriteria, ring rotation.Ring) rotation.Ring {
	own := c.PolicyOverride() != store.PolicyOverride{}
	if !own && !d.canExclude() && len(c.OfferedTo) == 0 {
		return ring // the stored verdicts suffice
	}
	r := &conversationRing{Ring: ring, c: c, criteria: d}
	if own {
		r.overrideVerdict = overrideVerdictFunc(s, team, c)
	}
	return r
}

// overrideVerdictFunc is a separate function so that team escapes to the heap only when there is an
// override.
func overrideVerdictFunc(s *store.State, team store.Team, c *store.Conversation) func(store.AgentHandle) rotation.Verdict {
	return func(agent store.AgentHandle) rotation.Verdict {
		m, _ := s.Members.Lookup(team.Handle, agent)
		return s.VerdictUnderOverride(team, c, m)
	}
}

func (r *conversationRing) verdict(seat rotation.Seat) rotation.Verdict {
	agent := store.AgentHandle(seat.Agent)
	if never := r.criteria.verdictFor(agent); never != rotation.Eligible {
		return never
	}
	verdict := seat.Verdict
	if r.overrideVerdict != nil {
		verdict = r.overrideVerdict(agent)
	}
	switch {
	case verdict == rotation.Eligible && r.criteria.isAtCapacity != nil && r.criteria.isAtCapacity(agent):
		return rotation.AtCapacity
	case (verdict == rotation.Eligible || verdict == rotation.Offered) && r.c.WasOffered(agent):
		return rotation.Declined
	default:
		return verdict
	}
}

// After implements rotation.Ring.
func (r *conversationRing) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		for seat := range r.Ring.After(cursor) {
			if seat.Verdict = r.verdict(seat); !yield(seat) {
				return
			}
		}
	}
}

// Eligible implements rotation.Ring.
func (r *conversationRing) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		if r.overrideVerdict != nil {
			for seat := range r.After(cursor) {
				if seat.Verdict == rotation.Eligible && !yield(seat.Key) {
					return
				}
			}
			return
		}
		for key := range r.Ring.Eligible(cursor) {
			if agent := store.AgentHandle(key.Agent); r.criteria.allowsWithCapacity(agent) && !r.c.WasOffered(agent) && !yield(key) {
				return
			}
		}
	}
}

// An assigneeCriteria is everything that a conversation requires of its assignee. The members who
// meet a demand take turns separately: text identifies their cursor, if they have one (see
// MaxOwnRings).
type assigneeCriteria struct {
	state *store.State
	text  string
	needs []store.RequirementPart
	mask  store.AbilityMask // of the requirement

	isAtCapacity func(agent store.AgentHandle) bool // reports whether an agent is at the inbox's capacity; nil if there is no limit
}

// assigneeCriteriaOf returns the demand of a conversation. All sources of demands are combined here.
func assigneeCriteriaOf(s *store.State, team store.TeamHandle, c *store.Conversation) assigneeCriteria {
	serving, requires := servingInbox(s, *c), c.EffectiveRequirement()
	d := assigneeCriteria{state: s, isAtCapacity: atCapacityFunc(s, c, serving)}
	if c.IsStandaloneLead() {
		serving = formAccessOf(s, c)
	}
	restricted := serving.RestrictsAgents() || serving.HasExclusionsFor(team)
	if requires.IsZero() && !restricted && !c.NeedsAccount() {
		return d
	}
	needs := s.PartsOf(requires, team)
	if restricted {
		needs = append(needs, inboxListCriterion(s, serving, team))
	}
	store.SortRequirementParts(needs)
	d.text, d.needs, d.mask = store.FormatRequirementParts(needs), needs, requires.Mask()
	if c.NeedsAccount() { // not in the text, so that tickets share the cursor of other conversations
		d.needs = append(needs, accountCriterion(s, c))
	}
	return d
}

// inboxListCriterion returns the need that the assignee is allowed by the inbox's lists.
func inboxListCriterion(s *store.State, inbox store.Inbox, team store.TeamHandle) store.RequirementPart {
	allowed := func(a *store.Agent) bool { return s.InboxAllowsInTeam(inbox, team, a.Handle) }
	return store.RequirementPart{Name: "inbox", Value: string(inbox.ID), Verdict: rotation.NoAccess, Met: allowed}
}

// atCapacityFunc returns a function that reports whether an agent is at the capacity of c's inbox, or
// nil if no limit applies. serving is c's serving inbox.
func atCapacityFunc(s *store.State, c *store.Conversation, serving store.Inbox) func(store.AgentHandle) bool {
	if s.Inboxes.Limited.Len() == 0 {
		return nil
	}
	inbox := serving
	if serving.Handle != c.Inbox {
		inbox, _ = s.Inboxes.Get(c.Inbox)
	}
	if !inbox.Capacity.HasLimits() || ignoresCapacity(s, c.Assignment.Team) {
		return nil
	}
	return func(agent store.AgentHandle) bool { return atInboxLimit(s, c, agent) }
}

// noAgent stands for an agent who has no row. It is never modified.
var noAgent store.Agent

// verdictFor returns the verdict of the first need that the agent does not meet, or Eligible.
func (d assigneeCriteria) verdictFor(agent store.AgentHandle) rotation.Verdict {
	if len(d.needs) == 0 {
		return rotation.Eligible
	}
	if d.needs[0].Verdict == rotation.Requirement && d.state.Agents.Abilities.Lacks(agent, d.mask) { // an inbox's lists come first
		return rotation.Requirement
	}
	row := cmp.Or(d.state.Agents.Find(agent), &noAgent)
	for _, a := range d.needs {
		if !a.Met(row) {
			return a.Verdict
		}
	}
	return rotation.Eligible
}

// canExclude reports whether the demand can exclude any member.
func (d assigneeCriteria) canExclude() bool { return len(d.needs) > 0 || d.isAtCapacity != nil }

// allowsWithCapacity reports whether an agent meets the demand and is below the inbox's capacity.
func (d assigneeCriteria) allowsWithCapacity(agent store.AgentHandle) bool {
	return d.allows(agent) && (d.isAtCapacity == nil || !d.isAtCapacity(agent))
}

func (d assigneeCriteria) allows(agent store.AgentHandle) bool {
	return d.verdictFor(agent) == rotation.Eligible
}
