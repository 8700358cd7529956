package fsm

import "slices"

// The model of members who miss turns, leave and rejoin.

// A modelFormerMember is a member as she was when she left.
type modelFormerMember struct {
	*modelMember
	leftMs int64
}

// removeMembers takes members out: what they had to come is not theirs any more.
func (d *model) removeMembers(t *modelTeam, who func(*modelMember) bool) {
	weighted := slices.ContainsFunc(t.members, func(m *modelMember) bool { return modelWeight(m.agent.id) > 1 })
	for _, m := range t.members {
		if who(m) && (m.draining || weighted) {
			t.former = append(t.former, modelFormerMember{m, d.nowMs})
		}
	}
	for _, c := range t.credits {
		c.spent = c.spent || who(c.member)
	}
	t.credits = slices.DeleteFunc(t.credits, func(c *modelCredit) bool { return c.decision == "" && who(c.member) })
	t.members = slices.DeleteFunc(t.members, who)
}

// newMember returns an agent who joins. If she left during this episode, her portion goes on.
func (d *model) newMember(t *modelTeam, a *modelAgent) *modelMember {
	m := &modelMember{agent: a}
	at := slices.IndexFunc(t.former, func(f modelFormerMember) bool { return f.agent == a })
	if at < 0 {
		return m
	}
	was := t.former[at]
	t.former = slices.Delete(t.former, at, at+1)
	if was.draining && t.episode != nil && t.episode.sinceMs <= was.leftMs && t.hasDrainLimit() && d.hasQueuedFor(t, m) {
		if m.draining, m.allowance = true, min(was.allowance, t.rules.burst); m.allowance == 0 && was.refillMs > d.nowMs {
			m.refillMs = was.refillMs
		} else {
			m.allowance = max(m.allowance, 1)
		}
	}
	return m
}

// markMissedTurns marks the absent members who would have had the turn that next takes.
func (d *model) markMissedTurns(t *modelTeam, c *modelConversation, next *modelMember) {
	if t.rules.onReturn != "next" || t.lacksCursor(c) || t.rules.order == "least_recently_assigned" && t.ringName(c) == wholeRing {
		return
	}
	for _, m := range t.searchOrder(c) {
		if m == next {
			return
		}
		if !t.accepts(m.agent.status) && c.isSuitedTo(m.agent) && (t.rules.strategy != "least_open" || d.load(m) <= d.load(next)) {
			m.missed = true
		}
	}
}
