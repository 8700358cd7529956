package verify

import (
	"cmp"
	"slices"
)

// A ringKey identifies one of a team's rings. inbox is empty unless the team has a ring per inbox.
type ringKey struct{ inbox, restriction string }

// A position is the place of the last turn in a ring.
type position struct {
	agent    string // who took the turn; "": nobody has yet
	at       int    // 2i+1: at the ith member; 2i: before the ith member, because the agent has left
	slot, of int    // of a weighted ring: which of the agent's slots it was, from 0
}

// A cursor holds the positions at which a ring may be. There is more than one only between a
// change to the ring and its next turn, where the events do not say which side of a departed
// member a new member is on, or whether the weighted lap starts again.
type cursor struct{ positions []position }

// A seat is a member's next chance of a turn.
type seat struct {
	*member
	position
}

func ringOf(v *Verifier, t *team, c *conversation, restriction string) ringKey {
	if t.config.Rotation.Per != "inbox" {
		return ringKey{restriction: restriction}
	}
	return ringKey{servingID(v, c), restriction}
}

func (t *team) byRecency() bool { return t.config.Rotation.Order == "least_recently_assigned" }

// reorders reports whether a turn in this ring moves the member to the end of the team's order.
func (t *team) reorders(key ringKey) bool { return t.byRecency() && key == ringKey{} }

// order returns the members of a ring. In a team that is ordered by recency, the rings that do not
// reorder it go by when the agents were created.
func (t *team) order(key ringKey) []*member {
	if !t.byRecency() || t.reorders(key) {
		return t.ring
	}
	return slices.SortedStableFunc(slices.Values(t.ring), byCreation)
}

func byCreation(a, b *member) int { return cmp.Compare(a.born, b.born) }

func (m *member) weight() int { return max(m.team.config.Weights[m.id], 1) }

// seats returns every member once, in the order in which a ring reaches them after from.
func (t *team) seats(key ringKey, from position, weighted bool) []seat {
	ring := t.order(key)
	if t.reorders(key) {
		from = position{}
	}
	if weighted {
		return weightedSeats(ring, from, t.byRecency() && !t.reorders(key))
	}
	seats := make([]seat, len(ring))
	for n := range ring {
		i := ((from.at+1)/2 + n) % len(ring)
		seats[n] = seat{ring[i], position{ring[i].id, 2*i + 1, 0, 1}}
	}
	return seats
}

// compare orders positions within a lap of a ring of the given size. The nth slot of the ith
// member, of weight w, is (n + (i + 1/2)/size) / w of the way round. Ties go by ring order.
func (p position) compare(other position, size int) int {
	return cmp.Or(cmp.Compare((2*size*p.slot+p.at)*max(other.of, 1), (2*size*other.slot+other.at)*max(p.of, 1)), cmp.Compare(p.at, other.at))
}

// weightedSeats orders the members by their first slot after from. even ignores their weights.
func weightedSeats(ring []*member, from position, even bool) []seat {
	var thisLap, nextLap []seat
	for i, m := range ring {
		s := seat{m, position{m.id, 2*i + 1, 0, m.weight()}}
		if even {
			s.of = 1
		}
		for s.slot < s.of && s.compare(from, len(ring)) <= 0 {
			s.slot++
		}
		if s.slot < s.of {
			thisLap = append(thisLap, s)
		} else {
			s.slot = 0
			nextLap = append(nextLap, s)
		}
	}
	for _, lap := range [][]seat{thisLap, nextLap} {
		slices.SortFunc(lap, func(a, b seat) int { return a.compare(b.position, len(ring)) })
	}
	return append(thisLap, nextLap...)
}

// anySlot returns every position at which a member's turn can have left a ring.
func (t *team) anySlot(key ringKey, m *member) []position {
	at := 2*slices.Index(t.order(key), m) + 1
	positions := []position{{m.id, at, 0, 1}}
	for slot := range m.weight() {
		positions = addPosition(positions, position{m.id, at, slot, m.weight()})
	}
	return positions
}

func addPosition(list []position, p position) []position {
	if slices.Contains(list, p) {
		return list
	}
	return append(list, p)
}

// carryCursors moves a team's cursors from its old ring to its new one. A cursor stays where it
// is, even if its agent has left. If the ring is ranked again, the cursor moves to the nearest
// remaining member at or before it. Some changes to a ring in list order rank it again.
func carryCursors(old, t *team, resorted bool) {
	ranked := resorted || old.config.Rotation.Order != t.config.Rotation.Order
	for key, c := range t.cursors {
		before, after := old.order(key), t.order(key)
		var positions []position
		for _, p := range c.positions {
			if !ranked {
				for _, kept := range keep(p, before, after) {
					positions = addPosition(positions, kept)
				}
			}
			if ranked || t.config.Rotation.Order == "list" {
				positions = addPosition(positions, rankAgain(p, before, after))
			}
		}
		c.positions = positions
	}
}

// keep returns the places in the ring after that p can be at, if the members stay in order.
func keep(p position, before, after []*member) (places []position) {
	if p.agent == "" {
		return []position{p}
	}
	if p.at%2 == 1 && slices.Contains(after, before[p.at/2]) {
		p.at = 2*slices.Index(after, before[p.at/2]) + 1
		return []position{p}
	}
	first := 0
	for _, m := range before[:p.at/2] {
		first = max(first, slices.Index(after, m)+1)
	}
	for i := first; ; i++ { // every gap among the members who joined where the agent was
		p.at = 2 * i
		places = append(places, p)
		if i == len(after) || slices.Contains(before, after[i]) {
			return places
		}
		if after[i].id == p.agent {
			places = append(places, position{p.agent, 2*i + 1, p.slot, p.of})
		}
	}
}

func rankAgain(p position, before, after []*member) position {
	for n := range before {
		m := before[((p.at+1)/2-1-n+len(before))%len(before)]
		if i := slices.Index(after, m); i >= 0 && p.agent != "" {
			return position{m.id, 2*i + 1, 0, 1}
		}
	}
	return position{}
}
