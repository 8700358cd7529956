package fsm

import "slices"

// The model of members who miss turns, leave and rejoin.

// A dumbFormer is a member as she was when she left.
type dumbFormer struct {
	*dumbMember
	leftMs int64
}

// lose takes members out: what they had to come is not theirs any more.
func (d *dumb) lose(t *dumbTeam, who func(*dumbMember) bool) {
	weighted := slices.ContainsFunc(t.members, func(m *dumbMember) bool { return dumbWeight(m.agent.id) > 1 })
	for _, m := range t.members {
		if who(m) && (m.draining || weighted) {
			t.former = append(t.former, dumbFormer{m, d.nowMs})
		}
	}
	for _, c := range t.credits {
		c.spent = c.spent || who(c.member)
	}
	t.credits = slices.DeleteFunc(t.credits, func(c *dumbCredit) bool { return c.decision == "" && who(c.member) })
	t.members = slices.DeleteFunc(t.members, who)
}

// newMember returns an agent who joins. If she left during this episode, her portion goes on.
func (d *dumb) newMember(t *dumbTeam, a *dumbAgent) *dumbMember {
	m := &dumbMember{agent: a}
	at := slices.IndexFunc(t.former, func(f dumbFormer) bool { return f.agent == a })
	if at < 0 {
		return m
	}
	was := t.former[at]
	t.former = slices.Delete(t.former, at, at+1)
	if was.draining && t.episode != nil && t.episode.sinceMs <= was.leftMs && t.portions() && d.waitsFor(t, m) {
		if m.draining, m.allowance = true, min(was.allowance, t.rules.burst); m.allowance == 0 && was.refillMs > d.nowMs {
			m.refillMs = was.refillMs
		} else {
			m.allowance = max(m.allowance, 1)
		}
	}
	return m
}

// markMissed marks the absent members who would have had the turn that next takes.
func (d *dumb) markMissed(t *dumbTeam, c *dumbConversation, next *dumbMember) {
	if t.rules.onReturn != "next" || t.lacksCursor(c) || t.rules.order == "least_recently_assigned" && t.ringName(c) == wholeRing {
		return
	}
	for _, m := range t.searchOrder(c) {
		if m == next {
			return
		}
		if !t.accepts(m.agent.status) && c.suits(m.agent) && (t.rules.strategy != "least_open" || d.load(m) <= d.load(next)) {
			m.missed = true
		}
	}
}
