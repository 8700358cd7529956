package store

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/rotation"
)

// ForecastTurns predicts who would receive the next n unrestricted conversations in the team's ring
// for inbox, assuming that no presence changes and nothing is closed. It returns nil if no
// member is eligible. If the team uses offers, each member gets one offer. It does not change s,
// and is safe for concurrent use on a clone.
//
// It ignores rules, limits and the lists of inboxes, and remains only for released programs. Use fsm.ForecastArrivals.
func (s *State) ForecastTurns(team Team, inbox InboxHandle, n int) []AgentHandle {
	at := CursorKey{Team: team.Handle}
	if team.Rotation.Per == PerInbox {
		at.Inbox = inbox
	}
	cursor := s.CursorAt(at)
	skips := map[uint32]uint32{} // the skips still to come
	for agent := range s.Members.withPlannedSkips(team.Handle) {
		m, _ := s.Members.Lookup(team.Handle, agent)
		skips[uint32(agent)] = m.PendingSkips()
	}
	list := s.membersFirstByCredit(team, cursor, n, skips)

	load := map[uint32]uint32{}                    // predicted assignments so far
	evens := team.Rotation.Strategy == FewestGiven // counts skipped turns, but not credits
	for i := 0; i < len(list) && !evens; i++ {
		load[uint32(list[i])]++
	}
	has := s.ScoreFunc(team, inbox)
	open := func(agent uint32) uint32 { return has(agent) + load[agent] }
	ring, key := s.RingOf(team, cursor)
	slot := cursor.Slot
	seats := rotation.Seats(slices.Collect(ring.After(rotation.Key{})))
	if team.Rotation.OfferMs > 0 {
		for _, agent := range list {
			markOffered(seats, uint32(agent))
		}
	}
	for len(list) < n {
		turn, out := turnWithSkips(skips, seats, func(ring rotation.Ring) rotation.Turn {
			if team.Rotation.Strategy.PicksLowest() {
				return rotation.LeastOpen(ring, key, open)
			}
			return NextTurn(team, ring, key, slot)
		})
		if !turn.Found {
			break
		}
		list = append(list, AgentHandle(turn.Next.Agent))
		load[turn.Next.Agent]++
		for i := 0; i < len(out) && evens; i++ {
			load[out[i]]++
		}
		if team.Rotation.OfferMs > 0 {
			markOffered(seats, turn.Next.Agent)
			key, slot = turn.Next, turn.Slot
			continue
		}
		if !TurnMovesMember(team, cursor) {
			key, slot = turn.Next, turn.Slot
			continue
		}
		for _, agent := range slices.Sorted(slices.Values(append(out, turn.Next.Agent))) {
			i := slices.IndexFunc(seats, func(seat rotation.Seat) bool { return seat.Agent == agent })
			seat := seats[i]
			seats = append(slices.Delete(seats, i, i+1), seat) // move to the back
		}
	}
	return list
}

// membersFirstByCredit returns up to n members who go first because they have a credit.
func (s *State) membersFirstByCredit(team Team, cursor Cursor, n int, skips map[uint32]uint32) (list []AgentHandle) {
	for credit := range s.Credits.UnspentOfTeam(team.Handle) {
		m, seated := s.Members.Lookup(team.Handle, credit.Agent)
		if len(list) == n || !seated || m.Verdict != rotation.Eligible || credit.ExpiresMs < s.NowMs || !credit.AppliesTo(cursor) {
			continue
		}
		skipped := min(skips[uint32(credit.Agent)], credit.RemainingTurns())
		skips[uint32(credit.Agent)] -= skipped
		for range min(int(credit.RemainingTurns()-skipped), n-len(list)) {
			list = append(list, credit.Agent)
		}
	}
	return list
}

// turnWithSkips is pickPastSkips for a forecast. It returns the members who skipped the turn, and
// uses up one skip of each.
func turnWithSkips(skips map[uint32]uint32, ring rotation.Ring, next func(rotation.Ring) rotation.Turn) (turn rotation.Turn, out []uint32) {
	turn, passed := ApplyPlannedSkips(next(ring), func(t rotation.Turn) rotation.Turn { return t }, func(agent uint32) bool { return skips[agent] > 0 },
		func(out []uint32) rotation.Turn { return next(SkippingRing{Ring: ring, Out: out}) })
	for _, p := range passed {
		skips[p.Next.Agent]--
		if p.Next != turn.Next { // unless the member got the turn anyway
			out = append(out, p.Next.Agent)
		}
	}
	return turn, out
}

// markOffered marks an agent who would have an open offer as ineligible.
func markOffered(seats rotation.Seats, agent uint32) {
	if i := slices.IndexFunc(seats, func(seat rotation.Seat) bool { return seat.Agent == agent }); i >= 0 {
		seats[i].Verdict = rotation.Offered
	}
}

// closestName returns the element of names that name is most likely a typo of, or "".
func closestName(name string, names []string) string {
	const tooLong = 64 // limits the cost of the edit distance
	if len(name) > tooLong {
		return ""
	}
	best, bestDistance := "", max(2, len(name)/4)+1
	for _, known := range names {
		if d := EditDistance(strings.ToLower(name), known); d < bestDistance && d < len(known) {
			best, bestDistance = known, d
		}
	}
	return best
}

// EditDistance returns the Levenshtein distance between a and b, in bytes. It takes
// O(len(a)*len(b)) time.
func EditDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := diagonal
			if a[i] != b[j] {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// suggestionHint returns a hint for an unknown name: the likely intended name, or else all valid names.
func suggestionHint(name string, names []string) Message {
	if near := closestName(name, names); near != "" {
		return FormatMessage("did you mean %q?", near)
	}
	return FormatMessage("valid values are %s", strings.Join(names, ", "))
}

// addUnknownNameError reports that name is not one of names, with a suggestion if one is close.
func addUnknownNameError(c *Validator, pointer, name string, names []string) {
	if near := closestName(name, names); near != "" {
		c.Add(pointer, "unknown_value", "did you mean %q? %q is not one of %s", near, TruncateText(name), strings.Join(names, ", "))
		return
	}
	c.Add(pointer, "unknown_value", "%q is not one of %s", TruncateText(name), strings.Join(names, ", "))
}
