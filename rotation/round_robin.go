package rotation

// PassedOverLimit is the maximum number of skipped members that a Turn lists. The rest are only
// counted.
const PassedOverLimit = 32

// A Turn is the result of a strategy: the next member, and the members skipped on the way.
type Turn struct {
	Next   Key  // the picked member; valid only if Found
	Slot   Slot // the slot of Next; set only by Weighted
	Found  bool // false if no member is eligible
	Passed []Seat
	Counts []Count // all skipped members by reason, in Verdict order
}

// A Count is the number of members skipped for one reason.
type Count struct {
	Verdict Verdict
	N       uint32
}

// RoundRobin picks the first eligible seat after the cursor, wrapping around. It visits each
// skipped seat once to count its reason, and stops at the pick.
func RoundRobin(ring Ring, cursor Key) Turn {
	for key := range ring.Eligible(cursor) {
		return Reach(ring, cursor, key)
	}
	return skipAllSeats(ring, cursor)
}

// Reach returns the turn that picks next, which must be an eligible seat. The seats between
// cursor and next are reported as skipped, the eligible ones with the verdict Busier.
func Reach(ring Ring, cursor, next Key) Turn {
	var tally skipCounter
	for seat := range ring.After(cursor) {
		if seat.Key == next {
			break
		}
		if seat.Verdict == Eligible {
			seat.Verdict = Busier
		}
		tally.addSkipped(seat)
	}
	turn := tally.turn()
	turn.Next, turn.Found = next, true
	return turn
}

func skipAllSeats(ring Ring, cursor Key) Turn {
	var tally skipCounter
	for seat := range ring.After(cursor) {
		tally.addSkipped(seat)
	}
	return tally.turn()
}

type skipCounter struct {
	passed []Seat
	counts [verdictCount]uint32
}

func (t *skipCounter) addSkipped(seat Seat) {
	if len(t.passed) < PassedOverLimit {
		t.passed = append(t.passed, seat)
	}
	t.counts[min(seat.Verdict, verdictCount-1)]++
}

func (t *skipCounter) turn() Turn {
	turn := Turn{Passed: t.passed}
	for v, n := range t.counts {
		if n > 0 {
			turn.Counts = append(turn.Counts, Count{Verdict(v), n})
		}
	}
	return turn
}
