package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Conversations that waited for a schedule to open, in an inbox or in a rule, are a backlog like a night's queue.
// While Tx.releasesBacklog is set, routing takes no turn. It queues the conversations, and puts the members who are
// already at work under the drain limit, as if they had just arrived.

// startDrainingFor starts the drain limit of the members who are at work, and could take c.
func (tx *Tx) startDrainingFor(team store.Team, c *store.Conversation) {
	if !team.Rotation.DrainsInBatches() {
		return
	}
	criteria := assigneeCriteriaOf(tx.State, team.Handle, c)
	for _, m := range tx.MembersOf(team.Handle) {
		if !m.Draining && m.Verdict.IsPresent() && criteria.allows(m.Agent) {
			m.Draining, m.Allowance = true, team.Rotation.DrainBurst
			tx.Members.Put(m)
		}
	}
}

// heldSeq returns the position in queue order of a conversation that was held outside office hours, so that the
// backlogs of several inboxes merge in order of arrival.
func heldSeq(s *store.State, c *store.Conversation) uint64 {
	held, _ := s.Records.At(c.LastDecision)
	return max(held.Seq, 1) // retention deletes the oldest records first
}

// postponeFallbackForDrain reports whether c must stay queued, because a member will take it within the drain limit.
// A team's fallback without a delay is for when nobody can, and would otherwise get most of a backlog. It is tried
// again after one drain interval. The caller stores c.
func (tx *Tx) postponeFallbackForDrain(c *store.Conversation, team store.Team, turn rotation.Turn) bool {
	progress := &c.Assignment.FallbackProgress
	step, _, _ := tx.NextFallbackStep(*progress)
	isImmediate := progress.Chain == team.Handle && progress.Step == 0 && step.AfterMs == 0
	isDraining := slices.ContainsFunc(turn.Counts, func(n rotation.Count) bool { return n.Verdict == rotation.DrainAllowance })
	if !isImmediate || !isDraining || !tx.Has(feature.SharedMornings) {
		return false
	}
	progress.StepMs = tx.NowMs + team.Rotation.DrainIntervalMs
	return true
}

// extendAllowanceByWeight allows one more turn to a member whom the drain limit would skip in favour of a colleague with a
// lower weight, and reports whether it did. Otherwise a backlog would be shared evenly, whatever the weights.
func (tx *Tx) extendAllowanceByWeight(team store.Team, c *store.Conversation, ch turnPick) bool {
	if c.PolicyOverride().ApplyTo(team).Rotation.Strategy != store.Weighted || !tx.Has(feature.SharedMornings) {
		return false
	}
	pickedWeight := max(tx.Members.LookupRef(team.Handle, store.AgentHandle(ch.Next.Agent)).Weight, 1)
	for _, seat := range ch.Passed {
		m, _ := tx.Members.Lookup(team.Handle, store.AgentHandle(seat.Agent))
		if seat.Verdict == rotation.DrainAllowance && m.Weight > pickedWeight {
			tx.grantAllowance(&m)
			tx.updateEligibility(team, m, *tx.Agents.Find(m.Agent))
			return true
		}
	}
	return false
}

// spendAllowanceForTurn is spendDrainAllowance for a turn. A refunded turn is free, because the member would otherwise be
// skipped once in its place, and so lose the refund.
func (tx *Tx) spendAllowanceForTurn(team store.Team, ch turnPick) {
	if ch.credit.Decision.IsZero() || !tx.Has(feature.SharedMornings) {
		tx.spendDrainAllowance(team, store.AgentHandle(ch.Next.Agent))
	}
}
