package verify

import (
	"cmp"
	"slices"
)

// A ringKey identifies one of a team's rings. inbox is empty unless the team has a ring per inbox.
type ringKey struct{ inbox, restriction string }

// A ringPosition is the place of the last turn in a ring.
type ringPosition struct {
	agent           string // who took the turn; "": nobody has yet
	at              int    // 2i+1: at the ith member; 2i: before the ith member, because the agent has left
	slot, slotCount int    // of a weighted ring: which of the agent's slots it was, from 0
}

// A cursor holds the positions at which a ring may be. There is more than one only between a
// change to the ring and its next turn, where the events do not say which side of a departed
// member a new member is on, or whether the weighted lap starts again.
type cursor struct{ positions []ringPosition }

// A ringSlot is a member's next chance of a turn.
type ringSlot struct {
	*member
	ringPosition
}

func (v *Verifier) ringKeyFor(t *team, c *conversation, restriction string) ringKey {
	if t.config.Rotation.Per != "inbox" {
		return ringKey{restriction: restriction}
	}
	return ringKey{v.servingInboxID(c), restriction}
}

func (t *team) ordersByRecency() bool { return t.config.Rotation.Order == "least_recently_assigned" }

// reordersOnTurn reports whether a turn in this ring moves the member to the end of the team's order.
func (t *team) reordersOnTurn(key ringKey) bool { return t.ordersByRecency() && key == ringKey{} }

// ringMembers returns the members of a ring. In a team that is ordered by recency, the rings that do not
// reorder it go by when the agents were created.
func (t *team) ringMembers(key ringKey) []*member {
	if !t.ordersByRecency() || t.reordersOnTurn(key) {
		return t.ring
	}
	return slices.SortedStableFunc(slices.Values(t.ring), compareByCreation)
}

// hasUnknownOrder reports whether the order of the team's rings depends on a planned skip, or on the creation of an agent, that
// the history does not show.
func (t *team) hasUnknownOrder() bool {
	return t.ordersByRecency() && (t.skipsUncertain || slices.ContainsFunc(t.ring, func(m *member) bool { return m.createdSeq == 0 }))
}

func compareByCreation(a, b *member) int { return cmp.Compare(a.createdSeq, b.createdSeq) }

func (m *member) weight() int { return max(m.team.config.Weights[m.id], 1) }

// slotsAfter returns every member once, in the order in which a ring reaches them after from.
func (t *team) slotsAfter(key ringKey, from ringPosition, weighted bool) []ringSlot {
	ring := t.ringMembers(key)
	if t.reordersOnTurn(key) {
		from = ringPosition{}
	}
	if weighted {
		return weightedSlotsAfter(ring, from, t.ordersByRecency() && !t.reordersOnTurn(key))
	}
	slots := make([]ringSlot, len(ring))
	for n := range ring {
		i := ((from.at+1)/2 + n) % len(ring)
		slots[n] = ringSlot{ring[i], ringPosition{ring[i].id, 2*i + 1, 0, 1}}
	}
	return slots
}

// compare orders positions within a lap of a ring of the given size. The nth slot of the ith
// member, of weight w, is (n + (i + 1/2)/size) / w of the way round. Ties go by ring order.
func (p ringPosition) compare(other ringPosition, size int) int {
	return cmp.Or(cmp.Compare((2*size*p.slot+p.at)*max(other.slotCount, 1), (2*size*other.slot+other.at)*max(p.slotCount, 1)), cmp.Compare(p.at, other.at))
}

// weightedSlotsAfter orders the members by their first slot after from. equalWeights ignores weights.
func weightedSlotsAfter(ring []*member, from ringPosition, equalWeights bool) []ringSlot {
	var thisLap, nextLap []ringSlot
	for i, m := range ring {
		s := ringSlot{m, ringPosition{m.id, 2*i + 1, 0, m.weight()}}
		if equalWeights {
			s.slotCount = 1
		}
		for s.slot < s.slotCount && s.compare(from, len(ring)) <= 0 {
			s.slot++
		}
		if s.slot < s.slotCount {
			thisLap = append(thisLap, s)
		} else {
			s.slot = 0
			nextLap = append(nextLap, s)
		}
	}
	for _, lap := range [][]ringSlot{thisLap, nextLap} {
		slices.SortFunc(lap, func(a, b ringSlot) int { return a.compare(b.ringPosition, len(ring)) })
	}
	return append(thisLap, nextLap...)
}

// possiblePositions returns every position at which a member's turn can have left a ring.
func (t *team) possiblePositions(key ringKey, m *member) []ringPosition {
	at := 2*slices.Index(t.ringMembers(key), m) + 1
	positions := []ringPosition{{m.id, at, 0, 1}}
	for slot := range m.weight() {
		positions = addPosition(positions, ringPosition{m.id, at, slot, m.weight()})
	}
	return positions
}

func addPosition(list []ringPosition, p ringPosition) []ringPosition {
	if slices.Contains(list, p) {
		return list
	}
	return append(list, p)
}

// moveCursorsToNewRing moves a team's cursors from its old ring to its new one. A cursor stays where it
// is, even if its agent has left. If the ring is ranked again, the cursor moves to the nearest
// remaining member at or before it. Some changes to a ring in list order rank it again.
func moveCursorsToNewRing(old, t *team, resorted bool) {
	ranked := resorted || old.config.Rotation.Order != t.config.Rotation.Order
	if len(t.cursors) > 0 && (old.hasUnknownOrder() || t.hasUnknownOrder()) { // a position in an unknown order cannot be moved
		clear(t.cursors)
		t.ringKnown = false
	}
	for key, c := range t.cursors {
		before, after := old.ringMembers(key), t.ringMembers(key)
		var positions []ringPosition
		for _, p := range c.positions {
			if !ranked {
				for _, kept := range positionsInNewRing(p, before, after) {
					positions = addPosition(positions, kept)
				}
			}
			if ranked || t.config.Rotation.Order == "list" {
				positions = addPosition(positions, positionAfterResort(p, before, after))
			}
		}
		c.positions = positions
	}
}

// positionsInNewRing returns the places in the ring after that p can be at, if the members stay in order.
func positionsInNewRing(p ringPosition, before, after []*member) (positions []ringPosition) {
	if p.agent == "" {
		return []ringPosition{p}
	}
	if p.at%2 == 1 && slices.Contains(after, before[p.at/2]) {
		p.at = 2*slices.Index(after, before[p.at/2]) + 1
		return []ringPosition{p}
	}
	first := 0
	for _, m := range before[:p.at/2] {
		first = max(first, slices.Index(after, m)+1)
	}
	for i := first; ; i++ { // every gap among the members who joined where the agent was
		p.at = 2 * i
		positions = append(positions, p)
		if i == len(after) || slices.Contains(before, after[i]) {
			return positions
		}
		if after[i].id == p.agent {
			positions = append(positions, ringPosition{p.agent, 2*i + 1, p.slot, p.slotCount})
		}
	}
}

func positionAfterResort(p ringPosition, before, after []*member) ringPosition {
	for n := range before {
		m := before[((p.at+1)/2-1-n+len(before))%len(before)]
		if i := slices.Index(after, m); i >= 0 && p.agent != "" {
			return ringPosition{m.id, 2*i + 1, 0, 1}
		}
	}
	return ringPosition{}
}
